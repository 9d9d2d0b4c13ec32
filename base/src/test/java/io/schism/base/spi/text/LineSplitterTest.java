package io.schism.base.spi.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LineSplitterTest {
    private static final InputLimit LIMIT = InputLimit.REQUEST_SIZE;

    @Test
    void dropsOrTruncatesExactlyTheLongLinesHoweverTheTextArrives() throws IOException {
        Random random = new Random(146);
        for (int trial = 0; trial < 200; trial++) {
            List<String> lines = random.ints(5, -2, 3)
                    .mapToObj(excess -> "x".repeat(LIMIT.value() + excess))
                    .toList();
            String text = String.join("\n", lines);
            List<String> tooLong = new ArrayList<>();

            List<String> messages = inPieces(new LineSplitter(LIMIT, tooLong::add), text, random);
            List<String> log = inPieces(new LineSplitter(LIMIT.value()), text, random);

            assertThat(messages)
                    .isEqualTo(lines.stream()
                            .filter(line -> line.length() <= LIMIT.value())
                            .toList());
            assertThat(tooLong).hasSize(lines.size() - messages.size());
            assertThat(log)
                    .isEqualTo(lines.stream()
                            .map(line -> line.substring(0, Math.min(line.length(), LIMIT.value())))
                            .toList());
        }
    }

    private static List<String> inPieces(LineSplitter splitter, String text, Random random) throws IOException {
        List<String> lines = new ArrayList<>();
        LineSplitter.LineSink sink = (line, number, end) -> lines.add(line);
        for (int from = 0; from < text.length(); ) {
            int to = Math.min(text.length(), from + 1 + random.nextInt(2 * LIMIT.value()));
            splitter.append(text.substring(from, to), sink);
            from = to;
        }
        splitter.finish(sink);
        return lines;
    }
}
