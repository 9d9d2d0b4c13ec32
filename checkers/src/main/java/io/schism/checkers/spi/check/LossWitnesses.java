package io.schism.checkers.spi.check;

import io.schism.checkers.history.Operation;
import java.util.HashSet;
import java.util.Set;

/**
 * Distinguishes a lost write from a stale read at the end of a history. One read that lacks a write may come from a
 * node that lags. The write is lost only if the last reads of its key lack it, and they come from at least two
 * processes and from every node that has served the key. Not thread-safe.
 */
public final class LossWitnesses {
    private final Set<String> nodes = new HashSet<>();
    private final Set<String> lackingNodes = new HashSet<>();
    private final Set<Integer> lackingProcesses = new HashSet<>();

    /** Records a successful operation on the key. */
    public void served(Operation completion) {
        if (completion.node() != null) {
            nodes.add(completion.node());
        }
    }

    /** Records that one of the last reads lacks the write, and returns whether it adds a witness that was needed. */
    public boolean lacks(Operation completion) {
        boolean process = lackingProcesses.size() < 2 && lackingProcesses.add(completion.process());
        boolean node = completion.node() != null && lackingNodes.add(completion.node());
        return process || node;
    }

    /** Forgets the reads that lack the write, because they turned out not to be the last. */
    public void reset() {
        lackingProcesses.clear();
        lackingNodes.clear();
    }

    /** Returns whether the reads show that the write is lost. */
    public boolean showLoss() {
        return lackingProcesses.size() > 1 && lackingNodes.containsAll(nodes);
    }
}
