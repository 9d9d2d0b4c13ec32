package io.schism.checkers.linear;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.CounterSearch.Witness;
import io.schism.checkers.linear.MonitorsTest.Load;
import io.schism.checkers.oracle.BruteForce;
import io.schism.checkers.oracle.RandomHistories.Faults;
import io.schism.checkers.oracle.ReferenceModel;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies each bound on a counter's first failure on its own, and that the bounds meet with many clients. */
@Tag(Trials.TAG)
class CounterMonitorTest {
    private static final int HISTORIES = Trials.of(8_000);

    private final BudgetMeter meter = BudgetMeter.start(Budget.ofDefaults());

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*_ADDS")
    void boundsEncloseFirstFailureOfBruteForce(Load load) {
        int outOfBounds = 0;
        int refuted = 0;
        for (int seed = 0; seed < HISTORIES; seed++) {
            Random random = new Random(seed);
            Faults faults = new Faults(0.2, seed % 3 * 0.15, random.nextDouble());
            History history = load.generate(faults, random, 1 + random.nextInt(5), 3 + random.nextInt(8));
            Calls original = calls(history);
            CounterCalls calls = new CounterCalls(original, 0);
            IndeterminateAdds adds = new IndeterminateAdds(original);
            int size = calls.size;
            int first = firstFailure(history, calls);
            String name = load + ", seed " + seed;

            int bound = calls.firstOutOfBounds(adds, meter);
            assertThat(bound).as(name).isGreaterThanOrEqualTo(first);
            outOfBounds += bound < size ? 1 : 0;
            for (int from = 0; from < size; from++) {
                long steps = random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(200);
                int failing = CounterSearch.refute(calls, adds.divisible(), from, size, size, steps, meter);
                assertThat(failing).as("%s, from %d", name, from).isGreaterThanOrEqualTo(first);
                refuted += from == 0 && failing < size ? 1 : 0;
            }
            if (size == original.size() || load == Load.EQUAL_ADDS) {
                int failing = CounterSearch.refute(calls, adds.divisible(), 0, size, size, Long.MAX_VALUE, meter);
                assertThat(failing < size).as("exact; %s", name).isEqualTo(first < size);
            }
            Witness start = Witness.initial(calls, adds.whole());
            assertThat(CounterSearch.extend(calls, start, size, size, 1 + seed % 4, seed % 2, meter)
                            .reached())
                    .as(name)
                    .isLessThanOrEqualTo(first);
            assertThat(CounterSearch.extend(calls, start, first, first, 1_000, 8, meter)
                            .reached())
                    .as(name)
                    .isGreaterThanOrEqualTo(first);
        }
        assertThat(List.of(outOfBounds, refuted)).allMatch(count -> count > HISTORIES / 20);
    }

    /** Returns the rank of the first completion with which the history is not linearizable, or the number of ranks. */
    private static int firstFailure(History history, CounterCalls calls) {
        int rank = calls.size;
        while (rank > 0
                && !BruteForce.linearizable(
                        History.of(history.operations().subList(0, calls.returned[rank - 1] + 1)),
                        ReferenceModel.named("counter"))) {
            rank--;
        }
        return rank;
    }

    @ParameterizedTest
    @CsvSource({"EQUAL_ADDS, 150, 0.05", "SMALL_ADDS, 100, 0", "SMALL_ADDS, 50, 0.05", "LARGE_ADDS, 30, 0"})
    void findsFirstFailureAmongManyClients(Load load, int clients, double timeouts) {
        History history = load.generate(new Faults(0, timeouts, 0.5), new Random(1), clients, 1_000);
        List<Operation> operations = new ArrayList<>(history.operations());
        Operation read = operations.reversed().stream()
                .filter(each -> each.type() == Operation.Type.OK && each.f().equals("read"))
                .findFirst()
                .orElseThrow();
        int index = (int) read.index();
        operations.set(index, new Operation(index, -1, read.process(), read.type(), read.f(), null, 0L, null));

        assertThat(check(history).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check(History.of(operations)).failing()).isEqualTo(index);
    }

    private SearchResult check(History history) {
        return Objects.requireNonNull(CounterMonitor.check(calls(history), 0L, meter));
    }

    private static Calls calls(History history) {
        return DifferentialTest.calls(DifferentialTest.model("counter"), history);
    }
}
