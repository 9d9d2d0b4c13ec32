package io.schism.it.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.cli.CommandRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchCommandTest {
    @Test
    void hasRowForEachModel() {
        assertThat(new CheckRows(Path.of("unused"), 1).all())
                .extracting(row -> row.name().replaceAll("^check |,.*", ""))
                .hasSameElementsAs(CheckerCatalog.names());
    }

    @ParameterizedTest
    @CsvSource({"nothing, the rows are: check register;", "--repeat=0, must be positive", "--against=., not a program"})
    void rejectsBadArgument(String argument, String error) {
        CommandRun run = CommandRun.of(BenchCommand.commandLine(Path.of("../..")), argument);

        assertThat(run.err()).contains(error);
    }
}
