package io.schism.checkers.spi.liveness;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.checkers.spi.stats.UnexpectedErrors;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client's invocation and its completion. {@link OperationKind} classifies it by its name; one with an unrecognized
 * name is neither a read nor a write.
 *
 * @param completion null if the operation never completed
 * @param end the time of the completion, or else of the end of the history, in nanoseconds
 */
public record Attempt(Operation invocation, @Nullable Operation completion, long end) {
    /** Operations that poll, or wait for another client by design, so that they say nothing about an outage. */
    private static final Set<String> BLOCKING =
            Set.of("acquire", "lock", "campaign", "watch", "changes", "fetch-events");

    /** Errors that say that the requested data does not exist, and so show that the node is working. */
    private static final Set<ErrorKind> ABSENT = Set.of(ErrorKind.NOT_FOUND, ErrorKind.COMPACTED);

    /** Errors with which a reachable node rejects a request. */
    private static final Set<ErrorKind> REJECTED =
            Set.of(ErrorKind.OTHER, ErrorKind.PERMISSION_DENIED, ErrorKind.INVALID_REQUEST);

    /** Describes how an unsuccessful attempt ended, as a predicate: {@code ended with "timeout"}. */
    public String error() {
        if (completion == null) {
            return "never completed";
        }
        if (completion.error() == null) {
            return completion.type() == Operation.Type.FAIL ? "failed" : "had an indeterminate outcome";
        }
        return "ended with \"" + UnexpectedErrors.message(completion) + "\"";
    }

    public long start() {
        return invocation.time();
    }

    /** Returns the node to which the request was sent, or null if the history does not say. */
    public @Nullable String node() {
        return completion == null || completion.node() == null ? invocation.node() : completion.node();
    }

    /** Returns the name under which progress is tracked: the operation's name, or {@code read-only txn}. */
    public String kind() {
        return invocation.f().equals("txn") && OperationKind.of(invocation) == OperationKind.READ
                ? "read-only txn"
                : invocation.f();
    }

    public boolean ok() {
        return completion != null && completion.type() == Operation.Type.OK;
    }

    public boolean indeterminate() {
        return completion == null || completion.type() == Operation.Type.INFO;
    }

    /** Returns the values that a write tried to store. */
    public Stream<Object> written() {
        return invocation.f().equals("cas") && invocation.value() instanceof List<?> pair && !pair.isEmpty()
                ? scalars(pair.getLast())
                : values(invocation);
    }

    /** Returns the values and elements that a read returned. */
    public Stream<Object> returned() {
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

    public boolean reads() {
        return OperationKind.returnsData(invocation);
    }

    public boolean writes() {
        return OperationKind.storesData(invocation);
    }

    public boolean blocking() {
        return BLOCKING.contains(invocation.f()) && !GeneratedCall.isValueOf(invocation);
    }

    /**
     * Returns whether this is a read, an unconditional write or a transaction. Unlike a compare-and-set, such an
     * operation has no precondition that could make it fail repeatedly.
     */
    public boolean basic() {
        String f = invocation.f();
        return f.equals("read") || f.equals("get") || f.equals("txn") || OperationKind.isUnconditionalWrite(invocation);
    }

    /**
     * Returns whether the data made a write do nothing, as in a failed compare-and-set, a transaction whose branch has
     * no write, or an attempt at a lock that is held. A node may decide that from a stale copy, without a quorum.
     */
    public boolean declined() {
        if (completion == null) {
            return false;
        }
        boolean withoutEffect = ok()
                ? wroteNothing(invocation.f(), invocation.value(), completion.value())
                : completion.error() != null
                        && !completion.unserved()
                        && !completion.unasked()
                        && !completion.unexpected();
        return withoutEffect && OperationKind.of(invocation) == OperationKind.WRITE;
    }

    /** Returns whether a successful response says that its request, or step of a transaction, changed nothing. */
    private static boolean wroteNothing(String f, @Nullable Object request, @Nullable Object response) {
        return switch (f) {
            case "cas" -> Boolean.FALSE.equals(response);
            case "dequeue" -> response == null;
            case "delete" -> response instanceof Map<?, ?> fields && Objects.equals(fields.get("deleted"), 0L);
            case "txn" ->
                request instanceof Map<?, ?> txn
                        && response instanceof Map<?, ?> result
                        && branchWroteNothing(txn, result);
            default -> false;
        };
    }

    private static boolean branchWroteNothing(Map<?, ?> txn, Map<?, ?> result) {
        if (!(result.get("succeeded") instanceof Boolean succeeded)) {
            return false;
        }
        List<?> steps = txn.get(succeeded ? "then" : "else") instanceof List<?> list ? list : List.of();
        List<?> responses = result.get("responses") instanceof List<?> list ? list : List.of();
        return IntStream.range(0, steps.size())
                .allMatch(i -> OperationKind.isReadStep(steps.get(i))
                        || (steps.get(i) instanceof List<?> step
                                && step.size() > 1
                                && i < responses.size()
                                && wroteNothing(String.valueOf(step.get(0)), step.get(1), responses.get(i))));
    }

    /** Returns whether a node processed the request, even if a precondition failed. */
    public boolean served() {
        return ok() || (completion != null && !completion.unserved() && !endedWith(REJECTED));
    }

    /**
     * Returns whether this attempt counts as progress: it succeeded, found that the requested data does not exist, or
     * is a conditional operation whose precondition failed.
     */
    public boolean progressed() {
        return ok() || (served() && (!basic() || endedWith(ABSENT)));
    }

    /** Returns whether a node returned an error that neither a lost connection nor a lost leader explains. */
    public boolean rejected() {
        return !progressed() && (served() || endedWith(REJECTED));
    }

    private boolean endedWith(Set<ErrorKind> kinds) {
        ErrorKind kind = completion == null ? null : completion.errorKind();
        return kind != null && kinds.contains(kind);
    }
}
