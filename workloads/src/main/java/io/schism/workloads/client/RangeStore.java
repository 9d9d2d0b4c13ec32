package io.schism.workloads.client;

import io.schism.checkers.replay.StoreRequest;

/**
 * A store whose {@link #execute} reads and deletes key ranges. A {@link StoreRequest.Get} of a range may have a limit
 * and a sort order, and may ask for only the keys or their count.
 */
public interface RangeStore extends RevisionedStore {}
