package io.schism.core.spi.options;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.UsageException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RunOptionsTest {
    @Test
    void rejectsAValueWithTheExceptionOfTheApi() {
        assertThatThrownBy(() -> new RunOptions().faultInterval(Duration.ofSeconds(-1)))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("fault-interval");
    }
}
