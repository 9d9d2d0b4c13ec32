package io.schism.harness.simulation;

import io.schism.harness.simulation.Message.Kind;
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

    static final int NOBODY = -1;

    final Simulation simulation;
    final ClusterModel model;
    final int id;

    // Persistent state
    long term;
    int votedFor = NOBODY;
    long lastTerm;
    long lastIndex;
    /** Whether the term or the vote has changed since the last disk write. */
    boolean unsaved;

    // Volatile state
    Role role = Role.FOLLOWER;
    int leader = NOBODY;
    boolean running;
    boolean paused;
    long busyUntil;
    /** The time at which the newest log entry becomes durable. */
    private long logWritten;
    /** The number of times the process has been killed. Events scheduled by an earlier incarnation are discarded. */
    int life;

    final List<Simulation.Event> missed = new ArrayList<>();

    /** The nodes that granted their vote, as a bit set. {@link #no} holds those that rejected it. */
    int yes;

    int no;
    /** Leader state: when each node last responded. */
    private final long[] answered;

    /** Leader state: the highest index of this term that each node has acknowledged. */
    private final long[] confirmed;
    /** Leader state: the commit index. */
    long committed;

    private int commits;
    /** The ratio of real time to this node's clock time. */
    private final double slowness;

    SimulatedNode(Simulation simulation, int id) {
        this.simulation = simulation;
        this.model = simulation.model;
        this.id = id;
        answered = new long[model.nodes];
        confirmed = new long[model.nodes];
        slowness = 1 + (model.drift == 0 ? 0 : model.drift * (2 * simulation.random.nextDouble() - 1));
    }

    // Protocol-specific behavior

    /** Resets the election timer. */
    abstract void restartTimer();

    /** Handles a vote or pre-vote request. */
    abstract void judge(Message request);

    /** Called when enough nodes have rejected this candidate that it cannot win. */
    abstract void lost();

    /**
     * Returns whether the leader may keep leading: it hears from a majority, or CheckQuorum is off. Called on every
     * heartbeat.
     */
    abstract boolean hasQuorum();

    /** Returns whether incoming messages wait while the node writes to disk. */
    boolean waitsForDisk() {
        return true;
    }

    // Process lifecycle

    void start() {
        running = true;
        role = Role.FOLLOWER;
        leader = NOBODY;
        restartTimer();
    }

    /** Initializes the node as a member of a cluster with an established leader. */
    void join(int longTimeLeader) {
        term = 1;
        lastTerm = 1;
        votedFor = longTimeLeader;
        leader = longTimeLeader;
        if (id == longTimeLeader) {
            role = Role.LEADER;
            Arrays.fill(answered, simulation.now());
            commits = 2;
            beat(term);
        }
    }

    void stop() {
        running = false;
        paused = false;
        missed.clear();
        life++;
        busyUntil = 0;
    }

    // Elections

    /** Starts an election or pre-vote after the election timeout has expired. */
    final void timedOut() {
        if (role == Role.LEADER) {
            return;
        }
        leader = NOBODY;
        if (!model.preVote) {
            stand();
            return;
        }
        role = Role.PRE_CANDIDATE;
        yes = 1 << id;
        no = 0;
        simulation.tell(Step.Kind.ASKS, id, id, term + 1);
        ask(Kind.PRE_VOTE, term + 1);
    }

    private void stand() {
        role = Role.CANDIDATE;
        leader = NOBODY;
        term++;
        votedFor = id;
        unsaved = true;
        yes = 1 << id;
        no = 0;
        simulation.tell(Step.Kind.STANDS, id, id, term);
        restartTimer();
        ask(Kind.VOTE, term);
    }

    private void ask(Kind kind, long forTerm) {
        for (int other = 0; other < model.nodes; other++) {
            if (other != id) {
                say(new Message(kind, id, other, forTerm, false, lastTerm, lastIndex));
            }
        }
    }

    final void receive(Message message) {
        switch (message.kind()) {
            case PRE_VOTE, VOTE -> judge(message);
            case PRE_VOTE_ANSWER -> count(message, Role.PRE_CANDIDATE, term + 1);
            case VOTE_ANSWER -> count(message, Role.CANDIDATE, term);
            case APPEND -> append(message);
            case CONFIRM -> confirm(message);
        }
    }

    private void count(Message response, Role asked, long forTerm) {
        if (!response.granted() && response.term() > term) {
            follow(response.term(), NOBODY);
            return;
        }
        if (role != asked || response.term() != (response.granted() ? forTerm : term)) {
            return; // a stale response
        }
        if (response.granted()) {
            yes |= 1 << response.from();
        } else {
            no |= 1 << response.from();
        }
        if (Integer.bitCount(yes) >= model.majority()) {
            if (asked == Role.PRE_CANDIDATE) {
                stand();
            } else {
                lead();
            }
        } else if (cannotWin()) {
            lost();
        }
    }

    boolean cannotWin() {
        return Integer.bitCount(no) >= model.majority();
    }

    /** Returns whether the candidate's log is at least as up to date as this node's. */
    final boolean isUpToDate(Message request) {
        return request.lastTerm() > lastTerm || (request.lastTerm() == lastTerm && request.lastIndex() >= lastIndex);
    }

    final void answer(Message request, boolean granted) {
        boolean real = request.kind() == Kind.VOTE;
        Step.Kind step = !granted ? Step.Kind.REFUSES : real ? Step.Kind.VOTES : Step.Kind.WOULD_VOTE;
        simulation.tell(step, id, request.from(), request.term());
        if (real && granted) {
            votedFor = request.from();
            unsaved = true;
        }
        Kind kind = real ? Kind.VOTE_ANSWER : Kind.PRE_VOTE_ANSWER;
        say(new Message(kind, id, request.from(), granted ? request.term() : term, granted, 0, 0));
    }

    /** Becomes a follower of {@code of}, which may be {@link #NOBODY}. */
    final void follow(long newTerm, int of) {
        if (role == Role.LEADER) {
            simulation.tell(Step.Kind.STEPS_DOWN, id, id, term);
        }
        if (newTerm > term) {
            term = newTerm;
            votedFor = NOBODY;
            unsaved = true;
        }
        role = Role.FOLLOWER;
        leader = of;
        restartTimer();
    }

    // Leadership

    private void lead() {
        role = Role.LEADER;
        leader = id;
        simulation.tell(Step.Kind.LEADS, id, id, term);
        Arrays.fill(answered, simulation.now());
        Arrays.fill(confirmed, 0);
        commits = 0;
        committed = lastIndex;
        restartTimer();
        write();
        beat(term);
    }

    /** Appends one entry and sends it. */
    private void write() {
        lastIndex++;
        lastTerm = term;
        ask(Kind.APPEND, term);
    }

    /** Schedules the next heartbeat. Under client load, writes replace heartbeats and are sent more often. */
    private void beat(long ledTerm) {
        simulation.at(simulation.now() + local(model.timeBetweenMessages()), this, waitsForDisk(), () -> {
            if (role != Role.LEADER || term != ledTerm) {
                return;
            }
            if (!hasQuorum()) {
                follow(term, NOBODY);
                return;
            }
            if (model.busy && commits > 0) {
                write();
            } else {
                ask(Kind.APPEND, term);
            }
            beat(ledTerm);
        });
    }

    /** Returns how many nodes, including this one, have responded since the given time. */
    final int heardSince(long moment) {
        int heard = 1;
        for (int other = 0; other < answered.length; other++) {
            heard += other != id && answered[other] > moment ? 1 : 0;
        }
        return heard;
    }

    private void append(Message entries) {
        if (entries.term() < term) {
            say(new Message(Kind.CONFIRM, id, entries.from(), term, false, 0, 0));
            return;
        }
        boolean known = leader == entries.from() && entries.term() == term;
        if (entries.term() > term || role != Role.FOLLOWER) {
            follow(entries.term(), entries.from());
        }
        leader = entries.from();
        heardLeader();
        if (!known) {
            simulation.tell(Step.Kind.FOLLOWS, id, leader, term);
        }
        Message confirmation =
                new Message(Kind.CONFIRM, id, entries.from(), term, true, entries.lastTerm(), entries.lastIndex());
        if (entries.lastTerm() != lastTerm || entries.lastIndex() != lastIndex) {
            lastTerm = entries.lastTerm();
            lastIndex = entries.lastIndex();
            // Entries are written in batches and in the background, so they delay only the acknowledgement.
            logWritten = Math.max(logWritten, simulation.now() + model.disk.draw(simulation.random));
        }
        if (logWritten > simulation.now()) {
            simulation.at(logWritten, this, false, () -> say(confirmation));
        } else {
            say(confirmation);
        }
    }

    /** Called when a message from the leader arrives. */
    void heardLeader() {
        restartTimer();
    }

    private void confirm(Message confirmation) {
        if (confirmation.term() > term) {
            follow(confirmation.term(), NOBODY);
            return;
        }
        if (role != Role.LEADER || confirmation.term() != term) {
            return;
        }
        answered[confirmation.from()] = simulation.now();
        if (confirmation.lastTerm() != term) {
            return; // only entries of the current term commit by counting replicas (Raft paper, 5.4.2)
        }
        long index = confirmation.lastIndex();
        confirmed[confirmation.from()] = Math.max(confirmed[confirmation.from()], index);
        if (index > committed
                && 1 + Arrays.stream(confirmed).filter(i -> i >= index).count() >= model.majority()) {
            committed = index;
            commit();
        }
    }

    /** Client writes start once the leader's first entry of the term is committed, as in both etcd and Ratis. */
    private void commit() {
        commits++;
        if (commits == 1) {
            write();
        } else {
            simulation.tell(commits == 2 ? Step.Kind.SERVES : Step.Kind.WRITES, id, id, term);
        }
    }

    // Time

    /** Sends a message once the node's term and vote are durable. */
    private void say(Message message) {
        if (unsaved) {
            unsaved = false;
            busyUntil = Math.max(busyUntil, simulation.now()) + model.disk.draw(simulation.random);
        }
        if (busyUntil > simulation.now()) {
            simulation.at(busyUntil, this, false, () -> simulation.send(message));
        } else {
            simulation.send(message);
        }
    }

    /** Converts a duration on this node's clock to real time. */
    final long local(long time) {
        return slowness == 1 ? time : (long) (time * slowness);
    }
}
