package io.schism.cli.spi.console;

import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;

/**
 * Reads the baselines of campaigns, for {@code test} and {@code check}. A module adds it by listing a public
 * implementation in {@code META-INF/services/io.schism.cli.spi.console.BaselineReader}.
 */
public interface BaselineReader {
    /**
     * Reads and combines baselines.
     *
     * @param named the values of {@code --baseline}
     * @param progress receives a line that names what was read
     * @throws UsageException if a baseline is unreadable or invalid
     */
    Baseline read(Plugins plugins, List<String> named, Consumer<String> progress);

    /** Like {@link #read}, with the installed reader; empty if no baseline is named. */
    static Optional<Baseline> load(Plugins plugins, List<String> named, Consumer<String> progress) {
        if (named.isEmpty()) {
            return Optional.empty();
        }
        BaselineReader reader = ServiceLoader.load(BaselineReader.class)
                .findFirst()
                .orElseThrow(
                        () -> new UsageException(
                                "--baseline needs the module schism-nightly, which is not installed; add it or omit --baseline"));
        return Optional.of(reader.read(plugins, named, progress));
    }
}
