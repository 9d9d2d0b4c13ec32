package io.schism.kraft.internal.wire;

import static io.schism.kraft.internal.wire.Frames.batch;
import static io.schism.kraft.internal.wire.Frames.fetch;
import static io.schism.kraft.internal.wire.Frames.fetched;
import static io.schism.kraft.internal.wire.Frames.leaderChange;
import static io.schism.kraft.internal.wire.Frames.newest;
import static io.schism.kraft.internal.wire.Frames.records;
import static io.schism.kraft.internal.wire.Frames.vote;
import static io.schism.kraft.internal.wire.Frames.voted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.kraft.internal.binding.KafkaQuorumCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.BeginQuorumEpochRequestData;
import org.apache.kafka.common.message.BeginQuorumEpochResponseData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.EndQuorumEpochResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchSnapshotRequestData;
import org.apache.kafka.common.message.FetchSnapshotResponseData;
import org.apache.kafka.common.message.VoteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class QuorumConnectionTest {
    private final List<RaftMessage> messages = new ArrayList<>();
    private final Map<String, String> nodesById = new HashMap<>();
    private final QuorumConnection connection =
            new QuorumConnection(new KafkaQuorumCodec(), "a", "b", new WireProtocol.Sink() {
                @Override
                public void message(String group, RaftMessage message) {
                    messages.add(message);
                }

                @Override
                public void identify(String group, String peerId, String node) {
                    nodesById.put(peerId, node);
                }
            });
    private int correlationId;

    /** Passes both frames on a byte at a time, and returns the labels of their messages. */
    private List<String> call(ApiMessage request, ApiMessage response, short version) throws IOException {
        messages.clear();
        for (byte next : Frames.request(++correlationId, request, version)) {
            connection.fromClient(new byte[] {next});
        }
        for (byte next : Frames.response(correlationId, response, version)) {
            connection.fromServer(new byte[] {next});
        }
        return messages.stream()
                .map(message -> message.from() + " " + ProtocolReport.label(message))
                .toList();
    }

    private List<String> call(ApiMessage request, ApiMessage response) throws IOException {
        return call(request, response, newest(request));
    }

    @Test
    void decodesVotesOfEveryVersion() throws IOException {
        for (short version = 0; version <= newest(voted(0, true)); version++) {
            assertThat(call(vote(100, 5, 4, 90, false), voted(5, true), version))
                    .containsExactly("a vote: term 5, index 90, log term 4", "b vote-response: term 5");
        }
        assertThat(nodesById).containsExactly(Map.entry("100", "a"));
    }

    @Test
    void takesTheKindOfAVoteResponseFromItsRequest() throws IOException {
        assertThat(call(vote(0, 5, 4, 90, true), voted(6, false)))
                .containsExactly("a pre-vote: term 5, index 90, log term 4", "b pre-vote-response: rejected, term 6");
    }

    @Test
    void leavesOutResponseWithoutEpoch() throws IOException {
        assertThat(call(
                        vote(1, 5, 0, 0, false),
                        new VoteResponseData().setErrorCode(Errors.INCONSISTENT_CLUSTER_ID.code())))
                .containsExactly("a vote: term 5");
    }

    @Test
    void decodesTheBeginningAndEndOfAnEpochAsHeartbeats() throws IOException {
        var begin = new BeginQuorumEpochRequestData()
                .setTopics(List.of(new BeginQuorumEpochRequestData.TopicData()
                        .setPartitions(List.of(new BeginQuorumEpochRequestData.PartitionData()
                                .setLeaderId(1)
                                .setLeaderEpoch(3)))));
        var begun = new BeginQuorumEpochResponseData()
                .setTopics(List.of(new BeginQuorumEpochResponseData.TopicData()
                        .setPartitions(List.of(new BeginQuorumEpochResponseData.PartitionData().setLeaderEpoch(3)))));
        var end = new EndQuorumEpochRequestData()
                .setTopics(List.of(new EndQuorumEpochRequestData.TopicData()
                        .setPartitions(List.of(new EndQuorumEpochRequestData.PartitionData()
                                .setLeaderId(1)
                                .setLeaderEpoch(3)))));
        var fenced = new EndQuorumEpochResponseData()
                .setTopics(List.of(new EndQuorumEpochResponseData.TopicData()
                        .setPartitions(List.of(new EndQuorumEpochResponseData.PartitionData()
                                .setLeaderEpoch(4)
                                .setErrorCode(Errors.FENCED_LEADER_EPOCH.code())))));

        assertThat(call(begin, begun)).containsExactly("a heartbeat: term 3", "b heartbeat-response: term 3");
        assertThat(call(end, fenced))
                .containsExactly("a heartbeat: resigns, term 3", "b heartbeat-response: rejected, term 4");
    }

    @Test
    void givesEachRecordTheIndexAfterItsOffset() throws IOException {
        call(
                fetch(2, 1, 0, 0),
                fetched(
                        1,
                        data -> data.setHighWatermark(1)
                                .setRecords(records(leaderChange(1, 0, 1, 2, 30), batch(1, 1, "x", "y")))));

        RaftMessage append = messages.get(1);
        assertThat(append.type()).isEqualTo(RaftMessage.MessageType.APPEND);
        assertThat(append.index()).isZero();
        assertThat(append.commit()).isOne();
        assertThat(append.entries()).extracting(RaftMessage.LogEntry::index).containsExactly(1L, 2L, 3L);
        assertThat(append.entries().get(0).change().voters()).containsExactly("1", "2", "30");
        assertThat(append.entries().get(1).change()).isNull();
    }

    @Test
    void leavesOutBatchThatTheSizeLimitCutOff() throws IOException {
        byte[] cut = Arrays.copyOf(batch(2, 8, "y"), 40);

        call(fetch(2, 2, 2, 7), fetched(2, data -> data.setRecords(records(Frames.voters(2, 7, 1, 2), cut))));

        assertThat(messages.get(1).entries()).singleElement().satisfies(entry -> {
            assertThat(entry.index()).isEqualTo(8);
            assertThat(entry.change().voters()).containsExactly("1", "2");
        });
    }

    @Test
    void acknowledgesWithFetchWhoseLogEndsInTheLeadersEpoch() throws IOException {
        FetchRequestData request = fetch(2, 3, 3, 10);
        request.topics().get(0).partitions().get(0).setHighWatermark(8);

        assertThat(call(request, fetched(3, data -> data.setHighWatermark(10))))
                .containsExactly(
                        "a append-response: term 3, index 10, log term 3, commit 8",
                        "b append: term 3, index 10, log term 3, commit 10");
    }

    @Test
    void decodesFetchOfVersionWithoutTopicIdsOrHighWatermark() throws IOException {
        FetchRequestData request = fetch(-1, 3, 3, 10).setReplicaId(2);

        assertThat(call(request, fetched(3, data -> data), (short) 12))
                .containsExactly(
                        "a append-response: term 3, index 10, log term 3", "b append: term 3, index 10, log term 3");
    }

    @Test
    void acknowledgesNothingWithFetchThatMayHaveDiverged() throws IOException {
        var diverging = new FetchResponseData.EpochEndOffset().setEpoch(1).setEndOffset(6);

        assertThat(call(fetch(2, 3, 2, 10), fetched(3, data -> data.setDivergingEpoch(diverging))))
                .containsExactly("a heartbeat-response: term 3, index 10, log term 2", "b append: term 3, index 6");
    }

    @Test
    void takesNoRefusedFetchForAnAppend() throws IOException {
        assertThat(call(fetch(2, 3, 3, 10), fetched(4, data -> data.setErrorCode(Errors.FENCED_LEADER_EPOCH.code()))))
                .endsWith("b heartbeat-response: rejected, term 4");
    }

    @Test
    void reportsSnapshotWithItsLastPart() throws IOException {
        var id = new FetchResponseData.SnapshotId().setEpoch(2).setEndOffset(50);
        var request = new FetchSnapshotRequestData()
                .setReplicaId(2)
                .setTopics(List.of(new FetchSnapshotRequestData.TopicSnapshot()
                        .setPartitions(
                                List.of(new FetchSnapshotRequestData.PartitionSnapshot().setCurrentLeaderEpoch(3)))));

        assertThat(call(fetch(2, 3, 0, 0), fetched(3, data -> data.setSnapshotId(id))))
                .endsWith("b heartbeat: term 3");
        assertThat(call(request, snapshotPart(0)))
                .containsExactly("a heartbeat-response: term 3", "b heartbeat: term 3");
        assertThat(call(request, snapshotPart(10))).endsWith("b snapshot: term 3, index 50, log term 2");
    }

    private static FetchSnapshotResponseData snapshotPart(long position) {
        var part = new FetchSnapshotResponseData.PartitionSnapshot()
                .setCurrentLeader(new FetchSnapshotResponseData.LeaderIdAndEpoch().setLeaderEpoch(3))
                .setSnapshotId(
                        new FetchSnapshotResponseData.SnapshotId().setEpoch(2).setEndOffset(50))
                .setSize(20)
                .setPosition(position)
                .setUnalignedRecords(records(new byte[10]));
        return new FetchSnapshotResponseData()
                .setTopics(List.of(new FetchSnapshotResponseData.TopicSnapshot().setPartitions(List.of(part))));
    }

    @Test
    void skipsOtherCallsAndOtherFetches() throws IOException {
        FetchRequestData ofTopic = fetch(2, 3, 3, 10);
        ofTopic.topics().get(0).setTopicId(new Uuid(7, 7));

        assertThat(call(new ApiVersionsRequestData(), new ApiVersionsResponseData()))
                .isEmpty();
        assertThat(call(ofTopic, fetched(3, data -> data))).isEmpty();
        assertThat(call(fetch(-1, 3, 3, 10), fetched(3, data -> data))).isEmpty();
        assertThat(call(vote(1, 5, 0, 0, false), voted(5, true))).hasSize(2);
    }

    @Test
    void refusesVersionThatTheReleaseDoesNotKnow() {
        byte[] frame = Frames.request(1, vote(1, 5, 0, 0, false), (short) 1);
        ByteBuffer.wrap(frame).putShort(6, (short) 99);

        assertThatIOException()
                .isThrownBy(() -> connection.fromClient(frame))
                .withMessageContaining("version 99 of Vote");
    }

    @Test
    void matchesKafkaButNeitherTlsNorHttp() {
        KraftProtocol protocol = new KraftProtocol(KafkaQuorumCodec::new);
        byte[] first = Frames.request(0, new ApiVersionsRequestData(), (short) 3);

        assertThat(protocol.matches(Arrays.copyOf(first, WireProtocol.OPENING_BYTES)))
                .isTrue();
        assertThat(protocol.matches(Arrays.copyOf(new byte[] {22, 3, 3, 1}, WireProtocol.OPENING_BYTES)))
                .isFalse();
        assertThat(protocol.matches("GET /metrics HTT".getBytes(StandardCharsets.US_ASCII)))
                .isFalse();
    }
}
