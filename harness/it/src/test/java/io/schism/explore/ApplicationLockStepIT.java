package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.application.Application;
import io.schism.base.InputException;
import io.schism.explore.internal.compare.Reference;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.ratis.Ratis;
import io.schism.ratis.bank.AsyncBank;
import io.schism.ratis.bank.Bank;
import io.schism.ratis.bank.Bank.Bug;
import io.schism.ratis.bank.VirtualThreadBank;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a user's state machine on Ratis in lock-step. */
@Timeout(600)
class ApplicationLockStepIT {
    private static final Application<Bank> CORRECT = Bank.application(Bug.NONE);
    private static final String OPEN = "write n1 open(bob) \"open bob\"\n";

    @TempDir
    Path directory;

    @Test
    void shrinksASeededBugToAScheduleThatPassesOnceItIsFixed() throws IOException {
        assertThatThrownBy(explorer(Bank.application(Bug.INSTALL_MERGES))
                        .timeLimit(Duration.ofMinutes(5))
                        .shrinkLimit(Duration.ofMinutes(4))::explore)
                .hasMessageContainingAll("INVALID  explore on bank", "installed a snapshot", "balances[");
        Path schedule = directory.resolve("latest/reproducer.schedule").toRealPath();

        assertThat(Files.readAllLines(schedule))
                .filteredOn(line -> line.startsWith("write"))
                .hasSizeBetween(1, 6);
        assertThat(explorer(withBrokenGenerator()).replay(schedule)).exists();
    }

    @Test
    void findsAndReplaysARaceBetweenVirtualThreads() throws IOException {
        Application<Bank> racy = VirtualThreadBank.application(true);

        assertThatThrownBy(explorer(racy).timeLimit(Duration.ofMinutes(5)).shrinkLimit(Duration.ZERO)::explore)
                .hasMessageContainingAll("INVALID  explore on bank", "diverged");
        Path schedule = directory.resolve("latest/reproducer.schedule").toRealPath();

        assertThatThrownBy(() -> explorer(racy).replay(schedule)).hasMessageContainingAll("INVALID", "diverged");
        assertThat(explorer(VirtualThreadBank.application(false)).replay(schedule))
                .exists();
    }

    @Test
    void correctUseOfVirtualThreadsPasses() {
        assertThat(explorer(VirtualThreadBank.application(false))
                        .timeLimit(Duration.ofSeconds(15))
                        .explore())
                .exists();
    }

    @Test
    void blamesTheApplicationForAReadThatOvertakesItsCommand() throws IOException {
        Path schedule = schedule(3, "park n2 Bank.applyTransaction:synchronized\n" + OPEN + """
                deliver append n1>n2
                deliver append-response n2>n1
                deliver append n1>n2
                deliver append-response n2>n1
                read n2 balance(bob) "bob"
                deliver read-index n2>n1
                deliver heartbeat n1>n2
                deliver heartbeat-response n2>n1
                deliver read-index-response n1>n2
                unpark n2
                """);

        assertThatThrownBy(() -> explorer(AsyncBank.application(true)).replay(schedule))
                .hasMessageContainingAll("INVALID", "had not finished it");
        assertThat(explorer(AsyncBank.application(false)).replay(schedule)).exists();
    }

    @Test
    void aFailureOfTheLibraryPassesButHidesNoneOfTheApplication() throws IOException {
        Path schedule = schedule(3, OPEN + """
                deliver append n1>n2
                deliver append-response n2>n1
                read n3 balance(bob) "bob"
                heal move(bob, bob, 1) "move bob bob 1"
                """);

        assertThat(outputOf(() -> explorer(CORRECT).set("read", "stale").replay(schedule)))
                .containsPattern("failure .*stale-read")
                .containsPattern("note .*avoid known bugs");
        assertThatThrownBy(() -> explorer(Bank.application(Bug.SELF_TRANSFER))
                        .set("read", "stale")
                        .replay(schedule))
                .hasMessageContainingAll("INVALID", "Invariant broken");
    }

    @Test
    void theControlRepeatsARaceOfTheLibraryWithASlowCallback() throws IOException {
        ScheduleFile slowReload = ScheduleFile.parse(Files.readString(slowReload()));
        try (EpisodePool pool = new EpisodePool(LockStep.require(CORRECT.system()), Optional.empty(), 1);
                Reference control = Reference.controlOf(pool)) {
            pool.open(Optional.empty());
            control.open(3);
            control.compareWith(pool);
            Episode episode = pool.run(slowReload.shape(), Stepper.Script.of(slowReload.steps()), () -> true)
                    .orElseThrow();

            assertThat(episode.violations())
                    .extracting(violation -> violation.anomaly().id())
                    .containsExactly("ack-survives-restart");
            assertThat(control.violationsIn(episode)).isEqualTo(episode.violations());
        }
    }

    @Test
    void aRaceOfTheLibraryHidesNoBugInTheSameCallback() throws IOException {
        Path schedule = slowReload();

        assertThat(outputOf(() -> explorer(CORRECT).replay(schedule)))
                .containsPattern("failure .*ack-survives-restart");
        assertThatThrownBy(() -> explorer(Bank.application(Bug.INSTALL_MERGES)).replay(schedule))
                .hasMessageContainingAll("INVALID", "balances[bob]");
    }

