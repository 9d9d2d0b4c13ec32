package io.schism.etcd.internal.raft;

import io.netty.handler.codec.http.HttpHeaders;
import io.schism.etcd.internal.release.EtcdVersion;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The streams between the members and the driver, and what a real peer would require of a member's transport. The
 * driver itself needs less, and falls back on single requests, so it would hide such a defect. Not thread-safe.
 */
final class PeerTransport {
    private static final Pattern WRONG_STATUS = Pattern.compile("HTTP/\\S+ (200|400|404|405)");

    /** The first minor version whose wire format the driver has not been tested with. */
    private static final int FIRST_UNKNOWN_MINOR = 8;

    /** The streams of each link's receiver with its sender. */
    private final Map<Link, PeerStreams> messageStreams = new HashMap<>();

    private final Map<Link, PeerStreams> appendStreams = new HashMap<>();

    /** Each member's first departure from the protocol. */
    private final Map<Node, String> violations = new HashMap<>();

    private final Map<Node, Set<Node>> listed = new HashMap<>();

    PeerStreams streams(Link inbound, boolean appendsOnly) {
        return (appendsOnly ? appendStreams : messageStreams)
                .computeIfAbsent(inbound, first -> new PeerStreams(appendsOnly));
    }

    /** Breaks all streams of a link's receiver with its sender. */
    void close(Link inbound) throws IOException {
        streams(inbound, false).close();
        streams(inbound, true).close();
    }

    /** Returns the links from and to a node whose receiver reads a stream, in a fixed order. */
    List<Link> connectedLinksOf(Node node) {
        return messageStreams.keySet().stream()
                .filter(link -> link.from().equals(node) || link.to().equals(node))
                .filter(link ->
                        streams(link, false).isReadable() || streams(link, true).isReadable())
                .sorted(Comparator.comparing(Link::to).thenComparing(Link::from))
                .toList();
    }

    /** Requests the streams of a node that are down, as its peers would. */
    void redial(Node node, Set<Node> members) throws IOException {
        for (Link inbound : linksTo(node, members)) {
            streams(inbound, false).dial();
            streams(inbound, true).dial();
        }
    }

    /** Checks a request for a stream or with a message. A peer needs these headers to check compatibility. */
    void checkRequest(Node sender, HttpHeaders headers) {
        for (String required : List.of("X-Server-Version", "X-Min-Cluster-Version", "X-Etcd-Cluster-ID")) {
            if (headers.get(required, "").isEmpty()) {
                violations.putIfAbsent(sender, "a request to a peer lacked the header " + required);
            }
        }
    }

    /** Checks a message in a request of its own. Such requests are unordered, and a member drops most of a burst. */
    void checkSingleRequest(Link link) {
        if (streams(new Link(link.to(), link.from()), false).countBypass()) {
            violations.putIfAbsent(link.from(), "its messages to " + link.to() + " bypassed a working stream");
        }
    }

    /** Returns the receiver of a member's response to a message. */
    UnixSockets.Receiver responseOf(Node member) {
        return HttpCodecs.rawResponseReceiver(
                response -> checkResponse(member, StandardCharsets.ISO_8859_1.decode(response)));
    }

    /** A peer takes any status but 204 for a failure. A valid message can fail, but never as a bad request. */
    void checkResponse(Node member, CharSequence response) {
        Matcher status = WRONG_STATUS.matcher(response);
        if (status.lookingAt()) {
            violations.putIfAbsent(
                    member, "the response to a message had status " + status.group(1) + " instead of 204");
        }
    }

    /**
     * Returns the exception for bytes that the driver cannot decode. A rolling upgrade mixes the releases of one minor
     * version, so a build must preserve their wire format. A later version may negotiate a new one.
     */
    static IOException undecodable(Node sender, String version, IOException cause) {
        String defect = cause instanceof ProtocolException ? String.valueOf(cause.getMessage()) : "invalid protobuf";
        boolean knownFormat = EtcdVersion.tryParse(version)
                .filter(parsed -> !parsed.atLeast(3, FIRST_UNKNOWN_MINOR))
                .isPresent();
        return knownFormat
                ? new ProtocolException(defect)
                : new IOException(
                        "cannot decode a message of " + sender + " (" + defect + "); check whether etcd " + version
                                + " has changed its wire format",
                        cause);
    }

    /** Returns a clause for each invariant that a node with these members breaks, by its name. */
    Map<String, String> brokenInvariants(Node node, Set<Node> members) {
        Map<String, String> broken = new HashMap<>();
        if (violations.containsKey(node)) {
            broken.put("peer-protocol", violations.get(node));
        }
        linksTo(node, members).stream()
                .filter(inbound -> !isConnected(inbound))
                .findFirst()
                .ifPresent(down -> broken.put("peer-streams", "a stream to or from " + down.from() + " is down"));
        Set<Node> removed = removedSinceListing(node, members);
        connectedLinksOf(node).stream()
                .filter(link -> link.to().equals(node) && removed.contains(link.from()))
                .findFirst()
                .ifPresent(stale -> broken.put(
                        "removed-peers", "a stream from the removed member " + stale.from() + " is still open"));
        return broken;
    }

    /**
     * Records a node's members, and returns those that it has listed only earlier. Other strangers do not count,
     * because a member that replays a rejected addition dials that peer. An empty list means that the node did not
     * respond.
     */
    Set<Node> removedSinceListing(Node node, Set<Node> members) {
        Set<Node> known = listed.computeIfAbsent(node, first -> new HashSet<>());
        known.addAll(members);
        return members.isEmpty()
                ? Set.of()
                : known.stream().filter(peer -> !members.contains(peer)).collect(Collectors.toSet());
    }

    private static List<Link> linksTo(Node node, Set<Node> members) {
        return members.stream()
                .filter(peer -> !peer.equals(node))
                .map(peer -> new Link(peer, node))
                .toList();
    }

    private boolean isConnected(Link inbound) {
        return streams(inbound, false).isOpen() && streams(inbound, true).isOpen();
    }
}
