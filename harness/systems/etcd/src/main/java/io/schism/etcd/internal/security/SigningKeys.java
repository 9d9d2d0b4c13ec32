package io.schism.etcd.internal.security;

import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.util.UUID;

/** Generates the keys with which members sign JWTs. */
final class SigningKeys {

    private SigningKeys() {}

    /** Returns the content of the file {@code priv-key} for an algorithm of RFC 7518 or RFC 8037, such as RS256. */
    static String generate(String method) {
        return switch (method.substring(0, 2)) {
            case "HS" -> UUID.randomUUID().toString();
            case "RS", "PS" -> privateKey("RSA", new RSAKeyGenParameterSpec(2048, RSAKeyGenParameterSpec.F4));
            case "ES" ->
                privateKey(
                        "EC",
                        new ECGenParameterSpec("secp" + method.substring(2).replace("512", "521") + "r1"));
            case "Ed" -> privateKey("Ed25519", NamedParameterSpec.ED25519);
            default -> throw new IllegalArgumentException("no algorithm for JWTs: " + method);
        };
    }

    private static String privateKey(String algorithm, AlgorithmParameterSpec parameters) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(parameters);
            return CertificateAuthority.Identity.pem(
                    "PRIVATE KEY", generator.generateKeyPair().getPrivate().getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot generate a key for " + algorithm, e);
        }
    }
}
