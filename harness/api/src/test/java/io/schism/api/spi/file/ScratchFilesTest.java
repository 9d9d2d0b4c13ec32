package io.schism.api.spi.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
final class ScratchFilesTest {
    @TempDir
    Path tempDirectory;

    @Test
    void removesOnlyFilesOfDeadProcesses() throws IOException, InterruptedException {
        Process dead = new ProcessBuilder("true").start();
        dead.waitFor();
        Path orphan = Files.createDirectory(tempDirectory.resolve("schism-image-" + dead.pid() + "-1"));
        Files.createDirectory(orphan.resolve("runtime"));
        Files.writeString(orphan.resolve("runtime").resolve("modules"), "x");
        Path inUse = Files.createFile(tempDirectory.resolve(
                "schism-snapshot-" + ProcessHandle.current().pid() + "-1.db"));
        Path unrelated = Files.createFile(tempDirectory.resolve("schism-notes.txt"));

        assertThat(ScratchFiles.removeOrphans(tempDirectory)).containsExactly("removed " + orphan);

        assertThat(orphan).doesNotExist();
        assertThat(inUse).exists();
        assertThat(unrelated).exists();
    }

    @Test
    void includesPidInFileNames() throws IOException {
        Path file = ScratchFiles.file("output", ".log");
        Path directory = ScratchFiles.directory("image");
        try {
            String pid = "-" + ProcessHandle.current().pid() + "-";
            assertThat(file.getFileName().toString())
                    .startsWith("schism-output" + pid)
                    .endsWith(".log");
            assertThat(directory.getFileName().toString()).startsWith("schism-image" + pid);
        } finally {
            Files.delete(file);
            Files.delete(directory);
        }
    }
}
