package io.schism.workloads.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.RevisionedStore.LockStore;
import io.schism.workloads.client.RevisionedStore.MultiVersionStore;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.RevisionedStore.TransactionalStore;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.memory.Bug;
import io.schism.workloads.memory.MemoryCluster;
import io.schism.workloads.memory.SimulatedRun;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreCapabilitiesTest {
    private final StoreWorkload workload = new StoreWorkload();

    @ParameterizedTest
    @ValueSource(classes = {RangeStore.class, TransactionalStore.class, MultiVersionStore.class, WatchableStore.class})
    void usesExactlyTheCapabilitiesOfTheStore(Class<?> capability) {
        Set<Class<?>> used = new HashSet<>();

        for (Operation operation : run(Bug.NONE, capability).operations()) {
            if (operation.type() == Operation.Type.INVOKE) {
                collect(StoreRequest.of(operation.f(), operation.value()), used);
            }
        }

        assertThat(used).containsExactly(capability);
    }

    @Test
    void isValidWithOnlySingleKeyRequestsAndWatches() {
        CheckResult result = SimulatedRun.check(workload, run(Bug.NONE, WatchableStore.class));

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
    }

    @Test
    void isUnknownOnCorrectStoreWithoutWatches() {
        CheckResult result = SimulatedRun.check(workload, run(Bug.NONE, RangeStore.class, TransactionalStore.class));

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.UNKNOWN);
    }

    @ParameterizedTest
    @EnumSource(names = {"STALE_READS", "WRITES_LOST", "WRITES_DOUBLED"})
    void detectsBugWithoutWatches(Bug bug) {
        CheckResult result = SimulatedRun.check(workload, run(bug, RevisionedStore.class));

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void listsWhatItLeavesOut() {
        assertThat(workload.untested(options(LockStore.class, MultiVersionStore.class, FilteredWatchStore.class)))
                .isEmpty();
        assertThat(workload.untested(options(WatchableStore.class, RangeStore.class, MultiVersionStore.class)))
                .contains("not tested, because the system lacks them: transactions, single-key watches, leases, locks");
        assertThat(workload.untested(options(RevisionedStore.class)).orElseThrow())
                .contains("key ranges, transactions, historical reads, watches, leases", "never valid");
    }

    private static void collect(StoreRequest request, Set<Class<?>> used) {
        if (request instanceof StoreRequest.Txn txn) {
            used.add(TransactionalStore.class);
            txn.then().forEach(step -> collect(step, used));
            txn.otherwise().forEach(step -> collect(step, used));
        } else if (request instanceof StoreRequest.Changes) {
            used.add(WatchableStore.class);
        } else if (request.json().containsKey("to")) {
            used.add(RangeStore.class);
        }
        if (request instanceof StoreRequest.Get get && get.at() > 0) {
            used.add(MultiVersionStore.class);
        }
    }

    private History run(Bug bug, Class<?>... capabilities) {
        return SimulatedRun.run(workload, options(capabilities), MemoryCluster.with(bug));
    }

    private static WorkloadOptions options(Class<?>... capabilities) {
        return WorkloadOptions.builder()
                .nodes(3)
                .concurrency(12)
                .capabilities(Set.of(capabilities))
                .timeLimit(Duration.ofSeconds(6))
                .rate(100)
                .build();
    }
}
