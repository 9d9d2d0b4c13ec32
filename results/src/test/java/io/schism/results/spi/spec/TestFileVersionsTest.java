package io.schism.results.spi.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestFileVersionsTest {
    /** As {@code shrink} wrote it. Never edit it to make a test pass. */
    private static final Path REPRODUCER =
            Path.of("src/test/resources/io/schism/results/spi/spec/version-1/reproducer.yaml");

    @Test
    void readsAndWritesVersion1() throws IOException {
        TestSpec test = TestFile.read(REPRODUCER);

        assertThat(test.get(TestKey.EXPECT).bug()).isEqualTo("etcd-serializable-reads");
        assertThat(TestFile.versioned(test)).isEqualTo("format-version: 1\n" + Files.readString(REPRODUCER));
        assertThat(TestFile.parse(TestFile.versioned(test))).isEqualTo(test);
        assertThat(TestFile.parse(TestFile.versioned(TestSpec.EMPTY))).isEqualTo(TestSpec.EMPTY);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2    | the file has format version 2, but this Schism reads only up to version 1; upgrade Schism
            next | format-version must be a whole number above zero; correct it, or leave it out
            """)
    void checksTheVersionBeforeTheKeys(String version, String message, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("test.yaml"), "later: 1\nformat-version: " + version);

        assertThatThrownBy(() -> TestFile.read(file)).hasMessage(file + ": line 2: " + message);
    }
}
