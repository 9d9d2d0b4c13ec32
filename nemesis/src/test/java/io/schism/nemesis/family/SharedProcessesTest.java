package io.schism.nemesis.family;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.simulated.SimulatedFreezer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedProcessesTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final SimulatedFreezer freezer = new SimulatedFreezer();
    private final SharedProcesses holds = new SharedProcesses(cluster.processes(), Optional.of(freezer));
    private final Node node = cluster.node(1);

    @Test
    void restartsNodeOnlyWhenLastKillIsReleased() {
        Hold first = holds.kill(node);
        Hold second = holds.terminate(node);

        first.close();

        assertThat(holds.state(node)).isEqualTo(State.DEAD);
        second.close();
        assertThat(holds.state(node)).isEqualTo(State.RUNNING);
    }

    @Test
    void nodeIsPausedWhenKillHealsDuringPause() {
        Hold pause = holds.pause(node);
        Hold kill = holds.kill(node);

        kill.close();

        assertThat(holds.state(node)).isEqualTo(State.PAUSED);
        pause.close();
        assertThat(holds.state(node)).isEqualTo(State.RUNNING);
    }

    @Test
    void nodeStaysDeadWhenPauseHealsDuringKill() {
        Hold kill = holds.kill(node);
        Hold pause = holds.pause(node);

        pause.close();

        assertThat(holds.state(node)).isEqualTo(State.DEAD);
        kill.close();
        assertThat(holds.state(node)).isEqualTo(State.RUNNING);
    }

    @Test
    void restartsNodeWhenActionIsInterrupted() {
        assertThatThrownBy(() -> holds.whileDead(node, dead -> {
                    Thread.currentThread().interrupt();
                    throw new FaultException("interrupted");
                }))
                .hasMessage("interrupted");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(holds.state(node)).isEqualTo(State.RUNNING);
    }

    /** The kernel reports an empty or still-freezing cgroup as not frozen, but new processes in it still freeze. */
    @Test
    void thawsNodeEvenWhenNotReportedFrozen() {
        Hold freeze = holds.freeze(node);
        freezer.hide(true);

        freeze.close();

        freezer.hide(false);
        assertThat(freezer.frozen(node)).isFalse();
    }

    @Test
    void thawsNodeForKillAndRefreezesAfterRestart() {
        Hold freeze = holds.freeze(node);
        Hold kill = holds.kill(node);
        assertThat(freezer.frozen(node)).isFalse();

        kill.close();

        assertThat(freezer.frozen(node)).isTrue();
        freeze.close();
        assertThat(freezer.frozen(node)).isFalse();
        assertThat(holds.state(node)).isEqualTo(State.RUNNING);
    }

    @Test
    void restartLeavesKilledNodeDead() {
        Hold kill = holds.kill(node);

        holds.restart(node);

        assertThat(holds.state(node)).isEqualTo(State.DEAD);
        kill.close();
    }

    @Test
    void restartLeavesPausedNodePausedWithNewPid() {
        Hold pause = holds.pause(node);
        Optional<Long> before = holds.pid(node);

        holds.restart(node);

        assertThat(holds.state(node)).isEqualTo(State.PAUSED);
        assertThat(holds.pid(node)).isPresent().isNotEqualTo(before);
        pause.close();
    }

    @Test
    void restoresCrashedNodeUnlessHeldDead() {
        cluster.processes().kill(node);
        holds.restore(node);
        assertThat(holds.state(node)).isEqualTo(State.RUNNING);

        Hold kill = holds.kill(node);
        holds.restore(node);
        assertThat(holds.state(node)).isEqualTo(State.DEAD);
        kill.close();
    }

    @Test
    void closeIsIdempotent() {
        Hold first = holds.kill(node);
        Hold second = holds.kill(node);

        first.close();
        first.close();

        assertThat(holds.state(node)).isEqualTo(State.DEAD);
        second.close();
    }

    @Test
    void closeRetriesAfterFailure() {
        Hold kill = holds.kill(node);
        cluster.processes().failStarts(1);

        assertThatThrownBy(kill::close).isInstanceOf(FaultException.class);
        kill.close();

        assertThat(holds.state(node)).isEqualTo(State.RUNNING);
    }

    @Test
    void releasesHoldWhenStateCannotBeReached() {
        SharedProcesses noFreezer = new SharedProcesses(cluster.processes(), Optional.empty());

        assertThatThrownBy(() -> noFreezer.freeze(node)).isInstanceOf(FaultException.class);

        noFreezer.kill(node).close();
        assertThat(cluster.healthy()).isTrue();
    }

    /**
     * Applies and heals process faults at random. Each node must be in the highest-precedence state that its active
     * faults require, and all nodes must run at the end.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    @Tag("slow")
    void randomHoldsAreHonoredAndEndInHealthyCluster(long seed) {
        Random random = new Random(seed);
        List<OpenHold> open = new ArrayList<>();
        for (int step = 0; step < 2_000; step++) {
            if (!open.isEmpty() && random.nextInt(5) < 2) {
                open.remove(random.nextInt(open.size())).hold().close();
            } else {
                applyRandomAction(random, open);
            }
            cluster.nodes().forEach(each -> assertMet(each, open, seed));
        }
        open.forEach(openHold -> openHold.hold().close());

        assertThat(cluster.healthy()).as("seed " + seed).isTrue();
        assertThat(cluster.nodes()).noneMatch(freezer::frozen);
    }

    private void applyRandomAction(Random random, List<OpenHold> open) {
        Node victim = cluster.nodes().get(random.nextInt(3));
        switch (random.nextInt(7)) {
            case 0 -> open.add(new OpenHold(victim, Kind.DEAD, holds.kill(victim)));
            case 1 -> open.add(new OpenHold(victim, Kind.DEAD, holds.terminate(victim)));
            case 2, 3 -> open.add(new OpenHold(victim, Kind.PAUSED, holds.pause(victim)));
            case 4 -> open.add(new OpenHold(victim, Kind.FROZEN, holds.freeze(victim)));
            case 5 -> holds.restart(victim);
            default -> {
                cluster.processes().kill(victim);
                freezer.thaw(victim);
                holds.restore(victim);
            }
        }
    }

    private void assertMet(Node each, List<OpenHold> open, long seed) {
        State state = holds.state(each);
        if (isHeld(each, Kind.DEAD, open)) {
            assertThat(state).as("seed " + seed).isEqualTo(State.DEAD);
        } else if (isHeld(each, Kind.FROZEN, open)) {
            assertThat(freezer.frozen(each)).as("seed " + seed).isTrue();
        } else {
            assertThat(freezer.frozen(each)).as("seed " + seed).isFalse();
            assertThat(state)
                    .as("seed " + seed)
                    .isEqualTo(isHeld(each, Kind.PAUSED, open) ? State.PAUSED : State.RUNNING);
        }
    }

    private static boolean isHeld(Node node, Kind kind, List<OpenHold> open) {
        return open.stream().anyMatch(openHold -> openHold.node().equals(node) && openHold.kind() == kind);
    }

    private enum Kind {
        DEAD,
        FROZEN,
        PAUSED
    }

    private record OpenHold(Node node, Kind kind, Hold hold) {}
}
