package io.schism.checkers.linear;

import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An independent, deliberately naive implementation of each model, for {@link BruteForce} and {@link RandomHistories}.
 * An instance is one state. Immutable.
 */
interface ReferenceModel {
    /** Returns the possible states after the call. {@code ok} is its completion, or null if it is indeterminate. */
    List<ReferenceModel> after(Operation call, @Nullable Operation ok);

    /** Returns a random request: the function and a list that holds its argument. */
    Map.Entry<String, List<@Nullable Object>> call(Random random, int process);

    /** Executes a request as a correct object would. Returns null if the request is rejected. */
    @Nullable Transition execute(String f, int process, @Nullable Object argument);

    /** Returns a random response, which is probably incorrect. */
    @Nullable Object randomResponse(Random random, String f, @Nullable Object argument);

    /** A response and the next state. */
    record Transition(@Nullable Object result, ReferenceModel next) {}

    static Map.Entry<String, List<@Nullable Object>> request(String f, @Nullable Object argument) {
        List<@Nullable Object> one = new ArrayList<>();
        one.add(argument);
        return Map.entry(f, one);
    }

    static List<ReferenceModel> when(boolean possible, ReferenceModel next) {
        return possible ? List.of(next) : List.of();
    }

    /** Returns the initial state of the named model or model variant. */
    static ReferenceModel named(String model) {
        return switch (model) {
            case "register of unique values" -> new UniqueCell(null, null, null);
            case "growing set" -> new Elements(new HashSet<>(), "add add read");
            case "set without reads" -> new Elements(new HashSet<>(), "add remove contains");
            case "register" -> new Cell(null, false, false);
            case "cas-register" -> new Cell(null, true, false);
            case "kv" -> new Cell(null, true, true);
            case "versioned-register" -> new Versioned(0, null);
            case "multi-register" -> new RegisterPair(new TreeMap<>());
            case "mutex" -> new Lock(-1, -1, false);
            case "fencing-lock" -> new Lock(-1, -9, true);
            case "set" -> new Elements(new HashSet<>(), "add add add remove contains read read read");
            case "fifo-queue" -> new Queue(List.of(), true);
            case "unordered-queue" -> new Queue(List.of(), false);
            case "counter" -> new Counter(0);
            default -> throw new AssertionError(model);
        };
    }

    /** The register and cas-register models, and one key of the kv model. */
    record Cell(@Nullable Object value, boolean cas, boolean map) implements ReferenceModel {
        private Cell with(@Nullable Object updated) {
            return new Cell(updated, cas, map);
        }

        private static Object text(@Nullable Object value) {
            return value == null ? "" : value;
        }

        @Override
        public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
            return switch (call.f()) {
                case "read", "get" -> when(ok == null || Objects.equals(ok.value(), value), this);
                case "write", "put" -> List.of(with(call.value()));
                case "append" -> List.of(with(text(value) + "" + call.value()));
                default -> {
                    List<?> pair = (List<?>) Objects.requireNonNull(call.value());
                    yield when(Objects.equals(value, pair.get(0)), with(pair.get(1)));
                }
            };
        }

        private Object randomValue(Random random) {
            return map ? "" + (char) ('a' + random.nextInt(3)) : (Object) (long) random.nextInt(3);
        }

        @Override
        public Map.Entry<String, List<@Nullable Object>> call(Random random, int process) {
            int choice = random.nextInt(10);
            if (choice < 4) {
                return request(map ? "get" : "read", null);
            }
            if (choice < 7 || !cas) {
                return request(map ? "put" : "write", randomValue(random));
            }
            if (map && choice < 9) {
                return request("append", randomValue(random));
            }
            return request("cas", List.of(randomValue(random), randomValue(random)));
        }

        @Override
        public @Nullable Transition execute(String f, int process, @Nullable Object argument) {
            return switch (f) {
                case "read", "get" -> new Transition(value, this);
                case "write", "put" -> new Transition(argument, with(argument));
                case "append" -> new Transition(argument, with(text(value) + "" + argument));
                default -> {
                    List<?> pair = (List<?>) Objects.requireNonNull(argument);
                    yield Objects.equals(value, pair.get(0)) ? new Transition(argument, with(pair.get(1))) : null;
                }
            };
        }

