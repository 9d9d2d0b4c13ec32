package io.schism.checkers.spi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.checkers.raft.Dialect;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.Quorums.Changes;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.DataLost;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.IoFailed;
import io.schism.checkers.raft.RaftEvent.PowerLost;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftEvent.Written;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RaftTraceTest {
    @TempDir
    Path directory;

    private Path write(List<RaftEvent> events) throws IOException {
        Path file = directory.resolve(RaftTraceReader.FILE);
        try (RaftTraceWriter writer = new RaftTraceWriter(Files.newOutputStream(file))) {
            for (RaftEvent event : events) {
                writer.write(event);
            }
        }
        return file;
    }

    @Test
    void readsWhatWasWritten() throws IOException {
        List<RaftEvent> events = new RaftScript(
                        new Quorums(Changes.ON_APPLY, Map.of(5, 4), Map.of(4, 2, 5, 2)),
                        new Dialect(true, List.of("ack-kept")))
                .add(new PowerLost(1, "a"))
                .add(new IoFailed(1, "a"))
                .add(new DataLost(2, "b"))
                .add(new Gap(3, "\"why\"\n"))
                .add(new Written(
                        4, "a", 5, List.of(RaftScript.configuration(1, 2, List.of("a"), List.of("b"))), null, 6))
                .add(new Sent(5, RaftScript.vote("a", "b", 1), 3))
                .add(new Delivered(6, RaftScript.vote("a", "b", 1), 0))
                .events;
        Stream.of(RaftRule.values()).forEach(rule -> events.addAll(RaftRulesTest.script(rule, true).events));
        List<RaftEvent> read = new ArrayList<>();

        RaftTraceReader.read(write(events), read::add);

        assertThat(read).isEqualTo(events);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'event':'sent'",
                "[]",
                "{'event':'slept'}",
                "{'event':'synced'}",
                "{'event':'synced','member':'a','file':'x'}",
                "{'event':'sent','type':'vote-response','from':'b','to':'c','term':1,'reject':true}"
            })
    void unreadableLineIsAGap(String line) throws IOException {
        List<RaftEvent> events = new RaftScript().firstTerm().events;
        Path file = Files.writeString(write(events), line.replace('\'', '"'), StandardOpenOption.APPEND);

        ProtocolReport report = RaftTraceReader.check(file);

        assertThat(report.findings()).isEmpty();
        assertThat(report.notChecked())
                .singleElement()
                .asString()
                .startsWith("line " + (events.size() + 1) + " of raft.jsonl");
    }

    @Test
    void checkerSurvivesEventsInAnyOrder() {
        List<RaftEvent> events = new ArrayList<>();
        Stream.of(RaftRule.values()).forEach(rule -> events.addAll(RaftRulesTest.script(rule, true).events));
        for (int seed = 0; seed < 100; seed++) {
            Collections.shuffle(events, new Random(seed));
            RaftScript script = new RaftScript().firstTerm();
            events.forEach(script::add);

            assertThat(script.report().result(ProtocolMode.ENFORCE).verdict())
                    .as("seed %d", seed)
                    .isNotEqualTo(Verdict.VALID);
        }
    }
}
