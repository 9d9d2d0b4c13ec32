package io.schism.checkers.convergence;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.Map;
import java.util.TreeMap;

/**
 * The last final read of each process. A final read is invoked with the value {@link #FINAL}, after the last write.
 *
 * @param answered the history index of the last {@code ok} final read, by process
 * @param silent the history index of an invocation, for each process whose final reads all failed or timed out
 */
record LastReads(Map<Integer, Integer> answered, Map<Integer, Integer> silent) {
    static final String FINAL = "final";

    static LastReads of(History history) {
        Map<Integer, Integer> answered = new TreeMap<>();
        Map<Integer, Integer> silent = new TreeMap<>();
        for (int i = 0; i < history.size(); i++) {
            Operation read = history.get(i);
            if (read.type() != Operation.Type.INVOKE || !read.f().equals("read") || !FINAL.equals(read.value())) {
                continue;
            }
            int end = history.pairOf(i);
            if (end != History.NONE && history.get(end).type() == Operation.Type.OK) {
                answered.put(read.process(), end);
                silent.remove(read.process());
            } else if (!answered.containsKey(read.process())) {
                silent.put(read.process(), i);
            }
        }
        return new LastReads(answered, silent);
    }

    /**
     * Explains why the final state is unknown. Requires that no final read succeeded, or that some process has none.
     */
    String missing(History history, String what) {
        return answered.isEmpty()
                ? "no final read of " + what + " succeeded, so it is unknown whether the nodes converged"
                : "no final read by "
                        + history.get(silent.values().iterator().next()).describeProcess() + " succeeded";
    }
}
