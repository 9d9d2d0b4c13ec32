package io.schism.api.spi.client;

import io.schism.api.cluster.NotAppliedException;
import io.schism.base.spi.linkage.CauseChain;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.workloads.client.Outcome;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;

/**
 * One call of an {@link OperationTrial}.
 *
 * @param node the zero-based node number
 * @param readOnly whether the operation changes nothing
 * @param slow whether the call took about as long as its timeout allows
 */
public record TrialCall(int node, Operation invocation, Outcome outcome, boolean readOnly, boolean slow) {
    private static final List<Class<? extends Exception>> PROGRAMMING_ERRORS = List.of(
            NullPointerException.class,
            ClassCastException.class,
            IndexOutOfBoundsException.class,
            IllegalArgumentException.class,
            NoSuchElementException.class,
            UnsupportedOperationException.class);

    /** What a call says about the adapter and the system. */
    enum Symptom {
        /** A node processed the request, even if its precondition failed. */
        SERVED,
        /** The run reports this outcome itself: a failed assertion or a linkage error. */
        CONCLUSIVE,
        /** The call timed out or lost its connection. */
        UNREACHABLE,
        /** The adapter reported that the node refused the request. */
        REFUSED,
        /** The adapter failed with an error that it did not classify. */
        UNCLASSIFIED,
        /** The adapter threw an exception that typically comes from a bug in the calling code. */
        PROGRAMMING_ERROR
    }

    Symptom symptom() {
        ErrorKind kind = outcome.errorKind();
        if (kind == null) {
            return Symptom.SERVED;
        }
        return switch (kind) {
            case PRECONDITION_FAILED, CONFLICT, NOT_FOUND, UNSUPPORTED, SKIPPED -> Symptom.SERVED;
            case ASSERTION_FAILED, LINKAGE_ERROR -> Symptom.CONCLUSIVE;
            case TIMEOUT, UNAVAILABLE, ABANDONED -> Symptom.UNREACHABLE;
            case NOT_LEADER, NO_LEADER, LEADER_CHANGED, TOO_MANY_REQUESTS -> Symptom.REFUSED;
            default -> symptomOfException();
        };
    }

    private Symptom symptomOfException() {
        if (slow || causes().anyMatch(cause -> UserCalls.kindOf(cause) != ErrorKind.UNCLASSIFIED)) {
            return Symptom.UNREACHABLE;
        }
        if (causes().anyMatch(NotAppliedException.class::isInstance)
                || (outcome.refused() && outcome.cause() == null)) {
            return Symptom.REFUSED;
        }
        return causes().anyMatch(cause -> isAny(cause, PROGRAMMING_ERRORS))
                ? Symptom.PROGRAMMING_ERROR
                : Symptom.UNCLASSIFIED;
    }

    private Stream<Throwable> causes() {
        return Stream.ofNullable(outcome.cause()).flatMap(CauseChain::of);
    }

    private static boolean isAny(Throwable thrown, List<Class<? extends Exception>> types) {
        return types.stream().anyMatch(type -> type.isInstance(thrown));
    }

    /** Returns whether the call is a write that may or may not have taken effect. */
    boolean indeterminateWrite() {
        return !readOnly && outcome.type() == Operation.Type.INFO;
    }

    /** Returns whether the checkers need the call, because it has returned something or may have had an effect. */
    boolean belongsInHistory() {
        return indeterminateWrite() || symptom() == Symptom.SERVED || symptom() == Symptom.CONCLUSIVE;
    }
}
