package io.schism.results.spi.format;

import org.jspecify.annotations.Nullable;

/** A line of {@code resources.jsonl}. */
public record ResourceLine(
        long time,
        String node,
        @Omissible @Nullable Long memoryBytes,
        @Omissible @Nullable Long openFiles,
        @Omissible @Nullable Long dataBytes,
        @Omissible @Nullable Long liveHeapBytes) {
    public static final StoredFormat<ResourceLine> FORMAT = StoredFormat.of(ResourceLine.class);
}
