package io.schism.base.spi.text;

import static io.schism.base.spi.text.DecompressionTest.gzip;
import static java.nio.charset.CodingErrorAction.REPLACE;
import static java.nio.charset.CodingErrorAction.REPORT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.InputException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.org.apache.commons.io.IOUtils;

class TextFilesTest {
    private static final String TEXT = "fsync took 5 µs on узел-1\r\n".repeat(3);

    private static String read(byte[] bytes, CodingErrorAction undecodable) throws IOException {
        return IOUtils.toString(
                TextFiles.decode(TextFiles.open(new ByteArrayInputStream(bytes), "in.txt"), "in.txt", undecodable));
    }

    @Test
    void honorsEachByteOrderMarkWithAndWithoutGzip() throws IOException {
        for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
            byte[] bytes = ("\uFEFF" + TEXT).getBytes(Charset.forName(charset));

            assertThat(read(bytes, REPORT)).as(charset).isEqualTo(TEXT);
            assertThat(read(gzip(bytes), REPORT)).as(charset).isEqualTo(TEXT);
        }
        assertThat(read(new byte[0], REPORT)).isEmpty();
    }

    @Test
    void refusesAFileInAnotherEncodingOrWithBinaryData(@TempDir Path directory) throws IOException {
        byte[] random = new byte[100];
        new Random(1).nextBytes(random);

        for (byte[] bytes : List.of(
                random,
                gzip(gzip(TEXT.getBytes(UTF_8))),
                TEXT.getBytes(UTF_16BE),
                "a: 1".getBytes(UTF_16LE),
                "\uFEFFa: 1".getBytes(Charset.forName("UTF-32LE")),
                "\uFEFFa: 1".getBytes(Charset.forName("UTF-32BE")))) {
            Path file = Files.write(directory.resolve("in.txt"), bytes);

            assertThatThrownBy(() -> TextFiles.read(file))
                    .isInstanceOf(InputException.class)
                    .hasMessageStartingWith(file.toString())
                    .hasMessageEndingWith("; save it as UTF-8");
        }
    }

    @Test
    void namesUtf16ThatEndsWithinACharacter() {
        assertThatThrownBy(() -> read(new byte[] {-1, -2, 'a', 0, 'b'}, REPORT))
                .hasMessage("in.txt is not valid UTF-16LE; save it as UTF-8");
    }

    @Test
    void replacesOrReportsStrayBytes() throws IOException {
        byte[] latin = "fsync took 5 µs\n".repeat(9).getBytes(ISO_8859_1);

        assertThat(read(latin, REPLACE)).isEqualTo("fsync took 5 \uFFFDs\n".repeat(9));
        assertThatThrownBy(() -> read(latin, REPORT)).hasMessage("in.txt is not valid UTF-8; save it as UTF-8");
    }

    @Test
    void readsLogThatRotationFilledWithZeros() throws IOException {
        assertThat(read(("\0".repeat(20_000) + TEXT).getBytes(UTF_8), REPLACE)).endsWith(TEXT);
    }

    @Test
    void namesMissingAndOverlongFiles(@TempDir Path directory) throws IOException {
        Path big = Files.writeString(directory.resolve("big"), "x".repeat(InputLimit.FILE_LENGTH.value() + 1));

        assertThatThrownBy(() -> TextFiles.read(big)).hasMessageContaining("limit of " + InputLimit.FILE_LENGTH);
        assertThatThrownBy(() -> TextFiles.read(directory.resolve("absent")))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("absent");
    }
}
