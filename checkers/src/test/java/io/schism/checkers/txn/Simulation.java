package io.schism.checkers.txn;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Simulates concurrent sessions on an in-memory store with a known isolation level. */
final class Simulation {
    /** The isolation level of the store. */
    enum Level {
        /** One transaction at a time. */
        STRICT("strict-serializable"),
        /** Serial execution, but read-only transactions may read a stale state. */
        STALE_READS("serializable"),
        /** Reads use a snapshot taken at the start, and the first committer wins. */
        SNAPSHOT("strong-snapshot-isolation"),
        /** Each read sees the latest committed state. Writes lock their key, and a lock conflict aborts. */
        READ_COMMITTED("strong-read-committed"),
        /** Every write is visible at once. */
        READ_UNCOMMITTED("");

        private final String guarantee;

        Level(String guarantee) {
            this.guarantee = guarantee;
        }

        /** Returns the strongest consistency model that this level guarantees. */
        String guarantee() {
            return guarantee;
        }
    }

    private final Random random;
    private final Level level;
    private final boolean lists;
    private final double indeterminateRate;
    private final List<Map<String, List<Long>>> states = new ArrayList<>();
    private final Map<String, Integer> writtenAt = new HashMap<>();
    private final Map<String, Long> nextValue = new HashMap<>();
    private final List<Operation> operations = new ArrayList<>();
    private final Map<String, Running> locks = new HashMap<>();

    private Simulation(long seed, Level level, boolean lists, double indeterminateRate) {
        this.random = new Random(seed);
        this.level = level;
        this.lists = lists;
        this.indeterminateRate = indeterminateRate;
        states.add(new HashMap<>());
    }

    /** A transaction in progress. */
    private static final class Running {
        final int process;
        final List<List<@Nullable Object>> requested = new ArrayList<>();
        final List<List<@Nullable Object>> done = new ArrayList<>();
        final Map<String, List<Long>> own = new HashMap<>();
        final Set<String> wrote = new HashSet<>();
        int began = -1;

        Running(int process) {
            this.process = process;
        }
    }

    /**
     * Generates a history.
     *
     * @param indeterminateRate the probability that a committed transaction is recorded as indeterminate
     */
    static History run(
            long seed, Level level, boolean lists, int sessions, int transactions, double indeterminateRate) {
        return new Simulation(seed, level, lists, indeterminateRate).run(sessions, transactions);
    }

    private History run(int sessions, int transactions) {
        List<Running> running = new ArrayList<>();
        int[] process = new int[sessions];
        Arrays.setAll(process, i -> i);
        Running[] at = new Running[sessions];
        int started = 0;
        while (started < transactions || running.size() > 0) {
            int session = random.nextInt(sessions);
            Running txn = at[session];
            if (txn == null) {
                if (started < transactions) {
                    started++;
                    at[session] = begin(process[session]);
                    running.add(at[session]);
                }
                continue;
            }
            boolean finished = level == Level.STRICT || level == Level.STALE_READS ? atomically(txn) : step(txn);
            if (finished) {
                running.remove(txn);
                at[session] = null;
                if (!operations.isEmpty() && lastOutcome(txn) == Operation.Type.INFO) {
                    process[session] += sessions;
                }
            }
        }
        return History.of(operations);
    }

    private Operation.Type lastOutcome(Running txn) {
        Operation last = operations.get(operations.size() - 1);
        return last.process() == txn.process ? last.type() : Operation.Type.OK;
    }

    private Running begin(int process) {
        Running txn = new Running(process);
        int size = 1 + random.nextInt(4);
        for (int i = 0; i < size; i++) {
            String key = "k" + random.nextInt(3);
            if (random.nextBoolean()) {
                txn.requested.add(Arrays.asList("r", key, null));
            } else {
                long value = nextValue.merge(key, 1L, Long::sum);
                txn.requested.add(Arrays.asList(lists ? "append" : "w", key, value));
            }
        }
        record(process, Operation.Type.INVOKE, txn.requested);
        return txn;
    }

    private boolean atomically(Running txn) {
        txn.began = states.size() - 1;
        boolean readOnly = txn.requested.stream().allMatch(mop -> "r".equals(mop.get(0)));
        if (level == Level.STALE_READS && readOnly) {
            txn.began = random.nextInt(states.size());
        }
        while (txn.done.size() < txn.requested.size()) {
            perform(txn, states.get(txn.began));
        }
        return commit(txn);
    }

    private boolean step(Running txn) {
        if (txn.began < 0) {
            txn.began = states.size() - 1;
            return false;
        }
        if (txn.done.size() == txn.requested.size()) {
            return commit(txn);
        }
        List<@Nullable Object> next = txn.requested.get(txn.done.size());
        if (level == Level.READ_COMMITTED && !"r".equals(next.get(0))) {
            if (locks.getOrDefault(String.valueOf(next.get(1)), txn) != txn) {
                locks.values().removeIf(owner -> owner == txn);
                record(txn.process, Operation.Type.FAIL, txn.requested);
                return true;
            }
            locks.put(String.valueOf(next.get(1)), txn);
        }
        perform(txn, states.get(level == Level.SNAPSHOT ? txn.began : states.size() - 1));
        return false;
    }

    private void perform(Running txn, Map<String, List<Long>> seen) {
        List<@Nullable Object> mop = txn.requested.get(txn.done.size());
        String key = String.valueOf(mop.get(1));
        List<Long> value = new ArrayList<>(seen.getOrDefault(key, List.of()));
        value.addAll(txn.own.getOrDefault(key, List.of()));
        if ("r".equals(mop.get(0))) {
            Object read = lists ? (Object) value : value.isEmpty() ? null : value.get(value.size() - 1);
            txn.done.add(Arrays.asList("r", key, read));
            return;
        }
        Long written = (Long) mop.get(2);
        txn.wrote.add(key);
        if (level == Level.READ_UNCOMMITTED) {
            apply(Map.of(key, List.of(written)));
        } else {
            txn.own.computeIfAbsent(key, k -> new ArrayList<>()).add(written);
        }
        txn.done.add(mop);
    }

    private void apply(Map<String, List<Long>> more) {
        Map<String, List<Long>> next = new HashMap<>(states.get(states.size() - 1));
        more.forEach((key, values) -> {
            List<Long> list = new ArrayList<>(next.getOrDefault(key, List.of()));
            list.addAll(values);
            next.put(key, list);
            writtenAt.put(key, states.size());
        });
        states.add(next);
    }

    private boolean commit(Running txn) {
        boolean conflict = level == Level.SNAPSHOT
                && txn.wrote.stream().anyMatch(key -> writtenAt.getOrDefault(key, 0) > txn.began);
        if (conflict) {
            record(txn.process, Operation.Type.FAIL, txn.requested);
            return true;
        }
        locks.values().removeIf(owner -> owner == txn);
        if (!txn.own.isEmpty()) {
            apply(txn.own);
        }
        boolean lost = random.nextDouble() < indeterminateRate;
        record(txn.process, lost ? Operation.Type.INFO : Operation.Type.OK, lost ? txn.requested : txn.done);
        return true;
    }

    private void record(int process, Operation.Type type, List<List<@Nullable Object>> mops) {
        operations.add(new Operation(
                operations.size(), operations.size() * 1_000L, process, type, "txn", null, List.copyOf(mops), null));
    }
}
