package io.schism.nemesis.spi.family;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class PerNodeTest {
    private static final List<Node> THREE = List.of(new Node("n1"), new Node("n2"), new Node("n3"));

    private final Set<Node> affected = ConcurrentHashMap.newKeySet();

    @Test
    void appliesActionConcurrently() {
        CyclicBarrier allRunning = new CyclicBarrier(3);

        PerNode<Undo> all = PerNode.of(THREE, node -> {
            awaitBarrier(allRunning);
            return apply(node);
        });

        assertThat(affected).containsExactlyInAnyOrderElementsOf(THREE);
        all.close();
        assertThat(affected).isEmpty();
    }

    @Test
    void rollsBackAllWhenOneNodeFails() {
        assertThatThrownBy(() -> PerNode.of(THREE, node -> {
                    if (node.name().equals("n2")) {
                        throw new IllegalStateException("no");
                    }
                    return apply(node);
                }))
                .isInstanceOf(FaultException.class)
                .hasMessage("n2: java.lang.IllegalStateException: no");

        assertThat(affected).isEmpty();
    }

    @Test
    void closeUndoesOtherNodesAndIsRetryableWhenOneFails() {
        PerNode<Undo> all = PerNode.of(THREE, this::apply);
        affected.remove(THREE.get(0));

        assertThatThrownBy(all::close).hasMessage("n1 failed to undo");
        assertThat(affected).isEmpty();
        affected.addAll(THREE);
        all.close();
        assertThat(affected).isEmpty();
    }

    @Test
    void reportsEveryFailure() {
        PerNode<Undo> all = PerNode.of(THREE, this::apply);
        affected.clear();

        assertThatThrownBy(all::close)
                .hasMessage("n1 failed to undo")
                .satisfies(failure -> assertThat(failure.getSuppressed()).hasSize(2));
    }

    private Undo apply(Node node) {
        affected.add(node);
        return () -> {
            if (!affected.remove(node)) {
                throw new FaultException(node + " failed to undo");
            }
        };
    }

    private static void awaitBarrier(CyclicBarrier barrier) {
        try {
            barrier.await();
        } catch (InterruptedException | java.util.concurrent.BrokenBarrierException e) {
            throw new FaultException("the actions did not run concurrently", e);
        }
    }

    private interface Undo extends AutoCloseable {
        @Override
        void close();
    }
}
