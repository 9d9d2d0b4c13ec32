package io.schism.harness.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.model.Models;
import io.schism.results.FaultWindow;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import io.schism.results.cluster.Cause;
import io.schism.results.night.NightRun.Explanation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs in which n3 leads term 2 and n1 leads term 3 from second 19. Process 0 talks to n1, 1 to n2, 2 to n3. Beside each known bug stand runs that look
 * like it and must not be taken for it.
 */
class RecognitionTest {
    private static final Map<String, String> RATIS = Map.of("version", "3.3.0", "read", "linearizable");

    /** Until second 25, of a node that no rule asks about. */
    private static final FaultWindow PAUSE = new FaultWindow(
            1,
            "slow",
            "one",
            "slow",
            List.of("n2"),
            null,
            0L,
            25_000_000_000L,
            true,
            "",
            "",
            null,
            List.of(),
            List.of());

    private final List<Operation> operations = new ArrayList<>();

    @Test
    void knowsTheStaleReadOfADeposedLeader() {
        staleReadOfTheOldLeader("a");

        Explanation explanation = explained("raft", RATIS);

        assertThat(explanation.bug()).isEqualTo("ratis-linearizable-reads");
        assertThat(explanation.cause())
                .contains("n1 led term 3 from 19.0 s", "n3 answered the read as leader of term 2");
        assertThat(explanation.why())
                .isEqualTo("the run was made on raft 3.3.0 with read=linearizable, and what is known to trigger the bug"
                        + " explains the contradiction");
        assertThat(explanation.mend()).isEqualTo("run with --set read=logged");
    }

    @Test
    void tellsBugsApartBySettingsAndVersions() {
        staleReadOfTheOldLeader("a");

        assertThat(explained("raft", Map.of("version", "3.3.0", "read", "default"))
                        .bug())
                .isEqualTo("ratis-default-reads");
        assertThat(explained("etcd", Map.of("version", "3.5.16", "read", "linearizable"))
                        .bug())
                .isEqualTo("etcd-stale-linearizable-reads");
    }

    @Test
    void takesNoRunForABugThatItsSettingsOrItsVersionDoNotHave() {
        staleReadOfTheOldLeader("a");

        assertThat(explained("raft", Map.of("version", "3.3.0", "read", "logged"))
                        .bug())
                .isEmpty();
        assertThat(explained("raft", Map.of("version", "3.4.0", "read", "linearizable"))
                        .bug())
                .isEmpty();
        for (String fixed : List.of("3.4.42", "3.5.28", "3.6.9", "3.7.0", "main")) {
            assertThat(explained("etcd", Map.of("version", fixed, "read", "linearizable"))
                            .bug())
                    .as(fixed)
                    .isEmpty();
        }
    }

    @Test
    void takesNoStaleReadOfTheNewLeaderForTheKnownBug() {
        staleRead("a", 0);

        assertThat(explained("raft", RATIS)).isEqualTo(Explanation.NONE);
    }

    @Test
    void noOtherFailureHidesBehindAKnownBugOnAnotherKey() {
        staleReadOfTheOldLeader("a");
        staleReadOfTheOldLeader("b");
        assertThat(explained("raft", RATIS).why()).endsWith("explains each of the 2 contradictions");

        staleRead("c", 0);

        assertThat(explained("raft", RATIS).cause()).contains("n3 still answered reads");
        assertThat(explained("raft", RATIS).bug()).isEmpty();
    }

    /** What the reads under the fault say fits no rule, but such reads may say anything. */
    @Test
    void knowsReadsFromAnOwnCopyByWhatIsLeftWithoutThem() {
        call("a", 0, 10, "write", 4L);
        call("a", 1, 11, "read", 5L);
        call("a", 0, 12, "write", 5L);
        call("a", 1, 13, "read", 4L);
        call("a", 1, 30, "read", 5L);
        Map<String, String> serializable = Map.of("version", "3.4.23", "read", "serializable");

        assertThat(explained("etcd", serializable).bug()).isEqualTo("etcd-serializable-reads");
        assertThat(explained("etcd", Map.of("version", "3.5.28", "read", "linearizable"))
                        .bug())
                .isEmpty();

        call("a", 0, 31, "read", 4L);

        assertThat(explained("etcd", serializable).bug())
                .as("the write of 5 is lost for good")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"3.4.23, etcd-renewed-leases", "3.4.31, etcd-leases-after-pause", "3.6.18, etcd-leases-after-pause"})
    void theVersionTellsWhichBugOfALeaderThatStoodStillEndedALease(String version, String name) {
        RunInfo info = new RunInfo(
                "store",
                "etcd",
                "local",
                List.of("n1"),
                3,
                1,
                Instant.EPOCH,
                null,
                List.of(),
                Map.of(),
                Map.of("version", version));

        assertThat(BugLedger.all().stream()
                        .filter(bug -> bug.signature() != null
                                && bug.signature().cause() == Cause.Rule.LEASES_AFTER_PAUSE
                                && bug.signature().fits(info))
                        .map(KnownBug::name))
                .startsWith(name);
    }

    @Test
    void everyBugThatCanBeRecognizedSaysHowToAvoidIt() {
        assertThat(BugLedger.all().stream().filter(bug -> bug.signature() != null))
                .isNotEmpty()
                .allSatisfy(bug -> assertThat(bug.mend()).matches("(run with|leave out) --.+"));
    }

    private void staleReadOfTheOldLeader(String key) {
        staleRead(key, 2);
    }

    /** A write at the new leader is acknowledged, and a later read on this process' node misses it. */
    private void staleRead(String key, int process) {
        call(key, 0, 10, "write", 3L);
        call(key, 0, 20, "write", 4L);
        call(key, process, 21, "read", 3L);
    }

    private void call(String key, int process, int second, String f, long value) {
        operations.add(operation(key, process, second * 10L, Type.INVOKE, f, f.equals("read") ? null : value));
        operations.add(operation(key, process, second * 10L + 5, Type.OK, f, value));
    }

    private Operation operation(String key, int process, long tenths, Type type, String f, @Nullable Object value) {
        return new Operation(operations.size(), tenths * 100_000_000, process, type, f, key, value, null);
    }

    private Explanation explained(String system, Map<String, String> facts) {
        History history = History.of(operations);
        CheckResult result =
                Linearizable.builder(Models.named("cas-register")).build().check(history, Budget.ofDefaults());
        RunInfo info = new RunInfo(
                "register",
                system,
                "local",
                List.of("n1", "n2", "n3"),
                3,
                1,
                Instant.EPOCH,
                null,
                List.of(),
                Map.of(),
                facts);
        return Recognition.of(new RunRecord(
                info,
                history,
                List.of(PAUSE),
                CheckResult.compose("run", List.of(result)),
                List.of(),
                List.of(
                        role("n3", 1, Role.LEADER, 2),
                        role("n1", 1, Role.FOLLOWER, 2),
                        role("n1", 19, Role.LEADER, 3),
                        role("n3", 28, Role.FOLLOWER, 3))));
    }

    private static RoleChange role(String node, long second, Role role, long term) {
        return new RoleChange(node, second * 1_000_000_000, second * 1_000_000_000, role, term);
    }
}
