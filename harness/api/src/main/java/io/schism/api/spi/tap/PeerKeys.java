package io.schism.api.spi.tap;

import io.schism.base.spi.secret.Pem;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The contents of a {@link PeerTls.Setup}. They exist only in the memory of the proxy's process.
 *
 * @param ports where the node accepts TLS from its peers
 * @param server what it answers with
 * @param client what it dials with
 */
public record PeerKeys(Set<Integer> ports, Optional<Identity> server, Optional<Identity> client) {
    /** A certificate chain, starting with the node's own certificate, and the private key. */
    public record Identity(List<X509Certificate> chain, PrivateKey key) {
        /** Leaves out the key. */
        @Override
        public String toString() {
            return chain.get(0).getSubjectX500Principal().getName();
        }
    }

    /** Finds the keys of nodes. May block. Thread-safe. */
    public interface Source {
        /**
         * Returns the keys that a node uses now, or empty if it is not running.
         *
         * @throws IOException if they cannot be read; the message says why, for users
         */
        Optional<PeerKeys> load(Node node) throws IOException;
    }

    /**
     * Reads and parses the files of a node.
     *
     * @throws IOException if one is unusable
     */
    public static PeerKeys read(PeerTls.Setup setup, PeerTls.NodeFiles files) throws IOException {
        return new PeerKeys(
                setup.ports(),
                identity(setup.certificate(), setup.key(), files),
                identity(setup.clientCertificate(), setup.clientKey(), files));
    }

    private static Optional<Identity> identity(String certificate, String key, PeerTls.NodeFiles files)
            throws IOException {
        if (certificate.isEmpty() || key.isEmpty()) {
            return Optional.empty();
        }
        try {
            List<X509Certificate> chain = Pem.certificates(files.read(certificate));
            return Optional.of(
                    new Identity(chain, Pem.key(files.read(key), chain.get(0).getPublicKey())));
        } catch (GeneralSecurityException e) {
            throw new IOException("Java cannot parse " + certificate + " or its key", e);
        }
    }
}
