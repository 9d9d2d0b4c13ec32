package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.process.Subprocess;
import io.schism.docker.StandInImages;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.nemesis.spi.upgrade.Rollout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Upgrades and rolls back local processes, and containers whose adapter knows nothing of upgrades. */
@Timeout(400)
class UpgradeIT {
    @TempDir
    Path directory;

    @Test
    void findsVersionThatCannotReadTheOldSnapshot() throws Exception {
        String image = image("exits", "FORMATS=v2");

        ForkedJvm.Result result = snapshots(image);

        assertFailedAtFirstMember(result, image);
    }

    @Test
    void findsVersionThatKeepsRunningWithoutItsSnapshot() throws Exception {
        String image = image("retries", "FORMATS=v2 RETRY=1");

        ForkedJvm.Result result = snapshots(image, "--ready-timeout=30s");

        assertFailedAtFirstMember(result, image);
        assertThat(result.output()).contains("did not serve for");
    }

    @Test
    void passesVersionThatReadsTheOldSnapshot() throws Exception {
        String image = image("compatible", "FORMATS=v1,v2");

        ForkedJvm.Result result = snapshots(image);

        assertThat(result.exit()).as(result.output()).isZero();
        UpgradePlan.assertUpgradedAndRolledBack(directory.resolve("latest"), javaImage(), image);
    }

    @Test
    void refusesAnotherTagOfTheImageUnderTest() throws Exception {
        String image = "schism/stand-in/snapshots:same";
        Subprocess.Result tagged = Subprocess.run(Duration.ofMinutes(1), "docker", "tag", javaImage(), image);
        assertThat(tagged.exitCode()).as(tagged.output()).isZero();

        ForkedJvm.Result result = snapshots(image);

        assertThat(result.output().replaceAll("\\s+", " ")).contains("which is the same image as");
        assertThat(result.exit()).isEqualTo(64);
    }

    @Test
    void takesTheDefaultTargetForNoImage() throws Exception {
        String image = StandInImages.of(NeedsEtcd.program("3.6"));

        ForkedJvm.Result result = run(
                Map.of(),
                "--system=etcd",
                "--env=docker",
                "--image=" + image,
                "--set=upgrade-to=newest",
                "--faults=upgrade");

        assertThat(result.output().replaceAll("\\s+", " ")).contains("no other image is named");
        assertThat(result.exit()).isEqualTo(64);
    }

    @ParameterizedTest
    @CsvSource({"3.5, 3.6", "3.6, 3.7"})
    void upgradesLocalEtcdUnderFaultsAtItsSteps(String from, String to) throws Exception {
        ForkedJvm.Result result = run(
                Map.of(),
                "--system=etcd",
                "--nodes=3",
                "--binary=" + NeedsEtcd.program(from),
                "--set=upgrade-to=" + NeedsEtcd.program(to),
                UpgradePlan.option(
                        directory,
                        "{fault: partition@leader, hold: 2s, on: {event: upgrade, step: serving}}",
                        "{fault: kill@one, hold: 1s, parameters: {nodes: event},"
                                + " on: {event: upgrade, step: started, change: rollback, count: 2}}"));

        assertThat(result.output()).contains("4 injected, 4 verified, 4 healed");
        assertThat(result.exit()).as(result.output()).isZero();
        UpgradePlan.assertUpgradedAndRolledBack(directory.resolve("latest"), from, to);
    }

    @Test
    void refusesReleaseThatRejectsAFlagOfTheTest() throws Exception {
        ForkedJvm.Result result = run(
                Map.of(),
                "--system=etcd",
                "--binary=" + NeedsEtcd.program("3.5"),
                "--set=upgrade-to=" + NeedsEtcd.program("3.6"),
                "--set=etcd.enable-v2=true",
                "--faults=upgrade");

        assertThat(result.output()).contains("rejects --enable-v2", "add --set omit-flags=enable-v2");
        assertThat(result.exit()).isEqualTo(64);
    }

    @Test
    void upgradesLocalKafka() throws Exception {
        ForkedJvm.Result result = run(
                Map.of(), "--system=kraft", "--binary=4.2.2", "--set=upgrade-to=4.4.0", UpgradePlan.option(directory));

        assertThat(result.exit()).as(result.output()).isZero();
        UpgradePlan.assertUpgradedAndRolledBack(directory.resolve("latest"), "4.2.2", "4.4.0");
        assertThat(directory.resolve("latest/nodes/n1"))
                .isDirectoryContaining(log -> contains(log, "Kafka version: 4.4.0"));
    }

    @ParameterizedTest
    @CsvSource({"kraft, add --set upgrade-to=VERSION", "ratis, use --compose or --image"})
    void saysWhatAnUpgradeLacks(String system, String hint) throws Exception {
        ForkedJvm.Result result = run(Map.of(), "--system=" + system, "--faults=upgrade");

        assertThat(result.output()).contains(hint).doesNotContain("another --env");
        assertThat(result.exit()).isEqualTo(64);
    }

    private void assertFailedAtFirstMember(ForkedJvm.Result result, String image) throws IOException {
        assertThat(result.exit()).as(result.output()).isEqualTo(1);
        assertThat(UpgradePlan.rollouts(directory.resolve("latest")))
                .singleElement()
                .satisfies(rollout -> {
                    assertThat(rollout.outcome()).isEqualTo(Rollout.Outcome.FAILED);
                    assertThat(rollout.members()).hasSize(1);
                    assertThat(result.output().replaceAll("\\s+", " "))
                            .contains(rollout.members().getFirst().node() + " had been changed to " + image)
                            .contains("cannot read a snapshot in format v1");
                });
    }

    private static boolean contains(Path file, String text) {
        try {
            return Files.isRegularFile(file) && Files.readString(file).contains(text);
        } catch (IOException e) {
            return false;
        }
    }

    private static String javaImage() throws IOException {
        StandInImages.requireCompose();
        return StandInImages.of(System.getProperty("java.home") + "/bin/java");
    }

    /** Builds a later version of {@link SnapshotNode}. */
    private String image(String tag, String variables) throws IOException {
        String image = "schism/stand-in/snapshots:" + tag;
        Path context = Files.createDirectory(directory.resolve("image"));
        Files.writeString(context.resolve("Dockerfile"), "FROM " + javaImage() + "\nENV " + variables + "\n");
        Subprocess.Result built =
                Subprocess.run(Duration.ofMinutes(2), "docker", "build", "-t", image, context.toString());
        assertThat(built.exitCode()).as(built.output()).isZero();
        return image;
    }

    private ForkedJvm.Result snapshots(String target, String... options) throws Exception {
        List<String> common = List.of(
                "--compose=src/test/compose/snapshots.yaml",
                "--client=src/test/compose/mirrors/client.py",
                "--workload=set",
                "--concurrency=1n",
                "--set=upgrade-to=" + target,
                UpgradePlan.option(directory));
        return run(
                Map.of("JAVA_IMAGE", javaImage()),
                Stream.concat(common.stream(), Stream.of(options)).toArray(String[]::new));
    }

    private ForkedJvm.Result run(Map<String, String> variables, String... options) throws Exception {
        ProcessBuilder schism =
                ForkedJvm.processBuilder(variables, "test", "--rate=20", "--seed=1", "--runs=" + directory);
        schism.command().addAll(List.of(options));
        return ForkedJvm.Result.of(schism);
    }
}
