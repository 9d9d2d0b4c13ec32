package io.schism.core.internal.cause;

import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.cluster.CauseContext;
import io.schism.results.spi.cluster.Diagram.Span;
import io.schism.results.spi.cluster.Roles.LeaderInterval;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RecordedCall;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Explains why a read returned stale data. */
final class StaleReadCause {
    /** The read modes in which a node serves reads from local state. */
    private static final Set<String> LOCAL_READ_MODES = Set.of("serializable", "stale");

    private final CauseContext context;
    private final RecordedCall offending;

    StaleReadCause(CauseContext context) {
        this.context = context;
        this.offending = context.violation().offending();
    }

    /**
     * Detects a read served by a stale leader. That leader's state held everything committed in its own term, so the
     * write that the read missed must have been committed under a later leader.
     */
    Optional<Cause> staleLeader() {
        String calledNode = context.nodeOf(offending);
        long begun = offending.start();
        long respondedAt = offending.end();
        if (!context.violation().isStaleRead() || calledNode.isEmpty()) {
            return Optional.empty();
        }
        Optional<LeaderInterval> old = servingLeader(calledNode, begun, respondedAt);
        Optional<LeaderInterval> next = old.flatMap(interval -> context.roles().successorOf(interval.span()))
                .filter(interval -> interval.span().from()
                        < Math.min(respondedAt, old.get().span().to()));
        boolean writtenBefore = context.violation().newestWrite().isPresent()
                && next.isPresent()
                && context.violation().newestWrite().get().end()
                        < next.get().span().from();
        if (old.isEmpty() || next.isEmpty() || writtenBefore) {
            return Optional.empty();
        }
        String node = old.get().node();
        Span interval = old.get().span();
        LeaderInterval later = next.get();
        Optional<Isolation> separation = separation(node, later);
        return Optional.of(new Cause(
                Cause.Rule.STALE_LEADER,
                separation.map(cause -> cause.description() + ", ").orElse("") + later.node() + " led term "
                        + later.span().term() + " from "
                        + context.moment(later.span().from()) + ", "
                        + (!node.equals(calledNode)
                                ? describeForwardedRead(node, interval)
                                : interval.to() < respondedAt
                                        ? node + " still believed that it led term " + interval.term()
                                                + " when the read was sent " + context.when(begun)
                                        : describeStaleReads(old.get(), later))
                        + ".",
                separation.map(Isolation::from).orElse(later.span().from())));
    }

    private String describeStaleReads(LeaderInterval old, LeaderInterval later) {
        long respondedAt = offending.end();
        List<Long> reads = context.calls(offending.invocation().f())
                .filter(call -> context.nodeOf(call).equals(old.node()) && call.outcome() == Operation.Type.OK)
                .filter(call -> call.start() >= later.span().from()
                        && call.end() <= old.span().to())
                .map(RecordedCall::end)
                .toList();
        return old.node()
                + (reads.size() > 1 ? " still served reads" : " served the read")
                + " as leader of term " + old.span().term()
                + (reads.size() > 1
                        ? " until " + context.moment(reads.stream().reduce(respondedAt, Math::max))
                        : " " + context.when(respondedAt));
    }

    /**
     * Describes a read that was sent to a follower. In read mode {@code default} the follower forwards the read to its
     * leader; in all other modes it consults the leader and then responds itself.
     */
    private String describeForwardedRead(String leader, Span interval) {
        String read = context.nodeOf(offending) + " served the read " + context.when(offending.end());
        return context.setting("read").equals("default")
                ? read + " with the response from " + leader + ", the leader of term " + interval.term()
                : read + " after consulting " + leader + ", which still believed that it led term " + interval.term();
    }

