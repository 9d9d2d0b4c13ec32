package io.schism.harness.commands.nightly;

import io.schism.checkers.Formats;
import io.schism.harness.campaign.BaselineFile;
import io.schism.harness.commands.console.UsageException;
import io.schism.harness.plugin.Plugins;
import io.schism.results.campaign.Baseline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The {@code --baseline} option of {@code nightly} and {@code nightly merge}. */
final class BaselineOptions {
    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "Failures that do not fail the campaign; repeatable. " + BaselineFile.KNOWN_BUGS
                    + " has the known bugs of released systems. Without a file, ./" + BaselineFile.DEFAULT_NAME
                    + " is used if it exists.")
    private List<String> sources = List.of();

    /** Returns the baselines to read, including the default file if it applies. */
    List<String> sources() {
        List<String> all = new ArrayList<>(sources);
        if (all.stream().allMatch(BaselineFile.KNOWN_BUGS::equals)
                && Files.exists(Path.of(BaselineFile.DEFAULT_NAME))) {
            all.add(0, BaselineFile.DEFAULT_NAME);
        }
        return all;
    }

    /** Reads the baselines and prints their names; empty if there are none. */
    Optional<Baseline> load(Plugins plugins, Consumer<String> progress) {
        List<String> all = sources();
        if (all.isEmpty()) {
            return Optional.empty();
        }
        try {
            Baseline baseline = BaselineFile.load(plugins, all);
            progress.accept("baseline " + String.join(" and ", all) + ", with "
                    + Formats.count(baseline.entries().size(), "failure"));
            return Optional.of(baseline);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
