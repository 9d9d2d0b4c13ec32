package io.schism.kraft.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.UsageException;
import io.schism.kraft.internal.client.ControllerApi.Quorum;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Makes sure that the nodes of a run are the voters. A voter that is no node would escape the faults and the final
 * reads, and its votes would be invisible. An observer that is a node would count toward the majority that faults spare.
 */
final class VoterWait {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private VoterWait() {}

    /**
     * Waits until every node votes. The controllers of a dynamic quorum start as observers, and are added one by one.
     *
     * @param leader asks for the quorum of the current leader
     * @throws UsageException if there are more voters than nodes, or still fewer after the timeout
     */
    static void await(int nodes, Supplier<Optional<Quorum>> leader, Duration timeout) {
        int voters = Deadline.after(timeout)
                .poll(leader, quorum -> quorum.isPresent() && quorum.get().voters() >= nodes, POLL_INTERVAL)
                .orElseThrow(() -> new EnvironmentException(
                        "no controller leads, so the voters are unknown; see the logs of the nodes"))
                .voters();
        if (voters > nodes) {
            throw new UsageException("the quorum has " + voters + " voters, but only " + nodes
                    + " are nodes; name them all with --compose-nodes");
        }
        if (voters < nodes) {
            throw new UsageException("the quorum has " + Formats.count(voters, "voter") + " and "
                    + Formats.count(nodes - voters, "observer") + " among its " + nodes
                    + " controllers; format them all with --initial-controllers, or let them join with"
                    + " controller.quorum.auto.join.enable=true");
        }
    }
}
