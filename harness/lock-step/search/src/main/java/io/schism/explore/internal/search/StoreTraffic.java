package io.schism.explore.internal.search;

import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.lockstep.spi.engine.HeldMessages.Held;
import io.schism.lockstep.spi.engine.RetriedWrites.WriteState;
import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.engine.StoreClients;
import io.schism.lockstep.spi.engine.StoreHistory;
import io.schism.lockstep.spi.schedule.EpisodeWorkload;
import io.schism.lockstep.spi.schedule.RequestText;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.spi.RequestSource;
import io.schism.workloads.spi.RequestSource.Family;
import io.schism.workloads.spi.catalog.Workloads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Sends store requests between the steps of a {@link Policy}, and mostly lets them complete, so that its faults meet
 * data, watches and leases. Like {@link StepWeights}, it concentrates on one family of requests. Not thread-safe.
 */
final class StoreTraffic {
    private static final int MAX_DELIVERIES = 16;
    private static final int MAX_BACKLOG = 10;

    /** A longer request would make the schedule unreadable. */
    private static final int MAX_CHARACTERS = 1_000;

    /** Sets the numbers in a continuation apart from those of the steps that it follows. */
    private static final long FIRST_OF_CONTINUATION = 10_001;

    /** Each family appears about in proportion to the variety of its requests. */
    private static final List<Family> BALANCED = Stream.of(
                    Collections.nCopies(10, Family.WRITE),
                    Collections.nCopies(10, Family.READ),
                    Collections.nCopies(6, Family.LEASE),
                    Collections.nCopies(2, Family.WATCH),
                    List.of(Family.COMPACTION))
            .flatMap(List::stream)
            .toList();

    private static final List<StepKind> INTERLUDES =
            List.of(StepKind.TICK, StepKind.TICK, StepKind.PAUSE, StepKind.PROGRESS, StepKind.CANCEL);

    private final Policy policy;
    private final Stepper cluster;
    private final StoreClients store;
    private final RequestSource requests;

    /** Each family appears as often as its weight says. */
    private final List<Family> families = new ArrayList<>(List.of(Family.WRITE));

    private final double persistence;
    private final double atLeader;
    private final double waits;
    private final double retries;
    private final double slowState;
    private final boolean expiring;
    private final StandingClients standing;
    private final double standingShare;
    private int learned;

    /** Creates traffic that concentrates on some families, or on a random one if the set is empty. */
    StoreTraffic(Policy policy, Stepper cluster, StoreClients store, Set<Family> focus) {
        this.policy = policy;
        this.cluster = cluster;
        this.store = store;
        boolean sharedClock = cluster.shape().kind().sharedClock();
        WorkloadOptions options = WorkloadOptions.builder()
                .nodes(1)
                .seed(policy.random.nextLong())
                .capabilities(store.support().capabilities())
                .extras(store.support().features())
                .build();
        requests = ((RequestSource.Factory) Workloads.named(EpisodeWorkload.STORE.id()))
                .requests(options, cluster.length() == 0 ? 1 : FIRST_OF_CONTINUATION, sharedClock);
        Family main = sharedClock && policy.chance(0.6)
                ? Family.LEASE
                : policy.anyOf(List.of(Family.WRITE, Family.READ, Family.WATCH, Family.WATCH));
        for (Family family : Family.values()) {
            boolean focused = focus.isEmpty() ? family == main : focus.contains(family);
            if (requests.supports(family) && (focused || policy.chance(0.6))) {
                // The life of a lease takes several requests.
                families.addAll(Collections.nCopies(!focused ? 1 : family == Family.LEASE ? 12 : 3, family));
            }
        }
        if (main != Family.LEASE) {
            families.add(Family.WRITE);
        }
        persistence = policy.oneOf(0.7, 0.9, 0.97);
        atLeader = policy.oneOf(0.1, 0.5);
        waits = policy.oneOf(0.1, 0.25);
        retries = store.support().retryWindow().isPresent() ? policy.oneOf(0, 0.15, 0.4) : 0;
        slowState = policy.oneOf(0, 0.1, 0.25, 0.25);
        standing = new StandingClients(policy, store);
        standingShare = store.support().has(LeaseStore.class) ? policy.oneOf(0, 0.15) : 0;
        expiring = sharedClock && families.contains(Family.LEASE);
    }

    /** Applies some steps, while the episode is shorter than the given length. */
    void next(int length) throws IOException {
        // A holder needs a majority that survives its fault, which is likeliest at the start.
        if (expiring
                && cluster.running().size() > 2
                && policy.hasLeader()
                && policy.chance(cluster.length() == 0 ? 0.8 : 0.1)) {
            new LeaseHolder(policy).run();
        }
        while (cluster.length() < length && !cluster.ended() && policy.chance(policy.hasLeader() ? persistence : 0.3)) {
            if (!policy.hasLeader() || !policy.chance(slowState) || !buildBacklog()) {
                act(policy.anyNode(atLeader, SteppedNode::leads).name());
            }
            if (policy.chance(0.9)) {
                deliver();
            }
        }
    }

