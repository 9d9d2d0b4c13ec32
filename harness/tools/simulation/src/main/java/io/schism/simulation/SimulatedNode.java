package io.schism.simulation;

import io.schism.simulation.Message.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The behavior that all simulated Raft implementations share. Subclasses decide when to time out and how to vote. */
abstract class SimulatedNode {
    enum Role {
        FOLLOWER,
        /** Collects pre-votes. */
        PRE_CANDIDATE,
        CANDIDATE,
        LEADER
    }

    static final int NONE = -1;

    final Simulation simulation;
    final ClusterModel model;
    final int id;

    // Persistent state
    long term;
    int votedFor = NONE;
    long lastTerm;
    long lastIndex;
    /** Whether the term or the vote has changed since the last disk write. */
    boolean unsaved;

    // Volatile state
    Role role = Role.FOLLOWER;
    int leader = NONE;
    boolean running;
    boolean paused;
    long busyUntil;

    /** The time at which a slow fsync of the log ends. Until then, the leader sends nothing. */
    long stalledUntil;

    /** The time at which the node last accepted a message from its leader. */
    long lastAppendTime;
    /** The time at which the newest log entry becomes durable. */
    private long logWritten;
    /** The number of times the process has been killed. Events scheduled by an earlier incarnation are discarded. */
    int incarnation;

    final List<Simulation.Event> missed = new ArrayList<>();

    /** The nodes that granted their vote, as a bit set. {@link #rejectedVotes} holds those that rejected it. */
    int grantedVotes;

    int rejectedVotes;
    /** Leader state: when each node last responded. */
    private final long[] lastResponseTime;

    /** Leader state: the highest index of this term that each node has acknowledged. */
    private final long[] matchIndex;
    /** Leader state: the commit index. */
    long commitIndex;

    private int commits;

    /** Leader state: whether a leadership transfer is in progress, during which the leader accepts no writes. */
    private boolean transferring;
    /** The ratio of real time to this node's clock time. */
    private final double slowness;

    SimulatedNode(Simulation simulation, int id) {
        this.simulation = simulation;
        this.model = simulation.model.at(id);
        this.id = id;
        lastResponseTime = new long[model.nodes];
        matchIndex = new long[model.nodes];
        slowness = 1 + (model.drift == 0 ? 0 : model.drift * (2 * simulation.random.nextDouble() - 1));
    }

    // Protocol-specific behavior

    /** Resets the election timer. */
    abstract void restartTimer();

    /** Handles a vote or pre-vote request. */
    abstract void handleVoteRequest(Message request);

    /** Called when enough nodes have rejected this candidate that it cannot win. */
    abstract void onElectionLost();

    /**
     * Returns whether the leader may keep leading: it hears from a majority, or CheckQuorum is off. Called on every
     * heartbeat.
     */
    abstract boolean hasQuorum();

    /** Returns whether incoming messages wait while the node writes to disk. */
    boolean waitsForDisk() {
        return true;
    }

    /** Returns whether the node hands over its leadership before a graceful shutdown. */
    boolean transfersOnShutdown() {
        return false;
    }

    /** Called when the leader has appended an entry to its own log. */
    void onLeaderAppend() {}

    /** Called when a follower starts an fsync of its log that takes the given time, in nanoseconds. */
    void onFollowerSync(long duration) {}

    // Process lifecycle

    void start() {
        running = true;
        role = Role.FOLLOWER;
        leader = NONE;
        restartTimer();
    }

    /** Initializes the node as a member of a cluster with an established leader. */
    void join(int establishedLeader) {
        term = 1;
        lastTerm = 1;
        votedFor = establishedLeader;
        leader = establishedLeader;
        if (id == establishedLeader) {
            role = Role.LEADER;
            Arrays.fill(lastResponseTime, simulation.now());
            commits = 2;
            scheduleHeartbeat(term);
        }
    }

    void stop() {
        running = false;
        paused = false;
        missed.clear();
        incarnation++;
        busyUntil = 0;
        stalledUntil = 0;
    }

    // Elections

    /** Starts an election or pre-vote after the election timeout has expired. */
    final void timedOut() {
        if (role == Role.LEADER) {
            return;
        }
        leader = NONE;
        if (!model.preVote) {
            campaign(false);
            return;
        }
        role = Role.PRE_CANDIDATE;
        grantedVotes = 1 << id;
        rejectedVotes = 0;
        simulation.emit(SimulationEvent.Kind.REQUESTS_PRE_VOTES, id, id, term + 1);
        broadcast(Kind.PRE_VOTE, term + 1);
    }

