package io.schism.results.cluster;

import io.schism.checkers.history.Operation;
import io.schism.nemesis.target.Link;
import io.schism.results.FaultWindow;
import io.schism.results.RoleChange.Role;
import io.schism.results.cluster.Diagram.Span;
import io.schism.results.cluster.Roles.Reign;
import io.schism.results.figures.RecordedCall;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Explains why a read returned stale data. */
final class StaleRead {
    /** The read modes in which a node serves reads from local state. */
    private static final Set<String> OWN_COPY = Set.of("serializable", "stale");

    private final Facts facts;
    private final RecordedCall wrong;

    StaleRead(Facts facts) {
        this.facts = facts;
        this.wrong = facts.contradiction().wrong();
    }

    /**
     * Detects a read served by a stale leader. Its state held everything committed in its term, so the missing write
     * must have been committed under a later leader.
     */
    Optional<Cause> deposedLeader() {
        String asked = facts.nodeOf(wrong);
        long begun = wrong.invocation().time();
        long answered = Contradiction.end(wrong);
        if (!facts.contradiction().staleRead() || asked.isEmpty()) {
            return Optional.empty();
        }
        Optional<Reign> old = answeredBy(asked, begun, answered);
        Optional<Reign> next = old.flatMap(reign -> facts.roles().firstAfter(reign.span()))
                .filter(reign -> reign.span().from()
                        < Math.min(answered, old.get().span().to()));
        boolean writtenBefore = facts.contradiction().newestWrite().isPresent()
                && next.isPresent()
                && Contradiction.end(facts.contradiction().newestWrite().get())
                        < next.get().span().from();
        if (old.isEmpty() || next.isEmpty() || writtenBefore) {
            return Optional.empty();
        }
        String node = old.get().node();
        Span reign = old.get().span();
        Reign later = next.get();
        Optional<Cause> apart = apart(node, later);
        return Optional.of(new Cause(
                apart.map(cause -> cause.sentence() + ", ").orElse("") + later.node() + " led term "
                        + later.span().term() + " from " + Facts.at(later.span().from()) + ", "
                        + (!node.equals(asked)
                                ? asked(node, reign)
                                : reign.to() < answered
                                        ? node + " still believed that it led term " + reign.term()
                                                + " when the read was sent at " + Facts.at(begun)
                                        : wentOn(old.get(), later))
                        + ".",
                apart.map(Cause::from).orElse(later.span().from())));
    }

    private String wentOn(Reign old, Reign later) {
        long answered = Contradiction.end(wrong);
        List<Long> reads = facts.calls(wrong.invocation().f())
                .filter(call -> facts.nodeOf(call).equals(old.node()) && call.outcome() == Operation.Type.OK)
                .filter(call -> call.invocation().time() >= later.span().from()
                        && Contradiction.end(call) <= old.span().to())
                .map(Contradiction::end)
                .toList();
        return old.node()
                + (reads.size() > 1 ? " still served reads" : " served the read")
                + " as leader of term " + old.span().term()
                + (reads.size() > 1
                        ? " until " + Facts.at(reads.stream().reduce(answered, Math::max))
                        : " at " + Facts.at(answered));
    }

    /**
     * Describes a read through a follower, which forwards default reads to its leader and consults it for all others.
     */
    private String asked(String leader, Span reign) {
        String read = facts.nodeOf(wrong) + " served the read at " + Facts.at(Contradiction.end(wrong));
        return facts.setting("read").equals("default")
                ? read + " with the response from " + leader + ", the leader of term " + reign.term()
                : read + " after consulting " + leader + ", which still believed that it led term " + reign.term();
    }

