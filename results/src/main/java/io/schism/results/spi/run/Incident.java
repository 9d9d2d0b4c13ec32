package io.schism.results.spi.run;

import io.schism.checkers.Evidence;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.history.Exemption;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened to the nodes although the nemesis did not do it. One line of {@code incidents.jsonl}.
 * Immutable.
 */
public sealed interface Incident {
    /** Returns when the incident was noticed, in nanoseconds since the start of the run. */
    long time();

    /** Returns a description in one line. */
    String message();

    /**
     * A failure of the system, which makes the run invalid.
     *
     * @param signature what all occurrences of this failure have in common
     * @param facts what is known about the node; only the errors if several failed
     * @param log the relevant log lines of the first node
     */
    record Failed(
            long time,
            SystemFailure kind,
            String signature,
            List<String> nodes,
            String message,
            NodeFacts facts,
            List<String> log)
            implements Incident {
        public Failed {
            nodes = List.copyOf(nodes);
            log = List.copyOf(log);
        }

        /** Returns this failure in the form in which checkers report violations. */
        public Evidence evidence() {
            Details details = new Details(
                    Optional.ofNullable(facts.appliedIndex),
                    Optional.ofNullable(facts.exitStatus),
                    Optional.ofNullable(facts.lastSnapshot),
                    signature,
                    facts.errors,
                    log);
            String headline = kind.label() + ": " + message;
            String explanation = log.isEmpty() ? headline : "Log of " + nodes.get(0) + ":\n" + String.join("\n", log);
            return new Evidence(kind.anomaly(signature), headline, explanation, List.of(), details, null)
                    .withNodes(nodes)
                    .withTime(time);
        }
    }

    /**
     * What is known about a failed node; null if unknown.
     *
     * @param appliedIndex the highest log index that a stuck node reported as applied
     * @param lastSnapshot the log line in which a stuck node last reported that it installed a snapshot
     * @param errors the error with which the node exited or, in lock-step, the latest exceptions of all stuck nodes
     */
    record NodeFacts(
            @Nullable Long exitStatus,
            @Nullable Long appliedIndex,
            @Nullable String lastSnapshot,
            List<LoggedError> errors) {
        /** No facts. */
        public static final NodeFacts NONE = new NodeFacts(null, null, null, List.of());

        public NodeFacts {
            errors = List.copyOf(errors);
        }

        /** Returns the facts about a node that has exited. */
        public static NodeFacts exited(@Nullable Integer status) {
            return new NodeFacts(status == null ? null : status.longValue(), null, null, List.of());
        }

        /** Returns the facts about a node that is stuck in a real-time run. */
        public static NodeFacts stuck(@Nullable Long appliedIndex, @Nullable String lastSnapshot) {
            return new NodeFacts(null, appliedIndex, lastSnapshot, List.of());
        }

        /** Returns a copy with other errors. */
        public NodeFacts withErrors(List<LoggedError> logged) {
            return new NodeFacts(exitStatus, appliedIndex, lastSnapshot, logged);
        }
    }

    /** The details of {@link Failed#evidence}. */
    record Details(
            Optional<Long> appliedIndex,
            Optional<Long> exitStatus,
            Optional<String> lastSnapshot,
            String signature,
            List<LoggedError> errors,
            List<String> log) {}

    /**
     * An error in the log of a failed node.
     *
     * @param text the error in the system's own words
     * @param duringHeal whether it was logged during the final heal of a lock-step episode
     */
    record LoggedError(String text, boolean duringHeal) {}

    /** The ways in which a cluster in lock-step makes {@linkplain SystemFailure#NO_PROGRESS no progress}. */
    enum StallKind {
        /** No write succeeds, for none of the more specific reasons. */
        CLUSTER("cluster"),
        /** No node becomes a working leader. */
        NO_LEADER("no leader"),
        /** The leader sends nothing to a member that lags. */
        IGNORED_MEMBER("ignored member"),
        /** A member that lags accepts nothing from its leader. */
        REFUSING_MEMBER("refusing member"),
        /** A member responds to its leader, but does not catch up without a new write. */
        LAGGING_MEMBER("lagging member"),
        /** A stable leader serves no linearizable read without a new write. */
        NO_READ("no read"),
        /** A voter has caught up with a stable leader, but serves no read although its role allows that. */
        REFUSED_READ("refused read"),
        /** Like {@link #REFUSED_READ}, for a new write. */
        REFUSED_WRITE("refused write"),
        /** Like {@link #REFUSED_READ}, for another attempt at an earlier write. */
        REFUSED_RETRY("refused retry"),
        /** The leader of a settled cluster does not complete a valid transfer of its leadership. */
        REFUSED_TRANSFER("refused transfer"),
        /** The leader of a settled cluster does not complete a valid membership change. */
        REFUSED_CHANGE("refused membership change"),
        /** A majority serves no write while its former leader is isolated. */
        NO_FAILOVER("no failover"),
        /** A candidate does not lead although a majority keeps voting for it. */
        IGNORED_MAJORITY("ignored majority"),
        /** An isolated leader does not step down, or leaves a request without a response. */
        ISOLATED_LEADER("isolated leader"),
        /** Followers keep starting elections although they can hear their leader, or depose it with a pre-vote. */
        UNSTABLE_LEADER("unstable leader"),
        /** A read gets no response under a stable leader. */
        UNANSWERED_READ("unanswered read"),
        /** A write gets no response under a stable leader. */
        UNANSWERED_WRITE("unanswered write"),
        /** An administrative request gets no response under a stable leader. */
        UNANSWERED_ADMINISTRATION("unanswered administration"),
        /** The nodes exchange messages without end, and without progress. */
        MESSAGE_LOOP("message loop"),
        /** A graceful shutdown does not end. */
        SHUTDOWN("shutdown"),
        /** A member does not apply an acknowledged write. */
        MEMBER("member");

        private final String signature;

        StallKind(String signature) {
            this.signature = signature;
        }

        /** Returns the {@link Failed#signature} of such a stall. */
        public String signature() {
            return signature;
        }
    }

    /** A node that stopped in correct response to a fault. */
    record Excused(long time, String message, Exemption exemption) implements Incident {}

    /**
     * A problem that the machine or the harness may have caused, which makes the run unknown.
     *
     * @param signature what all occurrences of this problem have in common
     */
    record Inconclusive(long time, String signature, String message) implements Incident {}
}
