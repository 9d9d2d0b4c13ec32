package io.schism.checkers.history;

import io.schism.checkers.history.HistoryReader.OperationSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.JsonToken;
import shaded.schism.tools.jackson.core.ObjectReadContext;

/**
 * Reads JSON rows that hold both the call and the return of an operation, like Porcupine's {@code Operation}:
 * {@code {"ClientId", "Input": {"Op", "Key", "Value"}, "Call", "Output": {"Value"}, "Return"}}. Field names are matched
 * ignoring case and underscores, and the input fields may also appear directly in the row.
 *
 * <p>As in Porcupine, intervals are closed and the order of rows is irrelevant. Porcupine leaves the meaning of inputs
 * and outputs to the user's model, so whatever {@link Row} cannot interpret is reported as {@link Unmodeled}.
 */
final class RowSource implements OperationSource {
    /** The operation codes of the key-value model in Porcupine's tests and in MIT 6.5840. */
    private static final Map<String, String> CODES = Map.of("0", "get", "1", "put", "2", "append");

    private static final String RENAME_HINT = "name the codes with --rename, such as 0=put,1=get";

    private final Map<String, String> renames;
    private final Processes processes;
    private final List<Operation> events = new ArrayList<>();
    private final Timestamps timestamps = new Timestamps();
    private final Iterator<Operation> sorted;
    private final boolean fromEvents;
    private final boolean versioned;
    private final Map<String, Unmodeled> unmodeled = new LinkedHashMap<>();
    private boolean assumedCodes;
    private boolean assumedZero;
    private @Nullable String ambiguity;
    private @Nullable Object zero;

    RowSource(String name, InputStream in, HistoryOptions options, Processes processes) throws IOException {
        this.renames = options.renames();
        this.processes = processes;
        PorcupineEvents joined = new PorcupineEvents();
        Map<String, String> spellings = new HashMap<>();
        List<Row> rows = new ArrayList<>();
        Consumer<Unmodeled> report = content -> unmodeled.putIfAbsent(content.name(), content);
        OperationJson.readValues(in, name, value -> {
            List<?> objects = value instanceof List<?> list ? list : Arrays.asList(value);
            for (Object each : objects) {
                RowFields fields = new RowFields(each, spellings);
                if (PorcupineEvents.isEvent(fields.remaining().keySet())) {
                    joined.add(fields.remaining());
                } else {
                    rows.add(new Row(rows.size() + 1, fields, report));
                }
            }
        });
        fromEvents = !joined.rows().isEmpty();
        if (fromEvents && !rows.isEmpty()) {
            markAmbiguous("the file mixes Porcupine's events and rows, whose order is unknown; use one of the formats");
        }
        try {
            joined.rows().forEach(row -> rows.add(new Row(rows.size() + 1, new RowFields(row, spellings), report)));
        } catch (IllegalArgumentException e) {
            throw new MalformedHistoryException(
                    name + ": a call among Porcupine's events has no Value.Op; a call needs Value {Op, Key, Value}");
        }
        Set<String> names = new HashSet<>();
        rows.forEach(row -> names.add(name(row.code)));
        versioned = Set.of("get", "put").containsAll(names) && rows.stream().anyMatch(Row::versioned);
        Row.Habits habits = Row.Habits.of(rows, row -> name(row.code));
        rows.forEach(row -> add(row, habits));
        timestamps.scale(events);
        useZeroValue();
        sorted = inTimeOrder().iterator();
    }

    /** Returns whether the first object in the head of a JSON file is a row or one of {@link PorcupineEvents}. */
    static boolean matchesHead(String head) {
        if (PlainLineScanner.startsWithInvocation(head)) {
            return false; // Starting Jackson takes longer than checking a short history.
        }
        Set<String> names = new HashSet<>();
        try (JsonParser parser =
                JsonSource.JSON.createParser(ObjectReadContext.empty(), head.getBytes(StandardCharsets.ISO_8859_1))) {
            if (parser.nextToken() == JsonToken.START_ARRAY) {
                parser.nextToken();
            }
            for (String field = parser.nextName(); field != null; field = parser.nextName()) {
                names.add(FieldNames.normalized(field));
                parser.nextToken();
                if (field.equals("type")
                        && (parser.getString().equals("invoke")
                                || parser.getString().equals("info"))) {
                    return false;
                }
                parser.skipChildren();
            }
        } catch (JacksonException truncated) {
            // The given start of the file may end inside the first object. Decide from the fields read so far.
        }
        if (PorcupineEvents.isEvent(names)) {
            return true;
        }
        return Row.CALL.stream().anyMatch(names::contains)
                && (names.contains("input") || Row.RETURN.stream().anyMatch(names::contains));
    }

