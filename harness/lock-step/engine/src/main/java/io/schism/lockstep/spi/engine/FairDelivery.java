package io.schism.lockstep.spi.engine;

import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.lockstep.spi.engine.HeldMessages.Held;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Delivers the messages of an episode in the order in which they were sent. Without latency, an immediate retry would
 * repeat forever before any timer could end it, so delivery is throttled once an exchange seems endless. Not
 * thread-safe.
 */
final class FairDelivery {
    private static final int MAX_BATCH = 500;
    private static final int THROTTLED_BATCH = 6;

    /** A leader may respond to each heartbeat response with another heartbeat, until one of its timers fires. */
    private static final int MAX_ECHOES = 8;

    private final Stepper stepper;
    private final HeldMessages messages;
    private int batch = MAX_BATCH;

    FairDelivery(Stepper stepper, HeldMessages messages) {
        this.stepper = stepper;
        this.messages = messages;
    }

    /** Delivers messages until none is left or the batch is complete. Throttling delays only their consequences. */
    void drain() throws IOException {
        Map<List<Node>, Integer> heartbeats = new HashMap<>();
        int limit = Math.min(MAX_BATCH, batch + messages.all().size());
        for (int i = 0; i < limit && !messages.all().isEmpty() && !stepper.ended(); i++) {
            Held next = messages.all().get(0);
            ScheduleStep delivery = messages.stepFor(next);
            if (isHeartbeat(next) && heartbeats.merge(delivery.nodes(), 1, Integer::sum) > maxEchoes()) {
                var _ = messages.discard(delivery);
            } else {
                stepper.perform(delivery);
            }
        }
        batch = messages.all().isEmpty() ? Math.min(MAX_BATCH, 2 * batch) : THROTTLED_BATCH;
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
