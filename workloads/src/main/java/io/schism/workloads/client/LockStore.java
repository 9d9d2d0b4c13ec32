package io.schism.workloads.client;

import io.schism.checkers.replay.StoreRequest;

/**
 * A store whose {@link #execute} accepts {@link StoreRequest.Acquire} and {@link StoreRequest.Release}, for locks and
 * elections that are tied to a lease.
 */
public interface LockStore extends LeaseStore {}
