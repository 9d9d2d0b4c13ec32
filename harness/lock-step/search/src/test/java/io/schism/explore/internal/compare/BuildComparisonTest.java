package io.schism.explore.internal.compare;

import static io.schism.explore.internal.compare.ToyBuilds.SHAPE;
import static io.schism.explore.internal.compare.ToyBuilds.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.checkers.spi.check.Harm;
import io.schism.explore.internal.search.EpisodeSource;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.cluster.SetupOptions;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.toy.ToyStore;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Trials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuildComparisonTest {
    private static final String LOST_WRITE = "tick write crash read";

    private static final int BUDGET_EPISODES = 60;

    private final List<ListedFailures> outcomes = new ArrayList<>();
    private String system = "toy-store";
    private boolean stopped;
    private int budgetEpisodes = BUDGET_EPISODES;

    /** How many episodes the latest search took. */
    private int searched;

    /** Offsets the seeds of the nodes in the random episodes. */
    private int firstSeed;

    /** The steps of every random episode, and of every continuation. */
    private String randomSteps = "write read";

    private String continuationSteps = "check-logs";

    /** A flaw that the tested build has only in the episodes that reveal the failures. */
    private Optional<String> transientFlaw = Optional.empty();

    private Optional<Suspect> found = Optional.empty();

    /** Scripted episodes, which also measure the budget. */
    private final class ScriptedSource implements EpisodeSource {
        private final AtomicInteger played = new AtomicInteger();

        @Override
        public Optional<Episode> play(EpisodePool build, long index, BooleanSupplier proceed) throws IOException {
            // Each play has its own random numbers, so that the trials are independent.
            int seed = firstSeed + played.incrementAndGet();
            return build.run(
                    SHAPE,
                    Stepper.Script.withSetup(SetupOptions.DEFAULT.withNodeSeed(seed), script(randomSteps)),
                    proceed);
        }

        @Override
        public Stepper.Script continuation(long seed) {
            played.incrementAndGet();
            return script(continuationSteps);
        }
    }

    private ToyStore store(String flaw) {
        return ToyBuilds.store(system, flaw);
    }

    /** Compares the builds on episodes of one node; empty unless they have a new failure. */
    private Optional<Hit> classify(String testedFlaw, String referenceFlaw, String... episodes) throws IOException {
        try (EpisodePool tested = new EpisodePool(store(testedFlaw), Optional.empty(), 1);
                EpisodePool revealing = new EpisodePool(store(transientFlaw.orElse(testedFlaw)), Optional.empty(), 1);
                Reference reference = new Reference(store(referenceFlaw), Optional.empty(), Map.of(), Map.of())) {
            tested.open(Optional.empty());
            revealing.open(Optional.empty());
            reference.open(1);
            ScriptedSource source = new ScriptedSource();
            Cutoff budget = new Cutoff(() -> !stopped && source.played.get() < budgetEpisodes);
            BuildComparison comparison = new BuildComparison(
                    tested,
                    reference,
                    new Catalog(store(testedFlaw), tested, reference, false),
                    source,
                    new BuildComparison.Limits(new Cutoff(() -> !stopped), budget, budget, Duration.ofHours(1)),
                    Episode::violations);
            found = Optional.empty();
            for (searched = 0; searched < episodes.length && found.isEmpty(); searched++) {
                Episode episode = revealing.runFresh(SHAPE, script(episodes[searched]));
                found = comparison.add(episode, episode.violations());
            }
            if (found.isEmpty()) {
                found = comparison.finish();
            }
            outcomes.add(ListedFailures.of(comparison));
            return found.map(Suspect::example);
        }
    }

    @Test
    void aFailureThatTheReferenceLacksIsNewAndShrunk() throws IOException {
        assertThat(classify("amnesia", "none", LOST_WRITE).orElseThrow().steps())
                .map(ScheduleStep::toString)
                .containsExactly("write n1", "crash n1", "read n1");
    }

    @Test
    void aFailureThatTheReferenceHasInTheSameStepIsOld() throws IOException {
        assertThat(classify("amnesia", "amnesia", LOST_WRITE)).isEmpty();

        assertThat(outcomes)
                .extracting(ListedFailures::oldEpisodes, ListedFailures::slipped)
                .containsExactly(tuple(1L, 0L));
    }

    @Test
    void anOldBugStaysOldWhenAChangeMovesTheRandomNumbers() throws IOException {
        assertThat(classify("heads", "tails", LOST_WRITE)).isEmpty();
        assertThat(classify("tails", "heads", LOST_WRITE)).isEmpty();

        assertThat(outcomes)
                .extracting(ListedFailures::oldEpisodes, ListedFailures::slipped)
                .containsExactlyInAnyOrder(tuple(1L, 1L), tuple(0L, 0L));
    }

    @Test
    void anOldBugDoesNotHideANewOneWithTheSameAnomaly() throws IOException {
        Hit hit = classify("amnesia_stale", "amnesia", "write write write read crash read")
                .orElseThrow();

        assertThat(hit.steps())
                .map(ScheduleStep::toString)
                .containsExactly("write n1", "write n1", "write n1", "read n1");
    }

    @Test
    void comparesTheStepsWithinSettleIfTheBuildsSettleDifferently() throws IOException {
        assertThat(classify("amnesia_stale_hesitant", "amnesia", "write write write settle write crash read read")
                        .orElseThrow()
                        .steps())
                .map(ScheduleStep::toString)
                .containsExactly("write n1", "write n1", "write n1", "read n1", "read n1");
    }

    @Test
    void anOldBugThatOnlyALongerSettleReachesStaysOld() throws IOException {
        assertThat(classify("second_hesitant", "second", "write settle")).isEmpty();
        assertThat(outcomes).extracting(ListedFailures::oldEpisodes).containsExactly(1L);
    }

    @Test
    void aReferenceThatStallsFirstHasNotPassedASchedule() throws IOException {
        String steps = "read write settle";
        try (ToyBuilds stalling = new ToyBuilds(system, "second", "second_wedged");
                ToyBuilds control = new ToyBuilds(system, "second", "none")) {
            Episode episode = stalling.play(steps);
            Hit hit = new Hit(episode, episode.failures().get(0));

            assertThat(stalling.reference.replay(episode).followed(hit)).isFalse();
            assertThat(control.reference.replay(episode).followed(hit)).isTrue();
        }
    }

    @Test
    void theFixOfAStallDoesNotHideANewBug() throws IOException {
        assertThat(classify("amnesia", "wedged", "read write settle crash read"))
                .isPresent();
    }

    @Test
    void aLoggedAssertionIsNewUnlessTheReferenceLogsOneInAnyClass() throws IOException {
        String kinds = "tick write read check-logs";

        assertThat(classify("assert_log", "none", kinds).orElseThrow().steps())
                .map(ScheduleStep::toString)
                .containsExactly("write n1", "check-logs");
        assertThat(classify("assert_log", "assert_log", kinds)).isEmpty();
        assertThat(classify("assert_renamed", "assert_log", kinds)).isEmpty();
        assertThat(outcomes).extracting(ListedFailures::oldEpisodes).containsExactly(0L, 1L, 1L);
    }

    @Test
    void anotherExceptionThatReplacesALoggedAssertionIsNew() throws IOException {
        assertThat(classify("assert_null", "assert_log", "write check-logs")).isPresent();
    }

    @Test
    void aRenamedAssertionDoesNotHideAnotherOfItsType() throws IOException {
        assertThat(classify("assert_renamed_twice", "assert_log", "write check-logs"))
                .isPresent();
        assertThat(classify("assert_renamed_twice", "assert_log_twice", "write check-logs"))
                .isEmpty();
    }

    @Test
    void anOldAssertionOnANewPathIsOldOnceASearchOfTheReferenceRaisesIt() throws IOException {
        continuationSteps = "write write write write check-logs";

        assertThat(classify("assert_log", "late_append", "write check-logs")).isEmpty();
        assertThat(outcomes.get(0).old()).hasSize(1);
    }

    @Test
    void anOldAssertionDoesNotHideOneInAnotherMethodOfItsClass() throws IOException {
        continuationSteps = "write write write write check-logs";

        assertThat(classify("assert_log", "late_truncate", "write check-logs")).isPresent();
    }

    @Test
    void aRareOldFailureDoesNotAbsorbAFrequentNewOne() throws IOException {
        randomSteps = "write check-logs";

        assertThat(classify("assert_log", "late_append", "write write write write check-logs", "write check-logs"))
                .isPresent();
        assertThat(found.orElseThrow().evidence())
                .isEqualTo(new ReferenceEvidence.Sampled(new Trials(5, 5), new Trials(0, 5), true, 1));
    }

    @Test
    void aFailureThatFirstOccursInTheTrialsOfAnOldOneIsNew() throws IOException {
        randomSteps = LOST_WRITE;

        assertThat(classify("assert_renamed_amnesia", "assert_log", "write check-logs"))
                .isPresent();
        assertThat(classify("assert_renamed_amnesia", "assert_log_amnesia", "write check-logs"))
                .isEmpty();
    }

    @Test
    void aRenamedAssertionIsOldHoweverFrequent() throws IOException {
        randomSteps = "write check-logs";

        assertThat(classify("assert_renamed", "assert_log", randomSteps)).isEmpty();
        assertThat(outcomes.get(0).old()).hasSize(1);
    }

    @Test
    void aFailureThatRecursOnNeitherBuildIsUndecidedWhenTheBudgetIsSpent() throws IOException {
        transientFlaw = Optional.of("amnesia");

        assertThat(classify("none", "none", LOST_WRITE)).isEmpty();
        assertThat(outcomes)
                .extracting(ListedFailures::oldEpisodes, ListedFailures::undecidedEpisodes)
                .containsExactly(tuple(0L, 1L));
    }

    @Test
    void theReplayOfALaterEpisodeResolvesAnUndecidedFailure() throws IOException {
        transientFlaw = Optional.of("amnesia_stale");

        assertThat(classify("stale", "stale", LOST_WRITE, "write write write read"))
                .isEmpty();
        assertThat(outcomes)
                .extracting(ListedFailures::oldEpisodes, ListedFailures::undecidedEpisodes)
                .containsExactly(tuple(2L, 0L));
    }

    @Test
    void aReferenceKeepsAKnownBugUnlessItPassesItsSchedule() throws IOException {
        system = "listed-store";
        transientFlaw = Optional.of("stale");

        assertThat(classify("none", "amnesia", "write write write read")).isEmpty();
        assertThat(classify("none", "none", "write write write read")).isEmpty();
        assertThat(outcomes)
                .extracting(ListedFailures::oldEpisodes, ListedFailures::undecidedEpisodes)
                .containsExactly(tuple(1L, 0L), tuple(0L, 1L));
    }

    @Test
    void aKnownBugDoesNotHideANewOneThatMatchesItsEntry() throws IOException {
        system = "listed-store";

        assertThat(classify("amnesia_stale", "amnesia", "write write write read"))
                .isPresent();
    }

    @Test
    void aKnownCrashOfACustomBuildIsNotOldUnlessTheReferenceShowsIt() throws IOException {
        system = "listed-store";

        assertThat(classify("unreadable_header", "none", "write crash")).isPresent();
        transientFlaw = Optional.of("unreadable_header");
        assertThat(classify("none", "none", "write crash")).isEmpty();
        assertThat(outcomes.get(1).old()).isEmpty();
        assertThat(outcomes.get(1).undecidedEpisodes()).isEqualTo(1);
    }

    @Test
    void aKnownCrashDoesNotExplainOneWithAnotherError() throws IOException {
        system = "listed-store";
        transientFlaw = Optional.of("unreadable_checksum");

        assertThat(classify("none", "none", "write crash")).isEmpty();
        assertThat(outcomes).extracting(ListedFailures::undecidedEpisodes).containsExactly(1L);
    }

    @Test
    void listsTheAnomaliesOfAKnownBugOnceAndAfterUnexplainedOnes() throws IOException {
        system = "listed-store";
        classify("assert_amnesia", "assert_amnesia", LOST_WRITE, "write check-logs", "write read crash write read");

        assertThat(outcomes.get(0).old()).extracting(FailureGroup::bug).containsExactly("", "toy-amnesia");
    }

    @Test
    void ordersUnexplainedFailuresByHarmAndMergesThoseOfTheSameEpisodes() throws IOException {
        classify("assert_amnesia_twice", "assert_amnesia_twice", "write check-logs", "write check-logs", LOST_WRITE);

        assertThat(outcomes.get(0).old())
                .extracting(
                        group -> Harm.of(group.first().example().failure().anomaly()),
                        group -> group.episodes().size(),
                        group -> group.anomalies().size())
                .containsExactly(tuple(Harm.CYCLE, 1, 1), tuple(Harm.LOGGED_ERROR, 2, 2));
    }

    @ParameterizedTest
    @CsvSource({"nosync, toy-unsynced-log", "amnesia, toy-amnesia"})
    void matchesKnownBugsAgainstWhatAPowerFailureDiscarded(String flaw, String bug) throws IOException {
        system = "listed-store";
        try (EpisodePool pool = new EpisodePool(store(flaw), Optional.empty(), 1)) {
            pool.open(Optional.of(pool.servers(Map.of())));
            Episode episode = pool.runFresh(new ClusterShape(1, 0, true, Map.of()), script("write power read"));

            assertThat(Catalog.bugBehind(
                            store(flaw), Hit.of(episode, episode.violations().get(0)), Map.of()))
                    .map(KnownBug::id)
                    .contains(bug);
        }
    }

    @Test
    void rejectsAReferenceThatReplacesNoClass(@TempDir Path empty) {
        assertThatThrownBy(() -> new Reference(new ToyStore(), Optional.of(empty.toString()), Map.of(), Map.of()))
                .hasMessageContainingAll("the reference", "has no class of the library");
    }

    @Test
    void aFailureThatFirstOccursInAMutationIsNew() throws IOException {
        transientFlaw = Optional.of("amnesia");
        continuationSteps = "write check-logs";

        assertThat(classify("assert_log", "none", LOST_WRITE))
                .map(hit -> Harm.of(hit.failure().anomaly()))
                .hasValue(Harm.LOGGED_ERROR);
        assertThat(classify("assert_log", "assert_log", LOST_WRITE)).isEmpty();
    }

    @Test
    void aFailureThatTheReferencePassesInTheSameStepsIsExaminedAtOnce() throws IOException {
        assertThat(classify("amnesia_stale", "amnesia", LOST_WRITE, "write write write read", "read"))
                .isPresent();
        assertThat(searched).isEqualTo(2);

        assertThat(classify("stale", "none", LOST_WRITE, "write write write read", "read"))
                .isPresent();
        assertThat(searched).isEqualTo(2);
    }

    /** Both builds lose their log at half of their starts, which the shorter episode shows on only one of them. */
    @ParameterizedTest
    @CsvSource({"heads, tails", "tails, heads"})
    void aShorterScheduleOfAnOldBugDoesNotDisplaceThatOfANewOne(String tested, String reference) throws IOException {
        String[] episodes = {"write crash read", "write crash read", "write write write read"};

        assertThat(classify(tested + "_stale", reference, episodes)).isPresent();
        assertThat(classify(tested, reference, episodes)).isEmpty();
    }

    @Test
    void aRiseInAScheduleThatHadNoTimeToShrinkIsConfirmedOnAShrunkOne() throws IOException {
        budgetEpisodes = 0;

        assertThat(classify("amnesia_stale", "amnesia", LOST_WRITE, "tick write tick write tick write tick read")
                        .orElseThrow()
                        .steps())
                .map(ScheduleStep::toString)
                .containsExactly("write n1", "write n1", "write n1", "read n1");
    }

    /**
     * Each build loses its log at half of its starts, and the first episode fails only on the tested build. The bound
     * allows for the false alarms of {@code StatusRule}, which are below 1% on average.
     */
    @Test
    void aFailureThatBothBuildsHaveAtRandomIsAlmostNeverNew() throws IOException {
        randomSteps = LOST_WRITE;
        List<ReferenceEvidence> falseAlarms = new ArrayList<>();
        for (firstSeed = 0; firstSeed < 100 * BUDGET_EPISODES; firstSeed += BUDGET_EPISODES) {
            var unused = classify("tails", "heads", LOST_WRITE);
            found.ifPresent(failure -> falseAlarms.add(failure.evidence()));
        }

        assertThat(falseAlarms).hasSizeLessThanOrEqualTo(2);
        assertThat(outcomes).filteredOn(listed -> listed.slipped() == 1).hasSizeGreaterThanOrEqualTo(90);
    }

    /** The tested build loses its log at every other start. */
    @ParameterizedTest
    @CsvSource({"heads", "tails"})
    void aRegressionThatFailsOnlySomeOfTheTimeIsNew(String flaw) throws IOException {
        transientFlaw = Optional.of("amnesia");
        randomSteps = LOST_WRITE;

        assertThat(classify(flaw, "none", LOST_WRITE)).isPresent();
        assertThat(found.orElseThrow().evidence()).isInstanceOfSatisfying(ReferenceEvidence.Sampled.class, trials -> {
            assertThat(trials.build().passed()).isPositive();
            assertThat(trials.reference().failed()).isZero();
        });
    }

    @Test
    void aStoppedRunPlaysNoTrialsAndLeavesItsFailureUndecided() throws IOException {
        stopped = true;

        assertThat(classify("amnesia", "none", LOST_WRITE)).isEmpty();
        assertThat(outcomes).extracting(ListedFailures::undecidedEpisodes).containsExactly(1L);
    }

    @Test
    void aKnownBugThatTheReferenceShowsOnlyAfterSettlingIsOld() throws IOException {
        system = "listed-store";

        assertThat(classify("amnesia", "amnesia_hesitant", LOST_WRITE)).isEmpty();
        assertThat(outcomes.get(0).old()).hasSize(1);
        assertThat(classify("amnesia", "hesitant", LOST_WRITE)).isPresent();
    }
}
