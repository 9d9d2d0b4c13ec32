package io.schism.checkers.history;

import static io.schism.checkers.history.MalformedHistoryException.abbreviate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.JsonToken;

/**
 * A reusable builder that collects the fields of one input line into an operation. A malformed field is an error only
 * if it is used; the value of a nemesis operation, for example, may be anything. Error messages have no file location,
 * because the caller adds it.
 */
final class OperationFields {
    private static final String TRANSACTION = "txn";
    private static final String FINAL = "final";

    private final boolean independentTuples;
    private final Processes processes;
    private final Timestamps timestamps = new Timestamps();
    private final Map<String, Object> extras = new LinkedHashMap<>();

    private int presentFields;
    private long index;
    private long time;
    private @Nullable Object inexactTime;
    private int process;
    private Operation.@Nullable Type type;
    private @Nullable String f;
    private @Nullable Object key;
    private @Nullable Object value;
    private @Nullable Object error;
    private @Nullable String node;
    private @Nullable ErrorKind errorKind;
    private boolean isFinalRead;
    /** The first parse error in a field that affects the verdict, or null if there is none. */
    private @Nullable String firstProblem;

    OperationFields(boolean independentTuples, Processes processes) {
        this.independentTuples = independentTuples;
        this.processes = processes;
    }

    /** Returns the collector that holds the fractional parts of the timestamps read so far. */
    Timestamps timestamps() {
        return timestamps;
    }

    /** Clears the fields of the previous line. */
    void clear() {
        presentFields = 0;
        index = 0;
        time = -1;
        inexactTime = null;
        process = Processes.MISSING;
        type = null;
        f = null;
        key = null;
        value = null;
        error = null;
        node = null;
        errorKind = null;
        isFinalRead = false;
        firstProblem = null;
        extras.clear();
    }

    /**
     * Reads an operation.
     *
     * @param parser positioned at the start of the object; left at its end
     * @param defaultIndex the index to use if the object has none
     */
    Operation read(JsonParser parser, OperationJson.Values values, long defaultIndex) {
        clear();
        for (String field = parser.nextName(); field != null; field = parser.nextName()) {
            boolean number = parser.nextToken() == JsonToken.VALUE_NUMBER_INT
                    && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER;
            if (number && setIntegerField(field, parser.getLongValue())) {
                continue;
            }
            if (isKnownField(field) || !FieldNames.isDiagnostic(field)) {
                Object rawValue = values.read(parser);
                set(field, rawValue, values.problem());
            } else {
                parser.skipChildren();
            }
        }
        return operation(defaultIndex);
    }

    private static boolean isKnownField(String field) {
        return switch (field) {
            case "index", "time", "process", "type", "f", "key", "value", "error", "errorKind", "node", "final?" ->
                true;
            default -> false;
        };
    }

