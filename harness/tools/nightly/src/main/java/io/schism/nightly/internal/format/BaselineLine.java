package io.schism.nightly.internal.format;

import io.schism.results.spi.format.StoredFormat;

/** A line of {@code baseline.jsonl}: an entry with the keys that users write, whose parser refuses any other. */
public final class BaselineLine {
    public static final StoredFormat<Object> FORMAT = StoredFormat.of(Object.class);

    private BaselineLine() {}
}
