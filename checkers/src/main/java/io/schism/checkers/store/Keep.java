package io.schism.checkers.store;

/** The part of an existing key that a {@link StoreRequest.Put} leaves unchanged. */
public enum Keep {
    /** The put sets both the value and the lease, and creates the key if necessary. */
    NOTHING,
    /** etcd's ignore_value. The put has an empty value, and fails if the key does not exist. */
    VALUE,
    /** etcd's ignore_lease. The put has no lease, and fails if the key does not exist. */
    LEASE
}
