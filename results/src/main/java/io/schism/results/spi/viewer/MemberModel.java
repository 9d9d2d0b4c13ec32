package io.schism.results.spi.viewer;

import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftEvent.Written;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.results.spi.viewer.ViewerRecording.Member;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Infers the state of a member from what it sends and writes, so a change shows only once the member acts on it. This
 * serves to draw the member, never to check it. Not thread-safe.
 */
final class MemberModel {
    private static final String FOLLOWER = "follower";
    private static final String LEADER = "leader";

    private final String name;
    private final Set<String> votes = new TreeSet<>();
    private String role = FOLLOWER;
    private long term;
    private String vote = "";
    private long commit;
    private TermLog log = TermLog.EMPTY;
    private @Nullable String value;

    /** The file that got the latest entries, or null if no write has been seen. */
    private @Nullable Long logFile;

    private long written;
    private long synced;

    MemberModel(String name) {
        this.name = name;
    }

    /** Creates a member that starts from what it had stored in an earlier state. */
    MemberModel(Member stored) {
        this(stored.name());
        term = stored.term();
        vote = stored.vote();
        commit = stored.commit();
        log = stored.log();
    }

    public Member state() {
        return new Member(
                name,
                role,
                term,
                vote,
                List.copyOf(votes),
                Math.min(commit, log.last()),
                log,
                logFile == null ? null : Math.min(synced, log.last()),
                value);
    }

    void sent(RaftMessage message, MemberModel receiver) {
        MessageType type = message.type();
        if (type == MessageType.PRE_VOTE && message.term() >= term) {
            role = "pre-candidate";
            endLogAt(message);
        }
        // The term of a pre-vote or its response may be one that no member has reached.
        if (type == MessageType.PRE_VOTE || type == MessageType.PRE_VOTE_RESPONSE || message.term() < term) {
            return;
        }
        enter(message.term());
        switch (type) {
            case VOTE -> campaign(message);
            case APPEND, HEARTBEAT, SNAPSHOT -> {
                role = LEADER;
                log = log.with(message.index(), message.logTerm());
                append(message.entries());
                commit = Math.max(commit, message.commit());
            }
            case VOTE_RESPONSE -> {
                if (!message.rejected()) {
                    role = FOLLOWER;
                    vote = message.to();
                }
            }
            case APPEND_RESPONSE, HEARTBEAT_RESPONSE, SNAPSHOT_RESPONSE -> acknowledge(message, receiver);
            default -> {}
        }
    }

    private void campaign(RaftMessage request) {
        // The last request of an election may leave after the election was won.
        if (!role.equals(LEADER)) {
            role = "candidate";
            vote = name;
            votes.add(name);
            endLogAt(request);
        }
    }

    private void endLogAt(RaftMessage request) {
        log = log.with(request.index(), request.logTerm()).upTo(request.index());
    }

    /** A follower that accepts an index has the log of its leader up to there. */
    private void acknowledge(RaftMessage response, MemberModel leader) {
        if (response.rejected() || role.equals(LEADER)) {
            return;
        }
        role = FOLLOWER;
        long index = response.index();
        if (leader.term == term && index > 0 && (index > log.last() || log.termAt(index) != leader.log.termAt(index))) {
            log = leader.log.upTo(index);
        }
        commit = Math.max(commit, response.commit());
    }

    void delivered(RaftMessage message) {
        // A member that learns of a later term from a response steps down without sending anything.
        if (message.type() == MessageType.VOTE_RESPONSE || message.type() == MessageType.APPEND_RESPONSE) {
            enter(message.term());
        }
        if (message.term() != term || message.rejected()) {
            return;
        }
        if (message.type() == MessageType.VOTE_RESPONSE && vote.equals(name)) {
            votes.add(message.from());
        } else if (message.type() == MessageType.HEARTBEAT) {
            commit = Math.max(commit, message.commit());
        } else if (message.type() == MessageType.APPEND && log.termAt(message.index()) == message.logTerm()) {
            commit = Math.max(commit, Math.min(message.commit(), Math.min(message.index(), log.last())));
        }
    }

    void written(Written write) {
        HardState state = write.state();
        if (state != null && state.term() >= term) {
            boolean campaigns = state.term() > term && state.vote().equals(name);
            enter(state.term());
            if (campaigns) {
                role = "candidate";
                votes.add(name);
            }
            vote = state.vote();
            commit = Math.max(commit, state.commit());
        }
        append(write.entries());
        if (!write.entries().isEmpty()) {
            long kept = write.entries().get(0).index() - 1;
            synced = logFile == null ? kept : Math.min(synced, kept);
            written = write.entries().getLast().index();
            logFile = write.file();
        }
    }

    void synced(long file) {
        if (logFile != null && logFile == file) {
            synced = written;
        }
    }

    /** Drops the entries that were written and not synced. If some have survived, later messages bring them back. */
    void lostPower() {
        if (synced < written) {
            log = log.upTo(synced);
            commit = Math.min(commit, synced);
            written = synced;
        }
    }

    /** Notes a restart, after which the member keeps what it has stored. */
    public void stopped() {
        role = FOLLOWER;
        votes.clear();
        value = null;
    }

    void applied(String newValue) {
        value = newValue;
    }

    private void append(List<LogEntry> entries) {
        entries.forEach(entry -> log = log.with(entry.index(), entry.term()));
    }

    private void enter(long newTerm) {
        if (newTerm > term) {
            term = newTerm;
            role = FOLLOWER;
            vote = "";
            votes.clear();
        }
    }
}
