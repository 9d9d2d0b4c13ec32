package io.schism.checkers.oracle;

import static io.schism.checkers.oracle.ReferenceModel.request;

import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A cas-register with almost unique values. Remembers the two previous values, to generate stale reads. */
record ReferenceUniqueRegister(
        @Nullable Object value,
        @Nullable Object before,
        @Nullable Object first) implements ReferenceModel {
    private ReferenceUniqueRegister with(@Nullable Object updated) {
        return new ReferenceUniqueRegister(updated, value, before);
    }

    private @Nullable Object recent(Random random) {
        return random.nextInt(3) > 0 ? value : random.nextInt(3) > 0 ? before : first;
    }

    @Override
    public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
        return new ReferenceRegister(value, true, false)
                .after(call, ok).stream()
                        .map(cell -> (ReferenceModel) with(((ReferenceRegister) cell).value()))
                        .toList();
    }

    @Override
    public Map.Entry<String, List<@Nullable Object>> call(Random random, int process) {
        Object next = (long) random.nextInt(500);
        return switch (random.nextInt(5)) {
            case 0, 1 -> request("read", null);
            case 2, 3 -> request("write", next);
            default -> request("cas", ReferenceVersionedRegister.pair(recent(random), next));
        };
    }

    @Override
    public @Nullable Transition execute(String f, int process, @Nullable Object argument) {
        Transition transition = new ReferenceRegister(value, true, false).execute(f, process, argument);
        if (transition == null || f.equals("read")) {
            return transition == null ? null : new Transition(transition.result(), this);
        }
        return new Transition(transition.result(), with(((ReferenceRegister) transition.next()).value()));
    }

    @Override
    public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
        return f.equals("read") ? (random.nextBoolean() ? before : first) : argument;
    }
}
