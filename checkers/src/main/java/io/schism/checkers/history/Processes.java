package io.schism.checkers.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Assigns missing process numbers and synthesizes missing invocations. During parsing, a named process has a negative
 * placeholder number. Handles one file; thread-safe.
 *
 * <ul>
 *   <li>Each name is one process. If clients have invocations, a named process with only {@code info} operations is
 *       treated as a nemesis.
 *   <li>A completion without a process belongs to the pending invocation that it matches.
 *   <li>In a file without invocations, operations of different processes may have overlapped in any way.
 * </ul>
 */
final class Processes {
    /** The placeholder for a missing process. */
    static final int MISSING = Integer.MIN_VALUE;

    private static final String NEMESIS = "nemesis";
    /**
     * The names of operations whose completion value is a result, so that it cannot serve as the argument of a
     * synthesized invocation.
     */
    private static final Set<String> RETURNS_RESULT = Set.of("read", "inc", "add-and-get");

    /** The placeholder number of each process name, from -2 downward. */
    private final Map<String, Integer> names = new HashMap<>();

    /**
     * Returns the process number for a process name: the number itself if the name is numeric,
     * {@link Operation#NEMESIS} if the name contains "nemesis", and a negative placeholder otherwise.
     */
    synchronized int named(Object rawName) {
        String name = String.valueOf(rawName);
        if (name.contains(NEMESIS)) {
            return Operation.NEMESIS;
        }
        if (name.length() < 10 && !name.isEmpty() && name.chars().allMatch(digit -> digit >= '0' && digit <= '9')) {
            return Integer.parseInt(name);
        }
        return names.computeIfAbsent(name, newName -> Operation.NEMESIS - 1 - names.size());
    }

    /** Returns whether the number is a placeholder rather than a real process number. */
    static boolean isPlaceholder(int process) {
        return process < Operation.NEMESIS;
    }

    /**
     * Returns the operations of a run in event order, with a process for each operation and an invocation for each
     * completion.
     *
     * @throws MalformedHistoryException if a completion cannot be matched to its invocation
     */
    static List<Operation> normalize(List<Operation> operations, HistoryOptions.Order order, Assumptions assumptions) {
        boolean isPlaceholder = false;
        boolean invoked = false;
        boolean completed = false;
        boolean ascending = true;
        long previousTime = -1;
        for (Operation operation : operations) {
            ascending &= operation.time() >= previousTime;
            previousTime = operation.time();
            isPlaceholder |= isPlaceholder(operation.process());
            boolean invocation = operation.type() == Operation.Type.INVOKE;
            boolean fault = operation.process() == Operation.NEMESIS;
            invoked |= invocation && !fault;
            completed |= !invocation && !fault;
        }
        List<Operation> all = operations;
        if (isPlaceholder) {
            all = assignNumbers(all, invoked);
        }
        if (completed && !invoked) {
            assumptions.note(
                    "The file has no invocations, so the order of operations of different processes was not checked");
            return invoked(TimeOrder.ofCompletions(all, order, assumptions));
        }
        return ascending && order != HistoryOptions.Order.TIME ? all : TimeOrder.apply(all, order, assumptions);
    }

    // ---- processes

    private static List<Operation> assignNumbers(List<Operation> operations, boolean invoked) {
        Numbering numbering = new Numbering(invoked);
        operations.forEach(numbering::accept);
        int next = numbering.nextFree();
        ProcessMatcher matcher = new ProcessMatcher(next);
        List<Operation> all = new ArrayList<>(operations.size());
        for (Operation operation : operations) {
            int process = operation.process();
            if (process == MISSING) {
                process = invoked ? matcher.process(operation) : next++;
            } else if (isPlaceholder(process)) {
                process = numbering.numberOf(process);
            }
            all.add(operation.withProcess(process));
        }
        return all;
    }

    /** Numbers the named clients in order of appearance, after all numbered processes. Not thread-safe. */
    static final class Numbering {
        private final boolean hasInvocations;
        private final Map<Integer, Integer> ranks = new HashMap<>();
        private int highest = -1;

        Numbering(boolean hasInvocations) {
            this.hasInvocations = hasInvocations;
        }

