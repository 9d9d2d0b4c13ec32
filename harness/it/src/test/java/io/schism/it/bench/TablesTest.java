package io.schism.it.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.it.bench.Contender.Role;
import io.schism.it.bench.Measurement.Outcome;
import io.schism.it.bench.Row.Input;
import io.schism.it.bench.Row.Trait;
import io.schism.it.bench.Row.Variant;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TablesTest {
    private static final Path UNUSED = Path.of("unused");

    @Test
    void startsWithRowThatMissesItsTargetByMost() throws IOException, InterruptedException {
        RowResult even = measure("even", 1, (role, input) -> took(1, input), Role.THIS);
        RowResult timeouts = measure(
                "timeouts", 1, (role, input) -> took(input.variant() == Variant.TIMEOUTS ? 6 : 1, input), Role.THIS);
        RowResult invalid = measure(
                "invalid", 1, (role, input) -> took(input.variant() == Variant.INVALID ? 4 : 1, input), Role.THIS);

        assertThat(Tables.ratios(List.of(even, timeouts, invalid)).stream().skip(2))
                .containsExactly(
                        "| invalid | 1 | 1.00 s | 1.00 s | **4.0** | 1.0 | 1.0 | 0.10 |",
                        "| timeouts | 1 | 1.00 s | 1.00 s | 1.0 | 1.0 | **6.0** | 0.10 |",
                        "| even | 1 | 1.00 s | 1.00 s | 1.0 | 1.0 | 1.0 | 0.10 |");
    }

    @Test
    void showsStoppedCommandAsLowerBoundAndDividesNothingByIt() throws IOException, InterruptedException {
        RowResult result = measure(
                "row",
                1,
                (role, input) -> role == Role.OTHER && input.variant() == Variant.INVALID
                        ? new Measurement(Outcome.STOPPED, 6, 6, 100, 6, input.scale())
                        : took(2, input),
                Role.THIS,
                Role.OTHER);

        assertThat(Tables.ratios(List.of(result)).get(2))
                .contains("| 1.0 (over 3.0) |")
                .endsWith("| 1.0 to 1.0 |");
    }

    @Test
    void skipsHarderInputsAfterStop() throws IOException, InterruptedException {
        RowResult result =
                measure("row", 1, (role, input) -> new Measurement(Outcome.STOPPED, 6, 6, 100, 6, 1), Role.THIS);

        assertThat(result.measurements()).hasSize(1);
    }

    @Test
    void keepsWrongVerdictAmongRepeats() throws IOException, InterruptedException {
        Iterator<Outcome> outcomes = Stream.concat(
                        Stream.of(Outcome.DONE, Outcome.DONE, Outcome.FAILED), Stream.generate(() -> Outcome.DONE))
                .iterator();

        RowResult result =
                measure("row", 3, (role, input) -> new Measurement(outcomes.next(), 1, 1, 1, 1, 1), Role.THIS);

        assertThat(result.failed()).isTrue();
        assertThat(Tables.ratios(List.of(result)).get(2)).contains("FAILED");
    }

    private static Measurement took(double seconds, Input input) {
        return new Measurement(Outcome.DONE, seconds, seconds, 100, seconds, input.scale());
    }

    private static RowResult measure(String name, int repeat, BiFunction<Role, Input, Measurement> cost, Role... roles)
            throws IOException, InterruptedException {
        Row row = Row.of(name, "1", "", 1, (contender, input, stopwatch) -> cost.apply(contender.role(), input))
                .with(Trait.SCALES, Trait.HISTORIES);
        return RowResult.measure(
                row,
                Stream.of(roles)
                        .map(role -> new Contender(role, UNUSED, UNUSED))
                        .toList(),
                new Stopwatch(UNUSED, Duration.ZERO, new PrintWriter(Writer.nullWriter())),
                repeat);
    }
}
