package io.schism.results.spi.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.results.spi.logs.MergedLog.Moment;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.logtext.LogLine;
import io.schism.results.spi.logtext.LogLine.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergedLogTest {
    private static final Instant ORIGIN = Instant.parse("2026-12-17T20:00:00Z");
    private static final long SECOND = 1_000_000_000;

    @TempDir
    Path run;

    private record Entry(long millis, int file, Level level, long line, long omitted, long skewMillis, String text) {}

    @Test
    void mergesNodesByTimestamp() throws IOException {
        append("n1", line(-500, "starting") + line(2000, "third"));
        append("n2", line(1000, "second"));

        MergedLog log = read(LogFormat.TEXT, 0, 10_000);

        assertThat(entries(log))
                .containsExactly(
                        new Entry(-500, 0, Level.INFO, 1, 0, 0, "starting"),
                        new Entry(1000, 1, Level.INFO, 1, 0, 0, "second"),
                        new Entry(2000, 0, Level.INFO, 2, 0, 0, "third"));
        assertThat(log.extent()).isEmpty();
    }

    @Test
    void placesLinesFromASkewedClockWhereTheLogGrew() throws IOException {
        appendBetween("n1", 990, 1015, line(1000, "before the fault"));
        appendBetween("n1", 2000, 2025, line(2000 - 40_000, "behind") + line(2010 - 40_000, "still behind"));
        appendBetween("n1", 3000, 3025, line(3025 + 90_000, "ahead"));
        appendBetween("n1", 4000, 4025, line(4005, "healed"));
        append("n2", line(1500, "other node"));

        assertThat(entries(read(LogFormat.TEXT, 0, 10_000)))
                .extracting(entry -> entry.millis() + " " + entry.skewMillis() + " " + entry.text())
                .containsExactly(
                        "1000 0 before the fault",
                        "1500 0 other node",
                        "2000 -40000 behind",
                        "2010 -40000 still behind",
                        "3025 90000 ahead",
                        "4005 0 healed");
    }

    @Test
    void placesLinesWithoutTimestampsOnlyIfTheirTimesWereRecorded() throws IOException {
        appendBetween("n1", 1000, 1025, "hello\n");
        Files.writeString(run.resolve("nodes/n1/output.log.times"), "99 17975", StandardOpenOption.APPEND);
        append("n2", "untimed\n");

        MergedLog log = read(LogFormat.TEXT, 0, 10_000);

        assertThat(entries(log)).containsExactly(new Entry(1025, 0, Level.INFO, 1, 0, 0, "hello"));
        assertThat(log.extent()).isEqualTo("This page holds 1 of 2 lines. None is from nodes/n2/output.log.");
    }

    @Test
    void joinsStackTracesButNotPanics() throws IOException {
        append("n1", line(0, "failed") + "java.io.IOException: x\n\tat A.b(A.java:1)\npanic: boom\n\ngoroutine 1:");

        assertThat(entries(read(LogFormat.TEXT, 0, 10_000)))
                .containsExactly(
                        new Entry(0, 0, Level.INFO, 1, 0, 0, "failed\njava.io.IOException: x\n\tat A.b(A.java:1)"),
                        new Entry(0, 0, Level.ERROR, 4, 0, 0, "panic: boom\n\ngoroutine 1:"));
    }

    @Test
    void replacesMemberIdsWithNodeNames() throws IOException {
        append("n1", line(0, "I am 1a2b3c") + line(2, "4d5e6f voted for 1a2b3c, hash 1a2b3c99"));
        append("n2", line(1, "I am 4d5e6f"));
        LogFormat format = new LogFormat() {
            @Override
            public Optional<String> localMemberId(String line) {
                return Optional.of(line).filter(text -> text.contains("I am ")).map(text -> text.split("I am ")[1]);
            }
        };

        assertThat(entries(read(format, 0, 10_000)))
                .extracting(Entry::text)
                .containsExactly("I am n1", "I am n2", "n2 voted for n1, hash 1a2b3c99");
    }

    @Test
    void keepsAWindowAroundTheMomentAndCountsWhatItOmits() throws IOException {
        StringBuilder noisy = new StringBuilder();
        for (int i = 0; i < 5_000; i++) {
            noisy.append(line(i * 10L, "<noise> " + i));
        }
        append("n1", noisy.toString());
        append("n2", line(1_000, "quiet"));

        MergedLog log = read(LogFormat.TEXT, 30 * SECOND, 20_000);

        assertThat(Json.line(log.json().entries()).replace("<", "\\u003c")).hasSizeLessThan(20_000);
        assertThat(entries(log).get(0).text()).isEqualTo("quiet");
        List<Entry> window = entries(log).subList(1, entries(log).size());
        assertThat(window).hasSizeGreaterThan(200);
        assertThat(window.get(window.size() / 2).millis()).isBetween(29_990L, 30_010L);
        assertThat(window.get(0).omitted()).isEqualTo(window.get(0).line() - 1);
        assertThat(window.subList(1, window.size())).allMatch(entry -> entry.omitted() == 0);
        assertThat(log.extent()).isEqualTo("This page holds " + (window.size() + 1) + " of 5,001 lines.");
    }

    @Test
    void truncatesALineWithoutEnd() throws IOException {
        append("n1", line(0, "x".repeat(1_000_000)) + line(1, "next"));

        assertThat(entries(read(LogFormat.TEXT, 0, 10_000)))
                .extracting(entry -> entry.text().length())
                .containsExactly(2_000, 4);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-17T21:00:00.250+01:00 [main] WARN a.B - slow | WARN  | [main] a.B - slow
            2026-12-17 20:00:00,250Z [ERROR] broken              | ERROR | broken
            time=2026-12-17T20:00:00.250Z level=debug msg=x      | DEBUG | time=2026-12-17T20:00:00.250Z level=debug msg=x
            ERRO[2026-12-17T20:00:00.250Z] x                     | ERROR | [2026-12-17T20:00:00.250Z] x
            2026/12/17 20:00:00.250Z no error here               | INFO  | no error here
            """)
    void parsesCommonTextFormats(String text, Level level, String message) {
        assertThat(LogLine.ofText(text)).isEqualTo(new LogLine(Optional.of(ORIGIN.plusMillis(250)), level, message));
    }

    private static String line(long millis, String message) {
        return ORIGIN.plusMillis(millis) + " INFO " + message + "\n";
    }

    private Path append(String node, String text) throws IOException {
        Path log = Files.createDirectories(run.resolve("nodes").resolve(node)).resolve("output.log");
        return Files.writeString(log, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private void appendBetween(String node, long fromMillis, long toMillis, String text) throws IOException {
        Path log = append(node, text);
        try (LogTimes times = LogTimes.appendingTo(log)) {
            times.grew(Files.size(log), ORIGIN.plusMillis(fromMillis), ORIGIN.plusMillis(toMillis));
        }
    }

    private MergedLog read(LogFormat format, long moment, long maxBytes) {
        return MergedLog.read(run, ORIGIN, format, List.of(new Moment(moment, 1)), maxBytes);
    }

    private static List<Entry> entries(MergedLog log) {
        return log.json().entries().stream()
                .map(row -> (List<?>) row)
                .map(row -> new Entry(
                        (long) row.get(0) / 1000,
                        (int) row.get(1),
                        Level.values()[(int) row.get(2)],
                        (long) row.get(3),
                        (long) row.get(4),
                        (long) row.get(5) / 1000,
                        (String) row.get(6)))
                .toList();
    }
}
