package io.schism.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.text.TimeFormat;
import io.schism.results.spi.logs.NodeEvents;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.logtext.LogLine;
import io.schism.results.spi.logtext.LogLine.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdLogsTest {
    private static final String LINE = """
            {"level":"warn","ts":"2026-12-26T12:08:54.948+0100","caller":"rafthttp/stream.go:421",\
            "msg":"lost TCP streaming connection with remote peer","local-member-id":"646b56db8d79f1af",\
            "remote-peer-id":"230eeef402acddf8","attempts":[1,2]}""";

    private final LogFormat format = LogFormat.of(new EtcdProvider());

    @Test
    void parsesTheMessageAndItsFields() {
        assertThat(format.parseLine(LINE))
                .isEqualTo(
                        new LogLine(
                                Optional.of(Instant.parse("2026-12-26T11:08:54.948Z")),
                                Level.WARN,
                                "lost TCP streaming connection with remote peer  remote-peer-id=230eeef402acddf8  attempts=[1,2]"));
        assertThat(format.localMemberId(LINE)).contains("646b56db8d79f1af");
    }

    @Test
    void readsOtherLinesAsText() {
        assertThat(format.parseLine(LINE.substring(0, 90)).level()).isEqualTo(Level.WARN);
        assertThat(format.parseLine("panic: tocommit(9) is out of range").level())
                .isEqualTo(Level.ERROR);
        assertThat(format.localMemberId("local-member-id")).isEmpty();
    }

    @Test
    void readsEventsOnTheClockOfTheRun(@TempDir Path run) throws IOException {
        Path log = Files.createDirectories(run.resolve("nodes/n2")).resolve("output.log");
        String skewed = """
                {"ts":"1970-01-01T05:00:00Z","msg":"applied snapshot"}
                """;
        Files.writeString(log, skewed + """
                {"ts":"1970-01-01T00:00:04Z","msg":"request stats"}
                {"ts":"1970-01-01T00:00:05Z","msg":"failed to revoke lease"}
                {"ts":"1970-01-01T00:00:05.01Z","msg":"failed to revoke lease"}
                {"ts":"1970-01-01T00:00:12Z","msg":"failed to revoke lease"}
                {"ts":"1970-01-01T00:00:12Z","msg":"Ignore the lease revoking request because current member isn't a leader"}
                {"ts":"1970-01-01T00:00:13Z","request":"put:{key:a}","error":"auth: user name is empty"}
                {"ts":"1970-01-01T00:00:14Z","request":"delete_range:{key:a}","error":"auth: permission denied"}
                {"ts":"1970-01-01T00:00:15Z","msg":"failed","request":"delete_range:{key:a}","error":"auth: user name is empty"}
                """);
        Files.writeString(log.resolveSibling("output.log.times"), skewed.length() + " 2900000 3000000\n");

        assertThat(NodeEvents.read(run, Instant.ofEpochSecond(1), new EtcdProvider()))
                .extracting(event -> event.node() + " " + event.describe(TimeFormat.SECONDS))
                .containsExactly(
                        "n2 installed a snapshot at 2.000 s (nodes/n2/output.log:1)",
                        "n2 logged 2 failed lease revocations at 4.000 s (nodes/n2/output.log:3)",
                        "n2 logged 1 failed lease revocation at 11.000 s (nodes/n2/output.log:5)",
                        "n2 declined to revoke expired leases at 11.000 s (nodes/n2/output.log:6)",
                        "n2 refused a delete of its own at 14.000 s (nodes/n2/output.log:9)");
    }
}
