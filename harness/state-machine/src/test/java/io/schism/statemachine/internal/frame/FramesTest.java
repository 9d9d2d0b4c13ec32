package io.schism.statemachine.internal.frame;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.schism.base.spi.text.InputLimit;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class FramesTest {
    @Test
    void refusesALengthBeyondTheLimitBeforeReadingTheMessage() {
        for (int length : new int[] {InputLimit.STATE_SIZE.value() + 1, -1}) {
            byte[] header = ByteBuffer.allocate(Integer.BYTES).putInt(length).array();

            assertThatIOException()
                    .isThrownBy(() -> Frames.read(new ByteArrayInputStream(header)))
                    .withMessageEndingWith("exceeds the limit of " + InputLimit.STATE_SIZE);
        }
    }
}
