package io.schism.nightly.internal.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.store.RunStore;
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
    private static final String FAKE_SCHISM = """
            for last; do :; done
            case "$*" in
              */binary-bad*) verdict=invalid checker=replay;;
              */binary-other*) verdict=invalid checker=lease;;
              */binary-broken*) echo "schism: no leader" >&2; exit 70;;
              *) verdict=valid checker=replay;;
            esac
            run="$last/store/$$"; mkdir -p "$run"; echo '{}' > "$run/run.json"
            printf '{"verdict": "%s", "checkers": [{"checker": "%s", "verdict": "%s"}]}' $verdict $checker $verdict > "$run/verdict.json"
            printf '{"verdict": "%s", "directory": "%s"}' $verdict "$run"
            """;

    @TempDir
    Path directory;

    private final List<String> progress = new ArrayList<>();

    @BeforeEach
    void createInvalidRun() throws IOException {
        Files.writeString(directory.resolve("run.json"), """
                {"system": "etcd", "started": "2026-12-17T20:00:00Z", "configuration": {"system": "etcd", "nodes": 3}}
                """);
        Files.writeString(directory.resolve("verdict.json"), """
                {"verdict": "invalid", "checkers": [{"checker": "replay", "verdict": "invalid"}]}
                """);
        Files.writeString(directory.resolve("faults.jsonl"), """
                {"event":"planned","id":1,"at":"1s","hold":"4s","fault":"kill","variant":"one","seed":1,"parameters":{}}
                """);
        Files.writeString(directory.resolve("schism"), FAKE_SCHISM);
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
        List<String> schism = List.of("sh", directory.resolve("schism").toString());
        return new Bisect(
                Plugins.installed(), schism, RunStore.open(directory), binaries, Duration.ofHours(1), progress::add);
    }
}
