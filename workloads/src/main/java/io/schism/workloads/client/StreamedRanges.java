package io.schism.workloads.client;

/**
 * Range reads at a single revision, streamed in chunks while other clients may write. All methods throw
 * {@link StoreException} on failure.
 */
public interface StreamedRanges {
    /** Returns all keys with the prefix, in key order, assembled from all chunks. */
    Ranges.View stream(String prefix);
}
