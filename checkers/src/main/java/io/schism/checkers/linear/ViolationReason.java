package io.schism.checkers.linear;

import io.schism.checkers.Anomaly;
import io.schism.checkers.history.History;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a call is not linearizable, in cases where a few calls from the key's history prove it. For example,
 * the value it returned was never written or had already been overwritten.
 *
 * @param anomaly the name of the anomaly, which starts the violation message
 * @param message the reason, as a clause that follows "but" in the violation message; null if there is no simple reason
 * @param deciding the history indexes of the invocations that prove the violation
 * @param context the history indexes of failed or later invocations that are shown for context
 * @param replacedBy the history index of the invocation that overwrote the observed value, or {@link History#NONE}
 */
record ViolationReason(
        String anomaly, @Nullable String message, List<Integer> deciding, List<Integer> context, int replacedBy) {
    /** The anomaly name to use if no more specific one applies. */
    static final String NOT_LINEARIZABLE = "Not linearizable";

    static final String STALE_READ = "Stale read";

    static final int MAX_DECIDING_CALLS = 12;

    static ViolationReason of(String anomaly, String message, int... calls) {
        return new ViolationReason(anomaly, message, IntStream.of(calls).boxed().toList(), List.of(), History.NONE);
    }

    static ViolationReason unexplained(List<Integer> deciding) {
        return new ViolationReason(NOT_LINEARIZABLE, null, deciding, List.of(), History.NONE);
    }

    /** Returns this reason as that of a lost write, with a further clause and the invocations that it refers to. */
    ViolationReason asLostWrite(String clause, List<Integer> witnesses) {
        return new ViolationReason(Anomaly.LOST_WRITE.label(), message + clause, deciding, witnesses, replacedBy);
    }
}
