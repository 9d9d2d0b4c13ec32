package io.schism.results.spi.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.logtext.LogLine.Level;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogExcerptTest {
    @Test
    void quotesTheStartOfTheClusterOnlyForAViolationRightAfterIt() {
        assertThat(linesAround(4_000_000)).singleElement().asString().endsWith("lost a peer");
        assertThat(linesAround(500_000)).hasSize(2);
    }

    private static List<String> linesAround(long micros) {
        LogExcerpt excerpt = new LogExcerpt(micros, List.of());
        excerpt.offer("n1", new LogEntry(-200_000, 1, 1, Level.INFO, "starting", 0));
        excerpt.offer("n1", new LogEntry(100_000, 2, 1, Level.INFO, "lost a peer", 0));
        return excerpt.lines();
    }
}
