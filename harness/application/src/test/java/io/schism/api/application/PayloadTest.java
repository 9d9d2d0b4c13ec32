package io.schism.api.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.InputException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PayloadTest {
    @Test
    void parsesItsOwnTextForEveryByte() {
        byte[] bytes = new byte[256];
        IntStream.range(0, bytes.length).forEach(value -> bytes[value] = (byte) value);
        assertThat(Payload.parse(Payload.of(bytes).toString()).bytes()).isEqualTo(bytes);
    }

    @Test
    void rejectsIncompleteEscape() {
        assertThatThrownBy(() -> Payload.parse("ab%4"))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("character 3");
    }
}
