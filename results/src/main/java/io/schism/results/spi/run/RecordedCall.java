package io.schism.results.spi.run;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.results.internal.text.OperationText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A client operation's invocation, paired with its completion. Immutable.
 *
 * @param completion the completion, or null if none was recorded
 */
public record RecordedCall(Operation invocation, @Nullable Operation completion) {
    /** Returns all client calls in the history, in invocation order. */
    public static List<RecordedCall> of(History history) {
        List<RecordedCall> calls = new ArrayList<>(history.size() / 2 + 1);
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (operation.ofClient() && operation.type() == Operation.Type.INVOKE) {
                int pair = history.pairOf(i);
                calls.add(new RecordedCall(operation, pair == History.NONE ? null : history.get(pair)));
            }
        }
        return calls;
    }

    /**
     * Pairs some operations of a history, such as the evidence of a violation, into calls in invocation order. If only
     * the invocation or the completion of a call is among them, the other half is looked up in the history.
     */
    public static List<RecordedCall> of(List<Operation> operations, History history) {
        return CallPairing.pair(operations, history);
    }

    /** Returns the indices of the invocations and completions of these calls. */
    public static Set<Long> indices(List<RecordedCall> calls) {
        Set<Long> indices = new HashSet<>();
        for (RecordedCall call : calls) {
            indices.add(call.invocation().index());
            if (call.completion() != null) {
                indices.add(call.completion().index());
            }
        }
        return indices;
    }

    /** The outcome of a call. Splits Jepsen's {@code fail} into a failed precondition and unavailability. */
    public enum Ending {
        /** {@code ok}: the call took effect. */
        OK("ok", "ok"),
        /** {@code fail}: a precondition failed, for example in a compare-and-set that found a different value. */
        PRECONDITION_FAILED("precondition", "precondition failed"),
        /** {@code fail}: no node processed the call, for example because the connection was refused. */
        UNAVAILABLE("unavailable", "unavailable"),
        /** {@code info}, or never completed: the call may take effect at any later time, or never. */
        INDETERMINATE("info", "indeterminate");

        private final String id;
        private final String label;

        Ending(String id, String label) {
            this.id = id;
            this.label = label;
        }

        /** Returns whether a node served the call. A failed precondition counts as served. */
        public boolean served() {
            return this == OK || this == PRECONDITION_FAILED;
        }

        /** Returns the id that the HTML report's scripts and CSS classes use. */
        public String id() {
            return id;
        }

        /** Returns the human-readable label. */
        public String label() {
            return label;
        }
    }

    /** Returns whether the call is a read, a write, or a bookkeeping operation such as a watch poll. */
    public OperationKind kind() {
        return OperationKind.of(invocation);
    }

    /** Returns the outcome, distinguishing a failed precondition from unavailability. */
    public Ending ending() {
        return switch (outcome()) {
            case OK -> Ending.OK;
            case FAIL -> completion != null && completion.unserved() ? Ending.UNAVAILABLE : Ending.PRECONDITION_FAILED;
            case INFO, INVOKE -> Ending.INDETERMINATE;
        };
    }

    /** Returns whether a node served the call. */
    public boolean served() {
        return ending().served() && attempted();
    }

    /** Returns whether the client attempted a request, as opposed to skipping the operation. */
    public boolean attempted() {
        return completion == null || !completion.unasked();
    }

    /** Returns the {@link Operation#errorKind} of the completion, or null if there is none. */
    public @Nullable ErrorKind errorKind() {
        return completion == null ? null : completion.errorKind();
    }

    /** Returns the completion's type, or {@code info} if the call never completed. */
    public Operation.Type outcome() {
        return completion == null ? Operation.Type.INFO : completion.type();
    }

    /** Returns the latency in nanoseconds, or -1 if the call has no completion or no timestamps. */
    public long latency() {
        return completion == null || completion.time() < 0 || invocation.time() < 0
                ? -1
                : Math.max(0, completion.time() - invocation.time());
    }

    /** Returns the time of the invocation, in nanoseconds. */
    public long start() {
        return invocation.time();
    }

    /** Returns the time of the completion, or of the invocation if there is none, in nanoseconds. */
    public long end() {
        return (completion == null ? invocation : completion).time();
    }

    /** Returns the store's revision in the response, or 0 if there is none. */
    public long revision() {
        return completion != null
                        && completion.value() instanceof Map<?, ?> response
                        && response.get("at") instanceof Number at
                ? at.longValue()
                : 0;
    }

    /** Returns the call and its key as one short line, as reports show it. */
    public String describe() {
        Object key = invocation.key();
        return (key == null ? "" : "key " + OperationText.value(key) + ": ") + describeWithoutKey();
    }

    /** Returns the arguments and the response of the call as one short line. */
    public String describeWithoutKey() {
        return OperationText.of(invocation, completion);
    }
}
