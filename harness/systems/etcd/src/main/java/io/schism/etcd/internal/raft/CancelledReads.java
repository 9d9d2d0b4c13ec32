package io.schism.etcd.internal.raft;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Status;
import io.schism.etcd.internal.client.SteppedEtcdStore.Receiver;
import io.schism.etcd.internal.client.SteppedEtcdStore.Sender;
import java.io.IOException;
import java.util.Map;

/** Reads whose cancellation arrives together with the request, so that a member executes them with an ended context. */
final class CancelledReads implements Receiver {
    /** gRPC discards about half of such calls before they reach their handler. */
    private static final int REPEATS = 16;

    private final UnixGrpcClient client;

    CancelledReads(UnixGrpcClient client) {
        this.client = client;
    }

    /** Sends a range in each way that bypasses the log. */
    void send(RangeRequest range) throws IOException {
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(range))
                .build();
        for (int i = 0; i < REPEATS; i++) {
            sendAndCancel("Range", range.toByteArray());
            sendAndCancel("RangeStream", range.toByteArray());
            sendAndCancel("Txn", txn.toByteArray());
        }
    }

    private void sendAndCancel(String method, byte[] request) throws IOException {
        Sender call = client.call("etcdserverpb.KV/" + method, Map.of(), this);
        call.send(request, true);
        call.cancel();
    }

    @Override
    public void received(byte[] message) {}

    @Override
    public void ended(Status status) {}
}
