package io.schism.explore.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.schedule.ScheduleStep;
import org.junit.jupiter.api.Test;

class ApiProgramTest {
    @Test
    void everyJumpCanBeReadFromASavedSchedule() {
        assertThat(ApiProgram.JUMPS)
                .isNotEmpty()
                .allMatch(jump -> ScheduleStep.parse(jump.toString()).equals(jump));
    }
}
