package io.schism.results.spi.logtext;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFileTest {
    private final List<String> lines = new ArrayList<>();

    @Test
    void countsTheBytesOfTruncatedAndUnfinishedLines(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("output.log"), "µs\r\n\ntruncated\nend");

        LogFile.forEachLine(file, 5, (line, number, end) -> lines.add(number + ":" + line + ":" + end));

        assertThat(lines).containsExactly("1:µs:5", "2::6", "3:trunc:16", "4:end:19");
    }

    @Test
    void holdsBackALineUntilAPollCompletesIt(@TempDir Path directory) throws IOException {
        LogFile log = LogFile.following(Files.writeString(directory.resolve("output.log"), "5 µs\nunfinished"));

        log.poll(3, lines::add);
        assertThat(lines).isEmpty();

        log.poll(100, lines::add);
        log.poll(100, lines::add);
        assertThat(lines).containsExactly("5 µs");
    }
}
