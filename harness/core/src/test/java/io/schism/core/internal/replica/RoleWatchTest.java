package io.schism.core.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.LogPatterns.RoleChange;
import io.schism.results.RoleChange.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how Raft role changes and their timestamps are read from node logs, using real log lines. */
class RoleWatchTest {
    private static final String JSON_LINE =
            "{\"level\":\"info\",\"ts\":\"2026-12-17T11:54:00.699Z\",\"caller\":\"raft/raft.go:771\",\"msg\":\"abc350011824db8f became leader at term 4\"}";

    private static final long SECOND = 1_000_000_000;

    @TempDir
    Path directory;

    @Test
    void parsesTimestampOfLogLine() {
        long expected = TimeUnit.MILLISECONDS.toNanos(
                Instant.parse("2026-12-17T11:54:00.699Z").toEpochMilli());
        String local = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS")
                .withZone(ZoneId.systemDefault())
                .format(Instant.parse("2026-12-17T11:54:00.699Z"));

        assertThat(RoleWatch.timestamp(JSON_LINE)).isEqualTo(expected);
        assertThat(RoleWatch.timestamp(local + " [main] INFO started")).isEqualTo(expected);
        assertThat(RoleWatch.timestamp("no time, 2026-99-99T99:99:99.999Z")).isEqualTo(-1);
    }

    @Test
    void clampsTimestampsFromSkewedClocks() throws IOException {
        Path log = Files.createFile(directory.resolve("output.log"));
        List<Long> times = new ArrayList<>();
        long wall = RoleWatch.timestamp(JSON_LINE);
        RoleWatch.Tail tail = new RoleWatch.Tail(
                log, line -> Optional.of(new RoleChange(Role.LEADER, 1)), (time, taken) -> times.add(time));
        tail.poll(SECOND, wall - SECOND);

        Files.writeString(
                log,
                JSON_LINE + "\n" + JSON_LINE.replace("11:54:00", "11:59:00") + "\n"
                        + JSON_LINE.replace("11:54:00", "11:51:00") + "\n");
        tail.poll(4 * SECOND, wall + 2 * SECOND);

        assertThat(times)
                .as("timestamps clamped to the polling interval")
                .containsExactly(2 * SECOND, 4 * SECOND, SECOND);
    }
}
