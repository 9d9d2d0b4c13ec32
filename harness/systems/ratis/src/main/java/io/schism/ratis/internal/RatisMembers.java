package io.schism.ratis.internal;

import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.CatchUpMembership;
import io.schism.api.spi.admin.CatchUpMembership.Change;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.control.Node;
import io.schism.ratis.spi.store.Reply;
import io.schism.ratis.spi.store.Request;
import java.time.Duration;
import java.util.List;

/** Queries and changes the membership of a Ratis cluster. */
final class RatisMembers implements CatchUpMembership.MemberApi<PinnedChannel> {
    static final Duration TIMEOUT = Duration.ofSeconds(8);

    @Override
    public List<Node> listMembers(PinnedChannel node) {
        return NodeRpc.members(node).members().stream().map(Node::new).toList();
    }

    @Override
    public boolean isChanging(PinnedChannel leader) {
        Reply.MemberList latest = NodeRpc.members(leader);
        return !latest.oldMembers().isEmpty() || latest.index() > latest.applied();
    }

    @Override
    public void change(PinnedChannel leader, Change change) {
        NodeRpc.admin(
                leader,
                new Request.ChangeMembers(
                        change.joins().map(site -> site.node().name()).orElse(""),
                        change.joins().map(NodeConfig::advertisedPeerAddress).orElse(""),
                        change.leaves().map(Node::name).orElse("")));
    }

    @Override
    public boolean isRunning(Node node, PinnedChannel connection) {
        return NodeRpc.inspect(connection, 0).node().equals(node.name());
    }

    @Override
    public boolean isServing(Node node, PinnedChannel connection) {
        return NodeRpc.ping(connection);
    }
}
