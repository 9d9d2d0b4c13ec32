package io.schism.nightly.internal.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.nightly.internal.process.ScriptedRuns;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Bisects against a script that stands in for Schism. The name of a binary decides what its runs find. */
@Timeout(300)
class BisectIT {
    private static final String BEHAVIOR = """
            case "$test" in
              */binary-bad*) anomaly=stale-read;;
              */binary-other*) anomaly=lease-expired-early;;
              */binary-broken*) echo "schism: no leader" >&2; exit 70;;
            esac
            """;

    @TempDir
    Path directory;

    private final List<String> progress = new ArrayList<>();

    private Replayer.Recording recording;

    @BeforeEach
    void storeRun() throws IOException {
        ScriptedRuns scripted = new ScriptedRuns(directory);
        recording = Replayer.open(
                scripted.run,
                new Replayer.Options(
                        Plugins.installed(), scripted.schism(BEHAVIOR), TestSpec.EMPTY, directory.resolve("runs")));
    }

    @Test
    void findsTheFirstVersionWithTheSameFailureAndResumes() throws IOException {
        Bisect.Result result = bisect("good", "other", "bad1", "bad2").run();

        assertThat(result.found()).as("%s", progress).isTrue();
        assertThat(result.lines())
                .anyMatch(line -> line.matches("The first bad version is .*-bad1 \\(9[5-9] % confidence\\)."));

        progress.clear();
        assertThat(bisect("good", "other", "bad1", "bad2").run()).isEqualTo(result);
        assertThat(progress).singleElement().asString().contains("reusing");
    }

    @Test
    void doesNotBlameAVersionWhosePredecessorCannotBeTested() throws IOException {
        Bisect.Result result = bisect("good", "broken", "bad").run();

        assertThat(result.found()).isFalse();
        assertThat(result.lines())
                .anyMatch(line -> line.matches("The first bad version is one of .*-broken, .*-bad .*"));
    }

    @Test
    void rejectsAMissingBinaryBeforeAnyRun() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> bisect(List.of("/no/such/etcd", "/no/other")))
                .withMessageStartingWith("--binaries (/no/such/etcd): ");
    }

    private Bisect bisect(String... names) throws IOException {
        List<String> binaries = new ArrayList<>();
        for (String name : names) {
            Path binary =
                    Files.writeString(directory.resolve("binary-" + name), "#!/bin/sh\necho etcd Version: 3.5.1\n");
            assertThat(binary.toFile().setExecutable(true)).isTrue();
            binaries.add(binary.toString());
        }
        return bisect(binaries);
    }

    private Bisect bisect(List<String> binaries) {

        return new Bisect(Plugins.installed(), recording, directory, binaries, Duration.ofHours(1), progress::add);
    }
}
