package io.schism.base.spi.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessTableTest {
    @TempDir
    Path proc;

    /** Each row has the state of the main thread, the state of another thread, and the expected process state. */
    @ParameterizedTest
    @CsvSource({"S, R, S", "T, T, T", "T, S, S", "t, T, T", "t, t, T", "Z, Z, Z", "Z, S, S", "Z, D, D"})
    void reportsStoppedOrZombieOnlyWhenAllThreadsAre(char first, char other, char expected) throws IOException {
        stat("12", first);
        stat("12/task/12", first);
        stat("12/task/13", other);

        assertThat(new ProcessTable.Proc(proc).state(12)).isEqualTo(expected);
    }

    @Test
    void reportsGoneWhenProcessIsMissing() {
        assertThat(new ProcessTable.Proc(proc).state(13)).isEqualTo(ProcessTable.GONE);
    }

    private void stat(String task, char letter) throws IOException {
        Path directory = Files.createDirectories(proc.resolve(task));
        Files.writeString(directory.resolve("stat"), "12 (a (strange) name) " + letter + " 1 12 12");
    }
}
