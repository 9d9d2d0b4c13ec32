package io.schism.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.StandInImages;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs one member of etcd on storage that loses its data, and on storage that keeps it. */
@Timeout(400)
class StorageIT {
    private static final String COMPOSE = """
            services:
              etcd:
                image: %s
                command: etcd --advertise-client-urls http://etcd:2379 --listen-client-urls http://0.0.0.0:2379 %s
                %s
            volumes:
              data:
              memory: {driver_opts: {type: tmpfs, device: tmpfs}}
            """;

    @TempDir
    Path directory;

    /** A confined run has no disk of Schism's, so the engine itself loses the data. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --data-dir /etcd   | tmpfs: [/etcd]           | power   | false | /etcd         | on tmpfs
            --data-dir /etcd/a | volumes: [memory:/etcd]  | kill    | true  | /etcd/a       | on tmpfs
            --name default     | volumes: [data:/etcd]    | replace | false | /default.etcd | only /etcd would last
            """)
    void composeFileThatLosesDataIsInvalid(
            String flag, String mounts, String fault, boolean confined, String data, String reason) throws Exception {
        assertLost(run(List.of(fault), "--compose=" + compose(flag, mounts), "--confine=" + confined), data, reason);
    }

    @Test
    void composeFileWithNamedVolumeIsValid() throws Exception {
        assertKept(
                run(List.of("power", "replace"), "--compose=" + compose("--data-dir /etcd", "volumes: [data:/etcd]")));
    }

    @Test
    void composeFileMeansTheSameWithFrom() throws Exception {
        Path file = compose("--name default", "volumes: [data:/etcd]");

        assertLost(run(List.of("replace"), "--from=" + file, "--nodes=1"), "/default.etcd", "on no volume");
    }

    @Test
    void emptyDirInMemorySurvivesRestart() throws Exception {
        assertKept(run(List.of("kill"), "--from=" + podInMemory(), "--binary=etcd", "--nodes=1"));
    }

    @Test
    void emptyDirInMemoryIsLostInPowerFailureAndInItsReplay() throws Exception {
        Requires.fuse();
        Path file = podInMemory();
        assertLost(run(List.of("power"), "--from=" + file, "--binary=etcd", "--nodes=1"), "/etcd", "pod's memory");
        Files.delete(file);

        ForkedJvm.Result replay = ForkedJvm.run(
                Map.of(),
                "replay",
                directory.resolve("latest").toRealPath().toString(),
                "--binary=etcd",
                "--runs=" + directory);

        assertLost(replay, "/etcd", "pod's memory");
    }

    private Path compose(String flag, String mounts) throws IOException {
        StandInImages.requireCompose();
        return Files.writeString(
                directory.resolve("compose.yaml"), COMPOSE.formatted(StandInImages.of("etcd"), flag, mounts));
    }

    private Path podInMemory() throws IOException {
        Requires.etcd();
        return Files.writeString(directory.resolve("pod.yaml"), """
                kind: Pod
                spec:
                  containers:
                  - {name: etcd, image: etcd, command: [etcd, --data-dir=/etcd], volumeMounts: [{name: a, mountPath: /etcd}]}
                  volumes: [{name: a, emptyDir: {medium: Memory}}]
                """);
    }

    /** No element of a set is ever overwritten, so the final read shows any loss. */
    private ForkedJvm.Result run(List<String> faults, String... options) throws Exception {
        StringBuilder plan = new StringBuilder("plan:\n");
        for (int i = 0; i < faults.size(); i++) {
            plan.append("- {at: %ds, fault: %s@all, hold: 1s}\n".formatted(2 + 6 * i, faults.get(i)));
        }
        Stream<String> common = Stream.of(
                "test",
                Files.writeString(directory.resolve("test.yaml"), plan).toString(),
                "--system=etcd",
                "--workload=set",
                "--rate=50",
                "--time-limit=" + (2 + 6 * faults.size()) + "s",
                "--seed=1",
                "--runs=" + directory);
        return ForkedJvm.run(Map.of(), Stream.concat(common, Stream.of(options)).toArray(String[]::new));
    }

    private void assertLost(ForkedJvm.Result result, String data, String reason) {
        String loss = "The data directory " + data + " of n1 was lost";
        assertThat(result.output().replaceAll("\\s+", " ")).contains(loss, reason, "To keep it, mount");
        assertThat(directory.resolve("latest/verdict.json")).content(UTF_8).contains(loss, "data-not-kept");
        assertThat(directory.resolve("latest/report.html")).content(UTF_8).contains(loss);
        assertThat(result.exit()).as(result.output()).isEqualTo(1);
    }

    private void assertKept(ForkedJvm.Result result) {
        assertThat(result.output()).doesNotContain("data directory");
        assertThat(result.exit()).as(result.output()).isZero();
    }
}
