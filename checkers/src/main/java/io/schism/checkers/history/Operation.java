package io.schism.checkers.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One line of a history: an invocation or a completion. The vocabulary is Jepsen's (jepsen-io/history, README). Immutable as long as the
 * values in it are.
 *
 * <p>Keys, values and errors are what JSON knows: null, Boolean, Long, Double, String, List, Map. Integers are always {@link Long}. A
 * transaction is {@code f = "txn"} with a list of micro-operations, each a list {@code [f, key, value]}.
 *
 * @param index position in the history it was recorded in, from 0
 * @param time nanoseconds since the start of the run on one monotonic clock; -1 when it was not recorded
 * @param process the logical process; {@link #NEMESIS} for faults
 * @param type whether it was invoked or how it completed
 * @param f what it does: {@code read}, {@code write}, {@code cas}, {@code txn}, …
 * @param key the independent key it acts on, or null when the history has but one
 * @param value argument or result; a compare-and-set has {@code [old, new]}
 * @param error why it failed or is unknown, or null
 * @param node the node that the request was sent to, or null if that was not recorded; used in messages only
 * @param declaredErrorKind the kind of the error, or null if the history does not state it; see {@link #errorKind()}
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

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonSetter(nulls = Nulls.SET) @Nullable String node,

        @JsonProperty("errorKind") @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ErrorKind declaredErrorKind) {
    /** The process number of faults; never paired, never judged. */
    public static final int NEMESIS = -1;

    public Operation {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(f, "f");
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

    /** An invocation or one of the three outcomes. */
    public enum Type {
        /** The client is about to act. */
        INVOKE,
        /** It took effect. */
        OK,
        /** It did not take effect and never will. */
        FAIL,
        /** Unknown: it may have taken effect, may take effect later, or never. */
        INFO;

        /** The word used in files: {@code invoke}, {@code ok}, {@code fail}, {@code info}. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** True for an operation of a client, false for one of the nemesis. */
    public boolean ofClient() {
        return process >= 0;
    }

    /** Returns the declared kind of the error, or else the kind that its text suggests; null without an error. */
    public @Nullable ErrorKind errorKind() {
        return declaredErrorKind != null || error == null ? declaredErrorKind : ErrorKind.infer(type, error);
    }

    /** Of a completion: whether no node served it, or nobody knows. A refusal by the data, as of a compare-and-set, is served. */
    public boolean unserved() {
        ErrorKind kind = errorKind();
        return type == Type.INFO || (type == Type.FAIL && kind != null && kind.unserved());
    }

    /** Of a completion: whether no node was asked, so that it says nothing of whether nodes serve. */
    public boolean unasked() {
        return type == Type.FAIL && errorKind() == ErrorKind.SKIPPED;
    }

    /**
     * Returns whether this completion has an error that is neither a failed precondition nor a usual effect of faults,
     * such as a timeout or a lost connection.
     */
    public boolean unexpected() {
        ErrorKind kind = errorKind();
        return kind != null
                && (kind.unexpected() || (type == Type.INFO && !kind.unserved() && kind != ErrorKind.ABANDONED));
    }

    /** The same at another index. */
    public Operation withIndex(long newIndex) {
        return new Operation(newIndex, time, process, type, f, key, value, error, node, declaredErrorKind);
    }

    /** The same at another time. */
    public Operation withTime(long newTime) {
        return new Operation(index, newTime, process, type, f, key, value, error, node, declaredErrorKind);
    }

    /** The same by another process. */
    public Operation withProcess(int newProcess) {
        return new Operation(index, time, newProcess, type, f, key, value, error, node, declaredErrorKind);
    }

    /** The same with another key and value. */
    public Operation withKeyAndValue(@Nullable Object newKey, @Nullable Object newValue) {
        return new Operation(index, time, process, type, f, newKey, newValue, error, node, declaredErrorKind);
    }
}