    /** Returns a schedule in which n2 asks for pre-votes while it loads a snapshot that lacks one of its accounts. */
    private Path slowReload() throws IOException {
        String withoutN2 = """
                write n1 close(bob) "close bob"
                deliver append n1>n3
                deliver append-response n3>n1
                deliver append n1>n3
                deliver append-response n3>n1
                """;
        return schedule(3, OPEN + "settle\n" + withoutN2.repeat(10) + """
                restart n2
                park n2 Bank.reinitialize:getLifeCycle
                deliver snapshot n1>n2
                timeout n2
                unpark n2
                """);
    }

    @Test
    void theAttemptsAtACommandAreOneOperation() throws IOException {
        Path schedule = schedule(3, """
                write n2 call=1 open(bob) "open bob"
                write n1 call=1 open(bob) "open bob"
                write n1 call=1 open(bob) "open bob"
                serve n2 balance(bob) "bob"
                write n1 call=1 open(bob) "open bob"
                """);

        assertThat(outputOf(() -> explorer(CORRECT).replay(schedule))).doesNotContainPattern("(?m)^failure ");
    }

    @Test
    void namesTheSnapshotFileThatWasNotSynced() throws IOException {
        Path schedule = Files.writeString(directory.resolve("test.schedule"), """
                system bank
                cluster voters=1 disks=on workload=application
                write n1 open(bob) "open bob"
                compact n1
                power n1
                """);

        assertThatThrownBy(
                        () -> explorer(Bank.application(Bug.UNSYNCED_SNAPSHOT)).replay(schedule))
                .hasMessageFindingMatch("on n1 discarded unsynced writes to [-\\w]+/sm/snapshot\\.[\\d_]+; sync");
        assertThat(explorer(CORRECT).replay(schedule)).exists();
    }

    @Test
    void aStallThatTheControlLacksFails() throws IOException {
        Path schedule = schedule(1, "heal open(bob) \"open bob\"");

        assertThatThrownBy(() -> explorer(Bank.application(data -> new UnresponsiveBank()))
                        .replay(schedule))
                .hasMessageContainingAll("INVALID", "no write succeeded");
    }

    @Test
    void staticStateIsNoViolation() throws IOException {
        Application<?> counter = Ratis.application(data -> new StaticCounter())
                .named("bank")
                .command("open", (any, state) -> "open bob");

        assertThatThrownBy(explorer(counter).shrinkLimit(Duration.ZERO)::explore)
                .hasMessageContainingAll("UNKNOWN", "static state");
        assertThat(explorer(counter).replay(schedule(1, "heal open(bob) \"open bob\"")))
                .exists();
    }

    @Test
    void aCommandThatNeverSucceedsIsNotValid() {
        assertThatThrownBy(explorer(CORRECT.rejectedIf((name, response) -> name.equals("open")))::explore)
                .hasMessageContainingAll("UNKNOWN", "open", "never succeeded");
    }

    @Test
    void aGeneratorThatThrowsIsAUsageError() {
        assertThatThrownBy(explorer(withBrokenGenerator())::explore)
                .isInstanceOf(InputException.class)
                .hasMessageContaining("generator of open");
    }

    @Test
    void aClusterThatDoesNotStartShowsTheCauseAndKeepsItsLogs() {
        Application<Bank> broken = Bank.application(data -> {
            throw new IOException("no license");
        });

        assertThatThrownBy(explorer(broken)::explore).hasMessageContainingAll("UNKNOWN", "no license");
        assertThat(directory.resolve("latest/inconclusive-1/nodes/n1/output.log"))
                .content()
                .contains("no license");
    }

    private static Application<Bank> withBrokenGenerator() {
        return Ratis.application(data -> new Bank(Bug.NONE)).named("bank").command("open", (any, bank) -> {
            throw new IllegalStateException("a mistake");
        });
    }

    /** Returns an explorer that searches a single episode. */
    private Explorer explorer(Application<?> application) {
        return Explorer.of(application).seed(7).timeLimit(Duration.ZERO).runs(directory);
    }

    private Path schedule(int voters, String steps) throws IOException {
        return Files.writeString(
                directory.resolve("test.schedule"),
                "system bank\ncluster voters=" + voters + " workload=application\n" + steps);
    }

    private static String outputOf(Runnable test) {
        PrintStream original = System.out;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            test.run();
        } finally {
            System.setOut(original);
        }
        return output.toString(StandardCharsets.UTF_8);
    }

    /** Correct if each server has its own JVM. It takes no snapshots. */
    private static final class StaticCounter extends BaseStateMachine {
        private static final AtomicLong COUNT = new AtomicLong();

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            return super.applyTransaction(transaction)
                    .thenApply(echo -> Message.valueOf(Long.toString(COUNT.incrementAndGet())));
        }
    }

    private static final class UnresponsiveBank extends Bank {
        UnresponsiveBank() {
            super(Bug.NONE);
        }

        @Override
        public TransactionContext startTransaction(RaftClientRequest request) {
            return new CompletableFuture<TransactionContext>().join();
        }
    }
}
