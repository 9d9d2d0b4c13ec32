package io.schism.lockstep.spi.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.InputException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnifiedDiffTest {
    @TempDir
    Path directory;

    @Test
    void keepsOnlyTheCodeOfGoSources() throws IOException {
        UnifiedDiff diff = read("""
                --- a/README.md
                +++ b/README.md
                @@ -0,0 +1 @@
                +text
                --- a/log_test.go
                +++ b/log_test.go
                @@ -0,0 +1 @@
                +  check()
                --- a/log.go
                +++ b/log.go
                @@ -7 +7,4 @@ func commit() {
                -  old()
                \\ No newline at end of file
                +  // A comment.
                +  } else {
                +
                +  }
                @@ -20 +22,0 @@
                -  deleted()
                """);

        assertThat(diff.files())
                .isEqualTo(Map.of("log.go", List.of(new UnifiedDiff.Place(8, 5), new UnifiedDiff.Place(23, 1))));
    }

    @Test
    void countsColumnsInBytesAndSkipsFilesWithoutHunks() throws IOException {
        UnifiedDiff diff = read("""
                diff --git a/logo.png b/logo.png
                index f76dd23..bdc955b 100644
                Binary files a/logo.png and b/logo.png differ
                diff --git a/run.go b/run.go
                old mode 100644
                new mode 100755
                diff --git a/log.go b/log.go
                index 1e1b1c1..2f2c2d2 100644
                --- a/log.go
                +++ b/log.go
                @@ -4,3 +4,2 @@ func commit() {
                 log("µs")
                -sync()
                 }
                """);

        assertThat(diff.files()).isEqualTo(Map.of("log.go", List.of(new UnifiedDiff.Place(4, 11))));
    }

    @Test
    void placesTheDeletionOfAFirstStatementInsideItsBlock() throws IOException {
        UnifiedDiff diff = read("""
                --- a/log.go
                +++ b/log.go
                @@ -4,8 +4,6 @@ func commit() {
                 if dirty {
                -  sync()
                   return
                 }
                 switch kind {
                 case 1:
                -  sync()
                 default:
                """);

        assertThat(diff.files().get("log.go"))
                .containsExactly(new UnifiedDiff.Place(5, 3), new UnifiedDiff.Place(8, 8));
    }

    @Test
    void acceptsAnEmptyDiff() throws IOException {
        assertThat(read("").files()).isEmpty();
    }

    @Test
    void rejectsAnotherFormat() {
        assertThatThrownBy(() -> read("log.go | 2 +-\n"))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("not a unified diff");
    }

    private UnifiedDiff read(String text) throws IOException {
        return UnifiedDiff.read(Files.writeString(directory.resolve("change.diff"), text));
    }
}
