package io.schism.checkers.store;

import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultTimeline;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Detects a store that goes back to an earlier revision after a power failure, and so gives one revision to two
 * changes. Everything that clients see afterwards contradicts the past, so checkers report this first. Not thread-safe.
 */
final class PowerFailures {

    private @Nullable Observed highest;

    /** The highest revision before the last power failure, until a write has been reported. */
    private @Nullable Observed beforeFailure;

    private long failureIndex;

    /** A completion that returned a revision. */
    record Observed(Operation completion, long revision) {}

    /** Records an operation of the nemesis, and returns whether it is the beginning of a power failure. */
    boolean fault(Operation operation) {
        if (FaultTimeline.begunBy(operation)
                .filter(fault -> fault.has(Effect.LOSES_UNSYNCED))
                .isPresent()) {
            beforeFailure = highest;
            failureIndex = operation.index();
            return true;
        }
        return false;
    }

    /** Records that a completion returned a revision. */
    void observed(Operation completion, long revision) {
        if (highest == null || revision > highest.revision) {
            highest = new Observed(completion, revision);
        }
    }

    /**
     * Checks an acknowledged write. Returns the response that preceded the last power failure if this is the first
     * write after it that got no later revision.
     */
    Optional<Observed> reusedBy(Operation invocation, long revision) {
        Observed before = beforeFailure;
        if (before == null || invocation.index() < failureIndex || revision > before.revision) {
            return Optional.empty();
        }
        beforeFailure = null;
        return Optional.of(before);
    }

    /** Returns the message of the violation, given the write in words and its completion. */
    static String describe(
            String write, Operation completion, long revision, Observed before, LongFunction<String> times) {
        return "Revision reused after a power failure: " + write + " " + completion.origin()
                + " was acknowledged at revision " + revision + times.apply(completion.time()) + ", but "
                + before.completion.source() + " had returned revision " + before.revision
                + times.apply(before.completion.time()) + ", before the failure";
    }
}
