package io.schism.it.bench;

import io.schism.it.bench.Contender.Role;
import io.schism.it.bench.Measurement.Outcome;
import io.schism.it.bench.Row.Input;
import io.schism.it.bench.Row.Variant;
import io.schism.it.bench.RowResult.Key;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** A column of the benchmark's table: the cost of a command, divided by that of the command that it is held to. */
enum Ratio {
    INVALID_TIME("Invalid ÷ valid", 2, Measurement::cost),
    INVALID_MEMORY("The same in memory", 2, Measurement::megabytes),
    TIMEOUTS("Timeouts ÷ none", 5, Measurement::cost),
    GROWTH("Tenfold ÷ usual, per unit", 1.5, Measurement::cost),
    OTHER_BUILD("÷ other build", 1.25, Measurement::cost),
    PEER("÷ Porcupine", 0.5, Measurement::cost);

    final String heading;
    final double target;
    private final ToDoubleFunction<Measurement> figure;

    Ratio(String heading, double target, ToDoubleFunction<Measurement> figure) {
        this.heading = heading;
        this.target = target;
        this.figure = figure;
    }

    /** A ratio, and how the command in its numerator ended. */
    record Value(double number, Outcome outcome) {
        /** Worst last. A command without a result is worse than any with one. */
        static final Comparator<Value> ORDER =
                Comparator.comparing(Value::outcome).thenComparingDouble(Value::number);

        @Override
        public String toString() {
            String text = String.format(Locale.ROOT, number < 1 ? "%.2f" : number < 10 ? "%.1f" : "%.0f", number);
            return switch (outcome) {
                case DONE -> text;
                case STOPPED -> "over " + text;
                case UNKNOWN, FAILED -> outcome.label;
            };
        }
    }

    /** Returns this ratio on each input to which it applies and whose denominator finished, worst last. */
    List<Value> values(RowResult result, Role role) {
        return result.measurements().entrySet().stream()
                .filter(entry -> entry.getKey().role() == role)
                .flatMap(entry -> denominator(entry.getKey())
                        .map(result.measurements()::get)
                        .filter(Measurement::done)
                        .map(base -> new Value(
                                figure.applyAsDouble(entry.getValue()) / figure.applyAsDouble(base),
                                entry.getValue().outcome()))
                        .stream())
                .sorted(Value.ORDER)
                .toList();
    }

    boolean comparesContenders() {
        return this == OTHER_BUILD || this == PEER;
    }

    private Optional<Key> denominator(Key key) {
        Input input = key.input();
        Key valid = new Key(key.role(), new Input(Variant.VALID, input.scale()));
        return switch (this) {
            case INVALID_TIME, INVALID_MEMORY -> Optional.of(valid).filter(any -> input.variant() == Variant.INVALID);
            case TIMEOUTS -> Optional.of(valid).filter(any -> input.variant() == Variant.TIMEOUTS);
            case GROWTH ->
                Optional.of(new Key(key.role(), new Input(input.variant(), 1))).filter(any -> input.scale() > 1);
            case OTHER_BUILD -> Optional.of(new Key(Role.OTHER, input));
            case PEER -> Optional.of(new Key(Role.PEER, input));
        };
    }
}
