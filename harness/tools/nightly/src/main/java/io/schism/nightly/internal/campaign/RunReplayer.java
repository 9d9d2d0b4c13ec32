package io.schism.nightly.internal.campaign;

import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.results.RunInfo;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Replays real-time runs and their reproducers. */
public final class RunReplayer implements Replayer {
    @Override
    public Optional<Recording> read(Path path, Options options) throws IOException {
        if (Files.isDirectory(path)) {
            RunDirectory run = RunStore.open(path);
            return run.readInfo()
                            .filter(info -> info.environment().equals(CampaignTarget.LOCK_STEP))
                            .isPresent()
                    ? Optional.empty()
                    : Optional.of(new RunReplay(
                            new RecordedIncident(options.plugins(), run, Optional.empty()).whole(), options));
        }
        String text = new String(Files.readAllBytes(path), StandardCharsets.UTF_8);
        return text.stripLeading().startsWith("{")
                ? Optional.of(new RunReplay(RunReproducer.parse(text), options))
                : Optional.empty();
    }

    /**
     * Returns options that repeat the settings, hosts and images of a run whose directory the user trusts.
     *
     * @param schism the command that starts Schism, without a subcommand
     */
    public static Options trusting(RunInfo run, Plugins plugins, List<String> schism, Path runs) {
        List<String> placement = new ArrayList<>();
        CommandLine.placement(run).forEach((name, value) -> placement.addAll(List.of("--" + name, value)));
        return new Options(plugins, schism, run.settings(), placement, runs);
    }
}
