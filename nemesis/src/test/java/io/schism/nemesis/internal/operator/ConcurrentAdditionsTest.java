package io.schism.nemesis.internal.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.simulated.NoOpPorts;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ConcurrentAdditionsTest {
    private final Controls controls = new NoOpPorts(3).controls();

    @Test
    void skipsAnAdditionDuringAnother() {
        assertThatThrownBy(() -> add(() -> add(() -> "n5")))
                .isInstanceOf(FaultSkippedException.class)
                .hasMessage("another member is being added");
    }

    @Test
    void admitsTheNextAdditionAfterOneHasFailed() {
        assertThatThrownBy(() -> add(() -> {
                    throw new FaultException("no quorum");
                }))
                .hasMessage("no quorum");

        assertThat(add(() -> "n4")).isEqualTo("n4");
    }

    private String add(Supplier<String> addition) {
        return controls.addAlone(Duration.ZERO, addition);
    }
}
