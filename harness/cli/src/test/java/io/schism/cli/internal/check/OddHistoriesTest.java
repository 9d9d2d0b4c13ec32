package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.InputLimit;
import io.schism.cli.CommandRun;
import io.schism.cli.spi.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code schism check} on histories with unusual text, sizes and timing. */
class OddHistoriesTest {
    @TempDir
    Path directory;

    static Stream<Named<String>> texts() {
        return Stream.of(
                Named.of("one long word", "x".repeat(100_000)),
                Named.of("many words", "x ::y ".repeat(20_000)),
                Named.of("line breaks", "a\n::error::b\r::error::c\u2028d\u2029e\u0085f\013g\f"),
                Named.of("commands", "\033[2J\u009b31m ##[error]a ###vso[task.complete]"),
                Named.of("broken characters", "\ud83d \ude00\ud83d\0\uffff"));
    }

    @ParameterizedTest
    @MethodSource("texts")
    void printsAStaleReadOnOneShortLineAndKeepsItsValueInJson(String text) throws IOException {
        Path page = directory.resolve("report.html");
        String history = staleRead(text, text + "2").toString();

        CommandRun run = CommandRun.of("check", history, "--model", "register", "--report", page.toString());
        CommandRun json = CommandRun.of("check", history, "--model", "register", "--json");

        assertThat(run.exit()).as(run.err()).isEqualTo(ExitCode.INVALID.number());
        assertThat(run.out().split("\\R"))
                .hasSize(3)
                .allSatisfy(line -> assertThat(line)
                        .hasSizeLessThan(700)
                        .doesNotContainPattern("^\\s*::|##(vso)?\\[|[\\p{Cc}\\p{Cs}]"));
        assertThat(run.out()).contains("Stale read", "[nonlinearizable]");
        assertThat(Files.readString(page)).contains("Stale read");
        assertThat(Json.mapper().readTree(json.out()).at("/evidence/0/message").asString())
                .startsWith("Stale read");
        assertThat(Json.mapper().readTree(json.out()).findValuesAsString("value"))
                .contains(text);
    }

    @Test
    void acceptsAHoldThatAnEarlierReleaseEndsAfterItsTimeout() throws IOException {
        List<String> calls = List.of(
                "0 acquire ok", "0 release info", "0 release ok", "0 acquire ok", "1 acquire ok", "0 release fail");
        Path history = Files.write(
                directory.resolve("history.txt"),
                calls.stream()
                        .map(call -> call.split(" "))
                        .flatMap(call -> Stream.of("invoke", call[2])
                                .map(type -> "%s\t:%s\t:%s\tnil".formatted(call[0], type, call[1])))
                        .toList());

        for (String model : List.of("mutex", "lock")) {
            CommandRun run = CommandRun.of("check", history.toString(), "--model", model);
            assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(ExitCode.VALID.number());
        }
    }

    @Test
    void locatesAJsonValueThatExceedsALimit() throws IOException {
        String start = "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\n  \"value\":[1,";
        Path history = Files.writeString(
                directory.resolve("history.jsonl"), start + "7".repeat(InputLimit.NUMBER_LENGTH.value() + 1) + "]}\n");

        assertThat(CommandRun.of("check", history.toString(), "--model", "register")
                        .err())
                .contains("history.jsonl:2:14: a number exceeds the limit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"%s\"", "\"\\n%s\"", "%s"})
    void refusesAValueJustOverTheLimit(String form) throws IOException {
        int length = InputLimit.STRING_LENGTH.value() + (form.contains("\\") ? 0 : 1);

        assertThat(errorOfText("0\t:invoke\t:write\t" + form.formatted("x".repeat(length))))
                .contains("a value exceeds the limit");
    }

    @Test
    void refusesALineJustOverTheLimit() throws IOException {
        String operation = "0\t:invoke\t:write\t1";

        assertThat(errorOfText(operation + " ".repeat(InputLimit.LINE_LENGTH.value() + 1 - operation.length())))
                .contains("the line exceeds the limit");
    }

    private String errorOfText(String line) throws IOException {
        Path history = Files.write(directory.resolve("history.txt"), List.of(line));
        return CommandRun.of("check", history.toString(), "--model", "register").err();
    }

    private Path staleRead(String stale, String current) throws IOException {
        record Line(int process, String type, String f, String value) {}
        Line[] lines = {
            new Line(0, "invoke", "write", stale), new Line(0, "ok", "write", stale),
            new Line(0, "invoke", "write", current), new Line(0, "ok", "write", current),
            new Line(0, "invoke", "read", null), new Line(0, "ok", "read", stale)
        };
        return Files.write(
                directory.resolve("history.jsonl"),
                Arrays.stream(lines).map(Json::line).toList());
    }
}
