package io.schism.explore.internal.search;

import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.WatchOptions;
import io.schism.explore.internal.engine.SteppedNode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.RequestText;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.workloads.spi.RequestSource.Family;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The tours of a key-value store. Single-use. */
final class StoreTours extends TourPolicy {
    /** A single voter needs no messages, so it serves about ten times as many requests in the same time. */
    private static final int BURST_ALONE = 80;

    private static final int BURST_REPLICATED = 12;

    /** Over twice the 128 responses that etcd buffers for a stream, so that even a retry leaves some watches behind. */
    private static final int CROWD = 270;

    private final StoreTraffic traffic;

    StoreTours(Stepper cluster, RandomGenerator random) {
        super(cluster, random);
        traffic = new StoreTraffic(this, cluster, cluster.store().orElseThrow(), Set.of());
    }

    void alone() throws IOException {
        verifyHashes();
        inAnyOrder(
                () -> restartAll(StepKind.CRASH),
                () -> restartAll(StepKind.RESTART),
                this::interruptCompaction,
                () -> maintainAll(leader()),
                () -> step(StepKind.HEAL, ""),
                this::burst);
        // Last, because many watches slow down every write.
        crowdWatchStream();
    }

    void replicated() throws IOException {
        verifyHashes();
        inAnyOrder(() -> restartAll(StepKind.CRASH), this::catchUp, () -> step(StepKind.CHECK_FAILOVER, ""));
    }

    /** The audit can verify hashes only until the first compaction. */
    private void verifyHashes() throws IOException {
        fillStore();
        step(StepKind.SETTLE, "");
    }

    @Override
    void beforeStage() throws IOException {
        burst();
    }

    @Override
    void burst() throws IOException {
        int requests = cluster.shape().voters() == 1 ? BURST_ALONE : BURST_REPLICATED;
        for (int i = 0; i < requests && isHealthy(); i++) {
            traffic.sendAny(anyNode(0.6, SteppedNode::leads).name());
            flow();
        }
    }

    private void fillStore() throws IOException {
        for (int i = 0; i < 2 * BURST_REPLICATED; i++) {
            traffic.send(leader(), Family.WRITE);
            flow();
        }
    }

    private void crowdWatchStream() throws IOException {
        // The watches begin in the past, so they overflow the stream while they catch up too.
        long from = cluster.store().orElseThrow().delivered() + 1;
        for (int i = 0; i < BURST_OF_WRITES; i++) {
            traffic.write(leader());
        }
        String watch = RequestText.format(new Changes(from, new WatchOptions(KeyRange.prefix("k"), false, 0)));
        for (int i = 0; i < CROWD; i++) {
            cluster.apply(ScheduleStep.of(StepKind.REQUEST, leader()).with(watch));
        }
        step(StepKind.SETTLE, "");
        for (int i = 0; i < BURST_OF_WRITES; i++) {
            traffic.write(leader());
            apply(anyOf(List.of(StepKind.CANCEL, StepKind.PROGRESS, StepKind.TICK)), leader());
        }
    }

    private void interruptCompaction() throws IOException {
        fillStore();
        traffic.send(leader(), Family.COMPACTION);
        restartAll(StepKind.CRASH);
    }
}
