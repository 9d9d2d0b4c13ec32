package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.spi.replica.ReplicaConsistency;
import io.schism.results.RoleChange.Role;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which outages of Kafka's controllers are attributed to {@code kraft-idle-leader}. */
final class IdleLeaderTest extends RecognitionFixture {
    private static final String NO_WRITE = "no-progress (no write was served)";

    @BeforeEach
    void leaderRespondsOnlyToReads() {
        checker = new ReplicaConsistency(List.of());
        roles.add(role("n2", 23, Role.FOLLOWER, 3));
        timeOut(25, 27, "add", 1L);
        call("a", 3, 28, "read", null, List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "release, no-progress (no write was served), kraft-idle-leader",
        "custom,  no-progress (no write was served), kraft-idle-leader",
        "release, no-progress (no read was served),  ''",
        "release, lost-write,                        ''"
    })
    void explainsOnlyTheOutageOfWrites(String build, String anomaly, String bug) {
        assertThat(bugBehind(build, anomaly)).isEqualTo(bug);
    }

    @ParameterizedTest
    @CsvSource({"n1, FOLLOWER, 3", "n1, LEADER, 4", "n2, CANDIDATE, 3", "n2, FOLLOWER, 2", "n2, LEADER, 4"})
    void explainsNoOutageWithoutAStableLeader(String node, Role role, long term) {
        roles.add(role(node, 40, role, term));

        assertThat(bugBehind("release", NO_WRITE)).isEmpty();
    }

    @Test
    void explainsNoLeaderThatServesNoRead() {
        timeOut(30, 32, "read", 1L);

        assertThat(bugBehind("release", NO_WRITE)).isEmpty();
    }

    @Test
    void explainsNoLeaderThatRespondedToItsLastChange() {
        call("a", 3, 30, "add", 2L, 2L);

        assertThat(bugBehind("release", NO_WRITE)).isEmpty();
    }

    private String bugBehind(String build, String anomaly) {
        Evidence evidence = new Evidence(Anomaly.of(anomaly), "", "", List.of(), Map.of(), null);
        others = List.of(resultWith(evidence));
        return bugOf(record("kraft", Map.of("build", build, "version", "4.4.0")), evidence);
    }
}
