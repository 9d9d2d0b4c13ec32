package io.schism.learn.internal.play;

import io.schism.api.system.DatabaseProvider;
import io.schism.core.spi.plugin.Plugins;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The options of a run that the page controls; {@code schism play --help} describes them. Immutable.
 *
 * @param launcher the start of the command that replays the run, up to the subcommand
 * @param faults the faults on offer, in the syntax of {@code --faults}
 * @param timeLimit the time after which the run ends by itself
 */
public record PlayOptions(
        Plugins plugins,
        List<String> launcher,
        DatabaseProvider system,
        int nodes,
        Optional<String> binary,
        Map<String, String> settings,
        String faults,
        Duration timeLimit,
        Path runs) {
    /** The default of {@code timeLimit}, which ends a forgotten cluster. */
    public static final Duration DEFAULT_TIME_LIMIT = Duration.ofHours(2);

    public PlayOptions {
        launcher = List.copyOf(launcher);
        settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
    }

    /** Returns all faults that the page has a button for, in the syntax of {@code --faults}. */
    public static String allFaults() {
        return Arrays.stream(FaultAction.values()).map(FaultAction::label).collect(Collectors.joining(","));
    }

    /** Returns a copy in which the given settings are replaced. */
    PlayOptions with(Map<String, String> changes) {
        Map<String, String> changed = new LinkedHashMap<>(settings);
        changed.putAll(changes);
        return new PlayOptions(plugins, launcher, system, nodes, binary, changed, faults, timeLimit, runs);
    }
}
