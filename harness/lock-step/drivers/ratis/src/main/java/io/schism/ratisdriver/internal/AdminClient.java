package io.schism.ratisdriver.internal;

import io.schism.lockstep.LockStep.Request;
import io.schism.nemesis.control.Node;
import io.schism.ratis.spi.node.PeerIds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/** Sends the administrative requests of lock-step to the node's own server, once each. Thread-safe. */
final class AdminClient {
    /** The server must respond to every request, so the client does not give up first. */
    private static final TimeDuration CLIENT_TIMEOUT = TimeDuration.ONE_DAY;

    private static final long SNAPSHOT_TIMEOUT_MS = 6_000;
    private static final long TRANSFER_TIMEOUT_MS = 2_000;

    private final RaftServer server;
    private final RaftServer.Division division;
    private final LibraryUsage.Reconfigure mode;
    private final PeerIds ids;
    private final AtomicInteger changes = new AtomicInteger();

    AdminClient(RaftServer.Division division, LibraryUsage.Reconfigure mode, PeerIds ids) {
        this.ids = ids;
        this.server = division.getRaftServer();
        this.division = division;
        this.mode = mode;
    }

    /** Returns once the request has succeeded, and throws otherwise. */
    void execute(Request request) throws IOException {
        try (RaftClient client = LoopbackClient.connect(division, CLIENT_TIMEOUT, RetryPolicies.noRetry())) {
            RaftClientReply reply = send(client, request);
            if (!reply.isSuccess()) {
                throw new IOException(reply.getException());
            }
        }
    }

    private RaftClientReply send(RaftClient client, Request request) throws IOException {
        if (request instanceof Request.Transfer transfer) {
            return client.admin().transferLeadership(id(transfer.member()), TRANSFER_TIMEOUT_MS);
        } else if (request instanceof Request.StepDown) {
            return client.admin().transferLeadership(null, TRANSFER_TIMEOUT_MS);
        } else if (request instanceof Request.Compact) {
            return client.getSnapshotManagementApi(server.getId()).create(SNAPSHOT_TIMEOUT_MS);
        }
        // An unconditional change that is based on outdated members would undo another.
        boolean current = changes.incrementAndGet() == 1 && division.getInfo().isLeaderReady();
        try {
            return client.admin().setConfiguration(change(request, current));
        } finally {
            changes.decrementAndGet();
        }
    }

    private SetConfigurationRequest.Arguments change(Request request, boolean current) {
        RaftConfiguration before = division.getRaftConf();
        List<RaftPeer> voters = new ArrayList<>(before.getCurrentPeers(RaftPeerRole.FOLLOWER));
        List<RaftPeer> listeners = new ArrayList<>(before.getCurrentPeers(RaftPeerRole.LISTENER));
        SetConfigurationRequest.Arguments.Builder change = SetConfigurationRequest.Arguments.newBuilder();
        if (mode == LibraryUsage.Reconfigure.ADD && request instanceof Request.Add) {
            change.setMode(SetConfigurationRequest.Mode.ADD);
            voters.clear();
            listeners.clear();
        } else if (mode != LibraryUsage.Reconfigure.SET || !current) {
            change.setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                    .setServersInCurrentConf(List.copyOf(voters))
                    .setListenersInCurrentConf(List.copyOf(listeners));
        }
        if (request instanceof Request.Add add) {
            (add.learner() ? listeners : voters).add(peer(add.member(), add.learner()));
        } else if (request instanceof Request.Promote promote) {
            remove(promote.member(), List.of(listeners));
            voters.add(peer(promote.member(), false));
        } else if (request instanceof Request.Remove remove) {
            remove(remove.member(), List.of(voters, listeners));
        } else if (request instanceof Request.Replace replace) {
            remove(replace.member(), List.of(voters, listeners));
            voters.add(peer(replace.replacement(), false));
        } else if (request instanceof Request.Prefer prefer) {
            voters.replaceAll(peer -> RaftPeer.newBuilder(peer)
                    .setPriority(peer.getId().equals(id(prefer.member())) ? 1 - peer.getPriority() : 0)
                    .build());
        }
        return change.setServersInNewConf(voters)
                .setListenersInNewConf(listeners)
                .build();
    }

    private RaftPeerId id(Node node) {
        return ids.id(node.name());
    }

    private RaftPeer peer(Node node, boolean listener) {
        return RaftPeer.newBuilder()
                .setId(id(node))
                .setAddress(EmbeddedRatis.address(node.name()))
                .setStartupRole(listener ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER)
                .build();
    }

    private void remove(Node node, List<List<RaftPeer>> lists) {
        for (List<RaftPeer> peers : lists) {
            if (peers.removeIf(peer -> peer.getId().equals(id(node)))) {
                return;
            }
        }
        throw new IllegalArgumentException(node + " is not among " + lists);
    }
}
