package io.schism.core.spi.protocol;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Holds back new violations while TLS may hide the Raft messages of some links, because an unseen vote looks like a
 * broken rule. TLS may also belong to another port, so it counts only where Raft messages are missing. Not thread-safe.
 */
final class EncryptedLinks {
    /** From client to server, as is {@link #decoded}. */
    private final Set<Link> encrypted = new LinkedHashSet<>();

    private final Set<Link> decoded = new HashSet<>();
    private final Set<Node> leaders = new HashSet<>();

    /** From a follower to a leader that it has responded to. */
    private final Set<Link> followed = new HashSet<>();

    private ProtocolReport trusted = ProtocolReport.notChecked("no message was decoded");

    void handshake(Link connection) {
        encrypted.add(connection);
    }

    /** Records a message that went in the given direction of a connection. */
    void sent(Link connection, Link direction, RaftMessage message) {
        decoded.add(connection);
        if (message.type() == MessageType.APPEND) {
            leaders.add(direction.from());
        } else if (message.type() == MessageType.APPEND_RESPONSE) {
            followed.add(direction);
        }
    }

    /**
     * Returns a link with TLS on which no Raft message has been decoded, although its client has been a leader, or has
     * responded to appends that were never seen. Followers need not connect to anybody.
     */
    Optional<Link> hidden() {
        return encrypted.stream()
                .filter(link -> !decoded.contains(link))
                .filter(link ->
                        leaders.contains(link.from()) || (followed.contains(link) && !leaders.contains(link.to())))
                .findFirst();
    }

    /** Returns the latest report, or while a link is {@link #hidden} the last one before that, with a gap. */
    ProtocolReport filter(ProtocolReport latest) {
        Optional<Link> hidden = hidden();
        if (hidden.isEmpty()) {
            trusted = latest;
            return latest;
        }
        String gap = hidden.get().from() + " connects to " + hidden.get().to()
                + " with TLS, which may hide Raft messages; turn off TLS between the nodes";
        return trusted.elections() == 0 && trusted.findings().isEmpty()
                ? ProtocolReport.notChecked(gap)
                : trusted.withGap(gap);
    }
}
