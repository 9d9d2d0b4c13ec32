package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.file.ResourceText;
import io.schism.checkers.Verdict;
import io.schism.core.spi.run.Replayer.Finding;
import io.schism.core.spi.run.Replayer.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the format of {@code trials.jsonl}. */
class TrialRunnerTest {
    /** A line that commit 71903c3a1 wrote. */
    private static final String UNVERSIONED = ResourceText.read(TrialRunnerTest.class, "trials.jsonl");

    private static final String KEY = "2f3fb400-d114-36f0-b604-745d7a942b8d";

    @TempDir
    Path directory;

    private record Passing() implements Replayer.Recording {
        @Override
        public String system() {
            return "etcd";
        }

        @Override
        public Trial play(Optional<String> binary) {
            return new Trial(
                    Finding.PASSED,
                    Verdict.VALID,
                    "fine",
                    Optional.empty(),
                    Optional.of(Path.of("run")),
                    List.of(),
                    Map.of());
        }

        @Override
        public void stop() {}
    }

    @Test
    void continuesAnUnversionedLogAfterATornLine() throws IOException {
        Files.writeString(log(), UNVERSIONED + "{\"formatVersion\":1,\"ke");
        assertThat(series().last().details()).containsEntry("id", "etcd-serializable-reads");

        assertThat(series().playOnce()).isTrue();

        assertThat(series().trials()).extracting(Trial::finding).containsExactly(Finding.FAILED, Finding.PASSED);
        assertThat(Files.readString(log())).isEqualTo(UNVERSIONED + """
                {"formatVersion":1,"key":"%s","finding":"passed","verdict":"valid","reason":"fine","divergence":"",\
                "directory":"run","details":{}}
                """.formatted(KEY));
    }

    @Test
    void refusesALogThatItCouldMisread() throws IOException {
        Files.writeString(log(), UNVERSIONED.replace("\"key\"", "\"id\""));
        assertThatThrownBy(this::series).hasMessageStartingWith(log() + " lacks the key \"key\"");

        Files.writeString(log(), "{\"formatVersion\":99}\n");
        assertThatThrownBy(this::series).hasMessageStartingWith(log() + " has format version 99");
    }

    private Path log() {
        return directory.resolve("trials.jsonl");
    }

    private TrialSeries<Trial> series() {
        return new TrialRunner(line -> {}, Optional.empty(), Optional.of(log()))
                .series(KEY, "trial", new Passing(), Optional.empty());
    }
}
