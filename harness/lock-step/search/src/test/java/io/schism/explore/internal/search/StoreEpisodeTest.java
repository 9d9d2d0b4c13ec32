package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.SystemOptions;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.cluster.LeasedStore;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.engine.steps.StoreLimits;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.EpisodeKind;
import io.schism.lockstep.spi.schedule.EpisodeWorkload;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreEpisodeTest {
    /** A tick is 1 s. */
    private static final String STEPS = """
        request n1 grant {"seconds":3,"lease":1}
        request n1 list-leases {"lease":1}
        request n1 put {"key":"a","value":"v1","lease":1}
        request n1 put {"key":"b","value":"v2"}
        retry n1 put {"key":"b","value":"v2"}
        request n1 changes {"from":1}
        tick n1
        tick n1
        request n1 renew {"lease":1}
        tick n1
        settle
        heal
        """;

    @ParameterizedTest
    @CsvSource({
        "unlisted, lost-lease, 2",
        "uncached, write-applied-twice, 5",
        "gap, watches-diverged, 6",
        "unrenewed, lease-expired-early, 10",
        "mute, watch-stuck, 11",
        "deaf, progress-stuck, 11",
        "unhashed, wrong-hash, 11",
        "immortal, lease-never-expired, 12"
    })
    void detectsASeededBugInItsStep(String flaw, String anomaly, int step) throws IOException {
        assertThat(play(flaw, STEPS).violations())
                .contains(new Occurrence(step, Anomaly.of(anomaly)))
                .allMatch(found -> found.step() >= step);
    }

    @Test
    void keepsAValueThatLooksLikeATime() throws IOException {
        Episode episode = play("gap", STEPS.replace("v1", "lunch at 1.500 s"));

        assertThat(episode.result().allEvidence().map(Evidence::message))
                .anySatisfy(message -> assertThat(message).contains("a=lunch at 1.500 s,"));
    }

    @Test
    void passesWithoutABug() throws IOException {
        Episode episode = play("none", STEPS);

        assertThat(episode.result().verdict()).as(episode.result().reason()).isEqualTo(Verdict.VALID);
        assertThat(episode.steps()).isEqualTo(steps(STEPS));
        assertThat(episode.result().allGuarantees())
                .filteredOn(Guarantee::tested)
                .map(Guarantee::id)
                .contains("no-early-expiry", "retries", "watch-progress", "leases-retained", "hashes");
    }

    @Test
    void aWatchWithoutAStartRevisionMustNotDeliverOldEvents() throws IOException {
        String steps = """
            request n1 put {"key":"a","value":"v1"}
            request n1 changes {"key":"a","to":"z","from":0}
            request n1 put {"key":"b","value":"v2"}
            """;

        assertThat(play("replaying", steps).violations()).contains(new Occurrence(2, Anomaly.EVENTS_OUT_OF_ORDER));
        Episode late = play("late", steps);
        assertThat(late.violations()).isEmpty();
        assertThat(late.counts().of(Tolerance.EARLY_WATCH)).isOne();
        assertThat(play("none", steps).violations()).isEmpty();
    }

    @Test
    void theHashOfARevisionMayChangeOnlyWithACompaction() throws IOException {
        String steps = """
            request n1 put {"key":"a","value":"v1"}
            settle
            settle
            """;

        assertThat(play("rehashing", steps).violations()).containsExactly(new Occurrence(3, Anomaly.of("wrong-hash")));
        assertThat(play("compacting", steps).violations()).isEmpty();
    }

    @Test
    void aValidReadMayFailOnceButNotAgainOnASettledCluster() throws IOException {
        String steps = """
            request n1 put {"key":"a","value":"v1"}
            request n1 get {"key":"a","to":"z","limit":3}
            settle
            """;

        assertThat(play("limitless", steps).violations())
                .containsExactly(new Occurrence(3, Anomaly.of("valid-read-rejected")));
        assertThat(play("hiccup", steps).violations()).isEmpty();
    }

    @Test
    void aMemberMayEndAWatchOnlyBeforeItHasServed() throws IOException {
        String steps = """
            request n1 put {"key":"a","value":"v1"}
            tick n1
            settle
            settle
            """;
        Anomaly cancelled = Anomaly.of("watch-cancelled-wrongly");

        assertThat(play("dropping", steps).violations()).contains(new Occurrence(2, cancelled));
        assertThat(play("watchless", steps).violations()).containsExactly(new Occurrence(4, cancelled));
        Episode joining = play("joining", steps);
        assertThat(joining.violations()).isEmpty();
        assertThat(joining.counts().of(Tolerance.ENDED_WATCH)).isOne();
    }

    @Test
    void aLaterRestartDoesNotExcuseTheEndOfAWatch() throws IOException {
        String steps = """
            request n1 put {"key":"a","value":"v1"}
            tick n1
            crash n1
            """;

        assertThat(play("dropping", steps).violations())
                .contains(new Occurrence(2, Anomaly.of("watch-cancelled-wrongly")));
        assertThat(play("none", steps).violations()).isEmpty();
    }

    @Test
    void onlyAWriteThatChangesAKeyTwiceMayBeRejectedAsInvalid() throws IOException {
        String steps = """
            request n1 txn {"then":[["put",{"key":"a","value":"v1"}],["put",{"key":"a","value":"v2"}]]}
            request n1 txn {"then":[["put",{"key":"a","value":"v3"}],["delete",{"key":"a","to":"c"}]]}
            request n1 txn {"then":[["put",{"key":"a","value":"v4"}],["delete",{"key":"b"}]]}
            """;

        assertThat(play("no-transactions", steps).violations())
                .containsExactly(new Occurrence(3, Anomaly.of("valid-write-rejected")));
    }

    @Test
    void countsAnAuditOfLeasesWhoseReadGetsNoResponse() throws IOException {
        assertThat(play("unreadable", STEPS).counts().of(Tolerance.UNSETTLED)).isOne();
        assertThat(play("none", STEPS).counts().of(Tolerance.UNSETTLED)).isZero();
    }

    @Test
    void countsTheAuditsOfAMemberThatServesNoLocalRead() throws IOException {
        assertThat(play("no-local-reads", STEPS).counts().of(Tolerance.UNAUDITED))
                .isEqualTo(2);
        assertThat(play("none", STEPS).counts().tolerated()).isEmpty();
    }

    @Test
    void countsAProgressNotificationThatTheClientWithholds() throws IOException {
        assertThat(play("withholding", STEPS).counts().tolerated()).isEqualTo(Map.of(Tolerance.WITHHELD, 1L));
    }

    @Test
    void measuresATtlOnTheClockAndNamesTheStep() throws IOException {
        assertThat(play("unrenewed", STEPS).result().reason()).contains("in step 10", "at least 2.00 s of its TTL");
    }

    @Test
    void skipsRequestsThatCouldNotBeChecked() throws IOException {
        Episode episode = play("uncached", """
        request n1 put {"key":"a","value":"v1"}
        request n1 put {"key":"b","value":"v1"}
        request n1 renew {"lease":7}
        request n1 get {"key":"a","at":9}
        request n1 changes {"key":"b","to":"a","from":1}
        request n1 delete {"key":"a","to":"z"}
        retry n1 put {"key":"c","value":"v2"}
        pause n1
        pause n1
        pause n1
        retry n1 put {"key":"a","value":"v1"}
        """);

        assertThat(episode.steps())
                .map(ScheduleStep::kind)
                .containsExactly(StepKind.REQUEST, StepKind.PAUSE, StepKind.PAUSE, StepKind.PAUSE);
    }

    @Test
    void shrinksTheRequestsToo() throws IOException {
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            Episode episode = play(pool, "amnesia", """
        request n1 txn {"then":[["get",{"key":"b"}],["put",{"key":"a","value":"v1","previous":true}]]}
        crash n1
        request n1 get {"key":"a","to":"z","limit":3}
        """);

            Hit shrunk = ScheduleShrinker.shrink(
                    pool, Hit.of(episode, episode.violations().get(0)), () -> true);

            assertThat(shrunk.steps()).isEqualTo(steps("""
        request n1 put {"key":"a","value":"v1"}
        crash n1
        request n1 get {"key":"a"}
        """));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        false | progress n1                                | add workload=store
        true  | request n1 grant {"seconds":3,"lease":1}   | add clock=shared
        true  | request n1 compact {"at":1}                | history compaction, which this system lacks
        true  | request n1 lock {"name":"a","lease":1}     | locks, which this system lacks
        true  | request n1 txn {"then":[["revoke",{"lease":1}]]} | send the others alone
        true  | hold-sync n1 state                         | a native server
        true  | request n1 get {"key":"a","limt":1}        | unknown field
        true  | request n1 get {key}                       | not valid JSON
        """)
    void rejectsAStepThatItCannotPlay(boolean store, String step, String hint) {
        LockStep.Servers servers = new LeasedStore().lockStep(SystemOptions.local(Map.of(), Optional.empty()));

        assertThatThrownBy(() -> StoreLimits.require(
                        servers,
                        new EpisodeKind(store ? EpisodeWorkload.STORE : EpisodeWorkload.APPEND, false),
                        steps(step)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(hint);
    }

    private static List<ScheduleStep> steps(String text) {
        return text.lines().map(ScheduleStep::parse).toList();
    }

    private static Episode play(String flaw, String steps) throws IOException {
        try (EpisodePool pool = new EpisodePool(new LeasedStore(), Optional.empty(), 1)) {
            return play(pool, flaw, steps);
        }
    }

    private static Episode play(EpisodePool pool, String flaw, String steps) throws IOException {
        pool.open(Optional.empty());
        return pool.run(
                        new ClusterShape(
                                1, 0, false, Map.of("flaw", flaw), new EpisodeKind(EpisodeWorkload.STORE, true)),
                        Stepper.Script.of(steps(steps)),
                        () -> true)
                .orElseThrow();
    }
}
