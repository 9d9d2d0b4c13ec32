package io.schism.base.spi.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnedTest {
    @TempDir
    Path directory;

    @Test
    void deletesLinksButNotTheirTargets() throws IOException {
        Path kept = write("other/kept");
        Owned tree = Owned.reserve(directory.resolve("tree"));
        write("tree/a/b/file");
        Files.createSymbolicLink(directory.resolve("tree/a/link"), directory.resolve("other"));

        tree.delete();
        tree.delete();

        assertThat(tree.path()).doesNotExist();
        assertThat(kept).exists();
    }

    @Test
    void reservesNothingThatHasContent() throws IOException {
        Path file = write("full/file");
        Path link = Files.createSymbolicLink(directory.resolve("link"), directory.resolve("nowhere"));

        for (Path taken : new Path[] {file, directory.resolve("full"), link}) {
            assertThatThrownBy(() -> Owned.reserve(taken)).isInstanceOf(FileAlreadyExistsException.class);
        }
    }

    @Test
    void clearKeepsTheDirectoryAndCountsTheBytes() throws IOException {
        Owned data = Owned.reserve(directory.resolve("data"));
        write("data/wal/1");
        write("data/db");

        assertThat(data.clear()).isEqualTo(2);
        assertThat(data.path()).isEmptyDirectory();
    }

    @Test
    void temporaryPathsEndAtTheContentOfThisProcess() throws IOException {
        Path kept = write("other/kept");
        TemporaryDirectory own = TemporaryDirectory.create(directory, "test");
        Path link = Files.createSymbolicLink(own.content().resolve("link"), directory.resolve("other"));

        for (Path outside : new Path[] {kept, own.path(), own.content().resolve("../../other"), link.resolve("kept")}) {
            assertThatThrownBy(() -> Owned.temporary(outside)).hasMessageContaining("not a temporary file");
        }
        Owned.temporary(link).delete();
        assertThat(own.content()).isEmptyDirectory();
        assertThat(kept).exists();
    }

    @Test
    void listedLeavesOtherFilesAndEmptyDirectories() throws IOException {
        write("a/own");
        write("b/own");
        Path notes = write("b/notes");
        Path empty = Files.createDirectory(directory.resolve("c"));

        Owned.listed(directory, file -> file.endsWith("own")).delete();

        assertThat(DirectoryTree.entries(directory)).containsExactly(notes.getParent(), empty);
        assertThat(DirectoryTree.entries(directory.resolve("b"))).containsExactly(notes);
    }

    private Path write(String name) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, "x");
    }
}
