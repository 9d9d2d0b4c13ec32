package io.schism.lockstep.spi.engine.log;

import io.schism.nemesis.control.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds the writes that have several log entries, from what the nodes report, and tells whether a snapshot explains
 * that. It does if the leader that accepted a retry knew the previous entry only from a snapshot. Not thread-safe.
 */
public final class RepeatedCalls {
    /** For each call ID, the terms of its applied entries by their indexes. */
    private final Map<Long, NavigableMap<Long, Long>> entries = new HashMap<>();

    /** What the leader knew when it first accepted a call in a term. */
    private final Map<Proposal, Knowledge> proposals = new HashMap<>();

    private final Map<Node, Long> snapshots = new HashMap<>();

    /** For each node, the latest index at which it has applied each call since its start. */
    private final Map<Node, Map<Long, Long>> appliedSinceStart = new HashMap<>();

    private record Proposal(long callId, long term) {}

    private record Knowledge(long snapshot, long applied) {
        boolean onlyFromSnapshot(long index) {
            return applied < index && index <= snapshot;
        }
    }

    public void started(Node node) {
        snapshots.remove(node);
        appliedSinceStart.remove(node);
    }

    public void loadedSnapshot(Node node, long index) {
        snapshots.put(node, index);
    }

    public void proposed(Node node, long callId, long term) {
        proposals.putIfAbsent(
                new Proposal(callId, term),
                new Knowledge(snapshots.getOrDefault(node, 0L), appliedAt(node).getOrDefault(callId, 0L)));
    }

    public void applied(Node node, long callId, long term, long index) {
        entries.computeIfAbsent(callId, _ -> new TreeMap<>()).put(index, term);
        appliedAt(node).put(callId, index);
    }

    private Map<Long, Long> appliedAt(Node node) {
        return appliedSinceStart.computeIfAbsent(node, _ -> new HashMap<>());
    }

    /** Returns the indexes of each call that has several entries; empty unless snapshots explain all of them. */
    public Map<Long, List<Long>> explainedBySnapshots() {
        Map<Long, List<Long>> repeated = new HashMap<>();
        for (var call : entries.entrySet()) {
            NavigableMap<Long, Long> terms = call.getValue();
            for (var repeat : terms.tailMap(terms.firstKey(), false).entrySet()) {
                Knowledge leader = proposals.get(new Proposal(call.getKey(), repeat.getValue()));
                if (leader == null || !leader.onlyFromSnapshot(terms.lowerKey(repeat.getKey()))) {
                    return Map.of();
                }
                repeated.put(call.getKey(), List.copyOf(terms.keySet()));
            }
        }
        return repeated;
    }
}
