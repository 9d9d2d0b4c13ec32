package io.schism.results.figures;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operation of a client: its invocation and its completion. Immutable.
 *
 * @param completion the completion, or null when none was recorded
 */
public record RecordedCall(Operation invocation, @Nullable Operation completion) {
    /** All calls of clients in the history, in order of invocation. */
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

    /** How a call ended. {@code fail} has two meanings, and the pages tell them apart. */
    public enum Ending {
        /** {@code ok}: it took effect. */
        OK("ok", "ok"),
        /** {@code fail}: the data did not allow it, for example a compare-and-set that met another value. */
        REFUSED("refused", "precondition failed"),
        /** {@code fail}: no node served it, for example because the connection was cut. */
        UNSERVED("unserved", "unavailable"),
        /** {@code info}, or never completed: it may take effect at any later moment, or never. */
        UNKNOWN("info", "indeterminate");

        private final String word;
        private final String words;

        Ending(String word, String words) {
            this.word = word;
            this.words = words;
        }

        /** Whether the node served it. A refusal by the data counts. */
        public boolean answered() {
            return this == OK || this == REFUSED;
        }

        /** One word for programs and styles. */
        public String word() {
            return word;
        }

        /** For people. */
        public String words() {
            return words;
        }
    }

    /** Returns whether it is a read, a write or bookkeeping. */
    public OperationKind kind() {
        return OperationKind.of(invocation);
    }

    /** How it ended. */
    public Ending ending() {
        return switch (outcome()) {
            case OK -> Ending.OK;
            case FAIL -> completion != null && completion.unserved() ? Ending.UNSERVED : Ending.REFUSED;
            case INFO, INVOKE -> Ending.UNKNOWN;
        };
    }

    /** Whether the node served it. */
    public boolean answered() {
        return ending().answered() && asked();
    }

    /** Whether the client asked a node at all. */
    public boolean asked() {
        return completion == null || !completion.unasked();
    }

    /** {@link Operation#errorKind} of its completion; null without one. */
    public @Nullable ErrorKind errorKind() {
        return completion == null ? null : completion.errorKind();
    }

    /** How it ended; a call that never completed is as unknown as an {@code info}. */
    public Operation.Type outcome() {
        return completion == null ? Operation.Type.INFO : completion.type();
    }

    /** From invocation to completion, in nanoseconds; -1 when it has no completion or was not timed. */
    public long latency() {
        return completion == null || completion.time() < 0 || invocation.time() < 0
                ? -1
                : Math.max(0, completion.time() - invocation.time());
    }
}
