package io.schism.etcd.spi.client;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.util.List;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.etcd.jetcd.api.RangeResponse;
import shaded.schism.io.etcd.jetcd.api.ResponseOp;
import shaded.schism.io.grpc.MethodDescriptor;
import shaded.schism.io.grpc.protobuf.ProtoUtils;

/**
 * Client for the RangeStream RPC of etcd 3.7 and later, which jetcd has no stub for. Each chunk is a message whose
 * first field is a {@link RangeResponse}, so it is wire-compatible with jetcd's {@link ResponseOp}.
 */
public final class RangeStream implements StreamingStore {
    public static final MethodDescriptor<RangeRequest, ResponseOp> METHOD =
            MethodDescriptor.<RangeRequest, ResponseOp>newBuilder()
                    .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName(KVGrpc.SERVICE_NAME, "RangeStream"))
                    .setRequestMarshaller(ProtoUtils.marshaller(RangeRequest.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(ResponseOp.getDefaultInstance()))
                    .build();

    private final PinnedChannel channel;
    private final EtcdStore store;

    public RangeStream(PinnedChannel channel, EtcdStore store) {
        this.channel = channel;
        this.store = store;
    }

    @Override
    public StoreResponse execute(StoreRequest request) {
        return store.execute(request);
    }

    @Override
    public GetResult stream(KeyRange keys) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(Bytes.of(keys.first()))
                .setRangeEnd(StoreRpcs.end(keys))
                .build();
        return merge(channel.collect(METHOD, request).stream()
                .map(ResponseOp::getResponseRange)
                .toList());
    }

    /** Streams a range with any options, and returns the response that the chunks add up to. */
    static RangeResponse read(PinnedChannel channel, RangeRequest request) {
        return combine(channel.collect(METHOD, request));
    }

    /** Returns the response that the chunks of a stream add up to. */
    public static RangeResponse combine(List<ResponseOp> chunks) {
        RangeResponse.Builder whole = RangeResponse.newBuilder();
        chunks.forEach(chunk -> whole.mergeFrom(chunk.getResponseRange()));
        if (!whole.hasHeader()) {
            throw incomplete();
        }
        return whole.build();
    }

    private static StoreException incomplete() {
        return new StoreException(Kind.OTHER, "a streamed range ended without its final chunk", null);
    }

    /** Concatenates the chunks. Only the last chunk carries the revision. */
    static GetResult merge(List<RangeResponse> chunks) {
        RangeResponse last = chunks.isEmpty() ? RangeResponse.getDefaultInstance() : chunks.getLast();
        if (!last.hasHeader()) {
            throw incomplete();
        }
        List<Entry> entries = chunks.stream()
                .flatMap(chunk -> chunk.getKvsList().stream())
                .map(StoreRpcs::entry)
                .toList();
        return new GetResult(last.getHeader().getRevision(), entries.size(), false, entries);
    }
}
