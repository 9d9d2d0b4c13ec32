package io.schism.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class InputLimitsTest {
    @Test
    void decompressesUpToTheLimitAndNoFurther() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(new byte[1000]);
        }

        try (InputStream fits = new BoundedGzipStream(new ByteArrayInputStream(bytes.toByteArray()), "h.gz", 1000);
                InputStream exceeds =
                        new BoundedGzipStream(new ByteArrayInputStream(bytes.toByteArray()), "h.gz", 999)) {
            assertThat(fits.readAllBytes()).hasSize(1000);
            assertThatThrownBy(exceeds::readAllBytes)
                    .isInstanceOf(MalformedHistoryException.class)
                    .hasMessageContaining("h.gz decompresses to more than the heap");
        }
    }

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
                .hasMessageContaining("h.txt:1:1: the line is longer than");
    }
}
