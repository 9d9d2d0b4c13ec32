package io.schism.nightly.internal.process;

import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Says which real-time tests may have neighbors on their machine, and which failures a neighbor can cause. */
public final class SharingRules {
    /** The anomalies that mean only that something did not happen in time. */
    private static final Set<String> MISSED_DEADLINES = Set.of("lease-never-expired", "progress-stuck");

    /** The keys of a test that measures performance, or whose hosts or ports are fixed. */
    private static final List<TestKey<?>> EXCLUSIVE = List.of(
            TestKey.MAX_P99, TestKey.MAX_OUTAGE, TestKey.MAX_ERRORS, TestKey.HOSTS, TestKey.ENDPOINTS, TestKey.COMPOSE);

    private SharingRules() {}

    public static boolean allowsNeighbors(Plugins plugins, TestSpec test) {
        return EXCLUSIVE.stream().noneMatch(test::has)
                && test.find(TestKey.SYSTEM)
                        .flatMap(plugins::findSystem)
                        .filter(OwnEnvironment.class::isInstance)
                        .isEmpty();
    }

    /** Returns whether a correct system can have this anomaly if it is starved. */
    public static boolean isMissedDeadline(Anomaly anomaly) {
        return MISSED_DEADLINES.contains(anomaly.id())
                || anomaly.systemFailure().equals(Optional.of(SystemFailure.NO_PROGRESS));
    }
}
