package io.schism.checkers.spi.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Lines;
import io.schism.checkers.Unchecked;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationPair;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests how one history is fed to several checkers. */
class CombinedCheckTest {
    private static final String EARLY_AND_LATE = """
            0 invoke write 1 @10
            0 ok write 1 @20
            0 invoke forbidden @30
            0 ok forbidden @40
            """;

    @Test
    void reportsViolationBeforeHistoryEnds() {
        History history = Lines.history(EARLY_AND_LATE);
        CombinedCheck check = start(HistoryArchive.of(history), new Forbidding());
        history.operations().subList(0, 2).forEach(check::accept);
        assertThat(check.violated()).isFalse();
        check.accept(history.get(2));
        assertThat(check.violatedCheckers()).containsExactly("forbidding");
        assertThat(check.finish().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void buffersOnlyForCheckersThatAreNotIncremental() {
        History history = Lines.history(EARLY_AND_LATE);
        assertThat(start(HistoryArchive.of(history), new Forbidding()).buffering())
                .isEmpty();
        CombinedCheck check = start((from, to, consumer) -> {}, new Forbidding(), new Counting());
        history.operations().forEach(check::accept);
        assertThat(check.buffering()).containsExactly("counting");
        assertThat(check.finish().parts().get(1).reason()).isEqualTo("4");
    }

    @Test
    void crashOfOneCheckerLeavesTheOthers() {
        History history = Lines.history("0 invoke crash @1\n0 ok crash @2");
        CombinedCheck check = start(HistoryArchive.of(history), new Forbidding(), new Counting());
        history.operations().forEach(check::accept);
        assertThat(check.failedCheckers()).containsExactly("forbidding");
        assertThat(check.finish().parts())
                .extracting(CheckResult::verdict)
                .containsExactly(Verdict.UNKNOWN, Verdict.VALID);
    }

    @Test
    void keepsViolationThatPrecedesACrash() {
        History history = Lines.history(EARLY_AND_LATE + "0 invoke crash @50");
        CombinedCheck neverPolled = start(HistoryArchive.of(history), new Forbidding());
        history.operations().forEach(neverPolled::accept);
        CombinedCheck withoutArchive = feed(history, (from, to, consumer) -> {});

        for (CombinedCheck check : List.of(feed(history, HistoryArchive.of(history)), neverPolled, withoutArchive)) {
            CheckResult result = check.finish().parts().get(0);
            assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
            assertThat(result.unchecked()).singleElement().asString().contains("the checker failed");
        }
    }

    @Test
    void crashDoesNotKeepViolationThatFollowsTheCutoff() {
        History history = Lines.history(EARLY_AND_LATE + """
                0 invoke crash @45
                nemesis info harness {"phase":"harness-failed","since":25000000} @50
                1 invoke write 2 @60
                """);

        CheckResult result = feed(history, HistoryArchive.of(history)).finish();

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.parts().get(1).reason()).endsWith("skipped 1 operation");
    }

    @Test
    void namesCheckerThatDefersAsFailedOnlyOnceItsOperationsAreDeleted() {
        AtomicBoolean deleted = new AtomicBoolean();
        CombinedCheck check = feed(Lines.history("0 invoke defer @1"), new HistoryArchive() {
            @Override
            public void read(long from, long to, Consumer<Operation> consumer) {}

            @Override
            public boolean deleted(long index) {
                return deleted.get();
            }
        });
        assertThat(check.deferredCheckers()).containsExactly("forbidding");
        assertThat(check.unchecked().deferred()).containsExactly(new Unchecked.Range(0, 1));
        assertThat(check.failedCheckers()).isEmpty();

        deleted.set(true);

        assertThat(check.failedCheckers()).containsExactly("forbidding");
        assertThat(check.unchecked()).isEqualTo(Unchecked.ABANDONED);
    }

    @Test
    void namesCheckerThatHasGivenUpWithoutThrowing() {
        History history = Lines.history("0 invoke write 1 @1\n0 ok write 1 @2");
        CombinedCheck check = start(HistoryArchive.of(history), new Forbidding(), new UndecidedAtOnce());
        history.operations().forEach(check::accept);

        assertThat(check.violated()).isFalse();
        assertThat(check.failedCheckers()).containsExactly("undecided");
    }

    @Test
    void namesAllCheckersAfterTheCutoff() {
        History history = withFailureSince(25);
        assertThat(feed(history, HistoryArchive.of(history)).failedCheckers()).containsExactly("forbidding");
    }

    @Test
    void withdrawsViolationThatItsCheckerWithdraws() {
        History history = Lines.history("0 invoke forbidden @1\n1 invoke excuse @2");
        assertThat(feed(history, HistoryArchive.of(history)).violated()).isFalse();
    }

    /** The checker dates its violation at time 0, so only checking again shows that it depends on later operations. */
    @Test
    void retractsViolationThatNeedsOperationsAfterTheCutoff() {
        History history = withFailureSince(25);
        CombinedCheck check = feed(history, HistoryArchive.of(history));
        assertThat(check.violated()).isFalse();
        assertThat(check.finish().parts())
                .extracting(CheckResult::verdict)
                .containsExactly(Verdict.VALID, Verdict.UNKNOWN);
    }

    @Test
    void keepsViolationThatPrecedesTheCutoff() {
        History history = withFailureSince(35);
        assertThat(feed(history, HistoryArchive.of(history)).finish().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void withoutArchiveKeepsOnlyViolationThatWasReportedBeforeTheCutoff() {
        HistoryArchive deleted = (from, to, consumer) -> {};
        assertThat(feed(withFailureSince(35), deleted).finish().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(feed(withFailureSince(25), deleted).finish().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void readsArchiveForLateChecker() {
        History history = Lines.history(EARLY_AND_LATE);
        assertThat(late(history, HistoryArchive.of(history)).reason()).isEqualTo("4");
        HistoryArchive withoutStart =
                (from, to, consumer) -> HistoryArchive.of(history).read(2, to, consumer);
        assertThat(late(history, withoutStart).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    private static CheckResult late(History history, HistoryArchive archive) {
        return feed(history, archive).checkFromStart(new Counting(), Budget.ofDefaults());
    }

    private static History withFailureSince(long millis) {
        return Lines.history(EARLY_AND_LATE + "nemesis info harness {\"phase\":\"harness-failed\",\"since\":"
                + millis * 1_000_000 + "} @50");
    }

    private static CombinedCheck feed(History history, HistoryArchive archive) {
        CombinedCheck check = start(archive, new Forbidding());
        for (Operation operation : history.operations()) {
            check.accept(operation);
            check.violated();
        }
        return check;
    }

    private static CombinedCheck start(HistoryArchive archive, Checker... checkers) {
        return new CombinedChecker("run", List.of(checkers), List.of()).start(Budget.ofDefaults(), archive);
    }

    /** Needs the whole history, and returns its size as the reason. */
    private record Counting() implements Checker {
        @Override
        public String name() {
            return "counting";
        }

        @Override
        public CheckResult check(History history, Budget budget) {
            return CheckResult.valid(name(), String.valueOf(history.size()));
        }
    }

    /** Finds every operation undecidable. */
    private record UndecidedAtOnce() implements IncrementalChecker {
        @Override
        public String name() {
            return "undecided";
        }

        @Override
        public IncrementalCheck start(Budget budget, HistoryArchive archive) {
            return new PairedCheck(new ViolationCollector(name())) {
                @Override
                protected void step(Operation operation, OperationPair call) {
                    findings.undecidable(operation, "too hard");
                }

                @Override
                protected CheckResult result() {
                    return findings.result(Map.of(), null, "fine");
                }
            };
        }
    }

    /** Reports an operation named {@code forbidden} until an {@code excuse}; obeys {@code crash} and {@code defer}. */
    private record Forbidding() implements IncrementalChecker {
        @Override
        public String name() {
            return "forbidding";
        }

        @Override
        public IncrementalCheck start(Budget budget, HistoryArchive archive) {
            return new IncrementalCheck() {
                private boolean seen;
                private boolean defers;

                @Override
                public void accept(Operation operation) {
                    if (operation.f().equals("crash")) {
                        throw new IllegalStateException("crash");
                    }
                    seen |= operation.f().equals("forbidden");
                    seen &= !operation.f().equals("excuse");
                    defers |= operation.f().equals("defer");
                }

                @Override
                public Unchecked unchecked() {
                    return defers ? new Unchecked(false, List.of(new Unchecked.Range(0, 1))) : Unchecked.NOTHING;
                }

                @Override
                public boolean violated() {
                    return seen;
                }

                @Override
                public CheckResult finish() {
                    return CheckResult.of(
                            name(), seen ? Verdict.INVALID : Verdict.VALID, "", Map.of("firstViolationNanos", 0L));
                }
            };
        }
    }
}
