package io.schism.etcd.internal.operator;

import io.schism.api.spi.event.RunEvent;
import io.schism.nemesis.control.Node;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** What an {@link EtcdOperator} has observed, for the {@link OperatorCheck}. Immutable. */
sealed interface OperatorEvent extends RunEvent {
    /**
     * The views of the members that responded. All were read in one order, and then again in the same order, so an item
     * that no member saw change had one state while every member was asked for it.
     */
    record Views(long time, Map<Node, MemberView> first, Map<Node, MemberView> second) implements OperatorEvent {}

    /** A node did not report its view for the comparison that began at {@code since}. */
    record ViewUnread(long time, long since, Node node) implements OperatorEvent {}

    /** A node of the healed cluster did not report its view, although it was asked repeatedly. */
    record FinalViewMissing(long time, Node node) implements OperatorEvent {}

    /**
     * A request that did not succeed, and must never have an effect.
     *
     * @param request the name of the RPC and what is wrong with it
     * @param effect finds the item of a view that shows the request's effect
     */
    record Rejected(long time, String request, Function<MemberView, Optional<String>> effect)
            implements OperatorEvent {}

    /** A node has reported a {@code CORRUPT} alarm. */
    record Alarmed(long time, Node node, EtcdAlarm alarm) implements OperatorEvent {}

    /**
     * A member has acknowledged the cancellation of a downgrade. One that was not effective is repeated.
     *
     * @param hindered whether a timeout, an election or a backlog on that member can explain a failure
     */
    record DowngradeCancelled(long time, long sent, String node, boolean effective, boolean hindered)
            implements OperatorEvent {}

    /** A fault has tested a guarantee itself, and found it broken if there is a violation. */
    record Tested(long time, String guarantee, Optional<OperatorViolation> violation) implements OperatorEvent {}
}
