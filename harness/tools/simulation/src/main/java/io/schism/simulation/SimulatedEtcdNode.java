package io.schism.simulation;

import java.util.SplittableRandom;

/**
 * A member of etcd 3.4 or newer. It measures time in ticks of one heartbeat interval, and misses ticks while it writes
 * to disk. Any higher term resets its election timer, even if it rejects the vote. It ignores candidates while it has
 * heard from its leader within the election timeout.
 */
final class SimulatedEtcdNode extends SimulatedNode {
    private final int timeout;
    private final long tick;
    private final Runnable onTick = this::tick; // allocated once, because most events are ticks
    private long nextTick;
    private int elapsed;
    private int randomizedTimeout;
    private long lastCheck;

    /** Samples the leader's own fsyncs. A separate source keeps a fast disk from changing the course of a seed. */
    private SplittableRandom syncs = new SplittableRandom(0);

    SimulatedEtcdNode(Simulation simulation, int id) {
        super(simulation, id);
        timeout = (int) (model.minTimeout / model.heartbeat);
        tick = toRealTime(model.heartbeat);
    }

    @Override
    void start() {
        super.start();
        nextTick = simulation.now() + simulation.random.nextLong(tick);
        syncs = new SplittableRandom(nextTick);
        simulation.at(nextTick, this, true, onTick);
    }

    private void tick() {
        do {
            nextTick += tick; // ticks missed during a pause or a slow disk write are lost
        } while (nextTick <= simulation.now());
        simulation.at(nextTick, this, true, onTick);
        elapsed++;
        if (role == Role.LEADER) {
            checkQuorum();
        } else if (elapsed >= randomizedTimeout) {
            elapsed = 0;
            timedOut();
        }
    }

    private void checkQuorum() {
        if (elapsed < timeout) {
            return;
        }
        elapsed = 0;
        if (heardSince(lastCheck) < model.majority()) {
            follow(term, NONE);
        }
        lastCheck = simulation.now();
    }

    @Override
    void restartTimer() {
        elapsed = 0;
        randomizedTimeout = timeout + simulation.random.nextInt(timeout);
        lastCheck = simulation.now();
    }

    @Override
    void heardLeader() {
        elapsed = 0;
    }

    @Override
    void handleVoteRequest(Message request) {
        boolean isVote = request.kind() == Message.Kind.VOTE;
        boolean newer = request.term() > term;
        if (newer && !request.granted() && leader != NONE && elapsed < timeout) {
            simulation.emit(SimulationEvent.Kind.IGNORES, id, request.from(), request.term());
            return;
        }
        if (request.term() < term) {
            if (!isVote) {
                respond(request, false);
            }
            return;
        }
        if (newer && isVote) {
            follow(request.term(), NONE);
        }
        boolean canVote = votedFor == request.from() || (votedFor == NONE && leader == NONE) || (newer && !isVote);
        boolean granted = canVote && isUpToDate(request);
        if (granted && isVote) {
            elapsed = 0;
        }
        respond(request, granted);
    }

    @Override
    boolean transfersOnShutdown() {
        return true;
    }

    @Override
    void onLeaderAppend() {
        if (stall(model.disk.sample(syncs)) && stalledUntil - simulation.now() > model.minTimeout) {
            simulation.emit(SimulationEvent.Kind.SYNC_STALLS, id, id, term);
        }
    }

    @Override
    void onFollowerSync(long duration) {
        stall(duration);
    }

    /** Blocks ticks and outgoing messages during an fsync. Returns false if the fsync is too short to miss a tick. */
    private boolean stall(long duration) {
        if (duration <= tick) {
            return false;
        }
        busyUntil = Math.max(busyUntil, simulation.now() + duration);
        stalledUntil = busyUntil;
        return true;
    }

    @Override
    void onElectionLost() {
        follow(term, NONE);
    }

    /** Always true, because etcd checks the quorum on ticks instead of on heartbeats. */
    @Override
    boolean hasQuorum() {
        return true;
    }

    /**
     * Always false: etcd handles incoming messages during a disk write. Only its ticks and responses wait for the disk.
     */
    @Override
    boolean waitsForDisk() {
        return false;
    }
}
