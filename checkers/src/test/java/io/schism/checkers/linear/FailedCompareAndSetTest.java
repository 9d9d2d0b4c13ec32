package io.schism.checkers.linear;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.oracle.BruteForce;
import io.schism.checkers.oracle.ReferenceModel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailedCompareAndSetTest {
    private static final Budget BUDGET = Budget.ofDefaults().withThreads(1);
    private static final Linearizable REGISTER = Linearizable.of(Models.named("cas-register"));

    /** A call that expects or reads {@code from}, and writes {@code to}. */
    private record Step(
            int start,
            int end,
            Type type,
            String f,
            @Nullable Long from,
            @Nullable Long to) {}

    private static final Step WRITE = new Step(0, 1, Type.OK, "write", null, 1L);
    private static final Step REJECTED = new Step(4, 5, Type.FAIL, "cas", 1L, 2L);

    @Test
    void reportsInvalidWhenTheRegisterHeldTheExpectedValue() {
        CheckResult result = REGISTER.check(history(List.of(WRITE, REJECTED)), BUDGET);

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).contains("cas 1 to 2", "found another value", "the state is 1");
    }

    @Test
    void acceptsAnIndeterminateWriteAsTheOtherValue() {
        History history = history(List.of(WRITE, new Step(2, 3, Type.INFO, "write", null, 3L), REJECTED));

        assertThat(REGISTER.check(history, BUDGET).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void ignoresAFailureThatDeclaresNoPrecondition() {
        for (ErrorKind kind : Arrays.asList(null, ErrorKind.CONFLICT, ErrorKind.NOT_LEADER)) {
            assertThat(REGISTER.check(history(List.of(WRITE, REJECTED), kind, false), BUDGET)
                            .verdict())
                    .isEqualTo(Verdict.VALID);
        }
    }

    @Test
    void stillNamesAStaleRead() {
        History history = history(List.of(
                WRITE,
                new Step(2, 3, Type.OK, "write", null, 3L),
                REJECTED,
                new Step(6, 7, Type.OK, "read", 1L, null)));

        assertThat(REGISTER.check(history, BUDGET).reason()).contains("Stale read");
    }

    @ParameterizedTest
    @CsvSource({"cas-register, 3", "cas-register, 1000", "kv, 3", "versioned-register, 3", "versioned-register, 1000"})
    @Tag("slow")
    void agreesWithExhaustiveSearch(String model, int values) {
        Linearizable checker = Linearizable.of(Models.named(model));
        Set<Verdict> seen = EnumSet.noneOf(Verdict.class);
        for (int seed = 0; seed < Integer.getInteger("schism.histories", 400); seed++) {
            List<Step> steps = randomSteps(new Random(seed), values);
            History history = history(steps, ErrorKind.PRECONDITION_FAILED, model.equals("versioned-register"));
            Verdict expected =
                    BruteForce.linearizable(history, ReferenceModel.named(model)) ? Verdict.VALID : Verdict.INVALID;
            IncrementalCheck windowed = checker.start(BUDGET, HistoryArchive.of(history), Thresholds.ofSizes(3, 2));
            for (Operation operation : history.operations()) {
                windowed.accept(operation);
                assertThat(windowed.violated() && expected == Verdict.VALID)
                        .as("seed %d", seed)
                        .isFalse();
            }

            for (CheckResult result : List.of(checker.check(history, BUDGET), windowed.finish())) {
                assertThat(result.verdict())
                        .as("seed %d: %s", seed, result.reason())
                        .isEqualTo(expected);
                assertThat(result.evidence().isEmpty()).as("seed %d", seed).isEqualTo(expected == Verdict.VALID);
            }
            seen.add(expected);
        }
        assertThat(seen).containsExactly(Verdict.VALID, Verdict.INVALID);
    }

    /**
     * Runs overlapping calls on a register that sometimes rejects a compare-and-set wrongly or returns an old value.
     */
    private static List<Step> randomSteps(Random random, int values) {
        List<Step> steps = new ArrayList<>(List.of(WRITE));
        long previous = 1;
        long value = 1;
        for (int i = 1; i < 12; i++) {
            int start = 100 * (i + 3 - random.nextInt(3)) + i;
            int end = 100 * (i + 3 + random.nextInt(3)) + 50 + i;
            long to = random.nextInt(values);
            int choice = random.nextInt(4);
            if (choice == 0) {
                steps.add(new Step(start, end, Type.OK, "read", random.nextInt(8) == 0 ? previous : value, null));
                continue;
            }
            long from = choice == 1 || random.nextBoolean() ? value : previous;
            boolean applied = choice == 1 || (from == value && random.nextInt(4) > 0);
            Type type = random.nextInt(5) == 0 ? Type.INFO : applied ? Type.OK : Type.FAIL;
            steps.add(new Step(start, end, type, choice == 1 ? "write" : "cas", from, to));
            if (applied) {
                previous = value;
                value = to;
            }
        }
        return steps;
    }

    private static History history(List<Step> steps) {
        return history(steps, ErrorKind.PRECONDITION_FAILED, false);
    }

    private static History history(List<Step> steps, @Nullable ErrorKind failure, boolean versioned) {
        record Event(int time, int process, Step step) {}
        List<Event> events = new ArrayList<>();
        for (int process = 0; process < steps.size(); process++) {
            events.add(new Event(steps.get(process).start, process, steps.get(process)));
            events.add(new Event(steps.get(process).end, process, steps.get(process)));
        }
        events.sort(Comparator.comparingInt(Event::time));
        List<Operation> operations = new ArrayList<>();
        for (Event event : events) {
            Step step = event.step;
            Type type = event.time == step.start ? Type.INVOKE : step.type;
            Object value = switch (step.f) {
                case "read" -> type == Type.OK ? step.from : null;
                case "write" -> step.to;
                default -> List.of(step.from, step.to);
            };
            operations.add(new Operation(
                    operations.size(),
                    event.time,
                    event.process,
                    type,
                    step.f,
                    null,
                    versioned ? Arrays.asList(null, value) : value,
                    type == Type.FAIL ? "rejected" : null,
                    null,
                    type == Type.FAIL ? failure : null));
        }
        return History.of(operations);
    }
}
