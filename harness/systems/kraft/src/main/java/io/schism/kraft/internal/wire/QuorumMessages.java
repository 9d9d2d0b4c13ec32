package io.schism.kraft.internal.wire;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.kraft.internal.wire.QuorumCodec.Batch;
import io.schism.kraft.internal.wire.QuorumCodec.Call;
import io.schism.kraft.internal.wire.QuorumCodec.Diverged;
import io.schism.kraft.internal.wire.QuorumCodec.Fetched;
import io.schism.kraft.internal.wire.QuorumCodec.Reply;
import io.schism.kraft.internal.wire.QuorumCodec.Request;
import io.schism.kraft.internal.wire.QuorumCodec.Response;
import io.schism.kraft.internal.wire.QuorumCodec.SnapshotComplete;
import io.schism.kraft.internal.wire.QuorumCodec.SnapshotPending;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Says what KRaft's messages mean in Raft. Offsets start at 0 and log indexes at 1, so an end offset or a high
 * watermark, both of which are exclusive, equals the index of the last entry that it covers.
 */
final class QuorumMessages {
    private QuorumMessages() {}

    static RaftMessage request(Request request, String from, String to) {
        return RaftMessage.of(typeOf(request), from, to, request.epoch())
                .at(request.log().epoch(), request.log().offset())
                .withCommit(request.highWatermark())
                .withRejected(request.call() == Call.END_EPOCH);
    }

    private static MessageType typeOf(Request request) {
        return switch (request.call()) {
            case PRE_VOTE -> MessageType.PRE_VOTE;
            case VOTE -> MessageType.VOTE;
            case BEGIN_EPOCH, END_EPOCH -> MessageType.HEARTBEAT;
            case FETCH -> acknowledges(request) ? MessageType.APPEND_RESPONSE : MessageType.HEARTBEAT_RESPONSE;
            case FETCH_SNAPSHOT -> MessageType.HEARTBEAT_RESPONSE;
        };
    }

    /**
     * A log that is empty, or ends in the leader's epoch, matches the leader's. Any other may have diverged, and even
     * if not, it must not raise the high watermark, which needs a record of the leader's epoch.
     */
    private static boolean acknowledges(Request fetch) {
        return fetch.log().offset() == 0 || fetch.log().epoch() == fetch.epoch();
    }

    static RaftMessage response(Response response, Request request, String from, String to) {
        RaftMessage append = RaftMessage.of(MessageType.APPEND, from, to, response.epoch());
        return switch (response) {
            case Reply reply ->
                RaftMessage.of(replyTo(request.call()), from, to, reply.epoch()).withRejected(!reply.accepted());
            case Fetched fetched -> {
                long end = request.log().offset();
                yield append.at(request.log().epoch(), end)
                        .withCommit(fetched.highWatermark())
                        .withEntries(entries(fetched.batches()).stream()
                                .filter(entry -> entry.index() > end)
                                .toList());
            }
            // Like an append, it makes the follower give up entries that it has acknowledged to an earlier leader.
            case Diverged diverged -> append.at(0, diverged.endOffset()).withCommit(diverged.highWatermark());
            case SnapshotComplete last ->
                RaftMessage.of(MessageType.SNAPSHOT, from, to, last.epoch())
                        .at(last.snapshot().epoch(), last.snapshot().offset());
            case SnapshotPending _ -> RaftMessage.of(MessageType.HEARTBEAT, from, to, response.epoch());
        };
    }

    private static MessageType replyTo(Call call) {
        return switch (call) {
            case PRE_VOTE -> MessageType.PRE_VOTE_RESPONSE;
            case VOTE -> MessageType.VOTE_RESPONSE;
            case BEGIN_EPOCH, END_EPOCH, FETCH, FETCH_SNAPSHOT -> MessageType.HEARTBEAT_RESPONSE;
        };
    }

    /** Returns one entry for each record, with the checksum of its batch as the digest. */
    static List<LogEntry> entries(List<Batch> batches) {
        return batches.stream()
                .flatMap(batch -> LongStream.rangeClosed(batch.firstOffset(), batch.lastOffset())
                        .mapToObj(offset ->
                                new LogEntry(batch.epoch(), offset + 1, batch.checksum(), changeAt(batch, offset))))
                .toList();
    }

    private static @Nullable Change changeAt(Batch batch, long offset) {
        return batch.voters()
                .filter(voters -> voters.offset() == offset)
                .map(voters -> voters.ids().stream().map(String::valueOf).toList())
                .map(ids -> new Change(List.of(), List.of(), ids, List.of()))
                .orElse(null);
    }
}
