package io.schism.checkers.set;

import io.schism.checkers.history.Operation;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Abbreviates a large set read for evidence. The value becomes a map with the number of {@code elements}, the relevant
 * element under {@code with} or {@code without}, and {@code times} if that element is duplicated. It is a map because a
 * reader would mistake a shortened list for the whole set.
 */
public final class ShortRead {
    private static final int MAX_LENGTH = 8;

    private ShortRead() {}

    /** Returns the abbreviated read, or the read itself if its list is short. */
    public static Operation of(Operation read, @Nullable Object element) {
        if (!(read.value() instanceof List<?> list) || list.size() <= MAX_LENGTH) {
            return read;
        }
        long times = Collections.frequency(list, element);
        Map<String, @Nullable Object> summary = new LinkedHashMap<>();
        summary.put("elements", (long) list.size());
        summary.put(times == 0 ? "without" : "with", element);
        if (times > 1) {
            summary.put("times", times);
        }
        return read.withKeyAndValue(read.key(), Collections.unmodifiableMap(summary));
    }
}