    private void act(Node node) throws IOException {
        if (policy.chance(standingShare)) {
            standing.rotateLeases(node);
            if (!store.watchesAt(node)) {
                standing.watch(node);
            }
        } else if (policy.chance(waits)) {
            policy.apply(
                    cluster.shape().kind().sharedClock() && policy.chance(0.6) ? StepKind.PAUSE : StepKind.TICK, node);
        } else if (store.watchesAt(node) && policy.chance(0.2)) {
            attendToWatches(node);
        } else if (policy.chance(retries)) {
            SteppedNode receiver = policy.anyNode(0.9, SteppedNode::leads);
            for (WriteState state : WriteState.values()) {
                policy.retry(receiver, state);
            }
        } else {
            send(node, policy.anyOf(families));
        }
    }

    private void attendToWatches(Node node) throws IOException {
        if (policy.chance(0.05)) {
            cluster.apply(closeStream(node));
        } else {
            policy.apply(policy.chance(0.2) ? StepKind.CANCEL : StepKind.PROGRESS, node);
        }
    }

    /**
     * Blocks the state machine of one node while the others serve requests, and returns whether that was possible. The
     * node then mostly works off its backlog, together with the reads that have waited. Otherwise it stays blocked for
     * the next fault.
     */
    private boolean buildBacklog() throws IOException {
        Node slow = policy.anyNode(0.5, SteppedNode::leads).name();
        if (cluster.apply(ScheduleStep.of(StepKind.HOLD_SYNC, slow).with("state"))
                .isEmpty()) {
            return cluster.running().stream().anyMatch(SteppedNode::holdsStateSyncs)
                    && cluster.apply(ScheduleStep.of(StepKind.SYNC, slow)).isPresent();
        }
        // Its next periodic sync blocks.
        policy.apply(StepKind.TICK, slow);
        for (int i = policy.random.nextInt(MAX_BACKLOG); i >= 0; i--) {
            send(policy.anyNode(1, node -> !node.holdsStateSyncs()).name(), policy.anyOf(families));
            deliver();
        }
        if (policy.chance(0.8)) {
            policy.apply(StepKind.SYNC, slow);
        }
        return true;
    }

    /** Returns the step that reads all keys. */
    static ScheduleStep fullRead(Node node, boolean local) {
        return ScheduleStep.of(StepKind.REQUEST, node)
                .with(RequestText.format(new Get(KeyRange.from("k"), 0, 0, null, Part.ENTRIES, local)));
    }

    /** Returns the step in which a client drops its watches without cancelling them. */
    static ScheduleStep closeStream(Node node) {
        return ScheduleStep.of(StepKind.CANCEL, node).with("stream");
    }

    /** Sends a request, delivers the messages that follow, and returns whether the request applied. */
    static boolean complete(Policy policy, Node node, StoreRequest request) throws IOException {
        boolean applied = policy.cluster
                .apply(ScheduleStep.of(StepKind.REQUEST, node).with(RequestText.format(request)))
                .isPresent();
        policy.deliverPromptly(held -> true);
        return applied;
    }

    /** Sends a request of any family, whatever the focus, and sometimes lets time pass or attends to a watch. */
    void sendAny(Node node) throws IOException {
        send(node, policy.anyOf(BALANCED));
        if (policy.chance(0.15)) {
            policy.apply(policy.anyOf(INTERLUDES), node);
        }
    }

    void write(Node node) throws IOException {
        send(node, Family.WRITE);
    }

    /** Sends a request of a family, or a write if the store lacks that family. */
    void send(Node node, Family family) throws IOException {
        for (; learned < store.exchanges().size(); learned++) {
            StoreHistory.Exchange exchange = store.exchanges().get(learned);
            requests.succeeded(exchange.request(), exchange.response());
        }
        StoreRequest request = store.fit(requests.next(requests.supports(family) ? family : Family.WRITE));
        String text = RequestText.format(request);
        if (text.length() > MAX_CHARACTERS) {
            return;
        }
        boolean repeatable = request.readOnly() || request instanceof KeepAlive;
        if (repeatable && (policy.chance(0.3) || cluster.running().stream().anyMatch(SteppedNode::holdsStateSyncs))) {
            // One of them may lag.
            for (SteppedNode each : cluster.running()) {
                cluster.apply(ScheduleStep.of(StepKind.REQUEST, each.name()).with(text));
            }
        } else {
            cluster.apply(ScheduleStep.of(StepKind.REQUEST, node).with(text));
        }
    }

    private void deliver() throws IOException {
        for (int i = 0; i < MAX_DELIVERIES && !cluster.ended(); i++) {
            List<Held> heads = policy.network.deliverable();
            if (heads.isEmpty()) {
                return;
            }
            cluster.apply(cluster.messages().stepFor(policy.anyOf(heads)));
        }
    }
}
