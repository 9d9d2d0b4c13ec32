package io.schism.checkers.history;

import static io.schism.checkers.history.MalformedHistoryException.abbreviate;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.schism.checkers.history.HistoryReader.OperationSource;
import io.schism.checkers.spi.Records;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads JSON rows that hold both the call and the return of an operation, like Porcupine's {@code Operation}:
 * {@code {"ClientId", "Input": {"Op", "Key", "Value"}, "Call", "Output": {"Value"}, "Return"}}. Field names are matched
 * ignoring case and underscores, and the input fields may also appear directly in the row.
 *
 * <p>As in Porcupine, intervals are closed and the order of rows is irrelevant. Porcupine leaves the meaning of inputs
 * and outputs to the user's model, so an input that this class cannot interpret makes the verdict unknown.
 */
final class RowSource implements OperationSource {
    private static final List<String> CALL =
            List.of("call", "calltime", "callns", "start", "starttime", "startns", "invoke", "invoketime", "begin");
    private static final List<String> RETURN = List.of(
            "return", "returntime", "returnns", "ret", "end", "endtime", "endns", "complete", "completetime", "finish");
    private static final List<String> CLIENT = List.of("clientid", "client", "process", "thread", "worker");
    private static final List<String> NAME = List.of("op", "f", "operation", "optype", "kind", "type", "method");
    private static final List<String> VALUE = List.of("value", "val", "newvalue", "new", "to");
    private static final List<String> EXPECTED = List.of("oldvalue", "old", "expected", "from");
    private static final List<String> OUTCOME = List.of("error", "err", "status", "outcome");
    private static final Set<String> SUCCESS = Set.of("", "ok", "success");
    private static final Set<String> ABSENT = Set.of("errnokey", "notfound");
    private static final Set<String> READS = Set.of("get", "read");

    /** The operation codes of the key-value model in Porcupine's tests and in MIT 6.5840. */
    private static final Map<String, String> CODES = Map.of("0", "get", "1", "put", "2", "append");

    private static final String RENAME_HINT = "name the codes with --rename, such as 0=put,1=get";

    private final Map<String, String> renames;
    private final Processes processes;
    private final List<Operation> events = new ArrayList<>();
    private final Timestamps timestamps = new Timestamps();
    private final Iterator<Operation> sorted;
    private final boolean fromEvents;
    private boolean assumedCodes;
    private @Nullable String ambiguity;
    private @Nullable Object zero;

    RowSource(String name, InputStream in, HistoryOptions options, Processes processes) throws IOException {
        this.renames = options.renames();
        this.processes = processes;
        PorcupineEvents joined = new PorcupineEvents();
        OperationJson.readValues(in, name, value -> {
            List<?> rows = value instanceof List<?> list ? list : Arrays.asList(value);
            for (Object each : rows) {
                Map<String, @Nullable Object> row = fields(each);
                if (PorcupineEvents.isEvent(row.keySet())) {
                    joined.add(row);
                } else {
                    add(row);
                }
            }
        });
        fromEvents = !joined.rows().isEmpty();
        if (fromEvents && !events.isEmpty()) {
            markAmbiguous("the file mixes Porcupine's events and rows, whose order is unknown; use one of the formats");
        }
        try {
            joined.rows().forEach(row -> add(fields(Records.toJson(row))));
        } catch (IllegalArgumentException e) {
            throw new MalformedHistoryException(
                    name + ": a call among Porcupine's events has no Value.Op; a call needs Value {Op, Key, Value}");
        }
        timestamps.scale(events);
        useZeroValue();
        sorted = inTimeOrder().iterator();
    }

