package io.schism.etcd.internal.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.tap.PeerTls.Setup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberTlsTest {
    private static final Map<String, String> VARIABLES = Map.of(
            "ETCD_LISTEN_PEER_URLS", "https://[::]:2380,http://a:7001,https://a:7002", "ETCD_PEER_KEY_FILE", "k");

    private static Setup of(String command, Map<String, String> variables, String file) throws IOException {
        return MemberTls.of(List.of(command.split(" ")), variables, path -> file.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void combinesFlagsAndVariables() throws IOException {
        assertThat(of("etcd --peer-cert-file=old -peer-cert-file c --cert-file=server", VARIABLES, ""))
                .isEqualTo(new Setup(Set.of(2380, 7002), "c", "k", "c", "k"));
    }

    @Test
    void readsOnlyTheConfigurationFileIfThereIsOne() throws IOException {
        String file = """
                listen-peer-urls: https://0.0.0.0:2390
                client-transport-security: {cert-file: server}
                peer-transport-security: {cert-file: c, key-file: k2, client-cert-file: cc, client-key-file: ck}
                """;

        assertThat(of("etcd --config-file etcd.yaml --peer-cert-file=ignored", VARIABLES, file))
                .isEqualTo(new Setup(Set.of(2390), "c", "k2", "cc", "ck"));
    }

    @Test
    void findsGeneratedCertificatesInTheDataDirectory() throws IOException {
        assertThat(of("etcd --peer-auto-tls --name n1", Map.of(), "").paths())
                .startsWith("n1.etcd/fixtures/peer/cert.pem", "n1.etcd/fixtures/peer/key.pem");
        assertThat(of("etcd --peer-auto-tls=false", Map.of(), "").paths()).containsOnly("");
    }
}
