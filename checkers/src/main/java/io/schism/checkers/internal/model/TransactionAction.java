package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads and writes {@link RegisterValues} atomically, in the order of the steps. */
public record TransactionAction(List<Step> steps) implements Action {
    /** One micro-operation. A null value means unset. */
    public record Step(
            boolean writes, Object register, @Nullable Object value) {}

    /** A register and its value, as used in {@link Action#offers} and {@link Action#needs}. */
    record RegisterValue(Object register, @Nullable Object value) {
        @Override
        public String toString() {
            return register + " = " + value;
        }
    }

    @Override
    public List<Object> after(Object state) {
        RegisterValues next = (RegisterValues) state;
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            if (step.writes) {
                next = next.with(step.register, step.value);
            } else if (!Objects.equals(next.get(step.register), step.value)) {
                return List.of();
            }
        }
        return List.of(next);
    }

    @Override
    public Effect effect() {
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i).writes) {
                return Effect.CHANGES;
            }
        }
        return Effect.READS;
    }

    @Override
    public boolean omissible() {
        return true;
    }

    @Override
    public List<Object> offers() {
        return tokens(true);
    }

    @Override
    public List<Object> needs() {
        return tokens(false);
    }

    @Override
    public boolean has(Object state, Object token) {
        RegisterValue named = (RegisterValue) token;
        return Objects.equals(((RegisterValues) state).get(named.register), named.value);
    }

    @Override
    public boolean rulesOut(Object token) {
        RegisterValue named = (RegisterValue) token;
        boolean other = false;
        for (Step step : steps) {
            if (step.register.equals(named.register)) {
                other = !Objects.equals(step.value, named.value);
            }
        }
        return other;
    }

    private List<Object> tokens(boolean writes) {
        List<Object> tokens = new ArrayList<>(steps.size());
        for (Step step : steps) {
            if (step.writes == writes) {
                tokens.add(new RegisterValue(step.register, step.value));
            }
        }
        return tokens;
    }
}
