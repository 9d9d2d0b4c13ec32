package io.schism.local.internal.proxy;

import io.schism.api.spi.tap.PeerKeys.Identity;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Plays one node in one handshake with another. It presents the chain of the first, and accepts only the very chain
 * that the proxy presents for the second. So authorities, names, dates and revocations are judged by the nodes alone.
 */
final class StandIn {
    private static final String ALIAS = "node";

    private final Optional<Identity> own;
    private final Optional<Identity> expected;
    private boolean asked;
    private boolean surprised;

    StandIn(Optional<Identity> own, Optional<Identity> expected) {
        this.own = own;
        this.expected = expected;
    }

    /** Returns an engine that can resume no session, so that every handshake shows the certificates. */
    SSLEngine engine(boolean client) throws SSLException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {new Presenter()}, new TrustManager[] {new Pin()}, null);
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(client);
            return engine;
        } catch (GeneralSecurityException e) {
            throw new SSLException(e);
        }
    }

    /** Returns whether the other end has asked for a certificate. */
    boolean asked() {
        return asked;
    }

    /** Returns whether the other end has presented a chain that was not expected. */
    boolean surprised() {
        return surprised;
    }

    private final class Presenter extends X509ExtendedKeyManager {
        private @Nullable String alias(String... keyTypes) {
            asked = true;
            return own.filter(it -> List.of(keyTypes)
                            .contains(it.chain().get(0).getPublicKey().getAlgorithm()))
                    .map(it -> ALIAS)
                    .orElse(null);
        }

        @Override
        public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            return alias(keyTypes);
        }

        @Override
        public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            return alias(keyType);
        }

        @Override
        public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return alias(keyTypes);
        }

        @Override
        public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return alias(keyType);
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return own.orElseThrow().chain().toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return own.orElseThrow().key();
        }
    }

    private final class Pin extends X509ExtendedTrustManager {
        private void check(X509Certificate[] chain) throws CertificateException {
            if (expected.filter(it -> it.chain().equals(Arrays.asList(chain))).isEmpty()) {
                surprised = true;
                throw new CertificateException("a node presents another certificate than its files have");
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check(chain);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
