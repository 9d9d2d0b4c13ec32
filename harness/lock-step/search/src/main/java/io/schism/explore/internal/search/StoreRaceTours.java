package io.schism.explore.internal.search;

import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.workloads.spi.RequestSource.Family;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The tour of races for a server with its own store. It adds leases, watches and maintenance. Single-use. */
final class StoreRaceTours extends RaceTours {
    /** How often an operation is repeated, since one random request or pause may not reach the changed code. */
    private static final int DRAWS = 4;

    /** The share of the store's requests that a parked thread of a single voter meets. */
    private static final double REQUEST_RATE_ALONE = 0.5;

    /** With replication, each takes ten steps, and the single voter has already met it. */
    private static final double REQUEST_RATE_REPLICATED = 0.1;

    /** How often a follower installs a snapshot beside its parked thread, which replaces nearly all of its state. */
    private static final double SNAPSHOT_RATE = 0.6;

    /** How often the node crashes at the end of a race. A later commit would repair what the race has persisted. */
    private static final double CRASH_RATE = 0.25;

    private final StandingClients clients;
    private final StoreTraffic traffic;
    private Optional<Node> snapshotSender = Optional.empty();

    StoreRaceTours(Stepper cluster, RandomGenerator random, ChangedSites sites) {
        super(cluster, random, sites);
        clients = new StandingClients(this, cluster.store().orElseThrow());
        traffic = new StoreTraffic(this, cluster, cluster.store().orElseThrow(), Set.of());
    }

    @Override
    List<Stage> shortOperations() {
        List<Stage> operations = new ArrayList<>(super.shortOperations());
        operations.addAll(List.of(
                () -> clients.rotateLeases(anyRunning()),
                clients::renew,
                clients::listLeases,
                () -> catchUpWatches(anyRunning()),
                () -> apply(StepKind.PROGRESS, anyWatched()),
                () -> apply(StepKind.CANCEL, anyWatched()),
                () -> cluster.apply(StoreTraffic.closeStream(anyWatched())),
                () -> sendSeveral(Family.WRITE),
                () -> sendSeveral(Family.READ),
                this::compactStore,
                this::expireLease));
        for (String operation : cluster.maintenance()) {
            operations.add(() -> maintain(anyRunning(), operation));
        }
        return operations;
    }

    @Override
    void installSnapshot(Node follower) throws IOException {
        snapshotSender = Optional.of(leader());
        super.installSnapshot(follower);
    }

    /** The watches and leases of earlier races remain, unless their node has crashed. */
    @Override
    void prepareRace() throws IOException {
        if (snapshotSender.isPresent()) {
            // For 30 s after a snapshot, etcd keeps its log and so sends no other.
            apply(StepKind.CRASH, snapshotSender.get());
            snapshotSender = Optional.empty();
            settle();
        }
        Node node = anyRunning();
        if (!cluster.store().orElseThrow().watchesAt(node)) {
            clients.watch(node);
        }
    }

    @Override
    List<Stage> drawRequests(Node node) {
        List<Stage> ofStore = new ArrayList<>(List.of(
                () -> clients.rotateLeases(leader()),
                clients::renew,
                () -> catchUpWatches(node),
                () -> apply(StepKind.PROGRESS, node),
                () -> apply(StepKind.CANCEL, node),
                () -> cluster.apply(StoreTraffic.closeStream(node)),
                () -> traffic.write(node),
                () -> cluster.apply(StoreTraffic.fullRead(node, chance(0.5))),
                this::compactStore,
                () -> apply(StepKind.PAUSE, node)));
        for (String operation : cluster.maintenance()) {
            ofStore.add(() -> maintain(node, operation));
        }
        List<Stage> requests = new ArrayList<>(super.drawRequests(node));
        double rate = replicated ? REQUEST_RATE_REPLICATED : REQUEST_RATE_ALONE;
        ofStore.stream().filter(request -> chance(rate)).forEach(requests::add);
        if (!node.equals(leader()) && chance(SNAPSHOT_RATE)) {
            requests.add(() -> installSnapshot(node));
        }
        return requests;
    }

    @Override
    void resume(Node node) throws IOException {
        boolean crashes = chance(CRASH_RATE);
        if (!crashes || chance(0.5)) {
            super.resume(node);
        }
        if (crashes) {
            apply(StepKind.CRASH, node);
        }
    }

    private void sendSeveral(Family family) throws IOException {
        for (int i = 0; i < DRAWS && parkedNode().isEmpty(); i++) {
            traffic.send(anyRunning(), family);
            flow();
        }
    }

    /** Opens watches, of which some lag until the next tick. */
    private void catchUpWatches(Node node) throws IOException {
        clients.watch(node);
        apply(StepKind.TICK, node);
    }

    private void compactStore() throws IOException {
        clients.compact(leader());
        apply(StepKind.TICK, leader());
    }

    private void expireLease() throws IOException {
        clients.grantShortLease(leader());
        for (int i = 0; i < DRAWS && parkedNode().isEmpty(); i++) {
            apply(StepKind.PAUSE, leader());
            flow();
        }
    }

    private void maintain(Node node, String operation) throws IOException {
        cluster.apply(ScheduleStep.of(StepKind.MAINTAIN, node).with(operation));
    }

    private Node anyRunning() {
        return anyNode(0.3, SteppedNode::leads).name();
    }

    private Node anyWatched() {
        return anyNode(1, node -> cluster.store().orElseThrow().watchesAt(node.name()))
                .name();
    }
}
