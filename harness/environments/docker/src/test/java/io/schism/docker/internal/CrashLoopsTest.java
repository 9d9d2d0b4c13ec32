package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.internal.TrialStartResult.Replica;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CrashLoopsTest {
    private static final TrialStartResult NODE = container("node", Set.of());

    private final CrashLoops loops = new CrashLoops();

    @Test
    void reportsContainerThatKeepsExiting() {
        assertThat(update(3, Set.of(5432))).isEmpty();
        assertThat(update(7, Set.of(5432))).containsExactly(NODE);
    }

    @Test
    void excusesRestartsWhileAnotherContainerIsStarting() {
        assertThat(update(9, Set.of())).isEmpty();
        assertThat(update(10, Set.of(5432))).isEmpty();
        assertThat(update(11, Set.of(5432))).containsExactly(NODE);
    }

    private List<TrialStartResult> update(int restarts, Set<Integer> portsOfDatabase) {
        return loops.update(
                List.of(NODE, container("database", portsOfDatabase)),
                replica -> replica.equals(NODE.replica()) ? restarts : 0);
    }

    private static TrialStartResult container(String service, Set<Integer> listening) {
        return new TrialStartResult(
                new Replica(service, 1), true, listening, Set.of(), Optional.empty(), DataFinder.NOTHING);
    }
}
