package io.schism.etcd.internal.security;

import io.schism.checkers.UsageException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import shaded.schism.io.netty.handler.ssl.SslContext;
import shaded.schism.io.netty.handler.ssl.SslContextBuilder;

/**
 * The user's {@link ClientTls} credentials, for members in containers that the run owns. Thread-safe.
 *
 * <p>A member's certificate is verified against the authorities, but its names are not: the engine decides which
 * container an address leads to, and no certificate can name the addresses of a test.
 */
public final class ContainerTls {
    private static final String SKIP_VERIFY = "ETCDCTL_INSECURE_SKIP_TLS_VERIFY";

    private final boolean hasAuthority;
    private final boolean verifies;
    private final X509TrustManager authorities;
    private final Optional<ClientTls.KeyAndChain> client;
    private final Attempt shared;
    private final SslContext context;

    /**
     * Reads the files that the variables name.
     *
     * @throws UsageException if a file is unusable
     */
    ContainerTls(Map<String, String> variables) {
        this.hasAuthority = ClientTls.isSet(ClientTls.AUTHORITY, variables);
        this.verifies = !variables.getOrDefault(SKIP_VERIFY, "").matches("(?i)1|t|true");
        this.authorities = ClientTls.authorities(variables);
        this.client = ClientTls.client(variables);
        this.shared = new Attempt();
        this.context = ClientTls.build(
                SslContextBuilder.forClient().trustManager(trustManager()).keyManager(keyManager()));
    }

    /** Returns the context for gRPC. */
    SslContext context() {
        return context;
    }

    /** Returns the factory for HTTPS. */
    public SSLSocketFactory sockets() {
        return shared.sockets();
    }

    /** Returns the verifier of the members' certificates, for a client library with its own TLS stack. */
    public TrustManager trustManager() {
        return shared.trust;
    }

    /** Returns the source of the client's certificate, for a client library with its own TLS stack. */
    public KeyManager keyManager() {
        return shared.keys;
    }

    /** Returns the client's certificate, if there is one. */
    Optional<X509Certificate> certificate() {
        return client.map(own -> own.chain().get(0));
    }

    Attempt attempt() {
        return new Attempt();
    }

    /** Returns why a member's chain is rejected. Nothing can vouch for the self-signed one of {@code --auto-tls}. */
    private Optional<String> distrust(X509Certificate[] chain, String authType) {
        boolean selfSigned =
                chain.length == 1 && chain[0].getSubjectX500Principal().equals(chain[0].getIssuerX500Principal());
        if (!verifies || (selfSigned && !hasAuthority)) {
            return Optional.empty();
        }
        try {
            authorities.checkServerTrusted(chain, authType);
            return Optional.empty();
        } catch (CertificateException e) {
            String issuer = chain[chain.length - 1].getIssuerX500Principal().getName();
            return Optional.of(outOfDate(chain)
                    .map(when -> "has a certificate that " + when + "; renew it")
                    .orElse(
                            hasAuthority
                                    ? "has a server certificate from " + issuer + " that " + ClientTls.AUTHORITY
                                            + " does not vouch for; set it to that authority's certificate"
                                    : "uses TLS with a certificate from " + issuer + "; set " + ClientTls.AUTHORITY
                                            + " to that authority's certificate"));
        }
    }

    private static Optional<String> outOfDate(X509Certificate... chain) {
        Instant now = Instant.now();
        return Arrays.stream(chain)
                .flatMap(certificate -> {
                    Instant from = certificate.getNotBefore().toInstant();
                    Instant to = certificate.getNotAfter().toInstant();
                    return Optional.of(now.isAfter(to) ? "expired at " + to : "is not valid before " + from)
                            .filter(any -> now.isAfter(to) || now.isBefore(from))
                            .stream();
                })
                .findFirst();
    }

    /** Sockets that remember what happened in their handshakes. */
    final class Attempt {
        private final Trust trust = new Trust();
        private final Keys keys = new Keys();
        private final SSLSocketFactory sockets;
        private volatile Optional<String> distrusted = Optional.empty();
        private volatile boolean askedForCertificate;

        private Attempt() {
            try {
                SSLContext ssl = SSLContext.getInstance("TLS");
                ssl.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
                sockets = ssl.getSocketFactory();
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("cannot initialize TLS on this JVM: " + e.getMessage(), e);
            }
        }

        SSLSocketFactory sockets() {
            return sockets;
        }

        /** Explains a failed handshake as a clause about the member; empty if no certificate is to blame. */
        Optional<String> refusal() {
            if (distrusted.isPresent() || !askedForCertificate) {
                return distrusted;
            }
            return Optional.of(client.map(own -> "rejects the certificate in " + ClientTls.CERTIFICATE
                            + outOfDate(own.chain().toArray(X509Certificate[]::new))
                                    .map(when -> ", which " + when + "; renew it")
                                    .orElse("; use a client certificate from an authority that the member trusts"))
                    .orElse("requires a client certificate; set " + ClientTls.CERTIFICATE + " and " + ClientTls.KEY));
        }

        private final class Trust extends X509ExtendedTrustManager {
            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
                Optional<String> reason = distrust(chain, authType);
                distrusted = reason;
                if (reason.isPresent()) {
                    throw new CertificateException("the member " + reason.get());
                }
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
                    throws CertificateException {
                checkServerTrusted(chain, authType);
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                    throws CertificateException {
                checkServerTrusted(chain, authType);
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
                throw new CertificateException("not a server");
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                    throws CertificateException {
                checkClientTrusted(chain, authType);
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                    throws CertificateException {
                checkClientTrusted(chain, authType);
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return authorities.getAcceptedIssuers();
            }
        }

        private final class Keys extends X509ExtendedKeyManager {
            private static final String ALIAS = "client";

            @Override
            public @Nullable String chooseClientAlias(
                    String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
                askedForCertificate = true;
                return client.filter(
                                own -> Arrays.asList(types).contains(own.key().getAlgorithm()))
                        .map(own -> ALIAS)
                        .orElse(null);
            }

            @Override
            public @Nullable String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
                return chooseClientAlias(types, issuers, null);
            }

            @Override
            public X509Certificate[] getCertificateChain(String alias) {
                return client.orElseThrow().chain().toArray(X509Certificate[]::new);
            }

            @Override
            public PrivateKey getPrivateKey(String alias) {
                return client.orElseThrow().key();
            }

            @Override
            public String[] getClientAliases(String type, Principal[] issuers) {
                return client.stream().map(own -> ALIAS).toArray(String[]::new);
            }

            @Override
            public String[] getServerAliases(String type, Principal[] issuers) {
                return new String[0];
            }

            @Override
            public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
                return null;
            }
        }
    }
}
