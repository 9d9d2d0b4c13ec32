package io.schism.checkers.set;

import io.schism.checkers.history.Operation;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Abbreviates a read of a large set for evidence. The list of elements is replaced by a summary such as
 * {@code {"elements": 500, "without": 7}}: the size of the list, and the offending element under {@code with} if the
 * read returned it or {@code without} if not. A duplicated element also has its count under {@code times}. A truncated
 * list would be mistaken for the whole set.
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
