package io.schism.checkers.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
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
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String node) {
    /** The process number of faults; never paired, never judged. */
    public static final int NEMESIS = -1;

    /** The first word of the error of an operation that its client gave up without asking a node, such as the release of a lock that it does not hold. */
    public static final String UNASKED = "not asked";

    /**
     * The first words of errors that come from the way to the node or from its state, not from its data. Those with a number are the errors of
     * Maelstrom's protocol: timeout, node not found, not supported, temporarily unavailable, malformed request, crash, abort.
     */
    private static final Set<String> UNSERVED = Set.of(
            "timeout",
            "unavailable",
            "not-sent",
            "not-leader",
            "too-many-requests",
            "leader-changed",
            "refused",
            "other",
            "not applied",
            "error 0",
            "error 1",
            "error 10",
            "error 11",
            "error 12",
            "error 13",
            "error 14");

    /** Error kinds that faults do not normally cause. Maelstrom's are not supported, malformed request and crash. */
    private static final Set<String> UNEXPECTED =
            Set.of("other", "invalid-request", "refused", "error 10", "error 12", "error 13");

    /** Error kinds with which the harness itself ends an operation. */
    private static final Set<String> ABANDONED = Set.of("given up", "interrupted", "no outcome");

    public Operation {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(f, "f");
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

    /** Of a completion: the first word of its error where that says that no node served it, else the whole error; empty without one. */
    public String errorKind() {
        if (error == null) {
            return "";
        }
        String words = String.valueOf(error);
        int colon = words.indexOf(':');
        String kind = colon < 0 ? words : words.substring(0, colon);
        return UNSERVED.contains(kind) ? kind : words;
    }

    /** Of a completion: whether no node served it, or nobody knows. A refusal by the data, as of a compare-and-set, is served. */
    public boolean unserved() {
        return type == Type.INFO || (type == Type.FAIL && UNSERVED.contains(errorKind()));
    }

    /** Of a completion: whether no node was asked, so that it says nothing of whether nodes serve. */
    public boolean unasked() {
        return type == Type.FAIL && String.valueOf(error).startsWith(UNASKED + ":");
    }

    /**
     * Returns whether this completion has an error that is neither a failed precondition nor a usual effect of faults,
     * such as a timeout or a lost connection.
     */
    public boolean unexpected() {
        if (error == null) {
            return false;
        }
        String kind = String.valueOf(error).split(":", 2)[0].toLowerCase(Locale.ROOT);
        return UNEXPECTED.contains(kind)
                || (type == Type.INFO && !UNSERVED.contains(kind) && !ABANDONED.contains(kind));
    }

    /** The same at another index. */
    public Operation withIndex(long newIndex) {
        return new Operation(newIndex, time, process, type, f, key, value, error, node);
    }

    /** The same at another time. */
    public Operation withTime(long newTime) {
        return new Operation(index, newTime, process, type, f, key, value, error, node);
    }

    /** The same by another process. */
    public Operation withProcess(int newProcess) {
        return new Operation(index, time, newProcess, type, f, key, value, error, node);
    }

    /** The same with another key and value. */
    public Operation withKeyAndValue(@Nullable Object newKey, @Nullable Object newValue) {
        return new Operation(index, time, process, type, f, newKey, newValue, error, node);
    }
}
