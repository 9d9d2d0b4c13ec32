package io.schism.checkers.raft;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A message between two Raft members. Log indexes start at 1; a number that does not apply is 0. Immutable.
 *
 * @param term the sender's term
 * @param index a log index, whose meaning depends on the {@link MessageType}
 * @param logTerm the term of the entry at {@code index}, in requests and in {@linkplain Dialect#pulls fetches}
 * @param commit the sender's commit index, or a lower bound of it
 * @param rejected whether a response refuses the request; in a heartbeat, whether the leader resigns
 * @param entries the entries of an append
 * @param request pairs a ReadIndex request with its response; unique for the requesting member. In a heartbeat,
 *     the request that it asks to confirm.
 */
public record RaftMessage(
        MessageType type,
        String from,
        String to,
        long term,
        long index,
        long logTerm,
        long commit,
        boolean rejected,
        List<LogEntry> entries,
        long request) {
    public RaftMessage {
        entries = List.copyOf(entries);
    }

    /** Creates a message whose other components are 0, false or empty. */
    public static RaftMessage of(MessageType type, String from, String to, long term) {
        return new RaftMessage(type, from, to, term, 0, 0, 0, false, List.of(), 0);
    }

    /** Returns a copy that refers to another log entry. */
    public RaftMessage at(long newLogTerm, long newIndex) {
        return new RaftMessage(type, from, to, term, newIndex, newLogTerm, commit, rejected, entries, request);
    }

    /** Returns a copy with another commit index. */
    public RaftMessage withCommit(long newCommit) {
        return new RaftMessage(type, from, to, term, index, logTerm, newCommit, rejected, entries, request);
    }

    /** Returns a copy that rejects or accepts the request. */
    public RaftMessage withRejected(boolean newRejected) {
        return new RaftMessage(type, from, to, term, index, logTerm, commit, newRejected, entries, request);
    }

    /** Returns a copy with other entries. */
    public RaftMessage withEntries(List<LogEntry> newEntries) {
        return new RaftMessage(type, from, to, term, index, logTerm, commit, rejected, newEntries, request);
    }

    /** Returns a copy that belongs to another ReadIndex request. */
    public RaftMessage withRequest(long newRequest) {
        return new RaftMessage(type, from, to, term, index, logTerm, commit, rejected, entries, newRequest);
    }

    /** The kind of message. Other kinds, such as forwarded proposals, matter to no rule and are left out. */
    public enum MessageType {
        /** Promises nothing, and may carry a term that the sender has not reached. */
        PRE_VOTE,
        PRE_VOTE_RESPONSE,
        /** RequestVote. The index is that of the candidate's last entry. */
        VOTE,
        VOTE_RESPONSE,
        /** AppendEntries, with or without entries. The index is that of the preceding entry. */
        APPEND,
        /** The index is the last that matches the leader's log; in a rejection, one that does not match, or 0. */
        APPEND_RESPONSE,
        /** Carries a commit index that the follower adopts without comparing logs. */
        HEARTBEAT,
        /** Confirms the leader, but acknowledges no entry. */
        HEARTBEAT_RESPONSE,
        /** InstallSnapshot. The index is the last that the snapshot includes. */
        SNAPSHOT,
        /** The index is that of the snapshot, which is assumed to be durable. */
        SNAPSHOT_RESPONSE,
        /** Asks the leader for a read index. A member that forwards it keeps {@code from}. */
        READ_INDEX,
        /** The index is the read index. The term may be 0. */
        READ_INDEX_RESPONSE;

        private final String id = name().toLowerCase(Locale.ROOT).replace('_', '-');

        /** Returns the name in traces, such as {@code vote-response}. */
        public String id() {
            return id;
        }
    }

    /**
     * An entry of the log.
     *
     * @param digest a hash of the payload that does not depend on its encoding
     * @param change the membership change, or null for any other entry
     */
    public record LogEntry(
            long term, long index, long digest, @Nullable Change change) {}

    /**
     * A membership change, as a difference or as a whole configuration. All is empty if only learners change.
     *
     * @param add the members that become voters
     * @param remove the members that stop being voters
     * @param voters all new voters, or empty to keep the current ones
     * @param oldVoters the outgoing voters of a joint configuration, otherwise empty
     */
    public record Change(List<String> add, List<String> remove, List<String> voters, List<String> oldVoters) {
        public Change {
            add = List.copyOf(add);
            remove = List.copyOf(remove);
            voters = List.copyOf(voters);
            oldVoters = List.copyOf(oldVoters);
        }
    }
}
