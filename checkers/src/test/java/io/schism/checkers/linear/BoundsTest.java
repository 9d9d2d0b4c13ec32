package io.schism.checkers.linear;

import static io.schism.checkers.oracle.ReferenceModel.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.internal.model.RegisterAction;
import io.schism.checkers.model.Model;
import io.schism.checkers.oracle.BruteForce;
import io.schism.checkers.oracle.RandomHistories;
import io.schism.checkers.oracle.RandomHistories.Faults;
import io.schism.checkers.oracle.ReferenceModel;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that the easier and the harder problems are sound, and that they decide histories which no search can. */
@Tag(Trials.TAG)
class BoundsTest {
    private static final Budget BUDGET = Budget.ofDefaults().withThreads(1);
    private static final Faults TIMEOUTS = new Faults(0, 0.05, 0.5);
    private static final int SMALL_HISTORIES = Trials.of(50_000);

    @ParameterizedTest
    @ValueSource(strings = {"register", "cas-register", "fifo-queue", "unordered-queue"})
    void copiesAgreeWithBruteForce(String kind) {
        Model model = Models.named(kind);
        Map<Verdict, Integer> decided = new EnumMap<>(Verdict.class);
        for (int seed = 0; seed < SMALL_HISTORIES; seed++) {
            History history = small(kind, seed);
            SearchResult result =
                    CopyBounds.check(DifferentialTest.calls(model, history), model.initial(null), meter());
            if (result != null) {
                decided.merge(result.verdict(), 1, Integer::sum);
                assertThat(result.isInvalid())
                        .as("seed %d", seed)
                        .isNotEqualTo(BruteForce.linearizable(history, ReferenceModel.named(kind)));
            }
        }
        assertThat(decided)
                .hasSize(2)
                .allSatisfy((_, count) -> assertThat(count).isGreaterThan(SMALL_HISTORIES / 50));
    }

