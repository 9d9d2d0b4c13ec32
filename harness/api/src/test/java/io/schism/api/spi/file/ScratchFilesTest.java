package io.schism.api.spi.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.file.Owner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScratchFilesTest {
    private final Owner self = Owner.current();

    @TempDir
    Path parent;

    @Test
    void removesOnlyTheFilesOfDeadProcesses() throws IOException {
        Path orphan = createdBy(Orphans.DEAD);
        Path inUse = createdBy(self);
        Path inAContainer = createdBy(new Owner(self.machine(), self.boot(), "other", self.pid(), 0));

        assertThat(ScratchFiles.removeOrphans(parent)).containsExactly("removed " + orphan);

        assertThat(DirectoryTree.entries(parent)).containsExactlyInAnyOrder(inUse, inAContainer);
    }

    @Test
    void removesTheMountPointsOfOneRun() throws IOException {
        Path content = Orphans.directory(Path.of(System.getProperty("java.io.tmpdir")), "disks", Orphans.DEAD);
        String run = "Run-" + parent.getFileName();
        Files.createDirectories(content.resolve(run).resolve("disks/n1"));

        assertThat(ScratchFiles.removeOrphansOf(run + "-2")).isEmpty();
        var unused = ScratchFiles.removeOrphansOf(run.toLowerCase(Locale.ROOT));

        assertThat(content.getParent()).doesNotExist();
    }

    @Test
    void keepsDirectoriesThatOnlyResembleItsOwn() throws IOException {
        for (String name : List.of("schism-runs-2027-01-05", "schism-backup-20270105-x")) {
            Files.writeString(Files.createDirectory(parent.resolve(name)).resolve("results.csv"), "x");
        }
        Files.move(createdBy(Orphans.DEAD), parent.resolve("schism-saved-1"));

        assertThat(ScratchFiles.removeOrphans(parent)).isEmpty();

        assertThat(DirectoryTree.entries(parent)).hasSize(3);
    }

    @Test
    void removesWhatItCreatedAndNothingElse() throws IOException {
        Path foreign = Files.createFile(parent.resolve("schism-image-1.tar"));
        Path file = ScratchFiles.file("output", ".log");

        ScratchFiles.remove(file);
        ScratchFiles.remove(file);

        assertThat(file.resolve("../..").normalize()).doesNotExist();
        assertThatThrownBy(() -> ScratchFiles.remove(foreign)).isInstanceOf(IOException.class);
        assertThat(foreign).exists();
    }

    private Path createdBy(Owner owner) throws IOException {
        Path content = Orphans.directory(parent, "image", owner);
        Files.writeString(content.resolve("modules"), "x");
        return content.resolveSibling("");
    }
}
