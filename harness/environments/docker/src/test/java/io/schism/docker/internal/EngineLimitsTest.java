package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.internal.DockerEngine.EngineLimits;
import org.junit.jupiter.api.Test;

class EngineLimitsTest {
    @Test
    void rejectsFreezingOnlyWithoutCgroups() {
        assertThat(EngineLimits.of("cgroupfs").control()).isEmpty();
        assertThat(EngineLimits.of("none").control())
                .hasValueSatisfying(reason -> assertThat(reason).contains("cgroup v2"));
    }
}
