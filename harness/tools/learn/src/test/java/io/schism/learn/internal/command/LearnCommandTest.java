package io.schism.learn.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.cli.spi.console.ExitCode;
import io.schism.learn.internal.lessons.Lesson;
import io.schism.learn.internal.lessons.LessonCatalog;
import io.schism.results.spi.report.CommandLine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LearnCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"en", "zh", "zh_CN.UTF-8"})
    void listsEveryLesson(String language) {
        CommandRun run = CommandRun.of("learn", "--lang", language);

        assertThat(run.exit()).isZero();
        assertThat(LessonCatalog.builtIn().all().stream().map(Lesson::number))
                .allSatisfy(number -> assertThat(run.out()).containsPattern("(?m)^ +" + number + "  \\S"));
        assertThat(run.out().lines()).allMatch(line -> Wrapping.columns(line) <= 100);
    }

    @ParameterizedTest
    @CsvSource({"99, there is no lesson 99; choose one of", "three, Invalid value"})
    void rejectsUnknownLesson(String number, String reason) {
        CommandRun run = CommandRun.of("learn", number);

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains(reason).hasLineCount(1);
    }

    @Test
    void rejectsUnsupportedLanguage() {
        CommandRun run = CommandRun.of("learn", "--lang", "tlh");

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains("tlh", "en, zh").hasLineCount(1);
    }

    @Test
    void neverWrapsInsideCommand() {
        String text = "Run ./schism clean --hosts a,b or ./schism bugs stale-read to see";

        assertThat(Wrapping.wrapped(text, 6).lines())
                .containsExactly("Run", "./schism clean --hosts a,b", "or", "./schism bugs stale-read", "to see");
        assertThat(CommandLine.unbreakableParts(text))
                .containsExactly("Run", "./schism clean --hosts a,b", "or", "./schism bugs stale-read", "to", "see");
    }

    @Test
    void neverSeparatesNumberFromUnit() {
        String text = "at 14.506 s, (340 µs) 4 min 7 s 10 % 64 MiB 3 seeds";
        String[] parts = {"at", "14.506 s,", "(340 µs)", "4 min", "7 s", "10 %", "64 MiB", "3", "seeds"};

        assertThat(Wrapping.wrapped(text, 1).lines()).containsExactly(parts);
        assertThat(CommandLine.unbreakableParts(text)).containsExactly(parts);
    }

    @Test
    void breaksLinesBetweenWordsAndBetweenIdeographs() {
        assertThat(Wrapping.wrapped("  a  one two three", 12)).isEqualTo("  a  one two\n     three");
        assertThat(Wrapping.wrapped("旧的 leader 不知道，所以回答了", 20)).isEqualTo("旧的 leader 不知道，\n所以回答了");
        assertThat(Wrapping.wrapped("一二三四五，六", 10)).isEqualTo("一二三四\n五，六");
    }
}
