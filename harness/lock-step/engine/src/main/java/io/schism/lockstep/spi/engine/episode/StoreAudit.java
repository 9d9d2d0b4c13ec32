package io.schism.lockstep.spi.engine.episode;

import io.schism.api.spi.process.CrashReport;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.ListLeases;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.cluster.SteppedWatches.Watch;
import io.schism.lockstep.spi.engine.cluster.StoreClients;
import io.schism.lockstep.spi.engine.cluster.StoreClients.Call;
import io.schism.lockstep.spi.engine.cluster.StoreInputs;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * The part of {@code settle} and {@code heal} that concerns the store. It runs while all messages are delivered. A node
 * that serves no reads is left to {@link FinalHeal}. Not thread-safe.
 */
final class StoreAudit {
    /** How many heartbeat intervals a response or an event may take. */
    private static final int MAX_ROUNDS = 10;

    /** For how long a key may outlive its TTL under one leader. Pending keep-alives end well within this time. */
    private static final Duration EXPIRY_SLACK = Duration.ofSeconds(20);

    private static final int MAX_REVOCATIONS = 3;
    private static final KeyRange ALL = KeyRange.from("!");

    private final StepRunner steps;
    private final SteppedCluster cluster;
    private final ClusterState state;
    private final EpisodeLog log;
    private final StoreClients store;
    private final StoreInputs inputs;

    StoreAudit(StepRunner steps) {
        this.steps = steps;
        cluster = steps.cluster();
        state = steps.state();
        log = state.log();
        store = state.store().orElseThrow();
        inputs = cluster.store();
    }

    /**
     * Reads the data and the leases of every member, and waits for its watches. Writes nothing, because a write can
     * repair both.
     */
    void inspect() throws IOException {
        inputs.forgetEndedObservers();
        Map<SteppedNode, Call> reads = new LinkedHashMap<>();
        Map<SteppedNode, LongConsumer> headerChecks = new LinkedHashMap<>();
        for (SteppedNode node : state.running()) {
            if (!node.removalRequested()) {
                headerChecks.put(node, inputs.headerCheck(node.name()));
                reads.put(node, execute(node, new Get(ALL, 0, 0, null, Part.ENTRIES, true)));
            }
        }
        for (int round = 0; round < MAX_ROUNDS && !reads.values().stream().allMatch(Call::ended); round++) {
            round();
        }
        for (Map.Entry<SteppedNode, Call> read : reads.entrySet()) {
            if (read.getValue().response().isPresent()) {
                GetResult data = (GetResult) read.getValue().response().get();
                Objects.requireNonNull(headerChecks.get(read.getKey())).accept(data.revision());
                inspect(read.getKey(), data);
            } else if (!steps.ended()) {
                log.tolerate(Tolerance.UNAUDITED);
            }
        }
        repeatRejectedReads();
    }

    private void inspect(SteppedNode node, GetResult data) throws IOException {
        awaitWatches(node, data.revision());
        verifyHash(node, data);
        readAtCompaction(node);
        // Either request is linearizable, so the checker can detect lost writes or leases in its response.
        if (!has(Feature.LEASE_LISTS)) {
            var _ = execute(node, new Get(ALL));
        } else if (execute(node, new ListLeases(0)).response().isPresent()) {
            inputs.expectService(node.name());
        }
    }

    private static String printable(StoreException error) {
        return CrashReport.printable(String.valueOf(error.getMessage()));
    }

    /** A failed read proves nothing to the checker, so an option that always fails would go unnoticed. */
    private void repeatRejectedReads() throws IOException {
        for (StoreRequest request : inputs.takeRejectedReads()) {
            SteppedNode node = leaderOrFirst();
            if (!servesRead(node)) {
                if (!steps.ended()) {
                    log.tolerate(Tolerance.UNSETTLED);
                }
                return;
            }
            Optional<StoreException> rejection = execute(node, request).rejection();
            inputs.checked("repeated-reads");
            if (rejection.isPresent() && servesRead(node)) {
                inputs.violated(
                        Anomaly.of("valid-read-rejected"),
                        node.name(),
                        "Valid read rejected: " + request + " on " + node.name() + " failed with \""
                                + printable(rejection.get())
                                + "\", between two linearizable reads that succeeded");
                return;
            }
        }
    }

    private boolean servesRead(SteppedNode node) throws IOException {
        return execute(node, new Get(ALL)).response().isPresent();
    }

    /** A single voter sends no message that would show its role. */
    private SteppedNode leaderOrFirst() {
        return SteppedNode.leaderAmong(state.running())
                .orElse(state.runningOrAll().get(0));
    }

    /** Ends the leases, and inspects the members. */
    void conclude() throws IOException {
        endLeases();
        inspect();
    }

