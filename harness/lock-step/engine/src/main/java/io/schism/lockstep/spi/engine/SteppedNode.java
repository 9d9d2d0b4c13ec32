package io.schism.lockstep.spi.engine;

import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange.Role;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One node of an episode, and its role as far as its own messages show it. Not thread-safe. */
public final class SteppedNode {
    /** Every episode starts at the same time, because servers derive IDs and seeds from it. */
    private static final long FIRST_READING =
            TimeUnit.SECONDS.toNanos(Instant.parse("2030-01-01T00:00:00Z").getEpochSecond());

    private final Node name;
    final SyncGate gate;
    final FileTrigger trigger = new FileTrigger();
    final FileActivity files = new FileActivity();

    @Nullable ControlledProcess process;

    /** The reading of its clocks, in nanoseconds since the epoch. */
    long clock;

    /** How far its clocks have come since the setup, in nanoseconds. */
    long elapsed;

    /** The size of its log before its latest start, in bytes. */
    long logOffset;

    /** The size of its log when it last asked for votes, in bytes. */
    long campaignLogOffset;

    /** The size of its log before the current step, in bytes, if its trigger is active. */
    long stepLogOffset;

    /** The start and end offset of each part of its log in which it was impaired. */
    final NavigableMap<Long, Long> impairedLog = new TreeMap<>();

    boolean impaired;

    boolean started;

    /** Whether its first start has ended, however that was. */
    volatile boolean initialized;

    /** Whether it is starting, and has run before. */
    volatile boolean restarting;

    /** Whether it has shut itself down, and a {@code join} step starts it again. */
    boolean rejoins;

    /** Whether it is down until a {@code start} step. */
    boolean stopped;

    /** Whether it has been sent {@code SIGTERM} since its latest start. */
    boolean terminating;

    boolean holdsSyncs;
    boolean removalRequested;
    boolean followsLeader;
    boolean passive;

    /**
     * Whether it led until its latest tick, in which it sent nothing. It has stepped down, or its heartbeat is late.
     */
    boolean missedOneHeartbeat;

    /** Whether a leadership transfer has reached it since its latest start. */
    boolean askedToCampaign;

    int campaigns;
    int preVotes;
    int restarts;
    private volatile Role role = Role.FOLLOWER;
    private long term;
    private long commit;

    /** The end of its log, and the term in which that was seen. */
    private long lastIndex;

    private long lastIndexTerm;

    /** Whether the message that it is handling would truncate or replace its log. */
    private volatile boolean rewriting;

    private int rebuilds;

    /** Creates a node. Its number offsets its clock, so that the nodes get different seeds. */
    SteppedNode(Node name, int number, SyncGate gate) {
        this.name = name;
        this.gate = gate;
        clock = FIRST_READING + TimeUnit.MILLISECONDS.toNanos(number);
    }

    /** Returns the node's name. */
    public Node name() {
        return name;
    }

    /** A member that may have been removed need not start again. */
    boolean restartable() {
        return !removalRequested && (running() || stopped);
    }

    /** Returns whether a file operation may fail or kill it, which includes those of a start that is yet to come. */
    boolean admitsFileFaults() {
        return restartable() || (!removalRequested && !started);
    }

    /** Returns whether it has had an I/O error since its latest start. */
    public boolean impaired() {
        return impaired;
    }

    /** Returns the file reads since a {@code fail-at read} step last armed it. The last one may have failed. */
    public List<FileOperation> recoveryReads() {
        return trigger.reads();
    }

    /** Thread-safe, because the disk of a native process calls it. */
    FileSite.Stage stage() {
        if (restarting || !initialized) {
            return FileSite.Stage.RECOVERY;
        } else if (rewriting) {
            return FileSite.Stage.REWRITE;
        }
        return leads() ? FileSite.Stage.LEADING : FileSite.Stage.FOLLOWING;
    }

    boolean mayJoin() {
        return !started || rejoins;
    }

    /** Returns the reading of its clocks, in nanoseconds since the epoch. */
    public long clock() {
        return clock;
    }

    /** Returns whether its process is running. */
    public boolean running() {
        return process != null;
    }

    /** Returns whether it acted as a leader when it last sent a message. */
    public boolean leads() {
        return role == Role.LEADER;
    }

    /** Returns the running node that leads the latest term among some nodes. */
    public static Optional<SteppedNode> leaderAmong(List<SteppedNode> nodes) {
        return nodes.stream()
                .filter(node -> node.running() && node.leads())
                .max(Comparator.comparingLong(node -> node.term));
    }

