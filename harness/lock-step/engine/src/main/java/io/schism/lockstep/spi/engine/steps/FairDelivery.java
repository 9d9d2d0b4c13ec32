package io.schism.lockstep.spi.engine.steps;

import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.nemesis.control.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the batches in which messages are delivered. Without latency, an immediate retry would repeat forever before
 * any timer could end it, so delivery is throttled once an exchange seems endless. Not thread-safe.
 */
final class FairDelivery {
    private static final int MAX_BATCH = 500;
    private static final int THROTTLED_BATCH = 6;

    /** A leader may respond to each heartbeat response with another heartbeat, until one of its timers fires. */
    private static final int MAX_ECHOES = 8;

    private final Map<List<Node>, Integer> heartbeats = new HashMap<>();
    private int batch = MAX_BATCH;

    /** Begins a batch, and returns its limit. Throttling delays only the consequences of the waiting messages. */
    int beginBatch(int waiting) {
        heartbeats.clear();
        return Math.min(MAX_BATCH, batch + waiting);
    }

    /** Counts the next message of the batch, and returns whether it is an echo of a heartbeat that must be dropped. */
    boolean drops(Held next) {
        return isHeartbeat(next)
                && heartbeats.merge(
                                List.of(next.message().from(), next.message().to()), 1, Integer::sum)
                        > maxEchoes();
    }

    void endBatch(boolean drained) {
        batch = drained ? Math.min(MAX_BATCH, 2 * batch) : THROTTLED_BATCH;
    }

    /** Lifts the throttling for one batch, in case the exchange is a long transfer and not a loop. */
    void unthrottle() {
        batch = MAX_BATCH;
    }

    /** A small batch must end an echo too, or that would pass for a message loop. */
    private int maxEchoes() {
        return batch < MAX_BATCH ? 1 : MAX_ECHOES;
    }

    private static boolean isHeartbeat(Held held) {
        return held.message().kind().equals("heartbeat")
                || held.message()
                        .raft()
                        .filter(raft -> raft.type() == MessageType.HEARTBEAT)
                        .isPresent();
    }
}
