package io.schism.checkers.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Lines;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.SimulatedStore.Bug;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Histories whose revisions jump from 3 to 1000, as they do after a restore that bumps the revision. */
class GapCheckTest {
    private static final String BEFORE_THE_GAP = """
            0 invoke put {"key":"a","value":"x"} @10
            0 ok put {"at":2} @20
            0 invoke put {"key":"a","value":"y"} @30
            0 ok put {"at":3} @40
            9 invoke changes {"from":1} @50
            9 ok changes {"at":3,"changes":[["a",2,"x",1,2],["a",3,"y",2,2]]} @60
            """;

    private static CheckResult check(String afterTheGap) {
        return new StoreChecker()
                .check(Lines.history(BEFORE_THE_GAP + afterTheGap.replace('~', '\n')), Budget.ofDefaults());
    }

    @Test
    void namesTheLostWriteAndShowsItsAcknowledgement() {
        CheckResult result = check("""
                1 invoke get {"key":"a"} @4000
                1 ok get {"at":1000,"count":1,"entries":[["a",2,"x",1,2]]} @4124
                """);

        assertThat(result.reason())
                .isEqualTo("Lost write: get by process 1 returned a=x (mod_revision=2, version=1) as of revision"
                        + " 1000 at 4.124 s, but put by process 0 wrote a at revision 3, acknowledged at 0.040 s");
        assertThat(result.evidence().get(0).operations())
                .extracting(Operation::index)
                .containsExactly(2L, 3L, 6L, 7L);
    }

