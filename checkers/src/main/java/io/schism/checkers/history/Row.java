package io.schism.checkers.history;

import static io.schism.checkers.history.MalformedHistoryException.abbreviate;
import static io.schism.checkers.history.RowFields.isZero;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Interprets one row of a {@link RowSource}, and reports what it cannot interpret. Single use; not thread-safe. */
final class Row {
    static final List<String> CALL =
            List.of("call", "calltime", "callns", "start", "starttime", "startns", "invoke", "invoketime", "begin");
    static final List<String> RETURN = List.of(
            "return", "returntime", "returnns", "ret", "end", "endtime", "endns", "complete", "completetime", "finish");
    static final Set<String> READS = Set.of("get", "read");
    static final Set<String> WRITES = Set.of("put", "write", "append");

    private static final List<String> CLIENT = List.of("clientid", "client", "process", "thread", "worker");
    private static final List<String> NAME = List.of("op", "f", "operation", "optype", "kind", "type", "method");
    private static final List<String> VALUE = List.of("value", "val", "newvalue", "new", "to");
    private static final List<String> NEW_VALUE = List.of("newvalue", "new", "to", "value", "val");
    private static final List<String> EXPECTED = List.of("oldvalue", "old", "expected", "from");
    private static final List<String> KEY = List.of("key");
    private static final List<String> VERSION = List.of("version");
    private static final List<String> OUTPUT = List.of("output", "result");
    private static final List<String> OUTCOME = List.of("error", "err", "status", "outcome");
    private static final List<String> PRESENT = List.of("exists", "found");
    private static final List<String> SUCCEEDED = List.of("ok", "success");
    private static final Set<String> UPDATES = Set.of("put", "write", "append", "cas", "add", "enqueue", "delete");
    private static final Set<String> SUCCESS = Set.of("", "ok", "success");
    private static final Set<String> ABSENT =
            Set.of("errnokey", "notfound", "errnotfound", "keynotfound", "errkeynotfound");

    /** Errors that say nothing about the outcome or the data. */
    private static final Pattern INDETERMINATE = Pattern.compile(
            "timeout|timedout|deadline|unavailable|connection|brokenpipe|eof$|cancel|^(err)?(maybe|unknown|indeterminate|info|pending)$");

    /** The results of a conditional write in {@code versioned-register}, by the status in MIT 6.5840. */
    private static final Map<String, String> VERSIONED_RESULTS =
            Map.of("ok", "applied", "errversion", "rejected", "errnokey", "absent", "errmaybe", "maybe");

    final int number;
    final @Nullable Object callTime;
    final @Nullable Object returnTime;
    final @Nullable Object client;
    final @Nullable Object key;

    /** The name or number of the operation. */
    final Object code;

    private final RowFields row;
    private final RowFields input;
    private final RowFields output;
    private final boolean nested;
    private final boolean hasKey;
    private final boolean hasStatus;
    private final boolean hasOutput;
    private final boolean nullOutput;
    private final @Nullable Object plainOutput;
    private final Consumer<Unmodeled> unmodeled;

    /** The error or status as the file spells it; empty if there is none. */
    private final String error;

    private final String status;
    private boolean assumedZero;
    private boolean assumedArgument;
    private boolean assumedResult;

    /** What a row requested, and how it ended. */
    record Call(
            String f,
            @Nullable Object argument,
            Operation.Type outcome,
            @Nullable Object result,
            @Nullable ErrorKind errorKind) {}

    /**
     * What the rows of a file show about its writer. Go's {@code omitempty} leaves out a zero, so an absent field is
     * zero, unless other rows spell out their zeros.
     *
     * @param hasCas whether any row is a compare-and-set, which explains why the other rows have its fields
     * @param casFlags the values of the field that says whether a compare-and-set succeeded
     * @param spellsZeros whether any row has a zero value or version, so that the writer omits no field for being zero
     * @param hasKeys whether any row has a key
     * @param readsValues whether any read has a value; if none has, the writer may not record them at all
     */
    record Habits(boolean hasCas, boolean spellsZeros, boolean hasKeys, boolean readsValues, Set<Boolean> casFlags) {
        /** Inspects rows that have not been interpreted yet. */
        static Habits of(List<Row> rows, Function<Row, String> name) {
            List<Row> cas =
                    rows.stream().filter(row -> name.apply(row).equals("cas")).toList();
            return new Habits(
                    !cas.isEmpty(),
                    rows.stream().anyMatch(Row::spellsZero),
                    rows.stream().anyMatch(row -> row.key != null),
                    rows.stream().anyMatch(row -> READS.contains(name.apply(row)) && !row.omitsValue()),
                    cas.stream().flatMap(Row::successFlags).collect(Collectors.toSet()));
        }
    }

