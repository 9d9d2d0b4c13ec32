package io.schism.cli.internal.check;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationJson;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds what the writer of a history may have lost, whatever the model: the values, or the difference between a number
 * and its text. Not thread-safe.
 *
 * <p>Numbers and texts are compared only within one place: the keys, the values, the keys or the values of
 * transactions' steps, or one field of maps. A key {@code "7"} beside a value {@code 7} is no sign of anything.
 */
final class ValueCensus {
    private static final Set<String> WRITES = Set.of("write", "put", "append", "add", "enqueue", "cas", "txn");
    private static final Set<String> READS = Set.of("read", "get");
    private static final Set<String> STEPS = Set.of("r", "w", "append", "read", "write", "send");

    /** An exponent needs a point or a sign, because {@code 12e4} is more likely a hexadecimal id. */
    private static final Pattern NUMBER =
            Pattern.compile("-?(0|[1-9]\\d{0,18})(\\.\\d{1,20}([eE][+-]?\\d{1,3})?|[eE][+-]\\d{1,3})?");

    /** Bounds the memory for maps whose keys are data. Further fields share one place. */
    private static final int MAX_FIELDS = 10_000;

    private static final long INITIAL = -1;

    /** A key or value, and the index of its operation or {@link #INITIAL}. */
    private record Sample(Object value, long index) {
        String describe() {
            return OperationJson.text(value) + (index == INITIAL ? " in the initial value" : " in operation " + index);
        }
    }

    /** The first number and the first numeric text in a place. */
    private static final class Place {
        final String noun;
        final Map<Object, Place> fields = new HashMap<>();

        @Nullable Sample number;

        @Nullable Sample text;

        Place(String noun) {
            this.noun = noun;
        }

        boolean mixed() {
            return number != null && text != null;
        }
    }

    private final List<Place> places = new ArrayList<>();
    private final Place keys = newPlace("keys");
    private final Place values = newPlace("values");
    private final Place stepKeys = newPlace("keys");
    private final Place stepValues = newPlace("values");
    private final Place otherFields = newPlace("values");
    private boolean reads;
    private boolean writes;
    private boolean hasValue;
    private boolean writesValue;
    private boolean lacksAValue;

    /** Returns whether the value is a text that spells a long or a double. Other numbers are always text. */
    static boolean isNumericText(@Nullable Object value) {
        return value instanceof String text
                && !text.isEmpty()
                && text.charAt(0) <= '9'
                && NUMBER.matcher(text).matches()
                && OperationJson.number(text) instanceof Number;
    }

    void accept(Operation operation) {
        if (!operation.ofClient()) {
            return;
        }
        count(operation.key(), keys, operation.index());
        lacksAValue = lacksAValue || MissingValues.in(operation);
        // The value of any other completion repeats the invocation, or holds an error.
        if (operation.type() != Operation.Type.INVOKE && operation.type() != Operation.Type.OK) {
            return;
        }
        boolean present = false;
        if (operation.value() instanceof List<?> elements) {
            for (int i = 0; i < elements.size(); i++) {
                if (elements.get(i) instanceof List<?> step && isStep(step)) {
                    count(step.get(1), stepKeys, operation.index());
                    present |= count(step.get(2), stepValues, operation.index());
                } else {
                    present |= count(elements.get(i), values, operation.index());
                }
            }
        } else {
            present = count(operation.value(), values, operation.index());
        }
        if (!writesValue) {
            boolean write = WRITES.contains(operation.f());
            reads |= READS.contains(operation.f());
            writes |= write;
            hasValue |= present;
            writesValue = write && present;
        }
    }

    /**
     * Counts the initial value of the store like the value of an operation.
     *
     * @param byKey whether it gives each key of the steps its own value, as a map or as a list of pairs
     */
    void acceptInitial(@Nullable Object initial, boolean byKey) {
        if (byKey) {
            for (List<?> pair : pairs(initial)) {
                count(pair.get(0), stepKeys, INITIAL);
                count(pair.get(1), stepValues, INITIAL);
            }
        } else {
            count(initial, values, INITIAL);
            count(initial, stepValues, INITIAL);
        }
    }

    /** Says that the operations which need values have none, if so. Any system would pass or fail such a history. */
    Optional<String> missingValues() {
        if (writes ? writesValue : hasValue || !reads) {
            return Optional.empty();
        }
        return Optional.of((hasValue ? "no write has a value" : "the history has no values")
                + ", so there is nothing to compare; record what each operation wrote or read");
    }

