package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.SampleRuns;
import io.schism.results.spi.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunIndexTest {
    @TempDir
    Path directory;

    private RunStore store;
    private RunIndex index;
    private RunDirectory run;

    @BeforeEach
    void storeARun() {
        store = RunStore.at(directory);
        index = store.index();
        run = store.create(SampleRuns.valid(10).info());
        run.writeVerdict(Results.of(CheckResult.valid("checker", "fine")), List.of());
    }

    @Test
    void readsAnUnchangedRunOnce() {
        RunSummary first = index.runs().get(0).summary();
        var unused = store.create(SampleRuns.valid(10).info());

        assertThat(index.runs()).hasSize(2).anyMatch(each -> each.summary() == first);
    }

    @Test
    void followsARunThatIsRecheckedEditedAndRemoved() throws IOException {
        assertThat(index.runs().get(0).summary().verdict()).isEqualTo(Verdict.VALID);

        run.writeVerdict(Results.of(CheckResult.unknown("checker", "no time")), List.of());
        assertThat(index.runs().get(0).summary().verdict()).isEqualTo(Verdict.UNKNOWN);

        String info = Files.readString(run.infoFile());
        Files.writeString(run.infoFile(), info.replace("register", "renamed"));
        assertThat(index.runs().get(0).workload()).isEqualTo("renamed");

        Files.writeString(run.path().resolve("test.yaml"), "[");
        assertThat(index.runs().get(0).summary().reason()).contains("damaged");

        Files.writeString(run.infoFile(), "{");
        assertThat(index.runs().get(0).workload()).isEmpty();

        Files.delete(run.infoFile());
        assertThat(index.runs()).isEmpty();
    }
}