    /**
     * Reads the fields that every row has.
     *
     * @throws IllegalArgumentException if the row is malformed
     */
    Row(int number, RowFields row, Consumer<Unmodeled> unmodeled) {
        this.number = number;
        this.row = row;
        this.unmodeled = unmodeled;
        nested = row.peek("input") instanceof Map<?, ?>;
        input = nested ? row.nested(row.take("input")) : row;
        hasOutput = row.has(OUTPUT);
        Object returned = row.take(OUTPUT);
        nullOutput = hasOutput && returned == null;
        output = row.nested(returned);
        plainOutput = returned instanceof Map<?, ?> ? null : returned;
        callTime = row.take(CALL);
        returnTime = row.take(RETURN);
        client = row.take(CLIENT);
        hasKey = input.has(KEY) || row.has(KEY);
        hasStatus = output.has(OUTCOME) || row.has(OUTCOME);
        key = (input.peek("key") != null ? input : row).take("key");
        Object name = (input.has(NAME) ? input : row).take(NAME);
        long call = Timestamps.integerPart(callTime);
        long end = Timestamps.integerPart(returnTime);
        if (number == 1 && name == null && !nested && !row.has(List.of("input"))) {
            // Other tools, too, record when something started and ended.
            throw new IllegalArgumentException("this object has times, but is no operation" + Format.READABLE);
        }
        if (call < 0 || name == null) {
            throw new IllegalArgumentException("row " + number + " has no " + (call < 0 ? "Call time" : "Input.Op")
                    + "; a row needs Call, Return, Input {Op, Key, Value} and Output {Value}"
                    + Format.hintAt(number - 1));
        }
        if (end > 0 && end < call) {
            throw new IllegalArgumentException(
                    "row " + number + " returns (" + end + ") before its call (" + call + ")");
        }
        code = name;
        error = takeError(row, output);
        status = statusOf(error);
    }

    /** Takes the fields that state the outcome. A definite failure outranks an error, and an error outranks success. */
    private static String takeError(RowFields row, RowFields output) {
        String error = "";
        for (RowFields fields : List.of(output, row)) {
            List<String> names = new ArrayList<>(OUTCOME);
            if (fields.peek("type") instanceof String type
                    && Set.of("ok", "fail", "info").contains(type)) {
                names.add("type");
            }
            for (String name : names) {
                Object value = fields.take(name);
                if (!isZero(value)
                        && (SUCCESS.contains(statusOf(error)) || "fail".equals(value) || "info".equals(value))) {
                    error = String.valueOf(value);
                }
            }
        }
        return error;
    }

    private static String statusOf(String error) {
        return FieldNames.normalized(error).replace(" ", "");
    }

    /** Returns whether the call never returned. */
    boolean pending() {
        long end = Timestamps.integerPart(returnTime);
        return end < Timestamps.integerPart(callTime) || end == Long.MAX_VALUE;
    }

    /** Returns whether the row has the version and the status of the key-value model of MIT 6.5840. */
    boolean versioned() {
        return nested && input.peek("version") instanceof Long && VERSIONED_RESULTS.containsKey(status);
    }

    /** Returns whether the argument and the result fit this operation. Call before the row is interpreted. */
    boolean fits(String f) {
        boolean argument = VALUE.stream().anyMatch(name -> !isZero(input.peek(name)));
        boolean result = !isZero(plainOutput) || VALUE.stream().anyMatch(name -> !isZero(output.peek(name)));
        return !nested || (f.equals("get") ? !argument : argument || (!result && f.equals("put")));
    }

    private boolean spellsZero() {
        return Stream.of(input, output).anyMatch(fields -> fields.hasZero(VALUE) || fields.hasZero(VERSION));
    }

    /** Returns whether an absent field was read as zero. Call after the row is interpreted. */
    boolean assumedZero() {
        return assumedZero || assumedResult;
    }

    /** Returns whether the row lacks a value that it wrote or expected. Call after the row is interpreted. */
    boolean assumedArgument() {
        return assumedArgument;
    }

    /** Returns whether an absent result was read as zero. Call after the row is interpreted. */
    boolean assumedResult() {
        return assumedResult;
    }