    /**
     * Waits for the short leases to expire, and revokes some others, which shows the keys that each member has attached
     * to them.
     */
    private void endLeases() throws IOException {
        if (!store.support().has(LeaseStore.class)) {
            return;
        }
        long start = state.elapsed();
        int elections = log.elections();
        while (!steps.ended() && log.elections() == elections) {
            SteppedNode leader = leaderOrFirst();
            Call read = execute(leader, new Get(ALL));
            if (read.response().isEmpty()) {
                break;
            }
            List<Entry> leased = read.response().stream()
                    .flatMap(found -> ((GetResult) found).entries().stream())
                    .filter(entry -> entry.lease() != 0)
                    .toList();
            Optional<Entry> due = leased.stream()
                    .filter(entry -> state.shape().kind().sharedClock()
                            && store.ttl(entry.lease()).compareTo(EXPIRY_SLACK) < 0)
                    .findFirst();
            Duration waited = Duration.ofNanos(state.elapsed() - start);
            if (due.isEmpty()) {
                for (long lease : leased.stream()
                        .map(Entry::lease)
                        .distinct()
                        .limit(MAX_REVOCATIONS)
                        .toList()) {
                    var _ = execute(leader, new Revoke(lease));
                }
                return;
            } else if (waited.compareTo(store.ttl(due.get().lease()).plus(EXPIRY_SLACK)) > 0) {
                inputs.violated(
                        Anomaly.of("lease-never-expired"),
                        leader.name(),
                        "Lease never expired: lease " + due.get().lease() + " (TTL="
                                + store.ttl(due.get().lease()).toSeconds() + " s) had no keep-alive for "
                                + Formats.duration(waited.toNanos()) + " under one leader, but " + leader.name()
                                + " still returned its key " + due.get().key());
                return;
            }
            round();
        }
        // A new leader restarts every TTL, and one that serves no read shows no lease.
        if (!steps.ended()) {
            log.tolerate(Tolerance.UNSETTLED);
        }
    }

    /**
     * Requires the watches of a node to reach a revision that it has returned, and to report their progress on request.
     */
    private void awaitWatches(SteppedNode node, long revision) throws IOException {
        Node name = node.name();
        for (Watch watch : store.watches().scheduledAt(name)) {
            // A watch of a future revision holds back the progress of its whole stream.
            if (watch.start() > revision) {
                inputs.cancel(node, watch);
            }
        }
        for (int round = 0; !steps.ended() && !store.watches().at(name).isEmpty(); round++) {
            boolean asked = steps.perform(ScheduleStep.of(StepKind.PROGRESS, name));
            List<Watch> watches = store.watches().at(name);
            // An empty store may be at revision 1, which has no event.
            Optional<Watch> behind = watches.stream()
                    .filter(watch -> (watch.request().watched() == null || (asked && watch.notified()))
                            && revision > 1
                            && watch.next() <= revision)
                    .findFirst();
            boolean ignored = asked && watches.stream().anyMatch(watch -> !watch.observer() && !watch.notified());
            if ((behind.isEmpty() && !ignored) || round == MAX_ROUNDS) {
                inputs.checked(asked ? "watch-progress" : "watch-catch-up");
                String period = " in " + Formats.count(round, "heartbeat interval")
                        + ", although it had returned revision " + revision + " to a read";
                if (behind.isPresent()) {
                    inputs.violated(
                            Anomaly.of("watch-stuck"),
                            name,
                            "Watch stuck: " + name + " delivered nothing after revision "
                                    + (behind.get().next() - 1) + " to \""
                                    + behind.get().request() + "\"" + period);
                } else if (ignored) {
                    inputs.violated(
                            Anomaly.of("progress-stuck"),
                            name,
                            "Watch progress stuck: " + name + " responded to no progress request" + period);
                }
                return;
            }
            round();
        }
    }

    /** Reads both sides of the latest compaction, so that the checker sees any wrong data that it has left. */
    private void readAtCompaction(SteppedNode node) throws IOException {
        for (long at = Math.max(1, store.compacted() - 1); at <= store.compacted(); at++) {
            var _ = execute(node, new Get(ALL, at, 0, null, Part.ENTRIES, false));
        }
    }

    /** The hash of an empty store, or at the compacted revision, may depend on how far the compaction has got. */
    private void verifyHash(SteppedNode node, GetResult data) throws IOException {
        boolean comparable = store.compacted() == 0
                || (data.revision() > store.compacted() && !data.entries().isEmpty());
        if (comparable && !steps.ended()) {
            inputs.requestHash(node, data.revision());
        }
    }

    private boolean has(Feature feature) {
        return store.support().features().contains(feature);
    }

    private Call execute(SteppedNode node, StoreRequest request) throws IOException {
        Call call = inputs.execute(node, request);
        steps.drain();
        return call;
    }

    private void round() throws IOException {
        for (SteppedNode node : state.running()) {
            steps.perform(ScheduleStep.of(steps.longestTick(), node.name()));
        }
        steps.drain();
    }
}
