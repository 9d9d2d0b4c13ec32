package io.schism.results.spi.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryTreeTest {
    @TempDir
    Path directory;

    @Test
    void removesLinksButNotTheirTargets() throws IOException {
        Path other = Files.createDirectory(directory.resolve("other"));
        Path kept = Files.writeString(other.resolve("kept"), "kept");
        Path tree = Files.createDirectory(directory.resolve("tree"));
        Files.createDirectories(tree.resolve("a/b"));
        Files.writeString(tree.resolve("a/b/file"), "gone");
        Files.createSymbolicLink(tree.resolve("a/link"), other);

        DirectoryTree.remove(tree);

        assertThat(tree).doesNotExist();
        assertThat(kept).hasContent("kept");
    }

    @Test
    void acceptsAMissingDirectory() throws IOException {
        DirectoryTree.remove(directory.resolve("never"));

        assertThat(directory).isEmptyDirectory();
    }
}
