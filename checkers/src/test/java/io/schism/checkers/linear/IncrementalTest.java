package io.schism.checkers.linear;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.BaselineVerdicts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Lines;
import io.schism.checkers.Unchecked;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.oracle.RandomHistories;
import io.schism.checkers.oracle.ReferenceModel;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that the result does not depend on where windows end, and that valid keys are never read again. */
class IncrementalTest {
    private static final Budget BUDGET = Budget.ofDefaults().withThreads(1);
    private static final Budget SMALL_HEAP = BUDGET.withBytes(320_000);
    private static final Linearizable REGISTER = Linearizable.of(Models.named("cas-register"));
    private static final HistoryArchive NO_ARCHIVE = (from, to, consumer) -> {
        throw new AssertionError("the archive was read");
    };

    private static List<String> kinds() {
        return DifferentialTest.kinds();
    }

    @ParameterizedTest
    @MethodSource("kinds")
    @Tag("slow")
    void tinyWindowsAgreeWithReferenceSearch(String kind) {
        compare(kind, Long.getLong("schism.seed", 1), Integer.getInteger("schism.histories", 150));
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("kinds")
    void tinyWindowsAgreeWithReferenceSearchOnManyHistories(String kind) {
        compare(kind, 1_000_000, 20_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"register", "cas-register", "multi-register", "mutex", "fifo-queue", "unordered-queue", "set"})
    @Tag("slow")
    void agreesWithBaseline(String model) {
        Linearizable checker = Linearizable.of(Models.named(model));
        BaselineVerdicts.assertSame(
                model,
                200,
                seed -> {
                    Random random = new Random(seed);
                    return RandomHistories.generate(
                            ReferenceModel.named(model), random, 2 + random.nextInt(5), 6 + random.nextInt(40));
                },
                history -> {
                    IncrementalCheck check =
                            checker.start(BUDGET, HistoryArchive.of(history), Thresholds.ofSizes(3, 2));
                    history.operations().forEach(check::accept);
                    return check.finish().verdict();
                });
    }

    /** A model may use assertions or miss a class, and the key may be checked on a thread that nobody observes. */
    @Test
    void errorInModelLeavesKeysUndecided() {
        Model broken = new Model() {
            @Override
            public String name() {
                return "broken";
            }

            @Override
            public Object initial(@Nullable Object value) {
                return 0L;
            }

            @Override
            public Action toAction(Call call) {
                return state -> {
                    throw new AssertionError("seeded");
                };
            }
        };
        List<Operation> operations = new ArrayList<>();
        for (long key = 0; key < 8; key++) {
            operations.add(new Operation(2 * key, -1, 0, Type.INVOKE, "add", key, 1L, null));
            operations.add(new Operation(2 * key + 1, -1, 0, Type.OK, "add", key, 1L, null));
        }

        CheckResult result = Linearizable.of(broken).check(History.of(operations), BUDGET.withThreads(4));

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).contains("AssertionError: seeded");
        assertThat(result.details()).containsEntry("unknownKeyCount", 8L);
    }

    private static void compare(String kind, long first, int histories) {
        Model model = DifferentialTest.model(kind);
        Linearizable checker = Linearizable.of(model);
        List<Verdict> seen = new ArrayList<>();
        for (long seed = first; seed < first + histories; seed++) {
            Random random = new Random(seed);
            History history = RandomHistories.generate(
                    ReferenceModel.named(kind), random, 2 + random.nextInt(5), 6 + random.nextInt(20));
            Verdict expected;
            try {
                expected = ReferenceSearch.run(
                                DifferentialTest.calls(model, history),
                                model.initial(null),
                                BudgetMeter.start(BUDGET).withSteps(3_000))
                        .verdict();
            } catch (BudgetExceededException e) {
                continue; // Too many indeterminate calls for the reference search.
            }
            if (history.operations().stream().noneMatch(operation -> operation.type() == Type.OK)) {
                continue;
            }
            Thresholds sizes = Thresholds.ofSizes(1 + random.nextInt(6), 1 + random.nextInt(4));
            IncrementalCheck check = checker.start(BUDGET, HistoryArchive.of(history), sizes);
            boolean violated = false;
            for (Operation operation : history.operations()) {
                check.accept(operation);
                violated |= random.nextInt(4) == 0 && check.violated();
            }
            CheckResult result = check.finish();

            assertThat(result.verdict()).as("%s, seed %d", kind, seed).isEqualTo(expected);
            assertThat(violated && expected == Verdict.VALID)
                    .as("false alarm: %s, seed %d", kind, seed)
                    .isFalse();
            if (seed % 4 == 0) {
                assertThat(result).as("%s, seed %d", kind, seed).isEqualTo(checker.check(history, BUDGET));
            }
            seen.add(expected);
        }
        assertThat(seen).contains(Verdict.VALID, Verdict.INVALID);
    }

