package io.schism.nemesis.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.Healing;
import io.schism.nemesis.NotNowException;
import io.schism.nemesis.Proof;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.MemoryControl;
import io.schism.nemesis.target.MemoryControl.Squeezed;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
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
    void provesTheKernelsDeedAndStartsTheNodeAgain() {
        Healing healing = new ExhaustMemory(List.of(second), memory, holds).inject();

        assertThat(healing.prove()).isEqualTo(new Proof(true, "n2 was OOM-killed 1 time", Map.of("n2", 1L)));
        healing.close();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void isLeftOutWhereAnotherFaultHoldsANode() {
        List<Function<Node, Hold>> others = List.of(holds::freeze, holds::pause, holds::kill);
        for (Function<Node, Hold> other : others) {
            try (Hold held = other.apply(second)) {
                assertThat(held).isNotNull();
                assertThatThrownBy(() -> new ExhaustMemory(List.of(first, second), memory, holds).inject())
                        .isInstanceOf(NotNowException.class)
                        .hasMessageContaining("something else killed or stopped it");
                assertThat(holds.state(first)).isEqualTo(State.RUNNING);
            }
            assertThat(cluster.healthy()).isTrue();
        }
    }

    @Test
    void claimsNoDeathThatTheKernelDidNotCount() {
        AtomicBoolean given = new AtomicBoolean();
        MemoryControl idle = new Squeezing(node -> killedBySomebodyElse(node, given));

        assertThatThrownBy(() -> new ExhaustMemory(List.of(second), idle, holds).inject())
                .isInstanceOf(NotNowException.class);

        assertThat(given).isTrue();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void startsAgainWhomItKilledWhenItCannotLimitTheOther() {
        MemoryControl half = new Squeezing(node -> {
            cluster.processes().kill(node);
            if (node.equals(second)) {
                throw new FaultException("could not limit the memory of n2");
            }
            return memory.squeeze(node);
        });

        assertThatThrownBy(() -> new ExhaustMemory(List.of(first, second), half, holds).inject())
                .isInstanceOf(FaultException.class)
                .hasMessage("could not limit the memory of n2");

        assertThat(cluster.healthy()).isTrue();
    }

    private Squeezed killedBySomebodyElse(Node node, AtomicBoolean given) {
        cluster.processes().kill(node);
        return new Squeezed() {
            @Override
            public long kills() {
                return 0;
            }

            @Override
            public void close() {
                given.set(true);
            }
        };
    }

    /** A memory control that delegates to the given function. */
    private record Squeezing(Function<Node, Squeezed> way) implements MemoryControl {
        @Override
        public Optional<String> refusal() {
            return Optional.empty();
        }

        @Override
        public Squeezed squeeze(Node node) {
            return way.apply(node);
        }
    }
}
