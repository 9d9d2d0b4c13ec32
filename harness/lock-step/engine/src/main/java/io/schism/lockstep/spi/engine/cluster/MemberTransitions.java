package io.schism.lockstep.spi.engine.cluster;

import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Notices when a member has rebuilt a part of its state, and counts the requests that reach it before its next message
 * does. Not thread-safe.
 */
public final class MemberTransitions {
    private final NodeRoster nodes;
    private final SteppedClients clients;
    private final RetriedWrites retries;
    private final AcknowledgedMembers membership;
    private final Map<Node, Member> members = new HashMap<>();
    private final Set<Invocation> endedRemovals = new HashSet<>();
    private final Map<FirstRequest, Long> firstRequests = new HashMap<>();
    private TransitionListener listener = (node, transition) -> {};
    private boolean notifying;

    /** What has happened to a member. */
    public enum MemberTransition {
        /** It has become the leader, or has committed the first entry of its term. */
        ELECTION,
        /** It has received a snapshot. */
        SNAPSHOT,
        /** It has begun, advanced or acknowledged the removal of a member, or is the member that was removed. */
        REMOVAL,
        /** It has started again. */
        RESTART;

        /** Returns the name in the output. */
        public String id() {
            return idOf(this);
        }
    }

    /** A kind of request that reached a member between a transition and its next message. */
    public record FirstRequest(String request, MemberTransition transition) {
        /** Returns the name in the output, such as {@code read-after-restart}. */
        public String id() {
            return request + "-after-" + transition.id();
        }
    }

    /** Reacts to transitions. */
    public interface TransitionListener {
        /** Takes a transition right after its step, and may apply further steps. Calls are never nested. */
        void after(SteppedNode node, MemberTransition transition) throws IOException;
    }

    private static final class Member {
        private SteppedNode.RaftState state;
        private int restarts;
        private boolean awaitsFirstCommit;
        private boolean awaitsTimeout;

        /** Its transition since its last message, and the kinds of request that it has got since then. */
        private Optional<MemberTransition> transition = Optional.empty();

        private final Set<String> requests = new HashSet<>();
        private boolean notified;

        Member(SteppedNode node) {
            state = node.state();
        }
    }

    MemberTransitions(NodeRoster nodes, SteppedClients clients, RetriedWrites retries, AcknowledgedMembers membership) {
        this.nodes = nodes;
        this.clients = clients;
        this.retries = retries;
        this.membership = membership;
    }

    /** Replaces the listener. */
    public void listen(TransitionListener newListener) {
        listener = newListener;
    }

    /** See {@code EpisodeCounts.firstRequests}. */
    public Map<FirstRequest, Long> firstRequests() {
        return firstRequests;
    }

    private Member member(SteppedNode node) {
        return members.computeIfAbsent(node.name(), name -> new Member(node));
    }

    private void mark(SteppedNode node, MemberTransition transition) {
        Member member = member(node);
        member.transition = Optional.of(transition);
        member.requests.clear();
        member.notified = false;
    }

    /** Notes that a node is about to get a message. */
    void delivering(LockStep.Message message) {
        SteppedNode receiver = nodes.get(message.to());
        member(receiver).transition = Optional.empty();
        if (message.raft()
                .filter(raft -> raft.type() == RaftMessage.MessageType.SNAPSHOT
                        && raft.term() >= receiver.state().term())
                .isPresent()) {
            mark(receiver, MemberTransition.SNAPSHOT);
        }
    }

    /** Returns the kind of request that a step is about to send, if it is a read, a write or a retry. */
    public Optional<String> requestOf(ScheduleStep step) {
        return retries.stateOf(step).map(state -> idOf(state) + "-retry").or(() -> switch (step.kind()) {
            case READ, READ_LOCAL -> Optional.of("read");
            case WRITE, WRITE_LARGE -> Optional.of("write");
            case REQUEST -> step.request().map(request -> request.readOnly() ? "read" : "write");
            default -> Optional.empty();
        });
    }

    private static String idOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Takes a step that has applied, which may be a part of another, with the result of {@link #requestOf}. */
    void applied(ScheduleStep step, Optional<String> request) {
        if (request.isPresent()) {
            Member receiver = member(nodes.get(step.nodes().get(0)));
            if (receiver.transition.isPresent() && receiver.requests.add(request.get())) {
                firstRequests.merge(new FirstRequest(request.get(), receiver.transition.get()), 1L, Long::sum);
            }
        }
        observeRemovals(step);
        nodes.all().forEach(node -> observe(node, step));
    }

    private void observeRemovals(ScheduleStep step) {
        for (Invocation call : clients.invocations()) {
            if (call.removedMember().isEmpty() || endedRemovals.contains(call)) {
                continue;
            }
            SteppedNode receiver = nodes.get(call.node());
            boolean begun = (step.kind() == StepKind.REMOVE || step.kind() == StepKind.REPLACE)
                    && step.nodes().get(0).equals(call.node());
            if (call.response().isPresent()) {
                endedRemovals.add(call);
            } else if (receiver.leads()
                    && (begun
                            || receiver.state().commit()
                                    > member(receiver).state.commit())) {
                mark(receiver, MemberTransition.REMOVAL);
            }
            if (call.succeeded()) {
                mark(receiver, MemberTransition.REMOVAL);
                mark(call.removedMember().flatMap(nodes::find).orElseThrow(), MemberTransition.REMOVAL);
            }
        }
    }

    private void observe(SteppedNode node, ScheduleStep step) {
        Member member = member(node);
        SteppedNode.RaftState before = member.state;
        member.state = node.state();
        boolean elected =
                node.leads() && (before.role() != member.state.role() || before.term() != member.state.term());
        if (node.restarts() > member.restarts) {
            member.restarts = node.restarts();
            member.awaitsTimeout = true;
            mark(node, MemberTransition.RESTART);
        } else if (elected || (member.awaitsFirstCommit && member.state.commit() > before.commit())) {
            member.awaitsFirstCommit = elected;
            mark(node, MemberTransition.ELECTION);
        } else if (member.awaitsTimeout && step.equals(ScheduleStep.of(StepKind.TIMEOUT, node.name()))) {
            member.awaitsTimeout = false;
            // No message shows the election of the only member.
            if (membership.isAlone(node)) {
                mark(node, MemberTransition.ELECTION);
            }
        }
    }

    /** Passes the new transitions to the listener, including those that its own steps cause. */
    void notifyListener() throws IOException {
        if (notifying) {
            return;
        }
        notifying = true;
        for (Optional<SteppedNode> next = nextChanged(); next.isPresent(); next = nextChanged()) {
            Member member = member(next.get());
            member.notified = true;
            listener.after(next.get(), member.transition.orElseThrow());
        }
        notifying = false;
    }

    private Optional<SteppedNode> nextChanged() {
        return nodes.all().stream()
                .filter(node -> node.running() && member(node).transition.isPresent() && !member(node).notified)
                .findFirst();
    }
}