    /**
     * Rows with an anomaly name are violations. Rows without one are similar histories that unobserved changes in the
     * skipped revisions could explain.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lost-write         | 1 invoke get {"key":"a"} ~ 1 ok get {"at":1000,"count":1,"entries":[["a",2,"x",1,2]]}
                               | 1 invoke get {"key":"a"} ~ 1 ok get {"at":1000,"count":1,"entries":[["a",3,"y",2,2]]}
            lost-write         | 1 invoke get {"key":"a","to":"c"} ~ 1 ok get {"at":1000,"count":0}
                               | 2 invoke delete {"key":"a"} ~ 1 invoke get {"key":"a","to":"c"} ~ 1 ok get {"at":1000,"count":0}
            lost-write         | 1 invoke put {"key":"a","value":"z"} ~ 1 ok put {"at":1000} ~ 1 invoke get {"key":"a"} ~ 1 ok get {"at":1000,"count":1,"entries":[["a",1000,"z",2,2]]}
                               | 1 invoke put {"key":"a","value":"z"} ~ 1 ok put {"at":1000} ~ 1 invoke get {"key":"a"} ~ 1 ok get {"at":1000,"count":1,"entries":[["a",1000,"z",3,2]]}
            lost-write         | 1 invoke delete {"key":"a"} ~ 1 ok delete {"at":4,"deleted":1} ~ 1 invoke put {"key":"a","value":"z","previous":true} ~ 1 ok put {"at":1000,"previous":["a",3,"y",2,2]}
                               | 1 invoke put {"key":"a","value":"z","previous":true} ~ 1 ok put {"at":1000,"previous":["a",3,"y",2,2]}
            stale-read         | 1 invoke put {"key":"b","value":"z"} ~ 1 ok put {"at":1000} ~ 1 invoke get {"key":"b"} ~ 1 ok get {"at":999,"count":0}
                               | 1 invoke put {"key":"b","value":"z"} ~ 1 ok put {"at":1000} ~ 1 invoke get {"key":"b","serializable":true} ~ 1 ok get {"at":999,"count":0}
            write-out-of-order | 1 invoke put {"key":"b","value":"z"} ~ 1 ok put {"at":1000} ~ 1 invoke put {"key":"c","value":"w"} ~ 1 ok put {"at":999}
                               | 1 invoke put {"key":"b","value":"z"} ~ 2 invoke put {"key":"c","value":"w"} ~ 1 ok put {"at":1000} ~ 2 ok put {"at":999}
            revision-used-twice    | 1 invoke put {"key":"b","value":"z"} ~ 2 invoke put {"key":"c","value":"w"} ~ 1 ok put {"at":1000} ~ 2 ok put {"at":1000}
            failed-write-applied   | 1 invoke put {"key":"b","value":"z"} ~ 1 fail put null ~ 2 invoke get {"key":"b"} ~ 2 ok get {"at":1000,"count":1,"entries":[["b",999,"z",1,999]]}
                               | 1 invoke put {"key":"b","value":"z"} ~ 1 info put null ~ 2 invoke get {"key":"b"} ~ 2 ok get {"at":1000,"count":1,"entries":[["b",999,"z",1,999]]}
            write-applied-twice         | 1 invoke put {"key":"b","value":"z"} ~ 1 ok put {"at":998} ~ 2 invoke get {"key":"b"} ~ 2 ok get {"at":1000,"count":1,"entries":[["b",999,"z",2,998]]}
            missing-event  | 1 invoke put {"key":"b","value":"z"} ~ 1 ok put {"at":1000} ~ 9 invoke changes {"from":999} ~ 9 ok changes {"at":1000}
                               | 1 invoke put {"key":"b","value":"z"} ~ 1 ok put {"at":1000} ~ 9 invoke changes {"from":999,"key":"a"} ~ 9 ok changes {"at":1000}
            """)
    void reportsOnlyWhatNoGapCanExplain(String anomaly, String afterTheGap) {
        CheckResult result = check(afterTheGap);

        assertThat(result.verdict()).as(result.reason()).isEqualTo(anomaly == null ? Verdict.UNKNOWN : Verdict.INVALID);
        if (anomaly != null) {
            assertThat(result.evidence().get(0).anomaly().id()).isEqualTo(anomaly);
        }
    }

    @ParameterizedTest
    @CsvSource({"2, UNKNOWN", "1, INVALID"})
    void comparesOnlyCreateRevisionsWhenVersionsAreUnknown(long created, Verdict expected) {
        History history = Lines.history("""
                0 invoke put {"key":"a","value":"x"}
                0 ok put {"at":2}
                9 invoke changes {"from":1}
                9 ok changes {"at":2,"changes":[["a",2,"x",-1,2]]}
                1 invoke put {"key":"a","value":"z"}
                1 ok put {"at":1000}
                1 invoke get {"key":"a"}
                1 ok get {"at":1000,"count":1,"entries":[["a",1000,"z",-1,%d]]}
                """.formatted(created));
        CheckResult result = new StoreChecker().check(history, Budget.ofDefaults());

        assertThat(result.verdict()).as(result.reason()).isEqualTo(expected);
    }

    @Test
    void reportsUnknownForCorrectStoreWhenWatchesMissedRevisions() {
        for (long seed = 0; seed < Trials.ofSlow(40); seed++) {
            History history = withoutEarlyWatches(Simulation.run(Bug.NONE, seed, 2_000), 2 + seed);
            CheckResult result = new StoreChecker().check(history, Budget.ofDefaults());

            assertThat(result.verdict())
                    .as("seed %d: %s", seed, result.reason())
                    .isEqualTo(Verdict.UNKNOWN);
        }
    }

    /** Removes every watch poll whose response covers {@code revision}, which leaves a gap in the change log. */
    private static History withoutEarlyWatches(History history, long revision) {
        List<Operation> kept = new ArrayList<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            int pair = history.pairOf(i);
            if (operation.f().equals("changes") && pair != History.NONE) {
                StoreRequest.Changes request = (StoreRequest.Changes) StoreRequest.of(
                        "changes", history.get(Math.min(i, pair)).value());
                Operation completion = history.get(Math.max(i, pair));
                if (completion.type() == Operation.Type.OK
                        && request.from() <= revision
                        && StoreResponse.of(request, completion.value()).revision() >= revision) {
                    continue;
                }
            }
            kept.add(operation);
        }
        return History.of(kept);
    }
}
