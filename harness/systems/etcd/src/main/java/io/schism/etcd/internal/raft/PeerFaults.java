package io.schism.etcd.internal.raft;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.schism.etcd.internal.raft.AlteredStart.Peers;
import io.schism.etcd.internal.raft.UnixSockets.Connection;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Fails or alters the requests between members, as a runbook requires. Not thread-safe. */
final class PeerFaults {
    /** What a proxy or another cluster at a peer's address would return. A member must outlast each of them. */
    private static final List<Rejection> OF_PARTITION = List.of(
            new Rejection(HttpResponseStatus.BAD_GATEWAY, "bad gateway"),
            new Rejection(HttpResponseStatus.PRECONDITION_FAILED, "to field mismatch"),
            new Rejection(HttpResponseStatus.PRECONDITION_FAILED, "cluster ID mismatch"),
            new Rejection(HttpResponseStatus.PRECONDITION_FAILED, "incompatible version"));

    private static final List<Rejection> OF_FORWARDING = List.of(
            new Rejection(HttpResponseStatus.BAD_GATEWAY, "bad gateway"),
            new Rejection(HttpResponseStatus.REQUEST_TIMEOUT, "timed out"),
            new Rejection(HttpResponseStatus.PRECONDITION_FAILED, "cluster ID mismatch"));

    private static final Rejection OF_TRUNCATION = new Rejection(HttpResponseStatus.OK, "[{");
    private static final Rejection OF_STRANGER = new Rejection(HttpResponseStatus.NOT_FOUND, "sender not found");
    private static final Rejection OF_REMOVAL = new Rejection(HttpResponseStatus.GONE, "removed member");
    private static final Set<String> QUERIES_OF_JOIN = Set.of("/members", "/version", "/downgrade/enabled");
    private static final String FUTURE_VERSION = "9.0.0";
    private static final String OUTDATED_VERSION = "2.3.0";

    private final String version;
    private final Set<Node> partitioned = new HashSet<>();
    private final Function<Node, Peers> peersOf;

    /** The members whose partition has ended. The next snapshot for each is dropped, so the leader must retry. */
    private final Set<Node> losingSnapshot = new HashSet<>();

    /** The queries that {@link Peers#NEXT} peers have failed once, so that the member must ask another peer. */
    private final Set<String> failedQueries = new HashSet<>();

    private int failures;
    private Forwarding forwarding = Forwarding.RELAYED;
    private int rejectedForwards;

    /** What happens to the requests that a follower forwards to its leader over HTTP. */
    enum Forwarding {
        RELAYED,
        /** The first ones get each kind of error. A follower retries without a delay, so the errors must end. */
        REJECTED,
        /** The response to the first one ends within its body. */
        TRUNCATED,
        /** They get no response. */
        IGNORED
    }

    private record Rejection(HttpResponseStatus status, String body) {}

    PeerFaults(String version, Function<Node, Peers> peersOf) {
        this.peersOf = peersOf;
        this.version = version;
    }

    void setPartitioned(Node member, boolean separated) {
        if (separated) {
            partitioned.add(member);
        } else if (partitioned.remove(member)) {
            losingSnapshot.add(member);
        }
    }

    void setForwarding(Forwarding next) {
        forwarding = next;
        rejectedForwards = 0;
    }

    /** Returns the {@code /members} response that a member receives: the real list, altered by its current fault. */
    String membersSeenBy(Node member, String list) {
        return switch (peersOf.apply(member)) {
            case UNSTARTED -> list.replaceAll(",\"clientURLs\":\\[[^]]*]", "");
            case MEMBERLESS -> "[]";
            default -> list;
        };
    }

    /** Returns the release that a member's peers seem to run. */
    String releaseSeenBy(Node member) {
        return switch (peersOf.apply(member)) {
            case INCOMPATIBLE -> FUTURE_VERSION;
            case OUTDATED -> OUTDATED_VERSION;
            case PREVIOUS -> minorVersionAt(-1);
            case NEXT -> minorVersionAt(1);
            default -> version;
        };
    }

    private String minorVersionAt(int offset) {
        String[] numbers = version.split("\\.", 3);
        return numbers[0] + "." + (Integer.parseInt(numbers[1]) + offset) + ".0";
    }

    /** Returns the body with which a member's peers respond to {@code /version}. */
    String versionsSeenBy(Node member) {
        String release = releaseSeenBy(member);
        return "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\"}"
                .formatted(release, release.replaceFirst("^(\\d+\\.\\d+).*", "$1.0"));
    }

    /** Returns whether a member's peers report a downgrade. */
    boolean downgradeSeenBy(Node member) {
        return Set.of(Peers.DOWNGRADING, Peers.NEXT).contains(peersOf.apply(member));
    }

    /** Rejects, ignores or aborts a request if a fault affects it, and returns whether one did. */
    boolean fail(Node sender, Node receiver, String path, Connection connection) throws IOException {
        boolean forwarded = path.startsWith("/leases") || path.startsWith("/members/promote/");
        if (forwarded && forwarding == Forwarding.IGNORED) {
            connection.openedBy(sender);
            return true;
        } else if (forwarded && forwarding == Forwarding.REJECTED && rejectedForwards < OF_FORWARDING.size()) {
            reject(connection, OF_FORWARDING.get(rejectedForwards++));
        } else if (forwarded && forwarding == Forwarding.TRUNCATED) {
            forwarding = Forwarding.RELAYED;
            reject(connection, OF_TRUNCATION);
        } else if (peersOf.apply(sender) == Peers.UNSTARTED && path.equals("/members")) {
            return false;
        } else if (peersOf.apply(sender) == Peers.PREVIOUS && (path.equals("/members") || path.equals("/version"))) {
            return false;
        } else if (peersOf.apply(sender) == Peers.NEXT && QUERIES_OF_JOIN.contains(path)) {
            if (!failedQueries.add(path)) {
                return false;
            }
        } else if (peersOf.apply(sender) == Peers.REJECTING && path.startsWith("/raft/stream/")) {
            reject(connection, OF_REMOVAL);
        } else if (partitioned.contains(sender) != partitioned.contains(receiver)) {
            int turn = failures++ % (OF_PARTITION.size() + 1);
            if (turn < OF_PARTITION.size()) {
                reject(connection, OF_PARTITION.get(turn));
            }
        } else if (!(path.equals("/raft/snapshot") && losingSnapshot.remove(receiver))) {
            return false;
        }
        connection.close();
        return true;
    }

    /** Returns a server that rejects every request with the same error, which its number from 1 to 5 selects. */
    static HttpCodecs.Server barrier(int number) {
        Rejection rejection = number <= OF_PARTITION.size() ? OF_PARTITION.get(number - 1) : OF_STRANGER;
        return (connection, request) -> {
            Map<String, String> headers = Map.of(
                    "X-Server-Version", request.headers().get("X-Server-Version", ""),
                    "Content-Length", Integer.toString(rejection.body().length()));
            String head = new String(HttpCodecs.responseHead(rejection.status(), headers), StandardCharsets.UTF_8);
            // etcd cancels a request once it has the head, so a later body would fail before the status is checked.
            connection.write((head + rejection.body()).getBytes(StandardCharsets.UTF_8));
            connection.close();
        };
    }

    private void reject(Connection connection, Rejection rejection) throws IOException {
        connection.write(HttpCodecs.responseHead(rejection.status(), Map.of("X-Server-Version", version)));
        connection.write(rejection.body().getBytes(StandardCharsets.UTF_8));
    }
}
