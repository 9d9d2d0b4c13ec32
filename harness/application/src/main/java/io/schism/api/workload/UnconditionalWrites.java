package io.schism.api.workload;

import io.schism.base.InputException;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.workloads.generate.Task;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Marks the writes that a working system has no reason to decline, by applying each generated call to the model. A call
 * is marked if it changes the state, and most calls of its operation did so in every state where one did not. That
 * holds for an increment or a put, but not for a compare-and-set, a lock, or a sale once the stock is sold. Immutable.
 *
 * @param state the state after all generated calls, in that order
 * @param samples some calls of each operation that has shown no precondition so far
 */
record UnconditionalWrites<C, S>(FunctionalModel<C, S> model, S state, Map<String, List<UnaryOperator<S>>> samples) {
    private static final int SAMPLES = 40;

    /** Starts in the initial state, without the operations whose precondition shows in a random walk. */
    static <C, S> UnconditionalWrites<C, S> of(FunctionalModel<C, S> model, long steps) {
        RandomGenerator random = new SplittableRandom(0);
        List<ModelOperation<C, S, ?>> writes = model.operations().stream()
                .filter(operation -> !operation.readOnly())
                .toList();
        Map<String, List<UnaryOperator<S>>> samples = new HashMap<>();
        for (ModelOperation<C, S, ?> write : writes) {
            samples.put(
                    write.name(),
                    Stream.generate(() -> model.transition(write, write.generate(random)))
                            .limit(SAMPLES)
                            .toList());
        }
        UnconditionalWrites<C, S> walk = new UnconditionalWrites<>(model, model.initialState(), Map.copyOf(samples));
        for (long step = 0; step < steps && !walk.samples.isEmpty(); step++) {
            walk = walk.generate(writes, random).state();
        }
        return new UnconditionalWrites<>(model, model.initialState(), walk.samples);
    }

    /** Generates a call of one of the operations. */
    Task.Then<UnconditionalWrites<C, S>> generate(List<ModelOperation<C, S, ?>> operations, RandomGenerator random) {
        ModelOperation<C, S, ?> operation = operations.get(random.nextInt(operations.size()));
        Task call = operation.generate(random);
        if (operation.readOnly() || samples.isEmpty()) {
            return call.then(this);
        }
        try {
            S next = model.transition(operation, call).apply(state);
            List<UnaryOperator<S>> others = samples.get(operation.name());
            if (!next.equals(state)) {
                return (others == null ? call : marked(call)).then(new UnconditionalWrites<>(model, next, samples));
            }
            return call.then(others == null || mostChangeState(others) ? this : without(operation.name()));
        } catch (InputException e) {
            // The checker reports this mistake of the model if the system reaches such a state.
            return call.then(new UnconditionalWrites<>(model, state, Map.of()));
        }
    }

    private boolean mostChangeState(List<UnaryOperator<S>> calls) {
        return 2
                        * calls.stream()
                                .filter(call -> !state.equals(call.apply(state)))
                                .count()
                > calls.size();
    }

    private UnconditionalWrites<C, S> without(String operation) {
        Map<String, List<UnaryOperator<S>>> rest = new HashMap<>(samples);
        rest.remove(operation);
        return new UnconditionalWrites<>(model, state, Map.copyOf(rest));
    }

    private static Task marked(Task task) {
        GeneratedCall call = GeneratedCall.of(task.value()).orElseThrow();
        return Task.of(task.f(), new GeneratedCall(false, true, call.argument(), call.seed()).toJson());
    }
}
