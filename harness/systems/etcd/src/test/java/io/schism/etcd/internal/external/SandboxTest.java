package io.schism.etcd.internal.external;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.etcd.spi.client.Bytes;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import shaded.schism.com.google.protobuf.Message;
import shaded.schism.io.etcd.jetcd.api.AuthGrpc;
import shaded.schism.io.etcd.jetcd.api.CampaignRequest;
import shaded.schism.io.etcd.jetcd.api.ClusterGrpc;
import shaded.schism.io.etcd.jetcd.api.Compare;
import shaded.schism.io.etcd.jetcd.api.DeleteRangeRequest;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.KeyValue;
import shaded.schism.io.etcd.jetcd.api.LeaseGrantRequest;
import shaded.schism.io.etcd.jetcd.api.LeaseKeepAliveRequest;
import shaded.schism.io.etcd.jetcd.api.LeaseRevokeRequest;
import shaded.schism.io.etcd.jetcd.api.MaintenanceGrpc;
import shaded.schism.io.etcd.jetcd.api.PutRequest;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.etcd.jetcd.api.RangeResponse;
import shaded.schism.io.etcd.jetcd.api.RequestOp;
import shaded.schism.io.etcd.jetcd.api.TxnRequest;
import shaded.schism.io.etcd.jetcd.api.lock.LockRequest;
import shaded.schism.io.grpc.CallOptions;
import shaded.schism.io.grpc.Channel;
import shaded.schism.io.grpc.ClientCall;
import shaded.schism.io.grpc.Metadata;
import shaded.schism.io.grpc.MethodDescriptor;

class SandboxTest {
    private final Sandbox sandbox = new Sandbox("p/", 1000, 100);
    private final List<Object> sent = new ArrayList<>();

    @Test
    void refusesAdministrativeRequests() {
        List<MethodDescriptor<?, ?>> methods = new ArrayList<>(List.of(KVGrpc.getCompactMethod()));
        Stream.of(
                        MaintenanceGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor())
                .forEach(service -> methods.addAll(service.getMethods()));

        methods.forEach(method -> assertRefused(() -> call(method)));
    }

    @Test
    void confinesRangesAtAnyDepth() {
        assertThat(sandbox.toCluster(nestedDelete("", "\0", 5))).isEqualTo(nestedDelete("p/", "p0", 1005));
        assertThat(sandbox.toCluster(nestedDelete("a", "z", 0))).isEqualTo(nestedDelete("p/a", "p/z", 0));
        assertThat(sandbox.toCluster(nestedDelete("a", "", 0))).isEqualTo(nestedDelete("p/a", "", 0));
    }

    @Test
    void translatesKeysAndRevisionsButNotValuesOrVersions() {
        assertThat(sandbox.toClient(response("p/k", 1007))).isEqualTo(response("k", 7));
    }

    @Test
    void hidesAForeignKeyThatABrokenServerReturns() {
        KeyValue foreign = sandbox.toClient(response("secret", 1007)).getKvs(0);

        assertThat(foreign.getKey().toStringUtf8()).isEqualTo("(a key outside the run's prefix)");
        assertThat(foreign.getValue()).isEmpty();
    }

    @Test
    void acceptsOnlyItsOwnLeases() {
        long own = sandbox.toCluster(LeaseGrantRequest.newBuilder().setTTL(5).build())
                .getID();
        LockRequest lock =
                LockRequest.newBuilder().setName(Bytes.of("l")).setLease(own).build();

        assertThat(sandbox.toCluster(lock).getName()).isEqualTo(Bytes.of("p/l"));
        Stream.<Message.Builder>of(
                        LeaseRevokeRequest.newBuilder().setID(7),
                        LeaseKeepAliveRequest.newBuilder().setID(7),
                        PutRequest.newBuilder().setLease(7),
                        LeaseGrantRequest.newBuilder().setID(7),
                        LeaseGrantRequest.newBuilder().setTTL(3600),
                        LockRequest.newBuilder(),
                        CampaignRequest.newBuilder())
                .forEach(request -> assertRefused(() -> sandbox.toCluster(request.build())));
        assertThat(sandbox.close()).containsExactly(own);
    }

    @Test
    void refusesHistoricalReadsOnlyInTransactions() {
        RangeRequest read = RangeRequest.newBuilder().setRevision(3).build();

        assertThat(sandbox.toCluster(read).getRevision()).isEqualTo(1003);
        assertRefused(() -> sandbox.toCluster(TxnRequest.newBuilder()
                .addFailure(RequestOp.newBuilder().setRequestRange(read))
                .build()));
    }

    @Test
    void limitsTheRateAndSendsNothingOnceClosed() {
        long start = System.nanoTime();
        for (int i = 0; i < 131; i++) {
            call(KVGrpc.getPutMethod()).sendMessage(PutRequest.getDefaultInstance());
        }
        // A lower bound holds on any machine: the burst covers 101 requests, and the others are 10 ms apart.
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(250));

        assertThat(sandbox.close()).isEmpty();
        assertRefused(() -> call(KVGrpc.getPutMethod()).sendMessage(PutRequest.getDefaultInstance()));
        assertThat(sent)
                .hasSize(131)
                .containsOnly(PutRequest.newBuilder().setKey(Bytes.of("p/")).build());
    }

    private static void assertRefused(Runnable request) {
        assertThatThrownBy(request::run)
                .isInstanceOf(StoreException.class)
                .hasMessageEndingWith("is not allowed on a running cluster");
    }

    private static TxnRequest nestedDelete(String key, String end, long revision) {
        TxnRequest.Builder inner = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(Bytes.of(key)).setModRevision(revision))
                .addFailure(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(Bytes.of(key))
                                .setRangeEnd(Bytes.of(end))));
        return TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestTxn(inner))
                .build();
    }

    private static RangeResponse response(String key, long revision) {
        return RangeResponse.newBuilder()
                .addKvs(KeyValue.newBuilder()
                        .setKey(Bytes.of(key))
                        .setValue(Bytes.of("p/v"))
                        .setVersion(2000)
                        .setCreateRevision(revision)
                        .setModRevision(revision))
                .build();
    }

    private <Q, A> ClientCall<Q, A> call(MethodDescriptor<Q, A> method) {
        return sandbox.interceptCall(method, CallOptions.DEFAULT, new Channel() {
            @Override
            public <R, S> ClientCall<R, S> newCall(MethodDescriptor<R, S> descriptor, CallOptions options) {
                return new ClientCall<>() {
                    @Override
                    public void start(Listener<S> listener, Metadata headers) {}

                    @Override
                    public void request(int messages) {}

                    @Override
                    public void cancel(String message, Throwable cause) {}

                    @Override
                    public void halfClose() {}

                    @Override
                    public void sendMessage(R message) {
                        sent.add(message);
                    }
                };
            }

            @Override
            public String authority() {
                return "test";
            }
        });
    }
}
