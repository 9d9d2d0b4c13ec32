import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jgroups.Message;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.AppendEntriesResponse;
import org.jgroups.protocols.raft.AppendResult;
import org.jgroups.protocols.raft.InstallSnapshotRequest;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.protocols.raft.election.VoteRequest;
import org.jgroups.protocols.raft.election.VoteResponse;
import org.jgroups.util.Util;

/**
 * Describes one node's messages for the rules of Raft. A coordinator collects the votes, and appoints the voter with the
 * longest log. That is an election of the coordinator if no log is ahead of its own; after any other, the rules end.
 */
record Headers(RAFT raft, Map<String, RaftMessage> voteRequests) {
    Headers(RAFT raft) {
        this(raft, new HashMap<>());
    }

    void received(RaftMessage message) {
        voteRequests.compute(message.from(), (from, earlier) -> message.type() == MessageType.VOTE ? message : earlier);
    }

    /** Returns whether a message is a vote that Raft would not count. */
    boolean isUnfitVote(RaftMessage message) {
        return message.type() == MessageType.VOTE_RESPONSE
                && (message.rejected() || message.term() != raft.currentTerm());
    }

    Optional<RaftMessage> describe(RaftHeader header, Message message, String to) {
        Function<MessageType, RaftMessage> as = type -> RaftMessage.of(type, raft.raftId(), to, header.currTerm());
        long lastIndex = raft.log().lastAppended();
        long lastTerm = Optional.ofNullable(raft.log().get(lastIndex))
                .map(LogEntry::term)
                .orElse(0L);
        if (header instanceof VoteRequest) {
            return Optional.of(as.apply(MessageType.VOTE).at(lastTerm, lastIndex));
        } else if (header instanceof VoteResponse) {
            RaftMessage request = voteRequests.get(to);
            boolean ahead =
                    lastTerm > request.logTerm() || (lastTerm == request.logTerm() && lastIndex > request.index());
            return Optional.of(as.apply(MessageType.VOTE_RESPONSE).withRejected(ahead));
        } else if (header instanceof AppendEntriesRequest) {
            long previous = field(header, "prev_log_index");
            List<RaftMessage.LogEntry> entries = new ArrayList<>();
            Optional.<LogEntries>ofNullable(message.getObject())
                    .ifPresent(all -> all.forEach(entry -> entries.add(entry(entry, previous + entries.size() + 1))));
            return Optional.of(as.apply(MessageType.APPEND)
                    .at(field(header, "prev_log_term"), previous)
                    .withEntries(entries)
                    .withCommit(field(header, "leader_commit")));
        } else if (header instanceof AppendEntriesResponse) {
            AppendResult result = field(header, "result");
            return Optional.of(as.apply(MessageType.APPEND_RESPONSE)
                    .at(0, result.success() ? result.index() : 0)
                    .withRejected(!result.success()));
        } else if (header instanceof InstallSnapshotRequest) {
            return Optional.of(as.apply(MessageType.SNAPSHOT)
                    .at(field(header, "last_included_term"), field(header, "last_included_index")));
        }
        return raft.isLeader() ? Optional.of(as.apply(MessageType.HEARTBEAT)) : Optional.empty();
    }

    private static RaftMessage.LogEntry entry(LogEntry entry, long index) {
        RaftMessage.Change change = null;
        if (entry.internal()) { // the type, 0 to add and 1 to remove, and the name after three bytes
            List<String> member = List.of(new String(entry.command(), entry.offset() + 4, entry.length() - 4));
            boolean adds = entry.command()[entry.offset()] == 0;
            change = new RaftMessage.Change(adds ? member : List.of(), adds ? List.of() : member, List.of(), List.of());
        }
        return new RaftMessage.LogEntry(entry.term(), index, Arrays.hashCode(entry.command()), change);
    }

    /** Reads a field of a header, which has no getters. */
    @SuppressWarnings("unchecked")
    private static <T> T field(RaftHeader header, String name) {
        return (T) Util.getField(Util.getField(header.getClass(), name), header);
    }
}
