package io.schism.checkers.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Assigns missing process numbers and synthesizes missing invocations. During parsing, a named process has a negative
 * placeholder number. Handles one file; not thread-safe.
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
    /** Operations whose completion holds a result in place of the invocation's argument, if any. */
    private static final Set<String> ANSWERED = Set.of("read", "inc", "add-and-get");

    /** The placeholder number of each process name, from -2 downward. */
    private final Map<String, Integer> names = new HashMap<>();

    /**
     * Returns the number for a process name: its value if numeric, {@link Operation#NEMESIS}, or a negative
     * placeholder.
     */
    int named(Object given) {
        String name = given instanceof Double number && number == Math.rint(number)
                ? String.valueOf(number.longValue())
                : String.valueOf(given);
        if (name.contains(NEMESIS)) {
            return Operation.NEMESIS;
        }
        if (name.length() < 10 && !name.isEmpty() && name.chars().allMatch(digit -> digit >= '0' && digit <= '9')) {
            return Integer.parseInt(name);
        }
        return names.computeIfAbsent(name, fresh -> Operation.NEMESIS - 1 - names.size());
    }

    /** Returns whether the number is a placeholder rather than a real process number. */
    static boolean unusual(int process) {
        return process < Operation.NEMESIS;
    }

    /**
     * Returns the operations of a run in event order, with a process for each operation and an invocation for each
     * completion.
     *
     * @throws MalformedHistoryException if a completion cannot be matched to its invocation
     */
    List<Operation> settled(List<Operation> operations, HistoryOptions.Order order, Assumptions assumptions) {
        boolean unusual = false;
        boolean invoked = false;
        boolean completed = false;
        boolean ascending = true;
        long previousTime = -1;
        int highest = -1;
        for (Operation operation : operations) {
            ascending &= operation.time() >= previousTime;
            previousTime = operation.time();
            unusual |= unusual(operation.process());
            highest = Math.max(highest, operation.process());
            boolean invocation = operation.type() == Operation.Type.INVOKE;
            boolean fault = operation.process() == Operation.NEMESIS;
            invoked |= invocation && !fault;
            completed |= !invocation && !fault;
        }
        List<Operation> all = operations;
        if (unusual) {
            all = numbered(all, highest + 1, invoked);
        }
        if (completed && !invoked) {
            assumptions.note(
                    "the file has no invocations, so the order of operations of different processes was not checked");
            return invoked(TimeOrder.ofCompletions(all, order, assumptions));
        }
        return ascending && order != HistoryOptions.Order.TIME ? all : TimeOrder.apply(all, order, assumptions);
    }

    // ---- processes

    private List<Operation> numbered(List<Operation> operations, int free, boolean invoked) {
        Set<Integer> clients = new LinkedHashSet<>();
        for (Operation operation : operations) {
            if (unusual(operation.process()) && (!invoked || operation.type() != Operation.Type.INFO)) {
                clients.add(operation.process());
            }
        }
        clients.remove(MISSING);
        Map<Integer, Integer> numbers = new HashMap<>();
        int next = free;
        for (int client : clients) {
            numbers.put(client, next++);
        }
        Nameless nameless = new Nameless(next);
        List<Operation> all = new ArrayList<>(operations.size());
        for (Operation operation : operations) {
            int process = operation.process();
            if (process == MISSING) {
                process = invoked ? nameless.process(operation) : next++;
            } else if (unusual(process)) {
                process = numbers.getOrDefault(process, Operation.NEMESIS);
            }
            all.add(with(process, operation));
        }
        return all;
    }

    private static Operation with(int process, Operation operation) {
        return new Operation(
                operation.index(),
                operation.time(),
                process,
                operation.type(),
                operation.f(),
                operation.key(),
                operation.value(),
                operation.error(),
                operation.node(),
                operation.declaredErrorKind());
    }

    /** Matches operations that have no process, by tracking the pending invocations. */
    private static final class Nameless {
        private final Map<Integer, Operation> open = new LinkedHashMap<>();
        private final Deque<Integer> free = new ArrayDeque<>();
        private int next;

        Nameless(int next) {
            this.next = next;
        }

        int process(Operation operation) {
            if (operation.type() == Operation.Type.INVOKE) {
                int process = free.isEmpty() ? next++ : free.pop();
                open.put(process, operation);
                return process;
            }
            List<Integer> fitting = open.entrySet().stream()
                    .filter(invocation -> fits(invocation.getValue(), operation))
                    .map(Map.Entry::getKey)
                    .toList();
            if (fitting.isEmpty() && operation.type() == Operation.Type.INFO) {
                return Operation.NEMESIS;
            }
            if (fitting.size() != 1) {
                throw new MalformedHistoryException("operation " + operation.index() + " ("
                        + operation.type().word() + " "
                        + operation.f() + ") has no process and matches "
                        + (fitting.isEmpty() ? "no pending operation" : fitting.size() + " pending operations")
                        + "; add \"process\" to each operation");
            }
            int process = fitting.get(0);
            open.remove(process);
            if (operation.type() != Operation.Type.INFO) {
                free.push(process);
            }
            return process;
        }

        private static boolean fits(Operation invocation, Operation completion) {
            return invocation.f().equals(completion.f())
                    && (invocation.key() == null
                            || completion.key() == null
                            || invocation.key().equals(completion.key()))
                    && fits(invocation.value(), completion.value());
        }

        /** Returns whether the two values differ only in parts that were unknown at invocation. */
        private static boolean fits(@Nullable Object asked, @Nullable Object answered) {
            if (asked == null || answered == null || asked.equals(answered)) {
                return true;
            }
            if (!(asked instanceof List<?> before && answered instanceof List<?> after)
                    || before.size() != after.size()) {
                return false;
            }
            for (int i = 0; i < before.size(); i++) {
                if (!fits(before.get(i), after.get(i))) {
                    return false;
                }
            }
            return true;
        }
    }

    // ---- invocations

    /** Synthesizes an invocation for each completion, as early as the order within its process allows. */
    private static List<Operation> invoked(List<Operation> completions) {
        Map<Integer, Deque<Operation>> ahead = new LinkedHashMap<>();
        for (Operation completion : completions) {
            if (completion.ofClient()) {
                ahead.computeIfAbsent(completion.process(), process -> new ArrayDeque<>())
                        .add(completion);
            }
        }
        List<Operation> all = new ArrayList<>(completions.size() * 2);
        ahead.values().forEach(own -> all.add(invocation(own.remove())));
        for (Operation completion : completions) {
            all.add(completion);
            Optional.ofNullable(ahead.get(completion.process()))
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
                ANSWERED.contains(completion.f()) && !OperationFields.transaction(completion.value())
                        ? null
                        : completion.value(),
                null);
    }
}
