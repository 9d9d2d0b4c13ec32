package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.lockstep.toy.PrimaryBackup;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettlingTest {

    @ParameterizedTest
    @CsvSource({
        "lazy, write n1; settle, no-progress (lagging member)",
        "ignoring, write n1; settle, no-progress (ignored member)",
        "half-removing, remove n1 n3; write n1; settle, no-progress (ignored member)",
        "refusing, write n1; settle, no-progress (refusing member)",
        "mute-write, write n1; settle, no-progress (unanswered write)",
        "mute-follower, settle, no-progress (unanswered read)",
        "mute-admin, compact n1; settle, no-progress (unanswered administration)",
        "mute-admin, restart n2, no-progress (shutdown)",
        "failing-admin, restart n2, 'failed-restart (shutdown, java.lang.UnsupportedOperationException)'",
        "null-write, write n1; read n2; check-logs, internal-error (NullPointerException at a client)",
        "unready, settle, no-progress (no read)",
        "idle-admin, remove n1 n3; settle, impossible-response (removal without effect)",
        "idle-admin, transfer n1 n2; heal, impossible-response (transfer without effect)",
        "idle-admin, add-learner n1 n4; heal, lost-member (learner)",
        "all-vote, add-learner n1 n4; heal, impossible-response (role of a member)",
        "failing-admin, administer add-learner, no-progress (refused membership change)",
        "mute-admin, administer add-voter, no-progress (refused membership change)",
        "mute-admin, administer remove, no-progress (refused membership change)",
        "lonely, administer remove; administer remove; administer add-learner, no-progress (refused membership change)",
        "resending, write n1; settle, no-progress (message loop)",
        "greedy, compact n1; settle, lost-member (voter)"
    })
    void detectsASeededBugThatTheControlLacks(String flaw, String steps, String anomaly) throws IOException {
        assertThat(failures(flaw, steps)).containsOnly(anomaly);
        assertThat(failures("none", steps)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"none, settle, 0", "lazy, write n1; settle, 0", "abdicating, crash n1; settle, 1"})
    void countsTheStepsWithoutAVerdict(String flaw, String steps, long expected) throws IOException {
        SearchTotals totals = new SearchTotals();
        totals.add(run(new PrimaryBackup(), 3, flaw, steps));

        assertThat(totals.tolerated().getOrDefault(Tolerance.UNSETTLED, 0L)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "none, administer add-learner, 0",
        "failing-admin, administer add-learner, 0",
        "none, prefer n1 n3; administer transfer, 1",
        "none, add-learner n1 n4; check-failover, 1",
        "none, remove n1 n3; check-stability, 1",
        "none, check-stability, 0",
        "none, check-election, 1",
        "none, prefer n1 n3; prefer n1 n2; administer add-learner, 1",
        "none, prefer n1 n3; prefer n1 n3; administer add-learner, 0",
        "none, administer remove; administer remove; administer remove, 1",
        "reelected, administer add-learner, 1"
    })
    void countsTheAdministrationThatItWaives(String flaw, String steps, long expected) throws IOException {
        SearchTotals totals = new SearchTotals();
        totals.add(run(new PrimaryBackup(), 3, flaw, steps));

        assertThat(totals.tolerated().getOrDefault(Tolerance.WAIVED, 0L)).isEqualTo(expected);
        assertThat(totals.tolerated().getOrDefault(Tolerance.UNSETTLED, 0L)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"lagging-until-term-ends-at-10, true", "lagging-until-term-ends-at-40, false", "none, true"})
    void anElectionThatEndsALongStallIsNoEvidenceAgainstAnotherBuild(String flaw, boolean comparable)
            throws IOException {
        Episode stalled = run(new PrimaryBackup(), 3, "lazy", "write n1; settle");

        assertThat(failures(flaw, "write n1; settle")).isEmpty();
        assertThat(run(new PrimaryBackup(), 3, flaw, "write n1; settle").checkedProgressLike(stalled))
                .isEqualTo(comparable);
    }

    @Test
    void aMessageLoopMayLastUntilATimerEndsIt() throws IOException {
        Episode brief = run(new PrimaryBackup(), 3, "resending-briefly", "write n1; settle");

        assertThat(failures("resending-briefly", "write n1; settle")).isEmpty();
        assertThat(brief.counts().of(Tolerance.UNSETTLED)).isZero();
        assertThat(brief.counts().steps().get(StepKind.DELIVER)).isBetween(500L, 2_000L);
    }

    @Test
    void anEchoOfHeartbeatsIsCutShortAndHidesNoLaggingMember() throws IOException {
        Episode echo = run(new PrimaryBackup(), 3, "echoing", "write n1; settle");

        assertThat(echo.counts().steps().get(StepKind.DELIVER)).isBetween(32L, 499L);
        assertThat(failures("echoing", "write n1; settle")).isEmpty();
        assertThat(failures("echoing-and-lazy", "write n1; settle")).containsOnly("no-progress (lagging member)");
    }

    @Test
    void shrinkingFindsTheCauseOfAStallInItsFirstFailingTrial() throws IOException {
        Episode whole = run(
                new PrimaryBackup(),
                3,
                "ignoring",
                "write n1; " + "deliver heartbeat n1>n2; tick n1; ".repeat(20) + "settle");
        Hit stall = new Hit(whole, whole.failures().get(0));
        List<Integer> failingLengths = new ArrayList<>();
        ScheduleShrinker.Goal goal = trial -> {
            stall.in(trial).ifPresent(same -> failingLengths.add(same.step()));
            return stall.in(trial);
        };

        try (EpisodePool pool = new EpisodePool(new PrimaryBackup(), Optional.empty(), 1)) {
            pool.open(Optional.empty());
            var unused = ScheduleShrinker.shrink(pool, stall, goal, () -> true);
        }

        assertThat(whole.steps()).hasSize(42);
        assertThat(failingLengths)
                .as("each trial that fails has to wait for the stall")
                .containsExactly(2);
    }

    @ParameterizedTest
    @CsvSource({"APPEND, true", "SNAPSHOT, false"})
    void onlyAnExchangeWithoutNewsEndsEarly(String type, boolean early) throws IOException {
        Episode loop = run(new PrimaryBackup(), 3, "resending-" + type, "write n1; settle");

        assertThat(loop.failures())
                .anyMatch(failure -> failure.anomaly().toString().equals("no-progress (message loop)"));
        assertThat(loop.counts().steps().get(StepKind.DELIVER) < 5_000).isEqualTo(early);
    }

    @Test
    void waivesAFailoverWithoutPreVoteOnlyWhileAVoterHasAPriority() throws IOException {
        LockStep system = new PrimaryBackup() {
            @Override
            public Set<Guarantee> guarantees() {
                return Set.of(Guarantee.FAILS_OVER);
            }
        };

        assertThat(run(system, 3, "none", "prefer n1 n3; check-failover")
                        .counts()
                        .of(Tolerance.WAIVED))
                .isOne();
        assertThat(failures(system, "none", "prefer n1 n3; prefer n1 n3; check-failover"))
                .containsOnly("no-progress (no failover)");
    }

    @Test
    void oneKindOfSkippedCheckDoesNotOffsetAnother() throws IOException {
        Episode checked = run(new PrimaryBackup(), 3, "none", "settle");
        Episode unsettled = run(new PrimaryBackup(), 3, "abdicating", "crash n1; settle");
        Episode waived = run(new PrimaryBackup(), 3, "reelected", "administer add-learner");

        assertThat(waived.checkedProgressLike(unsettled)).isFalse();
        assertThat(unsettled.checkedProgressLike(waived)).isFalse();
        assertThat(checked.checkedProgressLike(waived)).isTrue();
        assertThat(waived.checkedProgressLike(waived)).isTrue();
    }

    @Test
    void aFollowerMustServeWhatTheSystemGuarantees() throws IOException {
        assertThat(failures("none", "settle; serve n1; heal")).isEmpty();
        assertThat(failures("none", "serve n2")).containsOnly("no-progress (refused read)");
    }

    @Test
    void aLeaderOwesOnlyTheAdministrationThatIsSureToBeValid() throws IOException {
        assertThat(failures("none", "administer transfer")).containsOnly("no-progress (refused transfer)");
        assertThat(failures("none", "prefer n1 n3; administer transfer")).isEmpty();
        assertThat(failures("failing-admin", "add-learner n1 n4; administer add-learner"))
                .isEmpty();
        assertThat(run(new PrimaryBackup(), 3, "none", "administer add-learner")
                        .counts()
                        .served())
                .isEqualTo(3);
    }

    @Test
    void aClusterThatCannotFailOverStillHeals() throws IOException {
        assertThat(failures("none", "check-failover")).containsOnly("no-progress (no failover)");
        assertThat(failures("none", "prefer n1 n3; check-failover")).containsOnly("no-progress (no failover)");
        assertThat(failures("none", "cut n1 n2; cut n1 n3; heal")).isEmpty();
    }

    @Test
    void checksTheLastVoterLikeAnyLeader() throws IOException {
        String steps = "remove n1 n3; remove n1 n2; serve n1";

        assertThat(failures("mute-write", steps)).containsOnly("no-progress (refused write)");
        assertThat(failures("none", steps)).isEmpty();
    }

    @Test
    void aNewVoterMustCampaign() throws IOException {
        assertThat(failures("all-vote", "add-voter n1 n4; heal campaign"))
                .containsOnly("impossible-response (passive voter)");
        assertThat(failures("all-vote-and-campaign", "add-voter n1 n4; heal campaign"))
                .isEmpty();
    }

    @Test
    void aNewVoterThatIsTheLastNeedNotCampaign() throws IOException {
        String twoLeft = "add-voter n1 n4; remove n1 n3; remove n1 n2; ";

        assertThat(failures("all-vote", twoLeft + "heal campaign")).containsOnly("impossible-response (passive voter)");
        assertThat(failures("all-vote", twoLeft + "remove n1 n1; heal campaign"))
                .isEmpty();
    }

    @Test
    void aClusterThatDoesNotFormFailsOnlyIfItAlsoMakesNoProgress() throws IOException {
        assertThat(failures("mute-write-and-silent", "check-setup")).containsOnly("no-progress (no leader)");
        assertThat(run(new PrimaryBackup(), 3, "mute-write-and-silent", "heal").stuck())
                .isPresent();
        assertThat(failures("silent", "check-setup")).containsOnly("no-progress (unstable leader)");
        assertThat(run(new PrimaryBackup(), 2, "silent", "check-setup").stuck()).isPresent();
        assertThat(failures("none", "check-setup")).isEmpty();
    }

    @Test
    void aNewWriteHidesAFollowerThatLags() throws IOException {
        assertThat(failures("lazy", "write n1; heal")).isEmpty();
    }

    @Test
    void startsNoElectionAgainstALeaderWhoseHeartbeatsAreLate() throws IOException {
        Episode stalled = run(new PrimaryBackup(), 3, "ignoring-and-late", "write n1; settle");

        assertThat(stalled.counts().steps()).containsKey(StepKind.SETTLE).doesNotContainKey(StepKind.TIMEOUT);
        assertThat(failures("ignoring-and-late", "write n1; settle")).containsOnly("no-progress (ignored member)");
        assertThat(failures("late", "write n1; settle")).isEmpty();
    }

    @Test
    void quotesWhatTheLeaderHasLoggedAboutAStalledMemberSinceItsElection() throws IOException {
        assertThat(explanationOfStall("ignoring-with-errors"))
                .contains("from its leader n1: IOException: n3 is unreachable")
                .doesNotContain("n2 is slow");
        assertThat(explanationOfStall("ignoring-with-errors-and-late")).contains("n3 is unreachable");
        assertThat(explanationOfStall("ignoring-with-errors-before-election")).doesNotContain("IOException");
    }

    private static String explanationOfStall(String flaw) throws IOException {
        return run(new PrimaryBackup(), 3, flaw, "write n1; settle")
                .result()
                .allEvidence()
                .filter(evidence -> evidence.anomaly().id().equals("no-progress (ignored member)"))
                .findFirst()
                .orElseThrow()
                .explanation();
    }

    @Test
    void startsAnElectionIfTheLeaderStaysSilent() throws IOException {
        assertThat(run(new PrimaryBackup(), 3, "abdicating", "crash n1; settle")
                        .counts()
                        .steps())
                .containsKey(StepKind.TIMEOUT);
    }

    @Test
    void readsWhatARestartHasRecovered() throws IOException {
        String steps = "write n1; write n1; read n1; crash n1; settle";

        assertThat(run(new ToyStore(), 1, "amnesia", steps).failures()).isNotEmpty();
        assertThat(run(new ToyStore(), 1, "none", steps).failures()).isEmpty();
    }

    private static List<String> failures(String flaw, String steps) throws IOException {
        return failures(new PrimaryBackup(), flaw, steps);
    }

    /** Leaves out the rules of Raft, because n1 leads without an election. */
    static List<String> failures(LockStep system, String flaw, String steps) throws IOException {
        return run(system, 3, flaw, steps).failures().stream()
                .filter(failure -> !failure.checker().equals(ProtocolReport.NAME))
                .map(failure -> failure.anomaly().id())
                .toList();
    }

    private static Episode run(LockStep system, int voters, String flaw, String steps) throws IOException {
        try (EpisodePool pool = new EpisodePool(system, Optional.empty(), 1)) {
            pool.open(Optional.empty());
            return pool.run(
                            new ClusterShape(voters, 0, false, Map.of("flaw", flaw)),
                            Stepper.Script.of(Stream.of(steps.split(";"))
                                    .map(ScheduleStep::parse)
                                    .toList()),
                            () -> true)
                    .orElseThrow();
        }
    }
}
