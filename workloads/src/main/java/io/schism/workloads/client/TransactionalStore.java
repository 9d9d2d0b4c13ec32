package io.schism.workloads.client;

import io.schism.checkers.replay.StoreRequest;

/** A store whose {@link #execute} accepts {@link StoreRequest.Txn}, including nested transactions. */
public interface TransactionalStore extends RevisionedStore {}
