package io.schism.workloads.client;

import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.TxnResult;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Locks with fencing tokens, built on transactions. A lock is a key and its token is the revision that wrote it, so
 * tokens strictly increase. A lock cannot stop a paused holder; only a resource that rejects stale tokens can. All
 * methods throw {@link StoreException} on failure. Thread-safe if the underlying {@link Transactions} is.
 */
public final class Locks {
    private final Transactions transactions;

    public Locks(Transactions transactions) {
        this.transactions = Objects.requireNonNull(transactions, "transactions");
    }

    /**
     * Acquires the lock if it is free, without waiting.
     *
     * @param lease the lease to attach the lock to, or 0 for none
     * @return the token, or empty if the lock is held
     */
    public OptionalLong tryLock(String name, String owner, long lease) {
        return token(transactions.run(Txn.of(new Put(name, owner, lease, false)).onlyIf(Comparison.absent(name))));
    }

    /** Acquires the lock unconditionally, displacing any holder, and returns the token. */
    public long takeOver(String name, String owner) {
        return transactions.run(Txn.of(new Put(name, owner))).revision();
    }

    /**
     * Takes over the lock from a holder that is presumed dead.
     *
     * @param deadToken the token of that holder
     * @return the new token, or empty if that holder no longer has the lock
     */
    public OptionalLong takeOver(String name, String owner, long deadToken) {
        return token(transactions.run(Txn.of(new Put(name, owner)).onlyIf(Comparison.modRevisionIs(name, deadToken))));
    }

    /** Releases the lock. Returns false if it is no longer held with this token. */
    public boolean release(String name, long token) {
        return transactions
                .run(Txn.of(new Delete(name)).onlyIf(Comparison.modRevisionIs(name, token)))
                .succeeded();
    }

    /** Returns the current holder, or empty if the lock is free. */
    public Optional<Holder> holder(String name) {
        return transactions.get(name).map(value -> new Holder(value.value(), value.revision()));
    }

    private static OptionalLong token(TxnResult response) {
        return response.succeeded() ? OptionalLong.of(response.revision()) : OptionalLong.empty();
    }

    /**
     * The holder of a lock.
     *
     * @param owner the name given when the lock was acquired
     * @param token the holder's fencing token
     */
    public record Holder(String owner, long token) {}
}
