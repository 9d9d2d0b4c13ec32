package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the guide's example of pre-vote (KIP-996), which Kafka has from 4.0 on. */
@Timeout(600)
class KraftPreVoteIT {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"3.9.2, true", "4.4.0, false"})
    void returningFollowerDeposesLeaderOnlyWithoutPreVote(String release, boolean deposes) throws Exception {
        ForkedJvm.Result result = ForkedJvm.run(
                Map.of(), "test", "../../examples/kafka-pre-vote.yaml", "--binary=" + release, "--runs=" + directory);

        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(Files.readAllLines(directory.resolve("set/latest/roles.jsonl")))
                .filteredOn(change -> change.contains("\"leader\""))
                .isNotEmpty()
                .matches(leaders -> (leaders.size() > 1) == deposes, deposes ? "an election" : "no election");
    }
}
