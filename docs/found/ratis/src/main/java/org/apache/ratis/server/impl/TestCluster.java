package org.apache.ratis.server.impl;

import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.MiniRaftClusterWithGrpc;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.TimeDuration;

/** Wraps Ratis' MiniRaftCluster and adds network partitions. */
final class TestCluster {
    private final List<Server> servers;
    /** One side of the partition; all other servers form the other side. */
    private volatile Set<RaftPeerId> partitioned = Set.of();

    /** Starts servers whose election timeout is random within the given range. */
    static TestCluster start(
            int servers, RaftProperties properties, long shortestTimeoutMillis, long longestTimeoutMillis)
            throws IOException {
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        RaftServerConfigKeys.Rpc.setTimeoutMin(
                properties, TimeDuration.valueOf(shortestTimeoutMillis, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(
                properties, TimeDuration.valueOf(longestTimeoutMillis, TimeUnit.MILLISECONDS));
        return new TestCluster(new RelayedCluster(servers, properties));
    }

    private TestCluster(RelayedCluster cluster) throws IOException {
        cluster.setStateMachineRegistry(group -> new ListStateMachine());
        cluster.initServers();
        injectLinks();
        cluster.start();
        servers = cluster.servers();
    }

    List<Server> servers() {
        return servers;
    }

    /** Returns all servers except the given ones. */
    List<Server> others(Server... without) {
        return servers.stream()
                .filter(server -> !List.of(without).contains(server))
                .toList();
    }

    Server awaitLeader() throws InterruptedException, TimeoutException {
        return awaitLeaderAmong(servers);
    }

    /** Waits until one of the candidates is a leader that is ready to serve clients. */
    Server awaitLeaderAmong(Collection<Server> candidates) throws InterruptedException, TimeoutException {
        Steps.await("a leader among " + candidates, () -> candidates.stream().anyMatch(Server::servesClients));
        return candidates.stream().filter(Server::leads).findFirst().orElseThrow();
    }

    /** Partitions the given servers from the rest, replacing any earlier partition. */
    void partition(Server... some) {
        partitioned = Stream.of(some).map(Server::id).collect(Collectors.toUnmodifiableSet());
    }

    void heal() {
        partition();
    }

    /** Installs the code injections that Ratis runs when a server receives a request. */
    private void injectLinks() {
        BlockRequestHandlingInjection.getInstance(); // load it now, or it would replace our injections later
        for (String point : List.of(
                RaftServerImpl.REQUEST_VOTE,
                RaftServerImpl.APPEND_ENTRIES,
                RaftServerImpl.INSTALL_SNAPSHOT,
                RaftServerImpl.START_LEADER_ELECTION)) {
            CodeInjectionForTesting.put(point, (to, from, details) -> {
                refuseIfCut((RaftPeerId) from, (RaftPeerId) to);
                return false;
            });
        }
    }

    private void refuseIfCut(RaftPeerId from, RaftPeerId to) {
        if (partitioned.contains(from) != partitioned.contains(to)) {
            throw new IllegalStateException("the link from " + from + " to " + to + " is partitioned");
        }
    }

    /** Puts a {@link Relay} in front of each server. */
    private static final class RelayedCluster extends MiniRaftClusterWithGrpc {
        private final Map<RaftPeerId, Relay> relays = new ConcurrentHashMap<>();

        RelayedCluster(int servers, RaftProperties properties) {
            super(generateIds(servers, 0), properties, null);
        }

        @Override
        protected Parameters setPropertiesAndInitParameters(RaftPeerId id, RaftGroup group, RaftProperties properties) {
            Parameters parameters = super.setPropertiesAndInitParameters(id, group, properties);
            int serverPort = NetUtils.getFreePort();
            relays.put(id, new Relay(getPort(id, group), serverPort));
            GrpcConfigKeys.Server.setPort(properties, serverPort);
            return parameters;
        }

        List<Server> servers() throws IOException {
            return servers.values().stream()
                    .map(server -> new Server(server, getDivision(server.getId()), relays.get(server.getId())))
                    .sorted(Comparator.comparing(Server::toString))
                    .toList();
        }
    }
}
