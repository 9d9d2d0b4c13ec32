package io.schism.nemesis.spi.run;

import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * How long a fault must last to depose the leader of a cluster.
 *
 * @param elected the event that ends it early; empty if the cluster reports no roles
 */
record FailoverHold(Duration electionTimeout, Optional<Trigger> elected) {
    private static final Duration ASSUMED_ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** A randomized timeout lasts up to twice as long, and the first vote may be split. */
    private static final int TIMEOUTS_PER_ELECTION = 4;

    private static final Trigger NEW_LEADER = new Trigger("role", Map.of("role", "leader", "node", "other"));

    static FailoverHold of(FaultCatalog catalog, Controls controls) {
        ClusterView cluster = controls.cluster();
        return new FailoverHold(
                cluster.electionTimeout().orElse(ASSUMED_ELECTION_TIMEOUT.multipliedBy(cluster.timeScale())),
                Optional.of(NEW_LEADER)
                        .filter(event -> catalog.source(event)
                                .unsupportedReason(controls)
                                .isEmpty()));
    }

    Duration hold() {
        return electionTimeout.multipliedBy(TIMEOUTS_PER_ELECTION);
    }
}
