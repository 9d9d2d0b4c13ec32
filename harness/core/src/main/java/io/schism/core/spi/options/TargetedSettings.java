package io.schism.core.spi.options;

import io.schism.api.spi.system.VariedSettings;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.TestDefaults;
import io.schism.core.internal.supervisor.MachineLoad;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.RunStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Chooses the settings that a targeted run, and its replay, add to those of the user. */
final class TargetedSettings {
    /** The election timeout that holds on an idle machine with a core for each node. */
    private static final Duration SHORTEST = Duration.ofMillis(100);

    /** The election timeout from which on shortening gains nothing. */
    private static final Duration LONGEST = Duration.ofSeconds(1);

    private TargetedSettings() {}

    /** Returns the shortest timeouts that this machine sustains now, or none if the user has set one of them. */
    static Map<String, String> shortTimeouts(TestDefaults defaults, int nodes, Map<String, String> explicit) {
        Set<String> names = defaults.shortTimeoutSettings(LONGEST).keySet();
        if (names.isEmpty() || !Collections.disjoint(names, explicit.keySet())) {
            return Map.of();
        }
        return defaults.shortTimeoutSettings(
                electionTimeout(nodes, Runtime.getRuntime().availableProcessors(), MachineLoad.pressureOfOthers()));
    }

    /**
     * Estimates the election timeout, in steps of 10 ms, that waiting for a core rarely exceeds. As in any queue, the
     * wait grows with the inverse of the idle share.
     *
     * @param pressure the share of the time in which other tasks already wait, from 0 to 1
     */
    static Duration electionTimeout(int nodes, int cores, double pressure) {
        double millis = SHORTEST.toMillis() * Math.max(1, (double) nodes / cores) / (1 - pressure);
        return Duration.ofMillis(10 * Math.round(Math.min(millis, (double) LONGEST.toMillis()) / 10));
    }

    /**
     * Returns the settings that the faults of a stored run were timed for, or none if the plan is not of such a run.
     */
    static Map<String, String> ofReplay(DatabaseProvider system, Path plan, Map<String, String> explicit) {
        Map<String, String> recorded = new HashMap<>(RunStore.infoOfFaultLog(plan)
                .filter(info -> system.name().equals(info.configuration().get("system")))
                .map(RunInfo::settings)
                .orElse(Map.of()));
        TestDefaults defaults = TestDefaults.of(system);
        var timeouts = defaults.shortTimeoutSettings(LONGEST).keySet();
        if (!Collections.disjoint(timeouts, explicit.keySet())) {
            recorded.keySet().removeAll(timeouts);
        }
        recorded.keySet()
                .removeIf(name -> varied(system, Map.of()).contains(name)
                        && !varied(system, explicit).contains(name));
        return among(system, recorded);
    }

    /** Returns those of the settings that a targeted run may have chosen. None names a program or a host. */
    private static Map<String, String> among(DatabaseProvider system, Map<String, String> settings) {
        TestDefaults defaults = TestDefaults.of(system);
        Map<String, String> chosen = new HashMap<>(settings);
        chosen.keySet()
                .removeIf(name -> !defaults.frequentSnapshotSettings().containsKey(name)
                        && !varied(system, Map.of()).contains(name)
                        && !defaults.shortTimeoutSettings(LONGEST).containsKey(name));
        return chosen;
    }

    private static Set<String> varied(DatabaseProvider system, Map<String, String> explicit) {
        return VariedSettings.of(system).realTimeSettings(explicit).names();
    }
}
