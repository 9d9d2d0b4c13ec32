package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.file.Owner;
import io.schism.results.spi.store.RunLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CleanCommandTest {
    private static final Instant STARTED = Instant.parse("2027-01-05T15:06:59Z");
    private static final String INFO = """
            {"formatVersion": 1, "workload": "set", "nodes": ["n1"], "seed": 1, "started": "%s"}
            """.formatted(STARTED);

    private final Owner self = Owner.current();

    @TempDir
    Path runs;

    @Test
    void keepsTheDataBesideTheRunJsonOfAnotherProgram() throws IOException {
        write("run.json", "{\"status\":\"COMPLETED\"}", 0);
        List<Path> data = List.of(write("data/results.csv", "x", 0), write("data/n1/wal", "x", 0));

        assertThat(clean()).doesNotContain("removed");
        assertThat(data).allMatch(Files::exists);
    }

    @Test
    void keepsALiveRunEvenIfItIsNamed() throws IOException {
        write("run.json", INFO, 0);
        write(".owner", self.toString(), 0);
        Path wal = write("data/n1/wal", "x", 0);

        assertThat(clean()).contains("the run is in progress");
        assertThat(wal).exists();
    }

    @Test
    void keepsARunOfAnotherContainerOnlyWhileItHoldsItsLock() throws IOException {
        write("run.json", INFO, 0);
        write(".owner", new Owner("other", self.boot(), "other", 1, 1).toString(), 0);
        Path wal = write("data/n1/wal", "x", 0);

        try (RunLock lock = RunLock.hold(runs.resolve("training/exp1"))) {
            assertThat(clean()).contains("the run is in progress");
            assertThat(wal).exists();
        }

        clean();
        assertThat(wal).doesNotExist();
    }

    @Test
    void removesWhatTheInventoryOfAKilledRunLists() throws IOException {
        write("run.json", INFO, 0);
        write(".owner", new Owner(self.machine(), self.boot(), self.namespace(), self.pid(), 0).toString(), 0);
        write("data/.inventory", String.join("\0", ".", "./n1", "./n1/wal", "./early.md", ""), 0);
        Path wal = write("data/n1/wal", "x", 3600);
        List<Path> notes = List.of(write("data/n1/NOTES.md", "x", 0), write("data/early.md", "x", 0));

        assertThat(clean()).contains("that no node is known to have written");
        clean();
        assertThat(wal).doesNotExist();
        assertThat(notes).allMatch(Files::exists);
    }

    @Test
    void removesWhatWasWrittenDuringARunWithoutOwnerAndInventory() throws IOException {
        write("run.json", INFO, 0);
        write("history.jsonl", "", 30);
        Path wal = write("data/n1/wal", "x", 31);
        List<Path> notes = List.of(write("data/n1/later.md", "x", 60), write("data/n1/moved-in.md", "x", -60));

        clean();

        assertThat(wal).doesNotExist();
        assertThat(notes).allMatch(Files::exists);
    }

    @Test
    void keepsTheDataOfACopyWithNewTimesAndWithoutInventory() throws IOException {
        write("run.json", INFO, 3600);
        write("history.jsonl", "", 3600);
        Path notes = write("data/n1/NOTES.md", "x", 3600);

        assertThat(clean()).contains("that no node is known to have written");
        assertThat(notes).exists();
    }

    private String clean() {
        CommandRun clean = CommandRun.of("clean", "--run", "exp1", "--runs", runs.toString());
        assertThat(clean.exit()).as(clean.err()).isZero();
        return clean.out();
    }

    private Path write(String name, String text, int secondOfTheRun) throws IOException {
        Path file = runs.resolve("training/exp1").resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text);
        return Files.setLastModifiedTime(file, FileTime.from(STARTED.plusSeconds(secondOfTheRun)));
    }
}
