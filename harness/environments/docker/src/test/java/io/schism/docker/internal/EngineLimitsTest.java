package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.internal.DockerEngine.EngineLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EngineLimitsTest {
    @ParameterizedTest
    @ValueSource(strings = {"tcp://127.0.0.1:1", "ssh://operator@localhost", "unix:///missing/docker.sock"})
    void rejectsUnreachableAddress(String address) {
        assertThat(EngineLimits.checkAddress(address))
                .hasValueSatisfying(
                        reason -> assertThat(reason).contains(address).contains("DOCKER_HOST"));
    }

    @Test
    void acceptsLocalAddress(@TempDir Path directory) throws IOException {
        assertThat(EngineLimits.checkAddress("unix://" + Files.createFile(directory.resolve("docker.sock"))))
                .isEmpty();
        assertThat(EngineLimits.checkAddress("npipe:////./pipe/docker_engine")).isEmpty();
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
