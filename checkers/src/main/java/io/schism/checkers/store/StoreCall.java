package io.schism.checkers.store;

import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A request and its outcome so far. Keeps both operations without their values, which evidence reads from the archive.
 * Not thread-safe.
 */
final class StoreCall {
    private final Operation invocation;
    private final @Nullable StoreRequest request;
    private final String problem;
    private final long known;
    private @Nullable StoreCall knownFrom;
    private @Nullable Operation completion;
    private boolean indeterminate;
    private boolean direct;
    private long revision;

    /**
     * Parses an invocation.
     *
     * @param known the highest revision that any client had observed when the request was sent
     * @param knownFrom the call that had returned that revision, or null if it is 0
     */
    StoreCall(Operation invocation, long known, @Nullable StoreCall knownFrom) {
        this.invocation = invocation.withKeyAndValue(null, null);
        this.known = known;
        this.knownFrom = knownFrom;
        StoreRequest parsed = null;
        String message = "";
        try {
            parsed = StoreRequest.of(invocation.f(), invocation.value());
        } catch (IllegalArgumentException e) {
            message = String.valueOf(e.getMessage());
        }
        this.request = parsed;
        this.problem = message;
    }

    /** Passes each well-formed call that completed before an index to the consumer, with its full completion. */
    static void reread(HistoryArchive archive, long end, BiConsumer<StoreCall, Operation> consumer) {
        PendingInvocations pending = new PendingInvocations();
        archive.read(0, end, operation -> {
            if (operation.ofClient() && operation.type() == Operation.Type.INVOKE) {
                pending.add(operation);
                return;
            }
            Operation invocation = pending.complete(operation);
            StoreCall call = invocation == null ? null : new StoreCall(invocation, 0, null);
            if (call != null && call.wellFormed()) {
                call.complete(
                        operation,
                        operation.value() instanceof Map<?, ?> value && value.get("at") instanceof Long at ? at : 0);
                consumer.accept(call, operation);
            }
        });
    }

    /** Records the completion and the revision of its response, or 0 if it has none. */
    void complete(Operation operation, long returnedRevision) {
        completion = operation.withKeyAndValue(null, null);
        revision = returnedRevision;
        indeterminate = operation.type() == Operation.Type.INFO;
        direct = operation.value() instanceof Map<?, ?> value && Boolean.TRUE.equals(value.get(StoreChecker.DIRECT));
    }

    /** Treats the request as indeterminate, because its response is malformed or overdue. */
    void markIndeterminate() {
        indeterminate = true;
    }

    /** Drops the reference to {@link #knownFrom}, which would otherwise chain all calls of the history together. */
    void unlink() {
        knownFrom = null;
    }

    boolean wellFormed() {
        return request != null;
    }

    /**
     * Returns the request.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    StoreRequest request() {
        if (request == null) {
            throw new IllegalArgumentException(problem);
        }
        return request;
    }

    Operation invocation() {
        return invocation;
    }

    boolean completed() {
        return completion != null;
    }

    /** Returns the completion of a {@linkplain #completed completed} call. */
    Operation completion() {
        return Objects.requireNonNull(completion, "completion");
    }

    /** Returns whether the call has completed and certainly had no effect. */
    boolean failed() {
        return completion != null && completion.type() == Operation.Type.FAIL;
    }

    boolean indeterminate() {
        return indeterminate;
    }

    /** Returns whether the completion has the flag {@link StoreChecker#DIRECT}. */
    boolean direct() {
        return direct;
    }

    long revision() {
        return revision;
    }

    long known() {
        return known;
    }

    /** Returns the call that had returned {@link #known}, which must not be 0. */
    StoreCall knownFrom() {
        return Objects.requireNonNull(knownFrom, "knownFrom");
    }

    /** Returns the request and where it was sent: {@code put k=v on n1}. */
    @Override
    public String toString() {
        return request + " " + invocation.origin();
    }
}