    /**
     * Returns the leader whose state the response reflects: the called node itself, or the leader that this node
     * followed throughout the call.
     */
    private Optional<LeaderInterval> servingLeader(String calledNode, long begun, long respondedAt) {
        return context.roles()
                .leaderSpan(calledNode, begun, respondedAt)
                .map(span -> new LeaderInterval(calledNode, span))
                .or(() -> context.roles().of(calledNode).stream()
                        .filter(span -> !LOCAL_READ_MODES.contains(context.setting("read")))
                        .filter(span ->
                                span.role() == Role.FOLLOWER && span.from() <= begun && span.to() >= respondedAt)
                        .flatMap(span -> context.roles().leaderIntervals().stream()
                                .filter(interval -> interval.span().term() == span.term()
                                        && interval.span().from() <= begun
                                        && interval.span().to() >= respondedAt))
                        .findFirst())
                // The node was leader when the read was sent, but stepped down before it responded. It must still have
                // served the read itself, because its successor would have returned current data.
                .or(() -> context.roles()
                        .leaderSpan(calledNode, begun, begun)
                        .filter(span -> context.roles()
                                .successorOf(span)
                                .filter(next -> next.span().from() < begun)
                                .isPresent())
                        .map(span -> new LeaderInterval(calledNode, span)));
    }

    /** Returns the fault that separated the old leader from its successor at the time of the election. */
    private Optional<Isolation> separation(String old, LeaderInterval later) {
        long election = later.span().from();
        Optional<Isolation> both = context.activeFaults(election)
                .filter(fault -> fault.cuts(old, later.node()) && fault.cuts(later.node(), old))
                .findFirst()
                .map(fault -> new Isolation(
                        old + " was partitioned" + from(old, fault) + " " + context.when(fault.start()),
                        fault.start()));
        Optional<Isolation> oneWay = context.activeFaults(election)
                .filter(fault -> fault.cuts(old, later.node()))
                .findFirst()
                .map(fault -> new Isolation(
                        later.node() + " received nothing from " + old + " since " + context.moment(fault.start()),
                        fault.start()));
        return both.or(() -> paused(old, election)).or(() -> oneWay);
    }

    /**
     * Returns a phrase such as {@code " from n1 and n2"} that lists the nodes this node was partitioned from, or an
     * empty string if it was partitioned from all other nodes.
     */
    private String from(String node, FaultPeriod fault) {
        List<String> others = context.run().info().nodes().stream()
                .filter(other -> !other.equals(node) && fault.cuts(node, other) && fault.cuts(other, node))
                .toList();
        return others.size() == context.run().info().nodes().size() - 1
                ? ""
                : " from " + CauseContext.joinNames(others);
    }

    /** Detects a stale read in a read mode that lets any node respond from its local state. */
    Optional<Cause> localRead() {
        String node = context.nodeOf(offending);
        if (!context.violation().isStaleRead()
                || node.isEmpty()
                || !LOCAL_READ_MODES.contains(context.setting("read"))) {
            return Optional.empty();
        }
        long respondedAt = offending.end();
        long missed = context.violation().newestWrite().map(RecordedCall::end).orElse(offending.start());
        Optional<Isolation> partition = context.activeFaults(missed)
                .filter(fault -> context.run().info().nodes().stream()
                        .allMatch(other -> other.equals(node) || fault.cuts(other, node)))
                .findFirst()
                .map(fault -> fault.healed() == null || fault.healed() > respondedAt
                        ? new Isolation(node + " was partitioned " + context.when(fault.start()), fault.start())
                        : during(node, "partitioned", fault));
        Optional<Isolation> before = partition.or(() -> paused(node, missed));
        return Optional.of(new Cause(
                Cause.Rule.LOCAL_READ,
                before.map(cause -> cause.description() + " and then").orElse(node) + " served the read "
                        + context.when(respondedAt)
                        + " from stale local state: " + context.setting("read")
                        + " reads do not consult a quorum.",
                before.map(Isolation::from).orElse(offending.start())));
    }

    private Optional<Isolation> paused(String node, long moment) {
        return context.activeFaults(moment)
                .filter(fault -> fault.down().contains(node) && fault.has(Effect.SUSPENDS) && fault.healed() != null)
                .findFirst()
                .map(fault -> during(node, "paused", fault));
    }

    private Isolation during(String node, String what, FaultPeriod fault) {
        long healed = Objects.requireNonNull(fault.healed());
        return new Isolation(
                node + " was " + what + " from " + context.moment(fault.start()) + " to " + context.moment(healed),
                fault.start());
    }

    /** The fault that kept a node from learning something, and when it began. */
    private record Isolation(String description, long from) {}
}
