package io.schism.lockstep.spi.engine.cluster;

import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.workspace.FileSite;
import io.schism.results.RoleChange.Role;

/** The role of a node in Raft, as far as its own messages show it. Only {@link #stage} is thread-safe. */
public final class ObservedRole {
    private boolean followsLeader;
    private boolean passive;
    private boolean missedOneHeartbeat;
    private boolean askedToCampaign;
    private int campaigns;
    private int preVotes;
    private volatile Role role = Role.FOLLOWER;
    private long term;
    private long commit;

    /** The end of its log, and the term in which that was seen. */
    private long lastIndex;

    private long lastIndexTerm;

    /** Whether the message that it is handling would truncate or replace its log. */
    private volatile boolean rewriting;

    private int rebuilds;

    Role current() {
        return role;
    }

    long term() {
        return term;
    }

    long commit() {
        return commit;
    }

    int rebuilds() {
        return rebuilds;
    }

    boolean passive() {
        return passive;
    }

    boolean leads() {
        return role == Role.LEADER;
    }

    /** Returns whether the node has recently heard from a leader. */
    public boolean followsLeader() {
        return followsLeader;
    }

    /** Returns whether it led until its latest tick, in which it sent nothing: it has stepped down, or is late. */
    public boolean missedOneHeartbeat() {
        return missedOneHeartbeat;
    }

    /** Returns whether a leadership transfer has reached it since its latest start. */
    public boolean askedToCampaign() {
        return askedToCampaign;
    }

    /** Returns how many requests for votes it has sent, including pre-votes. */
    public int campaigns() {
        return campaigns;
    }

    public int preVotes() {
        return preVotes;
    }

    FileSite.Stage stage() {
        if (rewriting) {
            return FileSite.Stage.REWRITE;
        }
        return leads() ? FileSite.Stage.LEADING : FileSite.Stage.FOLLOWING;
    }

    boolean seemsAheadOf(ObservedRole other) {
        return lastIndexTerm != other.lastIndexTerm ? lastIndexTerm > other.lastIndexTerm : lastIndex > other.lastIndex;
    }

    void started(boolean again) {
        rebuilds += again ? 1 : 0;
        askedToCampaign = false;
        steppedDown();
    }

    /** Notes that time has passed, in which the node may have led without sending anything. */
    void ticked(boolean silentLeader, boolean oneHeartbeat) {
        missedOneHeartbeat = silentLeader && oneHeartbeat;
        if (silentLeader) {
            steppedDown();
        }
    }

    void timedOut(boolean campaigned) {
        passive = !campaigned;
    }

    void forgetLeader() {
        followsLeader = false;
    }

    /** Forgets what its messages have shown, because it gets older data. */
    void restored() {
        term = 0;
        commit = 0;
        lastIndex = 0;
    }

    /** A leader that steps down sends nothing, so that must be inferred. */
    private void steppedDown() {
        role = Role.FOLLOWER;
        followsLeader = false;
    }

    void received(LockStep.Message message) {
        message.raft().ifPresent(this::received);
        askedToCampaign |= message.kind().equals("timeout-now");
    }

    private void received(RaftMessage message) {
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
