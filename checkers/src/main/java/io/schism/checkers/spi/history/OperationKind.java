package io.schism.checkers.spi.history;

import io.schism.checkers.history.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Classifies client operations for throughput, latency, unavailability and coverage. */
public enum OperationKind {
    /** Returns data and cannot change it. */
    READ,
    /** May change data. An operation with an unrecognized name is a write. */
    WRITE,
    /**
     * Supports the workload without reading or writing data: a watch poll, a keep-alive, a compaction. A watch poll
     * completes even when the cluster is down, and its duration is the poll interval. These operations are therefore
     * excluded from success counts, throughput and latency.
     */
    BOOKKEEPING;

    private static final Set<String> READS = Set.of(
            "read",
            "r",
            "get",
            "get-leader",
            "list",
            "list-leases",
            "poll",
            "observe",
            "inspect",
            "check",
            "contains",
            "query",
            "local-query");

    /** The writes that exist to return data. */
    private static final Set<String> REMOVALS = Set.of("dequeue", "drain");

    private static final Set<String> UNCONDITIONAL_WRITES =
            Set.of("write", "put", "add", "append", "enqueue", "send", "broadcast", "transfer");
    private static final Set<String> OTHER_WRITES =
            Set.of("cas", "create", "update", "delete", "remove", "add-and-get", "command");
    private static final Set<String> BOOKKEEPING_NAMES =
            Set.of("changes", "watch", "renew", "keep-alive", "compact", "assign", "subscribe", "fetch-events");

    private static final Map<String, OperationKind> BY_NAME = new HashMap<>();

    static {
        READS.forEach(name -> BY_NAME.put(name, READ));
        BOOKKEEPING_NAMES.forEach(name -> BY_NAME.put(name, BOOKKEEPING));
    }

    /** Returns the stable id used in files: {@code read}, {@code write} or {@code bookkeeping}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the kind of an operation. If its value is a map with the Boolean {@code readOnly}, that decides.
     * A transaction is a read if all of its steps, in every branch, are reads.
     *
     * @param invocation the invocation; the completion of a transaction may not contain its steps
     */
    public static OperationKind of(Operation invocation) {
        if (invocation.value() instanceof Map<?, ?> request
                && request.get(GeneratedCall.READ_ONLY) instanceof Boolean readOnly) {
            return readOnly ? READ : WRITE;
        }
        String f = invocation.f();
        if (f.equals("txn")) {
            return onlyReads(invocation.value()) ? READ : WRITE;
        }
        return BY_NAME.getOrDefault(f, WRITE);
    }

    /** Returns whether an operation is {@link #BOOKKEEPING}, without reading the steps of a transaction. */
    public static boolean isBookkeeping(Operation invocation) {
        return BY_NAME.get(invocation.f()) == BOOKKEEPING && of(invocation) == BOOKKEEPING;
    }

    /** Returns whether an operation returns stored data: a read, a dequeue, or a transaction with a read step. */
    public static boolean returnsData(Operation invocation) {
        return hasStep(invocation, true) || of(invocation) == READ || REMOVALS.contains(invocation.f());
    }

    /**
     * Returns whether an operation is known to store data. This excludes dequeues, and operations that are a
     * {@link #WRITE} only because their name is unrecognized.
     */
    public static boolean storesData(Operation invocation) {
        return hasStep(invocation, false) || isUnconditionalWrite(invocation) || OTHER_WRITES.contains(invocation.f());
    }

    /** Returns whether an operation is a write without a precondition, such as a put. */
    public static boolean isUnconditionalWrite(Operation invocation) {
        return UNCONDITIONAL_WRITES.contains(invocation.f()) && !GeneratedCall.isValueOf(invocation);
    }

    /** Returns whether an operation is a list of micro-operations with a read, or with a write if not {@code read}. */
    private static boolean hasStep(Operation invocation, boolean read) {
        if (invocation.f().equals("txn") && invocation.value() instanceof List<?> steps) {
            for (int i = 0, size = steps.size(); i < size; i++) {
                if (steps.get(i) instanceof List<?> parts && isReadStep(parts) == read && !parts.isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether an invocation asks for a serializable read, which a node serves without a quorum. */
    public static boolean isLocalRead(Operation invocation) {
        return invocation.f().equals("local-query")
                || (invocation.value() instanceof Map<?, ?> request
                        && Boolean.TRUE.equals(request.get("serializable")));
    }

    private static boolean onlyReads(@Nullable Object txn) {
        if (txn instanceof List<?> steps) {
            for (int i = 0, size = steps.size(); i < size; i++) {
                if (!isReadStep(steps.get(i))) {
                    return false;
                }
            }
            return true;
        }
        if (txn instanceof Map<?, ?> branches) {
            Object then = branches.get("then");
            Object otherwise = branches.get("else");
            return (then == null || onlyReads(then)) && (otherwise == null || onlyReads(otherwise));
        }
        return false;
    }

    /** Returns whether a step of a transaction is a read. */
    public static boolean isReadStep(@Nullable Object step) {
        return step instanceof List<?> parts
                && parts.size() > 1
                && parts.get(0) instanceof String f
                && (BY_NAME.get(f) == READ || (f.equals("txn") && onlyReads(parts.get(1))));
    }
}
