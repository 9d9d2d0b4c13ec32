package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DamagedRunTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "{\"verdict\":\"valid\",\"reason\":\"fine\",\"checkers\":["})
    void damagedVerdictIsAnErrorAndIsListedAsUnknown(String content, @TempDir Path runs) throws IOException {
        RunDirectory run = new RunDirectory(Files.createDirectories(runs.resolve("register/1")));
        Files.createFile(run.historyFile());
        assertThat(run.readFailures()).isEmpty();

        Files.writeString(run.verdictFile(), content);

        assertThatThrownBy(run::readFailures)
                .isInstanceOf(RunStoreException.class)
                .hasMessageStartingWith(run.verdictFile() + " is damaged");
        assertThat(RunStore.at(runs).index().runs())
                .map(RunIndex.Entry::summary)
                .singleElement()
                .extracting(RunSummary::verdict, RunSummary::reason)
                .containsExactly(Verdict.UNKNOWN, "verdict.json is damaged");
    }
}