    /** Asks the target to campaign at once, without a pre-vote and despite the voters' live leader. */
    final void transferTo(int target) {
        simulation.emit(SimulationEvent.Kind.TRANSFERS, id, target, term);
        transferring = true;
        sendWhenDurable(new Message(Kind.TIMEOUT_NOW, id, target, term, false, lastTerm, lastIndex));
    }

    private void campaign(boolean transfer) {
        role = Role.CANDIDATE;
        leader = NONE;
        term++;
        votedFor = id;
        unsaved = true;
        grantedVotes = 1 << id;
        rejectedVotes = 0;
        simulation.emit(SimulationEvent.Kind.CAMPAIGNS, id, id, term);
        restartTimer();
        broadcast(Kind.VOTE, term, transfer);
    }

    private void broadcast(Kind kind, long forTerm) {
        broadcast(kind, forTerm, false);
    }

    private void broadcast(Kind kind, long forTerm, boolean transfer) {
        for (int other = 0; other < model.nodes; other++) {
            if (other != id) {
                sendWhenDurable(new Message(kind, id, other, forTerm, transfer, lastTerm, lastIndex));
            }
        }
    }

    final void receive(Message message) {
        switch (message.kind()) {
            case PRE_VOTE, VOTE -> handleVoteRequest(message);
            case PRE_VOTE_RESPONSE -> countVote(message, Role.PRE_CANDIDATE, term + 1);
            case VOTE_RESPONSE -> countVote(message, Role.CANDIDATE, term);
            case APPEND -> append(message);
            case APPEND_RESPONSE -> handleAppendResponse(message);
            case TIMEOUT_NOW -> {
                if (message.term() == term && role == Role.FOLLOWER) {
                    campaign(true);
                }
            }
        }
    }

    private void countVote(Message response, Role expectedRole, long forTerm) {
        if (!response.granted() && response.term() > term) {
            follow(response.term(), NONE);
            return;
        }
        if (role != expectedRole || response.term() != (response.granted() ? forTerm : term)) {
            return; // a stale response
        }
        if (response.granted()) {
            grantedVotes |= 1 << response.from();
        } else {
            rejectedVotes |= 1 << response.from();
        }
        if (Integer.bitCount(grantedVotes) >= model.majority()) {
            if (expectedRole == Role.PRE_CANDIDATE) {
                campaign(false);
            } else {
                lead();
            }
        } else if (cannotWin()) {
            onElectionLost();
        }
    }

    boolean cannotWin() {
        return Integer.bitCount(rejectedVotes) >= model.majority();
    }

    /** Returns whether the candidate's log is at least as up to date as this node's. */
    final boolean isUpToDate(Message request) {
        return request.lastTerm() > lastTerm || (request.lastTerm() == lastTerm && request.lastIndex() >= lastIndex);
    }

    final void respond(Message request, boolean granted) {
        boolean isVote = request.kind() == Kind.VOTE;
        SimulationEvent.Kind step = !granted
                ? SimulationEvent.Kind.REJECTS
                : isVote ? SimulationEvent.Kind.VOTES : SimulationEvent.Kind.GRANTS_PRE_VOTE;
        simulation.emit(step, id, request.from(), request.term());
        if (isVote && granted) {
            votedFor = request.from();
            unsaved = true;
        }
        Kind kind = isVote ? Kind.VOTE_RESPONSE : Kind.PRE_VOTE_RESPONSE;
        sendWhenDurable(new Message(kind, id, request.from(), granted ? request.term() : term, granted, 0, 0));
    }

    /** Becomes a follower of {@code newLeader}, which may be {@link #NONE}. */
    final void follow(long newTerm, int newLeader) {
        if (role == Role.LEADER) {
            simulation.emit(SimulationEvent.Kind.STEPS_DOWN, id, id, term);
        }
        if (newTerm > term) {
            term = newTerm;
            votedFor = NONE;
            unsaved = true;
        }
        role = Role.FOLLOWER;
        leader = newLeader;
        restartTimer();
    }

    // Leadership

    private void lead() {
        role = Role.LEADER;
        leader = id;
        simulation.emit(SimulationEvent.Kind.LEADS, id, id, term);
        Arrays.fill(lastResponseTime, simulation.now());
        Arrays.fill(matchIndex, 0);
        commits = 0;
        transferring = false;
        commitIndex = lastIndex;
        restartTimer();
        write();
        scheduleHeartbeat(term);
    }

