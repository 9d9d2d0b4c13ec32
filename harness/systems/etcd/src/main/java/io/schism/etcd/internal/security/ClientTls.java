package io.schism.etcd.internal.security;

import io.schism.base.spi.secret.Pem;
import io.schism.checkers.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import shaded.schism.io.grpc.netty.GrpcSslContexts;
import shaded.schism.io.netty.handler.ssl.SslContext;
import shaded.schism.io.netty.handler.ssl.SslContextBuilder;
import shaded.schism.io.netty.handler.ssl.SslProvider;
import shaded.schism.org.bouncycastle.asn1.x500.X500Name;
import shaded.schism.org.bouncycastle.asn1.x500.style.BCStyle;

/** Builds a client's TLS context from the PEM files that etcdctl's environment variables name. */
public final class ClientTls {
    static final String AUTHORITY = "ETCDCTL_CACERT";
    static final String CERTIFICATE = "ETCDCTL_CERT";
    static final String KEY = "ETCDCTL_KEY";

    /** A client's private key, and its certificate followed by any intermediate ones. */
    record KeyAndChain(PrivateKey key, List<X509Certificate> chain) {}

    private ClientTls() {}

    /** Returns whether the variables name a certificate, so that endpoints without a scheme use TLS. */
    public static boolean configured(Map<String, String> variables) {
        return isSet(AUTHORITY, variables) || isSet(CERTIFICATE, variables);
    }

    static boolean isSet(String name, Map<String, String> variables) {
        return !variables.getOrDefault(name, "").isEmpty();
    }

    /**
     * Returns the context. Without a CA file, it trusts the JDK's authorities. Host names are always verified.
     *
     * @throws UsageException if a file is unusable; the message names the variable, but not its value
     */
    public static SslContext of(Map<String, String> variables) {
        SslContextBuilder builder = SslContextBuilder.forClient().trustManager(authorities(variables));
        client(variables).ifPresent(client -> builder.keyManager(client.key, client.chain));
        return build(builder);
    }

    /** Returns a verifier for the authorities in the CA file, or else for those of the JDK. */
    static X509TrustManager authorities(Map<String, String> variables) {
        try {
            KeyStore store = null;
            if (isSet(AUTHORITY, variables)) {
                store = KeyStore.getInstance(KeyStore.getDefaultType());
                store.load(null, null);
                for (X509Certificate authority : certificates(AUTHORITY, variables)) {
                    store.setCertificateEntry("authority-" + store.size(), authority);
                }
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return (X509TrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot initialize TLS on this JVM: " + e.getMessage(), e);
        }
    }

    /** Returns the client's key and certificates, if the variables name either. */
    static Optional<KeyAndChain> client(Map<String, String> variables) {
        if (!isSet(CERTIFICATE, variables) && !isSet(KEY, variables)) {
            return Optional.empty();
        }
        X509Certificate[] chain = certificates(CERTIFICATE, variables);
        PrivateKey key = key(read(KEY, variables), chain[0].getPublicKey());
        if (!belongTogether(key, chain[0].getPublicKey())) {
            throw new UsageException(KEY + " is not the key of " + CERTIFICATE + "; set both to files of one client");
        }
        return Optional.of(new KeyAndChain(key, List.of(chain)));
    }

    private static boolean belongTogether(PrivateKey key, PublicKey publicKey) {
        try {
            Signature signature = Signature.getInstance(Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA")
                    .getOrDefault(key.getAlgorithm(), key.getAlgorithm()));
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            return signature.verify(signed);
        } catch (SignatureException otherLength) {
            return false;
        } catch (GeneralSecurityException unknownAlgorithm) {
            return true; // the handshake tells
        }
    }

    /** Returns the name by which etcd knows the holder of a certificate. */
    static Optional<String> commonName(X509Certificate certificate) {
        X500Name subject =
                X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
        return Arrays.stream(subject.getRDNs(BCStyle.CN))
                .map(name -> name.getFirst().getValue().toString())
                .findFirst();
    }

    /** Builds a context for gRPC with the JDK provider, which needs no platform-specific native library. */
    static SslContext build(SslContextBuilder builder) {
        try {
            return GrpcSslContexts.configure(builder, SslProvider.JDK).build();
        } catch (SSLException e) {
            throw new IllegalStateException("cannot initialize TLS for gRPC on this JVM: " + e.getMessage(), e);
        }
    }

    private static byte[] read(String name, Map<String, String> variables) {
        try {
            return Files.readAllBytes(Path.of(variables.getOrDefault(name, "")));
        } catch (IOException e) {
            throw new UsageException(name + " does not name a readable file; set it as for etcdctl", e);
        }
    }

    private static X509Certificate[] certificates(String name, Map<String, String> variables) {
        try {
            return Pem.certificates(read(name, variables)).toArray(X509Certificate[]::new);
        } catch (GeneralSecurityException e) {
            throw new UsageException(name + " has no certificate; set it to a PEM file", e);
        }
    }

    static PrivateKey key(byte[] pem, PublicKey publicKey) {
        try {
            return Pem.key(pem, publicKey);
        } catch (GeneralSecurityException e) {
            throw new UsageException(
                    KEY + " has no private key for " + CERTIFICATE + "; set it to an unencrypted PEM file", e);
        }
    }
}
