package io.schism.core.internal.supervisor;

import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.SharedBuilds;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Holds an upgrade to the limits of the {@link RecoveryCheck}: a node must serve on a new build as after any fault. */
public record UpgradeReferee(Supervisor supervisor, RecoveryCheck check, Duration readyTimeout, BooleanSupplier ended)
        implements SharedBuilds.Referee {
    @Override
    public Duration limit() {
        return Collections.max(List.of(readyTimeout, check.stallLimit()));
    }

    @Override
    public boolean cancelled() {
        return ended.getAsBoolean();
    }

    @Override
    public boolean stalled(List<Node> nodes, Duration waited) {
        List<Node> unexplained =
                nodes.stream().filter(node -> !supervisor.hasCrashed(node)).toList();
        boolean crashed = unexplained.size() < nodes.size();
        if (crashed && unexplained.isEmpty()) {
            return true; // the supervisor has recorded each failure
        }
        return check.stalledInUpgrade(unexplained, waited) || crashed;
    }
}
