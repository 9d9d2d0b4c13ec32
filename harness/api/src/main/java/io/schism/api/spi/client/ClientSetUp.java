package io.schism.api.spi.client;

import io.schism.api.cluster.Adapter;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.history.ErrorKind;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;

/** Runs the {@linkplain Adapter#setUp set-up step} of a Java adapter or a client program. */
public final class ClientSetUp {
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    private ClientSetUp() {}

    /** One attempt at a node, with the contract of {@link Adapter#setUp}. */
    public interface Step {
        void run(String node) throws Exception;
    }

    /**
     * Sets up a cluster at its leader, and then at each node in turn for as long as they refuse.
     *
     * @throws AdapterException if the step throws, or is refused until the timeout
     * @throws EnvironmentException if the step times out or loses its connection, which the system may have caused.
     *     That includes a last refusal with such a cause.
     */
    public static void run(Step step, List<Node> nodes, Node leader, Duration timeout) {
        try {
            var _ = UserCalls.call(
                    () -> untilAccepted(step, nodes, leader, timeout), timeout.plus(timeout.dividedBy(10)));
        } catch (StoreException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw new EnvironmentException("interrupted while setting up the cluster", e);
            }
            Throwable cause =
                    e.getCause() instanceof ExecutionException thrown ? Objects.requireNonNull(thrown.getCause()) : e;
            if (UserCalls.kindOf(cause) != ErrorKind.UNCLASSIFIED) {
                throw new EnvironmentException(
                        "the cluster did not respond to its set-up (" + Linkage.describe(cause)
                                + "); see the logs of the nodes, or raise --ready-timeout",
                        cause);
            }
            throw new AdapterException(
                    "the adapter's set-up failed (" + Linkage.describe(cause)
                            + "); fix it, or raise --ready-timeout if it needs longer",
                    cause);
        }
    }

    private static Node untilAccepted(Step step, List<Node> nodes, Node leader, Duration timeout) throws Exception {
        Deadline deadline = Deadline.after(timeout);
        for (int turn = Math.max(0, nodes.indexOf(leader)); ; turn++) {
            Node node = nodes.get(turn % nodes.size());
            try {
                step.run(node.name());
                return node;
            } catch (NotAppliedException e) {
                if (deadline.passed()) {
                    throw e;
                }
                Thread.sleep(RETRY_DELAY.toMillis());
            }
        }
    }
}
