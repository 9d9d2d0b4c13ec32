package io.schism.docker.internal;

import io.schism.api.spi.system.ClusterIdentity.Member;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * What a {@link TrialStart} has seen of one container.
 *
 * @param running false if it has exited and will not restart
 * @param listening the TCP ports on which other containers can reach it
 * @param connections the connections that it has opened to other containers so far
 * @param identity its response to {@link io.schism.api.spi.system.ClusterIdentity}, if it has given one
 * @param refusal why it has not given one, if the cause is a missing or wrong credential
 * @param processes see {@link StartScript#processes}; empty if it is no server, or its script was never seen to be done
 */
record TrialStartResult(
        Replica replica,
        boolean running,
        Set<Integer> listening,
        Set<Connection> connections,
        Optional<Identity> identity,
        DataFinder data,
        Optional<String> refusal,
        OptionalInt processes) {
    TrialStartResult(
            Replica replica,
            boolean running,
            Set<Integer> listening,
            Set<Connection> connections,
            Optional<Identity> identity,
            DataFinder data) {
        this(replica, running, listening, connections, identity, data, Optional.empty(), OptionalInt.empty());
    }

    /** One container of a service. Numbers start at 1. */
    record Replica(String service, int number) {}

    record Connection(Replica to, int port) {}

    /** What a server has reported, and on which port. */
    record Identity(int port, Member member) {}

    String service() {
        return replica.service;
    }

    boolean connectsTo(TrialStartResult other) {
        return connections.stream().anyMatch(connection -> connection.to.equals(other.replica));
    }

    /** Returns whether this container has connected to the port on which another has identified itself. */
    boolean isClientOf(TrialStartResult server) {
        return server.identity
                .filter(it -> connections.contains(new Connection(server.replica, it.port)))
                .isPresent();
    }

    TrialStartResult withData(DataFinder found) {
        return new TrialStartResult(replica, running, listening, connections, identity, found, refusal, processes);
    }
}
