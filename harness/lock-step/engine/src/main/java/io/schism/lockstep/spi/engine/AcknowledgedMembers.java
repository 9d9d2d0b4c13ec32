package io.schism.lockstep.spi.engine;

import io.schism.lockstep.LockStep.Guarantee;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.SteppedClients.Invocation;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What the responses to an episode's membership changes say about its members. Not thread-safe. */
public final class AcknowledgedMembers {
    private final SteppedCluster cluster;

    AcknowledgedMembers(SteppedCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the initial, added and promoted voters, unless their removal was requested. */
    public List<SteppedNode> stayingVoters() {
        return cluster.nodes().stream()
                .filter(node -> !node.removalRequested)
                .filter(this::becameVoter)
                .toList();
    }

    /** Returns the members that a leader lists if all are staying voters that run, itself included; otherwise none. */
    List<SteppedNode> healthyVoters(SteppedNode leader) throws IOException {
        List<SteppedNode> voters =
                stayingVoters().stream().filter(SteppedNode::running).toList();
        Set<Node> names = voters.stream().map(SteppedNode::name).collect(Collectors.toSet());
        return voters.contains(leader) && names.equals(cluster.members(leader)) ? voters : List.of();
    }

    /**
     * Returns whether the requests so far may have given a voter a priority. A second {@code prefer} undoes the first.
     */
    boolean mayHavePriorities() {
        Optional<Node> preferred = Optional.empty();
        for (Invocation call : cluster.invocations) {
            if (call.request instanceof Request.Prefer prefer) {
                // A parked thread can reorder two requests.
                if (!call.succeeded() || !cluster.log.parks.isEmpty()) {
                    return true;
                }
                preferred = preferred.equals(Optional.of(prefer.member()))
                        ? Optional.empty()
                        : Optional.of(prefer.member());
            }
        }
        return preferred.isPresent();
    }

    /** Returns whether {@code heal campaign} may check more than {@code heal}. */
    public boolean mayOweCampaigns() {
        return cluster.nodes().size() > cluster.voters.size()
                || (cluster.application.isEmpty() && cluster.guarantees.contains(Guarantee.FOLLOWERS_CAMPAIGN));
    }

    /** Returns whether a search may take the step {@code administer}, which tests a library and not its application. */
    public boolean owesAdministration() {
        return cluster.application.isEmpty() && cluster.guarantees.contains(Guarantee.COMPLETES_ADMINISTRATION);
    }

    /** Notes the fact about a read that has just been invoked at a node, if it is a removed leader of two voters. */
    void noteRead(SteppedNode node) {
        if (node.removalRequested && node.leads() && stayingVoters().size() == 1) {
            cluster.log.facts.noteRead(new ClientFacts.RemovedLeader(true), node.name(), cluster.log.time());
        }
    }

    /** Returns whether all other nodes have been removed, so that no message shows the role of this one. */
    public boolean isAlone(SteppedNode node) {
        return cluster.nodes().stream()
                .allMatch(other -> other.equals(node)
                        || succeeded(call -> call.removedMember().equals(Optional.of(other.name()))));
    }

    /** Returns the only staying voter if it runs and lists no other member, as after a rejected addition. */
    Optional<SteppedNode> onlyMember() throws IOException {
        List<SteppedNode> staying = stayingVoters();
        return staying.size() == 1 && staying.get(0).running()
                ? healthyVoters(staying.get(0)).stream().findFirst()
                : Optional.empty();
    }

    /** Returns whether only one voter stays, and the members that it lists can no longer give it a quorum. */
    boolean lastVoterLacksQuorum() throws IOException {
        List<SteppedNode> staying = stayingVoters();
        if (staying.size() != 1 || !staying.get(0).running()) {
            return false;
        }
        Set<Node> members = cluster.members(staying.get(0));
        return leaveNoQuorum(cluster.nodes().stream()
                .filter(node -> node.removalRequested && members.contains(node.name()))
                .map(node -> new LeavingPeer(becameVoter(node), !node.running() && !node.mayJoin()))
                .toList());
    }

    /** A member that the last voter lists, and whose removal was requested. */
    record LeavingPeer(boolean votes, boolean gone) {}

    static boolean leaveNoQuorum(List<LeavingPeer> peers) {
        return peers.stream().anyMatch(LeavingPeer::gone)
                && peers.stream().filter(LeavingPeer::votes).allMatch(LeavingPeer::gone);
    }

    private boolean becameVoter(SteppedNode node) {
        return cluster.voters.contains(node.name()) || succeeded(call -> makesVoter(call, node.name()));
    }

    private boolean succeeded(Predicate<Invocation> request) {
        return cluster.invocations.stream().filter(Invocation::succeeded).anyMatch(request);
    }

    private static boolean makesVoter(Invocation call, Node node) {
        return call.request.equals(new Request.Add(node, false))
                || call.request.equals(new Request.Promote(node))
                || (call.request instanceof Request.Replace replace
                        && replace.replacement().equals(node));
    }
}
