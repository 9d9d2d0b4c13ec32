package io.schism.ratis.internal;

import io.schism.api.environment.Environment;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.NetUtils;

/**
 * Makes a {@code RaftClient} reach every node at its client address, where faults on client links apply. The client
 * learns of members from the servers, which know only each other's peer addresses. Thread-safe.
 */
record ClientLinkRpc(RaftClientRpc grpc, Environment environment) implements RaftClientRpc {
    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        grpc.addRaftPeers(peers.stream().map(this::atClientAddress).toList());
    }

    private RaftPeer atClientAddress(RaftPeer peer) {
        InetSocketAddress address =
                environment.clientAddress(new Node(peer.getId().toString()));
        return RaftPeer.newBuilder()
                .setId(peer.getId())
                .setAddress(NetUtils.address2String(address))
                .build();
    }

    @Override
    public CompletableFuture<RaftClientReply> sendRequestAsync(RaftClientRequest request) {
        return grpc.sendRequestAsync(request);
    }

    @Override
    public RaftClientReply sendRequest(RaftClientRequest request) throws IOException {
        return grpc.sendRequest(request);
    }

    @Override
    public boolean handleException(RaftPeerId server, Throwable failure, boolean reconnect) {
        return grpc.handleException(server, failure, reconnect);
    }

    @Override
    public boolean shouldReconnect(Throwable failure) {
        return grpc.shouldReconnect(failure);
    }

    @Override
    public void close() throws IOException {
        grpc.close();
    }
}
