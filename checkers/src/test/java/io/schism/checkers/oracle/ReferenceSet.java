package io.schism.checkers.oracle;

import static io.schism.checkers.oracle.ReferenceModel.request;
import static io.schism.checkers.oracle.ReferenceModel.when;

import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The set model. {@code mix} lists the functions to generate; repeating a function makes it more likely. */
public record ReferenceSet(HashSet<Object> held, String mix) implements ReferenceModel {
    private ReferenceSet with(@Nullable Object element, boolean present) {
        HashSet<Object> updated = new HashSet<>(held);
        if (present) {
            updated.add(Objects.requireNonNull(element));
        } else {
            updated.remove(element);
        }
        return new ReferenceSet(updated, mix);
    }

    @Override
    public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
        return switch (call.f()) {
            case "add" -> List.of(with(call.value(), true));
            case "remove" -> List.of(with(call.value(), false));
            case "contains" -> when(ok == null || Objects.equals(ok.value(), held.contains(call.value())), this);
            default ->
                when(ok == null || new HashSet<>((List<?>) Objects.requireNonNull(ok.value())).equals(held), this);
        };
    }

    @Override
    public Map.Entry<String, List<@Nullable Object>> call(Random random, int process) {
        String[] choices = mix.split(" ");
        String f = choices[random.nextInt(choices.length)];
        return request(f, f.equals("read") ? null : (Object) (long) random.nextInt(3));
    }

    @Override
    public @Nullable Transition execute(String f, int process, @Nullable Object argument) {
        return switch (f) {
            case "add", "remove" -> new Transition(argument, with(argument, f.equals("add")));
            case "contains" -> new Transition(held.contains(argument), this);
            default -> new Transition(new ArrayList<>(held), this);
        };
    }

    @Override
    public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
        if (f.equals("contains")) {
            return random.nextBoolean();
        }
        if (!f.equals("read")) {
            return argument;
        }
        List<Object> seen = new ArrayList<>();
        for (long element = 0; element < 3; element++) {
            if (random.nextBoolean()) {
                seen.add(element);
            }
        }
        return seen;
    }
}
