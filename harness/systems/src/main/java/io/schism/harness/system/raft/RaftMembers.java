package io.schism.harness.system.raft;

import io.schism.harness.environment.Site;
import io.schism.harness.system.CatchUpMembership;
import io.schism.harness.system.CatchUpMembership.Change;
import io.schism.harness.system.channel.PinnedChannel;
import io.schism.harness.system.raft.store.Request;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.List;

/** Queries and changes the membership of a Ratis cluster. */
final class RaftMembers implements CatchUpMembership.Members<PinnedChannel> {
    static final Duration PATIENCE = Duration.ofSeconds(8);

    @Override
    public List<Node> known(PinnedChannel node) {
        return NodeCall.members(node).stream().map(Node::new).toList();
    }

    @Override
    public void change(PinnedChannel leader, Change change) {
        NodeCall.operate(
                leader,
                new Request.ChangeMembers(
                        change.joins().map(site -> site.node().name()).orElse(""),
                        change.joins().map(Site::announcedPeerAddress).orElse(""),
                        change.leaves().map(Node::name).orElse("")));
    }

    @Override
    public boolean runs(Node node, PinnedChannel connection) {
        return NodeCall.inspect(connection, 0).node().equals(node.name());
    }

    @Override
    public boolean serves(Node node, PinnedChannel connection) {
        return NodeCall.read(connection).position() >= 0;
    }
}
