package io.schism.checkers.linear;

import static io.schism.checkers.oracle.ReferenceModel.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NullRead;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that the monitors decide histories with timeouts, and agree with the general search. */
@Tag(Trials.TAG)
class MonitorsTest {
    private static final int HISTORIES = Trials.of(8_000);
    private static final int LONG_HISTORY = 2_000;

    /** A model and the calls made on it. A monitor that is {@code exact} never leaves them to the general search. */
    enum Load {
        FIFO_QUEUE("fifo-queue", true),
        UNORDERED_QUEUE("unordered-queue", true),
        GROWING_SET("growing set", true),
        SET_WITHOUT_READS("set without reads", true),
        WRITES("versioned-register", true),
        COMPARE_AND_SETS("versioned-register", false),
        EQUAL_ADDS("counter", true),
        SMALL_ADDS("counter", false),
        LARGE_ADDS("counter", false),
        SIGNED_ADDS("counter", false);

        final String kind;
        final boolean exact;

        Load(String kind, boolean exact) {
            this.kind = kind;
            this.exact = exact;
        }

        RandomHistories.Requests requests() {
            AtomicLong unique = new AtomicLong();
            return switch (this) {
                case FIFO_QUEUE, UNORDERED_QUEUE ->
                    (state, random, process) -> random.nextInt(100) < 48
                            ? request("enqueue", unique.getAndIncrement())
                            : request("dequeue", null);
                case GROWING_SET ->
                    (state, random, process) -> random.nextInt(4) == 0
                            ? request("read", null)
                            : request("add", unique.getAndIncrement() * 4 / 5);
                case WRITES ->
                    (state, random, process) -> random.nextBoolean()
                            ? request("write", Arrays.asList(null, (long) random.nextInt(3)))
                            : request("read", null);
                case EQUAL_ADDS -> adds(random -> 2);
                case SMALL_ADDS -> adds(random -> 1 + random.nextInt(4));
                case LARGE_ADDS -> adds(random -> 1 + random.nextInt(1_000_000));
                case SIGNED_ADDS -> adds(random -> random.nextInt(7) - 3);
                default -> ReferenceModel::call;
            };
        }

        History generate(Faults faults, Random random, int threads, int calls) {
            return RandomHistories.generate(ReferenceModel.named(kind), requests(), faults, random, threads, calls);
        }
    }

    private static RandomHistories.Requests adds(ToLongFunction<Random> amount) {
        return (state, random, process) -> random.nextBoolean()
                ? request(random.nextInt(8) == 0 ? "add-and-get" : "add", amount.applyAsLong(random))
                : request("read", null);
    }

    private static BudgetMeter meter() {
        return BudgetMeter.start(Budget.ofDefaults());
    }

    @ParameterizedTest
    @EnumSource
    void agreesWithGeneralSearch(Load load) {
        Model model = DifferentialTest.model(load.kind);
        Object initial = model.initial(null);
        int invalid = 0;
        int valid = 0;
        for (int seed = 0; seed < HISTORIES; seed++) {
            Random random = new Random(seed);
            int length = 4 + random.nextInt(load.kind.equals("counter") ? 70 : 24);
            Faults faults = new Faults(1.5 / length, random.nextDouble() * 6 / (length + 8), random.nextDouble());
            History history = load.generate(faults, random, 1 + random.nextInt(5), length);
            Calls calls = DifferentialTest.calls(model, history);
            SearchResult result = HistoryCheck.checkWithoutSearch(calls, initial, meter());
            String name = load + ", seed " + seed;
            if (result == null) {
                assertThat(load.exact && hasTimeout(calls)).as(name).isFalse();
                continue;
            }
            Verdict expected;
            try {
                expected = Search.run(calls, initial, meter().withSteps(300)).verdict();
            } catch (BudgetExceededException e) {
                continue;
            }
            assertThat(result.verdict()).as(name).isEqualTo(expected);
            if (!result.isInvalid()) {
                valid++;
                continue;
            }
            invalid++;
            if (result.core() != null && load != Load.COMPARE_AND_SETS && !load.kind.equals("counter")) {
                int[] core = result.core().stream()
                        .mapToInt(calls::invokedAt)
                        .sorted()
                        .toArray();
                assertThat(ReferenceSearch.run(calls.select(core), initial, meter())
                                .verdict())
                        .as("the calls that the monitor names; %s", name)
                        .isEqualTo(Verdict.INVALID);
            }
            if (result.failing() >= 0) {
                Calls before = DifferentialTest.calls(
                        model, History.of(history.operations().subList(0, result.failing())));
                assertThat(Search.run(before, initial, meter()).verdict())
                        .as("the calls before the failing one; %s", name)
                        .isEqualTo(Verdict.VALID);
            }
        }
        assertThat(List.of(valid, invalid)).allMatch(count -> count > HISTORIES / 20);
    }

