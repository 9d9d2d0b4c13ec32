package io.schism.nightly.internal.command;

import io.schism.base.spi.text.Formats;
import io.schism.cli.spi.console.BaselineReader;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.baseline.BaselineFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The {@code --baseline} option of {@code nightly} and {@code nightly merge}, and its reader for {@code test}. */
public final class BaselineOptions implements BaselineReader {
    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "Failures that do not fail the campaign; repeatable. " + Baseline.KNOWN_BUGS
                    + " has the known bugs of released systems. Without a file, ./" + BaselineFile.DEFAULT_NAME
                    + " is used if it exists.")
    private List<String> sources = List.of();

    /** Returns the baselines to read, including the default file if it applies. */
    List<String> sources() {
        return withDefault(sources);
    }

    private static List<String> withDefault(List<String> named) {
        List<String> all = new ArrayList<>(named);
        if (all.stream().allMatch(Baseline.KNOWN_BUGS::equals) && Files.exists(Path.of(BaselineFile.DEFAULT_NAME))) {
            all.add(0, BaselineFile.DEFAULT_NAME);
        }
        return all;
    }

    /** Reads the baselines and prints their names; empty if there are none. */
    Optional<Baseline> load(Plugins plugins, Consumer<String> progress) {
        return sources().isEmpty() ? Optional.empty() : Optional.of(read(plugins, sources, progress));
    }

    @Override
    public Baseline read(Plugins plugins, List<String> named, Consumer<String> progress) {
        List<String> all = withDefault(named);
        Baseline baseline = BaselineFile.load(plugins, all);
        progress.accept("baseline " + String.join(" and ", all) + ", with "
                + Formats.count(baseline.entries().size(), "failure"));
        return baseline;
    }
}
