package io.schism.nemesis.internal.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.MemoryControl;
import io.schism.nemesis.control.MemoryControl.MemoryLimit;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.simulated.SimulatedCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ExhaustMemoryTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final Controls controls = cluster.allControls();
    private final SharedProcesses holds = controls.processes();
    private final MemoryControl memory = controls.get(Control.MEMORY);
    private final Node first = cluster.node(1);
    private final Node second = cluster.node(2);

    @Test
    void verifiesOomKillAndRestartsNode() {
        ActiveFault activeFault = new ExhaustMemory(List.of(second), memory, holds).inject();

        assertThat(activeFault.verify())
                .isEqualTo(new Verification(true, "n2 was OOM-killed 1 time", Map.of("n2", 1L)));
        activeFault.close();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void noticesOomKillAfterAnotherFaultRestartedTheNode() {
        MemoryControl overlapped = new ScriptedMemory(node -> {
            MemoryLimit limit = memory.limitBelowUsage(node);
            holds.restore(node);
            return limit;
        });

        try (ActiveFault activeFault = new ExhaustMemory(List.of(second), overlapped, holds).inject()) {
            assertThat(activeFault.verify())
                    .isEqualTo(new Verification(true, "n2 was OOM-killed 1 time", Map.of("n2", 1L)));
        }
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void isSkippedWhenAnotherFaultStoppedATarget() {
        List<Function<Node, Hold>> others = List.of(holds::freeze, holds::pause, holds::kill);
        for (Function<Node, Hold> other : others) {
            try (Hold held = other.apply(second)) {
                assertThat(held).isNotNull();
                assertThatThrownBy(() -> new ExhaustMemory(List.of(first, second), memory, holds).inject())
                        .isInstanceOf(FaultSkippedException.class)
                        .hasMessageContaining("something else killed or stopped it");
                assertThat(holds.state(first)).isEqualTo(State.RUNNING);
            }
            assertThat(cluster.healthy()).isTrue();
        }
    }

    @Test
    void isSkippedWhenNodeDiesWithoutOomKill() {
        AtomicBoolean limitRemoved = new AtomicBoolean();
        MemoryControl idle = new ScriptedMemory(node -> killWithoutOom(node, limitRemoved));

        assertThatThrownBy(() -> new ExhaustMemory(List.of(second), idle, holds).inject())
                .isInstanceOf(FaultSkippedException.class);

        assertThat(limitRemoved).isTrue();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void restartsKilledNodesWhenLimitingAnotherFails() {
        MemoryControl half = new ScriptedMemory(node -> {
            cluster.processes().kill(node);
            if (node.equals(second)) {
                throw new FaultException("could not limit the memory of n2");
            }
            return memory.limitBelowUsage(node);
        });

        assertThatThrownBy(() -> new ExhaustMemory(List.of(first, second), half, holds).inject())
                .isInstanceOf(FaultException.class)
                .hasMessage("could not limit the memory of n2");

        assertThat(cluster.healthy()).isTrue();
    }

    private MemoryLimit killWithoutOom(Node node, AtomicBoolean limitRemoved) {
        cluster.processes().kill(node);
        return new MemoryLimit() {
            @Override
            public long kills() {
                return 0;
            }

            @Override
            public void close() {
                limitRemoved.set(true);
            }
        };
    }

    /** A memory control that delegates to the given function. */
    private record ScriptedMemory(Function<Node, MemoryLimit> behavior) implements MemoryControl {
        @Override
        public Optional<String> unsupportedReason() {
            return Optional.empty();
        }

        @Override
        public MemoryLimit limitBelowUsage(Node node) {
            return behavior.apply(node);
        }
    }
}
