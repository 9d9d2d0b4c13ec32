package io.schism.checkers.history;

import static io.schism.checkers.history.MalformedHistoryException.shown;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A reusable builder that collects the fields of one input line into an operation. A malformed field is an error only
 * if it is used; the value of a nemesis operation, for example, may be anything. Error messages have no location,
 * because the source adds it.
 */
final class OperationFields {
    private static final String TRANSACTION = "txn";
    private static final String FINAL = "final";

    private final boolean independentTuples;
    private final Processes processes;
    private final Timestamps timestamps = new Timestamps();

    private int seen;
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
    private boolean last;
    /** The first problem in a field that affects the verdict, or null. */
    private @Nullable String complaint;

    OperationFields(boolean independentTuples, Processes processes) {
        this.independentTuples = independentTuples;
        this.processes = processes;
    }

    /** Returns the fractions of the timestamps that were read so far. */
    Timestamps timestamps() {
        return timestamps;
    }

    /** Clears the fields of the previous line. */
    void clear() {
        seen = 0;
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
        last = false;
        complaint = null;
    }

    /**
     * Reads an operation.
     *
     * @param parser positioned at the start of the object; left at its end
     * @param position the default index; see {@link #operation}
     */
    Operation read(JsonParser parser, OperationJson.Values values, long position) throws IOException {
        clear();
        for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
            boolean number = parser.nextToken() == JsonToken.VALUE_NUMBER_INT
                    && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER;
            if (number && count(field, parser.getLongValue())) {
                continue;
            }
            if (matters(field)) {
                Object given = values.read(parser);
                set(field, given, values.complaint());
            } else {
                parser.skipChildren();
            }
        }
        return operation(position);
    }

    /** Jepsen's histories may have arbitrary extra fields, such as clock-offsets, exception and debug. */
    private static boolean matters(String field) {
        return switch (field) {
            case "index", "time", "process", "type", "f", "key", "value", "error", "errorKind", "node", "final?" ->
                true;
            default -> false;
        };
    }

    /** Sets an integer field without boxing the value. Returns false if the name is not such a field. */
    private boolean count(String name, long given) {
        switch (name) {
            case "index" -> {
                if (given >= 0) {
                    once(0, name);
                    index = given;
                }
            }
            case "time" -> {
                once(1, name);
                time = Math.max(-1, given);
            }
            case "process" -> {
                once(2, name);
                process = given >= 0 && given <= Integer.MAX_VALUE ? (int) given : processes.named(given);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /**
     * Sets a field. Unknown field names are ignored.
     *
     * @param odd the problem found while parsing the value, or null
     */
    void set(String name, @Nullable Object given, @Nullable String odd) {
        if (given instanceof Long number && count(name, number)) {
            return;
        }
        switch (name) {
            case "time" -> {
                time = Timestamps.whole(given);
                inexactTime = given;
            }
            case "process" -> {
                once(2, name);
                if (given instanceof String || given instanceof Double) {
                    process = processes.named(given);
                } else if (given != null) {
                    complain("process (" + shown(given) + ") must be a number or a name, or be omitted");
                }
            }
            case "type" -> {
                once(3, name);
                type = type(given);
            }
            case "f" -> {
                once(4, name);
                f = f(given);
            }
            case "key" -> {
                once(5, name);
                complain(odd);
                key = given;
            }
            case "value" -> {
                once(6, name);
                complain(odd);
                value = given;
            }
            case "error" -> error = given;
            case "node" -> node = given instanceof String text && !text.isBlank() ? text : null;
            case "errorKind" -> errorKind = given instanceof String id ? ErrorKind.fromId(id) : null;
            case "final?" -> last = Boolean.TRUE.equals(given);
            default -> {
                // Ignore a non-numeric index and unknown fields.
            }
        }
    }

    /** Builds the operation, using {@code position} as its index if the line has none. */
    Operation operation(long position) {
        long place = has(0) ? index : position;
        if (inexactTime != null) {
            timestamps.keepFraction(position, inexactTime);
        }
        if (process == Operation.NEMESIS || (Processes.unusual(process) && type == Operation.Type.INFO && f != null)) {
            if (process != Operation.NEMESIS && independentTuples && !has(5)) {
                split(place); // The named process may turn out to be a client.
            }
            return new Operation(
                    place,
                    time,
                    process,
                    type == null ? Operation.Type.INFO : type,
                    f == null ? "fault" : f,
                    key,
                    value,
                    error);
        }
        if (seen == 0) {
            throw new MalformedHistoryException(
                    "this object has none of the fields process, type, f and value; check that the file is a history");
        }
        if (complaint != null) {
            throw new MalformedHistoryException(complaint);
        }
        if (type == null) {
            throw new MalformedHistoryException(
                    "the operation has no type; add \"type\" with one of invoke, ok, fail, info");
        }
        if (independentTuples && !has(5)) {
            split(place);
        }
        String name = f == null && transaction(value) ? TRANSACTION : f;
        if (name == null) {
            throw new MalformedHistoryException(
                    "the operation has no f; add \"f\" with the operation name, such as \"read\"");
        }
        // Maelstrom flags final reads with a field; our checkers expect the flag as the read's value.
        boolean marked = last && value == null && type == Operation.Type.INVOKE && name.equals("read");
        return new Operation(place, time, process, type, name, key, marked ? FINAL : value, error, node, errorKind);
    }

    /**
     * Splits a {@code jepsen.independent} tuple into key and value. Also accepts {@code [key, old, new]}, which some
     * tools use for a compare-and-set.
     */
    private void split(long place) {
        if (value instanceof List<?> tuple && !tuple.isEmpty() && tuple.get(0) != null && !transaction(value)) {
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
            throw new MalformedHistoryException("operation " + place + " (" + f + ") has the value " + shown(value)
                    + ", which is not a [key value] pair; omit --independent if the values hold no keys");
        }
    }

    /** Detects a transaction from its list of {@code [f, key, value]}, because Elle's own histories omit {@code f}. */
    static boolean transaction(@Nullable Object value) {
        return value instanceof List<?> steps
                && !steps.isEmpty()
                && steps.stream()
                        .allMatch(step ->
                                step instanceof List<?> list && list.size() == 3 && list.get(0) instanceof String);
    }

    private boolean has(int field) {
        return (seen & (1 << field)) != 0;
    }

    private void once(int field, String name) {
        if (has(field)) {
            complain("duplicate field " + name + " in the operation; remove one of them");
        }
        seen |= 1 << field;
    }

    private void complain(@Nullable String what) {
        if (complaint == null) {
            complaint = what;
        }
    }

    private Operation.@Nullable Type type(@Nullable Object given) {
        return switch (given instanceof String word ? word : "") {
            case "invoke" -> Operation.Type.INVOKE;
            case "ok" -> Operation.Type.OK;
            case "fail" -> Operation.Type.FAIL;
            case "info" -> Operation.Type.INFO;
            default -> {
                complain("type (" + shown(given) + ") must be one of invoke, ok, fail, info");
                yield null;
            }
        };
    }

    private @Nullable String f(@Nullable Object given) {
        if (given == null || (given instanceof String name && !name.isEmpty())) {
            return (String) given;
        }
        complain("f (" + shown(given) + ") must be a name, such as \"read\"");
        return null;
    }
}
