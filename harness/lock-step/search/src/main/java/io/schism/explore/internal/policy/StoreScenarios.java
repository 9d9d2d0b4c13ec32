package io.schism.explore.internal.policy;

import io.schism.checkers.store.EventFilter;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.WatchOptions;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.RequestText;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.workloads.spi.RequestSource.Family;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The scenarios that test the requests and watches of a key-value store. Single-use. */
final class StoreScenarios extends ScenarioSteps {
    /** A single voter needs no messages, so it serves about ten times as many requests in the same time. */
    private static final int BURST_ALONE = 80;

    private static final int BURST_REPLICATED = 12;

    /** More revisions than the 1,000 that etcd sends to a watch in one response. */
    private static final int BACKLOG = 1_020;

    private static final int SHORT_BACKLOG = 20;

    /** Over twice the 128 responses that etcd buffers for a stream, so that even a retry leaves some watches behind. */
    private static final int CROWD = 300;

    /** More than the 512 watches that etcd serves in one pass. */
    private static final int MIXED_CROWD = 520;

    /** One in this many of those is behind by the whole backlog. */
    private static final int FAR_BEHIND = 100;

    private static final KeyRange ALL = KeyRange.prefix("k");

    /** Single keys and ranges, which overlap. */
    private static final List<KeyRange> WATCHED =
            List.of(ALL, KeyRange.one("k00"), KeyRange.one("k01"), KeyRange.prefix("k0"), KeyRange.one("k99"));

    private static final List<KeyRange> OVERLAPPING = List.of(ALL, KeyRange.prefix("k0"), KeyRange.one("k00"));

    private final StoreTraffic traffic;

    StoreScenarios(ChoicePlayer player, RandomGenerator random) {
        super(player, random);
        traffic = new StoreTraffic(moves, cluster.store().orElseThrow(), Set.of());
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
    }

    /** Opens several watches of each range, which a server may index together, and cancels them one at a time. */
    void shareWatchedKeys() throws IOException {
        changeWatchedKeys("first");
        for (List<KeyRange> ranges : List.of(List.of(KeyRange.one("k00")), List.of(ALL), OVERLAPPING)) {
            long latest = delivered();
            List<Long> starts = List.of(0L, Math.max(1, latest - 1), latest + 2, latest);
            for (long from : starts) {
                for (KeyRange keys : ranges) {
                    watch(keys, from);
                }
            }
            for (int i = 0; i < starts.size() * ranges.size() && isHealthy(); i++) {
                apply(StepKind.TICK, leader());
                changeWatchedKeys("after" + delivered());
                apply(StepKind.PROGRESS, leader());
                apply(StepKind.CANCEL, leader());
            }
        }
    }

    private void changeWatchedKeys(String value) throws IOException {
        request(new Put("k00", value));
        request(new Delete("k00"));
    }

    /** Opens more watches than etcd serves at once. The history is short, so that a failure replays quickly. */
    void crowdWatches() throws IOException {
        long first = delivered() + 1;
        if (buildBacklog(SHORT_BACKLOG)) {
            crowdWatchStream();
            overtakeWatches(first + BURST_OF_WRITES, MIXED_CROWD);
            closeCrowdedStream();
        }
    }

    /** Builds a backlog of revisions that etcd needs several sync rounds to work off. */
    void catchUpWatches() throws IOException {
        long first = delivered() + 1;
        if (buildBacklog(BACKLOG)) {
            watchBacklog(first);
            drainWatchStream();
            overtakeWatches(first + BURST_OF_WRITES, CROWD);
        }
    }

    private boolean buildBacklog(int revisions) throws IOException {
        for (int i = 0; i < revisions && isHealthy(); i++) {
            request(new Put("k0" + i % 3, "backlog" + i));
        }
        return isHealthy() && delivered() >= revisions;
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
            take(traffic.sendAny(dice.anyNode(0.6, SteppedNode::leads).name()));
            flow();
        }
    }

    private void fillStore() throws IOException {
        for (int i = 0; i < 2 * BURST_REPLICATED; i++) {
            take(traffic.send(leader(), Family.WRITE));
            flow();
        }
    }

    /** Sends requests while the stream is full. The watches are alike, because etcd serves them in a random order. */
    private void crowdWatchStream() throws IOException {
        for (int i = 0; i < CROWD; i++) {
            watch(ALL, delivered() - BURST_OF_WRITES);
        }
        apply(StepKind.TICK, leader());
        apply(StepKind.PROGRESS, leader());
        for (int i = 0; i < BURST_OF_WRITES; i++) {
            apply(StepKind.CANCEL, leader());
        }
        drainWatchStream();
        for (int i = 0; i < BURST_OF_WRITES; i++) {
            take(traffic.write(leader()));
            apply(dice.anyOf(List.of(StepKind.PROGRESS, StepKind.TICK)), leader());
        }
        drainWatchStream();
    }

    /** Only the last batch of the backlog has a deletion, so one filter removes all events of the first batch. */
    private void watchBacklog(long first) throws IOException {
        request(new Put("k02", "deleted"));
        request(new Delete("k02"));
        for (EventFilter filter : EventFilter.values()) {
            request(new Changes(first, new WatchOptions(ALL, filter != EventFilter.ALL, 0, filter, false)));
        }
    }

    /** Opens watches of all kinds, and compacts the start of a third of them before any time passes. */
    private void overtakeWatches(long compacted, int watches) throws IOException {
        for (int i = 1; i <= watches; i++) {
            if (i % FAR_BEHIND == 0) {
                watch(ALL, compacted + 1);
            } else {
                watch(
                        dice.anyOf(WATCHED),
                        i % 3 == 0 ? compacted - 1 : delivered() - dice.random().nextInt(2 * BURST_OF_WRITES));
            }
        }
        request(new Compact(compacted));
        drainWatchStream();
    }

    /** The write finds more watches than the stream buffers responses, so some are blocked when it closes. */
    private void closeCrowdedStream() throws IOException {
        request(new Put("k00", "crowded"));
        watch(ALL, delivered());
        take(StoreTraffic.closeStream(leader()));
        request(new Put("k00", "closed"));
        drainWatchStream();
    }

    /** Lets all watches catch up in a single long step, so that their order does not show in a comparison of builds. */
    private void drainWatchStream() throws IOException {
        apply(StepKind.TIMEOUT, leader());
        step(StepKind.SETTLE, "");
    }

    private long delivered() {
        return cluster.store().orElseThrow().delivered();
    }

    private void watch(KeyRange keys, long from) throws IOException {
        request(new Changes(from, new WatchOptions(keys, false, 0)));
    }

    private void request(StoreRequest request) throws IOException {
        take(ScheduleStep.of(StepKind.REQUEST, leader()).with(RequestText.format(request)));
    }

    private void interruptCompaction() throws IOException {
        fillStore();
        take(traffic.send(leader(), Family.COMPACTION));
        restartAll(StepKind.CRASH);
    }
}
