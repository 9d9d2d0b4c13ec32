package io.schism.etcd.internal.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.grpc.Server;
import shaded.schism.io.grpc.netty.NettyServerBuilder;
import shaded.schism.io.netty.handler.ssl.SslContextBuilder;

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

    /** Only the containers of a run are exempt from these checks. */
    @ParameterizedTest
    @CsvSource({"127.0.0.1, true, UNSUPPORTED", "other.test, true, NOT_SENT", "127.0.0.1, false, NOT_SENT"})
    void reachesOnlyAServerWithTheRightNameAndAuthority(
            String name, boolean trusted, Kind outcome, @TempDir Path directory) throws IOException {
        CertificateAuthority authority = CertificateAuthority.create();
        CertificateAuthority.Identity own = authority.issue("server", List.of(name));
        Map<String, String> variables = Map.of(
                "ETCDCTL_CACERT",
                trusted
                        ? Files.writeString(directory.resolve("ca.crt"), authority.certificatePem())
                                .toString()
                        : "");
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .sslContext(ClientTls.build(SslContextBuilder.forServer(own.key(), own.certificate())))
                .build()
                .start();
        try (PinnedChannel channel = PinnedChannel.open(
                new InetSocketAddress("127.0.0.1", server.getPort()),
                Duration.ofSeconds(30),
                EtcdErrors::kindOf,
                Optional.of(ClientTls.of(variables)))) {
            assertThatThrownBy(() -> channel.call(KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance()))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.kind()).isEqualTo(outcome));
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void namesTheVariableButNotItsValue() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientTls.of(Map.of("ETCDCTL_CACERT", "/missing/secret")))
                .withMessage("ETCDCTL_CACERT does not name a readable file; set it as for etcdctl");
    }
}
