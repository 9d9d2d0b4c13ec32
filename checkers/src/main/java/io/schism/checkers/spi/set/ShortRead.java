package io.schism.checkers.spi.set;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Records;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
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
        record Missing(long elements, @Nullable Object without) {}
        record Present(long elements, @Nullable Object with, Optional<Long> times) {}
        Record summary = times == 0
                ? new Missing(list.size(), element)
                : new Present(list.size(), element, times > 1 ? Optional.of(times) : Optional.empty());
        return read.withKeyAndValue(read.key(), Records.toJson(summary));
    }
}
