package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.internal.DockerEngine.EngineLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EngineLimitsTest {
    @ParameterizedTest
    @ValueSource(strings = {"tcp://127.0.0.1:1", "ssh://operator@localhost"})
    void rejectsUnreachableAddress(String address) {
        assertThat(EngineLimits.checkAddress(address))
                .hasValueSatisfying(
                        reason -> assertThat(reason).contains(address).contains("DOCKER_HOST"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"unix:///var/run/docker.sock", "npipe:////./pipe/docker_engine"})
    void acceptsLocalAddress(String address) {
        assertThat(EngineLimits.checkAddress(address)).isEmpty();
    }

    @Test
    void rejectsMalformedAddress() {
        assertThat(EngineLimits.checkAddress("tcp://a b"))
                .hasValueSatisfying(
                        reason -> assertThat(reason).contains("tcp://a b").contains("unix:///PATH"));
    }

    @Test
    void rejectsFreezingOnlyWithoutCgroups() {
        assertThat(EngineLimits.of("cgroupfs").control()).isEmpty();
        assertThat(EngineLimits.of("none").control())
                .hasValueSatisfying(reason -> assertThat(reason).contains("cgroup v2"));
    }
}
