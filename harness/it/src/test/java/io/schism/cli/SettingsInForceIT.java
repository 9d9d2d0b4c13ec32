package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.etcd.internal.NeedsEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a run with {@code --from} asks the servers' logs whether the file's settings were in force. */
class SettingsInForceIT {

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"3.5", "3.6", "3.7"})
    void isValidIfTheServerLogsTheSettingsOfTheFile(String version) throws Exception {
        ForkedJvm.Result run = test(NeedsEtcd.program(version));

        assertThat(run.exit()).as(run.output()).isZero();
        assertThat(run.output()).containsPattern("[6-9] settings compared with the servers' logs");
    }

    @Test
    void isUnknownIfTheProgramOverridesASetting() throws Exception {
        Path wrapper = Files.writeString(directory.resolve("etcd"), """
                #!/bin/sh
                case "$*" in *--data-dir*) set -- "$@" --max-wals=9;; esac
                exec %s "$@"
                """.formatted(NeedsEtcd.program("3.7")));
        assertThat(wrapper.toFile().setExecutable(true)).isTrue();

        ForkedJvm.Result run = test(wrapper.toString());

        assertThat(run.exit()).as(run.output()).isEqualTo(2);
        assertThat(run.output().replaceAll("\\s+", " ")).contains("n1 ran with max-wals=9 instead of 3");
    }

    private ForkedJvm.Result test(String program) throws IOException, InterruptedException {
        Path file = Files.writeString(directory.resolve("etcd.env"), """
                ETCD_NAME=a
                ETCD_ELECTION_TIMEOUT=1200
                ETCD_AUTO_COMPACTION_RETENTION=8
                ETCD_INITIAL_ELECTION_TICK_ADVANCE=F
                ETCD_MAX_WALS=3
                """);
        List<String> arguments =
                new ArrayList<>(List.of("test --nodes 1 --time-limit 2s --rate 50 --faults none".split(" ")));
        arguments.addAll(List.of("--from", "" + file, "--binary", program, "--runs", "" + directory.resolve("runs")));
        return ForkedJvm.run(Map.of(), arguments.toArray(String[]::new));
    }
}
