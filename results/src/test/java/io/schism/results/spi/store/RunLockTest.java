package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.file.Owner;
import io.schism.base.spi.file.Owner.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunLockTest {
    private final Owner self = Owner.current();

    @TempDir
    Path run;

    @ParameterizedTest
    @CsvSource({"this process, ALIVE, DEAD", "container, UNKNOWN, DEAD", "machine, UNKNOWN, UNKNOWN"})
    void lockDecidesOnceThereIsOne(String where, State withoutLock, State released) throws IOException {
        Owner owner = switch (where) {
            case "container" -> new Owner("other", self.boot(), "other", 1, 1);
            case "machine" -> new Owner("other", "other", "other", 1, 1);
            default -> self;
        };
        Files.writeString(run.resolve(".owner"), owner.toString());

        assertThat(RunLock.stateOf(run)).isEqualTo(withoutLock);
        try (RunLock lock = RunLock.hold(run)) {
            assertThat(RunLock.stateOf(run)).isEqualTo(State.ALIVE);
        }
        assertThat(RunLock.stateOf(run)).isEqualTo(released);
    }

    @Test
    void runIsLiveWhileItWritesItsReportAndLeavesNoLockFile() throws IOException {
        try (RunLock lock = RunLock.hold(run)) {
            Files.writeString(run.resolve("verdict.json"), "{}");
            assertThat(RunLock.stateOf(run)).isEqualTo(State.ALIVE);
        }

        assertThat(RunLock.stateOf(run)).isEqualTo(State.DEAD);
        assertThat(run.toFile().list()).containsExactly("verdict.json");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void askingByAnyPathKeepsTheKernelsLock(@TempDir Path other) throws IOException {
        Path link = Files.createSymbolicLink(other.resolve("latest"), run);

        try (RunLock lock = RunLock.hold(run)) {
            assertThat(RunLock.stateOf(run)).isEqualTo(State.ALIVE);
            assertThat(RunLock.stateOf(link)).isEqualTo(State.ALIVE);

            assertThat(Files.readString(Path.of("/proc/locks")))
                    .containsPattern("WRITE +" + self.pid() + " \\S+:"
                            + Files.getAttribute(run.resolve(".lock"), "unix:ino") + " ");
        }
    }
}
