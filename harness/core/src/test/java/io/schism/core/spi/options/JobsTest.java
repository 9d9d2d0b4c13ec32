package io.schism.core.spi.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.InputException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobsTest {
    @ParameterizedTest
    @CsvSource({"1, 1, 128, 1, 1", "2, 8, 2048, 2, 1", "16, 64, 16384, 16, 8", "64, 6, 4096, 8, 2", "16, 64, 512, 2, 8"
    })
    void theDefaultFollowsTheScarcestResource(int cores, long memoryGb, long heapMb, int lockStep, int realTime) {
        assertThat(Jobs.fitting(cores, memoryGb << 30, heapMb << 20)).isEqualTo(new Jobs(lockStep, realTime));
    }

    @Test
    void rejectsZero() {
        assertThatThrownBy(() -> Jobs.of(Optional.of(0)))
                .isInstanceOf(InputException.class)
                .hasMessageStartingWith("--jobs (0) must be from 1");
    }
}