    /** Reports a read that has a result but no return time, and would otherwise pass as pending. */
    void requireReturnTime(String f) {
        if (returnTime == null
                && READS.contains(f)
                && (!isZero(plainOutput)
                        || VALUE.stream()
                                .anyMatch(name -> !isZero(resultFields().peek(name))))) {
            unmodeled.accept(AbsentResults.absent("return", f, location()));
        }
    }

    /** Reports a field that the request lacks, unless the file omits its zeros. */
    private void require(String f, String field, boolean present, Habits habits) {
        assumedZero |= !present && !habits.spellsZeros();
        // Every first put omits its version 0.
        assumedArgument |= !present && (field.equals("value") || field.equals("expected"));
        if (!present && habits.spellsZeros()) {
            unmodeled.accept(
                    new Unmodeled(f + "." + field, "the " + f + " (" + location() + ") has no " + field, true));
        }
    }

    private RowFields resultFields() {
        return hasOutput ? output : row;
    }

    private Stream<Boolean> successFlags() {
        return Stream.of(output, row)
                .flatMap(fields -> SUCCEEDED.stream().map(fields::peek))
                .filter(Boolean.class::isInstance)
                .map(Boolean.class::cast);
    }

    private boolean isUndecidedCas(String f) {
        return f.equals("cas")
                && error.isEmpty()
                && plainOutput == null
                && successFlags().findAny().isEmpty();
    }

    private boolean omitsValue() {
        return plainOutput == null && !nullOutput && !resultFields().has(VALUE);
    }

    /** Returns whether the row does not say what a read or a compare-and-set returned. */
    private boolean lacksResult(String f, Habits habits) {
        if (READS.contains(f)) {
            return (nested && !hasOutput) || ((habits.spellsZeros() || !habits.readsValues()) && omitsValue());
        }
        return isUndecidedCas(f) && (habits.casFlags().contains(false) || (nested && !hasOutput));
    }

    /** Interprets the row as the operation of this name. */
    Call call(String f, Habits habits) {
        boolean cas = f.equals("cas");
        boolean lacksResult = lacksResult(f, habits);
        boolean omitsResult = READS.contains(f)
                ? omitsValue()
                : isUndecidedCas(f) && !habits.casFlags().isEmpty();
        boolean omitsFalse = isUndecidedCas(f) && habits.casFlags().contains(true);
        boolean plainInput = row.has(List.of("input"));
        require(f, "key", hasKey || !habits.hasKeys(), habits);
        require(f, "value", !(cas || WRITES.contains(f)) || plainInput || input.has(VALUE), habits);
        Object argument = plainInput ? row.take("input") : input.take(cas ? NEW_VALUE : VALUE);
        if (cas && !(argument instanceof List<?>)) {
            require(f, "expected", input.has(EXPECTED), habits);
            argument = Arrays.asList(input.take(EXPECTED), argument);
        }
        input.dropZeros(VALUE);
        if (habits.hasCas()) {
            input.dropZeros(EXPECTED);
        }
        Object result = !hasOutput ? argument : plainOutput != null ? plainOutput : output.take(VALUE);
        boolean read = READS.contains(f);
        if ((read || f.equals("delete")) && !isZero(argument) && (nested || !Objects.equals(argument, result))) {
            unmodeled.accept(Unmodeled.part(f, "argument", argument, location()));
        }
        boolean absent = read && (takeFlag(PRESENT, false) || ABSENT.contains(status));
        if (!f.equals("delete")) {
            output.dropZeros(PRESENT);
            row.dropZeros(PRESENT);
        }
        boolean refused =
                takeFlag(SUCCEEDED, false) || omitsFalse || (UPDATES.contains(f) && Boolean.FALSE.equals(plainOutput));
        Operation.Type outcome = outcome(SUCCESS.contains(status) || (read && ABSENT.contains(status)));
        if (outcome == Operation.Type.OK && lacksResult && !absent) {
            unmodeled.accept(AbsentResults.absent("result", f, location()));
            outcome = Operation.Type.INFO;
        }
        assumedResult = outcome == Operation.Type.OK && omitsResult && !absent;
        if (outcome == Operation.Type.OK
                && hasOutput
                && UPDATES.contains(f)
                && !isAcknowledgment(f, argument, result)) {
            unmodeled.accept(Unmodeled.part(f, "result", result, location()));
        }
        if (outcome == Operation.Type.OK && refused && cas) {
            return new Call(f, argument, Operation.Type.FAIL, argument, ErrorKind.PRECONDITION_FAILED);
        }
        // Go writes an unused "ok" field as false, so a read that says what it found has succeeded anyway.
        if (outcome == Operation.Type.OK && refused && !(read && (absent || !isZero(result)))) {
            unmodeled.accept(Unmodeled.error("ok=false of " + f, location()));
            outcome = Operation.Type.INFO;
        }
        if (read || f.equals("delete")) {
            return new Call(f, null, outcome, read && !absent ? result : null, null);
        }
        return new Call(f, argument, outcome, UPDATES.contains(f) ? argument : result, null);
    }

