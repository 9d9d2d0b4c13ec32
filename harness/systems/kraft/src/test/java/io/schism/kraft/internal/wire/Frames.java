package io.schism.kraft.internal.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.LeaderChangeMessage;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.message.VoteResponseData;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Builds messages, frames and record batches with Kafka's classes. */
final class Frames {
    static final String TOPIC = "__cluster_metadata";

    private Frames() {}

    static short newest(ApiMessage body) {
        return body.highestSupportedVersion();
    }

    static byte[] request(int correlationId, ApiMessage body, short version) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(body.apiKey())
                .setRequestApiVersion(version)
                .setCorrelationId(correlationId)
                .setClientId("raft-client");
        return frame(header, ApiMessageType.fromApiKey(body.apiKey()).requestHeaderVersion(version), body, version);
    }

    static byte[] response(int correlationId, ApiMessage body, short version) {
        short headerVersion = ApiMessageType.fromApiKey(body.apiKey()).responseHeaderVersion(version);
        return frame(new ResponseHeaderData().setCorrelationId(correlationId), headerVersion, body, version);
    }

    private static byte[] frame(ApiMessage header, short headerVersion, ApiMessage body, short version) {
        ByteBuffer first =
                MessageUtil.toByteBufferAccessor(header, headerVersion).buffer();
        ByteBuffer rest = MessageUtil.toByteBufferAccessor(body, version).buffer();
        int length = first.remaining() + rest.remaining();
        return ByteBuffer.allocate(Integer.BYTES + length)
                .putInt(length)
                .put(first)
                .put(rest)
                .array();
    }

    static VoteRequestData vote(int candidate, int epoch, int lastEpoch, long endOffset, boolean preVote) {
        var data = new VoteRequestData.PartitionData()
                .setReplicaId(candidate)
                .setReplicaEpoch(epoch)
                .setLastOffsetEpoch(lastEpoch)
                .setLastOffset(endOffset)
                .setPreVote(preVote);
        return new VoteRequestData()
                .setTopics(List.of(
                        new VoteRequestData.TopicData().setTopicName(TOPIC).setPartitions(List.of(data))));
    }

    static VoteResponseData voted(int epoch, boolean granted) {
        var data = new VoteResponseData.PartitionData().setLeaderEpoch(epoch).setVoteGranted(granted);
        return new VoteResponseData()
                .setTopics(List.of(
                        new VoteResponseData.TopicData().setTopicName(TOPIC).setPartitions(List.of(data))));
    }

    static FetchRequestData fetch(int replica, int epoch, int lastEpoch, long endOffset) {
        var data = new FetchRequestData.FetchPartition()
                .setCurrentLeaderEpoch(epoch)
                .setLastFetchedEpoch(lastEpoch)
                .setFetchOffset(endOffset);
        return new FetchRequestData()
                .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(replica))
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(TOPIC)
                        .setTopicId(Uuid.METADATA_TOPIC_ID)
                        .setPartitions(List.of(data))));
    }

    static FetchResponseData fetched(int epoch, UnaryOperator<FetchResponseData.PartitionData> content) {
        var data = new FetchResponseData.PartitionData()
                .setHighWatermark(-1)
                .setCurrentLeader(new FetchResponseData.LeaderIdAndEpoch().setLeaderEpoch(epoch));
        return new FetchResponseData()
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setTopicId(Uuid.METADATA_TOPIC_ID)
                        .setPartitions(List.of(content.apply(data)))));
    }

    static byte[] batch(int epoch, long offset, String... values) {
        SimpleRecord[] records = List.of(values).stream()
                .map(value -> new SimpleRecord(0, value.getBytes(StandardCharsets.UTF_8)))
                .toArray(SimpleRecord[]::new);
        return bytes(MemoryRecords.withRecords(offset, Compression.NONE, epoch, records));
    }

    static byte[] leaderChange(int epoch, long offset, int... voters) {
        LeaderChangeMessage message = new LeaderChangeMessage()
                .setVoters(IntStream.of(voters)
                        .mapToObj(id -> new LeaderChangeMessage.Voter().setVoterId(id))
                        .toList());
        return bytes(MemoryRecords.withLeaderChangeMessage(offset, 0, epoch, ByteBuffer.allocate(512), message));
    }

    static byte[] voters(int epoch, long offset, int... voters) {
        VotersRecord record = new VotersRecord()
                .setVoters(IntStream.of(voters)
                        .mapToObj(id -> new VotersRecord.Voter().setVoterId(id))
                        .toList());
        return bytes(MemoryRecords.withVotersRecord(offset, 0, epoch, ByteBuffer.allocate(512), record));
    }

    static MemoryRecords records(byte[]... batches) {
        return MemoryRecords.readableRecords(ByteBuffer.wrap(join(batches)));
    }

    static byte[] join(byte[]... pieces) {
        ByteBuffer all = ByteBuffer.allocate(
                List.of(pieces).stream().mapToInt(piece -> piece.length).sum());
        List.of(pieces).forEach(all::put);
        return all.array();
    }

    private static byte[] bytes(MemoryRecords records) {
        byte[] bytes = new byte[records.sizeInBytes()];
        records.buffer().get(bytes);
        return bytes;
    }
}
