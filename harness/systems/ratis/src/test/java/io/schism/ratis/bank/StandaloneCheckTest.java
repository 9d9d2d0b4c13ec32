package io.schism.ratis.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.application.Application;
import io.schism.api.application.ReplicaFailure;
import io.schism.api.application.ReplicaFailure.Category;
import io.schism.api.application.StandaloneCheck;
import io.schism.api.application.StandaloneReport;
import io.schism.base.InputException;
import io.schism.checkers.Verdict;
import io.schism.ratis.Ratis;
import io.schism.ratis.bank.Bank.Bug;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandaloneCheckTest {
    static StandaloneCheck check(Application<?> application) {
        return application.check().seed(1).cases(160).timeLimit(Duration.ofHours(1));
    }

    /** Runs without the twin's class loader, which takes most of the time. */
    static StandaloneReport run(Application<?> application) {
        return check(application).clockOffset(Duration.ZERO).run();
    }

    @Test
    void passesCorrectBankAndCountsWhatItCompared() {
        assertThat(check(Bank.application(Bug.NONE)).verify().toString())
                .startsWith("VALID  bank on ratis without a cluster, seed 1")
                .containsPattern("160 cases with up to \\d\\d successful commands; 1\\d\\d had at least 3")
                .containsPattern("with [1-9]\\d+ restarts and [1-9]\\d installed snapshots")
                .containsOnlyOnce("not checked")
                .contains("not checked  disk faults")
                .doesNotContain("isolation", "time limit", "rarely", "one thread");
    }

    @Test
    void reportsUnknownWhenTheTimeLimitLeavesTooFewCases() {
        StandaloneCheck check = check(Bank.application(Bug.NONE)).clockOffset(Duration.ZERO);

        assertThat(check.timeLimit(Duration.ZERO).run().toString())
                .startsWith("UNKNOWN")
                .contains("too little was tested", "raise .check().timeLimit(...)", "1 case with")
                .doesNotContain("no request was generated");
    }

    @Test
    void doesNotSuggestIgnoringAFieldBesideAWrongResponse() {
        assertThat(run(Bank.application(Bug.FIELD_NOT_IN_SNAPSHOT)).toString())
                .contains("State diverged", "may explain the wrong responses")
                .doesNotContain(".ignore(");
    }

    @Test
    void reportsTheWrongResponsesOfAReplicaOnceAndThenTheDivergedField() {
        StandaloneReport report = run(Bank.application(Bug.DEPENDS_ON_ROLE)
                .command(
                        "pay",
                        (any, bank) -> "move " + any.of(bank.accounts()) + " " + any.of(bank.accounts()) + " 1"));

        assertThat(report.failures())
                .extracting(ReplicaFailure::subject)
                .containsExactlyInAnyOrder("move", "pay", "Bank.transfers")
                .endsWith("Bank.transfers");
        assertThat(report.toString())
                .containsOnlyOnce("Wrong response")
                .containsPattern("wrong responses on this replica: (pay|move)\\.")
                .containsPattern("State diverged.*\\R    index 2: open");
    }

    @ParameterizedTest
    @CsvSource({
        "FIELD_NOT_IN_SNAPSHOT, STATE, transfers is 0 instead of 1",
        "INSTALL_MERGES, STATE, after a snapshot was installed",
        "STALE_SNAPSHOT_INDEX, SNAPSHOT_INDEX, holds the state of index",
        "DEPENDS_ON_ROLE, RESPONSE, on the leader",
        "STALE_READ_VIEW, RESPONSE, balance(",
        "SELF_TRANSFER, INVARIANT, the balances add up to zero"
    })
    void findsAndShrinksSeededBug(Bug bug, Category category, String message) {
        StandaloneReport report = run(Bank.application(bug));

        assertThat(report.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report.failures()).anySatisfy(failure -> {
            assertThat(failure.category()).isEqualTo(category);
            assertThat(failure.message()).contains(message);
        });
        assertThat(report.failures().get(0).steps())
                .filteredOn(step -> step.startsWith("index"))
                .hasSizeBetween(1, 6);
    }

    @Test
    void repeatsReportForSameSeedOnAnyNumberOfThreads() {
        Application<Bank> bank = Bank.application(Bug.INSTALL_MERGES);
        StandaloneCheck check = check(bank).clockOffset(Duration.ZERO);
        assertThat(check.threads(4).run()).hasToString(check.threads(1).run().toString());
    }

    static final class Metered extends Bank {
        long reads;

        Metered(Bug bug) {
            super(bug);
        }

        @Override
        public synchronized CompletableFuture<Message> query(Message account) {
            reads++;
            return super.query(account);
        }
    }

    @Test
    void printsLineThatIgnoresOnlyHarmlessField() {
        Application<Bank> metered = Bank.application(directory -> new Metered(Bug.NONE));
        assertThat(run(metered).toString()).contains("add .ignore(\"Metered.reads\")", "query balance(");
        assertThat(run(metered.ignore("Metered.reads")).verdict()).isEqualTo(Verdict.VALID);

        Application<Bank> buggy = Bank.application(directory -> new Metered(Bug.FIELD_NOT_IN_SNAPSHOT));
        assertThat(run(buggy.ignore("Metered.reads")).failures())
                .extracting(ReplicaFailure::subject)
                .contains("Bank.transfers");
    }

    /** Returns the time in years, which a twin that merely ran later would not expose. */
    static final class Dated extends BaseStateMachine {
        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            long year = Duration.ofDays(365).toMillis();
            long now =
                    switch (transaction.getStateMachineLogEntry().getLogData().toStringUtf8()) {
                        case "millis" -> System.currentTimeMillis() / year;
                        case "instant" -> Instant.now().toEpochMilli() / year;
                        case "date" -> new java.util.Date().getTime() / year;
                        case "clock" -> java.time.Clock.systemUTC().millis() / year;
                        case "zoned" -> LocalDate.now(ZoneOffset.UTC).getYear();
                        default -> 0;
                    };
            return CompletableFuture.completedFuture(Message.valueOf(Long.toString(now)));
        }
    }

    @Test
    void findsEveryWayOfReadingWallClock() {
        List<String> clocks = List.of("millis", "instant", "date", "clock", "zoned");
        Application<Dated> dated = Ratis.application(directory -> new Dated()).command("none", (any, state) -> "none");
        for (String clock : clocks) {
            dated = dated.command(clock, (any, state) -> clock);
        }
        assertThat(check(dated).run().failures())
                .extracting(ReplicaFailure::subject)
                .containsExactlyInAnyOrderElementsOf(clocks);
    }

    static final class StaticCounter extends BaseStateMachine {
        static final AtomicLong COUNT = new AtomicLong();

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            return CompletableFuture.completedFuture(Message.valueOf(Long.toString(COUNT.incrementAndGet())));
        }
    }

    @Test
    void isolatesInstancesThatShareStaticState() {
        Application<StaticCounter> counter = Ratis.application(directory -> new StaticCounter())
                .command("increment", (any, state) -> "increment")
                .state(state -> StaticCounter.COUNT);
        assertThat(check(counter).cases(2).run().toString())
                .startsWith("UNKNOWN")
                .contains("its own static fields");
    }

    @Test
    void namesChecksThatDidNotApply() {
        Application<?> echo =
                Ratis.application(directory -> new BaseStateMachine()).command("echo", (any, state) -> any.name());
        assertThat(run(echo).toString())
                .startsWith("UNKNOWN")
                .contains("not checked  installing snapshots", "not checked  the state");

        record OnDisk(Set<String> accounts, Path archive) {}
        Application<Bank> bank = Bank.application(Bug.NONE)
                .state(state -> new OnDisk(state.accounts(), Path.of("archive").toAbsolutePath()));
        assertThat(run(bank).toString()).startsWith("VALID").contains("not checked  the files or databases of archive");
    }

    @Test
    void passesStateMachineThatRespondsOnlyOnLeader() {
        Application<Bank> bank = Bank.application(directory -> new Bank(Bug.NONE) {
            @Override
            public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
                return super.applyTransaction(transaction)
                        .thenApply(reply -> transaction.getClientRequest() == null ? null : reply);
            }
        });
        assertThat(run(bank).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    @Tag("slow")
    void isolatesInstancesThatShareOnlyIdCounter() {
        Application<StaticCounter> counter = Ratis.application(directory -> new StaticCounter())
                .command("increment", (any, state) -> "increment")
                .query("ping", (any, state) -> "ping");
        assertThat(check(counter).cases(2).run().toString())
                .startsWith("UNKNOWN")
                .contains("its own static fields");
    }

    @Test
    void reportsUnknownWhenCommandNeverSucceeds() {
        Application<Bank> bank = Bank.application(Bug.NONE)
                .command("typo", (any, state) -> "opne alice")
                .command("impossible", (any, state) -> any.of(List.of()))
                .rejectedIf((request, response) -> new String(response, StandardCharsets.UTF_8).startsWith("unknown"));
        assertThat(run(bank).toString())
                .startsWith("UNKNOWN")
                .contains(
                        "typo never succeeded: typo(\"opne alice\") returned \"unknown command\"",
                        "impossible never succeeded: no request");
    }

    @Test
    void blamesUserWhenGeneratorThrows() {
        assertThatThrownBy(() -> run(Bank.application(Bug.NONE)
                        .command("broken", (any, state) -> List.of().get(0))))
                .isInstanceOf(InputException.class)
                .hasMessageContainingAll("the generator of broken threw", "at StandaloneCheckTest.java:");
    }

    @Test
    void namesCapturedValueThatCannotBeCopied() {
        assertThatThrownBy(() -> check(Bank.application(Bug.NONE).query("captures", (any, state) -> toString()))
                        .run())
                .isInstanceOf(InputException.class)
                .hasMessageContaining("captures an instance of " + StandaloneCheckTest.class.getName());
    }

    @Test
    void reportsUnknownWhenCallNeverReturns() {
        Application<Bank> blocked = Bank.application(directory -> new Bank(Bug.NONE) {
            @Override
            public synchronized CompletableFuture<Message> query(Message account) {
                return new CompletableFuture<>();
            }
        });
        assertThat(check(blocked).callTimeout(Duration.ofMillis(200)).run().toString())
                .startsWith("UNKNOWN")
                .contains("did not return within 200 ms");
    }

    @Test
    void reportsUnknownWhenStateMachineNeedsServer() {
        Application<Bank> bank = Bank.application(directory -> new Bank(Bug.NONE) {
            @Override
            public synchronized CompletableFuture<Message> query(Message account) {
                return getServer()
                        .thenApply(
                                server -> Message.valueOf(server.getServerRpc().toString()));
            }
        });
        assertThat(run(bank).toString()).startsWith("UNKNOWN").contains("RaftServer.getServerRpc");
    }
}
