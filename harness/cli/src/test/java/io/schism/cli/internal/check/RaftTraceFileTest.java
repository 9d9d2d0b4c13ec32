package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.core.internal.plugin.Plugins;
import io.schism.core.spi.verdict.StoredRun;
import io.schism.results.internal.store.RunDirectory;
import io.schism.results.internal.store.RunStore;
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

    @TempDir
    Path run;

    private CheckResult recheck(CheckResult original) throws IOException {
        Files.writeString(run.resolve("run.json"), "{}");
        RunDirectory directory = RunStore.open(run);
        directory.writeVerdict(original, List.of());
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
        CheckResult result = CheckSource.of(Plugins.installed(), store(DOUBLE_VOTE), HistoryOptions.ofDefaults())
                .resultWithoutHistory()
                .orElseThrow();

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
}
