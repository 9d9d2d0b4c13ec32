package io.schism.checkers.liveness;

import io.schism.checkers.Formats;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationKind;
import io.schism.checkers.stats.UnexpectedErrors;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client's invocation and its completion. Operations are classified by their conventional names; one with another
 * name is neither a read nor a write.
 *
 * @param completion null if the operation never completed
 * @param end the time of the completion, or else of the end of the history, in nanoseconds
 */
record Attempt(Operation invocation, @Nullable Operation completion, long end) {
    /** The names of operations that return data although {@link OperationKind} does not classify them as reads. */
    private static final Set<String> OTHER_READS = Set.of("contains", "dequeue", "drain");

    private static final Set<String> BLIND_WRITES =
            Set.of("write", "put", "add", "append", "enqueue", "send", "broadcast", "transfer");
    private static final Set<String> OTHER_WRITES =
            Set.of("cas", "create", "update", "delete", "remove", "add-and-get");

    /** Operations that wait for another client by design, so that a timeout is no sign of an outage. */
    private static final Set<String> BLOCKING = Set.of("acquire", "lock", "campaign", "watch", "follow", "changes");

    /** Errors that say that the requested data does not exist, and so show that the node is working. */
    private static final Set<ErrorKind> ABSENT = Set.of(ErrorKind.NOT_FOUND, ErrorKind.COMPACTED);

    /** Errors with which a reachable node rejects a request. */
    private static final Set<ErrorKind> REJECTED =
            Set.of(ErrorKind.OTHER, ErrorKind.PERMISSION_DENIED, ErrorKind.INVALID_REQUEST);

    private static final int MAX_ERROR_LENGTH = 200;

    /** Returns the attempts that were sent to a node, in order of completion. */
    static List<Attempt> in(History history) {
        long end = -1;
        List<Attempt> attempts = new ArrayList<>();
        List<Operation> open = new ArrayList<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            end = Math.max(end, operation.time());
            if (!operation.ofClient() || operation.unasked()) {
                continue;
            }
            int pair = history.pairOf(i);
            if (operation.type() != Operation.Type.INVOKE) {
                attempts.add(
                        new Attempt(pair == History.NONE ? operation : history.get(pair), operation, operation.time()));
            } else if (pair == History.NONE) {
                open.add(operation);
            }
        }
        for (Operation invocation : open) {
            attempts.add(new Attempt(invocation, null, end));
        }
        return attempts;
    }

    /** Describes the most frequent error of unsuccessful attempts, of which there must be at least one. */
    static String describeErrors(Collection<Attempt> failures) {
        Map<String, Integer> counts = new TreeMap<>();
        failures.forEach(attempt -> counts.merge(attempt.error(), 1, Integer::sum));
        Map.Entry<String, Integer> top = counts.entrySet().stream()
                .max(Comparator.comparingInt(Map.Entry::getValue))
                .orElseThrow();
        String error = top.getKey().length() > MAX_ERROR_LENGTH
                ? top.getKey().substring(0, MAX_ERROR_LENGTH) + "…"
                : top.getKey();
        return Formats.count(top.getValue()) + " of " + Formats.count(failures.size(), "attempt") + " " + error;
    }

    private String error() {
        if (completion == null) {
            return "never completed";
        }
        if (completion.error() == null) {
            return completion.type() == Operation.Type.FAIL ? "failed" : "had an indeterminate outcome";
        }
        return "ended with \"" + UnexpectedErrors.message(completion) + "\"";
    }

    long start() {
        return invocation.time();
    }

    /** Returns the name under which progress is tracked: the operation's name, or {@code read-only txn}. */
    String kind() {
        return invocation.f().equals("txn") && OperationKind.of(invocation) == OperationKind.READ
                ? "read-only txn"
                : invocation.f();
    }

    boolean ok() {
        return completion != null && completion.type() == Operation.Type.OK;
    }

    boolean indeterminate() {
        return completion == null || completion.type() == Operation.Type.INFO;
    }

    /** Returns the values that a write tried to store. */
    Stream<Object> written() {
        return invocation.f().equals("cas") && invocation.value() instanceof List<?> pair && !pair.isEmpty()
                ? scalars(pair.get(pair.size() - 1))
                : values(invocation);
    }

    /** Returns the values and elements that a read returned. */
    Stream<Object> returned() {
        return completion == null ? Stream.empty() : values(completion);
    }

    private static Stream<Object> values(Operation operation) {
        if (operation.f().equals("txn") && operation.value() instanceof List<?> steps) {
            return steps.stream()
                    .flatMap(step -> step instanceof List<?> parts && parts.size() == 3
                            ? scalars(parts.get(2))
                            : Stream.empty());
        }
        return scalars(operation.value());
    }

    private static Stream<Object> scalars(@Nullable Object value) {
        return value instanceof List<?> list ? list.stream().flatMap(Attempt::scalars) : Stream.ofNullable(value);
    }

    boolean reads() {
        return OperationKind.of(invocation) == OperationKind.READ
                || OTHER_READS.contains(invocation.f())
                || hasStep(true);
    }

    boolean writes() {
        return BLIND_WRITES.contains(invocation.f()) || OTHER_WRITES.contains(invocation.f()) || hasStep(false);
    }

    boolean blocking() {
        return BLOCKING.contains(invocation.f());
    }

    /**
     * Returns whether this is a read, an unconditional write or a transaction. Unlike a compare-and-set, such an
     * operation has no precondition that could make it fail repeatedly.
     */
    boolean basic() {
        String f = invocation.f();
        return f.equals("read") || f.equals("get") || f.equals("txn") || BLIND_WRITES.contains(f);
    }

    /** Returns whether a node processed the request, even if a precondition failed. */
    boolean served() {
        return ok() || (completion != null && !completion.unserved() && !endedWith(REJECTED));
    }

    /**
     * Returns whether this attempt counts as progress: it succeeded, found that the requested data does not exist, or
     * is a conditional operation whose precondition failed.
     */
    boolean progressed() {
        return ok() || (served() && (!basic() || endedWith(ABSENT)));
    }

    /** Returns whether a node returned an error that neither a lost connection nor a lost leader explains. */
    boolean rejected() {
        return !progressed() && (served() || endedWith(REJECTED));
    }

    private boolean endedWith(Set<ErrorKind> kinds) {
        ErrorKind kind = completion == null ? null : completion.errorKind();
        return kind != null && kinds.contains(kind);
    }

    /**
     * Returns whether this is a transaction with a read micro-operation if {@code read} is true, or with a write
     * micro-operation if it is false.
     */
    private boolean hasStep(boolean read) {
        if (!invocation.f().equals("txn") || !(invocation.value() instanceof List<?> steps)) {
            return false;
        }
        for (Object step : steps) {
            if (step instanceof List<?> parts
                    && !parts.isEmpty()
                    && read == ("r".equals(parts.get(0)) || "read".equals(parts.get(0)))) {
                return true;
            }
        }
        return false;
    }
}
