import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Describes MicroRaft's messages for the rules of Raft, in real time and in lock-step. */
class Messages {
    /** MicroRaft commits with half of an even group. */
    static final Quorums QUORUMS =
            Quorums.majorities(Quorums.Changes.ON_APPEND).withCommitQuorum(4, 2).withCommitQuorum(6, 3);

    static Optional<RaftMessage> describe(io.microraft.model.message.RaftMessage message, Object to) {
        Function<MessageType, RaftMessage> as =
                type -> RaftMessage.of(type, message.getSender().getId().toString(), to.toString(), message.getTerm());
        RaftMessage meaning = null;
        if (message instanceof PreVoteRequest vote) {
            meaning = as.apply(MessageType.PRE_VOTE).at(vote.getLastLogTerm(), vote.getLastLogIndex());
        } else if (message instanceof PreVoteResponse vote) {
            meaning = as.apply(MessageType.PRE_VOTE_RESPONSE).withRejected(!vote.isGranted());
        } else if (message instanceof VoteRequest vote) {
            meaning = as.apply(MessageType.VOTE).at(vote.getLastLogTerm(), vote.getLastLogIndex());
        } else if (message instanceof VoteResponse vote) {
            meaning = as.apply(MessageType.VOTE_RESPONSE).withRejected(!vote.isGranted());
        } else if (message instanceof AppendEntriesRequest append) {
            meaning = as.apply(MessageType.APPEND)
                    .at(append.getPreviousLogTerm(), append.getPreviousLogIndex())
                    .withCommit(append.getCommitIndex())
                    .withEntries(
                            append.getLogEntries().stream().map(Messages::entry).toList());
        } else if (message instanceof AppendEntriesSuccessResponse ack) {
            meaning = as.apply(MessageType.APPEND_RESPONSE).at(0, ack.getLastLogIndex());
        } else if (message instanceof AppendEntriesFailureResponse) {
            meaning = as.apply(MessageType.APPEND_RESPONSE).withRejected(true);
        } else if (message instanceof InstallSnapshotRequest snapshot && snapshot.isSenderLeader()) {
            meaning = as.apply(MessageType.SNAPSHOT).at(snapshot.getSnapshotTerm(), snapshot.getSnapshotIndex());
        }
        return Optional.ofNullable(meaning);
    }

    private static RaftMessage.LogEntry entry(LogEntry entry) {
        int digest = entry.getOperation() instanceof byte[] command ? Arrays.hashCode(command) : 0;
        RaftMessage.Change change = entry.getOperation() instanceof UpdateRaftGroupMembersOp update
                ? new RaftMessage.Change(List.of(), List.of(), names(update.getVotingMembers()), List.of())
                : null;
        return new RaftMessage.LogEntry(entry.getTerm(), entry.getIndex(), digest, change);
    }

    static List<String> names(Collection<RaftEndpoint> members) {
        return members.stream().map(member -> member.getId().toString()).toList();
    }
}
