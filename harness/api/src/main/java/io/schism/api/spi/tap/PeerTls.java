package io.schism.api.spi.tap;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A {@link io.schism.api.system.Database} that can tell which files a node uses for TLS with its peers. The proxy then
 * terminates that TLS with the nodes' own certificates, so that a tap sees the messages.
 */
public interface PeerTls {
    /**
     * Returns what a running node uses. Thread-safe.
     *
     * @param command the program of its process, and the arguments
     * @param variables the environment of its process
     * @param files reads its configuration files, and must not be used for keys
     * @throws IOException if the configuration cannot be read; the message must not quote it
     */
    Setup peerTls(List<String> command, Map<String, String> variables, NodeFiles files) throws IOException;

    /** Reads files as a node sees them. A relative path starts at its working directory. */
    interface NodeFiles {
        byte[] read(String path) throws IOException;
    }

    /**
     * The paths of a node's PEM files, each empty if there is none.
     *
     * @param ports where the node accepts TLS from its peers
     * @param certificate the chain with which it answers
     * @param clientCertificate the chain with which it dials
     */
    record Setup(Set<Integer> ports, String certificate, String key, String clientCertificate, String clientKey) {
        public Setup {
            ports = Set.copyOf(ports);
        }

        /** Returns the four paths, in the order of the components. */
        public List<String> paths() {
            return List.of(certificate, key, clientCertificate, clientKey);
        }
    }
}
