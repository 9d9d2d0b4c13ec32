package io.schism.tune.internal;

import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Creates conditions for tests. */
public final class SampleConditions {
    private SampleConditions() {}

    /** Returns conditions with the system's default settings. */
    public static Conditions of(
            String system, int nodes, Duration roundTrip, Duration jitter, double loss, Duration diskDelay) {
        return new Conditions(
                system,
                Topology.uniform(nodes, roundTrip),
                jitter,
                loss,
                diskDelay,
                false,
                Map.of(),
                TestSpec.EMPTY,
                Optional.empty(),
                Plugins.installed());
    }
}