    /** Returns the leader behind the response: the called node, or the leader that it followed throughout the call. */
    private Optional<Reign> answeredBy(String asked, long begun, long answered) {
        return facts.roles()
                .led(asked, begun, answered)
                .map(span -> new Reign(asked, span))
                .or(() -> facts.roles().of(asked).stream()
                        .filter(span -> !OWN_COPY.contains(facts.setting("read")))
                        .filter(span -> span.role() == Role.FOLLOWER && span.from() <= begun && span.to() >= answered)
                        .flatMap(span -> facts.roles().reigns().stream()
                                .filter(reign -> reign.span().term() == span.term()
                                        && reign.span().from() <= begun
                                        && reign.span().to() >= answered))
                        .findFirst())
                // The node was leader when the read was sent, but stepped down before it responded. Its successor would
                // have returned current data.
                .or(() -> facts.roles()
                        .led(asked, begun, begun)
                        .filter(span -> facts.roles()
                                .firstAfter(span)
                                .filter(next -> next.span().from() < begun)
                                .isPresent())
                        .map(span -> new Reign(asked, span)));
    }

    /** Returns the fault that separated the old leader from its successor at the time of the election. */
    private Optional<Cause> apart(String old, Reign later) {
        long election = later.span().from();
        Link heartbeats = new Link(old, later.node());
        Link answers = new Link(later.node(), old);
        Optional<Cause> both = facts.inForce(election)
                .filter(fault -> fault.cut().contains(heartbeats) && fault.cut().contains(answers))
                .findFirst()
                .map(fault -> new Cause(
                        old + " was partitioned" + from(old, fault) + " at " + Facts.at(Facts.begun(fault)),
                        Facts.begun(fault)));
        Optional<Cause> oneWay = facts.inForce(election)
                .filter(fault -> fault.cut().contains(heartbeats))
                .findFirst()
                .map(fault -> new Cause(
                        later.node() + " received nothing from " + old + " since " + Facts.at(Facts.begun(fault)),
                        Facts.begun(fault)));
        return both.or(() -> paused(old, election)).or(() -> oneWay);
    }

    /** Lists the nodes that this node was partitioned from; empty if that is all of them. */
    private String from(String node, FaultWindow fault) {
        List<String> others = facts.run().info().nodes().stream()
                .filter(other -> !other.equals(node)
                        && fault.cut().contains(new Link(node, other))
                        && fault.cut().contains(new Link(other, node)))
                .toList();
        return others.size() == facts.run().info().nodes().size() - 1 ? "" : " from " + Facts.list(others);
    }

    /** Detects a read that the read mode allowed any node to serve from local state. */
    Optional<Cause> readFromOwnCopy() {
        String node = facts.nodeOf(wrong);
        if (!facts.contradiction().staleRead() || node.isEmpty() || !OWN_COPY.contains(facts.setting("read"))) {
            return Optional.empty();
        }
        long answered = Contradiction.end(wrong);
        long missed = facts.contradiction()
                .newestWrite()
                .map(Contradiction::end)
                .orElse(wrong.invocation().time());
        Optional<Cause> cutOff = facts.inForce(missed)
                .filter(fault -> facts.run().info().nodes().stream()
                        .allMatch(other -> other.equals(node) || fault.cut().contains(new Link(other, node))))
                .findFirst()
                .map(fault -> fault.healed() == null || fault.healed() > answered
                        ? new Cause(node + " was partitioned at " + Facts.at(Facts.begun(fault)), Facts.begun(fault))
                        : during(node, "partitioned", fault));
        Optional<Cause> before = cutOff.or(() -> paused(node, missed));
        return Optional.of(new Cause(
                before.map(cause -> cause.sentence() + " and then").orElse(node) + " served the read at "
                        + Facts.at(answered)
                        + " from stale local state: " + facts.setting("read")
                        + " reads do not consult a quorum.",
                before.map(Cause::from).orElse(wrong.invocation().time())));
    }

    private Optional<Cause> paused(String node, long moment) {
        return facts.inForce(moment)
                .filter(fault -> fault.down().contains(node) && Roles.pauses(fault) && fault.healed() != null)
                .findFirst()
                .map(fault -> during(node, "paused", fault));
    }

    private static Cause during(String node, String what, FaultWindow fault) {
        long healed = Objects.requireNonNull(fault.healed());
        return new Cause(
                node + " was " + what + " from " + Facts.at(Facts.begun(fault)) + " to " + Facts.at(healed),
                Facts.begun(fault));
    }
}
