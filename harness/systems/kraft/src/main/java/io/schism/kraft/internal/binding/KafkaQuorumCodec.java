package io.schism.kraft.internal.binding;

import io.schism.base.spi.linkage.CauseChain;
import io.schism.kraft.internal.wire.QuorumCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.BeginQuorumEpochRequestData;
import org.apache.kafka.common.message.BeginQuorumEpochResponseData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.EndQuorumEpochResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchSnapshotRequestData;
import org.apache.kafka.common.message.FetchSnapshotResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.message.VoteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/** Reads the quorum's messages with Kafka's generated classes. Each of them is about one partition. Thread-safe. */
public final class KafkaQuorumCodec implements QuorumCodec {
    private static final String METADATA_TOPIC = "__cluster_metadata";
    private static final Set<Short> QUORUM_APIS = Set.of(
            ApiMessageType.VOTE.apiKey(),
            ApiMessageType.BEGIN_QUORUM_EPOCH.apiKey(),
            ApiMessageType.END_QUORUM_EPOCH.apiKey(),
            ApiMessageType.FETCH.apiKey(),
            ApiMessageType.FETCH_SNAPSHOT.apiKey());

    /** Creates a codec for the Kafka that this class is linked with. */
    public KafkaQuorumCodec() {}

    @Override
    public Optional<Request> request(ByteBuffer frame) throws IOException {
        return read("a request", () -> {
            short apiKey = frame.getShort(frame.position());
            if (!QUORUM_APIS.contains(apiKey)) {
                return Optional.empty();
            }
            short version = frame.getShort(frame.position() + Short.BYTES);
            ApiMessageType api = ApiMessageType.fromApiKey(apiKey);
            if (version > api.highestSupportedVersion(true)) {
                throw new IllegalArgumentException("version " + version + " of " + api.name
                        + " is newer than the Kafka that decodes it; name the nodes' release with --binary");
            }
            ByteBufferAccessor bytes = new ByteBufferAccessor(frame);
            int correlationId = new RequestHeaderData(bytes, api.requestHeaderVersion(version)).correlationId();
            ApiMessage body = api.newRequest();
            body.read(bytes, version);
            // A tool that reads the metadata log has no node ID.
            return request(new Header(correlationId, apiKey, version), body).filter(request -> request.sender() >= 0);
        });
    }

    private static Optional<Request> request(Header header, ApiMessage body) {
        return switch (body) {
            case VoteRequestData vote ->
                first(vote.topics())
                        .flatMap(topic -> first(topic.partitions()))
                        .map(data -> new Request(
                                header,
                                Accessors.find(data, Boolean.class, "preVote").orElse(false)
                                        ? Call.PRE_VOTE
                                        : Call.VOTE,
                                Accessors.get(data, Integer.class, "replicaId", "candidateId"),
                                Accessors.get(data, Integer.class, "replicaEpoch", "candidateEpoch"),
                                new LogEnd(data.lastOffset(), data.lastOffsetEpoch()),
                                0));
            case BeginQuorumEpochRequestData begin ->
                first(begin.topics())
                        .flatMap(topic -> first(topic.partitions()))
                        .map(data -> new Request(
                                header, Call.BEGIN_EPOCH, data.leaderId(), data.leaderEpoch(), LogEnd.NONE, 0));
            case EndQuorumEpochRequestData end ->
                first(end.topics())
                        .flatMap(topic -> first(topic.partitions()))
                        .map(data -> new Request(
                                header, Call.END_EPOCH, data.leaderId(), data.leaderEpoch(), LogEnd.NONE, 0));
            case FetchSnapshotRequestData fetch ->
                first(fetch.topics())
                        .flatMap(topic -> first(topic.partitions()))
                        .map(data -> new Request(
                                header,
                                Call.FETCH_SNAPSHOT,
                                fetch.replicaId(),
                                data.currentLeaderEpoch(),
                                LogEnd.NONE,
                                0));
            default -> fetch(header, (FetchRequestData) body);
        };
    }

