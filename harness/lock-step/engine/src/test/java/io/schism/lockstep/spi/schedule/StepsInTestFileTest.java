package io.schism.lockstep.spi.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.input.InputValue;
import io.schism.results.spi.spec.TestFile;
import org.junit.jupiter.api.Test;

class StepsInTestFileTest {
    @Test
    void readsAnEqualScheduleFromItsTestFile() {
        ScheduleFile schedule = ScheduleFile.parse("""
                system etcd
                cluster voters=3 learners=1 disks=on
                set pre-vote=off
                old 2 stale-read
                timeout n2 -> n2: candidate #1, term=3
                heal
                """);

        assertThat(ScheduleFile.of(InputValue.parse(TestFile.format(schedule.toTest()))))
                .isEqualTo(schedule);
    }

    @Test
    void namesTheLineOfAMalformedStep() {
        assertThatThrownBy(
                        () -> ScheduleFile.of(InputValue.parse("system: etcd\nnodes: 3\nsteps:\n- heal\n- explode n1")))
                .hasMessageStartingWith("line 5: ");
    }
}
