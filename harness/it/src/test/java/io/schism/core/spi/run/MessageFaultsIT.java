package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.linux.Requires;
import io.schism.results.spi.run.RecordedCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Faults on single Raft messages, on real clusters. The seeded bug is a Ratis node that serves reads locally. */
@Timeout(600)
final class MessageFaultsIT {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"etcd, hold", "etcd, drop", "ratis, hold"})
    void commitsNothingWithoutAcknowledgementsAndLeavesTheStreamsIntact(String system, String action)
            throws IOException {
        if (system.equals("etcd")) {
            Requires.etcd();
        }
        RunOutcome outcome = WholeRun.of(configuration(system, """
                {"id":1,"event":"planned","at":"2s","hold":"2s","fault":"message","variant":"%s","seed":1,\
                "parameters":{"target":"all","type":"append-response"},\
                "on":{"event":"message","type":"append-response","outcome":"accepted"}}
                """.formatted(action)));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        FaultPeriod fault = outcome.record().faults().stream()
                .filter(window -> window.family().equals("message"))
                .findFirst()
                .orElseThrow();
        assertThat(fault.verified()).as(fault.effect().evidence()).isTrue();
        List<RecordedCall> writes = RecordedCall.of(outcome.record().history()).stream()
                .filter(call -> call.invocation().f().equals("write") && call.outcome() == Operation.Type.OK)
                .toList();
        long holdEnd = fault.begun() + Duration.ofSeconds(2).toNanos();
        assertThat(writes).isNotEmpty().noneMatch(write -> write.start() > fault.begun() && write.end() < holdEnd);
    }

    @Test
    void exposesLocalReadsAtANodeThatGetsNoAppends() throws IOException {
        String plan = """
                {"id":1,"event":"planned","at":"1s","hold":"4s","fault":"message","variant":"drop","seed":1,\
                "parameters":{"target":"follower","links":"peers-in","type":"append"}}
                """;

        RunOutcome seeded = WholeRun.of(configuration("ratis", plan).settings(Map.of("read", "stale")));
        assertThat(seeded.combined().verdict()).isEqualTo(Verdict.INVALID);
        // Values repeat, so the checker cannot always name the write that a wrong read has returned.
        assertThat(seeded.combined().reason()).containsAnyOf("Stale read", "Not linearizable: read");
        RunOutcome control = WholeRun.of(configuration("ratis", plan).settings(Map.of("read", "logged")));
        assertThat(control.combined().verdict()).as(control.combined().reason()).isEqualTo(Verdict.VALID);
    }

    private RunOptions configuration(String system, String plan) throws IOException {
        Requires.fuse(); // an enforced check includes the syncs
        return RunConfiguration.builder()
                .system(system)
                .nodes(3)
                .workload("register")
                .plan(Files.writeString(directory.resolve("plan.jsonl"), plan))
                .protocol(ProtocolMode.ENFORCE)
                .timeLimit(Duration.ofSeconds(8))
                .seed(1)
                .runs(directory);
    }
}
