package io.schism.checkers.oracle;

import static io.schism.checkers.oracle.ReferenceModel.request;
import static io.schism.checkers.oracle.ReferenceModel.when;

import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The counter model. */
public record ReferenceCounter(long total) implements ReferenceModel {
    @Override
    public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
        if (call.f().equals("read")) {
            return when(ok == null || Objects.requireNonNullElse(ok.value(), 0L).equals(total), this);
        }
        long updated = total + (Long) Objects.requireNonNull(call.value());
        boolean noResult = ok == null || call.f().equals("add");
        return when(
                noResult || Objects.equals(Objects.requireNonNull(ok).value(), updated), new ReferenceCounter(updated));
    }

    @Override
    public Map.Entry<String, List<@Nullable Object>> call(Random random, int process) {
        return switch (random.nextInt(3)) {
            case 0 -> request("read", null);
            case 1 -> request("add", (long) random.nextInt(3));
            default -> request("add-and-get", (long) (1 + random.nextInt(2)));
        };
    }

    @Override
    public @Nullable Transition execute(String f, int process, @Nullable Object argument) {
        if (f.equals("read")) {
            return new Transition(total, this);
        }
        long updated = total + (Long) Objects.requireNonNull(argument);
        return new Transition(f.equals("add") ? argument : (Object) updated, new ReferenceCounter(updated));
    }

    @Override
    public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
        return f.equals("add") ? argument : (Object) (total + random.nextInt(3) - 1);
    }
}
