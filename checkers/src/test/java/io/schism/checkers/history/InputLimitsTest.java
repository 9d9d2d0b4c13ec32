package io.schism.checkers.history;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Reader;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class InputLimitsTest {
    @Test
    void rejectsOverlongLine() {
        Reader endless = new Reader() {
            @Override
            public int read(char[] buffer, int offset, int length) {
                Arrays.fill(buffer, offset, offset + length, 'x');
                return length;
            }

            @Override
            public void close() {}
        };

        assertThatThrownBy(new Lines("h.txt", endless)::next)
                .isInstanceOf(MalformedHistoryException.class)
                .hasMessageContaining("h.txt:1:1: the line exceeds the limit of");
    }
}