    private static boolean isAcknowledgment(String f, @Nullable Object argument, @Nullable Object result) {
        return isZero(result)
                || (Objects.equals(argument, result) && !f.equals("append"))
                || SUCCESS.contains(statusOf(String.valueOf(result)))
                || (Boolean.TRUE.equals(result) && !f.equals("delete"));
    }

    /** Interprets a get or a put of MIT 6.5840 as an operation of {@code versioned-register}. */
    Call versionedCall(String f, Habits habits) {
        require(f, "key", hasKey || !habits.hasKeys(), habits);
        boolean complete = READS.contains(f)
                ? ABSENT.contains(status) || ((plainOutput != null || output.has(VALUE)) && output.has(VERSION))
                : hasStatus;
        boolean recorded =
                complete || (hasOutput && !habits.spellsZeros() && (habits.readsValues() || !READS.contains(f)));
        Call call;
        if (READS.contains(f)) {
            Object value = plainOutput != null ? plainOutput : output.take(VALUE);
            Object version = output.take("version");
            boolean absent = isZero(value) && (ABSENT.contains(status) ? isZero(version) : Objects.equals(version, 0L));
            if (ABSENT.contains(status) && !absent) {
                unmodeled.accept(Unmodeled.error(status + " beside a result of " + f, location()));
            }
            call = new Call(
                    "read",
                    Arrays.asList(null, null),
                    outcome(SUCCESS.contains(status) || ABSENT.contains(status)),
                    absent ? Arrays.asList(0L, null) : Arrays.asList(version, value),
                    null);
        } else {
            require(f, "value", input.has(VALUE), habits);
            require(f, "version", input.has(VERSION), habits);
            Object version = Objects.requireNonNullElse(input.take("version"), 0L);
            String result = VERSIONED_RESULTS.get(SUCCESS.contains(status) ? "ok" : status);
            if (SUCCESS.contains(status)
                    && version instanceof Long before
                    && Objects.equals(output.peek("version"), before + 1)) {
                output.take("version");
            }
            call = new Call(
                    "write-at-version",
                    Arrays.asList(version, input.take(VALUE)),
                    outcome(result != null),
                    result,
                    null);
            if (plainOutput != null) {
                unmodeled.accept(Unmodeled.part(f, "result", plainOutput, location()));
            }
        }
        input.dropZeros(List.of("value", "version"));
        output.dropZeros(List.of("value", "version"));
        if (call.outcome() == Operation.Type.OK && !recorded) {
            unmodeled.accept(AbsentResults.absent("result", f, location()));
            return new Call(call.f(), call.argument(), Operation.Type.INFO, null, null);
        }
        assumedResult = call.outcome() == Operation.Type.OK && !complete;
        return call;
    }

    /** Returns the outcome. An error is indeterminate, because the operation may have been applied. */
    private Operation.Type outcome(boolean responded) {
        if (takeFlag(List.of("unknown", "timeout", "timedout", "indeterminate", "pending"), true) || pending()) {
            return Operation.Type.INFO;
        }
        if (status.equals("fail")) {
            return Operation.Type.FAIL;
        }
        if (!responded && !INDETERMINATE.matcher(status).find()) {
            unmodeled.accept(Unmodeled.error(abbreviate(error), location()));
        }
        return responded ? Operation.Type.OK : Operation.Type.INFO;
    }

    /** Takes these boolean fields from the output and the row, and returns whether any had the value. */
    private boolean takeFlag(List<String> names, boolean value) {
        boolean found = false;
        for (RowFields fields : List.of(output, row)) {
            for (String name : names) {
                if (fields.peek(name) instanceof Boolean flag) {
                    fields.take(name);
                    found |= flag == value;
                }
            }
        }
        return found;
    }

    /** Reports the fields that were not interpreted. A zero counts too: it may be a condition, such as version 0. */
    void reportRemainingFields() {
        for (RowFields fields : List.of(input, output, row)) {
            if (isZero(fields.peek("key")) || Objects.equals(fields.peek("key"), key)) {
                fields.take("key");
            }
            fields.uninterpreted().forEach(name -> unmodeled.accept(Unmodeled.field(name, location())));
        }
    }

    private String location() {
        return "row " + number;
    }
}
