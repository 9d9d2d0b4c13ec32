package io.schism.nightly.internal.canary;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.nightly.internal.store.CanaryResult;
import io.schism.workloads.Workload;
import io.schism.workloads.memory.Bug;
import io.schism.workloads.memory.MemoryCluster;
import io.schism.workloads.memory.SimulatedRun;
import io.schism.workloads.spi.catalog.Workloads;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plants violations in the histories of the built-in workloads on a correct store. */
class CheckerTrialIT {
    @ParameterizedTest
    @ValueSource(strings = {"register", "store", "versioned-register", "append", "wr", "set", "counter", "kubernetes"})
    void detectsALostWrite(String name) {
        Workload workload = Workloads.named(name);

        assertThat(CheckerTrial.of(checkersOf(workload), historyOf(workload))).isEqualTo(CanaryResult.LOST_WRITE);
    }

    @ParameterizedTest
    @MethodSource("io.schism.workloads.memory.SeededBugs#workloads")
    void detectsAPlantInTheWholeHistoryAndMissesNoneInAPrefix(String name) {
        Workload workload = Workloads.named(name);
        List<Checker> checkers = checkersOf(workload);
        History history = historyOf(workload);

        assertThat(CheckerTrial.of(checkers, history)).matches(CanaryResult::detected);
        for (int size = 1; size < history.size(); size += 1 + size / 2) {
            assertThat(CheckerTrial.of(checkers, History.of(history.operations().subList(0, size))))
                    .as("the first %d lines", size)
                    .isNotEqualTo(CanaryResult.MISSED);
        }
    }

    private static List<Checker> checkersOf(Workload workload) {
        return workload.checkers(CheckerOptions.ofDefaults().withOwnRun(true));
    }

    private static History historyOf(Workload workload) {
        return SimulatedRun.run(workload, SimulatedRun.options(3, Duration.ofSeconds(4)), MemoryCluster.with(Bug.NONE));
    }
}
