package io.schism.lockstep.spi.engine.checks;

import io.schism.checkers.SystemFailure;
import io.schism.checkers.raft.RaftEvent;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedClients;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that the administrative requests that have succeeded had their effect, and no other. Create it before the read
 * or write that shows a node to be current. Not thread-safe.
 */
public final class AdminEffects {
    private final ClusterState state;
    private final EpisodeLog log;
    private final List<Invocation> succeeded;

    private final Set<Node> voters = new TreeSet<>();

    public AdminEffects(ClusterState state) {
        this.state = state;
        log = state.log();
        succeeded = state.clients().invocations().stream()
                .filter(Invocation::succeeded)
                .toList();
    }

    /**
     * Compares the members of a node with those requests.
     *
     * @param since the time from which the configurations that the node reports are current
     */
    public void check(Node witness, Set<Node> members, long since) throws IOException {
        if (members.isEmpty() && log.failures().isEmpty()) {
            throw new IOException(witness + " serves requests, but members() returned no member");
        }
        Set<Node> added = new TreeSet<>(state.voters());
        voters.addAll(state.voters());
        for (Invocation call : succeeded) {
            if (call.request() instanceof Request.Add add) {
                added.add(add.member());
                if (!add.learner()) {
                    voters.add(add.member());
                }
            } else if (call.request() instanceof Request.Promote promote) {
                voters.add(promote.member());
            } else if (call.request() instanceof Request.Replace replace) {
                added.add(replace.replacement());
                voters.add(replace.replacement());
                checkRemoval(call, replace.member(), witness, members);
            } else if (call.request() instanceof Request.Remove remove) {
                checkRemoval(call, remove.member(), witness, members);
            } else if (call.request() instanceof Request.Transfer transfer) {
                checkTransfer(call, transfer.member());
            }
        }
        added.removeIf(node -> state.node(node).removalRequested());
        Optional<List<String>> reported = votersAt(witness, since);
        for (Node node : added) {
            if (!members.contains(node)) {
                fail(
                        SystemFailure.LOST_MEMBER,
                        voters.contains(node) ? "voter" : "learner",
                        node,
                        witness + " has the members " + members + ", although " + node
                                + " was a member and its removal was never requested");
            } else if (reported.isPresent()) {
                checkRole(node, voters.contains(node), reported.get().contains(node.name()), witness);
            }
        }
    }

    /** Returns the acknowledged voters as of the last {@link #check}, including those that were removed. */
    public Set<Node> voters() {
        return voters;
    }

    /** A removal that overtakes the addition may succeed without an effect. */
    private void checkRemoval(Invocation call, Node member, Node witness, Set<Node> members) {
        if (members.contains(member)
                && (state.voters().contains(member) || call.addedBefore().contains(member))) {
            failEffect("removal", call, witness + " still has the members " + members);
        }
    }

    private void checkTransfer(Invocation call, Node member) {
        boolean led = log.roles().stream()
                .anyMatch(change -> change.role() == RoleChange.Role.LEADER
                        && change.node().equals(member.name())
                        && change.term() > call.ledTerm());
        if (!led && !member.equals(call.node()) && state.guarantees().contains(LockStep.Guarantee.AWAITS_TRANSFERS)) {
            failEffect("transfer", call, member + " did not become the leader");
        }
    }

    private void checkRole(Node node, boolean mustVote, boolean votes, Node witness) {
        boolean mayVote = mustVote
                || state.clients().invocations().stream()
                        .anyMatch(call -> call.request().equals(new Request.Promote(node)));
        if (votes ? !mayVote : mustVote) {
            fail(
                    SystemFailure.IMPOSSIBLE_RESPONSE,
                    "role of a member",
                    node,
                    node + " was acknowledged as a " + (mustVote ? "voter" : "learner") + ", but is a "
                            + (votes ? "voter" : "learner") + " at " + witness);
        }
    }

    private Optional<List<String>> votersAt(Node node, long since) {
        Optional<List<String>> voters = Optional.empty();
        for (RaftEvent event : log.trace()) {
            if (event.time() > since
                    && event instanceof RaftEvent.Configured report
                    && report.index() <= report.applied()
                    && report.member().equals(node.name())) {
                voters = Optional.of(report.voters());
            }
        }
        return voters;
    }

    private void failEffect(String request, Invocation call, String observed) {
        fail(
                SystemFailure.IMPOSSIBLE_RESPONSE,
                request + " without effect",
                call.node(),
                call.node() + " acknowledged " + SteppedClients.name(call.request()) + ", but " + observed);
    }

    private void fail(SystemFailure kind, String signature, Node node, String message) {
        log.fail(kind, signature, node, message, List.of());
    }
}
