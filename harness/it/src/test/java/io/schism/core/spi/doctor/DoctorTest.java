package io.schism.core.spi.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.core.spi.plugin.Plugins;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DoctorTest {
    @Test
    void reportsCapabilitiesOfThisMachine() {
        assertThat(new Doctor(Plugins.installed(), Optional.of("/nowhere/etcd"), List.of()).machine())
                .hasSizeBetween(8, 14)
                .anySatisfy(finding -> {
                    assertThat(finding.name()).isEqualTo("local");
                    assertThat(finding.passed()).isTrue();
                })
                .anySatisfy(finding -> {
                    assertThat(finding.name()).isEqualTo("etcd");
                    assertThat(finding.passed()).isFalse();
                })
                .noneMatch(finding -> finding.name().equals("doctor"));
    }

    @Test
    void reportsSingleFindingWhenBinaryIsMissing() {
        assertThat(new Doctor(Plugins.installed(), Optional.of("/nowhere/etcd"), List.of()).faults("local", "etcd"))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.passed()).isFalse();
                    assertThat(finding.message()).contains("/nowhere/etcd", "install etcd");
                });
    }

    @Test
    void asksTheSystemWithTheSettingsOfTheRun() {
        Doctor doctor = new Doctor(Plugins.installed(), Optional.empty(), List.of());
        assumeTrue(doctor.faults("local", "etcd").size() > 1, "needs etcd");

        assertThat(doctor.faultsOfAnySize(
                        doctor.options("local", "etcd")
                                .settings(Map.of("tls", "mutual", "upgrade-to", "/nowhere/etcd")),
                        line -> {}))
                .anyMatch(check -> !check.passed() && check.message().contains("/nowhere/etcd"))
                .anyMatch(check -> check.passed() && check.name().startsWith("message:"));
    }

    @Test
    void reportsOptionsThatASystemRejectsAsAFinding() {
        Doctor doctor = new Doctor(Plugins.installed(), Optional.of("/nowhere/program"), List.of());
        for (String system : Plugins.installed().systemNames()) {
            assertThat(doctor.faults("local", system)).as(system).isNotEmpty();
        }
        assertThat(new Doctor(Plugins.installed(), Optional.empty(), List.of()).faults("local", "etcd-api"))
                .singleElement()
                .satisfies(finding -> assertThat(finding.message()).contains("--set command="));
    }
}