        @Override
        public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
            return f.equals("read") || f.equals("get")
                    ? (random.nextInt(5) == 0 ? null : randomValue(random))
                    : argument;
        }
    }

    /** A cas-register with almost unique values. Remembers the two previous values, to generate stale reads. */
    record UniqueCell(
            @Nullable Object value,
            @Nullable Object before,
            @Nullable Object first) implements ReferenceModel {
        private UniqueCell with(@Nullable Object updated) {
            return new UniqueCell(updated, value, before);
        }

        private @Nullable Object recent(Random random) {
            return random.nextInt(3) > 0 ? value : random.nextInt(3) > 0 ? before : first;
        }

        @Override
        public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
            return new Cell(value, true, false)
                    .after(call, ok).stream()
                            .map(cell -> (ReferenceModel) with(((Cell) cell).value()))
                            .toList();
        }

        @Override
        public Map.Entry<String, List<@Nullable Object>> call(Random random, int process) {
            Object next = (long) random.nextInt(500);
            return switch (random.nextInt(5)) {
                case 0, 1 -> request("read", null);
                case 2, 3 -> request("write", next);
                default -> request("cas", Versioned.pair(recent(random), next));
            };
        }

        @Override
        public @Nullable Transition execute(String f, int process, @Nullable Object argument) {
            Transition transition = new Cell(value, true, false).execute(f, process, argument);
            if (transition == null || f.equals("read")) {
                return transition == null ? null : new Transition(transition.result(), this);
            }
            return new Transition(transition.result(), with(((Cell) transition.next()).value()));
        }

        @Override
        public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
            return f.equals("read") ? (random.nextBoolean() ? before : first) : argument;
        }
    }

    /** The versioned-register model. */
    record Versioned(long version, @Nullable Object value) implements ReferenceModel {
        private static List<@Nullable Object> pair(@Nullable Object one, @Nullable Object other) {
            List<@Nullable Object> pair = new ArrayList<>();
            pair.add(one);
            pair.add(other);
            return pair;
        }

        @Override
        public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
            Object seen = ok == null ? null : ((List<?>) Objects.requireNonNull(ok.value())).get(0);
            if (call.f().equals("read")) {
                return when(ok == null || Objects.equals(ok.value(), pair(version, value)), this);
            }
            Object payload = ((List<?>) Objects.requireNonNull(call.value())).get(1);
            boolean versionMatches = seen == null || seen.equals(version + 1);
            if (call.f().equals("write")) {
                return when(versionMatches, new Versioned(version + 1, payload));
            }
            List<?> change = (List<?>) Objects.requireNonNull(payload);
            return when(
                    versionMatches && Objects.equals(value, change.get(0)), new Versioned(version + 1, change.get(1)));
        }

        @Override
        public Map.Entry<String, List<@Nullable Object>> call(Random random, int process) {
            return switch (random.nextInt(5)) {
                case 0, 1 -> request("read", null);
                case 2, 3 -> request("write", pair(null, (long) random.nextInt(3)));
                default -> request("cas", pair(null, List.of((long) random.nextInt(3), (long) random.nextInt(3))));
            };
        }

        @Override
        public @Nullable Transition execute(String f, int process, @Nullable Object argument) {
            if (f.equals("read")) {
                return new Transition(pair(version, value), this);
            }
            Object payload = ((List<?>) Objects.requireNonNull(argument)).get(1);
            if (f.equals("write")) {
                return new Transition(pair(version + 1, payload), new Versioned(version + 1, payload));
            }
            List<?> change = (List<?>) Objects.requireNonNull(payload);
            return Objects.equals(value, change.get(0))
                    ? new Transition(pair(version + 1, payload), new Versioned(version + 1, change.get(1)))
                    : null;
        }

        @Override
        public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
            Object payload = f.equals("read")
                    ? (Object) (long) random.nextInt(3)
                    : ((List<?>) Objects.requireNonNull(argument)).get(1);
            return pair((long) random.nextInt(5), payload);
        }
    }

    /** The multi-register model, with two registers. */
    record RegisterPair(TreeMap<Object, Object> values) implements ReferenceModel {
        @Override
        public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
            TreeMap<Object, Object> updated = new TreeMap<>(values);
            for (Object each : (List<?>) Objects.requireNonNull((ok == null ? call : ok).value())) {
                List<?> step = (List<?>) each;
                if ("w".equals(step.get(0))) {
                    updated.put(step.get(1), step.get(2));
                } else if (ok != null && !Objects.equals(updated.get(step.get(1)), step.get(2))) {
                    return List.of();
                }
            }
            return List.of(new RegisterPair(updated));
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
        public @Nullable Transition execute(String f, int process, @Nullable Object argument) {
            TreeMap<Object, Object> updated = new TreeMap<>(values);
            List<Object> seen = new ArrayList<>();
            for (Object each : (List<?>) Objects.requireNonNull(argument)) {
                List<@Nullable Object> step = new ArrayList<>((List<?>) each);
                if ("w".equals(step.get(0))) {
                    updated.put(step.get(1), step.get(2));
                } else {
                    step.set(2, updated.get(step.get(1)));
                }
                seen.add(step);
            }
            return new Transition(seen, new RegisterPair(updated));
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

    /** The mutex and fencing-lock models. */
    record Lock(int owner, long token, boolean fenced) implements ReferenceModel {
        @Override
        public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
            if (call.f().equals("release")) {
                return when(owner == call.process(), new Lock(-1, token, fenced));
            }
            if (owner >= 0 || !fenced) {
                return when(owner < 0, new Lock(call.process(), token, fenced));
            }
            if (ok != null) {
                long payload = (Long) Objects.requireNonNull(ok.value());
                return when(payload > token, new Lock(call.process(), payload, fenced));
            }
            // Generated tokens are between -9 and 8, and an indeterminate acquire may have received any of them.
            List<ReferenceModel> next = new ArrayList<>();
            for (long payload = token + 1; payload <= 8; payload++) {
                next.add(new Lock(call.process(), payload, fenced));
            }
            return next;
        }

        @Override
        public Map.Entry<String, List<@Nullable Object>> call(Random random, int process) {
            return request(owner == process || random.nextInt(6) == 0 ? "release" : "acquire", null);
        }

        @Override
        public @Nullable Transition execute(String f, int process, @Nullable Object argument) {
            if (f.equals("release")) {
                return owner == process ? new Transition(null, new Lock(-1, token, fenced)) : null;
            }
            return owner < 0
                    ? new Transition(
                            fenced ? Math.max(token, -1) + 1 : null, new Lock(process, Math.max(token, -1) + 1, fenced))
                    : null;
        }

        @Override
        public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
            return fenced && f.equals("acquire") ? (Object) (long) random.nextInt(6) : null;
        }
    }

    /** The set model. {@code mix} lists the functions to generate; repeating a function makes it more likely. */
    record Elements(HashSet<Object> held, String mix) implements ReferenceModel {
        private Elements with(@Nullable Object element, boolean present) {
            HashSet<Object> updated = new HashSet<>(held);
            if (present) {
                updated.add(Objects.requireNonNull(element));
            } else {
                updated.remove(element);
            }
            return new Elements(updated, mix);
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

    /** The fifo-queue and unordered-queue models. */
    record Queue(List<Object> waiting, boolean ordered) implements ReferenceModel {
        private Queue without(int index) {
            List<Object> updated = new ArrayList<>(waiting);
            updated.remove(index);
            return new Queue(updated, ordered);
        }

        @Override
        public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
            if (call.f().equals("enqueue")) {
                List<Object> updated = new ArrayList<>(waiting);
                updated.add(Objects.requireNonNull(call.value()));
                return List.of(new Queue(updated, ordered));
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
                return new Transition(argument, new Queue(updated, ordered));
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

    /** The counter model. */
    record Counter(long total) implements ReferenceModel {
        @Override
        public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
            if (call.f().equals("read")) {
                return when(ok == null || Objects.equals(ok.value(), total), this);
            }
            long updated = total + (Long) Objects.requireNonNull(call.value());
            boolean noResult = ok == null || call.f().equals("add");
            return when(noResult || Objects.equals(Objects.requireNonNull(ok).value(), updated), new Counter(updated));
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
            return new Transition(f.equals("add") ? argument : (Object) updated, new Counter(updated));
        }

        @Override
        public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
            return f.equals("add") ? argument : (Object) (total + random.nextInt(3) - 1);
        }
    }
}
