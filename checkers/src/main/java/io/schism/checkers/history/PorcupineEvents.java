package io.schism.checkers.history;

import static io.schism.checkers.history.MalformedHistoryException.abbreviate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Joins Porcupine's events, {@code {"ClientId", "Kind", "Value", "Id"}}, into the rows of {@link RowSource}. A call and
 * its return have the same id. Events have no timestamps, so their numbers serve as times. Not thread-safe.
 */
final class PorcupineEvents {
    private final List<Map<String, @Nullable Object>> rows = new ArrayList<>();
    private final Map<@Nullable Object, Integer> pending = new HashMap<>();
    private long number;

    /** Returns whether an object with these normalized field names is an event. */
    static boolean isEvent(Set<String> names) {
        return names.contains("kind")
                && names.contains("id")
                && Set.of("clientid", "kind", "value", "id", "metadata").containsAll(names);
    }

    /**
     * Adds an event whose field names are normalized.
     *
     * @throws IllegalArgumentException if its kind is unknown, or calls and returns of its id do not alternate
     */
    void add(Map<String, @Nullable Object> event) {
        number++;
        boolean call = isCall(event.get("kind"));
        Integer row = pending.remove(event.get("id"));
        if (call != (row == null)) {
            throw new IllegalArgumentException("Porcupine event " + number + " (Id " + abbreviate(event.get("id"))
                    + (call ? ") repeats a call" : ") returns without a call")
                    + "; give each call and its return one Id");
        }
        if (row == null) {
            pending.put(event.get("id"), rows.size());
            Map<String, @Nullable Object> fields = new HashMap<>(Map.of("call", number, "end", -1L));
            fields.put("client", event.get("clientid"));
            fields.put("input", event.get("value"));
            rows.add(fields);
        } else {
            rows.get(row).put("end", number);
            if (event.containsKey("value")) {
                rows.get(row).put("output", event.get("value"));
            }
        }
    }

    private boolean isCall(@Nullable Object kind) {
        return switch (String.valueOf(kind).toLowerCase(Locale.ROOT)) {
            case "false", "0", "call" -> true;
            case "true", "1", "return" -> false;
            default ->
                throw new IllegalArgumentException("Porcupine event " + number + ": Kind (" + abbreviate(kind)
                        + ") must be false for a call or true for a return");
        };
    }

    /** Returns the fields of one row per call. Its {@code end} is -1 if it never returned. */
    List<Map<String, @Nullable Object>> rows() {
        return rows;
    }
}
