package io.schism.core.internal.recognition;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Reads the part of a long history that a report needs: all nemesis operations, and the calls around each violation or,
 * without one, at the end. Stateless.
 */
public final class Excerpt {
    /** The number of operations before the first violation. Its cause may be several seconds older. */
    public static final int LEAD = 30_000;

    /** The number of operations on the other side of the first violation, and on each side of the others. */
    public static final int MARGIN = 3_000;

    private static final int MAX_WINDOWS = 5;
    private static final long BACKGROUND_LEADS = 10;

    /** The heap to allow for each operation when a long history is loaded and checked, in bytes. */
    private static final long HEAP_PER_OPERATION = 4_096;

    private Excerpt() {}

    /**
     * Reads the excerpt of a checked history.
     *
     * @param size the number of operations in the history
     * @param nemesis the history's nemesis operations
     */
    public static History of(HistoryArchive archive, long size, List<Operation> nemesis, CheckResult result) {
        List<Long> violations = result.allEvidence()
                .flatMap(evidence -> index(evidence, size).stream())
                .toList();
        NavigableMap<Long, Long> windows = new TreeMap<>();
        if (violations.isEmpty()) {
            windows.put(size - 2 * MARGIN, size);
        }
        for (long index : violations) {
            boolean covered = windows.entrySet().stream()
                    .anyMatch(
                            window -> window.getKey() + MARGIN / 2 <= index && index <= window.getValue() - MARGIN / 2);
            if (!covered && windows.size() < MAX_WINDOWS) {
                windows.merge(index - (windows.isEmpty() ? LEAD : MARGIN), index + MARGIN, Math::max);
            }
        }
        return read(archive, size, nemesis, windows);
    }

    /**
     * Reads the {@value #LEAD} operations before an index, and those up to {@value #MARGIN} after a later one.
     *
     * @param size the number of operations in the history
     * @param nemesis the history's nemesis operations, which are all included
     */
    public static History around(HistoryArchive archive, long size, List<Operation> nemesis, long index, long last) {
        return read(archive, size, nemesis, new TreeMap<>(Map.of(index - LEAD, last + MARGIN)));
    }

    /**
     * Like {@link #around}, and adds selected calls from a period before that is {@value #BACKGROUND_LEADS} times as
     * long.
     *
     * @param background selects calls by their invocations
     */
    public static History withBackground(
            HistoryArchive archive,
            long size,
            List<Operation> nemesis,
            long index,
            long last,
            Predicate<Operation> background) {
        List<Operation> operations = new ArrayList<>(nemesis);
        long from = Math.max(0, index - LEAD - BACKGROUND_LEADS * LEAD);
        addCalls(
                archive,
                from,
                Math.min(last + MARGIN, size),
                size,
                operations,
                invocation -> invocation.index() >= index - LEAD || background.test(invocation));
        operations.sort(Comparator.comparingLong(Operation::index));
        return History.of(operations);
    }

    /** Reads the {@value #LEAD} operations before an index. */
    public static History before(HistoryArchive archive, long index) {
        return read(archive, Long.MAX_VALUE, List.of(), new TreeMap<>(Map.of(index - LEAD, index)));
    }

    /** Returns all of a run's history; empty if it does not fit in memory, or a segment was deleted. */
    static Optional<History> wholeHistory(RunRecord run, HistoryArchive archive) {
        if (!run.isExcerpt()) {
            return Optional.of(run.history());
        }
        long size = run.activity().size();
        if (size > Runtime.getRuntime().maxMemory() / HEAP_PER_OPERATION) {
            return Optional.empty();
        }
        List<Operation> operations = new ArrayList<>();
        archive.read(0, size, operations::add);
        return operations.size() == size ? Optional.of(History.of(operations)) : Optional.empty();
    }

    private static History read(
            HistoryArchive archive, long size, List<Operation> nemesis, NavigableMap<Long, Long> windows) {
        List<Operation> operations = new ArrayList<>(nemesis);
        while (!windows.isEmpty()) {
            Map.Entry<Long, Long> first = windows.pollFirstEntry();
            long to = first.getValue();
            while (!windows.isEmpty() && windows.firstKey() <= to) {
                to = Math.max(to, windows.pollFirstEntry().getValue());
            }
            addCalls(archive, Math.max(0, first.getKey()), Math.min(to, size), size, operations, invocation -> true);
        }
        operations.sort(Comparator.comparingLong(Operation::index));
        return History.of(operations);
    }

    /** Adds the calls that lie within a range, and those that are still pending at the end of the history. */
    private static void addCalls(
            HistoryArchive archive, long from, long to, long size, List<Operation> into, Predicate<Operation> wanted) {
        PendingInvocations pending = new PendingInvocations();
        long[] next = {from};
        archive.read(from, to, operation -> {
            if (operation.index() != next[0]) {
                pending.clear(); // a segment was deleted
            }
            next[0] = operation.index() + 1;
            if (operation.ofClient() && operation.type() == Operation.Type.INVOKE) {
                pending.add(operation);
            } else if (operation.ofClient()) {
                Operation invocation = pending.complete(operation);
                if (invocation != null && wanted.test(invocation)) {
                    into.add(invocation);
                    into.add(operation);
                }
            }
        });
        if (next[0] == size) {
            into.addAll(pending.remaining());
        }
    }

    /**
     * Returns the index of the operation at which a violation became observable; empty if the evidence has none.
     *
     * @param size the number of operations in the history
     */
    public static Optional<Long> index(Evidence evidence, long size) {
        return evidence.subject()
                .failing()
                .filter(failing -> failing < size)
                .or(() -> evidence.operations().stream().map(Operation::index).max(Long::compare));
    }
}
