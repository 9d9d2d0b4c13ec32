package io.schism.api.workload;

import io.schism.base.InputException;
import io.schism.base.spi.linkage.Linkage;
import io.schism.checkers.UsageException;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.workloads.generate.Task;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Presents the functions of a {@link ModelWorkload} to the linearizability checker. Immutable. */
final class FunctionalModel<C, S> implements Model {

    private static final int TRIALS = 20;
    private static final int CALLS_PER_TRIAL = 50;

    private final String name;
    private final S initial;
    private final List<ModelOperation<C, S, ?>> operations;
    private final List<Class<?>> expectedErrors;

    private record Transition<S>(S next, @Nullable Object response) {}

    FunctionalModel(String name, S initial, List<ModelOperation<C, S, ?>> operations, List<Class<?>> expectedErrors) {
        this.name = name;
        this.initial = initial;
        this.operations = List.copyOf(operations);
        this.expectedErrors = List.copyOf(expectedErrors);
    }

    FunctionalModel<C, S> with(ModelOperation<C, S, ?> operation) {
        if (find(operation.name()).isPresent()) {
            throw new UsageException(
                    "workload " + name + " has two operations named " + operation.name() + "; rename one");
        }
        List<ModelOperation<C, S, ?>> all = new ArrayList<>(operations);
        all.add(operation);
        return new FunctionalModel<>(name, initial, all, expectedErrors);
    }

    FunctionalModel<C, S> expecting(Class<?> error) {
        List<Class<?>> all = new ArrayList<>(expectedErrors);
        all.add(error);
        return new FunctionalModel<>(name, initial, operations, all);
    }

    List<ModelOperation<C, S, ?>> operations() {
        return operations;
    }

    Optional<ModelOperation<C, S, ?>> find(String operation) {
        return operations.stream()
                .filter(candidate -> candidate.name().equals(operation))
                .findFirst();
    }

    boolean isRead(String operation) {
        return find(operation).filter(ModelOperation::readOnly).isPresent();
    }

    /** Returns the response that stands for an exception, or empty if the exception is not expected. */
    Optional<Object> asResponse(Throwable thrown) {
        return expectedErrors.contains(thrown.getClass())
                ? Optional.of(Map.of(RecordedValues.ERROR, thrown.getClass().getName()))
                : Optional.empty();
    }

    /**
     * Applies random calls to the model alone, to find the user's mistakes before a cluster starts.
     *
     * @throws UsageException if a generator or the model fails, or no response would be checked
     */
    void validate() {
        if (operations.stream().allMatch(operation -> operation.response() == null)) {
            throw new UsageException("workload " + name + " checks no response; add a read or an update");
        }
        RandomGenerator random = new SplittableRandom(0);
        for (int trial = 0; trial < TRIALS; trial++) {
            S state = initial;
            for (int call = 0; call < CALLS_PER_TRIAL; call++) {
                state = applyTwice(operations.get(random.nextInt(operations.size())), state, random);
            }
        }
    }

    S initialState() {
        return initial;
    }

    /** Returns what a generated call does to a state. The function throws a usage error if the model fails. */
    <A> UnaryOperator<S> transition(ModelOperation<C, S, A> operation, Task call) {
        A argument = operation.argumentOf(call.value());
        return state -> {
            S next = evaluate(operation, state, argument).next();
            requireValue(next);
            return next;
        };
    }

    private <A> S applyTwice(ModelOperation<C, S, A> operation, S state, RandomGenerator random) {
        A argument = operation.argumentOf(operation.generate(random).value());
        Transition<S> first = apply(operation, state, argument);
        Transition<S> second = apply(operation, state, argument);
        if (!first.equals(second) || first.hashCode() != second.hashCode()) {
            throw new UsageException(
                    "the model of " + operation.name()
                            + " gives different results for the same call; use pure functions, and states with equals and hashCode");
        }
        return first.next();
    }