    private void add(Row row, Row.Habits habits) {
        String f = name(row.code);
        String code = row.code.toString();
        if (CODES.containsKey(code) && !renames.containsKey(code) && !row.fits(f)) {
            markAmbiguous("row " + row.number + ": Op " + code + " was assumed to be " + f
                    + ", which does not match its values; " + RENAME_HINT);
        }
        row.requireReturnTime(f);
        Row.Call call = versioned ? row.versionedCall(f, habits) : row.call(f, habits);
        assumedZero |= row.assumedZero();
        row.reportRemainingFields();
        int process = row.client == null ? 0 : processes.named(row.client);
        Object end = row.pending() ? row.callTime : row.returnTime;
        timestamps.keepFraction(events.size(), row.callTime);
        Operation invocation = new Operation(
                0,
                Timestamps.integerPart(row.callTime),
                process,
                Operation.Type.INVOKE,
                call.f(),
                row.key,
                call.argument(),
                null);
        events.add(row.assumedArgument() ? invocation.withAssumedValue() : invocation);
        timestamps.keepFraction(events.size(), end);
        Operation completion = new Operation(
                0,
                Timestamps.integerPart(end),
                process,
                call.outcome(),
                call.f(),
                row.key,
                call.result(),
                null,
                null,
                call.errorKind());
        events.add(row.assumedResult() ? completion.withAssumedValue() : completion);
    }

    private String name(Object code) {
        String rawValue = String.valueOf(code);
        if (renames.containsKey(rawValue)) {
            return renames.get(rawValue);
        }
        if (CODES.containsKey(rawValue)) {
            assumedCodes = true;
            return CODES.get(rawValue);
        }
        String lower = rawValue.toLowerCase(Locale.ROOT);
        return renames.getOrDefault(lower, lower);
    }

    private void markAmbiguous(String reason) {
        if (ambiguity == null) {
            ambiguity = reason;
        }
    }

    /**
     * Represents a missing key by Go's zero value if any read returned that value, because Go has no null string or
     * integer. Null reads and writes then have the zero value, and deletes become puts of it.
     */
    private void useZeroValue() {
        zero = events.stream()
                .filter(event -> Row.READS.contains(event.f()) && event.type() == Operation.Type.OK)
                .map(Operation::value)
                .filter(value -> value != null && RowFields.isZero(value))
                .findFirst()
                .orElse(null);
        if (zero == null) {
            return;
        }
        events.replaceAll(event -> {
            boolean missing = event.value() == null
                    && (Row.WRITES.contains(event.f())
                            || (Row.READS.contains(event.f()) && event.type() == Operation.Type.OK));
            boolean delete = event.f().equals("delete");
            return missing || delete ? event.withCall(delete ? "put" : event.f(), zero) : event;
        });
    }

    /**
     * Sorts the invocations and completions by time. An operation that is invoked while its client's previous operation
     * is pending, or at the instant it completes, gets a new process number.
     */
    private List<Operation> inTimeOrder() {
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            order.add(i);
        }
        order.sort(Comparator.<Integer>comparingLong(i -> events.get(i).time()).thenComparingInt(i -> i % 2));
        int nextProcess =
                Math.max(0, events.stream().mapToInt(Operation::process).max().orElse(0)) + 1;
        int[] processOfRow = new int[events.size() / 2];
        Set<Integer> busy = new HashSet<>();
        List<Operation> all = new ArrayList<>(events.size());
        for (int i : order) {
            Operation event = events.get(i);
            if (event.type() == Operation.Type.INVOKE) {
                processOfRow[i / 2] = busy.add(event.process()) ? event.process() : nextProcess++;
            } else if (event.type() != Operation.Type.INFO) {
                busy.remove(processOfRow[i / 2]);
            }
            all.add(event.withProcess(processOfRow[i / 2]).withIndex(all.size()));
        }
        return all;
    }

    @Override
    public @Nullable Operation next() {
        return sorted.hasNext() ? sorted.next() : null;
    }

    @Override
    public void describe(Assumptions assumptions) {
        assumptions.note((fromEvents
                        ? "Read as Porcupine's events, in the order of the file"
                        : "Read as Porcupine's rows: calls and returns were sorted and numbered by time")
                + (assumedCodes ? "; assumed that Op 0 is get, 1 is put and 2 is append (see --rename)" : ""));
        if (versioned) {
            assumptions.note("Assumed the model of MIT 6.5840: a put succeeds only at the current Version of its key");
        }
        if (assumedZero) {
            assumptions.note("Assumed that an absent field is zero, because the file spells out no zero value");
        }
        unmodeled.values().forEach(assumptions::unmodeled);
        if (zero != null) {
            assumptions.initial(zero);
        }
        if (ambiguity != null) {
            assumptions.markAmbiguous(ambiguity);
        }
    }
}
