package io.schism.learn.internal.play;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.learn.internal.play.ClusterSampler.Sample;
import io.schism.learn.internal.play.Frame.LinkState;
import io.schism.learn.internal.play.Frame.NodeState;
import io.schism.nemesis.control.Link;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** n1 leads, loses one link, and is paused at 100; n2 takes over at 130 and is killed at 300; n3 takes over at 345. */
class FrameTest {
    private static final List<RoleChange> ROLES =
            List.of(leads("n1", 0, 1), leads("n2", 130, 2), leads("n3", 345, 3), leads("n1", 900, 4));
    private static final List<FaultPeriod> FAULTS = List.of(
            fault("partition", 50, 200, List.of(), List.of(new Link("n1", "n3"))),
            fault("pause", 100, 200, List.of("n1"), List.of()),
            fault("kill", 300, 400, List.of("n2"), List.of()),
            fault("pause", 500, 510, List.of("n3"), List.of()));

    @Test
    void pausedLeaderKeepsItsRole() {
        Frame frame = at(150);

        assertThat(frame.nodes().get(0)).isEqualTo(new NodeState("n1", Role.LEADER, 1, -1, "pause", false));
        assertThat(frame.leader()).contains("n2");
        assertThat(frame.links())
                .filteredOn(LinkState::cut)
                .containsExactly(new LinkState("n1", "n3", true, false, -1));
    }

    @Test
    void killedLeaderHasNoRoleUntilItReportsOne() {
        assertThat(at(320).nodes().get(1)).isEqualTo(new NodeState("n2", null, 2, -1, "kill", false));
        assertThat(at(450).nodes().get(1)).isEqualTo(new NodeState("n2", null, 2, -1, null, false));
        assertThat(at(450).faults()).isEmpty();
    }

    @Test
    void measuresFailoverFromTheLastActiveFaultOnTheLeader() {
        assertThat(Failover.of(ROLES, FAULTS))
                .containsExactly(new Failover("pause", "n2", 2, 30), new Failover("kill", "n3", 3, 45));
    }

    private static Frame at(long time) {
        return Frame.of(List.of("n1", "n2", "n3"), ROLES, FAULTS, time, Sample.NONE);
    }

    private static RoleChange leads(String node, long time, long term) {
        return new RoleChange(node, time, time, Role.LEADER, term);
    }

    private static FaultPeriod fault(String family, long begun, long healed, List<String> down, List<Link> cut) {
        return new FaultPeriod(
                begun,
                family,
                "",
                StoredEffects.byName(family, ""),
                family,
                new FaultPeriod.Reach(down, down, cut.stream().map(Link::ends).toList()),
                new FaultPeriod.Timing(null, begun, healed, null, 0),
                new FaultPeriod.MeasuredEffect(true, "", Map.of()),
                "");
    }

    @Test
    void faultsHaveTheKeysThatThePageReads() throws Exception {
        FaultPeriod fault = new FaultPeriod(
                1,
                "pause",
                "",
                StoredEffects.byName("pause", ""),
                "pause n1",
                new FaultPeriod.Reach(List.of("n1"), List.of(), List.of()),
                new FaultPeriod.Timing(0L, null, null, null, 0),
                new FaultPeriod.MeasuredEffect(true, "no response", Map.of()),
                "");

        assertThat(Json.plainMapper().readTree(Json.line(fault)).propertyNames())
                .contains("targets", "cut", "happened", "evidence");
    }
}
