package io.schism.checkers.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Splits the operations of a file into the runs that it holds. */
final class Runs {
    private Runs() {}

    /**
     * Splits the operations into runs wherever the operation index restarts at 0, as in concatenated histories. The
     * index also restarts in the concatenated per-client logs of a single run, so parts that share no process are
     * treated as one run, unless {@code restartsAreRuns} is set.
     */
    static List<List<Operation>> split(List<Operation> operations, boolean restartsAreRuns) {
        if (operations.isEmpty() || operations.getLast().index() == operations.size() - 1) {
            return List.of(operations); // The index never restarts.
        }
        List<List<Operation>> runs = new ArrayList<>();
        int start = 0;
        long previous = -1;
        for (int i = 0; i < operations.size(); i++) {
            long index = operations.get(i).index();
            if (index <= previous) {
                if (index != 0 || (previous == 0 && !restartsAreRuns)) {
                    return List.of(operations);
                }
                runs.add(operations.subList(start, i));
                start = i;
            }
            previous = index;
        }
        runs.add(operations.subList(start, operations.size()));
        return runs.size() > 1 && (restartsAreRuns || shareProcess(runs)) ? runs : List.of(operations);
    }

    private static boolean shareProcess(List<List<Operation>> runs) {
        Set<Integer> earlierProcesses = new HashSet<>();
        for (List<Operation> run : runs) {
            Set<Integer> processes = new HashSet<>();
            run.forEach(operation -> processes.add(operation.process()));
            processes.remove(Operation.NEMESIS);
            if (processes.stream().anyMatch(earlierProcesses::contains)) {
                return true;
            }
            earlierProcesses.addAll(processes);
        }
        return false;
    }
}
