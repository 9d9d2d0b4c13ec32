package io.schism.it.bench;

import io.schism.it.bench.Contender.Role;
import io.schism.it.bench.Measurement.Outcome;
import io.schism.it.bench.Row.Input;
import io.schism.it.bench.Row.Trait;
import io.schism.it.bench.Row.Variant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The median measurement of each contender on each input of a row, in the order in which they were taken. */
record RowResult(Row row, Map<Key, Measurement> measurements) {
    record Key(Role role, Input input) {}

    /**
     * Times the contenders in turn. Once a contender is stopped at the time limit, it is spared the larger input of
     * that variant, and the other variants of a valid input.
     */
    static RowResult measure(Row row, List<Contender> contenders, Stopwatch stopwatch, int repeat)
            throws IOException, InterruptedException {
        RowResult result = new RowResult(row, new LinkedHashMap<>());
        for (Input input : inputs(row)) {
            Map<Contender, List<Measurement>> samples = new LinkedHashMap<>();
            contenders.stream()
                    .filter(contender -> takesPart(contender.role(), row, input))
                    .filter(contender -> !result.stoppedOnEasier(contender.role(), input))
                    .forEach(contender -> samples.put(contender, new ArrayList<>()));
            for (int round = row.has(Trait.CACHED) ? 0 : 1; round <= repeat; round++) {
                for (var entry : samples.entrySet()) {
                    List<Measurement> taken = entry.getValue();
                    if (taken.stream().allMatch(Measurement::done)) {
                        Measurement measurement = row.trial().run(entry.getKey(), input, stopwatch);
                        if (round > 0 || !measurement.done()) {
                            taken.add(measurement);
                        }
                    }
                }
            }
            samples.forEach(
                    (contender, taken) -> result.measurements.put(new Key(contender.role(), input), median(taken)));
        }
        return result;
    }

    /** The other build skips the short histories, on which most of its time would be the start of the JVM. */
    private static boolean takesPart(Role role, Row row, Input input) {
        return switch (role) {
            case THIS -> true;
            case OTHER -> !row.has(Trait.HISTORIES) || input.scale() > 1;
            case PEER -> row.has(Trait.PEER);
        };
    }

    private static List<Input> inputs(Row row) {
        List<Variant> variants = row.has(Trait.HISTORIES) ? List.of(Variant.values()) : List.of(Variant.VALID);
        return (row.has(Trait.SCALES) ? Stream.of(1, 10) : Stream.of(1))
                .flatMap(scale -> variants.stream().map(variant -> new Input(variant, scale)))
                .toList();
    }

    /** Returns the sample that did not finish, if there is one, so that the others cannot hide it. */
    private static Measurement median(List<Measurement> samples) {
        return samples.stream()
                .filter(sample -> !sample.done())
                .findFirst()
                .orElseGet(() -> samples.stream()
                        .sorted(Comparator.comparingDouble(Measurement::cost))
                        .toList()
                        .get(samples.size() / 2));
    }

    Optional<Measurement> get(Role role, Input input) {
        return Optional.ofNullable(measurements.get(new Key(role, input)));
    }

    private boolean stoppedOnEasier(Role role, Input input) {
        return Stream.of(Variant.VALID, input.variant())
                .flatMap(variant -> Stream.of(new Input(variant, 1), new Input(variant, input.scale())))
                .flatMap(easier -> get(role, easier).stream())
                .anyMatch(each -> each.outcome() == Outcome.STOPPED);
    }

    boolean failed() {
        return measurements.values().stream().anyMatch(each -> each.outcome() == Outcome.FAILED);
    }
}
