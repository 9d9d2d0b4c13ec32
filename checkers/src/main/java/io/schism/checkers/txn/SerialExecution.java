package io.schism.checkers.txn;

import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.txn.Dependency.Kind;
import io.schism.checkers.txn.IsolationLevel.Rule;
import io.schism.checkers.txn.Polygraph.Conflict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;

/**
 * Executes the transactions in the current topological order of a {@link Polygraph}, and reports each read or write
 * that the isolation level forbids back to the polygraph. A history is valid only after a replay without violations.
 * Not thread-safe.
 */
final class SerialExecution {
    private static final int NONE = Accesses.NONE;

    /**
     * An edge of a forbidden cycle. The edge exists only if the version {@code subject} precedes the version
     * {@code later}, or always if {@code later} is {@code NONE}.
     */
    private record Step(Kind kind, int from, int to, int subject, int later) {}

    private final Polygraph polygraph;
    private final Accesses accesses;
    private final TopologicalOrder order;
    private final IsolationLevel level;
    private final boolean lists;
    private final BudgetMeter meter;
    private final int[] current;
    private final int[] previous;
    private final int[] next;
    private final IntArrayList undecided = new IntArrayList(16);
    private final List<List<Step>> cycles = new ArrayList<>();

    SerialExecution(
            Polygraph polygraph,
            Accesses accesses,
            TopologicalOrder order,
            IsolationLevel level,
            boolean lists,
            BudgetMeter meter) {
        this.polygraph = polygraph;
        this.accesses = accesses;
        this.order = order;
        this.level = level;
        this.lists = lists;
        this.meter = meter;
        current = new int[accesses.keys];
        previous = new int[accesses.versions()];
        next = new int[accesses.versions()];
    }

    /**
     * Returns whether the current transaction order is legal. If it is not, adds constraints to the polygraph, which
     * may change the order.
     */
    boolean isLegal() {
        meter.checkTime();
        undecided.clear();
        cycles.clear();
        for (int key = 0; key < current.length; key++) {
            current[key] = key;
        }
        for (int at = 0; at < order.vertices(); at++) {
            meter.work(4);
            int vertex = order.vertexAt(at);
            int transaction = vertex % accesses.transactions;
            if (vertex == polygraph.start(transaction)) {
                read(transaction);
            }
            if (vertex == transaction) {
                commit(transaction);
            }
        }
        for (int i = 0; i < undecided.size(); i += 2) {
            polygraph.literal(undecided.get(i), undecided.get(i + 1));
        }
        for (List<Step> cycle : cycles) {
            polygraph.reject(new Conflict(cycle.stream().map(this::dependency).toList()));
        }
        return undecided.size() == 0 && cycles.isEmpty();
    }

    private Dependency dependency(Step step) {
        int literal = step.later() == NONE ? 0 : polygraph.literal(step.subject(), step.later());
        return new Dependency(step.kind(), step.from(), step.to(), step.subject(), literal);
    }

    private void read(int transaction) {
        for (int read = accesses.firstRead[transaction]; read < accesses.firstRead[transaction + 1]; read++) {
            int version = accesses.returned(read);
            if (current[accesses.key(version)] == version) {
                continue;
            }
            if (level.rule() == Rule.SERIAL || level.rule() == Rule.SNAPSHOT) {
                undecided.add(version);
                undecided.add(next[version]);
            } else {
                findMissedWrite(transaction, read);
            }
        }
    }

    private void commit(int transaction) {
        int started = order.position(polygraph.start(transaction));
        for (int version = accesses.firstWrite[transaction];
                version < accesses.firstWrite[transaction + 1];
                version++) {
            int overwritten = current[accesses.key(version)];
            if (level.ordersWriters() && committedAt(overwritten) > started) {
                undecided.add(overwritten);
                undecided.add(version);
            }
            previous[version] = overwritten;
            next[overwritten] = version;
            current[accesses.key(version)] = version;
        }
    }

    private int committedAt(int version) {
        return accesses.initial(version) ? -1 : order.position(accesses.writer(version));
    }

    /**
     * Searches the transactions that are visible to the reader for one that overwrote the version that {@code read}
     * returned, and records the resulting cycle.
     */
    private void findMissedWrite(int reader, int read) {
        int stale = accesses.returned(read);
        int horizon = committedAt(next[stale]);
        int readsEnd = level.rule() == Rule.MONOTONIC ? read : accesses.firstRead[reader + 1];
        Deque<Step> open = new ArrayDeque<>();
        observedBy(reader, readsEnd, horizon, open);
        if (level.ordersWriters()) {
            for (int own = accesses.firstWrite[reader]; own < accesses.firstWrite[reader + 1]; own++) {
                overwrittenBy(own, current[accesses.key(own)], horizon, open);
            }
        }
        Map<Integer, Step> reached = new HashMap<>();
        while (!open.isEmpty()) {
            Step step = open.remove();
            int writer = step.from();
            if (reached.putIfAbsent(writer, step) != null) {
                continue;
            }
            for (int version = accesses.firstWrite[writer]; version < accesses.firstWrite[writer + 1]; version++) {
                if (accesses.key(version) == accesses.key(stale)) {
                    List<Step> cycle = new ArrayList<>();
                    for (int t = writer; t != reader; t = cycle.getLast().to()) {
                        cycle.add(Objects.requireNonNull(reached.get(t)));
                    }
                    cycle.add(new Step(Kind.RW, reader, writer, stale, version));
                    Collections.rotate(cycle, 1);
                    cycles.add(cycle);
                    return;
                }
                if (level.rule() == Rule.TRANSITIVE && level.ordersWriters()) {
                    overwrittenBy(version, previous[version], horizon, open);
                }
            }
            if (level.rule() == Rule.TRANSITIVE) {
                observedBy(writer, accesses.firstRead[writer + 1], horizon, open);
            }
        }
    }

    private void observedBy(int reader, int readsEnd, int horizon, Deque<Step> open) {
        for (int read = accesses.firstRead[reader]; read < readsEnd; read++) {
            meter.work(4);
            for (int version = accesses.returned(read); committedAt(version) >= horizon; version = previous[version]) {
                meter.work(4);
                open.add(new Step(Kind.WR, accesses.writer(version), reader, version, NONE));
                if (!lists) {
                    break;
                }
            }
        }
    }

    private void overwrittenBy(int later, int latest, int horizon, Deque<Step> open) {
        for (int version = latest; committedAt(version) >= horizon; version = previous[version]) {
            meter.work(4);
            open.add(new Step(Kind.WW, accesses.writer(version), accesses.writer(later), version, later));
            if (level.rule() == Rule.TRANSITIVE) {
                break; // The search reaches the earlier versions through this one.
            }
        }
    }
}
