package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Guarantee;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.HistoryArchive;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.CheckerList;
import io.schism.results.spi.verdict.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a bug that causes stale reads explains only values that the node could still have held. */
class StaleReadRecognitionTest extends RecognitionFixture {

    private static final String KNOWN = "1 nonlinearizable ratis-linearizable-reads";

    /** Nothing wrote 999, n3 itself overwrote 2, and 5 is written later. */
    @ParameterizedTest
    @ValueSource(longs = {999, 2, 5})
    void reportsAnImpossibleValueBehindAStaleRead(long value) {
        call("a", 2, 9, "write", 2L, 2L);
        staleRead("a", 2);
        call("a", 2, 21.2, "read", null, 3L);
        call("a", 0, 25, "write", 5L, 5L);
        assertThat(failures("ratis", RATIS)).containsExactly(KNOWN);
        assertThat(reason("ratis", RATIS)).isEqualTo("ratis 3.3.0 is affected, and the bug explains every violation");

        call("a", 2, 21.5, "read", null, value);

        assertThat(classify("ratis", RATIS).failures())
                .extracting(Failure::bug)
                .containsExactly("ratis-linearizable-reads", "");
        assertThat(reason("ratis", RATIS)).contains("only 1 of 2 violations, and no", "returned " + value, "21.500 s");
    }

    @Test
    void doesNotBlameOneVersionIfMembersRanTwo() {
        staleRead("a", 2);
        fault("upgrade", "rolling", "n1", 1, 2);

        assertThat(reason("ratis", RATIS)).endsWith("so the violations may come from the other one");
    }

    @Test
    void detectedBugIsNotListedAsNotTested() {
        staleRead("a", 2);
        ExemptionRule avoided = new ExemptionRule("avoided-bug", "clients avoid it");
        List<Guarantee> leftOut =
                List.of(Guarantee.skipped("ratis-linearizable-reads", avoided), Guarantee.skipped("other", avoided));
        RunRecord run = record("ratis", RATIS);
        Optional<DatabaseProvider> system = Optional.of(Plugins.installed().system("ratis"));

        Result verdict = new CheckedRun(
                        run,
                        HistoryArchive.of(run.history()),
                        system,
                        system,
                        List.of(checker),
                        budget,
                        Observed.of(run.result()).withScope(Scope.EMPTY).withAvoided(leftOut),
                        Failure::comparison)
                .decide(Baseline.EMPTY, problem -> {});

        assertThat(CheckerList.combined(verdict).notTested()).containsExactly("other");
    }

    @Test
    void reportsAStaleReadOfANodeThatKnowsTheNewTerm() {
        staleRead("a", 2);
        staleRead("b", 2);
        slowCall("a", 2, 22.1, 22.2, "read", 3L);

        assertThat(failures("ratis", RATIS))
                .containsExactly("2 nonlinearizable ratis-linearizable-reads", "1 nonlinearizable");
    }

    @ParameterizedTest
    @CsvSource({"18.95, true", "18.8, false"})
    void allowsTheStateFromTheTimeOfTheElection(double overwritten, boolean known) {
        roles.add(role("n2", 15, Role.CANDIDATE, 3));
        call("a", 0, 9, "write", 2L, 2L);
        call("a", 0, overwritten, "write", 3L, 3L);
        call("a", 0, 20, "write", 4L, 4L);
        call("a", 2, 21, "read", null, 3L);
        call("a", 2, 21.5, "read", null, 2L);

        assertThat(outcome("ratis", RATIS)).isEqualTo(known ? "ratis-linearizable-reads" : "none");
    }

    /** The stale read completes at second 21. */
    @ParameterizedTest
    @CsvSource({"5, 11.1, true", "5, 10.9, false", "21.1, 25, false"})
    void requiresARecentDelayForALateReadIndex(double from, double to, boolean known) {
        fault("packet", "", "n3", from, to);
        call("a", 0, 10, "write", 3L, 3L);
        call("a", 0, 20, "write", 4L, 4L);
        slowCall("a", 2, 20.9, 21, "read", 3L);

        assertThat(outcome("etcd", Map.of("version", "3.5.16", "read", "linearizable")))
                .isEqualTo(known ? "etcd-stale-linearizable-reads" : "none");
    }

    @Test
    void confirmsLocalReadsOfUnknownNodesOnlyIfALaterReadFindsTheWrite() {
        Map<String, String> unpinned = Map.of("version", "3.7.5", "read", "serializable", "client", "jetcd");
        fault("partition", "");
        staleRead("a", 1);
        assertThat(outcome("etcd", unpinned)).isEqualTo("none");

        call("a", 1, 30, "read", null, 4L);

        assertThat(outcome("etcd", unpinned)).isEqualTo("etcd-serializable-reads");
    }

    @Test
    void backdatesEachReadToTheElectionThatItsNodeMissed() {
        staleRead("a", 2);
        roles.add(role("n2", 1, Role.FOLLOWER, 2));
        roles.add(role("n3", 25, Role.LEADER, 4));
        call("a", 2, 26, "write", 5L, 5L);
        call("a", 0, 27, "read", null, 4L);
        call("a", 1, 28, "read", null, 3L);

        assertThat(failures("ratis", RATIS)).containsExactly(KNOWN);
    }

    @Test
    void countsTheKeysThatTheCheckerDoesNotList() {
        for (int key = 0; key < 150; key++) {
            staleRead("k" + key, key == 0 ? 0 : 2);
        }

        assertThat(classify("ratis", RATIS).failures().stream()
                        .mapToLong(Failure::count)
                        .sum())
                .isEqualTo(150);
    }

    @Test
    void reportsAStaleReadOfTheNewLeaderBeforeAKnownOne() {
        staleRead("a", 0);
        call("a", 2, 21.5, "read", null, 3L);

        assertThat(failures("ratis", RATIS)).containsExactly("1 nonlinearizable");
        assertThat(outcome("etcd", Map.of("version", "3.5.16", "read", "linearizable")))
                .isEqualTo("none");
    }

    @Test
    void backdatesTheFirstToCompleteOfEqualReads() {
        staleRead("a", 2);
        slowCall("a", 5, 21.1, 21.9, "read", 5L);
        slowCall("a", 2, 21.2, 21.3, "read", 5L);
        call("a", 0, 21.5, "write", 5L, 5L);

        assertThat(reason("ratis", RATIS)).contains("only 1 of 2", "21.300 s");
    }

    @Test
    void doesNotBackdateWrites() {
        staleRead("a", 2);
        call("a", 2, 21.5, "write", 5L, 5L);
        call("a", 0, 25, "read", null, 4L);

        assertThat(reason("ratis", RATIS)).contains("only 1 of 2", "25.000 s");
    }

    @Test
    void attributesNothingOnceTheBudgetIsExhausted() {
        staleRead("a", 2);
        staleRead("b", 2);
        budget = budget.withTime(Duration.ofNanos(1));

        for (Map<String, String> settings : List.of(RATIS, Map.of("read", "logged"))) {
            assertThat(classify("ratis", settings).failures())
                    .extracting(failure -> failure.count() + " " + failure.kind() + failure.bug())
                    .containsExactly("1 nonlinearizable", "1 nonlinearizable/not-examined");
        }
    }

    @ParameterizedTest
    @CsvSource({"idempotent, ratis-linearizable-reads", "retrying, none"})
    void findsTheStaleLeaderIfOnlyTheNodesRetry(String client, String expected) {
        staleRead("a", 2);

        assertThat(outcome("ratis", Map.of("version", "3.3.0", "read", "linearizable", "client", client)))
                .isEqualTo(expected);
    }
}
