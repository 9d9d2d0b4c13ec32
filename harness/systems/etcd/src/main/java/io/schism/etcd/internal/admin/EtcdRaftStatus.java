package io.schism.etcd.internal.admin;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * A member's Raft state from {@code /debug/vars}. The fields are consistent with each other, because the Raft goroutine
 * produces them. The gRPC Status call is no substitute: it reports the term of the last applied entry, which resets on
 * restart and lags behind on a new leader.
 *
 * @param term the current term
 * @param vote ID of the member voted for in this term, or 0
 * @param isLeader whether this member is the leader of this term
 * @param lead ID of the leader, or 0
 * @param commit the commit index
 */
record EtcdRaftStatus(long term, long vote, boolean isLeader, long lead, long commit) {
    private static final int HEXADECIMAL = 16;

    /**
     * Fetches a member's Raft state.
     *
     * @param socketFactory the socket factory if the member uses TLS
     * @return empty if the member does not publish its state or does not respond in time
     */
    static Optional<EtcdRaftStatus> of(
            InetSocketAddress address, Optional<SSLSocketFactory> socketFactory, Duration timeout) {
        try {
            return MemberHttp.get("/debug/vars", address, socketFactory, timeout)
                    .flatMap(variables -> read(variables.path("raft.status")));
        } catch (NumberFormatException e) {
            return Optional.empty(); // its version uses another format
        }
    }

    private static Optional<EtcdRaftStatus> read(JsonNode status) {
        if (!status.path("term").canConvertToLong() || !status.path("commit").canConvertToLong()) {
            return Optional.empty();
        }
        return Optional.of(new EtcdRaftStatus(
                status.path("term").longValue(),
                id(status, "vote"),
                status.path("raftState").asString("").equals("StateLeader"),
                id(status, "lead"),
                status.path("commit").longValue()));
    }

    private static long id(JsonNode status, String name) {
        return Long.parseUnsignedLong(status.path(name).asString(""), HEXADECIMAL);
    }
}
