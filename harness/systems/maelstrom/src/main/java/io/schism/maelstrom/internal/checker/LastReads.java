package io.schism.maelstrom.internal.checker;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.Map;
import java.util.TreeMap;

/**
 * The last final read of each process. A final read is invoked with the value {@link #FINAL}, after the last write.
 *
 * @param succeeded the history index of the last {@code ok} final read, by process
 * @param unsuccessful the history index of an invocation, for each process whose final reads all failed or timed out
 */
record LastReads(Map<Integer, Integer> succeeded, Map<Integer, Integer> unsuccessful) {
    static final String FINAL = "final";

    static LastReads of(History history) {
        Map<Integer, Integer> succeeded = new TreeMap<>();
        Map<Integer, Integer> unsuccessful = new TreeMap<>();
        for (int i = 0; i < history.size(); i++) {
            Operation read = history.get(i);
            if (read.type() != Operation.Type.INVOKE || !read.f().equals("read") || !FINAL.equals(read.value())) {
                continue;
            }
            int end = history.pairOf(i);
            if (end != History.NONE && history.get(end).type() == Operation.Type.OK) {
                succeeded.put(read.process(), end);
                unsuccessful.remove(read.process());
            } else if (!succeeded.containsKey(read.process())) {
                unsuccessful.put(read.process(), i);
            }
        }
        return new LastReads(succeeded, unsuccessful);
    }

    /**
     * Returns the reason for an unknown verdict: no final read succeeded at all, or all final reads of some process
     * failed or timed out. Call only in one of these two cases.
     */
    String unknownReason(History history, String subject) {
        return succeeded.isEmpty()
                ? "no final read of " + subject + " succeeded, so it is unknown whether the nodes converged"
                : "no final read by "
                        + history.get(unsuccessful.values().iterator().next()).describeProcess() + " succeeded";
    }
}
