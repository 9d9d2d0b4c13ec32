package io.schism.harness.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.logs.LogFormat;
import io.schism.results.logs.LogLine;
import io.schism.results.logs.LogLine.Level;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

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
}
