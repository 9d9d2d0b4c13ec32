package io.schism.checkers.txn;

import io.schism.checkers.txn.DependencyCycle.Order;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * The consistency models whose check requires a search for a version order. The definitions are those of Cerone,
 * Bernardi and Gotsman, "A Framework for Transactional Consistency Models with Atomic Visibility" (CONCUR 2015), and of
 * Bailis et al., "Highly Available Transactions" (VLDB 2013).
 *
 * <p>Read committed and weaker models need no search: if the known dependencies have no cycle, every topological order
 * of the transactions yields a valid version order.
 */
enum IsolationLevel {
    STRICT_SERIALIZABLE(Rule.SERIAL, Order.REALTIME, "strict-serializable"),
    SESSION_SERIALIZABLE(Rule.SERIAL, Order.PROCESS, "strong-session-serializable"),
    /** Without predicate reads, Adya's repeatable read is serializability. */
    SERIALIZABLE(Rule.SERIAL, Order.NONE, "serializable", "repeatable-read"),
    STRONG_SNAPSHOT(Rule.SNAPSHOT, Order.REALTIME, "strong-snapshot-isolation"),
    SESSION_SNAPSHOT(Rule.SNAPSHOT, Order.PROCESS, "strong-session-snapshot-isolation"),
    SNAPSHOT(Rule.SNAPSHOT, Order.NONE, "snapshot-isolation"),
    PREFIX(Rule.SNAPSHOT, Order.NONE, "prefix"),
    /**
     * Parallel snapshot isolation and Adya's consistent view (PL-2+) share this level, because both forbid exactly the
     * cycles with at most one anti-dependency.
     */
    PARALLEL_SNAPSHOT(Rule.TRANSITIVE, Order.NONE, "parallel-snapshot-isolation", "consistent-view"),
    CAUSAL(Rule.TRANSITIVE, Order.NONE, "causal-cerone"),
    UPDATE_ATOMIC(Rule.ATOMIC, Order.NONE, "update-atomic"),
    READ_ATOMIC(Rule.ATOMIC, Order.NONE, "read-atomic"),
    MONOTONIC_ATOMIC_VIEW(Rule.MONOTONIC, Order.NONE, "monotonic-atomic-view");

    /** Defines the writes that a read must observe. */
    enum Rule {
        /** The writes of every transaction that precedes the reader in the serial order. */
        SERIAL,
        /** The writes of every transaction that committed before the reader started. */
        SNAPSHOT,
        /** The writes of every transaction that the reader observed, directly or transitively. */
        TRANSITIVE,
        /** The writes of every transaction that the reader observed directly. */
        ATOMIC,
        /** The writes of every transaction that an earlier read of the same transaction observed. */
        MONOTONIC
    }

    private final Rule rule;
    private final Order order;

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> models;

    IsolationLevel(Rule rule, Order order, String... models) {
        this.rule = rule;
        this.order = order;
        this.models = List.of(models);
    }

    /**
     * Returns the levels that must be checked for the given consistency models: every level that one of the models
     * implies, except those implied by another returned level.
     */
    static List<IsolationLevel> requiredBy(Collection<String> models) {
        List<IsolationLevel> all = Arrays.stream(values())
                .filter(level -> level.models.stream().anyMatch(model -> Lattice.includes(models, model)))
                .toList();
        return all.stream()
                .filter(level -> all.stream().noneMatch(other -> other != level && other.includes(level)))
                .toList();
    }

    boolean includes(IsolationLevel other) {
        return Lattice.includes(List.of(model()), other.model());
    }

    /**
     * Returns whether this level forbids write conflicts: a transaction must observe all earlier writers of the keys
     * that it writes.
     */
    boolean ordersWriters() {
        return this != PREFIX && this != CAUSAL && this != READ_ATOMIC && this != MONOTONIC_ATOMIC_VIEW;
    }

    Rule rule() {
        return rule;
    }

    Order order() {
        return order;
    }

    String model() {
        return models.get(0);
    }

    /** Returns the consistency models that a history violates if no version order satisfies this level. */
    List<String> models() {
        return models;
    }
}
