package io.schism.workloads.client;

import io.schism.checkers.replay.StoreRequest;

/**
 * A store whose {@link #execute} accepts {@link StoreRequest.Grant}, {@link StoreRequest.KeepAlive},
 * {@link StoreRequest.Revoke} and puts with a lease. Checking when leased keys disappear needs range reads,
 * transactions and watches.
 */
public interface LeaseStore extends RangeStore, TransactionalStore, WatchableStore {}
