package io.schism.core.internal.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.event.RunEvent.ProcessExited;
import io.schism.api.spi.event.RunEvent.RoleChanged;
import io.schism.core.internal.event.EventBus;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange.Role;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReportedLeaderTest {
    private final EventBus events = new EventBus(Duration.ZERO);
    private final ReportedLeader leader = new ReportedLeader();

    @BeforeEach
    void electFirstLeader() {
        leader.follow(events);
        elect(1, "n1");
    }

    @Test
    void measuresOnlyTheFirstFailover() {
        kill(10, "n1");
        assertThat(leader.firstFailover()).isNotDone();

        elect(17, "n2");
        elect(40, "n3");

        assertThat(leader.firstFailover()).isCompletedWithValue(Duration.ofSeconds(7));
    }

    @Test
    void ignoresAnElectionForWhichMoreNodesWereStopped() {
        kill(10, "n1");
        kill(11, "n3");
        elect(30, "n2");

        assertThat(leader.firstFailover()).isNotDone();
    }

    @Test
    void ignoresTheLossOfAFollower() {
        kill(10, "n3");
        elect(30, "n2");

        assertThat(leader.firstFailover()).isNotDone();
    }

    private void elect(int second, String node) {
        events.publish(new RoleChanged(Duration.ofSeconds(second).toNanos(), new Node(node), Role.LEADER, second));
    }

    private void kill(int second, String node) {
        events.publish(new ProcessExited(Duration.ofSeconds(second).toNanos(), new Node(node), true));
    }
}
