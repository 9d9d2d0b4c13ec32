package io.schism.checkers;

import io.schism.checkers.history.History;

/**
 * Checks a history against a consistency model or invariant.
 *
 * <p>A checker is a pure function of the history and its own specification: it does no I/O, uses no randomness, and
 * reads the clock only to enforce its budget. Implementations are immutable and thread-safe.
 */
public interface Checker {
    /** Returns the stable name used in {@code verdict.json}, such as {@code linearizable} or {@code set-full}. */
    String name();

    /**
     * Checks the history.
     *
     * @return the result, which is {@link Verdict#UNKNOWN} if the budget is exhausted first
     */
    CheckResult check(History history, Budget budget);
}