    /** Sets an integer field without boxing the value. Returns false if the name is not such a field. */
    private boolean setIntegerField(String name, long rawValue) {
        switch (name) {
            case "index" -> {
                if (rawValue >= 0) {
                    markPresent(0, name);
                    index = rawValue;
                }
            }
            case "time" -> {
                markPresent(1, name);
                time = Math.max(-1, rawValue);
            }
            case "process" -> {
                markPresent(2, name);
                process = rawValue >= 0 && rawValue <= Integer.MAX_VALUE ? (int) rawValue : processes.named(rawValue);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /**
     * Sets a field. One that is neither known nor diagnostic joins the {@link Operation#extras}.
     *
     * @param problem the problem found while parsing the value, or null
     */
    void set(String name, @Nullable Object rawValue, @Nullable String problem) {
        if (rawValue instanceof Long number && setIntegerField(name, number)) {
            return;
        }
        switch (name) {
            case "time" -> {
                time = Timestamps.integerPart(rawValue);
                inexactTime = rawValue;
            }
            case "process" -> {
                markPresent(2, name);
                if (rawValue instanceof String || rawValue instanceof Double) {
                    process = processes.named(rawValue);
                } else if (rawValue != null) {
                    recordProblem("process (" + abbreviate(rawValue) + ") must be a number or a name, or be omitted");
                }
            }
            case "type" -> {
                markPresent(3, name);
                type = type(rawValue);
            }
            case "f" -> {
                markPresent(4, name);
                f = f(rawValue);
            }
            case "key" -> {
                markPresent(5, name);
                recordProblem(problem);
                key = rawValue;
            }
            case "value" -> {
                markPresent(6, name);
                recordProblem(problem);
                value = rawValue;
            }
            case "error" -> error = rawValue;
            case "node" -> node = rawValue instanceof String text && !text.isBlank() ? text : null;
            case "errorKind" -> errorKind = rawValue instanceof String id ? ErrorKind.fromId(id) : null;
            case "final?" -> isFinalRead = Boolean.TRUE.equals(rawValue);
            default -> {
                if (rawValue != null && !FieldNames.isDiagnostic(name)) {
                    extras.put(name, rawValue);
                }
            }
        }
    }

    /** Builds the operation, using {@code defaultIndex} as its index if the line has none. */
    Operation operation(long defaultIndex) {
        long operationIndex = has(0) ? index : defaultIndex;
        if (inexactTime != null) {
            timestamps.keepFraction(defaultIndex, inexactTime);
        }
        if (process == Operation.NEMESIS
                || (Processes.isPlaceholder(process) && type == Operation.Type.INFO && f != null)) {
            if (process != Operation.NEMESIS && independentTuples && !has(5)) {
                split(operationIndex); // The named process may turn out to be a client.
            }
            return new Operation(
                    operationIndex,
                    time,
                    process,
                    type == null ? Operation.Type.INFO : type,
                    f == null ? "fault" : f,
                    key,
                    value,
                    error);
        }
        if (presentFields == 0) {
            throw new MalformedHistoryException(
                    "this object has none of the fields process, type, f and value; check that the file is a history");
        }
        if (firstProblem != null) {
            throw new MalformedHistoryException(firstProblem);
        }
        if (type == null) {
            throw new MalformedHistoryException(
                    "the operation has no type; add \"type\" with one of invoke, ok, fail, info");
        }
        if (independentTuples && !has(5)) {
            split(operationIndex);
        }
        String name = f == null && isTransaction(value) ? TRANSACTION : f;
        if (name == null) {
            throw new MalformedHistoryException(
                    "the operation has no f; add \"f\" with the operation name, such as \"read\"");
        }
        // Maelstrom marks a final read with the field "final?"; Schism's checkers expect the value "final" instead.
        boolean flaggedFinal = isFinalRead && value == null && type == Operation.Type.INVOKE && name.equals("read");
        return new Operation(
                operationIndex,
                time,
                process,
                type,
                name,
                key,
                flaggedFinal ? FINAL : value,
                error,
                node,
                errorKind,
                extras);
    }

    /**
     * Splits a {@code jepsen.independent} tuple into key and value. Also accepts {@code [key, old, new]}, which some
     * tools use for a compare-and-set.
     */
    private void split(long operationIndex) {
        if (value instanceof List<?> tuple && !tuple.isEmpty() && tuple.get(0) != null && !isTransaction(value)) {
            if (tuple.size() == 2) {
                key = tuple.get(0);
                value = tuple.get(1);
                return;
            }
            if (tuple.size() == 3 && "cas".equals(f)) {
                key = tuple.get(0);
                value = tuple.subList(1, 3);
                return;
            }
        }
        // A completion without a value inherits its invocation's key. An unsuccessful completion may hold an error
        // instead of a tuple.
        if (type == Operation.Type.INVOKE || (type == Operation.Type.OK && value != null)) {
            throw new MalformedHistoryException("operation " + operationIndex + " (" + f + ") has the value "
                    + abbreviate(value) + ", which is not a [key value] pair; "
                    + (type == Operation.Type.OK
                            ? "its invocation has a key, so record the key in the result too"
                            : "omit --independent if the values hold no keys"));
        }
    }

    /** Detects a transaction from its list of {@code [f, key, value]}, because Elle's own histories omit {@code f}. */
    static boolean isTransaction(@Nullable Object value) {
        return value instanceof List<?> steps
                && !steps.isEmpty()
                && steps.stream()
                        .allMatch(step ->
                                step instanceof List<?> list && list.size() == 3 && list.get(0) instanceof String);
    }

    /** Returns whether the latest line has the field {@code value}, even if it is null. */
    boolean hasValue() {
        return has(6);
    }

    private boolean has(int field) {
        return (presentFields & (1 << field)) != 0;
    }

    private void markPresent(int field, String name) {
        if (has(field)) {
            recordProblem("duplicate field " + name + " in the operation; remove one of them");
        }
        presentFields |= 1 << field;
    }

    private void recordProblem(@Nullable String message) {
        if (firstProblem == null) {
            firstProblem = message;
        }
    }

    private Operation.@Nullable Type type(@Nullable Object rawValue) {
        return switch (rawValue instanceof String id ? id : "") {
            case "invoke" -> Operation.Type.INVOKE;
            case "ok" -> Operation.Type.OK;
            case "fail" -> Operation.Type.FAIL;
            case "info" -> Operation.Type.INFO;
            default -> {
                recordProblem("type (" + abbreviate(rawValue) + ") must be one of invoke, ok, fail, info");
                yield null;
            }
        };
    }

    private @Nullable String f(@Nullable Object rawValue) {
        if (rawValue == null || (rawValue instanceof String name && !name.isEmpty())) {
            return (String) rawValue;
        }
        recordProblem("f (" + abbreviate(rawValue) + ") must be a name, such as \"read\"");
        return null;
    }
}
