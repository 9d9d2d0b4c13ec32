package io.schism.core.spi.protocol;

import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.nemesis.control.Node;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the traffic between the nodes has shown so far: the Raft library, or why none is recognized. Thread-safe. */
final class PeerTraffic {
    private final List<WireProtocol> protocols;
    private final WireRoles roles;
    private final Set<PeerConnection.Framing> framings = EnumSet.noneOf(PeerConnection.Framing.class);
    private @Nullable WireProtocol library;
    private @Nullable String ended;

    PeerTraffic(List<WireProtocol> protocols, WireRoles roles) {
        this.protocols = protocols;
        this.roles = roles;
    }

    void starting(Node node, long incarnation) {
        roles.starting(node, incarnation);
    }

    /** Records bytes that completed no Raft message. */
    synchronized void carried(PeerConnection.Framing framing) {
        framings.add(framing);
    }

    void sent(WireProtocol protocol, String group, Node sender, Sent sent) {
        synchronized (this) {
            library = library == null ? protocol : library;
        }
        roles.sent(group, sender, sent);
    }

    /** Records that nothing more is decoded, so that the roles are no longer known. */
    void ended(String reason) {
        synchronized (this) {
            ended = reason;
        }
        roles.forget();
    }

    /** Returns the library of the first Raft message. */
    synchronized Optional<WireProtocol> library() {
        return Optional.ofNullable(library);
    }

    /** Returns whether the nodes have exchanged bytes, and only on connections that cannot be decoded. */
    synchronized boolean isOpaque() {
        return ended != null
                || (!framings.contains(PeerConnection.Framing.KNOWN)
                        && (framings.contains(PeerConnection.Framing.TLS)
                                || framings.contains(PeerConnection.Framing.UNKNOWN)));
    }

    /** Returns why no library has been recognized, with a hint. */
    synchronized String whyUnrecognized() {
        if (ended != null) {
            return ended;
        } else if (framings.contains(PeerConnection.Framing.TLS)) {
            return "peer traffic is encrypted; turn off TLS between the nodes";
        } else if (framings.isEmpty()) {
            return "no traffic between the nodes passed through Schism's proxy";
        }
        return "the nodes use no Raft protocol that Schism decodes ("
                + protocols.stream().map(WireProtocol::name).sorted().collect(Collectors.joining(", ")) + ")";
    }
}
