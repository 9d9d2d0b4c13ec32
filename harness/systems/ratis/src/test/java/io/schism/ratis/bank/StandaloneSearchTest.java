package io.schism.ratis.bank;

import static io.schism.ratis.bank.StandaloneCheckTest.check;
import static io.schism.ratis.bank.StandaloneCheckTest.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.application.Application;
import io.schism.api.application.ReplicaFailure;
import io.schism.api.application.StandaloneCheck;
import io.schism.api.application.StandaloneReport;
import io.schism.base.InputException;
import io.schism.checkers.Verdict;
import io.schism.ratis.Ratis;
import io.schism.ratis.bank.Bank.Bug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;

/** How deep the check without a cluster goes, and what its report leaves out or adds. */
class StandaloneSearchTest {
    /** Accepts {@code step N} only right after step N - 1. At the last step, a leader counts what others do not. */
    static final class Staircase extends BaseStateMachine {
        static final int STEPS = 8;

        private final boolean buggy;
        private int reached;
        private int arrivals;

        Staircase(boolean buggy) {
            this.buggy = buggy;
        }

        static Application<Staircase> application(boolean buggy) {
            Application<Staircase> stairs = Ratis.application(directory -> new Staircase(buggy))
                    .rejectedIf((request, response) -> new String(response, UTF_8).equals("false"));
            for (int step = 1; step <= STEPS; step++) {
                String number = Integer.toString(step);
                stairs = stairs.command("step" + step, (any, state) -> number);
            }
            for (int other = 0; other < 20; other++) {
                stairs = stairs.command("other" + other, (any, state) -> "0");
            }
            return stairs;
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            int step = Integer.parseInt(
                    transaction.getStateMachineLogEntry().getLogData().toStringUtf8());
            boolean next = step == reached + 1;
            reached += next ? 1 : 0;
            if (next && step == STEPS && (!buggy || transaction.getClientRequest() != null)) {
                arrivals++;
            }
            return CompletableFuture.completedFuture(Message.valueOf(Boolean.toString(next || step == 0)));
        }
    }

    private static StandaloneCheck quick(Application<?> application) {
        return check(application).clockOffset(Duration.ZERO);
    }

    @Test
    void reachesABugBehindEightOfManyCommandsAndShrinksToThem() {
        StandaloneReport report = quick(Staircase.application(true)).cases(500).run();

        assertThat(report.failures()).extracting(ReplicaFailure::subject).containsExactly("Staircase.arrivals");
        assertThat(report.failures().get(0).steps()).hasSize(Staircase.STEPS);
        assertThat(quick(Staircase.application(false)).cases(500).run().verdict())
                .isEqualTo(Verdict.VALID);
    }

    @Test
    void namesCommandsThatRarelySucceed() {
        Application<Bank> bank = Bank.application(Bug.NONE).command("lucky", (any, state) -> {
            any.assume(any.seed() % 100 == 0);
            return "open lucky";
        });
        assertThat(run(Bank.application(Bug.NONE)).toString()).doesNotContain("rarely");
        assertThat(quick(bank).cases(40).run().toString()).containsPattern("rarely +lucky \\d+ of \\d+; .*setUp");
    }

    @Test
    void commitsSetUpCommandsFirstAndKeepsThemInTheTrace() {
        StandaloneCheck check = quick(Staircase.application(true)).cases(40);
        for (int step = 1; step < Staircase.STEPS; step++) {
            check.setUp("prepare", Integer.toString(step));
        }
        assertThat(check.run().failures().get(0).steps())
                .hasSize(Staircase.STEPS)
                .startsWith("index 2: prepare(\"1\")")
                .endsWith("index 9: step8(\"8\")");
    }

    @Test
    void blamesUserWhenSetUpCommandFails() {
        assertThatThrownBy(() -> quick(Staircase.application(false))
                        .setUp("prepare", "2")
                        .run())
                .isInstanceOf(InputException.class)
                .hasMessageContaining("set-up command prepare(\"2\") returned \"false\"");
    }

    @Test
    void saysWhenShrinkingStopped() {
        StandaloneCheck check = quick(Bank.application(Bug.INSTALL_MERGES));

        assertThat(check.run().toString()).doesNotContain("Shrinking stopped");
        assertThat(check.shrinkLimit(Duration.ZERO).run().toString())
                .contains("Shrinking stopped", ".check().seed(1).shrinkLimit(...)", "    index 2: ");
    }

    static final class Statistics {
        long reads;
        long misses;
    }

    /** Has the kinds of field that differ between the replicas of real state machines. */
    static final class Noisy extends Bank {
        private static final AtomicLong INSTANCES = new AtomicLong();

        final long instance = INSTANCES.incrementAndGet();
        final Map<String, String> files = new TreeMap<>();
        final RaftPeerId peer = RaftPeerId.valueOf("peer");
        final Statistics statistics = new Statistics();
        final List<Statistics> all = List.of(statistics);
        private final String directory;

        Noisy(Path directory, Bug bug) {
            super(bug);
            this.directory = directory.toString();
            files.put(directory + "/accounts", directory + "/accounts.tmp");
            files.put("instance", directory.toUri() + "#" + instance);
        }

        @Override
        public synchronized CompletableFuture<Message> query(Message account) {
            statistics.reads++;
            statistics.misses += directory.isEmpty() ? 0 : 2;
            return super.query(account);
        }
    }

