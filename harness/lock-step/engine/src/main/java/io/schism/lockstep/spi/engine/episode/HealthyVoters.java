package io.schism.lockstep.spi.engine.episode;

import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares the acknowledged members of a cluster with those that its nodes list when they are asked. */
final class HealthyVoters {
    private HealthyVoters() {}

    /** Returns the members that a leader lists if all are staying voters that run, itself included; otherwise none. */
    static List<SteppedNode> listedBy(SteppedCluster cluster, SteppedNode leader) throws IOException {
        List<SteppedNode> voters = cluster.state().membership().stayingVoters().stream()
                .filter(SteppedNode::running)
                .toList();
        Set<Node> names = voters.stream().map(SteppedNode::name).collect(Collectors.toSet());
        return voters.contains(leader) && names.equals(cluster.clients().members(leader)) ? voters : List.of();
    }

    /** Returns the only staying voter if it runs and lists no other member, as after a rejected addition. */
    static Optional<SteppedNode> onlyMember(SteppedCluster cluster) throws IOException {
        List<SteppedNode> staying = cluster.state().membership().stayingVoters();
        return staying.size() == 1 && staying.get(0).running()
                ? listedBy(cluster, staying.get(0)).stream().findFirst()
                : Optional.empty();
    }

    /** Returns whether only one voter stays, and the members that it lists can no longer give it a quorum. */
    static boolean lastVoterLacksQuorum(SteppedCluster cluster) throws IOException {
        List<SteppedNode> staying = cluster.state().membership().stayingVoters();
        if (staying.size() != 1 || !staying.get(0).running()) {
            return false;
        }
        Set<Node> members = cluster.clients().members(staying.get(0));
        return leaveNoQuorum(cluster.state().nodes().stream()
                .filter(node -> node.removalRequested() && members.contains(node.name()))
                .map(node -> new LeavingPeer(
                        cluster.state().membership().becameVoter(node), !node.running() && !node.mayJoin()))
                .toList());
    }

    /** A member that the last voter lists, and whose removal was requested. */
    record LeavingPeer(boolean votes, boolean gone) {}

    static boolean leaveNoQuorum(List<LeavingPeer> peers) {
        return peers.stream().anyMatch(LeavingPeer::gone)
                && peers.stream().filter(LeavingPeer::votes).allMatch(LeavingPeer::gone);
    }
}
