package io.schism.core.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.logs.MergedLog;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplicationLogTest {
    @Test
    void writesEachLineAtOnceEvenAfterClosing(@TempDir Path run) {
        ApplicationLog log = new ApplicationLog(run, Instant.EPOCH, () -> 0);
        Path file = run.resolve(MergedLog.APPLICATION).resolve("a/output.log");

        log.output("a", "first");
        log.output("b", "other");
        assertThat(file).hasContent("1970-01-01T00:00:00Z first");

        log.close();
        log.output("a", "late");
        assertThat(file).hasContent("1970-01-01T00:00:00Z first\n1970-01-01T00:00:00Z late");
    }
}
