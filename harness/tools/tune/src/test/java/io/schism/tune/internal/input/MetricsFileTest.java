package io.schism.tune.internal.input;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.text.InputLimit;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetricsFileTest {
    private static final String PAGE = "# TYPE up gauge\r\nother 2\r\nup 1\r\n";
    private static final String RANGE = """
            {"data":{"result":[{"values":[[5,"1"]],"metric":{"__name__":"up"}}],"resultType":"matrix"}}""";

    @TempDir
    Path directory;

    private List<Double> read(byte[] content) throws IOException {
        return MetricsFile.read(Files.write(directory.resolve("m1"), content), "up"::equals).series().stream()
                .flatMap(series -> series.values().values().stream())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {PAGE, RANGE})
    void skipsACommentAndNamesAPromptByItsLine(String content) throws IOException {
        assertThat(read(("\r\n# curl m1/metrics\r\n" + content).getBytes(UTF_16)))
                .containsExactly(1.0);
        assertThatThrownBy(() -> read(("\r\n\r\n$ curl m1/metrics\r\n" + content).getBytes(UTF_8)))
                .hasMessageContainingAll("m1:3 is not", "a title or a prompt");
    }

    @Test
    void refusesTooManySamples() throws IOException {
        Path file = directory.resolve("range.json");
        try (Writer out = Files.newBufferedWriter(file)) {
            String thousand = RANGE.replace("[5,\"1\"]", "[5,1],".repeat(999) + "[5,1]");
            for (int samples = 0; samples <= InputLimit.METRICS_SAMPLES.value(); samples += 1_000) {
                out.write(thousand);
            }
        }

        assertThatThrownBy(() -> MetricsFile.read(file, name -> false))
                .hasMessageContaining("exceeds the limit of " + InputLimit.METRICS_SAMPLES);
    }

    @Test
    void namesUtf16WithoutAMark() {
        assertThatThrownBy(() -> read(PAGE.getBytes(UTF_16LE))).hasMessageContaining("is not UTF-8 text");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# ", "{\"error\":\""})
    void refusesAnOverlongLine(String start) {
        byte[] line = (start + "x".repeat(2 * InputLimit.METRICS_LINE_LENGTH.value())).getBytes(UTF_8);

        assertThatThrownBy(() -> read(line)).hasMessageFindingMatch("exceeds.*1,?048,?576");
    }
}
