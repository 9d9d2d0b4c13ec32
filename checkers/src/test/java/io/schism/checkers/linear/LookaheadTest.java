package io.schism.checkers.linear;

import static io.schism.checkers.oracle.ReferenceModel.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Lines;
import io.schism.checkers.Unchecked;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Model;
import io.schism.checkers.oracle.RandomHistories;
import io.schism.checkers.oracle.RandomHistories.Faults;
import io.schism.checkers.oracle.ReferenceModel;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the lookahead and its overlapping windows, on transactions and on appends. */
class LookaheadTest {
    private static final Budget BUDGET = Budget.ofDefaults().withThreads(1);
    private static final HistoryArchive NO_ARCHIVE = (from, to, consumer) -> {
        throw new AssertionError("the archive was read");
    };

    @ParameterizedTest
    @ValueSource(strings = {"multi-register", "kv"})
    void failsWhereTheReferenceSearchDoesWhereverWindowsEnd(String name) {
        Model model = Models.named(name);
        Object initial = model.initial(null);
        long first = Long.getLong("schism.seed", 1);
        List<KeyCheck.Status> seen = new ArrayList<>();
        for (long seed = first; seed < first + Integer.getInteger("schism.histories", 250); seed++) {
            Random random = new Random(new SplittableRandom(seed).nextLong());
            Faults faults = new Faults(random.nextInt(3) * 0.02, random.nextInt(3) * 0.07, 0.7);
            History history = generate(
                    name, random, random.nextInt(3) * 3, faults, 2 + random.nextInt(4), 10 + random.nextInt(40));
            Calls calls = DifferentialTest.calls(model, history);
            BudgetMeter meter = BudgetMeter.start(BUDGET);
            int expected;
            try {
                expected = ReferenceSearch.run(calls, initial, meter.withSteps(2_000))
                        .failing();
            } catch (BudgetExceededException _) {
                continue; // Too many orders for the reference search.
            }

            assertThat(Search.run(calls, initial, meter).failing())
                    .as("seed %d", seed)
                    .isEqualTo(expected);
            SearchResult refuted = seed % 4 == 0 ? new Refutation(calls, meter).sweep(0, 20_000) : null;
            if (refuted != null) {
                assertThat(expected).as("refutation, seed %d", seed).isBetween(0, refuted.failing());
            }
            KeyCheck key = checkInWindows(calls, initial, random, meter);
            if (key.is(KeyCheck.Status.INVALID)) {
                assertThat(key.violation().index()).as("seed %d", seed).isEqualTo(expected);
                seen.add(KeyCheck.Status.INVALID);
            } else if (key.is(KeyCheck.Status.VALID)) {
                assertThat(expected).as("seed %d", seed).isEqualTo(-1);
                seen.add(KeyCheck.Status.VALID);
            }
        }
        assertThat(seen).hasSizeGreaterThan(150).contains(KeyCheck.Status.VALID, KeyCheck.Status.INVALID);
    }

    private static KeyCheck checkInWindows(Calls calls, Object initial, Random random, BudgetMeter meter) {
        KeyCheck.Shared shared =
                new KeyCheck.Shared(initial, Thresholds.ofSizes(1, 1 + random.nextInt(12)), new ConcurrentHashMap<>());
        KeyCheck key = new KeyCheck(null);
        CallBatch batch = new CallBatch();
        int latestReturn = -1;
        for (int call = 0; call < calls.size(); call++) {
            if (random.nextInt(4) == 0) {
                key.take(batch);
                batch.clear();
                boolean idle = latestReturn < calls.invoked(call);
                key.advance(idle ? Frontier.Call.NEVER : calls.invoked(call), shared, meter);
            }
            long returned = calls.ok(call) ? calls.returned(call) : Frontier.Call.NEVER;
            key.add(batch, calls.actionOf(call), calls.invoked(call), returned, calls.returned(call));
            latestReturn = calls.ok(call) ? Math.max(latestReturn, calls.returned(call)) : latestReturn;
        }
        key.take(batch);
        key.conclude(shared, meter);
        return key;
    }

