package io.schism.etcd.internal.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.etcd.spi.settings.EtcdSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EtcdCertificatesTest {
    @Test
    void allSessionsShareOneSocketFactory() {
        EtcdCertificates certificates =
                EtcdCertificates.of(EtcdSettings.of(Map.of("tls", "mutual"))).orElseThrow();

        assertThat(certificates.socketFactory()).isSameAs(certificates.socketFactory());
    }
}
