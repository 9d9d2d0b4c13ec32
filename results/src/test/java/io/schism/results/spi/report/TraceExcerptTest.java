package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.History;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.RaftChecker;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.checkers.spi.raft.RaftTraceWriter;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.viewer.ViewerRecording;
import io.schism.results.spi.viewer.ViewerRecording.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceExcerptTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    private String environment = "local";

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000_000})
    void keepsTheEventsAroundDoubleVoteWithOrWithoutTimes(long nanosPerTerm) throws IOException {
        ViewerRecording recording = recordVotes(4_000, 2_000, nanosPerTerm);

        long violation = recording.notes().get(0).time();
        List<Step> before = recording.trace().steps().stream()
                .filter(step -> step.time() <= violation)
                .toList();
        assertThat(before)
                .hasSizeGreaterThan(1_000)
                .last()
                .extracting("message.to", "message.term")
                .containsExactly("n3", 2_000L);
        assertThat(recording.trace().cut()).isTrue();
    }

    @Test
    void keepsAllOfShortValidRun() throws IOException {
        ViewerRecording recording = recordVotes(1_000, -1, 1_000_000);

        assertThat(recording.notes()).isEmpty();
        assertThat(recording.trace().steps()).hasSize(1_000);
        assertThat(recording.trace().cut()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 22})
    void drawsAllStepsInLockStepWithoutAnyRequest(int twice) throws IOException {
        environment = "lock-step";

        assertThat(recordVotes(22, twice, 1_000_000_000).timeline().end()).isEqualTo(23_000_000_000L);
    }

    /** Lets n1 vote for n2 in each term, and in one term for n3 too. */
    private ViewerRecording recordVotes(int terms, int twice, long nanosPerTerm) throws IOException {
        Path file = directory.resolve(RaftTraceReader.FILE);
        try (RaftTraceWriter trace = new RaftTraceWriter(Files.newOutputStream(file))) {
            trace.write(new RaftEvent.Bootstrapped(0, 0, NODES, Quorums.majorities(Quorums.Changes.ON_APPEND)));
            for (int term = 1; term <= terms; term++) {
                for (String candidate : term == twice ? List.of("n2", "n3") : List.of("n2")) {
                    long time = term * nanosPerTerm + (candidate.equals("n3") ? nanosPerTerm / 2 : 0);
                    trace.write(new RaftEvent.Sent(
                            time, RaftMessage.of(MessageType.VOTE_RESPONSE, "n1", candidate, term), 0));
                }
            }
        }
        RaftChecker rules = new RaftChecker();
        RaftTraceReader.read(file, rules);
        RunInfo info = new RunInfo(
                "w", "s", environment, NODES, 3, 1, Instant.EPOCH, null, null, List.of(), Map.of(), Map.of());
        RunRecord run = new RunRecord(
                info, History.of(List.of()), List.of(), rules.report().result(ProtocolMode.AUTO), List.of(), List.of());
        return TraceExcerpt.of(run, Optional.of(directory));
    }
}
