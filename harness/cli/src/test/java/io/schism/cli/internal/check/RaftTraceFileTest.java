package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.cli.CommandRun;
import io.schism.core.spi.verdict.StoredRun;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RaftTraceFileTest {
    private static final String VOTE = """
            {"event":"bootstrapped","voters":["a","b","c"]}
            {"event":"sent","type":"vote-response","from":"b","to":"a","term":1}
            """;
    private static final String DOUBLE_VOTE = VOTE + """
            {"event":"sent","type":"vote-response","from":"b","to":"c","term":1}
            """;
    private static final String ELECTION = """
            {"event":"bootstrapped","voters":["a","b","c"]}
            {"event":"sent","type":"vote","from":"a","to":"b","term":1}
            {"event":"sent","type":"vote-response","from":"b","to":"a","term":1}
            {"event":"delivered","type":"vote-response","from":"b","to":"a","term":1}
            {"event":"sent","type":"append","from":"a","to":"b","term":1,"entries":[{"term":1,"index":1}]}
            """;

    @TempDir
    Path run;

    private CheckResult recheck(CheckResult original) throws IOException {
        Files.writeString(run.resolve("run.json"), """
                {"workload": "", "system": "", "nodes": [], "concurrency": 0, "seed": 1, "resolved": {},
                 "environment": "local", "started": "2020-01-01T00:00:00Z", "ended": null, "versions": {}}
                """);
        RunDirectory directory = RunStore.open(run);
        directory.writeVerdict(Judge.run(Observed.of(original), TestTarget.ofHistory("history.jsonl")), List.of());
        return new StoredRun(directory, directory.readInfo().orElseThrow(), Optional.empty())
                .checker(List.of(), part -> false)
                .findings()
                .get(0);
    }

    private Path store(String trace) throws IOException {
        return Files.writeString(run.resolve("raft.jsonl"), trace);
    }

    @Test
    void checksATraceOnItsOwn() throws IOException {
        CheckResult result =
                new RaftTraceFile(store(DOUBLE_VOTE)).resultWithoutHistory().orElseThrow();

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).contains("b voted for both a and c in term 1");
    }

    @Test
    void rechecksARunInItsOwnMode() throws IOException {
        ProtocolReport clean = RaftTraceReader.check(store(VOTE));
        store(DOUBLE_VOTE);

        CheckResult advisory = recheck(clean.result(ProtocolMode.ADVISORY));

        assertThat(advisory.verdict()).isEqualTo(Verdict.VALID);
        assertThat(advisory.reason()).contains("one-vote-per-term");
        assertThat(recheck(clean.result(ProtocolMode.ENFORCE)).verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void keepsAViolationThatLiesBeyondTheStoredTrace() throws IOException {
        CheckResult original = RaftTraceReader.check(store(DOUBLE_VOTE)).result(ProtocolMode.ENFORCE);
        store(VOTE);

        assertThat(recheck(original)).isEqualTo(original);
    }

    @Test
    void rejectsOptionsThatATraceDoesNotUse() throws IOException {
        String trace = store(DOUBLE_VOTE).toString();

        assertThat(CommandRun.of("check", trace, "--consistency", "serializable")
                        .exit())
                .isEqualTo(64);
        assertThat(CommandRun.of("check", trace, "--model", "register").exit()).isEqualTo(64);
        assertThat(CommandRun.of("check", trace).exit()).isEqualTo(1);
    }

    @Test
    void leavesATraceUnknownIfItDeliversAVoteThatWasNeverSent() throws IOException {
        String sent = """
                {"event":"sent","type":"vote-response","from":"b","to":"a","term":1}
                """;

        assertThat(check(ELECTION).verdict()).isEqualTo(Verdict.VALID);
        CheckResult result = check(ELECTION.replace(sent, ""));
        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).contains("never sent: vote-response from b to a in term 1");
    }

    @Test
    void leavesATraceUnknownIfItsSendersAreNotItsVoters() throws IOException {
        String voters = "[\"a\",\"b\",\"c\"]";

        CheckResult result = check(ELECTION.replace(voters, "[\"n1\",\"n2\",\"n3\"]"));

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).contains("a takes part in the first election, but is not among the voters");
        assertThat(check(ELECTION.replace(voters, "[\"a\",\"b\",\"c\",\"d\"]")).verdict())
                .isEqualTo(Verdict.INVALID);
    }

    private CheckResult check(String trace) throws IOException {
        return new RaftTraceFile(store(trace)).resultWithoutHistory().orElseThrow();
    }
}
