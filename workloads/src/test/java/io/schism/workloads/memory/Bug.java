package io.schism.workloads.memory;

/** The bugs that can be seeded in a {@link MemoryCluster}. */
public enum Bug {
    NONE,
    /** The first node serves read-only transactions from a state that is twenty writes old. */
    STALE_READS,
    /**
     * The first node sees no keys, even in transaction comparisons, but still accepts writes, as if it had restarted
     * with an empty disk.
     */
    DISK_LOST,
    /** Transaction comparisons always succeed. */
    GUARDS_IGNORED,
    /** Every tenth write transaction is acknowledged but not applied. */
    WRITES_LOST,
    /** Every tenth write transaction is applied twice. */
    WRITES_DOUBLED,
    /** Every tenth write transaction applies only its first write. */
    TORN,
    /** The first node returns the previous revision for each write. */
    REVISIONS_REUSED,
    /** Leases expire after half their TTL. */
    LEASES_END_EARLY,
    /** Leases never expire. */
    LEASES_NEVER_END,
    /** The first node acknowledges keep-alives but does not apply them. */
    RENEWALS_LOST,
    /** The first node acknowledges keep-alives of revoked leases. */
    REVOKED_LEASES_RENEWED,
    /** A revocation leaves the keys of the lease. */
    REVOKED_KEYS_STAY,
    /** Watches drop every tenth event. */
    EVENTS_LOST,
    /** Single-key watches drop every tenth event. */
    EVENTS_OF_ONE_KEY_LOST,
    /** Every tenth event has a prev_kv that is one write too old, unless it creates its key. */
    PREVIOUS_VALUES_OLD,
    /** Watches deliver every tenth event twice. */
    EVENTS_TWICE,
    /** A progress notification reports the current revision before the pending events are delivered. */
    PROGRESS_TOO_EARLY,
    /** Each watch response is followed by a progress notification for the revision before it. */
    PROGRESS_GOES_BACK,
    /** Each event has a response of its own, even if its revision has others. */
    REVISIONS_SPLIT,
    /** Watches start one revision early. */
    WATCHES_START_EARLY,
    /** Every tenth event comes first in its response. */
    EVENTS_REORDERED,
    /** Every tenth event, if it is a put, has a value that no client wrote. */
    EVENTS_INVENTED,
    /** Every tenth event, if it is a put, claims to create its key. */
    EVENTS_CLAIM_CREATION,
    /** Watches deliver every tenth event whatever its key. */
    EVENTS_OF_OTHER_KEYS,
    /** Every page of a list after the first is read at the latest revision. */
    PAGES_MIXED,
    /** Every chunk of a streamed list after the first is read at the latest revision. */
    STREAMS_MIXED,
    /** Transaction comparisons that require an absent key always succeed. */
    CREATED_TWICE,
    /** Reads of the latest revision omit a key that is 1,500 revisions old, unless it is a shared key. */
    COLD_KEYS_HIDDEN,
    /** After a compaction at the latest revision, the store reports the revision before it. */
    REVISION_LOST_IN_COMPACTION,
    /** A grant succeeds although its ID is in use. */
    LEASE_ID_REUSED,
    /** A transaction may put one key twice. */
    DUPLICATE_KEYS_ACCEPTED,
    /** The last hundred writes are lost after the main phase, as in a power loss without fsync. */
    POWER_LOST,
    /** Keys that the last twenty writes did not touch are lost after the main phase. */
    OLD_KEYS_LOST
}
