package io.schism.nightly.internal.format;

import io.schism.results.spi.format.StoredFormat;

/** The content of {@code shard.json}. */
public record ShardFile(
        int part, int parts, long spentMs, String missing, boolean resumable, String plan, boolean shortBudget) {
    public static final StoredFormat<ShardFile> FORMAT = StoredFormat.of(ShardFile.class);
}
