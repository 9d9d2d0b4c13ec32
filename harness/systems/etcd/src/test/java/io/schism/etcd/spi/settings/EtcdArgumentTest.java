package io.schism.etcd.spi.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.etcd.spi.server.EtcdVersion;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EtcdArgumentTest {
    private static final EtcdVersion VERSION = new EtcdVersion(3, 7, "3.7.5");

    @Test
    void namesEachFlagAndGateAsWrittenWithoutItsValue() {
        var settings = EtcdSettings.of(Map.of(
                "etcd.experimental-max-learners", "2",
                "flag", "--auth-token secret --feature-gates=A=true,B=false -enable-v2"));

        assertThat(EtcdFlags.asWritten(settings))
                .extracting(EtcdArgument::label)
                .containsExactly(
                        "--experimental-max-learners",
                        "--auth-token",
                        "--feature-gates=A",
                        "--feature-gates=B",
                        "--enable-v2");
    }

    @Test
    void omitsFlagsWithTheirValuesAndSingleGates() {
        var settings = EtcdSettings.of(
                Map.of("flag", "--proxy off --max-wals=3 --feature-gates=A=true,B=false", "omit-flags", "proxy,A"));

        assertThat(EtcdFlags.ofSettings(VERSION, settings))
                .endsWith("--log-outputs=stderr", "--max-wals=3", "--feature-gates=B=false");
    }
}
