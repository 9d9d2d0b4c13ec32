package io.schism.maelstrom.internal.workload;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects {@code G0} (write cycles), which even read-uncommitted forbids (A. Adya, "Weak Consistency", 1999, section
 * 4.2). If all nodes agree on the final value of a register, the transaction that wrote it is ordered after every other
 * writer of that register. A cycle in this order is a {@code G0} anomaly.
 *
 * <p>Ignores indeterminate transactions. Also ignores registers that lack a final read on some node, because that node
 * may hold a later write. Runs in a single pass and does not use the budget.
 *
 * @param node maps a process to the name of its node
 * @param nodes the number of nodes that have clients
 */
record WriteCycles(IntFunction<String> node, int nodes) implements Checker {
    @Override
    public String name() {
        return "write-cycles";
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        Map<Object, Integer> lastWriterByKey = lastWriters(history);
        // Build the write-write dependency graph of the last writers (transactions that wrote some register's final
        // value). An edge leads from a last writer to each other one that overwrote any of its writes.
        Map<Integer, Set<Integer>> overwrittenBy = new HashMap<>();
        for (int writer : lastWriterByKey.values()) {
            overwrittenBy.put(
                    writer,
                    writes(history.get(writer))
                            .map(write -> lastWriterByKey.get(write.get(1)))
                            .filter(Objects::nonNull)
                            .filter(other -> other != writer)
                            .collect(Collectors.toSet()));
        }
        // Repeatedly remove transactions without outgoing edges. Each remaining one is on a cycle or leads to one.
        while (overwrittenBy.values().removeIf(Set::isEmpty)) {
            overwrittenBy.values().forEach(others -> others.retainAll(overwrittenBy.keySet()));
        }
        if (overwrittenBy.isEmpty()) {
            return CheckResult.valid(
                            name(),
                            "no write cycles among the final writes to "
                                    + Formats.count(lastWriterByKey.size(), "register"))
                    .withGuarantee("no-write-cycle", lastWriterByKey.size());
        }
        List<Integer> cycle = cycle(overwrittenBy);
        String message = "G0 (write cycle): " + cycle.size() + " transactions overwrote each other: "
                + cycle.stream()
                        .map(index -> history.get(index).describeProcess() + " wrote "
                                + writes(history.get(index))
                                        .map(write -> write.get(1) + " = " + write.get(2))
                                        .collect(Collectors.joining(", ")))
                        .collect(Collectors.joining("; "));
        List<Operation> operations = cycle.stream()
                .flatMap(index -> Stream.of(history.get(history.pairOf(index)), history.get(index)))
                .toList();
        return CheckResult.invalid(
                        name(),
                        message,
                        Map.of("registers", lastWriterByKey.size()),
                        List.of(new Evidence(Anomaly.of("G0"), message, message, operations, Map.of(), null)))
                .withGuarantee("no-write-cycle", lastWriterByKey.size());
    }

    private static List<Integer> cycle(Map<Integer, Set<Integer>> overwrittenBy) {
        Set<Integer> path = new LinkedHashSet<>();
        int current = overwrittenBy.keySet().iterator().next();
        while (path.add(current)) {
            current = overwrittenBy.getOrDefault(current, Set.of()).iterator().next();
        }
        List<Integer> visited = new ArrayList<>(path);
        return visited.subList(visited.indexOf(current), visited.size());
    }

    /**
     * Returns, by register, the history index of the transaction that wrote the final value on which all nodes agree.
     */
    private Map<Object, Integer> lastWriters(History history) {
        int afterLastWrite = 0;
        Map<List<Object>, Integer> writers = new HashMap<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            List<List<?>> writes = writes(operation).toList();
            afterLastWrite = writes.isEmpty() ? afterLastWrite : i + 1;
            if (operation.type() == Operation.Type.OK) {
                for (List<?> write : writes) {
                    writers.put(List.of(write.get(1), write.get(2)), i);
                }
            }
        }
        Map<Object, Set<@Nullable Object>> finalValues = new HashMap<>();
        Map<Object, Set<String>> readers = new HashMap<>();
        for (int i = afterLastWrite; i < history.size(); i++) {
            if (history.get(i).type() == Operation.Type.OK && history.pairOf(i) >= afterLastWrite) {
                String reader = node.apply(history.get(i).process());
                steps(history.get(i), "r").forEach(read -> {
                    finalValues
                            .computeIfAbsent(read.get(1), key -> new HashSet<>())
                            .add(read.get(2));
                    readers.computeIfAbsent(read.get(1), key -> new HashSet<>()).add(reader);
                });
            }
        }
        finalValues.keySet().removeIf(key -> readers.getOrDefault(key, Set.of()).size() < nodes);
        Map<Object, Integer> lastWriterByKey = new HashMap<>();
        finalValues.forEach((key, values) -> {
            Object value = values.iterator().next();
            Integer writer = values.size() > 1 || value == null ? null : writers.get(List.of(key, value));
            if (writer != null) {
                lastWriterByKey.put(key, writer);
            }
        });
        return lastWriterByKey;
    }

    private static Stream<List<?>> writes(Operation operation) {
        return steps(operation, "w");
    }

    private static Stream<List<?>> steps(Operation operation, String kind) {
        return operation.ofClient() && operation.value() instanceof List<?> steps
                ? steps.stream()
                        .filter(step -> step instanceof List<?> parts && parts.size() == 3 && kind.equals(parts.get(0)))
                        .map(step -> (List<?>) step)
                : Stream.empty();
    }
}
