package io.schism.api.workload;

import io.schism.api.application.Choices;
import io.schism.base.spi.linkage.Linkage;
import io.schism.checkers.UsageException;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.workloads.generate.Task;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a {@link ModelWorkload}. An invocation records the seed of its argument, from which the client and
 * the model generate it again. Arguments thus keep their Java types, and nothing is deserialized from a history.
 *
 * @param next null if the operation is read-only
 * @param response null if the response is ignored
 */
record ModelOperation<C, S, A>(
        String name,
        Function<Choices, A> generator,
        ModelWorkload.RequestWith<C, A> request,
        @Nullable BiFunction<S, A, S> next,
        @Nullable BiFunction<S, A, ?> response) {

    private static final int MAX_DRAWS = 10_000;

    boolean readOnly() {
        return next == null;
    }

    /**
     * Generates an invocation.
     *
     * @throws UsageException if the generator fails
     */
    Task generate(RandomGenerator random) {
        for (int i = 0; i < MAX_DRAWS; i++) {
            long seed = random.nextInt(Integer.MAX_VALUE);
            Optional<A> argument = draw(seed);
            if (argument.isPresent()) {
                return Task.of(name, new GeneratedCall(readOnly(), false, recorded(argument.get()), seed).toJson());
            }
        }
        throw new UsageException(
                "the generator of " + name + " skipped " + MAX_DRAWS + " arguments in a row; weaken its assumptions");
    }

    /**
     * Returns the argument of an invocation with this value.
     *
     * @throws UsageException if the generator does not produce it again
     */
    A argumentOf(@Nullable Object value) {
        return GeneratedCall.of(value)
                .flatMap(call -> draw(call.seed())
                        .filter(argument -> RecordedValues.matches(recorded(argument), call.argument())))
                .orElseThrow(
                        () -> new UsageException(
                                "the generator of " + name
                                        + " does not repeat its argument; draw only from its Choices, and check a run with the generator that made it"));
    }

    private @Nullable Object recorded(A argument) {
        return RecordedValues.of(argument, "the argument of " + name);
    }

    private Optional<A> draw(long seed) {
        try {
            return Choices.draw(seed, generator);
        } catch (RuntimeException | AssertionError | LinkageError e) {
            throw new UsageException(
                    Linkage.explain(e).orElse("the generator of " + name + " threw " + e + "; fix the generator"), e);
        }
    }
}
