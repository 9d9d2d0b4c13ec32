package io.schism.learn.internal.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.cli.spi.console.ExitCode;
import io.schism.learn.internal.lessons.Lesson;
import io.schism.learn.internal.lessons.LessonCatalog;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LearnCommandTest {
    @ParameterizedTest
    @CsvSource({"en, index.html", "zh_CN.UTF-8, index.zh.html"})
    void exportsEveryLesson(String language, String index, @TempDir Path site) {
        CommandRun run = CommandRun.of("learn", "--lang", language, "--export", site.toString());

        assertThat(run.exit()).as(run.err()).isZero();
        assertThat(run.out()).contains("Open " + site.resolve(index));
        for (Lesson lesson : LessonCatalog.builtIn().all()) {
            String page = index.replace("index", Integer.toString(lesson.number()));
            assertThat(site.resolve(page)).isNotEmptyFile();
            assertThat(site.resolve(index)).content(UTF_8).contains('"' + page + '"');
        }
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
}
