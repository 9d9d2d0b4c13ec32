package io.schism.etcd.internal.security;

import io.schism.checkers.UsageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import shaded.schism.io.grpc.netty.GrpcSslContexts;
import shaded.schism.io.netty.handler.ssl.SslContext;
import shaded.schism.io.netty.handler.ssl.SslContextBuilder;
import shaded.schism.io.netty.handler.ssl.SslProvider;

/** Builds a client's TLS context from the PEM files that etcdctl's environment variables name. */
public final class ClientTls {
    private static final String AUTHORITY = "ETCDCTL_CACERT";
    private static final String CERTIFICATE = "ETCDCTL_CERT";
    private static final String KEY = "ETCDCTL_KEY";
    private static final Pattern PEM_KEY =
            Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END");

    private static final int DER_SEQUENCE = 0x30;
    private static final int DER_OCTET_STRING = 0x04;

    private ClientTls() {}

    /** Returns whether the variables name a certificate, so that endpoints without a scheme use TLS. */
    public static boolean configured(Map<String, String> variables) {
        return isSet(AUTHORITY, variables) || isSet(CERTIFICATE, variables);
    }

    private static boolean isSet(String name, Map<String, String> variables) {
        return !variables.getOrDefault(name, "").isEmpty();
    }

    /**
     * Returns the context. Without a CA file, it trusts the JDK's authorities. Host names are always verified.
     *
     * @throws UsageException if a file is unusable; the message names the variable, but not its value
     */
    public static SslContext of(Map<String, String> variables) {
        SslContextBuilder builder = SslContextBuilder.forClient();
        if (isSet(AUTHORITY, variables)) {
            builder.trustManager(certificates(AUTHORITY, variables));
        }
        if (isSet(CERTIFICATE, variables) || isSet(KEY, variables)) {
            X509Certificate[] chain = certificates(CERTIFICATE, variables);
            builder.keyManager(key(read(KEY, variables), chain[0].getPublicKey()), chain);
        }
        return build(builder);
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
        String problem = name + " has no certificate; set it to a PEM file";
        try {
            X509Certificate[] all =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(read(name, variables)))
                            .stream()
                            .map(X509Certificate.class::cast)
                            .toArray(X509Certificate[]::new);
            if (all.length == 0) {
                throw new UsageException(problem);
            }
            return all;
        } catch (GeneralSecurityException e) {
            throw new UsageException(problem, e);
        }
    }

    /** Parses a PKCS #8 key, or a PKCS #1 or SEC 1 key as kubeadm and cfssl write them, which the JDK cannot read. */
    static PrivateKey key(byte[] pem, PublicKey publicKey) {
        String problem = KEY + " has no private key for " + CERTIFICATE + "; set it to an unencrypted PEM file";
        Matcher block = PEM_KEY.matcher(new String(pem, StandardCharsets.ISO_8859_1));
        if (!block.find()) {
            throw new UsageException(problem);
        }
        byte[] key = Base64.getMimeDecoder().decode(block.group(2));
        try {
            return KeyFactory.getInstance(publicKey.getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(block.group(1) == null ? key : pkcs8(key, publicKey)));
        } catch (GeneralSecurityException e) {
            throw new UsageException(problem, e);
        }
    }

    /** Wraps a key in a PrivateKeyInfo (RFC 5208), with the algorithm that starts the public key's encoding. */
    private static byte[] pkcs8(byte[] key, PublicKey publicKey) {
        byte[] info = publicKey.getEncoded();
        int start = info[1] >= 0 ? 2 : 2 + (info[1] & 0x7f);
        byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + info[start + 1]);
        byte[] version = {2, 1, 0};
        return der(DER_SEQUENCE, version, algorithm, der(DER_OCTET_STRING, key));
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        int lengthBytes = length < 0x80 ? 0 : length < 0x100 ? 1 : 2;
        ByteBuffer value = ByteBuffer.allocate(2 + lengthBytes + length)
                .put((byte) tag)
                .put((byte) (lengthBytes == 0 ? length : 0x80 + lengthBytes));
        for (int i = lengthBytes - 1; i >= 0; i--) {
            value.put((byte) (length >> (Byte.SIZE * i)));
        }
        Arrays.stream(parts).forEach(value::put);
        return value.array();
    }
}
