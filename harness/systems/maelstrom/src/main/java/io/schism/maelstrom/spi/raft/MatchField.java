package io.schism.maelstrom.spi.raft;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the field in which acknowledgements say how far the log matches, if it has an unusual name or offset, as
 * {@code nextIndex} has. It is one that keeps its distance from the end of the append. Not thread-safe.
 */
final class MatchField {
    /** The different ends after which the field is settled. */
    private static final int SAMPLES = 3;

    /** The next index in a log that begins with a placeholder is this far ahead. */
    private static final int MAX_OFFSET = 2;

    private final Map<String, Long> offsets = new LinkedHashMap<>();
    private final Set<Long> ends = new HashSet<>();

    /** Learns from the numbers in an acknowledgement whose append is known to end at this index. */
    void learn(Map<String, Long> numbers, long end) {
        if (end == 0 || ends.size() == SAMPLES) {
            return;
        }
        if (ends.isEmpty()) {
            numbers.forEach((name, value) -> offsets.put(name, value - end));
        }
        offsets.entrySet()
                .removeIf(field -> numbers.getOrDefault(field.getKey(), 0L) - end != field.getValue()
                        || Math.abs(field.getValue()) > MAX_OFFSET);
        ends.add(end);
    }

    /** Returns the index that an acknowledgement claims, if exactly one field can be it. */
    Optional<Long> in(Map<String, Long> numbers) {
        return offsets.entrySet().stream()
                .filter(field -> offsets.size() == 1)
                .findFirst()
                .map(field -> numbers.getOrDefault(field.getKey(), 0L) - field.getValue());
    }
}
