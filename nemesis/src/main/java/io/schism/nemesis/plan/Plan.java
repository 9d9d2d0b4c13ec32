package io.schism.nemesis.plan;

import io.schism.nemesis.plan.PlannedFault.Trigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The faults that the nemesis will inject. Can be read from the {@code planned} lines of {@code faults.jsonl}.
 * Immutable.
 *
 * @param faults the faults, sorted by {@link PlannedFault#at()}, with unique IDs
 */
public record Plan(List<PlannedFault> faults) {
    /** No faults at all. */
    public static final Plan NONE = new Plan(List.of());

    public Plan {
        List<PlannedFault> ordered = new ArrayList<>(faults);
        ordered.sort(Comparator.comparing(PlannedFault::at).thenComparing(PlannedFault::id));
        Set<Integer> seen = new HashSet<>();
        for (PlannedFault fault : ordered) {
            if (!seen.add(fault.id())) {
                throw new IllegalArgumentException(
                        "two planned faults have the id " + fault.id() + "; ids must be unique");
            }
        }
        faults = List.copyOf(ordered);
    }

    /**
     * Reads a plan from handwritten lines, or from those of {@code faults.jsonl}, whose other events it ignores.
     *
     * @throws IllegalArgumentException if a line is invalid; the message gives the line number and the problem
     */
    public static Plan fromMaps(List<Map<String, Object>> lines) {
        List<PlannedFault> faults = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            new Line(i + 1, lines.get(i)).read().ifPresent(faults::add);
        }
        return new Plan(faults);
    }

    /**
     * Returns the IDs of the faults among these valid lines that a run need not exercise: those that are marked
     * {@code optional}, and those that a run has recorded, because a replay never meets quite the same events.
     */
    public static Set<Integer> optionalIds(List<Map<String, Object>> lines) {
        return lines.stream()
                .map(line -> new Line(0, line))
                .filter(line -> line.planned() && (line.recorded() || Boolean.TRUE.equals(line.value("optional"))))
                .map(line -> Math.toIntExact(line.integer("id")))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Parses one line. {@code at} and {@code hold} are durations such as {@code 3s}, or nanoseconds if recorded. */
    private record Line(int number, Map<String, Object> line) {
        private static final List<String> KEYS = List.of(
                "event", "id", "at", "hold", "fault", "variant", "seed", "parameters", "on", "until", "optional");

        boolean planned() {
            return "planned".equals(text("event"));
        }

        /** Returns whether a run has written the line. */
        boolean recorded() {
            return line.containsKey("time");
        }

        Optional<PlannedFault> read() {
            if (!planned()) {
                if (recorded() && !line.containsKey("hold")) {
                    return Optional.empty();
                }
                throw invalid("event", "must be planned");
            }
            for (String key : line.keySet()) {
                if (!recorded() && !KEYS.contains(key)) {
                    throw invalid(key, "is not known; use one of " + String.join(", ", KEYS));
                }
            }
            if (!(line.getOrDefault("optional", false) instanceof Boolean)) {
                throw invalid("optional", "must be true or false");
            }
            try {
                return Optional.of(new PlannedFault(
                        Math.toIntExact(integer("id")),
                        line.containsKey("on") && !line.containsKey("at") ? Duration.ZERO : duration("at"),
                        duration("hold"),
                        text("fault"),
                        text("variant"),
                        integer("seed"),
                        fields("parameters"),
                        trigger("on"),
                        trigger("until")));
            } catch (ArithmeticException e) {
                throw invalid("id", "is too large");
            }
        }

        private String text(String key) {
            if (value(key) instanceof String text) {
                return text;
            }
            throw invalid(key, "must be text");
        }

        private long integer(String key) {
            Object value = value(key);
            if (value instanceof Integer || value instanceof Long) {
                return ((Number) value).longValue();
            }
            throw invalid(key, "must be a whole number");
        }

        private Duration duration(String key) {
            if (value(key) instanceof String text) {
                return Durations.parse("plan line " + number + ": \"" + key + "\"", text);
            }
            long nanos = integer(key);
            if (nanos < 0) {
                throw invalid(key, "must not be negative");
            }
            if (nanos > 0 && !recorded()) {
                throw invalid(key, "has no unit; write it like " + Durations.EXAMPLES + ", in quotes");
            }
            return Duration.ofNanos(nanos);
        }

        private Optional<Trigger> trigger(String key) {
            return Optional.ofNullable(value(key)).map(present -> Trigger.of(fields(key)));
        }

        private Map<String, String> fields(String key) {
            Object value = value(key);
            if (value == null) {
                return Map.of();
            }
            if (!(value instanceof Map<?, ?> map)) {
                throw invalid(key, "must be an object");
            }
            Map<String, String> parameters = new LinkedHashMap<>();
            map.forEach((name, setting) -> parameters.put(String.valueOf(name), String.valueOf(setting)));
            return parameters;
        }

        private @Nullable Object value(String key) {
            return line.get(key);
        }

        private IllegalArgumentException invalid(String key, String hint) {
            String found = line.containsKey(key) ? " (" + line.get(key) + ") " : ", which is missing, ";
            return new IllegalArgumentException("plan line " + number + ": \"" + key + "\"" + found + hint);
        }
    }
}