    /** Returns whether the first object in the head of a JSON file is a row or one of {@link PorcupineEvents}. */
    static boolean matchesHead(String head) throws IOException {
        Set<String> names = new HashSet<>();
        try (JsonParser parser = JsonSource.JSON.createParser(head.getBytes(StandardCharsets.ISO_8859_1))) {
            if (parser.nextToken() == JsonToken.START_ARRAY) {
                parser.nextToken();
            }
            for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
                names.add(normalized(field));
                parser.nextToken();
                if (field.equals("type")
                        && (parser.getText().equals("invoke")
                                || parser.getText().equals("info"))) {
                    return false;
                }
                parser.skipChildren();
            }
        } catch (JsonProcessingException truncated) {
            // The given start of the file may end inside the first object. Decide from the fields read so far.
        }
        if (PorcupineEvents.isEvent(names)) {
            return true;
        }
        return CALL.stream().anyMatch(names::contains)
                && (names.contains("input") || RETURN.stream().anyMatch(names::contains));
    }

    private static String normalized(String name) {
        return name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "");
    }

    private static Map<String, @Nullable Object> fields(@Nullable Object value) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((name, field) -> fields.put(normalized(String.valueOf(name)), field));
        }
        return fields;
    }

    /** Removes the first of these fields that is present and returns its value. */
    private static @Nullable Object take(Map<String, @Nullable Object> fields, List<String> names) {
        return names.stream()
                .filter(fields::containsKey)
                .findFirst()
                .map(fields::remove)
                .orElse(null);
    }

    private void add(Map<String, @Nullable Object> row) {
        int number = events.size() / 2 + 1;
        Map<String, @Nullable Object> input = row.get("input") instanceof Map<?, ?> nested ? fields(nested) : row;
        Object callTime = take(row, CALL);
        Object returnTime = take(row, RETURN);
        Object code = Optional.ofNullable(take(input, NAME)).orElseGet(() -> take(row, NAME));
        long call = Timestamps.integerPart(callTime);
        long end = Timestamps.integerPart(returnTime);
        if (call < 0 || code == null) {
            throw new IllegalArgumentException("row " + number + " has no " + (call < 0 ? "Call time" : "Input.Op")
                    + "; a row needs Call, Return, Input {Op, Key, Value} and Output {Value}");
        }
        if (end > 0 && end < call) {
            throw new IllegalArgumentException(
                    "row " + number + " returns (" + end + ") before its call (" + call + ")");
        }
        Object client = take(row, CLIENT);
        int process = client == null ? 0 : processes.named(client);
        Object key = Optional.ofNullable(input.remove("key")).orElseGet(() -> row.get("key"));
        Object argument = input == row && row.containsKey("input") ? row.get("input") : take(input, VALUE);
        String f = name(code);
        Object expected = take(input, EXPECTED);
        if (f.equals("cas") && !(argument instanceof List<?>)) {
            argument = Arrays.asList(expected, argument);
        }
        Object output = row.containsKey("output") ? row.get("output") : row.getOrDefault("result", argument);
        row.putAll(fields(output));
        Response response = Response.of(row);
        Object result = output instanceof Map<?, ?> ? take(fields(output), VALUE) : output;
        if (input != row) {
            checkInput(number, code, f, argument, result);
            input.forEach((field, value) -> checkUnknownField(number, field, value));
        }
        boolean pending = end < call || end == Long.MAX_VALUE;
        Operation.Type type = pending ? Operation.Type.INFO : response.outcome(f, output);
        boolean read = READS.contains(f);
        if (read && response.absent()) {
            result = null;
        } else if (read && type == Operation.Type.OK && output instanceof Map<?, ?> map && !map.isEmpty()) {
            Set<String> names = fields(map).keySet();
            names.removeAll(OUTCOME);
            names.removeAll(List.of("ok", "success", "unknown"));
            if (!names.isEmpty() && VALUE.stream().noneMatch(names::contains)) {
                markAmbiguous(
                        "row " + number + ": Output " + abbreviate(map) + " has no field Value; rename the field");
            }
        }
        boolean echoesArgument =
                Set.of("put", "write", "append", "cas", "add", "enqueue").contains(f);
        timestamps.keepFraction(events.size(), callTime);
        events.add(new Operation(0, call, process, Operation.Type.INVOKE, f, key, read ? null : argument, null));
        timestamps.keepFraction(events.size(), pending ? callTime : returnTime);
        events.add(new Operation(
                0, pending ? call : end, process, type, f, key, echoesArgument ? argument : result, null));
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

    /**
     * Marks the history as ambiguous if a row's argument and result do not fit the operation that its numeric code was
     * assumed to mean.
     */
    private void checkInput(int number, Object code, String f, @Nullable Object argument, @Nullable Object result) {
        if (code instanceof Long && !renames.containsKey(code.toString()) && CODES.containsKey(code.toString())) {
            // The result of an append is not checked, because clients in MIT 6.5840 record the previous value there.
            boolean valuesMatch =
                    f.equals("get") ? isZero(argument) : !isZero(argument) || (isZero(result) && f.equals("put"));
            if (!valuesMatch) {
                markAmbiguous("row " + number + ": Op " + code + " was assumed to be " + f
                        + ", which does not match its values; " + RENAME_HINT);
            }
        }
    }

    private void checkUnknownField(int number, String field, @Nullable Object value) {
        if (!isZero(value) && !field.endsWith("id") && !field.startsWith("seq")) {
            markAmbiguous("row " + number + ": the meaning of the Input field " + abbreviate(field)
                    + " is not known; remove it if it does not affect the result");
        }
    }

    private static boolean isZero(@Nullable Object value) {
        return value == null || value.equals("") || value.equals(0L) || value.equals(false);
    }

    /**
     * What the fields of a row and of its output say about the outcome.
     *
     * @param status the normalized error or status; empty if there is none
     * @param absent whether the key did not exist
     * @param reportedFailure whether {@code ok} or {@code success} is false
     */
    private record Response(
            String status, boolean failed, boolean unknown, boolean absent, boolean reportedFailure, boolean hasValue) {
        static Response of(Map<String, @Nullable Object> fields) {
            String status = OUTCOME.stream()
                    .map(fields::get)
                    .filter(value -> !isZero(value))
                    .findFirst()
                    .map(value -> normalized(String.valueOf(value)).replace(" ", ""))
                    .orElse("");
            boolean flagged = Stream.of("unknown", "timeout", "timedout", "indeterminate", "pending")
                    .anyMatch(flag -> Boolean.TRUE.equals(fields.get(flag)));
            Predicate<String> isFalse = flag -> Boolean.FALSE.equals(fields.get(flag));
            return new Response(
                    status,
                    status.equals("fail") || "fail".equals(fields.get("type")),
                    flagged || "info".equals(fields.get("type")),
                    ABSENT.contains(status) || isFalse.test("exists") || isFalse.test("found"),
                    isFalse.test("ok") || isFalse.test("success"),
                    !isZero(fields.get("value")));
        }

        /** Returns the outcome. An error is indeterminate, because the operation may have taken effect. */
        Operation.Type outcome(String f, @Nullable Object output) {
            if (failed) {
                return Operation.Type.FAIL;
            }
            if (unknown || !(SUCCESS.contains(status) || (READS.contains(f) && ABSENT.contains(status)))) {
                return Operation.Type.INFO;
            }
            if (f.equals("cas")) {
                return reportedFailure || Boolean.FALSE.equals(output) ? Operation.Type.FAIL : Operation.Type.OK;
            }
            // Go serializes an unused "ok" or "success" field as false, so a read that returned a value is ok anyway.
            return reportedFailure && !(READS.contains(f) && hasValue) ? Operation.Type.INFO : Operation.Type.OK;
        }
    }

    private void markAmbiguous(String reason) {
        if (ambiguity == null) {
            ambiguity = reason;
        }
    }

    /**
     * Represents a missing key by Go's zero value if any read returned that value, because Go has no null string or
     * integer. Null reads then return the zero value, and deletes become puts of it.
     */
    private void useZeroValue() {
        zero = events.stream()
                .filter(event -> READS.contains(event.f()) && event.type() == Operation.Type.OK)
                .map(Operation::value)
                .filter(value -> value != null && isZero(value))
                .findFirst()
                .orElse(null);
        if (zero == null) {
            return;
        }
        events.replaceAll(event -> {
            boolean missing = READS.contains(event.f()) && event.type() == Operation.Type.OK && event.value() == null;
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
    public Optional<String> dropped() {
        return Optional.empty();
    }

    @Override
    public void describe(Assumptions assumptions) {
        assumptions.note((fromEvents
                        ? "Read as Porcupine's events, in the order of the file"
                        : "Read as Porcupine's rows: calls and returns were sorted and numbered by time")
                + (assumedCodes ? "; assumed that Op 0 is get, 1 is put and 2 is append (see --rename)" : ""));
        if (zero != null) {
            assumptions.initial(zero);
        }
        if (ambiguity != null) {
            assumptions.markAmbiguous(ambiguity);
        }
    }
}