        void accept(Operation operation) {
            int process = operation.process();
            highest = Math.max(highest, process);
            if (isPlaceholder(process)
                    && process != MISSING
                    && (!hasInvocations || operation.type() != Operation.Type.INFO)) {
                ranks.putIfAbsent(process, ranks.size());
            }
        }

        /** Returns the number that replaces a placeholder. Valid once every operation has been accepted. */
        int numberOf(int placeholder) {
            Integer rank = ranks.get(placeholder);
            return rank == null ? Operation.NEMESIS : highest + 1 + rank;
        }

        int nextFree() {
            return highest + 1 + ranks.size();
        }
    }

    /** Matches operations that have no process, by tracking the pending invocations. */
    private static final class ProcessMatcher {
        private final Map<Integer, Operation> pendingByProcess = new LinkedHashMap<>();
        private final Deque<Integer> free = new ArrayDeque<>();
        private int next;

        ProcessMatcher(int next) {
            this.next = next;
        }

        int process(Operation operation) {
            if (operation.type() == Operation.Type.INVOKE) {
                int process = free.isEmpty() ? next++ : free.pop();
                pendingByProcess.put(process, operation);
                return process;
            }
            List<Integer> candidates = pendingByProcess.entrySet().stream()
                    .filter(invocation -> matches(invocation.getValue(), operation))
                    .map(Map.Entry::getKey)
                    .toList();
            if (candidates.isEmpty() && operation.type() == Operation.Type.INFO) {
                return Operation.NEMESIS;
            }
            if (candidates.size() != 1) {
                throw new MalformedHistoryException("operation " + operation.index() + " ("
                        + operation.type().word() + " "
                        + operation.f() + ") has no process and matches "
                        + (candidates.isEmpty() ? "no pending operation" : candidates.size() + " pending operations")
                        + "; add \"process\" to each operation");
            }
            int process = candidates.get(0);
            pendingByProcess.remove(process);
            if (operation.type() != Operation.Type.INFO) {
                free.push(process);
            }
            return process;
        }

        private static boolean matches(Operation invocation, Operation completion) {
            return invocation.f().equals(completion.f())
                    && (invocation.key() == null
                            || completion.key() == null
                            || invocation.key().equals(completion.key()))
                    && matches(invocation.value(), completion.value());
        }

        /**
         * Returns whether an invocation's value and a completion's value are equal, treating null as a wildcard, also
         * inside lists.
         */
        private static boolean matches(@Nullable Object argument, @Nullable Object result) {
            if (argument == null || result == null || argument.equals(result)) {
                return true;
            }
            if (!(argument instanceof List<?> before && result instanceof List<?> after)
                    || before.size() != after.size()) {
                return false;
            }
            for (int i = 0; i < before.size(); i++) {
                if (!matches(before.get(i), after.get(i))) {
                    return false;
                }
            }
            return true;
        }
    }

    // ---- invocations

    /** Synthesizes an invocation for each completion, directly after the previous completion of the same process. */
    private static List<Operation> invoked(List<Operation> completions) {
        Map<Integer, Deque<Operation>> remainingByProcess = new LinkedHashMap<>();
        for (Operation completion : completions) {
            if (completion.ofClient()) {
                remainingByProcess
                        .computeIfAbsent(completion.process(), process -> new ArrayDeque<>())
                        .add(completion);
            }
        }
        List<Operation> all = new ArrayList<>(completions.size() * 2);
        remainingByProcess.values().forEach(queue -> all.add(invocation(queue.remove())));
        for (Operation completion : completions) {
            all.add(completion);
            Optional.ofNullable(remainingByProcess.get(completion.process()))
                    .map(Deque::poll)
                    .ifPresent(next -> all.add(invocation(next)));
        }
        return all;
    }

    private static Operation invocation(Operation completion) {
        return new Operation(
                completion.index(),
                -1,
                completion.process(),
                Operation.Type.INVOKE,
                completion.f(),
                completion.key(),
                RETURNS_RESULT.contains(completion.f()) && !OperationFields.isTransaction(completion.value())
                        ? null
                        : completion.value(),
                null);
    }
}
