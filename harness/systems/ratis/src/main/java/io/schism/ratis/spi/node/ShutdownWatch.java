package io.schism.ratis.spi.node;

import io.schism.base.spi.linkage.CauseChain;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Ends a node whose server has closed itself after an error. Ratis leaves the process running, so the failure
 * would look like any other stall, and the next restart would hide it. As for every exit, the harness decides whether
 * an injected fault excuses it.
 */
public final class ShutdownWatch {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private ShutdownWatch() {}

    /** Blocks until a started server closes its group. Halts the JVM if that is a crash, and returns otherwise. */
    static void await(RaftServer server, StateMachineProbe probe) throws IOException, InterruptedException {
        if (!NodeLogging.seesErrors()) {
            return; // without the cause, an injected error is indistinguishable from a bug
        }
        RaftServer.Division division = server.getDivision(RatisConfiguration.GROUP);
        while (!hasStopped(division)) {
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        if (probe.hasViolation()) {
            return; // the harness must still fetch the violation, which names the cause
        }
        if (causeOf(division).isPresent()
                || (server.getLifeCycleState() == LifeCycle.State.RUNNING && !mayBeRemoved(division))) {
            crash(division);
        }
    }

    /**
     * Halts the node, and names the error after which its member closed itself. This uses the JVM's wording for a fatal
     * error, which the harness prefers to the errors of rejected requests.
     */
    public static void crash(RaftServer.Division division) {
        String reason = causeOf(division)
                .map(ShutdownWatch::describe)
                .orElseGet(() -> "a member that closed itself as "
                        + division.getInfo().getCurrentRole().name().toLowerCase(Locale.ROOT));
        NodeLogging.printLast("Terminating due to " + reason);
        Runtime.getRuntime().halt(1);
    }

    private static Optional<Throwable> causeOf(RaftServer.Division division) {
        return NodeLogging.shutdownCause(division.getMemberId());
    }

    /** After an error, the shutdown itself may never complete. */
    private static boolean hasStopped(RaftServer.Division division) {
        LifeCycle.State state = division.getInfo().getLifeCycleState();
        return state == LifeCycle.State.CLOSED
                || (state == LifeCycle.State.CLOSING && causeOf(division).isPresent());
    }

    /** A candidate can learn of its removal from a vote response, while its own configuration still lists it. */
    private static boolean mayBeRemoved(RaftServer.Division division) {
        return division.getInfo().isCandidate()
                || division.getRaftConf().getPeer(division.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                        == null;
    }

    /** Returns the root cause with its stack trace. Further lines of its message can hold a whole log entry. */
    private static String describe(Throwable failure) {
        Throwable root = CauseChain.root(failure);
        return root.toString().lines().findFirst().orElse("")
                + Arrays.stream(root.getStackTrace())
                        .map(frame -> "\n\tat " + frame)
                        .collect(Collectors.joining());
    }
}
