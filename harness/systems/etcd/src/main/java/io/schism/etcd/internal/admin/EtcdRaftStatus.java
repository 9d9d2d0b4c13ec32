package io.schism.etcd.internal.admin;

import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.BoundedInput;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.thread.TimeLimit;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URL;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import shaded.schism.com.fasterxml.jackson.databind.JsonNode;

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
            URL url = new URL(
                    socketFactory.isPresent() ? "https" : "http",
                    address.getHostString(),
                    address.getPort(),
                    "/debug/vars");
            HttpURLConnection connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
            if (connection instanceof HttpsURLConnection encrypted) {
                socketFactory.ifPresent(encrypted::setSSLSocketFactory);
            }
            connection.setConnectTimeout((int) timeout.toMillis());
            connection.setReadTimeout((int) timeout.toMillis());
            String what = "the response of " + url;
            String body = TimeLimit.call(
                    InputLimit.RESPONSE_TIME,
                    what,
                    () -> BoundedInput.text(connection.getInputStream(), InputLimit.RESPONSE_SIZE, what));
            return read(Json.plainMapper().readTree(body).path("raft.status"));
        } catch (IOException | NumberFormatException e) {
            return Optional.empty(); // the member is down, or its version uses another format
        }
    }

    private static Optional<EtcdRaftStatus> read(JsonNode status) {
        if (!status.path("term").isNumber() || !status.path("commit").isNumber()) {
            return Optional.empty();
        }
        return Optional.of(new EtcdRaftStatus(
                status.path("term").longValue(),
                id(status, "vote"),
                status.path("raftState").asText().equals("StateLeader"),
                id(status, "lead"),
                status.path("commit").longValue()));
    }

    private static long id(JsonNode status, String name) {
        return Long.parseUnsignedLong(status.path(name).asText(), HEXADECIMAL);
    }
}
