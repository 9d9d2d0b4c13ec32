package io.schism.core.internal.coverage;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.event.RunEvent;
import io.schism.checkers.spi.replica.Observation;
import io.schism.core.internal.event.EventBus;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.store.ClusterLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterLogTest {
    @Test
    void distinguishesANodeThatLostItsProgressFromOneThatMadeNone() {
        EventBus events = new EventBus(Duration.ZERO);
        ClusterLog log = ClusterEvents.follow(events);

        List.of(status("n1", 900), status("n2", 0), status("n1", 0))
                .forEach(status -> events.publish(new RunEvent.ReplicaObserved(status)));

        assertThat(log.highestApplied(new Node("n1"))).contains(900L);
        assertThat(log.highestApplied(new Node("n2"))).contains(0L);
    }

    private static Observation status(String node, long applied) {
        return new Observation.Status(
                node, new Observation.Timing(0, 0, false), true, false, 1, null, null, applied, applied);
    }
}
