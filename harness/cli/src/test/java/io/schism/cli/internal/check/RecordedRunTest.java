package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.HistoryOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordedRunTest {
    @TempDir
    Path runs;

    @Test
    void readsTimeLimitThatExtendsDefaultBudget() throws IOException {
        assertThat(unfinishedRun(runs, Map.of("time-limit", "28800s")).timeLimit())
                .isEqualTo(Duration.ofHours(8));
        assertThat(unfinishedRun(runs, Map.of()).timeLimit()).isZero();
    }

    static CheckSource unfinishedRun(Path runs, Map<String, @Nullable Object> configuration) throws IOException {
        RunDirectory run = RunStore.at(runs)
                .create(new RunInfo(
                        "store",
                        "etcd",
                        "local",
                        List.of("n1"),
                        1,
                        1,
                        Instant.EPOCH,
                        null,
                        null,
                        List.of(),
                        configuration,
                        Map.of()));
        Files.writeString(run.historyFile(), "");
        return RecordedRun.of(Plugins.installed(), run.path(), HistoryOptions.ofDefaults());
    }
}
