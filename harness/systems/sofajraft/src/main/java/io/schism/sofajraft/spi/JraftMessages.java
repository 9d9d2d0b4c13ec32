package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes SOFAJRaft's messages for the rules of Raft. */
public final class JraftMessages {
    /** The port in the ID of a member that has no real address. Such a member is named after its host. */
    public static final int NO_PORT = 1;

    private JraftMessages() {}

    /** Returns the ID of a member that has no real address. */
    public static PeerId peer(String name) {
        return new PeerId(name, NO_PORT);
    }

    /** Describes a request, or returns empty if no rule concerns it. */
    public static Optional<RaftMessage> describe(Object request) {
        if (request instanceof RequestVoteRequest vote) {
            MessageType type = vote.getPreVote() ? MessageType.PRE_VOTE : MessageType.VOTE;
            return Optional.of(RaftMessage.of(type, name(vote.getServerId()), name(vote.getPeerId()), vote.getTerm())
                    .at(vote.getLastLogTerm(), vote.getLastLogIndex()));
        } else if (request instanceof AppendEntriesRequest append) {
            return Optional.of(RaftMessage.of(
                            MessageType.APPEND, name(append.getServerId()), name(append.getPeerId()), append.getTerm())
                    .at(append.getPrevLogTerm(), append.getPrevLogIndex())
                    .withCommit(append.getCommittedIndex())
                    .withEntries(entries(append)));
        } else if (request instanceof InstallSnapshotRequest snapshot) {
            return Optional.of(RaftMessage.of(
                            MessageType.SNAPSHOT,
                            name(snapshot.getServerId()),
                            name(snapshot.getPeerId()),
                            snapshot.getTerm())
                    .at(
                            snapshot.getMeta().getLastIncludedTerm(),
                            snapshot.getMeta().getLastIncludedIndex()));
        }
        return Optional.empty();
    }

    /** A response says neither who sent it nor what it acknowledges. Rejections justify nothing, and are left out. */
    public static Optional<RaftMessage> describe(Object response, RaftMessage request) {
        if (response instanceof ReadIndexResponse read && read.getSuccess()) {
            return Optional.of(RaftMessage.of(MessageType.READ_INDEX_RESPONSE, request.to(), request.from(), 0)
                    .at(0, read.getIndex())
                    .withRequest(request.request()));
        }
        MessageType type = null;
        if (response instanceof RequestVoteResponse vote && vote.getGranted()) {
            type = request.type() == MessageType.VOTE ? MessageType.VOTE_RESPONSE : MessageType.PRE_VOTE_RESPONSE;
        } else if (response instanceof AppendEntriesResponse ack && ack.getSuccess()) {
            type = request.entries().isEmpty() ? MessageType.HEARTBEAT_RESPONSE : MessageType.APPEND_RESPONSE;
        } else if (response instanceof InstallSnapshotResponse ack && ack.getSuccess()) {
            type = MessageType.SNAPSHOT_RESPONSE;
        }
        boolean acknowledges = type == MessageType.APPEND_RESPONSE || type == MessageType.SNAPSHOT_RESPONSE;
        return Optional.ofNullable(type)
                .map(known -> RaftMessage.of(known, request.to(), request.from(), request.term())
                        .at(
                                0,
                                acknowledges
                                        ? request.index() + request.entries().size()
                                        : 0));
    }

    private static List<LogEntry> entries(AppendEntriesRequest append) {
        List<LogEntry> entries = new ArrayList<>();
        int offset = 0;
        for (EntryMeta entry : append.getEntriesList()) {
            int end = offset + (int) entry.getDataLen();
            Change change = entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION
                    ? new Change(List.of(), List.of(), names(entry.getPeersList()), names(entry.getOldPeersList()))
                    : null;
            long index = append.getPrevLogIndex() + entries.size() + 1;
            entries.add(new LogEntry(
                    entry.getTerm(),
                    index,
                    append.getData().substring(offset, end).hashCode(),
                    change));
            offset = end;
        }
        return entries;
    }

    /** Returns the name of a member: its address, or its host if it has {@link #NO_PORT}. */
    private static String name(String id) {
        return id.replaceFirst(":" + NO_PORT + "$", "");
    }

    private static List<String> names(List<String> ids) {
        return ids.stream().map(JraftMessages::name).toList();
    }
}