    /** Covers what the generated histories lack: initial states, repeated elements and responses without a version. */
    @ParameterizedTest
    @ValueSource(strings = {"fifo-queue", "unordered-queue", "versioned-register", "counter"})
    void agreesWithReferenceSearchOnArbitraryCalls(String name) {
        Model model = DifferentialTest.model(name);
        int valid = 0;
        for (int seed = 0; seed < 10 * HISTORIES; seed++) {
            Random random = new Random(seed);
            Object initial = model.initial(
                    name.equals("counter")
                            ? (Object) 1L
                            : name.endsWith("queue")
                                    ? random.longs(random.nextInt(3), 0, 5)
                                            .boxed()
                                            .toList()
                                    : List.of(1L, 0L));
            Calls calls = arbitraryCalls(model, random);
            SearchResult result = HistoryCheck.checkWithoutSearch(calls, initial, meter());
            if (result != null) {
                assertThat(result.verdict())
                        .as("seed %d", seed)
                        .isEqualTo(ReferenceSearch.run(calls, initial, meter()).verdict());
                valid += result.isInvalid() ? 0 : 1;
            }
        }
        assertThat(valid).isGreaterThan(HISTORIES / 2);
    }

    private static Calls arbitraryCalls(Model model, Random random) {
        List<Frontier.Call> calls = new ArrayList<>();
        for (int call = 0, count = 2 + random.nextInt(6); call < count; call++) {
            boolean ok = random.nextInt(3) > 0;
            Action action = arbitraryAction(model, random, ok);
            long returned = ok ? 100L * (call + random.nextInt(4)) + call + 1 : Frontier.Call.NEVER;
            if (action != null && (ok || action.effect() != Action.Effect.READS)) {
                calls.add(new Frontier.Call(action, 100L * call, returned, -1));
            }
        }
        return Window.numbered(calls);
    }

    private static @Nullable Action arbitraryAction(Model model, Random random, boolean ok) {
        BiFunction<String, List<@Nullable Object>, Call> call =
                (f, values) -> new Call(0, f, values.get(0), ok ? values.get(1) : null, ok, NullRead.UNSET);
        long number = random.nextInt(5);
        Long optional = random.nextInt(4) == 0 ? null : number;
        if (model.name().endsWith("queue")) {
            return model.toAction(
                    call.apply(random.nextBoolean() ? "enqueue" : "dequeue", Arrays.asList(number, optional)));
        }
        if (model.name().equals("counter")) {
            String f = List.of("read", "add", "add-and-get").get(random.nextInt(3));
            return model.toAction(call.apply(f, Arrays.asList(random.nextInt(7) - 2L, number)));
        }
        long value = random.nextInt(2);
        List<@Nullable Object> plain = Arrays.asList(optional, value);
        List<@Nullable Object> change = Arrays.asList(optional, List.of((long) random.nextInt(2), value));
        String outcome = List.of("applied", "rejected", "absent", "maybe").get(random.nextInt(4));
        return switch (random.nextInt(6)) {
            case 0 -> model.toAction(call.apply("read", Arrays.asList(null, plain)));
            case 1 -> model.toAction(call.apply("cas", Arrays.asList(change, change)));
            case 2 -> model.toFailedAction(call.apply("cas", Arrays.asList(change, null)));
            case 3 -> model.toAction(call.apply("write-at-version", Arrays.asList(List.of(number, value), outcome)));
            default -> model.toAction(call.apply("write", Arrays.asList(plain, plain)));
        };
    }

    @Test
    void queueMonitorLeavesOtherModelsAlone() {
        Model model = DifferentialTest.model("multi-register");
        Calls none = Window.numbered(List.of());

        assertThat(HistoryCheck.checkKey(none, model.initial(Map.of("x", 1L)), meter())
                        .verdict())
                .isEqualTo(Verdict.VALID);
    }

    private static boolean hasTimeout(Calls calls) {
        return calls.events().length < 2 * calls.size();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*SET_WITHOUT.*")
    void decidesLongHistoryWithTimeouts(Load load) {
        Model model = DifferentialTest.model(load.kind);
        for (int seed = 0; seed < Trials.of(30); seed++) {
            History history = load.generate(new Faults(0, 0.02, seed % 3 / 2.0), new Random(seed), 8, LONG_HISTORY);

            assertThat(verdict(model, history)).as("seed %d", seed).isEqualTo(Verdict.VALID);
            if (load != Load.SIGNED_ADDS) {
                assertThat(verdict(model, withStaleResponse(history)))
                        .as("seed %d", seed)
                        .isEqualTo(Verdict.INVALID);
            }
        }
    }

    private static @Nullable Verdict verdict(Model model, History history) {
        SearchResult result =
                HistoryCheck.checkWithoutSearch(DifferentialTest.calls(model, history), model.initial(null), meter());
        return result == null ? null : result.verdict();
    }

    /** Gives the last read or dequeue the response of the first that returned a value. */
    private static History withStaleResponse(History history) {
        List<Operation> operations = new ArrayList<>(history.operations());
        List<Operation> responses = operations.stream()
                .filter(each -> each.type() == Operation.Type.OK && each.value() != null)
                .filter(each -> each.f().equals("read") || each.f().equals("dequeue"))
                .toList();
        Operation last = responses.get(responses.size() - 1);
        Object stale = responses.get(0).value();
        operations.set(
                (int) last.index(),
                new Operation(last.index(), -1, last.process(), last.type(), last.f(), null, stale, null));
        return History.of(operations);
    }
}
