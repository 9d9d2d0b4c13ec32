package io.schism.etcd.internal.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientTlsTest {
    /** The traditional form of a key is what follows the header of its PKCS #8 form. */
    @ParameterizedTest
    @CsvSource({"RSA, 1024, 26", "EC, 256, 28"})
    void readsTraditionalKeys(String algorithm, int bits, int headerLength) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        byte[] pkcs8 = pair.getPrivate().getEncoded();
        String pem = "-----BEGIN %s PRIVATE KEY-----\n%s\n-----END"
                .formatted(
                        algorithm,
                        Base64.getMimeEncoder().encodeToString(Arrays.copyOfRange(pkcs8, headerLength, pkcs8.length)));

        assertThat(ClientTls.key(pem.getBytes(StandardCharsets.US_ASCII), pair.getPublic())
                        .getEncoded())
                .isEqualTo(pkcs8);
    }

    @Test
    void namesTheVariableButNotItsValue() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientTls.of(Map.of("ETCDCTL_CACERT", "/missing/secret")))
                .withMessage("ETCDCTL_CACERT does not name a readable file; set it as for etcdctl");
    }
}
