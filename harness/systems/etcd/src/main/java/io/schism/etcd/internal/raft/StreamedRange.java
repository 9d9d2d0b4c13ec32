package io.schism.etcd.internal.raft;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseOp;
import io.grpc.Status;
import io.schism.etcd.internal.client.SteppedEtcdStore;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A runbook's call of {@code RangeStream}, which the JSON gateway lacks. Single-use. */
final class StreamedRange implements SteppedEtcdStore.Receiver {
    private final RangeResponse.Builder merged = RangeResponse.newBuilder();
    private final Consumer<String> result;
    private int largestChunk;

    /** Creates a call whose result is its error, or the keys of all chunks followed by the other fields. */
    StreamedRange(Consumer<String> result) {
        this.result = result;
    }

    /** Sends a range request that is written as for the gateway. */
    void send(UnixGrpcClient client, Map<String, String> headers, String body) throws IOException {
        client.call("etcdserverpb.KV/RangeStream", headers, this)
                .send(parse(body).toByteArray(), true);
    }

    static RangeRequest parse(String body) throws IOException {
        JsonNode fields = GatewayCall.JSON.readTree(body);
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(fields.required("key").binaryValue()))
                .setRangeEnd(ByteString.copyFrom(fields.required("range_end").binaryValue()))
                .setLimit(fields.path("limit").asLong())
                .setRevision(fields.path("revision").asLong())
                .setSortOrder(SortOrder.valueOf(fields.path("sort_order").asText("NONE")))
                .setCountOnly(fields.path("count_only").asBoolean())
                .setSerializable(fields.path("serializable").asBoolean())
                .build();
    }

    @Override
    public void received(byte[] chunk) throws IOException {
        RangeResponse part = ResponseOp.parseFrom(chunk).getResponseRange();
        largestChunk = Math.max(largestChunk, part.getKvsCount());
        merged.mergeFrom(part);
    }

    @Override
    public void ended(Status status) {
        if (!status.isOk()) {
            result.accept(status.getCode() + ": " + status.getDescription());
            return;
        }
        String keys = merged.getKvsList().stream()
                .map(entry -> entry.getKey().toStringUtf8() + " ")
                .collect(Collectors.joining());
        result.accept(keys + "more=" + merged.getMore() + " count=" + merged.getCount() + " revision="
                + merged.getHeader().getRevision() + " largest=" + largestChunk);
    }
}