    @Test
    void leavesOutWhatDiffersBeforeAnyCommandAndPrintsOneIgnoreCall() {
        Application<Bank> noisy = Bank.application(directory -> new Noisy(directory, Bug.NONE));
        StandaloneReport report = run(noisy);

        assertThat(report.failures())
                .extracting(ReplicaFailure::subject)
                .containsExactly("Statistics.misses", "Statistics.reads");
        assertThat(report.toString())
                .containsOnlyOnce(".ignore(")
                .contains(".ignore(\"Statistics.misses\", \"Statistics.reads\")")
                .contains("not checked  what differs before any command: Noisy.files, Noisy.instance");
        assertThat(run(noisy.ignore("Statistics.misses", "Statistics.reads")).verdict())
                .isEqualTo(Verdict.VALID);
    }

    /** Keeps an entry that differs from the start in the same map as replicated ones. */
    static final class Members extends BaseStateMachine {
        final Map<String, Boolean> members = new TreeMap<>();

        Members() {
            members.put("self", null);
        }

        @Override
        public void notifyLeaderReady() {
            members.put("self", true);
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            members.put("other", transaction.getClientRequest() != null);
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }

    @Test
    void findsABugBesideAnEntryThatIsLeftOut() {
        assertThat(run(Ratis.application(directory -> new Members()).command("add", (any, state) -> "add"))
                        .toString())
                .contains("members[other] is true instead of false", "before any command: Members.members");
    }

    @Test
    void namesTheLargestFieldOfAStateThatIsTooLarge() {
        record Cache(List<Integer> pages, int hits) {}
        record State(List<Integer> accounts, Cache cache) {}
        Application<Bank> bank = Bank.application(Bug.NONE)
                .state(state ->
                        new State(Collections.nCopies(1_000, 0), new Cache(Collections.nCopies(300_000, 0), 0)));

        assertThatThrownBy(() -> run(bank))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("ignore its largest field, cache.pages, or select");
    }

    @Test
    void showsBinaryRequestsAsTheUserDescribesThem() {
        Application<Bank> bank = Ratis.<Bank>application(directory -> new Bank(Bug.NONE))
                .command("open", (any, state) -> ("open " + any.name() + " \0").getBytes(UTF_8))
                .invariant("no account is open", state -> state.accounts().isEmpty());

        assertThat(run(bank).toString())
                .containsPattern("open\\(\\d+ bytes drawn from [a-z]+\\)")
                .contains("add describeRequests(...)");
        assertThat(run(bank.describeRequests((request, payload) -> new String(payload, UTF_8).split(" ", -1)[1]))
                        .toString())
                .containsPattern("index 2: open\\([a-z]+\\)")
                .doesNotContain("describeRequests");
    }

    @Test
    void findsALoadThatDeletesItsSnapshot() {
        Application<Bank> bank = Bank.application(directory -> new Bank(Bug.NONE) {
            @Override
            public synchronized void reinitialize() throws IOException {
                super.reinitialize();
                if (getLatestSnapshot() != null) {
                    Files.delete(getLatestSnapshot().getFiles().get(0).getPath());
                }
            }
        });
        assertThat(run(bank).toString())
                .contains("(snapshot-files) after", "the follower sends the snapshot that it has loaded");
    }

    /** Fails in the first two threads, once they have met, like code with a static buffer. */
    static void failIfJoined(CountDownLatch others) {
        boolean early = others.getCount() > 0;
        others.countDown();
        try {
            if (early && others.await(1, TimeUnit.MINUTES)) {
                throw new IllegalStateException("the buffer was overwritten");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Without a bug, a collision also leaves something behind that fails the next snapshot of both states. */
    static final class Unsynchronized extends Bank {
        static final Set<String> DAMAGED = ConcurrentHashMap.newKeySet();
        static volatile CountDownLatch meeting = new CountDownLatch(0);

        private final boolean leavesDamage;

        Unsynchronized(Bug bug) {
            super(bug);
            leavesDamage = bug == Bug.NONE;
        }

        @Override
        public synchronized long takeSnapshot() throws IOException {
            String state = accounts() + " at " + getLastAppliedTermIndex();
            if (DAMAGED.remove(state)) {
                throw new IllegalStateException("the buffer was overwritten earlier");
            }
            try {
                failIfJoined(meeting);
            } catch (IllegalStateException e) {
                if (leavesDamage) {
                    DAMAGED.add(state);
                }
                throw e;
            }
            return super.takeSnapshot();
        }
    }

    /** Fails at the first command in this JVM, and never again. */
    static final class FailsOnce extends Bank {
        static final AtomicLong APPLIED = new AtomicLong();

        FailsOnce() {
            super(Bug.NONE);
        }

        @Override
        public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            if (APPLIED.getAndIncrement() == 0) {
                throw new IllegalStateException("not initialized yet");
            }
            return super.applyTransaction(transaction);
        }
    }

    @Test
    void reportsAFailureThatDoesNotRecurIfNothingRanBesideIt() {
        FailsOnce.APPLIED.set(0);
        assertThat(quick(Bank.application(directory -> new FailsOnce()))
                        .threads(2)
                        .run()
                        .toString())
                .startsWith("INVALID")
                .contains("not initialized yet");
    }

    @Test
    void separatesCasesThatInterfereAndStillFindsABug() {
        for (Bug bug : List.of(Bug.NONE, Bug.INSTALL_MERGES)) {
            Unsynchronized.DAMAGED.clear();
            Unsynchronized.meeting = new CountDownLatch(2);
            StandaloneReport report = quick(Bank.application(directory -> new Unsynchronized(bug)))
                    .threads(2)
                    .run();

            assertThat(report.verdict()).isEqualTo(bug == Bug.NONE ? Verdict.VALID : Verdict.INVALID);
            assertThat(report.failures()).noneMatch(failure -> failure.thrown().isPresent());
            if (bug == Bug.NONE) {
                assertThat(report.toString())
                        .containsPattern("(one thread|processes) .* the buffer was overwritten.*first replay");
            }
        }
    }
}
