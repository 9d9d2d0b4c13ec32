package io.schism.checkers.oracle;

import static io.schism.checkers.oracle.ReferenceModel.request;
import static io.schism.checkers.oracle.ReferenceModel.when;

import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Transactions on several registers or lists: the multi-register, rw-register and list-append models. */
public record ReferenceMultiRegister(TreeMap<Object, Object> values) implements ReferenceModel {
    @Override
    public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
        Transition correct = execute(call.f(), call.process(), call.value());
        return when(ok == null || Objects.equals(correct.result(), ok.value()), correct.next());
    }

    @Override
    public Map.Entry<String, List<@Nullable Object>> call(Random random, int process) {
        List<Object> steps = new ArrayList<>();
        for (int i = random.nextInt(2); i >= 0; i--) {
            List<@Nullable Object> step = new ArrayList<>();
            boolean writes = random.nextBoolean();
            step.add(writes ? "w" : "r");
            step.add(random.nextBoolean() ? "x" : "y");
            step.add(writes ? (Object) (long) random.nextInt(3) : null);
            steps.add(step);
        }
        return request("txn", steps);
    }

    @Override
    public Transition execute(String f, int process, @Nullable Object argument) {
        TreeMap<Object, Object> updated = new TreeMap<>(values);
        List<Object> seen = new ArrayList<>();
        for (Object each : (List<?>) Objects.requireNonNull(argument)) {
            List<@Nullable Object> step = new ArrayList<>((List<?>) each);
            if ("w".equals(step.get(0))) {
                updated.put(step.get(1), step.get(2));
            } else if ("append".equals(step.get(0))) {
                List<Object> longer = new ArrayList<>((List<?>) updated.getOrDefault(step.get(1), List.of()));
                longer.add(step.get(2));
                updated.put(step.get(1), longer);
            } else {
                step.set(2, updated.get(step.get(1)));
            }
            seen.add(step);
        }
        return new Transition(seen, new ReferenceMultiRegister(updated));
    }

    @Override
    public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
        List<Object> seen = new ArrayList<>();
        for (Object each : (List<?>) Objects.requireNonNull(argument)) {
            List<@Nullable Object> step = new ArrayList<>((List<?>) each);
            if ("r".equals(step.get(0))) {
                step.set(2, random.nextInt(4) == 0 ? null : (Object) (long) random.nextInt(3));
            }
            seen.add(step);
        }
        return seen;
    }
}