    @ParameterizedTest
    @ValueSource(strings = {"register", "cas-register", "mutex"})
    void reuseRefutesOnlyInvalidHistories(String kind) {
        Model model = Models.named(kind);
        int refuted = 0;
        for (int seed = 0; seed < SMALL_HISTORIES; seed++) {
            Random random = new Random(seed);
            History history = RandomHistories.generate(ReferenceModel.named(kind), random, 3, 12);
            Calls calls = DifferentialTest.calls(model, history);
            if (Indeterminacy.canReuse(calls)
                    && Search.start(calls, model.initial(null), Indeterminacy.REUSED, meter())
                            .runUntil(Calls.NEVER, Long.MAX_VALUE)
                            .isInvalid()) {
                refuted++;
                assertThat(BruteForce.linearizable(history, ReferenceModel.named(kind)))
                        .as("seed %d", seed)
                        .isFalse();
            }
        }
        assertThat(refuted).isGreaterThan(SMALL_HISTORIES / 100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"fifo-queue", "unordered-queue"})
    void decidesALongQueueWithRepeatedElements(String kind) {
        History valid = generate(kind, 0.02, TIMEOUTS, new Random(1), 10, 4_000);
        List<Operation> tail = new ArrayList<>(valid.operations());
        for (String f : List.of("enqueue", "enqueue", "dequeue", "dequeue", "dequeue")) {
            Operation model = tail.getLast().withProcess(1_000_000).withCall(f, "again");
            tail.add(model.withCall(f, f.equals("enqueue") ? "again" : null)
                    .withType(Operation.Type.INVOKE)
                    .withIndex(tail.size()));
            tail.add(model.withType(Operation.Type.OK).withIndex(tail.size()));
        }

        assertThat(check(kind, valid).verdict()).isEqualTo(Verdict.VALID);
        CheckResult result = check(kind, History.of(tail));
        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).contains("again");
    }

    @Test
    void refutesAReadOfAnUnwrittenValueAfterManyTimeouts() {
        History history = RandomHistories.generate(
                ReferenceModel.named("cas-register"), ReferenceModel::call, TIMEOUTS, new Random(1), 10, 4_000);
        Operation read = history.operations().reversed().stream()
                .filter(each -> each.f().equals("read") && each.type() == Operation.Type.OK)
                .findFirst()
                .orElseThrow();
        UnaryOperator<Operation> falsify = each -> each == read ? each.withCall("read", 99L) : each;

        CheckResult result = check(
                "cas-register",
                History.of(history.operations().stream().map(falsify).toList()));

        assertThat(result.reason()).contains("99 was never written");
        assertThat(result.evidence())
                .singleElement()
                .matches(found -> found.operations().size() <= 6);
    }

    @Test
    void namesTheRepeatedElementOfAnUndecidedQueue() {
        Model queue = Models.named("fifo-queue");
        Calls calls = DifferentialTest.calls(queue, generate("fifo-queue", 0.1, TIMEOUTS, new Random(1), 10, 400));

        assertThatThrownBy(() ->
                        HistoryCheck.checkKey(calls, queue.initial(null), Thresholds.DEFAULT, meter().withSteps(1)))
                .hasMessageMatching(".*; \\d+ is enqueued \\d times, .* make each value unique.*");
    }

    @Test
    void blamesTheConcurrencyOrTheTimeoutsOfAModelThatNeedsASearch() {
        assertThat(difficulty(new Faults(0, 0, 0), 20)).contains("use fewer clients on each key");
        assertThat(difficulty(new Faults(0, 0.3, 0.5), 2)).contains("record definite failures as fail");
    }

    @Test
    void blamesNoConcurrencyOnOneClient() {
        assertThat(difficulty(new Faults(0, 0, 0), 1)).contains("no operations overlap");
    }

    @Test
    void doesNotCountTheInitialValueAsAWrite() {
        Calls calls = new Calls(
                List.of(new RegisterAction.Write(0L), new RegisterAction.Read(0L)),
                new int[] {0, 1},
                new int[] {0, 1},
                new int[] {2, 3});

        assertThat(new Difficulty(calls, Optional.of(0L)).describe())
                .startsWith("0 is in the initial state and is written 1 time,");
    }

    private static String difficulty(Faults faults, int clients) {
        Model model = Models.named("multi-register");
        History history = RandomHistories.generate(
                ReferenceModel.named(model.name()), ReferenceModel::call, faults, new Random(1), clients, 200);
        return new Difficulty(DifferentialTest.calls(model, history), model.initial(null)).describe();
    }

    private static History small(String kind, int seed) {
        Random random = new Random(seed);
        Faults faults = new Faults(random.nextInt(3) * 0.06, random.nextInt(3) * 0.12, 0.5);
        return generate(kind, 0.4, faults, random, 2 + random.nextInt(3), 5 + random.nextInt(9));
    }

    /** Generates a history in which a share of the values repeats a recent one. */
    private static History generate(
            String kind, double repeated, Faults faults, Random random, int clients, int calls) {
        AtomicLong next = new AtomicLong(1);
        RandomHistories.Requests requests = (_, draws, _) -> {
            long recent = Math.max(0, next.get() - 1 - draws.nextInt(3));
            if (draws.nextBoolean()) {
                return request(kind.endsWith("queue") ? "dequeue" : "read", null);
            }
            long value = draws.nextDouble() < repeated ? recent : next.getAndIncrement();
            return update(kind, value, draws.nextBoolean() ? next.get() - 1 - draws.nextInt(3) : null);
        };
        return RandomHistories.generate(ReferenceModel.named(kind), requests, faults, random, clients, calls);
    }

    private static Map.Entry<String, List<@Nullable Object>> update(String kind, long value, @Nullable Long expected) {
        return kind.equals("cas-register") && expected != null
                ? request("cas", List.of(expected, value))
                : request(kind.endsWith("queue") ? "enqueue" : "write", value);
    }

    private static CheckResult check(String kind, History history) {
        return Linearizable.of(Models.named(kind)).check(history, BUDGET);
    }

    private static BudgetMeter meter() {
        return BudgetMeter.start(BUDGET);
    }
}
