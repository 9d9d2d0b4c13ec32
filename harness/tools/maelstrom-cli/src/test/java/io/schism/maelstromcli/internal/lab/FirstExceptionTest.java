package io.schism.maelstromcli.internal.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstExceptionTest {
    @ParameterizedTest
    @CsvSource({
        "up|Exception in thread Thread-1 (tick):|Traceback (most recent call last):|  tick()|KeyError: 3|KeyError: 4, KeyError: 3, 5",
        "thread timer panicked at src/main.rs:7:9:|index out of bounds, 7:9: index out of bounds, 1"
    })
    void quotesTheErrorAndItsLine(String lines, String error, int number, @TempDir Path directory) throws IOException {
        Path log = Files.writeString(directory.resolve("output.log"), lines.replace('|', '\n'));

        assertThat(FirstException.in("n0", log).orElseThrow()).endsWith(error + " (" + log + ":" + number + ")");
    }
}
