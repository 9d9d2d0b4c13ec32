package org.apache.ratis.server.impl;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/** One server of a {@link TestCluster}. */
final class Server {
    private final RaftServerProxy server;
    private final RaftServer.Division division;
    private final Relay relay;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    Server(RaftServerProxy server, RaftServer.Division division, Relay relay) {
        this.server = server;
        this.division = division;
        this.relay = relay;
    }

    RaftPeerId id() {
        return server.getId();
    }

    /** Returns the proxy through which the other servers reach this one. */
    Relay relay() {
        return relay;
    }

    Request write(String value) {
        return send(RaftClientRequest.writeRequestType(), value);
    }

    /** Reads the list using the configured {@code raft.server.read.option}. */
    Request read() {
        return send(RaftClientRequest.readRequestType(), "");
    }

    /** Returns whether this server is in the LEADER role. */
    boolean leads() {
        return division.getInfo().isLeader();
    }

    /** Returns whether this server is the leader and has committed an entry in its term. */
    boolean servesClients() {
        return leads() && division.getInfo().isLeaderReady();
    }

    long term() {
        return division.getInfo().getCurrentTerm();
    }

    RaftLog log() {
        return division.getRaftLog();
    }

    long lastIndex() {
        return log().getNextIndex() - 1;
    }

    ListStateMachine stateMachine() {
        return (ListStateMachine) division.getStateMachine();
    }

    @Override
    public String toString() {
        return id().toString();
    }

    /** Submits a client request the way the RPC services do. */
    private Request send(RaftClientRequest.Type type, String message) {
        return new Request(server.submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(id())
                .setGroupId(division.getGroup().getGroupId())
                .setCallId(calls.incrementAndGet())
                .setMessage(Message.valueOf(message))
                .setType(type)
                .build()));
    }
}
