package io.schism.checkers.spi.consistency;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.history.Literal;
import io.schism.checkers.spi.history.OperationPair;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The writes of one key, in the order of the history, and what they imply for its reads. Not thread-safe. */
sealed interface KeyWrites {
    /** Records the invocation of a write that a read may observe. */
    void invoked(@Nullable Object value, OperationPair write);

    /** Records the successful completion of a write. */
    void acknowledged(@Nullable Object value, OperationPair write);

    /** Records a possible result of a read, which proves that the writes behind it took effect. */
    default void observed(@Nullable Object result, OperationPair read) {}

    /** Describes a result that no state of the key explains, however old, as a phrase that follows the read. */
    Optional<String> impossible(@Nullable Object result);

    /** Returns what a possible result lacks, although it was known before the operation with the given index. */
    Optional<Missed> missed(@Nullable Object result, long index);

    /** Returns whether two possible results differ in a way that no late, indeterminate write explains. */
    default boolean conflict(@Nullable Object result, @Nullable Object other) {
        return false;
    }

    /**
     * What a stale read lacks.
     *
     * @param phrase follows the read in a message
     * @param proof the call that had acknowledged or returned it
     */
    record Missed(String phrase, OperationPair proof) {}

    private static String label(OperationPair call) {
        return OperationLabel.of(call.response());
    }

    /** A register. A result is stale if every write of it had completed before a later, acknowledged write began. */
    final class Cell implements KeyWrites {
        /** The index of the last completion among the writes of each value. */
        private final Map<@Nullable Object, Long> ends = new HashMap<>();

        /** For each acknowledgement, the write that was invoked last among those acknowledged until then. */
        private final NavigableMap<Long, OperationPair> newest = new TreeMap<>();

        @Override
        public void invoked(@Nullable Object value, OperationPair write) {
            long end = write.outcome() == Operation.Type.INFO
                    ? Long.MAX_VALUE
                    : write.response().index();
            ends.merge(value, end, Math::max);
        }

        @Override
        public void acknowledged(@Nullable Object value, OperationPair write) {
            if (newest.isEmpty()
                    || newest.lastEntry().getValue().invocation().index()
                            < write.invocation().index()) {
                newest.put(write.response().index(), write);
            }
        }

        @Override
        public Optional<String> impossible(@Nullable Object result) {
            return result == null || ends.containsKey(result)
                    ? Optional.empty()
                    : Optional.of("returned " + Literal.of(result) + ", which no client had written");
        }

        @Override
        public Optional<Missed> missed(@Nullable Object result, long index) {
            return Optional.ofNullable(newest.lowerEntry(index))
                    .map(Map.Entry::getValue)
                    .filter(write ->
                            ends.getOrDefault(result, -1L) < write.invocation().index())
                    .map(write -> new Missed(
                            "returned " + Literal.of(result) + ", which " + label(write) + " had overwritten", write));
        }

        @Override
        public boolean conflict(@Nullable Object result, @Nullable Object other) {
            return !Objects.equals(result, other)
                    && Math.max(ends.getOrDefault(result, -1L), ends.getOrDefault(other, -1L)) < Long.MAX_VALUE;
        }
    }

    /** A set or a list of unique elements. Null is the empty one. */
    final class Elements implements KeyWrites {
        private final Set<@Nullable Object> added = new HashSet<>();

        /** The first call that confirmed each element, in the order of their completions. */
        private final Map<@Nullable Object, OperationPair> known = new LinkedHashMap<>();

        @Override
        public void invoked(@Nullable Object value, OperationPair write) {
            added.add(value);
        }

        @Override
        public void acknowledged(@Nullable Object value, OperationPair write) {
            known.putIfAbsent(value, write);
        }

        @Override
        public void observed(@Nullable Object result, OperationPair read) {
            elements(result).forEach(element -> known.putIfAbsent(element, read));
        }

        @Override
        public Optional<String> impossible(@Nullable Object result) {
            Set<@Nullable Object> seen = new HashSet<>();
            for (Object element : elements(result)) {
                if (!added.contains(element)) {
                    return Optional.of("returned " + Literal.of(element) + ", which no client had added");
                }
                if (!seen.add(element)) {
                    return Optional.of("returned " + Literal.of(element) + " more than once");
                }
            }
            return Optional.empty();
        }

        @Override
        public Optional<Missed> missed(@Nullable Object result, long index) {
            Set<?> returned = new HashSet<>(elements(result));
            return known.entrySet().stream()
                    .takeWhile(element -> element.getValue().response().index() < index)
                    .filter(element -> !returned.contains(element.getKey()))
                    .findFirst()
                    .map(element -> new Missed(
                            "did not return " + Literal.of(element.getKey()) + ", which " + label(element.getValue())
                                    + " had confirmed",
                            element.getValue()));
        }

        /** Applies only to lists, one of which must be a prefix of the other. */
        @Override
        public boolean conflict(@Nullable Object result, @Nullable Object other) {
            int common = Math.min(elements(result).size(), elements(other).size());
            return !elements(result).subList(0, common).equals(elements(other).subList(0, common));
        }

        private static List<?> elements(@Nullable Object result) {
            return result instanceof List<?> list ? list : List.of();
        }
    }

    /** A counter that only grows. Null is zero. */
    final class Sum implements KeyWrites {
        private record Floor(long value, OperationPair proof) {}

        /** The least value of the counter, by the index of the completion that proved it. */
        private final NavigableMap<Long, Floor> floors = new TreeMap<>();

        private long invoked;
        private long acknowledged;

        @Override
        public void invoked(@Nullable Object value, OperationPair write) {
            invoked += number(value);
        }

        @Override
        public void acknowledged(@Nullable Object value, OperationPair write) {
            acknowledged += number(value);
            observed(acknowledged, write);
        }

        @Override
        public void observed(@Nullable Object result, OperationPair call) {
            if (floors.isEmpty() || floors.lastEntry().getValue().value() < number(result)) {
                floors.put(call.response().index(), new Floor(number(result), call));
            }
        }

        @Override
        public Optional<String> impossible(@Nullable Object result) {
            return number(result) >= 0 && number(result) <= invoked
                    ? Optional.empty()
                    : Optional.of("returned " + result + ", but clients had added at most " + invoked);
        }

        @Override
        public Optional<Missed> missed(@Nullable Object result, long index) {
            return Optional.ofNullable(floors.lowerEntry(index))
                    .map(Map.Entry::getValue)
                    .filter(floor -> number(result) < floor.value())
                    .map(floor -> new Missed(
                            "returned " + result + ", expected at least " + floor.value() + " since "
                                    + label(floor.proof()),
                            floor.proof()));
        }

        private static long number(@Nullable Object value) {
            return value instanceof Long number ? number : 0;
        }
    }
}
