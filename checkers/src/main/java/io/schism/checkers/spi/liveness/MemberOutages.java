package io.schism.checkers.spi.liveness;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * Finds the members that fail every request, which the successes of the others hide from {@link Outages}. A redirect to
 * the leader counts as a response. Requests that block by design are ignored. Thread-safe.
 */
public final class MemberOutages {
    private static final int MIN_FAILURES = 3;

    /**
     * How often a member must take turns with others to show that it serves beside them. A failover causes a few turns.
     */
    private static final int MIN_TURNS = 30;

    private final IntFunction<String> nodeOf;
    private final PendingInvocations pending = new PendingInvocations();
    private final Map<String, Member> members = new TreeMap<>();
    private String lastResponder = "";

    /**
     * The failures of a member since its last response. Times are in nanoseconds since the start of the run.
     *
     * @param lastError how the last request ended, such as {@code ended with "timeout"}
     * @param mayRefuse whether the member may be a follower or a learner that serves no clients by design
     */
    public record Outage(String node, long from, long to, long failures, String lastError, boolean mayRefuse) {
        /** Returns for how long the outage lasted after a time; zero if it was last seen before. */
        public Duration after(long time) {
            return Duration.ofNanos(Math.max(0, to - Math.max(from, time)));
        }
    }

    private static final class Member {
        boolean responded;
        boolean servedBesideOthers;
        long turns;

        long failures;
        long failingSince;
        boolean indeterminate;
        Attempt last;

        Member(Attempt first) {
            last = first;
        }

        void respond(boolean afterAnother) {
            responded = true;
            failures = 0;
            indeterminate = false;
            turns += afterAnother ? 1 : 0;
            servedBesideOthers |= turns >= MIN_TURNS;
        }

        void fail(Attempt attempt) {
            if (failures == 0) {
                failingSince = attempt.start();
            }
            failures++;
            turns = 0;
            indeterminate |= attempt.indeterminate();
            last = attempt;
        }
    }

    /** Creates an empty record; {@code nodeOf} returns the node of a process, or an empty string if it has none. */
    public MemberOutages(IntFunction<String> nodeOf) {
        this.nodeOf = nodeOf;
    }

    /** Consumes the next operation of the history. */
    public synchronized void accept(Operation operation) {
        if (!operation.ofClient()) {
            return;
        }
        Attempt attempt = new Attempt(pending.pair(operation), operation, operation.time());
        String node = nodeOf.apply(operation.process());
        if (operation.type() == Operation.Type.INVOKE || operation.unasked() || attempt.blocking() || node.isEmpty()) {
            return;
        }
        Member member = members.get(node);
        if (member == null) {
            member = new Member(attempt);
            members.put(node, member);
        }
        if (attempt.served() || operation.errorKind() == ErrorKind.NOT_LEADER) {
            member.respond(!node.equals(lastResponder));
            lastResponder = node;
        } else {
            member.fail(attempt);
        }
    }

    /** Returns whether a node has ever served or redirected a request. */
    public synchronized boolean everResponded(String node) {
        Member member = members.get(node);
        return member != null && member.responded;
    }

    /** Returns the outages that last until now, ordered by node. */
    public synchronized List<Outage> current() {
        List<Outage> outages = new ArrayList<>();
        members.forEach((node, member) -> {
            if (member.failures >= MIN_FAILURES) {
                outages.add(new Outage(
                        node,
                        member.failingSince,
                        member.last.end(),
                        member.failures,
                        member.last.error(),
                        !mustRespond(member)));
            }
        });
        return outages;
    }

    /**
     * A client need not mark a follower's refusal as a redirect, so a former leader can look like a broken member. It
     * is broken only if followers respond in this system. A member that has refused everything may be a learner.
     */
    private boolean mustRespond(Member member) {
        boolean followersRespond = members.values().stream()
                        .filter(other -> other.servedBesideOthers)
                        .count()
                > 1;
        return followersRespond && (member.responded || member.indeterminate);
    }
}
