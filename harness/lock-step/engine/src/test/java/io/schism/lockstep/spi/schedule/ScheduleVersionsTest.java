package io.schism.lockstep.spi.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.input.InputValue;
import io.schism.results.spi.spec.TestFile;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleVersionsTest {
    private static final String HEADER = "system etcd\ncluster voters=3\n";

    @Test
    void readsAndWritesVersion1() {
        String stored = """
                format-version 1
                system etcd
                cluster voters=3 learners=1 disks=on workload=store clock=shared
                set read=serializable
                old 1 ack-synced
                shows 2 read-index-confirmed

                crash n2
                deliver append n1>n2 newer=1         -> nothing
                """;

        assertThat(ScheduleFile.parse(stored).format(List.of())).isEqualTo(stored);
        assertThat(ScheduleFile.parse(stored.replace("format-version 1\n", ""))).isEqualTo(ScheduleFile.parse(stored));
    }

    @Test
    void refusesANewerVersionByName() {
        assertThatThrownBy(() -> ScheduleFile.parse("format-version 2\n" + HEADER + "later n1\n"))
                .hasMessage(
                        "line 1: the file has format version 2, but this Schism reads only up to version 1; upgrade Schism");
    }

    @ParameterizedTest
    @CsvSource({
        "check-invariants, settle",
        "runbook alarms, settle",
        "runbook log-worker flush, settle",
        "restart n2 handover, restart n2"
    })
    void substitutesOneStepForARetiredOne(String retired, String successor) {
        ScheduleFile schedule = ScheduleFile.parse(HEADER + "write n1\n" + retired + " -> passed\nheal\n");

        assertThat(schedule.lines()).map(String::valueOf).containsExactly("write n1", successor, "heal");
        assertThat(schedule.substitutions())
                .containsExactly(new ScheduleFile.Substitution(2, retired, Optional.of("passed")));
        assertThat(ScheduleFile.parse(schedule.format(List.of()))).isEqualTo(schedule);
        assertThat(ScheduleFile.of(InputValue.parse(TestFile.format(schedule.toTest()))))
                .as("the test.yaml of its replay")
                .isEqualTo(schedule);
    }

    @Test
    void renamesEtcdsMaintenanceInStepsAndRecordings() {
        String steps = "maintain n1 %1$s\nmaintain n2 hash -> the request %1$s succeeds; the request hash succeeds\n";

        assertThat(ScheduleFile.parse(HEADER + steps.formatted("disarm")))
                .isEqualTo(ScheduleFile.parse(HEADER + steps.formatted("alarm-deactivate")));
        assertThat(ScheduleFile.parse(HEADER.replace("etcd", "own") + steps.formatted("disarm"))
                        .format(List.of()))
                .doesNotContain("alarm");
    }

    @ParameterizedTest
    @CsvSource({
        "write n1;check-invariants, false",
        "write n1;check-invariants -> failed, true",
        "check-invariants -> passed;write n1 -> nothing, false",
        "runbook alarms -> passed;write n1 -> n1 exits, true",
        "restart n1 handover -> n2 leads;write n1 -> n1 exits, true",
        "runbook alarms;write n1, false",
        "shows 1 crash;runbook alarms -> failed;write n1, true",
        "shows 1 crash;write n1 -> n1 exits;runbook alarms -> passed, false"
    })
    void knowsWhetherTheRecordingDependsOnARetiredStep(String lines, boolean depends) {
        assertThat(ScheduleFile.parse(HEADER + lines.replace(';', '\n'))
                        .essentialSubstitution()
                        .isPresent())
                .isEqualTo(depends);
    }
}