    /** Returns whether it may ignore candidates, because it leads or has recently heard from a leader. */
    public boolean trustsLeader() {
        return leads() || followsLeader;
    }

    /** Returns whether its last {@code timeout} started no election, as at a learner or at the only voter. */
    public boolean passive() {
        return passive;
    }

    /** Returns the sites at which its threads are parked, oldest first. */
    public List<String> parked() {
        return process instanceof VirtualProcess virtual ? virtual.preemption().parked() : List.of();
    }

    /** Returns whether a {@code hold-sync} step is in effect. */
    public boolean holdsSyncs() {
        return holdsSyncs;
    }

    /** Returns whether a {@code hold-sync} step with {@code state} is in effect. */
    public boolean holdsStateSyncs() {
        return gate.holdsState();
    }

    /** Returns how often it has restarted, truncated its log or installed a snapshot, as far as messages show that. */
    public int rebuilds() {
        return rebuilds;
    }

    /** Returns whether its messages suggest that its log is more up to date than another node's. */
    public boolean seemsAheadOf(SteppedNode other) {
        return lastIndexTerm != other.lastIndexTerm ? lastIndexTerm > other.lastIndexTerm : lastIndex > other.lastIndex;
    }

    /** Returns a value that changes whenever its role, term or commit index does. */
    public RaftState state() {
        return new RaftState(role, term, commit);
    }

    /** See {@link #state}. */
    public record RaftState(Role role, long term, long commit) {}

    void restarted() {
        if (impaired) {
            impairedLog.put(impairedLog.lastKey(), logOffset);
        }
        impaired = false;
        rebuilds += started ? 1 : 0;
        restarts += started ? 1 : 0;
        role = Role.FOLLOWER;
        followsLeader = false;
        holdsSyncs = false;
        terminating = false;
        askedToCampaign = false;
    }

    /** Forgets what its messages have shown, because it gets older data. */
    void restored() {
        term = 0;
        commit = 0;
        lastIndex = 0;
    }

    /** A leader that steps down sends nothing, so that must be inferred. */
    void steppedDown() {
        role = Role.FOLLOWER;
        followsLeader = false;
    }

    void received(RaftMessage message) {
        boolean mayBeIgnored =
                message.type() == RaftMessage.MessageType.VOTE || message.type() == RaftMessage.MessageType.PRE_VOTE;
        if (leads() && message.term() > term && !mayBeIgnored) {
            steppedDown();
        }
        rewriting = message.type() == RaftMessage.MessageType.SNAPSHOT
                || (!message.entries().isEmpty() && message.index() < lastIndex && message.term() > lastIndexTerm);
    }

    void sent(RaftMessage message) {
        switch (message.type()) {
            case PRE_VOTE, VOTE -> {
                become(Role.CANDIDATE, message.type() == RaftMessage.MessageType.VOTE ? message.term() : term);
                followsLeader = false;
                campaigns++;
                preVotes += message.type() == RaftMessage.MessageType.PRE_VOTE ? 1 : 0;
            }
            case APPEND, HEARTBEAT, SNAPSHOT -> {
                become(Role.LEADER, message.term());
                commit = Math.max(commit, message.commit());
                logReaches(message.index() + message.entries().size());
            }
            case VOTE_RESPONSE -> become(message.term() > term ? Role.FOLLOWER : role, message.term());
            case APPEND_RESPONSE, HEARTBEAT_RESPONSE, SNAPSHOT_RESPONSE -> {
                // A leader also responds when it rejects a stale leader's message. Only a higher term deposes it.
                boolean stillLeads = leads() && message.term() <= term;
                // A response without an index may only tell a stale leader about the later term.
                if (!stillLeads
                        && (message.index() > 0 || message.type() == RaftMessage.MessageType.HEARTBEAT_RESPONSE)) {
                    become(Role.FOLLOWER, message.term());
                    followsLeader = true;
                }
                if (message.index() > 0 && !message.rejected()) {
                    rebuilds += rewriting ? 1 : 0;
                    rewriting = false;
                    logReaches(message.index());
                }
            }
            case PRE_VOTE_RESPONSE, READ_INDEX, READ_INDEX_RESPONSE -> {}
        }
    }

    private void logReaches(long index) {
        if (index > 0) {
            lastIndex = term > lastIndexTerm ? index : Math.max(lastIndex, index);
            lastIndexTerm = term;
        }
    }

    private void become(Role newRole, long newTerm) {
        role = newRole;
        term = newTerm;
    }
}
