package io.schism.lockstep.spi.engine.cluster;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.lockstep.LockStep.Message;
import io.schism.nemesis.control.Node;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Counts the messages that are no mere repeats, which tells a long exchange from an endless one. Not thread-safe. */
final class MessageNovelty {
    private final Set<Content> seen = new HashSet<>();

    /**
     * The snapshot chunks on each link since its last entries or its last completed transfer. Chunks have equal
     * descriptions, so only this tells them apart.
     */
    private final Map<List<Node>, Integer> chunks = new HashMap<>();

    private long count;

    private record Content(
            List<Node> link,
            String kind,
            long term,
            long index,
            long commit,
            boolean rejected,
            int entries,
            int chunk) {}

    /** A message without a Raft description always counts. */
    void add(Message message) {
        if (message.raft().isEmpty()
                || seen.add(contentOf(message, message.raft().get()))) {
            count++;
        }
    }

    private Content contentOf(Message message, RaftMessage raft) {
        List<Node> link = List.of(message.from(), message.to());
        if (!raft.entries().isEmpty()) {
            chunks.remove(link);
        }
        if (raft.type() == MessageType.SNAPSHOT_RESPONSE && !raft.rejected()) {
            chunks.remove(List.of(message.to(), message.from()));
        }
        int chunk = raft.type() == MessageType.SNAPSHOT ? chunks.merge(link, 1, Integer::sum) : 0;
        return new Content(
                link,
                message.kind(),
                raft.term(),
                raft.index(),
                raft.commit(),
                raft.rejected(),
                raft.entries().size(),
                chunk);
    }

    /** Forgets the messages so far, because a fault may have made it necessary to repeat them. */
    void forget() {
        seen.clear();
    }

    long count() {
        return count;
    }
}
