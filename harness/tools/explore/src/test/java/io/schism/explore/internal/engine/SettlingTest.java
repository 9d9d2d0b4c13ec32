package io.schism.explore.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.EmbeddedNode;
import io.schism.api.system.LockStep;
import io.schism.api.system.LockStep.Request;
import io.schism.api.system.LockStep.Task.Option;
import io.schism.checkers.UsageException;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.explore.ToyStore;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.explore.internal.search.EpisodePool;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.explore.internal.search.SearchTotals;
import io.schism.results.Failure;
import io.schism.statemachine.KeyValueStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        "failing-admin, runbook vacuum, no-progress (runbook)",
        "mute-admin, runbook vacuum, no-progress (runbook)",
        "hesitant-admin, runbook at-once, impossible-response (runbook)",
        "mute-admin, runbook at-once, no-progress (runbook)",
        "careless, runbook damage; heal, impossible-response (unsafe start)",
        "mute-admin, administer remove, no-progress (refused membership change)",
        "lonely, administer remove; administer remove; administer add-learner, no-progress (refused membership change)",
        "untidy, check-invariants, broken-invariant (tidy)",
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

        assertThat(totals.unsettled()).isEqualTo(expected);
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
        "none, runbook partition, 0",
        "none, remove n1 n3; runbook partition, 1",
        "none, prefer n1 n3; prefer n1 n2; administer add-learner, 1",
        "none, prefer n1 n3; prefer n1 n3; administer add-learner, 0",
        "none, administer remove; administer remove; administer remove, 1",
        "untidy-and-reelected, check-invariants, 1",
        "reelected, administer add-learner, 1"
    })
    void countsTheAdministrationThatItWaives(String flaw, String steps, long expected) throws IOException {
        SearchTotals totals = new SearchTotals();
        totals.add(run(new PrimaryBackup(), 3, flaw, steps));

        assertThat(totals.waived()).isEqualTo(expected);
        assertThat(totals.unsettled()).isZero();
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
        assertThat(brief.counts().unsettled()).isZero();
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
    void aFailedIsolatedTaskHidesNoOther() throws IOException {
        assertThat(failures("failing-admin", "runbook isolated"))
                .containsOnly("impossible-response (vacuum)", "impossible-response (sweep)");
        assertThat(failures("none", "runbook isolated")).isEmpty();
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

    @Test
    void shrinkingSelectsTheIsolatedOperationThatFailed() throws IOException {
        Episode whole = run(new PrimaryBackup(), 3, "failing-admin", "runbook isolated");
        Failure sweep = whole.failures().stream()
                .filter(failure -> failure.anomaly().id().equals("impossible-response (sweep)"))
                .findFirst()
                .orElseThrow();

        try (EpisodePool pool = new EpisodePool(new PrimaryBackup(), Optional.empty(), 1)) {
            pool.open(Optional.empty());
            assertThat(ScheduleShrinker.shrink(pool, new Hit(whole, sweep), () -> true)
                            .steps())
                    .containsExactly(ScheduleStep.parse("runbook isolated sweep"));
        }
        assertThat(failures("failing-admin", "runbook isolated sweep")).containsOnly("impossible-response (sweep)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"runbook isolated mop", "runbook vacuum vacuum"})
    void onlyAnIsolatedOperationCanRunAlone(String step) throws IOException {
        try (EpisodePool pool = new EpisodePool(new PrimaryBackup(), Optional.empty(), 1)) {
            LockStep.Servers servers = pool.servers(Map.of());

            assertThatThrownBy(() -> StoreLimits.require(
                            servers, StoreLimits.usualKind(servers), List.of(ScheduleStep.parse(step))))
                    .isInstanceOf(UsageException.class)
                    .hasMessageContaining("an isolated operation");
        }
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
    void aPartitionLastsThroughRepeatedTasksAndEndsWithThem() throws IOException {
        assertThat(failures("hesitant-admin", "runbook partition")).isEmpty();
        assertThat(failures("hesitant-admin", "runbook no-partition")).containsOnly("no-progress (runbook)");
    }

    @Test
    void excusesOnlyTheStartThatMustBeRefused() throws IOException {
        assertThat(failures("unforgiving", "runbook damage"))
                .singleElement()
                .asString()
                .startsWith("failed-restart");
        assertThat(failures("panicking", "runbook damage"))
                .singleElement()
                .asString()
                .startsWith("failed-restart");
    }

    @Test
    void onlyARunbookRequiresAHandoverAtAShutdown() throws IOException {
        assertThat(failures("none", "runbook handover")).containsOnly("no-progress (refused transfer)");
        assertThat(failures("none", "restart n1")).isEmpty();
    }

    @Test
    void anInvariantMayBeBrokenOnlyForAWhile() throws IOException {
        assertThat(failures("tidying", "check-invariants")).isEmpty();
        assertThat(run(new PrimaryBackup(), 3, "tidying", "check-invariants")
                        .counts()
                        .repeated())
                .isOne();
        assertThat(run(new PrimaryBackup(), 3, "none", "check-invariants")
                        .counts()
                        .repeated())
                .isZero();
    }

    @Test
    void aBrokenInvariantHidesNoLaterFailure() throws IOException {
        assertThat(failures("untidy", "check-invariants; serve n2"))
                .containsOnly("broken-invariant (tidy)", "no-progress (refused read)");
    }

    @Test
    void countsATaskThatItRepeats() throws IOException {
        assertThat(run(new PrimaryBackup(), 3, "failing-admin", "runbook vacuum")
                        .counts()
                        .repeated())
                .isOne();
        assertThat(run(new PrimaryBackup(), 3, "none", "runbook vacuum")
                        .counts()
                        .repeated())
                .isZero();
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
                        .waived())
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

    private static class PrimaryBackup extends ToyStore {
        @Override
        public Class<? extends EmbeddedNode> nodeClass() {
            return Replica.class;
        }

        @Override
        public boolean supports(Request request) {
            return true;
        }

        @Override
        public Map<String, List<Task>> runbooks() {
            Task write = new Task(new Request.Append(0, false), true);
            return Map.of(
                    "isolated",
                    List.of(
                            atFollower("vacuum").with(Option.ISOLATED),
                            atFollower("sweep").with(Option.ISOLATED)),
                    "at-once",
                    List.of(atFollower("vacuum").with(Option.ONCE)),
                    "damage",
                    List.of(
                            atFollower("damage"),
                            new Task(new Request.ShutDown(), false).with(Option.REFUSES_TO_START)),
                    "partition",
                    List.of(
                            write.with(Option.PARTITIONED),
                            atFollower("lag").with(Option.PARTITIONED),
                            atFollower("catch-up")),
                    "no-partition",
                    List.of(write, atFollower("lag")),
                    "vacuum",
                    List.of(atFollower("vacuum")),
                    "handover",
                    List.of(new Task(new Request.ShutDown(), true)));
        }

        private static Task atFollower(String operation) {
            return new Task(new Request.Maintain(operation), false);
        }

        @Override
        public Set<Guarantee> guarantees() {
            return EnumSet.complementOf(EnumSet.of(Guarantee.FOLLOWERS_CAMPAIGN));
        }
    }

    /** n1 sends its whole log with each write and heartbeat. */
    public static class Replica implements EmbeddedNode {
        private final KeyValueStateMachine store = new KeyValueStateMachine();
        private final List<byte[]> log = new ArrayList<>();
        private Set<String> members;
        private Context context;
        private String flaw;
        private long term = 1;
        private int ticks;
        private int inspections;
        private int requests;

        private record State(List<byte[]> log, Set<String> members) {}

        @Override
        public void start(Context newContext) throws IOException {
            context = newContext;
            flaw = context.setting("flaw");
            members = new TreeSet<>(context.voters());
            refuseIfDamaged();
            Path marker = context.data().resolve("started");
            boolean abdicates = flaw.endsWith("silent") || (flaw.equals("abdicating") && Files.exists(marker));
            Files.writeString(marker, "");
            if (flaw.endsWith("campaign") && context.name().equals("n4")) {
                RaftMessage vote = RaftMessage.of(RaftMessage.MessageType.PRE_VOTE, "n4", "n1", 2);
                var unused = Executors.newSingleThreadScheduledExecutor()
                        .schedule(() -> context.send("n1", "pre-vote", "", Optional.of(vote)), 3, TimeUnit.SECONDS);
            }
            if (context.name().equals("n1") && !abdicates) {
                var unused = Executors.newSingleThreadScheduledExecutor()
                        .scheduleAtFixedRate(this::heartbeat, 1, 1, TimeUnit.SECONDS);
            }
        }

        private void refuseIfDamaged() throws IOException {
            Path damage = context.data().resolve("damage");
            boolean damaged = flaw.equals("unforgiving") ? Files.exists(damage) : Files.deleteIfExists(damage);
            if (damaged && !flaw.equals("careless")) {
                Runtime.getRuntime().halt(flaw.equals("panicking") ? 2 : 1);
            }
        }

        private void heartbeat() {
            if (++ticks == 1 && flaw.startsWith("resending") && !log.isEmpty()) {
                context.send("n3", "again", "again", Optional.empty());
            }
            if (flaw.startsWith("lagging-until")) {
                term += flaw.endsWith("-at-" + ticks) ? 1 : 0;
                send(term == 1 ? List.of() : log);
            } else if (flaw.matches("resending(-[A-Z]+)?") || (flaw.endsWith("briefly") && ticks < 20)) {
                send(List.of());
            } else if (!flaw.endsWith("late") || ticks % 5 != 0) {
                send(flaw.endsWith("lazy") ? List.of() : log);
            }
        }

        private void send(List<byte[]> entries) {
            for (String member : members) {
                if (!member.equals("n1") && !(flaw.startsWith("ignoring") && member.equals("n3"))) {
                    context.send(
                            member,
                            "heartbeat",
                            new State(List.copyOf(entries), Set.copyOf(members)),
                            Optional.of(RaftMessage.of(RaftMessage.MessageType.HEARTBEAT, "n1", member, term)));
                }
            }
        }

        @Override
        public void receive(String from, Object message) {
            if (message.equals("again")) {
                // Only n1 has a clock, which ends a brief loop.
                if (!flaw.endsWith("briefly") || ticks < 20) {
                    context.send(from, "again", message, describeRepeat(from));
                }
            } else if (message.equals("ok") && flaw.startsWith("echoing")) {
                context.send(from, "heartbeat", new State(List.of(), Set.copyOf(members)), Optional.empty());
            } else if (message instanceof State state && !flaw.equals("refusing")) {
                state.log().stream().skip(log.size()).forEach(this::apply);
                members = state.members();
                context.send(
                        from,
                        "heartbeat-response",
                        "ok",
                        Optional.of(
                                RaftMessage.of(RaftMessage.MessageType.HEARTBEAT_RESPONSE, context.name(), from, 1)));
            }
        }

        private Optional<RaftMessage> describeRepeat(String to) {
            return Stream.of(RaftMessage.MessageType.values())
                    .filter(type -> flaw.equals("resending-" + type.name()))
                    .findFirst()
                    .map(type -> context.name().equals("n1") ? type : RaftMessage.MessageType.APPEND_RESPONSE)
                    .map(type -> RaftMessage.of(type, context.name(), to, 1));
        }

        private byte[] apply(byte[] command) {
            log.add(command);
            return store.apply(log.size(), command);
        }

        @Override
        public CompletableFuture<byte[]> write(byte[] command) {
            byte[] response = apply(command);
            ticks = flaw.startsWith("resending") ? 0 : ticks;
            send(log);
            if (flaw.equals("null-write")) {
                return CompletableFuture.completedFuture(null);
            }
            return flaw.startsWith("mute-write")
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(response);
        }

        @Override
        public CompletableFuture<byte[]> read(byte[] query) {
            if (context.name().equals("n1") && !flaw.equals("unready")) {
                context.configured(
                        log.size(),
                        0,
                        flaw.startsWith("all-vote") ? List.copyOf(members) : context.voters(),
                        List.of());
                return CompletableFuture.completedFuture(store.read(query));
            }
            return flaw.equals("mute-follower")
                    ? new CompletableFuture<>()
                    : CompletableFuture.failedFuture(new IOException("not ready"));
        }

        @Override
        public CompletableFuture<?> administer(Request request) throws IOException {
            if (flaw.equals("hesitant-admin") && ++requests < 3) {
                throw new IllegalStateException("not yet");
            } else if (request.equals(new Request.Maintain(log.isEmpty() ? "catch-up" : "lag"))) {
                throw new IllegalStateException("the log has " + log.size() + " entries");
            } else if (request.equals(new Request.Maintain("damage"))) {
                Files.createFile(context.data().resolve("damage"));
            } else if (flaw.equals("idle-admin")) {
                return CompletableFuture.completedFuture(true);
            } else if (flaw.equals("reelected")) {
                term++;
                throw new IllegalStateException("the leader stepped down");
            } else if (flaw.equals("half-removing")) {
                flaw = "ignoring";
                throw new IllegalStateException("the removal failed");
            } else if (flaw.equals("lonely") && members.size() == 1) {
                throw new IllegalStateException("there is no quorum");
            } else if (request instanceof Request.Add add) {
                members.add(add.member().name());
            } else if (request instanceof Request.Remove remove) {
                members.remove(remove.member().name());
            } else if (flaw.equals("greedy")) {
                members.remove("n3");
            } else if (request instanceof Request.Transfer || flaw.equals("failing-admin")) {
                throw new UnsupportedOperationException();
            }
            return flaw.equals("mute-admin") ? new CompletableFuture<>() : CompletableFuture.completedFuture(true);
        }

        @Override
        public Map<String, String> brokenInvariants() {
            term += flaw.endsWith("and-reelected") ? 1 : 0;
            boolean broken = flaw.startsWith("untidy") || (flaw.equals("tidying") && ++inspections < 50);
            return broken && context.name().equals("n3") ? Map.of("tidy", "a file remains") : Map.of();
        }

        @Override
        public byte[] readLocal(byte[] request) {
            return store.read(request);
        }

        @Override
        public Collection<String> members() {
            return members;
        }
    }
}
