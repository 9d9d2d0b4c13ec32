package io.schism.checkers.history;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;
import shaded.schism.com.fasterxml.jackson.annotation.JsonProperty;

/**
 * One event of a history: an invocation or a completion. The terms are Jepsen's (jepsen-io/history, README). Immutable
 * if its values are.
 *
 * <p>Keys, values and errors are JSON values: null, Boolean, Long, Double, String, List or Map. Integers are always
 * {@link Long}. A transaction is {@code f = "txn"} with a list of micro-operations, each a list {@code [f, key,
 * value]}.
 *
 * @param index the 0-based index in the history in which it was recorded
 * @param time nanoseconds since the start of the run on one monotonic clock, or -1 if not recorded
 * @param process the logical process; {@link #NEMESIS} for faults and other events of the harness
 * @param type the invocation marker or the outcome
 * @param f the operation name: {@code read}, {@code write}, {@code cas}, {@code txn}, …
 * @param key the independent key, or null in a single-key history
 * @param value the argument or result; {@code [old, new]} for a compare-and-set
 * @param error the reason for a failed or indeterminate outcome, or null
 * @param node the node that the request was sent to, or null if not recorded; used in messages only
 * @param declaredErrorKind the kind of the error, or null if the history does not state it; see {@link #errorKind()}
 * @param extras the other non-null fields of an imported client operation, such as {@code rebalance-log}, without
 *     diagnostic ones; empty in Schism's own histories
 */
public record Operation(
        long index,
        long time,
        int process,
        Type type,
        String f,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Object key,
        @Nullable Object value,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Object error,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String node,

        @JsonProperty("errorKind") @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ErrorKind declaredErrorKind,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Object> extras) {
    /** The process number of the nemesis. Its operations are never paired or checked. */
    public static final int NEMESIS = -1;

    public Operation {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(f, "f");
        extras = extras.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(extras));
    }

    /** Creates an operation without extra fields. */
    public Operation(
            long index,
            long time,
            int process,
            Type type,
            String f,
            @Nullable Object key,
            @Nullable Object value,
            @Nullable Object error,
            @Nullable String node,
            @Nullable ErrorKind declaredErrorKind) {
        this(index, time, process, type, f, key, value, error, node, declaredErrorKind, Map.of());
    }

    /** Creates an operation whose error kind is inferred from the text of its error. */
    public Operation(
            long index,
            long time,
            int process,
            Type type,
            String f,
            @Nullable Object key,
            @Nullable Object value,
            @Nullable Object error,
            @Nullable String node) {
        this(index, time, process, type, f, key, value, error, node, null);
    }

    /** Creates an operation whose node is unknown. */
    public Operation(
            long index,
            long time,
            int process,
            Type type,
            String f,
            @Nullable Object key,
            @Nullable Object value,
            @Nullable Object error) {
        this(index, time, process, type, f, key, value, error, null);
    }

    /** Returns the name of the node ({@code n1}) for messages, or {@code process 3} if the node is unknown. */
    public String source() {
        return node == null ? "process " + process : node;
    }

    /**
     * Returns the phrase that locates this operation in a message: {@code on n1}, or {@code by process 3} if the node
     * is unknown.
     */
    public String origin() {
        return (node == null ? "by " : "on ") + source();
    }

    /** Returns {@code process 3 on n1} for messages, or {@code process 3} if the node is unknown. */
    public String describeProcess() {
        return "process " + process + (node == null ? "" : " on " + node);
    }

    /** An invocation or one of the three outcomes. */
    public enum Type {
        /** The client is about to send the request. */
        INVOKE,
        /** The operation took effect. */
        OK,
        /** The operation did not take effect and never will. */
        FAIL,
        /** The outcome is indeterminate: the operation may have taken effect, may do so later, or may never do so. */
        INFO;

        private final String word = name().toLowerCase(Locale.ROOT);

        /** Returns the id used in files: {@code invoke}, {@code ok}, {@code fail} or {@code info}. */
        public String word() {
            return word;
        }
    }

    /** Returns whether this operation belongs to a client rather than to the nemesis. */
    public boolean ofClient() {
        return process >= 0;
    }

    /** Returns the declared kind of the error, or else the kind that its text suggests; null without an error. */
    public @Nullable ErrorKind errorKind() {
        return declaredErrorKind != null || error == null ? declaredErrorKind : ErrorKind.infer(type, error);
    }

    /**
     * Returns whether this completion declares a failed precondition, which says something about the stored data. A
     * kind that is only inferred does not count, because Jepsen's {@code fail} promises no more than "no effect".
     */
    public boolean failedPrecondition() {
        return type == Type.FAIL && declaredErrorKind == ErrorKind.PRECONDITION_FAILED;
    }

    /**
     * Returns whether this completion is indeterminate or failed because no node served it. A failed precondition, as
     * in a compare-and-set, counts as served.
     */
    public boolean unserved() {
        ErrorKind kind = errorKind();
        return type == Type.INFO || (type == Type.FAIL && kind != null && kind.unserved());
    }

    /**
     * Returns whether this operation says nothing about availability, because it completed without contacting a node or
     * is {@link #unsupported}.
     */
    public boolean unasked() {
        ErrorKind kind = type == Type.FAIL ? errorKind() : null;
        return kind == ErrorKind.UNSUPPORTED || kind == ErrorKind.SKIPPED;
    }

    /** Returns whether this operation failed because the server does not implement it. */
    public boolean unsupported() {
        return type == Type.FAIL && errorKind() == ErrorKind.UNSUPPORTED;
    }

    /**
     * Returns whether this completion has an unexpected error. Failed preconditions are expected, and so are the usual
     * effects of faults, such as timeouts and lost connections.
     */
    public boolean unexpected() {
        ErrorKind kind = errorKind();
        return kind != null
                && (kind.unexpected() || (type == Type.INFO && !kind.unserved() && kind != ErrorKind.ABANDONED));
    }

    /** Returns a copy with the given index. */
    public Operation withIndex(long newIndex) {
        return new Operation(newIndex, time, process, type, f, key, value, error, node, declaredErrorKind, extras);
    }

    /** Returns a copy with the given time. */
    public Operation withTime(long newTime) {
        return new Operation(index, newTime, process, type, f, key, value, error, node, declaredErrorKind, extras);
    }

    /** Returns a copy with the given process. */
    public Operation withProcess(int newProcess) {
        return new Operation(index, time, newProcess, type, f, key, value, error, node, declaredErrorKind, extras);
    }

    /** Returns a copy with the given key and value. */
    public Operation withKeyAndValue(@Nullable Object newKey, @Nullable Object newValue) {
        return new Operation(index, time, process, type, f, newKey, newValue, error, node, declaredErrorKind, extras);
    }

    /** Returns a copy with another type. */
    public Operation withType(Type newType) {
        return new Operation(index, time, process, newType, f, key, value, error, node, declaredErrorKind, extras);
    }

    /**
     * Returns whether the file of another tool lacks this operation's value, so that its reader had to assume one. No
     * violation should rest on such a value.
     */
    public boolean valueAssumed() {
        return AbsentResults.ASSUMED.equals(error);
    }

    /** Returns a copy whose {@linkplain #valueAssumed value is assumed}. */
    Operation withAssumedValue() {
        return new Operation(
                index, time, process, type, f, key, value, AbsentResults.ASSUMED, node, declaredErrorKind, extras);
    }

    /** Returns a copy with another function and value. */
    public Operation withCall(String newF, @Nullable Object newValue) {
        return new Operation(index, time, process, type, newF, key, newValue, error, node, declaredErrorKind, extras);
    }
}