    private <A> Transition<S> apply(ModelOperation<C, S, A> operation, S state, A argument) {
        int before = Objects.hash(state, argument);
        Transition<S> transition = evaluate(operation, state, argument);
        if (Objects.hash(state, argument) != before) {
            throw new UsageException(
                    "the model of " + operation.name() + " modifies its state or argument; return a modified copy");
        }
        requireValue(transition.next());
        return new Transition<>(
                transition.next(),
                RecordedValues.of(transition.response(), "the model's response to " + operation.name()));
    }

    /** Rejects a state without its own hash code, whose modification would go unnoticed. */
    private void requireValue(@Nullable Object state) {
        if (state == null) {
            throw new UsageException("a state of " + name + " is null; use an Optional for a missing value");
        }
        try {
            if (state.getClass().getMethod("hashCode").getDeclaringClass() == Object.class) {
                throw new UsageException(
                        "a state of " + name + " is a " + state.getClass().getTypeName()
                                + ", which lacks equals and hashCode; use an immutable value, such as a record or a list");
            }
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every class has hashCode", e);
        }
    }

    private <A> Transition<S> evaluate(ModelOperation<C, S, A> operation, S state, A argument) {
        BiFunction<S, A, ?> respond = operation.response();
        BiFunction<S, A, S> next = operation.next();
        try {
            Object response = respond == null ? null : respond.apply(state, argument);
            return new Transition<>(next == null ? state : next.apply(state, argument), response);
        } catch (RuntimeException | AssertionError | LinkageError e) {
            if (Linkage.caused(e)) {
                throw new UsageException(Linkage.describe(e), e);
            }
            return new Transition<>(
                    state,
                    asResponse(e)
                            .orElseThrow(() -> new UsageException(
                                    "the model of " + operation.name() + " threw " + e
                                            + "; fix the model, or declare the error with expecting(...)",
                                    e)));
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Object initial(@Nullable Object value) {
        if (value != null) {
            throw new NotInModelException(name + " defines its own initial state");
        }
        return initial;
    }

    @Override
    public Action toAction(Call call) {
        RecordedValues.field(call.result(), RecordedValues.UNRECORDED).ifPresent(reason -> {
            throw new NotInModelException(reason);
        });
        return step(
                find(call.f()).orElseThrow(() -> new NotInModelException(name + " has no operation " + call.f())),
                call);
    }

    private <A> Action step(ModelOperation<C, S, A> operation, Call call) {
        try {
            return new Step<>(this, operation, operation.argumentOf(call.argument()), call.completed(), call.result());
        } catch (InputException e) {
            throw new NotInModelException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public @Nullable String describe(@Nullable Object value) {
        return RecordedValues.field(value, RecordedValues.ERROR).orElse(null);
    }

    @Override
    public @Nullable Object toJson(Object state) {
        try {
            return RecordedValues.of(state, "the state");
        } catch (InputException unsupportedType) {
            return state.toString(); // A state is only displayed, so it may have any type.
        }
    }

    private record Step<C, S, A>(
            FunctionalModel<C, S> model,
            ModelOperation<C, S, A> operation,
            A argument,
            boolean completed,
            @Nullable Object response)
            implements Action {

        @Override
        @SuppressWarnings("unchecked") // The checker passes only states of this model.
        public List<Object> after(Object state) {
            try {
                Transition<S> expected = model.apply(operation, (S) state, argument);
                return !completed || RecordedValues.matches(expected.response(), response)
                        ? List.of(expected.next())
                        : List.of();
            } catch (InputException e) {
                throw new NotInModelException(String.valueOf(e.getMessage()));
            }
        }

        @Override
        @SuppressWarnings("unchecked") // The checker passes only states of this model.
        public List<@Nullable Object> legalResponses(Object state) {
            return Collections.singletonList(
                    model.apply(operation, (S) state, argument).response());
        }

        @Override
        public Effect effect() {
            return operation.readOnly()
                            || RecordedValues.field(response, RecordedValues.ERROR)
                                    .isPresent()
                    ? Effect.READS
                    : Effect.CHANGES;
        }
    }
}