    @ParameterizedTest
    @CsvSource({"multi-register, 0", "multi-register, 0.05", "kv, 0", "kv, 0.05"})
    void checksLongKeyInWindowsWithLittleEffort(String name, double timeouts) {
        History history = generate(name, new Random(7), 0, new Faults(0, timeouts, 0.5), 10, 3_000);
        Thresholds little =
                new Thresholds(1 << 14, 1 << 10, new Thresholds.Effort(1, 500), new Thresholds.Effort(1, 0));
        IncrementalCheck check = Linearizable.of(Models.named(name)).start(BUDGET, NO_ARCHIVE, little);
        history.operations().forEach(check::accept);

        assertThat(check.violated()).isFalse();
        assertThat(check.unchecked()).isEqualTo(Unchecked.NOTHING);
        assertThat(check.finish().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void allowsTimedOutTransactionWhoseWriteIsReadLongAfterItsOtherWriteIsGone() {
        Script script = new Script().add("txn", List.of(step("w", "a", 1L), step("w", "b", 1L)), Operation.Type.INFO);
        script.add("txn", List.of(step("w", "b", 2L)), Operation.Type.OK);
        for (int i = 0; i < 50; i++) {
            script.add("txn", List.of(step("r", "b", 2L)), Operation.Type.OK);
        }
        script.add("txn", List.of(step("r", "a", 1L), step("r", "b", 2L)), Operation.Type.OK);

        assertThat(script.checkInTinyWindows("multi-register")).isEqualTo(Verdict.VALID);
    }

    @Test
    void allowsTimedOutAppendThatIsReadLongAfterTheNextOnes() {
        Script script = new Script().add("append", "a", Operation.Type.INFO);
        IntStream.range(0, 50).forEach(i -> script.add("append", "b", Operation.Type.OK));
        script.add("get", "a" + "b".repeat(50), Operation.Type.OK);

        assertThat(script.checkInTinyWindows("kv")).isEqualTo(Verdict.VALID);
    }

    @Test
    void rejectsAppendToNumberEvenIfNoReadObservesIt() {
        History history = Lines.history("""
                0 invoke put 1
                1 invoke put 2
                0 ok put 1
                0 invoke append "a"
                0 ok append "a"
                1 ok put 2
                """);

        assertThat(Linearizable.of(Models.named("kv")).check(history, BUDGET).verdict())
                .isEqualTo(Verdict.INVALID);
    }

    @Test
    void keepsLookingAheadAtCompletionWhereItPaused() {
        Search search = searchOf(concurrentAppends(0));
        SearchResult result = null;
        for (long effort = 1; result == null && effort < 100_000; effort *= 2) {
            result = search.advance(Calls.NEVER, effort);
        }

        assertThat(result).extracting(SearchResult::verdict).isEqualTo(Verdict.VALID);
    }

    @Test
    void locatesLostAppendWithoutTryingEverySubsetOfTheOthers() {
        Calls calls = concurrentAppends(1);
        Search search = searchOf(calls);
        int read = calls.returned(calls.size() - 1);

        assertThat(searchOf(calls).runUntil(read - 1, 10_000).verdict()).isEqualTo(Verdict.VALID);
        assertThat(search.locate(search.runUntil(Calls.NEVER, 100_000)).failing())
                .isEqualTo(read);
    }

    @Test
    void staysInvalidIfBudgetEndsBeforeViolationIsLocated() {
        Calls calls = concurrentAppends(1);
        Search search = searchOf(calls);
        SearchResult early = search.runUntil(Calls.NEVER, 100_000);

        Thread.currentThread().interrupt();
        try {
            assertThat(search.tryToLocate(early)).isEqualTo(SearchResult.invalidBecauseOf(calls, calls.size() - 1));
        } finally {
            Thread.interrupted();
        }
    }

    @Test
    void refutesWindowOfManyConcurrentAppendsAtItsRead() {
        Calls calls = concurrentAppends(1);
        int read = calls.size() - 1;

        assertThat(new Refutation(calls, BudgetMeter.start(BUDGET)).endingWith(read, 0))
                .extracting(SearchResult::failing)
                .isEqualTo(calls.returned(read));
    }

    /** Returns 30 appends, of which a put overlaps the first three, and a read of them in reverse but for some lost ones. */
    private static Calls concurrentAppends(int lost) {
        StringBuilder lines = new StringBuilder("30 invoke put \"-\"\n");
        StringBuilder text = new StringBuilder();
        for (int client = 0; client < 30; client++) {
            lines.append(client == 3 ? "30 ok put \"-\"\n" : "");
            lines.append("%d invoke append \"<%d>\"\n".formatted(client, client));
            text.insert(0, client >= 10 && client < 10 + lost ? "" : "<" + client + ">");
        }
        IntStream.range(0, 30).forEach(client -> lines.append("%d ok append \"<%d>\"\n".formatted(client, client)));
        lines.append("30 invoke get null\n30 ok get \"-%s\"\n".formatted(text));
        return DifferentialTest.calls(Models.named("kv"), Lines.history(lines.toString()));
    }

    private static Search searchOf(Calls calls) {
        return Search.start(calls, Models.named("kv").initial(null), Indeterminacy.EXACT, BudgetMeter.start(BUDGET));
    }

    /** Generates a history with the given number of values or, for 0, with unique ones. */
    private static History generate(String model, Random random, int values, Faults faults, int clients, int calls) {
        AtomicLong next = new AtomicLong();
        LongSupplier value = values == 0 ? next::incrementAndGet : () -> random.nextInt(values);
        int registers = 2 + random.nextInt(random.nextBoolean() ? 5 : 20);
        return RandomHistories.generate(
                ReferenceModel.named(model),
                (state, source, process) -> model.equals("kv")
                        ? textRequest(random, value, values == 3)
                        : request("txn", steps(random, registers, value)),
                faults,
                random,
                clients,
                calls);
    }

    private static Map.Entry<String, List<Object>> textRequest(Random random, LongSupplier value, boolean ambiguous) {
        String text = ambiguous ? "a".repeat((int) value.getAsLong()) : value.getAsLong() + " ";
        return switch (random.nextInt(6)) {
            case 0, 1 -> request("get", null);
            case 2 -> request("put", random.nextInt(6) == 0 ? null : text);
            default -> request("append", text);
        };
    }

    private static List<Object> steps(Random random, int registers, LongSupplier value) {
        List<Object> steps = new ArrayList<>();
        for (int left = random.nextInt(4); left >= 0; left--) {
            String register = "r" + random.nextInt(registers);
            steps.add(random.nextBoolean() ? step("r", register, null) : step("w", register, value.getAsLong()));
        }
        return steps;
    }

    private static List<Object> step(String f, String register, Object value) {
        return Arrays.asList(f, register, value);
    }

    /** Builds a history of calls that do not overlap. */
    private static final class Script {
        private final List<Operation> operations = new ArrayList<>();

        Script add(String f, Object value, Operation.Type outcome) {
            int process = operations.size() / 2;
            operations.add(new Operation(operations.size(), -1, process, Operation.Type.INVOKE, f, null, value, null));
            operations.add(new Operation(operations.size(), -1, process, outcome, f, null, value, null));
            return this;
        }

        Verdict checkInTinyWindows(String model) {
            IncrementalCheck check = Linearizable.of(Models.named(model))
                    .start(BUDGET, HistoryArchive.of(History.of(operations)), Thresholds.ofSizes(1, 4));
            operations.forEach(check::accept);
            assertThat(check.violated()).isFalse();
            return check.finish().verdict();
        }
    }
}
