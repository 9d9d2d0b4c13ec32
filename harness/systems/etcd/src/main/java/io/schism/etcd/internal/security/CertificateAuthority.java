package io.schism.etcd.internal.security;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import shaded.schism.org.bouncycastle.asn1.x500.X500Name;
import shaded.schism.org.bouncycastle.asn1.x509.BasicConstraints;
import shaded.schism.org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import shaded.schism.org.bouncycastle.asn1.x509.Extension;
import shaded.schism.org.bouncycastle.asn1.x509.GeneralName;
import shaded.schism.org.bouncycastle.asn1.x509.GeneralNames;
import shaded.schism.org.bouncycastle.asn1.x509.KeyPurposeId;
import shaded.schism.org.bouncycastle.asn1.x509.KeyUsage;
import shaded.schism.org.bouncycastle.cert.X509v3CertificateBuilder;
import shaded.schism.org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import shaded.schism.org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import shaded.schism.org.bouncycastle.operator.ContentSigner;
import shaded.schism.org.bouncycastle.operator.OperatorCreationException;
import shaded.schism.org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import shaded.schism.org.bouncycastle.util.io.pem.PemObject;
import shaded.schism.org.bouncycastle.util.io.pem.PemWriter;

/**
 * A certificate authority for one run. Its private key is never written to disk. Keys use P-256, which every TLS
 * library supports and which takes about a millisecond to generate. Thread-safe.
 *
 * <p>Certificates are valid from ten years ago until ten years from now, so that clock faults do not invalidate them.
 */
public final class CertificateAuthority {
    private static final Duration VALIDITY = Duration.ofDays(3650);
    private static final char[] NO_PASSWORD = new char[0];
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

    private final X500Name name;
    private final Identity self;

    private CertificateAuthority(X500Name name, Identity self) {
        this.name = name;
        this.self = self;
    }

    /** Creates an authority with a new self-signed certificate. */
    public static CertificateAuthority create() {
        X500Name name = new X500Name("CN=schism run");
        KeyPair pair = keys();
        return new CertificateAuthority(
                name, new Identity(sign(name, pair, name, pair, List.of(), true), pair.getPrivate()));
    }

    /** Returns the CA certificate that clients and members trust. */
    public X509Certificate certificate() {
        return self.certificate();
    }

    /** Returns the CA certificate in PEM format. */
    public String certificatePem() {
        return self.certificatePem();
    }

    /**
     * Issues a certificate for both server and client authentication, because etcd connects to itself with its server
     * certificate.
     *
     * @param commonName the subject's common name
     * @param hosts host names and IP addresses for the subject alternative name; empty for a client that may connect
     *     from anywhere
     */
    public Identity issue(String commonName, List<String> hosts) {
        KeyPair pair = keys();
        KeyPair caKeys = new KeyPair(self.certificate().getPublicKey(), self.key());
        return new Identity(
                sign(name, caKeys, new X500Name("CN=" + commonName), pair, hosts, false), pair.getPrivate());
    }

    /**
     * Returns a TLS context that trusts servers certified by this authority.
     *
     * @param client the client's identity, or empty if the server does not authenticate clients
     */
    public SSLContext context(Optional<Identity> client) {
        try {
            KeyStore keyStore = KeyStore.getInstance(KeyStore.getDefaultType());
            keyStore.load(null, null);
            keyStore.setCertificateEntry("authority", certificate());
            if (client.isPresent()) {
                Certificate[] chain = {client.get().certificate()};
                keyStore.setKeyEntry("client", client.get().key(), NO_PASSWORD, chain);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(keyStore);
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(keyStore, NO_PASSWORD);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot initialize TLS on this JVM: " + e.getMessage(), e);
        }
    }

    private static KeyPair keys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (NoSuchAlgorithmException | InvalidAlgorithmParameterException e) {
            throw new IllegalStateException("this JVM does not support elliptic curve keys", e);
        }
    }

    private static X509Certificate sign(
            X500Name issuer,
            KeyPair issuerKeys,
            X500Name subject,
            KeyPair subjectKeys,
            List<String> hosts,
            boolean authority) {
        Instant now = Instant.now();
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                issuer,
                new BigInteger(120, new SecureRandom()),
                Date.from(now.minus(VALIDITY)),
                Date.from(now.plus(VALIDITY)),
                subject,
                subjectKeys.getPublic());
        try {
            addExtensions(builder, hosts, authority);
            ContentSigner signer = new JcaContentSignerBuilder("SHA256withECDSA").build(issuerKeys.getPrivate());
            return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("cannot create a certificate for " + subject, e);
        }
    }

    private static void addExtensions(X509v3CertificateBuilder builder, List<String> hosts, boolean authority)
            throws IOException {
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(authority));
        if (authority) {
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            return;
        }
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
            KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
        }));
        if (!hosts.isEmpty()) {
            GeneralName[] names = hosts.stream()
                    .distinct()
                    .map(host -> new GeneralName(
                            ADDRESS.matcher(host).matches() ? GeneralName.iPAddress : GeneralName.dNSName, host))
                    .toArray(GeneralName[]::new);
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
        }
    }

    /**
     * A certificate and its private key.
     *
     * @param certificate the public certificate
     * @param key the matching private key
     */
    public record Identity(X509Certificate certificate, PrivateKey key) {
        /** Returns the certificate in PEM format (RFC 7468). */
        public String certificatePem() {
            return pem(certificate);
        }

        /** Returns the private key as PEM-encoded PKCS #8. */
        public String keyPem() {
            return pem("PRIVATE KEY", key.getEncoded());
        }

        private static String pem(X509Certificate certificate) {
            try {
                return pem("CERTIFICATE", certificate.getEncoded());
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException("cannot encode the generated certificate", e);
            }
        }

        static String pem(String type, byte[] content) {
            StringWriter text = new StringWriter();
            try (PemWriter writer = new PemWriter(text)) {
                writer.writeObject(new PemObject(type, content));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return text.toString();
        }
    }
}
