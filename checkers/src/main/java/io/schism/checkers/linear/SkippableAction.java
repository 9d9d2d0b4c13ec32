package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies an action, or has no effect. */
record SkippableAction(Action action) implements Action {
    @Override
    public List<Object> after(Object state) {
        List<Object> states = new ArrayList<>(action.after(state));
        states.add(state);
        return states;
    }

    @Override
    public @Nullable List<Object> needs() {
        return action.needs();
    }
}
