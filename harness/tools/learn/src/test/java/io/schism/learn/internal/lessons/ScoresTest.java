package io.schism.learn.internal.lessons;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScoresTest {
    private static final Lesson LESSON = LessonCatalog.builtIn().all().get(0);

    @TempDir
    Path home;

    @Test
    void keepsTheBestScore() {
        Scores.of(Map.of(), home).add(LESSON, 2);
        Scores.of(Map.of(), home).add(LESSON, 1);

        assertThat(Scores.of(Map.of(), home).of(LESSON)).hasValue(2);
        assertThat(home.resolve(".schism/learn.json")).exists();
    }

    @Test
    void prefersXdgStateHome() {
        Scores.of(Map.of("XDG_STATE_HOME", home.resolve("state").toString()), home)
                .add(LESSON, 1);

        assertThat(home.resolve("state/schism/learn.json")).exists();
        assertThat(home.resolve(".schism")).doesNotExist();
    }

    @Test
    void resetLeavesNoFiles() {
        Scores scores = Scores.of(Map.of(), home);
        scores.add(LESSON, 2);

        scores.reset();

        assertThat(scores.of(LESSON)).isEmpty();
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void treatsCorruptFileAsEmpty() throws IOException {
        Files.writeString(Files.createDirectories(home.resolve(".schism")).resolve("learn.json"), "{\"3\":");

        assertThat(Scores.of(Map.of(), home).of(LESSON)).isEmpty();
    }
}
