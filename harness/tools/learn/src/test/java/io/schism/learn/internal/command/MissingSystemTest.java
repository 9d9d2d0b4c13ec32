package io.schism.learn.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.process.Subprocess;
import io.schism.cli.CommandRun;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Runs without any system. */
class MissingSystemTest {
    @Test
    void refusesALessonBeforeItsFirstQuestion() throws IOException {
        Subprocess.Result result = CommandRun.withoutSystems("learn", "1", "--lang", "en");

        assertThat(result.exitCode()).isEqualTo(70);
        assertThat(result.output()).hasLineCount(1).startsWith("schism: Lesson 1 needs the system ratis, which is not");
    }

    @Test
    void marksTheLessonsInTheList() throws IOException {
        Subprocess.Result result = CommandRun.withoutSystems("learn", "--lang", "en");

        assertThat(result.exitCode()).isZero();
        assertThat(result.output().lines().filter(line -> line.matches(" +1 .*")))
                .hasSize(1)
                .allMatch(line -> line.contains("needs ratis, which is not installed"));
    }
}