    @Test
    void indeterminateWriteTakesEffectManyWindowsLaterButOnlyOnce() {
        Script script = new Script().call("k", "write", -1L, Type.INFO);
        for (long value = 0; value < 1_000; value++) {
            script.call("k", "write", value, value % 10 == 0 ? Type.INFO : Type.OK);
        }
        script.call("k", "read", -1L, Type.OK).call("k", "write", 7L, Type.OK);
        IncrementalCheck check = script.feed(BUDGET, NO_ARCHIVE);

        assertThat(check.violated()).isFalse();
        assertThat(check.finish().verdict()).isEqualTo(Verdict.VALID);

        script.call("k", "read", -1L, Type.OK);
        assertThat(script.feed(BUDGET, NO_ARCHIVE).violated()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mutex", "fencing-lock"})
    void lockTimeoutsCostNothingUntilTheirProcessReleases(String model) {
        StringBuilder lines = new StringBuilder();
        for (int process = 1; process <= 3_000; process++) {
            lines.append("%1$d invoke acquire\n%1$d info acquire\n".formatted(process));
            lines.append("0 invoke acquire\n0 ok acquire %d\n0 invoke release\n0 ok release\n".formatted(process));
        }
        String release = "7 invoke release\n7 ok release\n";
        for (int releases = 1; releases <= 2; releases++) {
            IncrementalCheck check =
                    Linearizable.of(Models.named(model)).start(BUDGET, NO_ARCHIVE, Thresholds.ofSizes(100, 100));
            Lines.history(lines + release.repeat(releases)).operations().forEach(check::accept);

            assertThat(check.violated()).isEqualTo(releases == 2);
            assertThat(check.unchecked()).isEqualTo(Unchecked.NOTHING);
        }
    }

    @Test
    void remembersRetiredKeys() {
        Script script = new Script();
        for (long key = 0; key < 500; key++) {
            script.call(key, "write", 1L, Type.OK).call(key, "write", 2L, Type.OK);
        }
        script.call(0L, "read", 2L, Type.OK);
        assertThat(script.feed(BUDGET, NO_ARCHIVE).finish().verdict()).isEqualTo(Verdict.VALID);

        script.call(1L, "read", 1L, Type.OK);
        CheckResult result = script.feed(BUDGET, script.archive()).finish();

        assertThat(result.reason()).startsWith("Stale read: read by process 1001 (key 1,");
        assertThat(result).isEqualTo(REGISTER.check(script.history(), BUDGET));
    }

    @Test
    void showsLastOperationsIfKeyCannotBeReadAgain() {
        Script script = new Script();
        for (long value = 0; value < 1_000; value++) {
            script.call("k", "write", value, Type.OK);
        }
        script.call("k", "read", 3L, Type.OK).call("k", "write", 0L, Type.OK);
        HistoryArchive truncated = (from, to, consumer) -> script.archive().read(Math.max(from, 501), to, consumer);

        CheckResult result = script.feed(BUDGET, truncated).finish();

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason())
                .isEqualTo("Not linearizable: read by process 1000 (key k, operation 2001) returned 3, but no"
                        + " order of the operations up to that point allows this");
        assertThat(result.evidence().get(0).operations()).hasSize(42);
        assertThat(script.feed(BUDGET.withBytes(100_000), script.archive())
                        .finish()
                        .reason())
                .as("a key that does not fit into memory")
                .startsWith("Stale read");
    }

    @Test
    void readsKeyAgainIfWindowsStopSuitingIt() {
        Script script = new Script();
        for (int i = 0; i < 100; i++) {
            script.call("k", "write", "v" + i, Type.OK);
        }
        script.call("k", "append", "!", Type.OK).call("k", "cas", List.of("v99!", "v"), Type.OK);
        Linearizable checker = Linearizable.of(Models.named("kv"));

        assertThat(script.feed(checker, BUDGET, script.archive()).finish().verdict())
                .isEqualTo(Verdict.VALID);
        CheckResult truncated =
                script.feed(checker, BUDGET, (from, to, consumer) -> {}).finish();
        assertThat(truncated.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(truncated.reason()).endsWith("the oldest operations are no longer stored");
    }

    @Test
    void saysWhichOperationsItDefersOrAbandons() {
        Linearizable checker = Linearizable.of(Models.named("kv"));
        Script script = new Script().call("other", "write", "v", Type.OK);
        for (int i = 0; i < 100; i++) {
            script.call("k", "write", "v" + i, Type.OK);
        }
        assertThat(unchecked(script, checker)).isEqualTo(Unchecked.NOTHING);

        script.call("k", "append", "!", Type.OK);
        assertThat(unchecked(script, checker)).isEqualTo(Unchecked.NOTHING);

        script.call("k", "cas", List.of("v99!", "v"), Type.OK);
        assertThat(unchecked(script, checker)).isEqualTo(new Unchecked(false, List.of(new Unchecked.Range(2, 206))));

        script.call("k", "unsupported", null, Type.OK);
        assertThat(unchecked(script, checker)).isEqualTo(Unchecked.ABANDONED);
    }

    private static Unchecked unchecked(Script script, Linearizable checker) {
        IncrementalCheck check = script.feed(checker, BUDGET, script.archive());
        assertThat(check.violated()).isFalse();
        return check.unchecked();
    }

    @Test
    void waitsForOutcomeOfPendingWrite() {
        History history = Lines.history("""
                0 invoke write 1
                1 invoke read
                1 ok read 1
                0 fail write 1
                """);
        IncrementalCheck check = REGISTER.start(BUDGET, HistoryArchive.of(history));
        history.operations().subList(0, 3).forEach(check::accept);
        assertThat(check.violated()).isFalse();

        check.accept(history.get(3));

        assertThat(check.violated()).isTrue();
        assertThat(check.finish().reason()).startsWith("Aborted read");
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "write"})
    void checksPastCallThatNeverCompletes(String f) {
        Script script = behindOpenCall(f);
        assertThat(script.feed(SMALL_HEAP, NO_ARCHIVE).finish().verdict()).isEqualTo(Verdict.VALID);

        script.call("k", "read", -1L, Type.OK);
        assertThat(script.feed(SMALL_HEAP, NO_ARCHIVE).violated()).isEqualTo(f.equals("read"));
    }

    @ParameterizedTest
    @CsvSource({"write, OK, VALID", "write, INFO, VALID", "write, FAIL, INVALID", "read, OK, INVALID"})
    void checksOutcomeOfOverdueCall(String f, Type outcome, Verdict expected) {
        Script script = behindOpenCall(f).call("k", "read", f.equals("write") ? -1L : 799L, Type.OK);
        script.operations.add(new Operation(script.operations.size(), -1, 9_999, outcome, f, "k", -1L, null));

        assertThat(script.feed(SMALL_HEAP, script.archive()).finish().verdict()).isEqualTo(expected);
    }

    private static Script behindOpenCall(String f) {
        Script script = new Script();
        script.operations.add(new Operation(0, -1, 9_999, Type.INVOKE, f, "k", -1L, null));
        for (long value = 0; value < 800; value++) {
            script.call("k", "write", value, Type.OK);
        }
        return script;
    }

    @Test
    void reportsViolationInQueueBeforeTheEnd() {
        Script script = new Script()
                .call("q", "enqueue", 1L, Type.OK)
                .call("q", "enqueue", 2L, Type.OK)
                .call("q", "dequeue", 2L, Type.OK);

        assertThat(script.feed(Linearizable.of(Models.named("fifo-queue")), BUDGET, NO_ARCHIVE)
                        .violated())
                .isTrue();
    }

    /** Builds a history of calls that do not overlap. */
    private static final class Script {
        private final List<Operation> operations = new ArrayList<>();

        Script call(Object key, String f, @Nullable Object value, Type outcome) {
            int process = operations.size() / 2;
            operations.add(new Operation(operations.size(), -1, process, Type.INVOKE, f, key, value, null));
            operations.add(new Operation(operations.size(), -1, process, outcome, f, key, value, null));
            return this;
        }

        History history() {
            return History.of(operations);
        }

        HistoryArchive archive() {
            return HistoryArchive.of(history());
        }

        IncrementalCheck feed(Budget budget, HistoryArchive archive) {
            return feed(REGISTER, budget, archive);
        }

        IncrementalCheck feed(Linearizable checker, Budget budget, HistoryArchive archive) {
            IncrementalCheck check = checker.start(budget, archive, Thresholds.ofSizes(64, 16));
            operations.forEach(check::accept);
            return check;
        }
    }
}
