package io.schism.tune.internal.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogEnvelopesTest {
    private static final List<String> MESSAGES = List.of(
            "{\"level\":\"info\",\"ts\":\"2026-03-01T10:00:00.000Z\",\"msg\":\"a became leader at term 2\"}",
            "raft2026/03/01 10:00:00 INFO: a became leader at term 2",
            "2026-03-01 10:00:00.000000 W | wal: sync duration of 2s, expected less than 1s");

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
            json-file; ''; {"log":QUOTED,"stream":"stderr","time":"TIME"}
            Compose; etcd-1; etcd-1  | TEXT
            Compose with timestamps; etcd-1; etcd-1  | TIME TEXT
            logcli; etcd-1; TIME {job="etcd", pod="etcd-1"}   TEXT
            logcli with only common labels; ''; TIME {} TEXT
            logcli jsonl; etcd-1; {"labels":{"pod":"etcd-1"},"line":QUOTED,"timestamp":"TIME"}
            stern; etcd-1; etcd-1 etcd TEXT
            stern with timestamps; etcd-1; kube-system etcd-1 etcd TIME TEXT
            stern json; etcd-1; {"message":QUOTED,"nodeName":"a","podName":"etcd-1"}
            Filebeat; etcd-1; {"log":{"offset":1},"message":QUOTED,"kubernetes":{"pod":{"name":"etcd-1"}}}
            Elasticsearch; a; {"_id":"1","_source":{"@timestamp":"TIME","message":QUOTED,"host":{"name":"a"}}}
            """)
    void yieldsOriginAndMessage(String collector, String origin, String envelope, @TempDir Path directory)
            throws IOException {
        List<String> lines = MESSAGES.stream()
                .map(text -> envelope.replace("TIME", "2026-03-01T10:00:00.123456789Z")
                        .replace("QUOTED", Json.line(text + "\n"))
                        .replace("TEXT", text))
                .toList();
        List<LogEnvelopes.Message> read = new ArrayList<>();

        LogEnvelopes.read(
                "log", Files.newInputStream(Files.write(directory.resolve("log"), lines)), line -> true, read::add);

        assertThat(read).extracting(LogEnvelopes.Message::text).isEqualTo(MESSAGES);
        assertThat(read).extracting(LogEnvelopes.Message::origin).containsOnly(origin);
    }
}