    /** The version decides which of two fields names the topic, and which the replica. */
    private static Optional<Request> fetch(Header header, FetchRequestData fetch) {
        return first(fetch.topics())
                .filter(topic -> Uuid.METADATA_TOPIC_ID.equals(topic.topicId()) || METADATA_TOPIC.equals(topic.topic()))
                .flatMap(topic -> first(topic.partitions()))
                .map(data -> new Request(
                        header,
                        Call.FETCH,
                        Math.max(fetch.replicaId(), fetch.replicaState().replicaId()),
                        data.currentLeaderEpoch(),
                        new LogEnd(data.fetchOffset(), data.lastFetchedEpoch()),
                        // The largest value stands for a version without the field.
                        Accessors.find(data, Long.class, "highWatermark")
                                .filter(offset -> offset > 0 && offset < Long.MAX_VALUE)
                                .orElse(0L)));
    }

    @Override
    public Optional<Response> response(ByteBuffer frame, Request request) throws IOException {
        return read("a response", () -> {
            short version = request.header().version();
            ApiMessageType api = ApiMessageType.fromApiKey(request.header().apiKey());
            ByteBufferAccessor bytes = new ByteBufferAccessor(frame);
            new ResponseHeaderData().read(bytes, api.responseHeaderVersion(version));
            ApiMessage body = api.newResponse();
            body.read(bytes, version);
            return response(body).filter(response -> response.epoch() >= 0);
        });
    }

    private static Optional<Response> response(ApiMessage body) {
        return switch (body) {
            case VoteResponseData vote ->
                first(vote.topics())
                        .flatMap(topic -> first(topic.partitions()))
                        .map(data -> new Reply(data.leaderEpoch(), data.errorCode() == 0 && data.voteGranted()));
            case BeginQuorumEpochResponseData begin ->
                first(begin.topics())
                        .flatMap(topic -> first(topic.partitions()))
                        .map(data -> new Reply(data.leaderEpoch(), data.errorCode() == 0));
            case EndQuorumEpochResponseData end ->
                first(end.topics())
                        .flatMap(topic -> first(topic.partitions()))
                        .map(data -> new Reply(data.leaderEpoch(), data.errorCode() == 0));
            case FetchSnapshotResponseData fetch ->
                first(fetch.topics())
                        .flatMap(topic -> first(topic.partitions()))
                        .map(KafkaQuorumCodec::snapshotPart);
            default ->
                first(((FetchResponseData) body).responses())
                        .flatMap(topic -> first(topic.partitions()))
                        .map(KafkaQuorumCodec::fetched);
        };
    }

    private static Response fetched(FetchResponseData.PartitionData data) {
        int epoch = data.currentLeader().leaderEpoch();
        long highWatermark = Math.max(0, data.highWatermark());
        if (data.errorCode() != 0) {
            return new Reply(epoch, false);
        } else if (data.divergingEpoch().epoch() >= 0) {
            return new Diverged(epoch, data.divergingEpoch().endOffset(), highWatermark);
        } else if (data.snapshotId().endOffset() >= 0) {
            return new SnapshotPending(epoch);
        }
        return new Fetched(
                epoch,
                Accessors.find(data, Object.class, "records")
                        .map(RecordBatches::of)
                        .orElse(List.of()),
                highWatermark);
    }

    private static Response snapshotPart(FetchSnapshotResponseData.PartitionSnapshot data) {
        int epoch = data.currentLeader().leaderEpoch();
        if (data.errorCode() != 0) {
            return new Reply(epoch, false);
        }
        int length = Accessors.get(Accessors.get(data, Object.class, "unalignedRecords"), Integer.class, "sizeInBytes");
        return data.position() + length < data.size()
                ? new SnapshotPending(epoch)
                : new SnapshotComplete(
                        epoch,
                        new LogEnd(
                                data.snapshotId().endOffset(), data.snapshotId().epoch()));
    }

    @Override
    public List<Batch> batches(ByteBuffer log) throws IOException {
        return read("a record batch", () -> RecordBatches.read(log));
    }

    private static <T> Optional<T> first(List<T> elements) {
        return elements.stream().findFirst();
    }

    /** Kafka's classes report bad bytes with all kinds of unchecked exceptions. */
    private static <T> T read(String what, Callable<T> reader) throws IOException {
        try {
            return reader.call();
        } catch (Exception e) {
            throw new IOException("Kafka cannot read " + what + " (" + CauseChain.root(e) + ")", e);
        }
    }
}