    /** Appends one entry to the leader's log and sends it to the followers. */
    private void write() {
        lastIndex++;
        lastTerm = term;
        broadcast(Kind.APPEND, term); // entries are replicated in parallel with the leader's own fsync
        onLeaderAppend();
    }

    /** Schedules the next heartbeat. Under client load, writes replace heartbeats and are sent more often. */
    private void scheduleHeartbeat(long ledTerm) {
        simulation.at(simulation.now() + toRealTime(model.timeBetweenMessages()), this, waitsForDisk(), () -> {
            if (stalledUntil > simulation.now()) {
                scheduleHeartbeat(ledTerm);
                return;
            }
            if (role != Role.LEADER || term != ledTerm) {
                return;
            }
            if (!hasQuorum()) {
                follow(term, NONE);
                return;
            }
            if (model.busy && commits > 0 && !transferring) {
                write();
            } else {
                broadcast(Kind.APPEND, term);
            }
            scheduleHeartbeat(ledTerm);
        });
    }

    /** Returns how many nodes, including this one, have responded since the given time. */
    final int heardSince(long time) {
        int heard = 1;
        for (int other = 0; other < lastResponseTime.length; other++) {
            heard += other != id && lastResponseTime[other] > time ? 1 : 0;
        }
        return heard;
    }

    private void append(Message entries) {
        if (entries.term() < term) {
            sendWhenDurable(new Message(Kind.APPEND_RESPONSE, id, entries.from(), term, false, 0, 0));
            return;
        }
        boolean known = leader == entries.from() && entries.term() == term;
        if (entries.term() > term || role != Role.FOLLOWER) {
            follow(entries.term(), entries.from());
        }
        leader = entries.from();
        lastAppendTime = simulation.now();
        heardLeader();
        if (!known) {
            simulation.emit(SimulationEvent.Kind.FOLLOWS, id, leader, term);
        }
        Message ack = new Message(
                Kind.APPEND_RESPONSE, id, entries.from(), term, true, entries.lastTerm(), entries.lastIndex());
        if (entries.lastTerm() != lastTerm || entries.lastIndex() != lastIndex) {
            lastTerm = entries.lastTerm();
            lastIndex = entries.lastIndex();
            // Entries are written in batches and in the background, so they delay only the acknowledgement.
            long sync = model.disk.sample(simulation.random);
            logWritten = Math.max(logWritten, simulation.now() + sync);
            onFollowerSync(sync);
        }
        if (logWritten > simulation.now()) {
            simulation.at(logWritten, this, false, () -> sendWhenDurable(ack));
        } else {
            sendWhenDurable(ack);
        }
    }

    /** Called when a message from the leader arrives. */
    void heardLeader() {
        restartTimer();
    }

    private void handleAppendResponse(Message ack) {
        if (ack.term() > term) {
            follow(ack.term(), NONE);
            return;
        }
        if (role != Role.LEADER || ack.term() != term) {
            return;
        }
        lastResponseTime[ack.from()] = simulation.now();
        if (ack.lastTerm() != term) {
            return; // only entries of the current term commit by counting replicas (Raft paper, 5.4.2)
        }
        long index = ack.lastIndex();
        matchIndex[ack.from()] = Math.max(matchIndex[ack.from()], index);
        if (index > commitIndex && 1 + followersAt(index) >= model.majority()) {
            commitIndex = index;
            commit();
        }
    }

    private int followersAt(long index) {
        int followers = 0;
        for (long matched : matchIndex) {
            followers += matched >= index ? 1 : 0;
        }
        return followers;
    }

    /** Handles a commit. As in etcd and Ratis, client writes start once the first entry of the term is committed. */
    private void commit() {
        commits++;
        if (commits == 1) {
            write();
        } else {
            simulation.emit(commits == 2 ? SimulationEvent.Kind.SERVES : SimulationEvent.Kind.WRITES, id, id, term);
        }
    }

    // Time

    /** Sends a message once the node's term and vote are durable. */
    private void sendWhenDurable(Message message) {
        if (unsaved) {
            unsaved = false;
            busyUntil = Math.max(busyUntil, simulation.now()) + model.disk.sample(simulation.random);
        }
        if (busyUntil > simulation.now()) {
            simulation.at(busyUntil, this, false, () -> simulation.send(message));
        } else {
            simulation.send(message);
        }
    }

    /** Converts a duration on this node's clock to real time. */
    final long toRealTime(long time) {
        return slowness == 1 ? time : (long) (time * slowness);
    }
}
