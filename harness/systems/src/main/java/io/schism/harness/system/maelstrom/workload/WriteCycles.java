package io.schism.harness.system.maelstrom.workload;

import io.schism.checkers.Amounts;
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
        Map<Object, Integer> last = lastWriters(history);
        // Write-write edges: from each last writer to the last writers that overwrote it.
        Map<Integer, Set<Integer>> later = new HashMap<>();
        for (int writer : last.values()) {
            later.put(
                    writer,
                    writes(history.get(writer))
                            .map(write -> last.get(write.get(1)))
                            .filter(Objects::nonNull)
                            .filter(other -> other != writer)
                            .collect(Collectors.toSet()));
        }
        // Repeatedly remove transactions without outgoing edges. Each remaining one is on a cycle or leads to one.
        while (later.values().removeIf(Set::isEmpty)) {
            later.values().forEach(others -> others.retainAll(later.keySet()));
        }
        if (later.isEmpty()) {
            return CheckResult.valid(
                    name(), "no write cycles among the final writes to " + Amounts.count(last.size(), "register"));
        }
        List<Integer> cycle = cycle(later);
        String words = "G0 (write cycle): " + cycle.size() + " transactions overwrote each other: "
                + cycle.stream()
                        .map(position -> history.get(position).describeProcess() + " wrote "
                                + writes(history.get(position))
                                        .map(write -> write.get(1) + " = " + write.get(2))
                                        .collect(Collectors.joining(", ")))
                        .collect(Collectors.joining("; "));
        List<Operation> shown = cycle.stream()
                .flatMap(position -> Stream.of(history.get(history.pairOf(position)), history.get(position)))
                .toList();
        return CheckResult.invalid(
                name(),
                words,
                Map.of("registers", last.size()),
                List.of(new Evidence("G0", words, words, shown, Map.of(), null)));
    }

    private static List<Integer> cycle(Map<Integer, Set<Integer>> later) {
        Set<Integer> path = new LinkedHashSet<>();
        int at = later.keySet().iterator().next();
        while (path.add(at)) {
            at = later.getOrDefault(at, Set.of()).iterator().next();
        }
        List<Integer> walked = new ArrayList<>(path);
        return walked.subList(walked.indexOf(at), walked.size());
    }

    /**
     * Returns, by register, the history index of the transaction that wrote the final value on which all nodes agree.
     */
    private Map<Object, Integer> lastWriters(History history) {
        int quiet = 0;
        Map<List<Object>, Integer> writers = new HashMap<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            List<List<?>> writes = writes(operation).toList();
            quiet = writes.isEmpty() ? quiet : i + 1;
            if (operation.type() == Operation.Type.OK) {
                for (List<?> write : writes) {
                    writers.put(List.of(write.get(1), write.get(2)), i);
                }
            }
        }
        Map<Object, Set<@Nullable Object>> finals = new HashMap<>();
        Map<Object, Set<String>> readers = new HashMap<>();
        for (int i = quiet; i < history.size(); i++) {
            if (history.get(i).type() == Operation.Type.OK && history.pairOf(i) >= quiet) {
                String reader = node.apply(history.get(i).process());
                steps(history.get(i), "r").forEach(read -> {
                    finals.computeIfAbsent(read.get(1), key -> new HashSet<>()).add(read.get(2));
                    readers.computeIfAbsent(read.get(1), key -> new HashSet<>()).add(reader);
                });
            }
        }
        finals.keySet().removeIf(key -> readers.getOrDefault(key, Set.of()).size() < nodes);
        Map<Object, Integer> last = new HashMap<>();
        finals.forEach((key, values) -> {
            Object value = values.iterator().next();
            Integer writer = values.size() > 1 || value == null ? null : writers.get(List.of(key, value));
            if (writer != null) {
                last.put(key, writer);
            }
        });
        return last;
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
