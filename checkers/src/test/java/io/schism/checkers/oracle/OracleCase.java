package io.schism.checkers.oracle;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.oracle.RandomHistories.Faults;
import io.schism.checkers.oracle.RandomHistories.Habits;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A random history of 3 to 40 calls, and what to check it against.
 *
 * @param initial the value of {@code --initial}, or null
 * @param sequential whether the guarantee is sequential consistency rather than linearizability
 */
public record OracleCase(String model, @Nullable Object initial, boolean sequential, History history) {
    /** The kind of case that checks a register for sequential consistency. Most kinds are the name of a model. */
    public static final String SEQUENTIAL = "sequential";

    /** The kind of case in which it matters which of the calls that timed out explains which read. */
    public static final String SCARCE_TIMEOUTS = "scarce timeouts";

    /** The models of transactions that need unique values. On one object, strict serializability is linearizability. */
    public static final List<String> TRANSACTIONAL = List.of("rw-register", "list-append");

    /** Draws a case. Its number of keys, values, clients and timeouts varies, and so do the clients' habits. */
    public static OracleCase draw(String kind, Random random) {
        if (kind.equals(SCARCE_TIMEOUTS)) {
            return drawScarceTimeouts(random);
        }
        boolean sequential = kind.equals(SEQUENTIAL);
        boolean transactional = TRANSACTIONAL.contains(kind);
        String model = !sequential ? kind : random.nextBoolean() ? "register" : "cas-register";
        int calls = 3 + random.nextInt(random.nextInt(4) == 0 ? 38 : 14);
        Object initial = random.nextInt(5) == 0 ? initial(model, random) : null;
        Faults faults = new Faults(0, Math.min(0.5, random.nextInt(8) / (double) calls), 0.6);
        Habits habits = new Habits(
                !transactional && random.nextInt(sequential ? 2 : 6) == 0 ? 2 : 1,
                2 + random.nextInt(20),
                random.nextInt(2) * 0.1,
                random.nextInt(3) / 2.0,
                0.3,
                sequential || transactional ? 0 : random.nextInt(2),
                transactional ? 0 : random.nextInt(3) / 2.0,
                random.nextInt(5) == 0 ? 1.0 / calls : 0);
        History correct = RandomHistories.generate(
                ReferenceModel.named(model, initial),
                new VariedRequests(model, transactional, random),
                faults,
                habits,
                random,
                1 + random.nextInt(5),
                calls);
        return new OracleCase(
                model, initial, sequential, AlteredResponses.of(model, correct, random.nextInt(14), random));
    }

    /**
     * Lets a few updates of a register time out, and one client go on until reads have needed most of them. A search
     * that spends the wrong one first fails on a valid history, which other cases almost never provoke.
     */
    private static OracleCase drawScarceTimeouts(Random random) {
        List<Operation> operations = new ArrayList<>();
        List<Operation> unspent = new ArrayList<>();
        int values = 2 + random.nextInt(2);
        ReferenceModel state = ReferenceModel.named("cas-register", 0L);
        for (int process = 3 + random.nextInt(5); process > 0; process--) {
            long value = random.nextLong(values);
            unspent.add(
                    random.nextBoolean()
                            ? add(operations, process, Type.INFO, "write", value)
                            : add(operations, process, Type.INFO, "cas", List.of(random.nextLong(values), value)));
        }
        for (int step = 8 + random.nextInt(10); step > 0 && !unspent.isEmpty(); step--) {
            Operation update = random.nextInt(3) == 0
                    ? add(operations, 0, Type.OK, "write", random.nextLong(values))
                    : unspent.get(random.nextInt(unspent.size()));
            ReferenceModel.Transition effect = state.execute(update.f(), 0, update.value());
            if (effect != null && !effect.next().equals(state)) {
                state = effect.next();
                if (unspent.remove(update)) {
                    add(operations, 0, Type.OK, "read", ((ReferenceRegister) state).value());
                }
            }
        }
        History history = AlteredResponses.of("cas-register", History.of(operations), random.nextInt(14), random);
        return new OracleCase("cas-register", 0L, false, history);
    }

    /** Adds a call that overlaps no other, and returns its invocation. */
    private static Operation add(
            List<Operation> operations, int process, Type outcome, String f, @Nullable Object value) {
        Operation invocation = new Operation(
                operations.size(), -1, process, Type.INVOKE, f, null, f.equals("read") ? null : value, null);
        operations.add(invocation);
        operations.add(new Operation(operations.size(), -1, process, outcome, f, null, value, null));
        return invocation;
    }

    private static @Nullable Object initial(String model, Random random) {
        return switch (model) {
            case "fifo-queue", "unordered-queue", "set" -> random.nextBoolean() ? List.of(-2L, -1L) : List.of(0L, 1L);
            case "versioned-register" -> List.of(3L, 1L);
            case "counter", "fencing-lock", "register", "cas-register" -> 1L;
            default -> null;
        };
    }

    /**
     * Returns whether the history has its guarantee.
     *
     * @throws BruteForce.TooManyOrdersException if the oracle cannot tell
     */
    public boolean holds() {
        ReferenceModel start = ReferenceModel.named(model, initial);
        return sequential ? BruteForce.sequentiallyConsistent(history, start) : BruteForce.linearizable(history, start);
    }
}
