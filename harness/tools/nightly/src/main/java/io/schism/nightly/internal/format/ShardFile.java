package io.schism.nightly.internal.format;

import io.schism.results.spi.format.Omissible;
import io.schism.results.spi.format.StoredFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code shard.json}.
 *
 * @param holds null in version 1
 */
public record ShardFile(
        int part,
        int parts,
        long spentMs,
        String missing,
        boolean resumable,
        String plan,
        boolean shortBudget,
        @Omissible @Nullable Holds holds) {
    public static final String NAME = "shard.json";

    /** Version 2 adds {@code holds}, which no migration can supply. */
    public static final StoredFormat<ShardFile> FORMAT =
            StoredFormat.of(ShardFile.class).then(first -> {});

    /**
     * What a shard held when it wrote this file.
     *
     * @param runs the number of lines in {@code campaign.jsonl}
     * @param sha256 the digests of its records by file name, once it has finished. That of this file covers its progress.
     */
    public record Holds(int runs, @Omissible Map<String, String> sha256) {}

    /** Returns a copy with another statement of what the shard holds. */
    public ShardFile with(@Nullable Holds other) {
        return new ShardFile(part, parts, spentMs, missing, resumable, plan, shortBudget, other);
    }
}
