package io.schism.workloads.client;

import io.schism.checkers.replay.StoreRequest;

/**
 * A store whose {@link #execute} reads at a past revision ({@link StoreRequest.Get#at}). It reports a revision that it
 * no longer retains as {@link StoreException.Kind#COMPACTED}.
 */
public interface MultiVersionStore extends RevisionedStore {}
