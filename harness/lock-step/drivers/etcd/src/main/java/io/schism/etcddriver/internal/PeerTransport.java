package io.schism.etcddriver.internal;

import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.HashMap;
import java.util.Map;

/** The streams between the members and the driver. Not thread-safe. */
final class PeerTransport {
    /** The first minor version whose wire format the driver has not been tested with. */
    private static final int FIRST_UNKNOWN_MINOR = 8;

    /** The streams of each link's receiver with its sender. */
    private final Map<Link, PeerStreams> messageStreams = new HashMap<>();

    private final Map<Link, PeerStreams> appendStreams = new HashMap<>();

    PeerStreams streams(Link inbound, boolean appendsOnly) {
        return (appendsOnly ? appendStreams : messageStreams)
                .computeIfAbsent(inbound, first -> new PeerStreams(appendsOnly));
    }

    /** Breaks all streams of a link's receiver with its sender. */
    void close(Link inbound) throws IOException {
        streams(inbound, false).close();
        streams(inbound, true).close();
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
}
