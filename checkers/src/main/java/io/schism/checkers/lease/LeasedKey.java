package io.schism.checkers.lease;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tracks when one leased key must exist and when it may exist. Times are in nanoseconds. Not thread-safe. */
final class LeasedKey {
    private static final long NEVER = Long.MIN_VALUE;
    private static final long FOREVER = Long.MAX_VALUE;

    private final History history;
    private final long slack;
    private final Terms terms;
    private long ttl;

    /** The history index since which the key must exist, or {@link History#NONE}. */
    private int mustExistSince = History.NONE;

    /**
     * The time until which the grant guarantees that the lease is alive. Unlike a keep-alive, a grant is known to every
     * later leader.
     */
    private long grantedUntil = NEVER;

    /**
     * The time until which the last keep-alive guarantees that the lease is alive. {@code renewedIn} is the Raft term
     * of that keep-alive.
     */
    private long renewedUntil = NEVER;

    private long renewedIn;

    /** The latest time at which the lease can be alive, based on completed operations. */
    private long latestExpiry = NEVER;
    /** The number of pending or indeterminate keep-alives. Each may extend a live lease once. */
    private int renewalsUnknown;
    /** The number of pending or indeterminate grants. While there is one, the key may appear at any time. */
    private int grantsUnknown;
    /** The number of pending or indeterminate revokes. While there is one, the key may disappear at any time. */
    private int revokesUnknown;
    /** The history index of the last grant invocation. */
    private int lastGrant = History.NONE;
    /** The history index of the last grant completion. */
    private int lastGranted = History.NONE;
    /** The history index of the last invocation or completion of a revoke that did not fail. */
    private int lastRevoke = History.NONE;
    /** Whether the last granted lease was definitely revoked. Indeterminate keep-alives cannot revive it. */
    private boolean revoked;

    private List<Operation> lastRenewal = List.of();

    LeasedKey(History history, long slack, Terms terms) {
        this.history = history;
        this.slack = slack;
        this.terms = terms;
    }

    /**
     * Records the invocation or completion of a grant.
     *
     * @param grantedTtl the TTL in nanoseconds; null unless the grant succeeded
     */
    void grant(int index, Operation operation, @Nullable Long grantedTtl) {
        if (operation.type() == Operation.Type.INVOKE) {
            grantsUnknown++;
            lastGrant = index;
            return;
        }
        if (operation.type() == Operation.Type.INFO) {
            return;
        }
        grantsUnknown--;
        if (operation.type() == Operation.Type.FAIL) {
            return;
        }
        Operation invocation = history.get(history.pairOf(index));
        if (grantedTtl == null) {
            return;
        }
        ttl = grantedTtl;
        // A concurrent grant or revoke may have been applied after this one. Then the key has another lease, or none.
        boolean exclusive = lastRevoke < history.pairOf(index) && lastGranted < history.pairOf(index);
        lastGranted = index;
        mustExistSince = exclusive ? index : History.NONE;
        grantedUntil = invocation.time() + ttl;
        renewedUntil = NEVER;
        renewedIn = 0;
        revoked = false;
        latestExpiry = Math.max(latestExpiry, operation.time() + ttl);
        lastRenewal = List.of(invocation, operation);
    }

    /**
     * Records the invocation or completion of a keep-alive.
     *
     * @param type the outcome for this lease, which may differ from that of others in its group
     */
    void keepAlive(int index, Operation operation, Operation.Type type) {
        if (type == Operation.Type.INVOKE) {
            renewalsUnknown++;
            return;
        }
        if (type == Operation.Type.INFO) {
            return;
        }
        renewalsUnknown--;
        if (type == Operation.Type.OK && !revoked) {
            Operation invocation = history.get(history.pairOf(index));
            if (mustExistSince != History.NONE && mustExistSince < history.pairOf(index)) {
                renewed(Terms.term(operation), invocation.time() + ttl);
            }
            latestExpiry = Math.max(latestExpiry, operation.time() + ttl);
            lastRenewal = List.of(invocation, operation);
        }
    }

    private void renewed(long term, long until) {
        if (term > renewedIn) {
            renewedUntil = until;
            renewedIn = term;
        } else if (term == renewedIn) {
            renewedUntil = Math.max(renewedUntil, until);
        }
    }

    void revoke(int index, Operation operation) {
        int pair = history.pairOf(index);
        if (operation.type() == Operation.Type.INVOKE) {
            boolean failed = pair != History.NONE && history.get(pair).type() == Operation.Type.FAIL;
            if (!failed) {
                mustExistSince = History.NONE;
                lastRevoke = index;
                revokesUnknown++;
            }
        } else if (operation.type() == Operation.Type.OK) {
            revokesUnknown--;
            lastRevoke = index;
            mustExistSince = History.NONE;
            if (lastGrant < pair && lastGranted < pair && grantsUnknown == 0) {
                latestExpiry = operation.time();
                revoked = true;
            }
        }
    }

    /** Returns whether a revoke was acknowledged before the invocation of the call that completes at this index. */
    boolean revokedBefore(int completion) {
        return revoked && lastRevoke < history.pairOf(completion);
    }

    /** Returns the history index of the last invocation or completion of a revoke. */
    int lastRevoke() {
        return lastRevoke;
    }

    /**
     * Returns whether a read must find the key.
     *
     * @param invocationIndex the history index of the read's invocation
     * @param completionTime the time of its completion
     * @param revision the revision that it read, or 0 if unknown
     */
    boolean mustExist(int invocationIndex, long completionTime, long revision) {
        // A pending grant may attach the key to an older lease, and a delayed revoke may hit a newer one.
        return grantsUnknown == 0
                && revokesUnknown == 0
                && mustExistSince != History.NONE
                && mustExistSince < invocationIndex
                && completionTime < earliestExpiry(revision);
    }

    /**
     * Returns whether the key must be absent for a read invoked at the given history index and time, because its lease
     * ended more than {@code slack} earlier. Call this method only after the read has completed.
     */
    boolean mustBeAbsent(int invocationIndex, long time) {
        return latestExpiry != NEVER && lastGrant < invocationIndex && time > latestExpiry() + slack;
    }

    /** Returns the time until which a read at this revision must find the key. */
    long earliestExpiry(long revision) {
        return terms.reached(renewedIn, revision) ? Math.max(grantedUntil, renewedUntil) : grantedUntil;
    }

    /** Returns the latest time at which the lease can be alive, including indeterminate keep-alives. */
    long latestExpiry() {
        if (grantsUnknown > 0) {
            return FOREVER - slack;
        }
        return revoked ? latestExpiry : latestExpiry + renewalsUnknown * (ttl + slack);
    }

    /** Returns the last grant or keep-alive, followed by the offending read. */
    List<Operation> evidence(Operation invocation, Operation completion) {
        List<Operation> operations = new ArrayList<>(lastRenewal);
        operations.add(invocation);
        operations.add(completion);
        return operations;
    }
}
