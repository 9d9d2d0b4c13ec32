package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import io.schism.api.system.DataFiles;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivilegesTest {
    @ParameterizedTest
    @CsvSource({
        "false, false, false, CONFINED",
        "true,  false, false, MOUNTS",
        "false, true,  false, DISK_FAULTS",
        "true,  true,  false, DISK_FAULTS",
        "true,  false, true,  CONFINED",
        "true,  true,  true,  CONFINED"
    })
    void grantsOnlyWhatFaultsAndChecksNeed(boolean proxied, boolean diskFaults, boolean confined, Privileges expected) {
        Optional<String> noDisks = Optional.of(Instrumentation.CONFINED).filter(any -> confined);
        var wanted =
                new Instrumentation.Wanted(true, diskFaults, Optional.empty(), noDisks, DataFiles.UNKNOWN, line -> {});

        assertThat(wanted.privileges(proxied)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({", false", "'', false", "0, false", "FALSE, false", "1, true", "true, true", "yes, true"})
    void variableConfinesUnlessItIsOffAndNeverOverridesTheOption(String variable, boolean confined) {
        assertThat(Instrumentation.isConfined(false, variable)).isEqualTo(confined);
        assertThat(Instrumentation.isConfined(true, variable)).isTrue();
    }

    @Test
    void confinedAgentHasNothingOfTheHost() {
        HostConfig agent = AgentContainer.confined("sidecar");

        assertThat(agent.getCapDrop()).containsExactly(Capability.ALL);
        assertThat(agent.getCapAdd()).isNullOrEmpty();
        assertThat(agent.getDevices()).isNullOrEmpty();
        assertThat(agent.getBinds()).isNullOrEmpty();
        assertThat(agent.getPidMode()).isNull();
        assertThat(agent.getSecurityOpts()).containsExactly("no-new-privileges");
    }

    @Test
    void agentWithDisksOnlyGainsAccessToTheFilesOfAllUsers() {
        HostConfig agent = AgentContainer.serving("sidecar", List.of());

        assertThat(agent.getCapAdd()).containsOnly(Capability.CHOWN, Capability.DAC_OVERRIDE, Capability.FOWNER);
        assertThat(agent)
                .usingRecursiveComparison()
                .ignoringFields("capAdd", "cpuShares", "binds")
                .isEqualTo(AgentContainer.confined("sidecar"));
    }
}
