package io.schism.maelstrom.internal.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.results.spi.run.Traffic;
import io.schism.results.spi.run.Traffic.Message;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrafficLogTest {
    private static final long HOUR = 3_600_000_000_000L;

    @TempDir
    Path run;

    /** Reads the log back as the report does, to verify that timestamps use the history's clock. */
    @Test
    void logsTimestampsRelativeToHistoryStart() throws IOException {
        Files.writeString(run.resolve("history.jsonl"), "");
        try (TrafficLog log = new TrafficLog()) {
            log.open(run.resolve("messages.jsonl"));
            log.arrived(message(1, "n1", "n2"));
            log.begin(HOUR);
            log.lost(message(2, "n2", "lin-kv"), "cut");
        }

        Traffic traffic = RunStore.open(run).readTraffic(CheckResult.valid("log", "no violations"), List.of());

        assertThat(traffic.all()).isEqualTo(2);
        assertThat(traffic.messages()).extracting(Message::to).containsExactly("n2", "lin-kv");
        assertThat(traffic.messages()).extracting(Message::lost).containsExactly("", "cut");
        assertThat(traffic.messages().get(0).sent()).isLessThanOrEqualTo(HOUR);
        assertThat(traffic.messages().get(1).sent()).isGreaterThanOrEqualTo(HOUR);
    }

    private static Envelope message(long id, String from, String to) {
        return new Envelope(id, from, from, to, "{\"type\":\"ping\"}", System.nanoTime());
    }
}
