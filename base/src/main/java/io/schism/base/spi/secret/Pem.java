package io.schism.base.spi.secret;

import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses certificates and private keys in PEM format (RFC 7468). Skips all other text and blocks. */
public final class Pem {
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----(?<body>[A-Za-z0-9+/=\\s]+)-----END");
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----(?<body>[A-Za-z0-9+/=\\s]+)-----END");
    private static final int DER_SEQUENCE = 0x30;
    private static final int DER_OCTET_STRING = 0x04;

    private Pem() {}

    /**
     * Returns the certificates in their order.
     *
     * @throws GeneralSecurityException if there is none, or one is malformed
     */
    public static List<X509Certificate> certificates(byte[] pem) throws GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> all = new ArrayList<>();
        Matcher block = CERTIFICATE.matcher(new String(pem, StandardCharsets.ISO_8859_1));
        while (block.find()) {
            all.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(body(block))));
        }
        if (all.isEmpty()) {
            throw new CertificateException("no certificate in PEM format");
        }
        return List.copyOf(all);
    }

    /**
     * Parses a PKCS #8 key, or a PKCS #1 or SEC 1 key as kubeadm and cfssl write them, which the JDK cannot read.
     *
     * @throws GeneralSecurityException if there is no unencrypted key of the public key's algorithm
     */
    public static PrivateKey key(byte[] pem, PublicKey publicKey) throws GeneralSecurityException {
        Matcher block = KEY.matcher(new String(pem, StandardCharsets.ISO_8859_1));
        if (!block.find()) {
            throw new InvalidKeySpecException("no unencrypted private key in PEM format");
        }
        byte[] key = body(block);
        return KeyFactory.getInstance(publicKey.getAlgorithm())
                .generatePrivate(new PKCS8EncodedKeySpec(block.group(1) == null ? key : pkcs8(key, publicKey)));
    }

    private static byte[] body(Matcher block) throws GeneralSecurityException {
        try {
            return Base64.getMimeDecoder().decode(block.group("body"));
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException("malformed Base64", e);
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
