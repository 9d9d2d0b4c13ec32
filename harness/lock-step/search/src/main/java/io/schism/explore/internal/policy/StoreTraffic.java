package io.schism.explore.internal.policy;

import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.cluster.StoreClients;
import io.schism.lockstep.spi.engine.cluster.StoreHistory;
import io.schism.lockstep.spi.engine.cluster.WriteState;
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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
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

    private final Moves moves;
    private final PolicyView cluster;
    private final Dice dice;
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
    StoreTraffic(Moves moves, StoreClients store, Set<Family> focus) {
        this.moves = moves;
        cluster = moves.cluster;
        dice = moves.dice;
        this.store = store;
        boolean sharedClock = cluster.shape().kind().sharedClock();
        WorkloadOptions options = WorkloadOptions.builder()
                .nodes(1)
                .seed(dice.random().nextLong())
                .capabilities(store.support().capabilities())
                .extras(store.support().features())
                .build();
        requests = ((RequestSource.Factory) Workloads.named(EpisodeWorkload.STORE.id()))
                .requests(options, cluster.length() == 0 ? 1 : FIRST_OF_CONTINUATION, sharedClock);
        Family main = sharedClock && dice.chance(0.6)
                ? Family.LEASE
                : dice.anyOf(List.of(Family.WRITE, Family.READ, Family.WATCH, Family.WATCH));
        for (Family family : Family.values()) {
            boolean focused = focus.isEmpty() ? family == main : focus.contains(family);
            if (requests.supports(family) && (focused || dice.chance(0.6))) {
                // The life of a lease takes several requests.
                families.addAll(Collections.nCopies(!focused ? 1 : family == Family.LEASE ? 12 : 3, family));
            }
        }
        if (main != Family.LEASE) {
            families.add(Family.WRITE);
        }
        persistence = dice.oneOf(0.7, 0.9, 0.97);
        atLeader = dice.oneOf(0.1, 0.5);
        waits = dice.oneOf(0.1, 0.25);
        retries = store.support().retryWindow().isPresent() ? dice.oneOf(0, 0.15, 0.4) : 0;
        slowState = dice.oneOf(0, 0.1, 0.25, 0.25);
        standing = new StandingClients(moves, store);
        standingShare = store.support().has(LeaseStore.class) ? dice.oneOf(0, 0.15) : 0;
        expiring = sharedClock && families.contains(Family.LEASE);
    }

    /** Returns some steps, which go on only while the episode is shorter than the given length. */
    Choice next(int length) {
        // A holder needs a majority that survives its fault, which is likeliest at the start.
        boolean holdsLease = expiring
                && cluster.running().size() > 2
                && hasLeader()
                && dice.chance(cluster.length() == 0 ? 0.8 : 0.1);
        return Choice.when(holdsLease, () -> new LeaseHolder(moves).holdThroughAnyFault())
                .thenWhile(
                        () -> cluster.length() < length
                                && !cluster.ended()
                                && dice.chance(hasLeader() ? persistence : 0.3),
                        this::round);
    }

    private boolean hasLeader() {
        return moves.network.hasLeader();
    }

    private Choice round() {
        return Choice.when(hasLeader() && dice.chance(slowState), this::buildBacklog)
                .orElse(() -> act(dice.anyNode(atLeader, SteppedNode::leads).name()))
                .thenIf(() -> dice.chance(0.9), this::deliver);
    }

    private Choice act(Node node) {
        if (dice.chance(standingShare)) {
            return standing.rotateLeases(node).thenIf(() -> !store.watchesAt(node), () -> standing.watch(node));
        } else if (dice.chance(waits)) {
            return moves.step(
                    cluster.shape().kind().sharedClock() && dice.chance(0.6) ? StepKind.PAUSE : StepKind.TICK, node);
        } else if (store.watchesAt(node) && dice.chance(0.2)) {
            return attendToWatches(node);
        } else if (dice.chance(retries)) {
            SteppedNode receiver = dice.anyNode(0.9, SteppedNode::leads);
            return Choice.forEach(List.of(WriteState.values()), state -> moves.retry(receiver, state));
        }
        return send(node, dice.anyOf(families));
    }

    private Choice attendToWatches(Node node) {
        return dice.chance(0.05)
                ? Choice.of(closeStream(node))
                : moves.step(dice.chance(0.2) ? StepKind.CANCEL : StepKind.PROGRESS, node);
    }

    /**
     * Blocks the state machine of one node while the others serve requests. The node then mostly works off its backlog,
     * together with the reads that have waited. Otherwise it stays blocked for the next fault. The outcome is whether a
     * node could be blocked, or else released.
     */
    private Choice buildBacklog() {
        Node slow = dice.anyNode(0.5, SteppedNode::leads).name();
        return Choice.of(ScheduleStep.of(StepKind.HOLD_SYNC, slow).with("state"))
                .branch(held -> {
                    if (!held) {
                        return blocksStateMachine() ? Choice.of(StepKind.SYNC, slow) : Choice.none();
                    }
                    // Its next periodic sync blocks.
                    return moves.step(StepKind.TICK, slow)
                            .then(() -> Choice.times(dice.random().nextInt(MAX_BACKLOG) + 1, this::sendToUnblocked))
                            .thenIf(() -> dice.chance(0.8), () -> moves.step(StepKind.SYNC, slow))
                            .then(() -> Choice.outcome(true));
                });
    }

    private boolean blocksStateMachine() {
        return cluster.running().stream().anyMatch(SteppedNode::holdsStateSyncs);
    }

    private Choice sendToUnblocked() {
        return send(dice.anyNode(1, node -> !node.holdsStateSyncs()).name(), dice.anyOf(families))
                .then(this::deliver);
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

    /** Sends a request of any family, whatever the focus, and sometimes lets time pass or attends to a watch. */
    Choice sendAny(Node node) {
        return send(node, dice.anyOf(BALANCED))
                .thenIf(() -> dice.chance(0.15), () -> moves.step(dice.anyOf(INTERLUDES), node));
    }

    Choice write(Node node) {
        return send(node, Family.WRITE);
    }

    /** Sends a request of a family, or a write if the store lacks that family. */
    Choice send(Node node, Family family) {
        for (; learned < store.exchanges().size(); learned++) {
            StoreHistory.Exchange exchange = store.exchanges().get(learned);
            requests.succeeded(exchange.request(), exchange.response());
        }
        StoreRequest request = store.fit(requests.next(requests.supports(family) ? family : Family.WRITE));
        String text = RequestText.format(request);
        if (text.length() > MAX_CHARACTERS) {
            return Choice.none();
        }
        boolean repeatable = request.readOnly() || request instanceof KeepAlive;
        // One of them may lag.
        List<Node> receivers = repeatable && (dice.chance(0.3) || blocksStateMachine())
                ? cluster.running().stream().map(SteppedNode::name).toList()
                : List.of(node);
        return Choice.forEach(
                receivers,
                each -> Choice.of(ScheduleStep.of(StepKind.REQUEST, each).with(text)));
    }

    private Choice deliver() {
        return Choice.upTo(
                MAX_DELIVERIES,
                () -> Optional.of(moves.network.deliverable())
                        .filter(heads -> !heads.isEmpty() && !cluster.ended())
                        .map(heads -> Choice.of(cluster.messages().stepFor(dice.anyOf(heads)))));
    }
}
