package io.schism.workloads.internal.saga;

import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.Transactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Stores each order as one key for its {@link State} and one key per completed step (stock, payment, shipment). Every
 * step and compensation is a separate transaction, conditional on the state it starts from. If two clients advance the
 * same order, one succeeds and the other rereads the state.
 */
final class OrderStore {
    /**
     * The maximum number of attempts to advance an order. A client loses to a concurrent client at most once per step
     * and once per compensation.
     */
    private static final int MAX_ATTEMPTS = 4 * State.STEPS;

    private final Transactions transactions;

    OrderStore(Transactions transactions) {
        this.transactions = transactions;
    }

    /** Starts an order with its first step. Returns false if the order was already aborted. */
    boolean begin(long order) {
        Txn both = Txn.of(new Put(key(order), State.STARTED.text()), new Put(step(order, 1), "done"));
        return transactions.run(both.onlyIf(Comparison.absent(key(order)))).succeeded();
    }

    /**
     * Drives the order to a terminal state.
     *
     * @param from the order's current state
     * @param failingStep the step that fails, causing all earlier steps to be compensated, or 0 for none
     * @return true if the order completed, false if it was compensated, or empty if the store lost it (clients never
     *     delete orders)
     */
    Optional<Boolean> finish(long order, State from, int failingStep) {
        State state = from;
        for (int attempt = 0; attempt < MAX_ATTEMPTS && !state.terminal(); attempt++) {
            State next = next(state, failingStep);
            if (move(order, state, next)) {
                state = next;
                continue;
            }
            Optional<State> found = read(order);
            if (found.isEmpty()) {
                return Optional.empty();
            }
            state = found.get();
        }
        if (!state.terminal()) {
            throw new StoreException(Kind.OTHER, "order " + order + " is still in state " + state.text(), null);
        }
        return Optional.of(state.completed());
    }

    private static State next(State state, int failingStep) {
        if (!state.forward()) {
            return new State(false, state.steps() - 1);
        }
        return failingStep == state.steps() + 1 ? new State(false, state.steps()) : new State(true, state.steps() + 1);
    }

    private boolean move(long order, State from, State to) {
        List<StoreRequest> actions = new ArrayList<>();
        actions.add(new Put(key(order), to.text()));
        if (to.steps() > from.steps()) {
            actions.add(new Put(step(order, to.steps()), "done"));
        }
        if (to.steps() < from.steps()) {
            actions.add(new Delete(step(order, from.steps())));
        }
        return transactions
                .run(new Txn(List.of(Comparison.valueIs(key(order), from.text())), actions))
                .succeeded();
    }

    private Optional<State> read(long order) {
        return transactions.get(key(order)).map(found -> State.of(found.value()));
    }

    /**
     * Finishes the orders in {@code [from, to)}: paid orders are shipped and all others compensated. An order that has
     * not started is aborted, because its first step may still be in flight and would leave it incomplete.
     */
    void settle(long from, long to) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Map<Long, Optional<State>> states = states(from, to);
            if (states.values().stream()
                    .allMatch(state -> state.map(State::terminal).orElse(false))) {
                return;
            }
            abort(states.keySet().stream()
                    .filter(order ->
                            states.getOrDefault(order, Optional.empty()).isEmpty())
                    .toList());
            states.forEach((order, state) ->
                    state.ifPresent(open -> finish(order, open, open.steps() < 2 ? open.steps() + 1 : 0)));
        }
        throw new StoreException(Kind.OTHER, "orders from " + from + " to " + to + " are not settled yet", null);
    }

    private void abort(List<Long> missing) {
        if (!missing.isEmpty()) {
            List<Comparison> guards =
                    missing.stream().map(order -> Comparison.absent(key(order))).toList();
            List<StoreRequest> marks = missing.stream()
                    .<StoreRequest>map(order -> new Put(key(order), State.COMPENSATED.text()))
                    .toList();
            transactions.run(new Txn(guards, marks));
        }
    }

    private Map<Long, Optional<State>> states(long from, long to) {
        List<Optional<Versioned>> values = transactions.get(
                LongStream.range(from, to).mapToObj(OrderStore::key).toList());
        Map<Long, Optional<State>> states = new TreeMap<>();
        for (int i = 0; i < values.size(); i++) {
            states.put(from + i, values.get(i).map(found -> State.of(found.value())));
        }
        return states;
    }

    /** Reads the completed steps of each order in one snapshot. */
    Inspection inspect(long from, long to) {
        List<String> keys = new ArrayList<>();
        for (long order = from; order < to; order++) {
            for (int step = 1; step <= State.STEPS; step++) {
                keys.add(step(order, step));
            }
        }
        List<Optional<Versioned>> values = transactions.get(keys);
        List<Progress> snapshot = new ArrayList<>();
        for (int i = 0; i < values.size(); i += State.STEPS) {
            List<Boolean> steps = values.subList(i, i + State.STEPS).stream()
                    .map(Optional::isPresent)
                    .toList();
            snapshot.add(new Progress(from + i / State.STEPS, steps));
        }
        return new Inspection(from, snapshot, to);
    }

    record Inspection(long from, List<Progress> orders, long to) {}

    record Progress(long order, List<Boolean> steps) {}

    private static String key(long order) {
        return "order" + order;
    }

    private static String step(long order, int step) {
        return "order" + order + "/"
                + switch (step) {
                    case 1 -> "stock";
                    case 2 -> "payment";
                    default -> "shipment";
                };
    }

    /**
     * The progress of an order.
     *
     * @param forward true if the order is advancing, false if it is being compensated
     * @param steps the number of completed steps
     */
    record State(boolean forward, int steps) {
        static final int STEPS = 3;
        static final State STARTED = new State(true, 1);
        static final State COMPENSATED = new State(false, 0);

        /** Parses the stored form, such as {@code +2} or {@code -1}. */
        static State of(String text) {
            return new State(text.startsWith("+"), Integer.parseInt(text.substring(1)));
        }

        String text() {
            return (forward ? "+" : "-") + steps;
        }

        boolean completed() {
            return forward && steps == STEPS;
        }

        boolean terminal() {
            return completed() || equals(COMPENSATED);
        }
    }
}
