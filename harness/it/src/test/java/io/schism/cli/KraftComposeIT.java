package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.StandInImages;
import io.schism.kraft.internal.release.KafkaRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests and tunes Kafka from Compose files that have no hint for Schism, in a stand-in for {@code apache/kafka}. */
@Timeout(600)
class KraftComposeIT {
    private static final String COMBINED = "--compose=src/test/compose/kafka-combined.yaml";

    @TempDir
    Path directory;

    @BeforeEach
    void requireCompose() throws IOException {
        StandInImages.requireCompose();
    }

    @Test
    void testsControllersWithTheReleaseOfTheirImage() throws Exception {
        ForkedJvm.Result result = run(
                Map.of("KAFKA_IMAGE", image("3.9.2")),
                "test",
                "--compose=../../examples/compose/kafka.yaml",
                "--faults=kill@leader",
                "--baseline="
                        + Files.writeString(
                                directory.resolve("baseline.yaml"),
                                "- {id: kraft-unsynced-recovery, reason: a restart may expose it}"),
                "--time-limit=15s",
                "--protocol=enforce");

        assertThat(result.output())
                .contains(
                        "n1 is controller-a:9093, n2 is controller-b:9093, n3 is controller-c:9093",
                        "broker is another service")
                .doesNotContain("not available");
        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(directory.resolve("set/latest/run.json")).content().contains("\"version\" : \"3.9.2\"");
    }

    @Test
    void upgradesAndRollsBackControllers() throws Exception {
        ForkedJvm.Result result = run(
                Map.of("KAFKA_IMAGE", image("4.2.2")),
                "test",
                "--compose=../../examples/compose/kafka.yaml",
                "--set=upgrade-to=" + image(KafkaRelease.NEWEST),
                "--rate=20",
                "--protocol=enforce",
                UpgradePlan.option(directory));

        assertThat(result.exit()).as(result.output()).isZero();
        UpgradePlan.assertUpgradedAndRolledBack(directory.resolve("latest"), "4.2.2", KafkaRelease.NEWEST);
    }

    /** A pause of 4 s deposes the leader at the file's fetch timeout of 1.5 s, but not at 7 s. */
    @Test
    void tunesFromTheTimeoutsInTheFile() throws Exception {
        ForkedJvm.Result result = run(
                Map.of("KAFKA_IMAGE", image(KafkaRelease.NEWEST)),
                "tune",
                COMBINED,
                "--try=7s",
                "--pause=4s",
                "--leader-fault=partition",
                "--budget=1s");

        assertThat(result.output())
                .contains("UNKNOWN  The current setting fails", "Too few failovers were measured (1)")
                .containsPattern("1.5 s \\(current\\) +invalid +1 .* 1 of 1")
                .containsPattern("7 s +unknown +1 .* 0 of 1")
                .contains("Run again with --budget ")
                .doesNotContain("KAFKA_CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS");
        assertThat(result.exit()).isEqualTo(2);
    }

    @Test
    void refusesTlsOnTheControllerListenerInOneLine() throws Exception {
        ForkedJvm.Result result = run(Map.of("KAFKA_IMAGE", "unused", "PROTOCOL", "SSL"), "test", COMBINED);

        assertThat(result.output())
                .contains("service a has SSL on its controller listener")
                .hasLineCount(1);
        assertThat(result.exit()).isEqualTo(64);
    }

    @Test
    void refusesQuorumWithVoterThatIsNoNode() throws Exception {
        ForkedJvm.Result result = run(
                Map.of("KAFKA_IMAGE", image(KafkaRelease.NEWEST)),
                "test",
                "--compose=src/test/compose/kafka-hidden-voter.yaml",
                "--compose-nodes=a:9093,b:9093");

        assertThat(result.output()).contains("the quorum has 3 voters, but only 2 are nodes");
        assertThat(result.exit()).as(result.output()).isEqualTo(64);
    }

    private static String image(String version) throws IOException {
        return StandInImages.ofKafka(
                KafkaRelease.select(Optional.of(version), line -> {}).directory());
    }

    private ForkedJvm.Result run(Map<String, String> variables, String... arguments) throws Exception {
        ProcessBuilder schism = ForkedJvm.processBuilder(variables, arguments);
        schism.command().addAll(List.of("--system=kraft", "--runs=" + directory));
        return ForkedJvm.Result.of(schism);
    }
}
