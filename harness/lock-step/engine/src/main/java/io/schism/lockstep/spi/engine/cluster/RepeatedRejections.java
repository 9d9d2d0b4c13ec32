package io.schism.lockstep.spi.engine.cluster;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.RecordedCall;
import io.schism.workloads.client.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Pairs the calls of a control with those of an application's episode, to find the ones that the application rejected.
 * A retry is in that history only if it was rejected, so its error names it. Not thread-safe.
 */
final class RepeatedRejections {
    private static final String RETRY = "retry ";

    /** The calls of the application's episode, until they are repeated. */
    private final List<RecordedCall> original;

    RepeatedRejections(List<RecordedCall> original) {
        this.original = new ArrayList<>(original);
    }

    /** Returns the outcome to record for the rejection of a retry, counted from 1. */
    static Outcome ofRetry(long callId, int retry, Outcome rejection) {
        return Outcome.fail(label(callId, retry) + rejection.error());
    }

    /** Takes the next first attempt at a call, and returns whether the application rejected it. */
    boolean rejectsNext(Node node, Object value) {
        Optional<RecordedCall> same = original.stream()
                .filter(call -> !errorStartsWith(call, RETRY)
                        && node.name().equals(call.invocation().node())
                        && value.equals(call.invocation().value()))
                .findFirst();
        same.ifPresent(original::remove);
        return same.filter(call -> call.errorKind() == ErrorKind.PRECONDITION_FAILED)
                .isPresent();
    }

    /** Returns whether the application rejected a retry. */
    boolean rejectsRetry(long callId, int retry) {
        return original.stream().anyMatch(call -> errorStartsWith(call, label(callId, retry)));
    }

    private static String label(long callId, int retry) {
        return RETRY + retry + " of call " + callId + ": ";
    }

    private static boolean errorStartsWith(RecordedCall call, String prefix) {
        Operation completion = call.completion();
        return completion != null && String.valueOf(completion.error()).startsWith(prefix);
    }
}
