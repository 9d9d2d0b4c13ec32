package io.schism.checkers.oracle;

import static java.util.Arrays.asList;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Changes a few completions of a history slightly, so that it is close to the border between valid and invalid. */
final class AlteredResponses {
    private static final int NEARBY = 12;
    private static final Set<String> OBSERVING = Set.of("read", "get", "contains", "dequeue", "add-and-get", "acquire");

    private final String model;
    private final Random random;
    private final List<Operation> operations;

    private AlteredResponses(String model, History history, Random random) {
        this.model = model;
        this.random = random;
        this.operations = new ArrayList<>(history.operations());
    }

    /** Makes the given number of attempts to alter a random operation. */
    static History of(String model, History history, int attempts, Random random) {
        AlteredResponses altered = new AlteredResponses(model, history, random);
        for (int i = 0; i < attempts && history.size() > 0; i++) {
            altered.alter(altered.operations.get(random.nextInt(history.size())));
        }
        return History.of(altered.operations);
    }

    private void alter(Operation call) {
        if (call.type() == Type.INVOKE) {
            return;
        }
        if (call.type() == Type.FAIL) {
            if (model.equals("mutex") || (call.f().equals("cas") && !model.equals("versioned-register"))) {
                replace(call, Type.OK, call.value(), null);
            }
        } else if (random.nextInt(5) == 0) {
            boolean mismatch = call.f().equals("cas") && random.nextBoolean();
            replace(call, Type.FAIL, call.value(), mismatch ? ErrorKind.PRECONDITION_FAILED : null);
        } else if (call.type() == Type.OK && !takeNearbyResponse(call)) {
            replace(call, Type.OK, similarResponse(call.f(), call.value()), null);
        }
    }

    /** Sometimes gives the call the response of a nearby one, which may get the call's in return. */
    private boolean takeNearbyResponse(Operation call) {
        int index = (int) call.index();
        List<Operation> nearby =
                operations.subList(Math.max(0, index - NEARBY), Math.min(operations.size(), index + NEARBY)).stream()
                        .filter(other -> other != call
                                && other.type() == Type.OK
                                && other.f().equals(call.f()))
                        .toList();
        if (!OBSERVING.contains(call.f()) || nearby.isEmpty() || random.nextBoolean()) {
            return false;
        }
        Operation other = nearby.get(random.nextInt(nearby.size()));
        replace(call, Type.OK, other.value(), null);
        if (random.nextBoolean()) {
            replace(other, Type.OK, call.value(), null);
        }
        return true;
    }

    private @Nullable Object similarResponse(String f, @Nullable Object response) {
        return switch (response) {
            case List<?> steps when f.equals("txn") -> withOtherRead(steps);
            case List<?> pair when model.equals("versioned-register") -> withOtherVersionOrValue(f, pair);
            case List<?> elements when model.equals("set") -> withOneMoreOrLess(elements);
            case String _
            when f.equals("write-at-version") ->
                List.of("applied", "rejected", "absent", "maybe").get(random.nextInt(4));
            case String text when f.equals("get") -> text.substring(0, random.nextInt(text.length() + 1));
            case Long _ when f.equals("dequeue") && random.nextBoolean() -> null;
            case Long number when OBSERVING.contains(f) -> near(number);
            case Boolean found -> !found;
            case null, default -> response;
        };
    }

    private Object near(long number) {
        return number + random.nextInt(5) - 2;
    }

    private List<?> withOtherVersionOrValue(String f, List<?> pair) {
        if (f.equals("read") && random.nextBoolean()) {
            return asList(pair.get(0), random.nextLong(3));
        }
        boolean known = pair.get(0) != null && random.nextBoolean();
        return asList(known ? (Object) ((Long) pair.get(0) + random.nextInt(3) - 1) : null, pair.get(1));
    }

    private List<?> withOneMoreOrLess(List<?> elements) {
        List<Object> changed = new ArrayList<>(elements);
        Object element = random.nextLong(elements.size() + 3);
        if (!changed.remove(element)) {
            changed.add(element);
        }
        return changed;
    }

    private List<?> withOtherRead(List<?> steps) {
        List<Object> changed = new ArrayList<>(steps);
        int index = random.nextInt(steps.size());
        List<?> step = (List<?>) steps.get(index);
        if (step.get(0).equals("r")) {
            Object read = switch (step.get(2)) {
                case Long number when random.nextBoolean() -> near(number);
                case List<?> list when list.size() > 1 -> list.subList(0, list.size() - 1);
                case null, default -> null;
            };
            changed.set(index, asList("r", step.get(1), read));
        }
        return changed;
    }

    private void replace(Operation call, Type type, @Nullable Object value, @Nullable ErrorKind kind) {
        String error = kind == null ? null : "mismatch";
        operations.set(
                (int) call.index(),
                new Operation(
                        call.index(),
                        call.time(),
                        call.process(),
                        type,
                        call.f(),
                        call.key(),
                        value,
                        error,
                        null,
                        kind));
    }
}
