package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.event.RunEvent.FaultChanged;
import io.schism.api.spi.event.RunEvent.ReplicaObserved;
import io.schism.checkers.spi.replica.Observation;
import io.schism.checkers.spi.replica.Observation.NoResponse;
import io.schism.checkers.spi.replica.Observation.Query;
import io.schism.checkers.spi.replica.Observation.Status;
import io.schism.checkers.spi.replica.Observation.Timing;
import io.schism.core.internal.event.EventBus;
import io.schism.nemesis.Impact;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Before;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Begun;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Healed;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Planned;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RunProgressTest {
    private final EventBus events = new EventBus(Duration.ZERO);
    private final RunProgress progress = new RunProgress(events);

    @Test
    void listsActiveFaults() {

        events.publish(event(1, "pause n1", new Planned()));
        events.publish(event(
                2,
                "kill n2",
                new Begun(Duration.ZERO, Duration.ZERO, Before.UNKNOWN, Impact.on(List.of()), List.of())));
        events.publish(event(
                1,
                "pause n1",
                new Begun(Duration.ZERO, Duration.ZERO, Before.UNKNOWN, Impact.on(List.of()), List.of())));
        assertThat(progress.faults()).containsExactly("pause n1", "kill n2");

        events.publish(event(2, "kill n2", new Healed(Duration.ZERO, 1)));
        assertThat(progress.faults()).containsExactly("pause n1");
    }

    @Test
    void namesTheRespondingLeaderWithTheHighestTerm() {

        Timing timing = new Timing(0, 0, false);

        observe(new Status("n2", timing, true, false, 1, null, null, 0, 0));
        assertThat(progress.describeLeader()).isEmpty();

        observe(new Status("n2", timing, true, true, 3, null, null, 0, 0));
        observe(new Status("n1", timing, true, true, 2, null, null, 0, 0));
        observe(new NoResponse("n2", timing, Query.HASH, "compacted"));
        assertThat(progress.describeLeader()).contains("leader n2, term 3");

        observe(new Status("n1", timing, true, false, 3, null, "n2", 0, 0));
        observe(new NoResponse("n2", timing, Query.STATUS, "timeout"));
        assertThat(progress.describeLeader()).contains("no leader");
    }

    private void observe(Observation observation) {
        events.publish(new ReplicaObserved(observation));
    }

    private static FaultChanged event(int id, String name, FaultEvent.Details what) {
        PlannedFault planned = new PlannedFault(id, Duration.ZERO, Duration.ZERO, "kill", "one", 1, Map.of());
        return new FaultChanged(new FaultEvent(planned, 0, name, List.of(), what));
    }
}