    /** Returns whether any call {@linkplain MissingValues lacks a value}. */
    boolean lacksAValue() {
        return lacksAValue;
    }

    /** Describes the first place that holds numbers both as numbers and as text, if there is one. */
    Optional<String> mixedTypes() {
        for (Place place : places) {
            if (place.number != null && place.text != null) {
                return Optional.of(place.noun + " occur both as numbers (" + place.number.describe() + ") and as text ("
                        + place.text.describe() + ")");
            }
        }
        return Optional.empty();
    }

    /** Returns the history with numbers in place of numeric texts, wherever both occur. */
    History withNumbers(History history) {
        return History.of(history.operations().stream()
                .map(operation -> operation.ofClient()
                        ? operation.withKeyAndValue(convert(operation.key(), keys), convertValue(operation.value()))
                        : operation)
                .toList());
    }

    /** Converts the initial value as {@link #withNumbers} converts the operations. */
    @Nullable Object initialWithNumbers(@Nullable Object initial, boolean byKey) {
        if (!byKey || initial == null) {
            return convert(convert(initial, values), stepValues);
        }
        return pairs(initial).stream()
                .map(pair -> Arrays.asList(convert(pair.get(0), stepKeys), convert(pair.get(1), stepValues)))
                .toList();
    }

    private static List<List<?>> pairs(@Nullable Object initial) {
        List<List<?>> pairs = new ArrayList<>();
        if (initial instanceof Map<?, ?> map) {
            map.forEach((key, value) -> pairs.add(Arrays.asList(key, value)));
        } else if (initial instanceof List<?> list) {
            for (Object element : list) {
                if (element instanceof List<?> pair && pair.size() == 2) {
                    pairs.add(pair);
                }
            }
        }
        return pairs;
    }

    /** Returns whether the list is a transaction, whose steps are {@code [f key value]}. */
    static boolean areSteps(List<?> list) {
        return !list.isEmpty() && list.stream().allMatch(each -> each instanceof List<?> step && isStep(step));
    }

    private static boolean isStep(List<?> list) {
        return list.size() == 3 && list.get(0) instanceof String f && STEPS.contains(f);
    }

    /** Counts the scalars in a value, and returns whether there are any besides null. */
    private boolean count(@Nullable Object value, Place place, long index) {
        if (value == null) {
            return false;
        }
        if (value instanceof Number) {
            if (place.number == null) {
                place.number = new Sample(value, index);
            }
            return true;
        }
        if (value instanceof String text) {
            if (place.text == null && isNumericText(text)) {
                place.text = new Sample(text, index);
            }
            return true;
        }
        boolean present = false;
        if (value instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
                Object element = list.get(i);
                // Most elements of most histories are further numbers.
                present |= (element instanceof Long && place.number != null) || count(element, place, index);
            }
        } else if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                present |= count(entry.getValue(), field(place, entry.getKey()), index);
            }
        } else {
            present = true;
        }
        return present;
    }

    private @Nullable Object convertValue(@Nullable Object value) {
        if (!(value instanceof List<?> elements)) {
            return convert(value, values);
        }
        List<@Nullable Object> converted = new ArrayList<>();
        for (Object element : elements) {
            if (element instanceof List<?> step && isStep(step)) {
                List<@Nullable Object> parts = new ArrayList<>(step);
                parts.set(1, convert(step.get(1), stepKeys));
                parts.set(2, convert(step.get(2), stepValues));
                converted.add(parts);
            } else {
                converted.add(convert(element, values));
            }
        }
        return converted;
    }

    private @Nullable Object convert(@Nullable Object value, Place place) {
        if (value instanceof List<?> list) {
            List<@Nullable Object> converted = new ArrayList<>(list.size());
            list.forEach(element -> converted.add(convert(element, place)));
            return converted;
        }
        if (value instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> converted = new LinkedHashMap<>();
            map.forEach((name, member) -> converted.put(name, convert(member, field(place, name))));
            return converted;
        }
        return place.mixed() && value instanceof String text && isNumericText(text)
                ? OperationJson.number(text)
                : value;
    }

    private Place field(Place parent, Object name) {
        Place field = parent.fields.get(name);
        if (field == null && places.size() < MAX_FIELDS) {
            field = newPlace(parent.noun);
            parent.fields.put(name, field);
        }
        return field == null ? otherFields : field;
    }

    private Place newPlace(String noun) {
        Place place = new Place(noun);
        places.add(place);
        return place;
    }
}
