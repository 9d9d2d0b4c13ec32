package io.schism.core.spi.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.store.HistoryFiles;
import io.schism.results.spi.store.HistoryFiles.Segment;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes five segments of one operation each under a disk budget that has room for two. */
class SegmentsTest {
    @TempDir
    Path directory;

    @Test
    void keepsOldSegmentThatIsWanted() throws IOException {
        Segments segments = write(from -> from == 0);

        assertThat(segments.files().segments()).extracting(Segment::from).containsExactly(0L, 4L, 5L);
        assertThat(segments.deleted(0)).isFalse();
        assertThat(segments.deleted(3)).isTrue();
        assertThat(segments.deleted(4)).isFalse();
    }

    @Test
    void keepsTheBudgetIfAllSegmentsAreWanted() throws IOException {
        Segments segments = write(from -> true);

        assertThat(segments.files().segments()).extracting(Segment::from).containsExactly(3L, 4L, 5L);
        assertThat(segments.deleted(0)).isTrue();
    }

    private Segments write(LongPredicate wanted) throws IOException {
        OutputStream out = Files.newOutputStream(directory.resolve("history.jsonl"));
        HistoryFiles files = RunStore.open(directory).history();
        Segments segments = new Segments(files, 34_000, new Segments.Retention() {
            @Override
            public boolean needs(long from, long to) {
                return false;
            }

            @Override
            public boolean wants(long from, long to) {
                return wanted.test(from);
            }
        });
        byte[] incompressible = new byte[10_000];
        new Random(1).nextBytes(incompressible);
        for (int next = 1; next <= 5; next++) {
            out.write(incompressible);
            out.close();
            out = segments.roll(next);
        }
        out.close();
        segments.close();
        return segments;
    }
}
