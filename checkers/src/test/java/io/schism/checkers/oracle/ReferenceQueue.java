package io.schism.checkers.oracle;

import static io.schism.checkers.oracle.ReferenceModel.request;
import static io.schism.checkers.oracle.ReferenceModel.when;

import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The fifo-queue and unordered-queue models. */
public record ReferenceQueue(List<Object> waiting, boolean ordered) implements ReferenceModel {
    private ReferenceQueue without(int index) {
        List<Object> updated = new ArrayList<>(waiting);
        updated.remove(index);
        return new ReferenceQueue(updated, ordered);
    }

    @Override
    public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
        if (call.f().equals("enqueue")) {
            List<Object> updated = new ArrayList<>(waiting);
            updated.add(Objects.requireNonNull(call.value()));
            if (!ordered) {
                updated.sort(Comparator.comparing(String::valueOf));
            }
            return List.of(new ReferenceQueue(updated, ordered));
        }
        if (ok != null && ok.value() == null) {
            return when(waiting.isEmpty(), this);
        }
        List<ReferenceModel> next = new ArrayList<>();
        for (int index = 0; index < (ordered ? Math.min(1, waiting.size()) : waiting.size()); index++) {
            if (ok == null || waiting.get(index).equals(ok.value())) {
                next.add(without(index));
            }
        }
        return next;
    }

    @Override
    public Map.Entry<String, List<@Nullable Object>> call(Random random, int process) {
        return random.nextBoolean() ? request("enqueue", (long) random.nextInt(100)) : request("dequeue", null);
    }

    @Override
    public @Nullable Transition execute(String f, int process, @Nullable Object argument) {
        if (f.equals("enqueue")) {
            List<Object> updated = new ArrayList<>(waiting);
            updated.add(Objects.requireNonNull(argument));
            return new Transition(argument, new ReferenceQueue(updated, ordered));
        }
        return waiting.isEmpty() ? new Transition(null, this) : new Transition(waiting.get(0), without(0));
    }

    @Override
    public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
        if (f.equals("enqueue")) {
            return argument;
        }
        return waiting.isEmpty() || random.nextInt(4) == 0 ? null : waiting.get(random.nextInt(waiting.size()));
    }
}
