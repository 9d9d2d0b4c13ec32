package io.schism.results.spi.run;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Pairs selected operations of a history into calls; see {@link RecordedCall#of(List, History)}. */
final class CallPairing {
    private static final Comparator<Operation> BY_INDEX = Comparator.comparingLong(Operation::index);

    private CallPairing() {}

    static List<RecordedCall> pair(List<Operation> operations, History history) {
        List<RecordedCall> calls = new ArrayList<>();
        PendingInvocations open = new PendingInvocations();
        for (Operation operation : operations) {
            if (!operation.ofClient()) {
                continue;
            }
            Operation invocation = open.complete(operation);
            if (operation.type() != Operation.Type.INVOKE) {
                calls.add(
                        new RecordedCall(invocation == null ? counterpart(operation, history) : invocation, operation));
                continue;
            }
            if (invocation != null) {
                calls.add(complete(invocation, history));
            }
            open.add(operation);
        }
        open.remaining().forEach(left -> calls.add(complete(left, history)));
        calls.sort(Comparator.comparing(RecordedCall::invocation, BY_INDEX));
        return calls;
    }

    private static RecordedCall complete(Operation invocation, History history) {
        Operation completion = counterpart(invocation, history);
        return new RecordedCall(invocation, completion.equals(invocation) ? null : completion);
    }

    /** Returns the matching invocation or completion, or the operation itself if the history lacks one. */
    private static Operation counterpart(Operation operation, History history) {
        int offset = Collections.binarySearch(history.operations(), operation, BY_INDEX);
        if (offset < 0 || history.get(offset).process() != operation.process()) {
            return operation;
        }
        int pair = history.pairOf(offset);
        return pair == History.NONE ? operation : history.get(pair);
    }
}
