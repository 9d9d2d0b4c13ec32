package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import java.util.List;

/**
 * An acquire or a release. Each is a compare-and-set of the owner: only a release by the same process can follow an
 * acquire, and only an acquire can follow a release. So a call that nothing needs is the last, and can be omitted.
 */
public sealed interface LockAction extends Action
        permits Mutex.Acquire, Mutex.Release, FencingLock.Acquire, FencingLock.Release {
    /** Returns the process that made the call. */
    int process();

    /** Returns true for an acquire, and false for a release. */
    default boolean acquires() {
        return this instanceof Mutex.Acquire || this instanceof FencingLock.Acquire;
    }

    @Override
    default List<Object> needs() {
        return owner(!acquires());
    }

    @Override
    default List<Object> offers() {
        return owner(acquires());
    }

    private List<Object> owner(boolean held) {
        return held ? List.of(process()) : List.of("free");
    }

    @Override
    default boolean omissible() {
        return true;
    }

    // The calls of one process form a removable group: in a legal sequence, each acquire is directly followed by its
    // release, so the sequence stays legal without them.
    @Override
    default Object group() {
        return process();
    }
}
