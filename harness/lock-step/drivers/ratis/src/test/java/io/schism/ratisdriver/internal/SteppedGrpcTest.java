package io.schism.ratisdriver.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.schism.lockstep.EmbeddedNode;
import io.schism.ratis.spi.node.PeerIds;
import io.schism.wire.spi.ratis.RatisDecoder;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SteppedGrpcTest {
    private final Queue<Object> sent = new ArrayDeque<>();
    private final SteppedGrpc grpc =
            new SteppedGrpc(loopback(), new RatisDecoder(PeerIds.NAMES::name), Duration.ofDays(1));

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void completesAUnaryCallOnlyIfTheServerClosesIt(boolean closes) throws IOException {
        var service = new RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase() {
            @Override
            public void startLeaderElection(
                    StartLeaderElectionRequestProto request, StreamObserver<StartLeaderElectionReplyProto> responses) {
                responses.onNext(StartLeaderElectionReplyProto.getDefaultInstance());
                if (closes) {
                    responses.onCompleted();
                }
            }
        };
        grpc.addService(service.bindService());

        Future<?> response = RaftServerProtocolServiceGrpc.newFutureStub(grpc.new PeerChannel())
                .withExecutor(Runnable::run)
                .startLeaderElection(StartLeaderElectionRequestProto.getDefaultInstance());
        deliverAll();

        assertThat(response.isDone()).isEqualTo(closes);
    }

    @Test
    void deliversTheLastResponseAndTheErrorThatFollowsIt() throws IOException {
        var service = new RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase() {
            @Override
            public void startLeaderElection(
                    StartLeaderElectionRequestProto request, StreamObserver<StartLeaderElectionReplyProto> responses) {
                responses.onNext(StartLeaderElectionReplyProto.getDefaultInstance());
                responses.onError(Status.INTERNAL.asException());
            }
        };
        grpc.addService(service.bindService());
        List<Object> received = new ArrayList<>();
        var observer = new StreamObserver<StartLeaderElectionReplyProto>() {
            @Override
            public void onNext(StartLeaderElectionReplyProto response) {
                received.add(response);
            }

            @Override
            public void onError(Throwable error) {
                received.add(Status.fromThrowable(error).getCode());
            }

            @Override
            public void onCompleted() {
                received.add(Status.Code.OK);
            }
        };

        RaftServerProtocolServiceGrpc.newStub(grpc.new PeerChannel())
                .withExecutor(Runnable::run)
                .startLeaderElection(StartLeaderElectionRequestProto.getDefaultInstance(), observer);
        deliverAll();

        assertThat(received).containsExactly(StartLeaderElectionReplyProto.getDefaultInstance(), Status.Code.INTERNAL);
    }

    @Test
    void aNullRequestIsAnErrorOfItsSender() {
        var stub = RaftServerProtocolServiceGrpc.newFutureStub(grpc.new PeerChannel())
                .withExecutor(Runnable::run);

        assertThatNullPointerException()
                .isThrownBy(() -> stub.startLeaderElection(null))
                .matches(SteppedGrpcTest::startsInGrpc);
    }

    @Test
    void aNullResponseIsAnErrorOfItsSender() {
        var service = new RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase() {
            @Override
            public void startLeaderElection(
                    StartLeaderElectionRequestProto request, StreamObserver<StartLeaderElectionReplyProto> responses) {
                responses.onNext(null);
            }
        };
        grpc.addService(service.bindService());
        var unused = RaftServerProtocolServiceGrpc.newFutureStub(grpc.new PeerChannel())
                .withExecutor(Runnable::run)
                .startLeaderElection(StartLeaderElectionRequestProto.getDefaultInstance());

        assertThatNullPointerException().isThrownBy(this::deliverAll).matches(SteppedGrpcTest::startsInGrpc);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewSnapshotDiscardsOnlyTheChunksThatWaitForABusyHandler(boolean busy) throws IOException {
        List<String> handled = new ArrayList<>();
        var service = new RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase() {
            @Override
            public StreamObserver<InstallSnapshotRequestProto> installSnapshot(
                    StreamObserver<InstallSnapshotReplyProto> responses) {
                return observerOf(request -> {
                    handled.add(request.getSnapshotChunk().getRequestId()
                            + request.getSnapshotChunk().getRequestIndex());
                    if (busy) {
                        assertThatCode(SteppedGrpcTest.this::deliverAll).doesNotThrowAnyException();
                    }
                });
            }
        };
        grpc.addService(service.bindService());
        var stub = RaftServerProtocolServiceGrpc.newStub(grpc.new PeerChannel()).withExecutor(Runnable::run);
        var first = stub.installSnapshot(observerOf(response -> {}));
        var second = stub.installSnapshot(observerOf(response -> {}));

        first.onNext(chunk("a", 0));
        second.onNext(chunk("b", 0));
        first.onNext(chunk("a", 1));
        second.onNext(chunk("b", 1));
        deliverAll();

        assertThat(handled).isEqualTo(busy ? List.of("a0", "b0", "b1") : List.of("a0", "b0", "a1", "b1"));
    }

    private static InstallSnapshotRequestProto chunk(String snapshot, int index) {
        return InstallSnapshotRequestProto.newBuilder()
                .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                        .setRequestId(snapshot)
                        .setRequestIndex(index))
                .build();
    }

    private static <T> StreamObserver<T> observerOf(Consumer<T> receiver) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T message) {
                receiver.accept(message);
            }

            @Override
            public void onError(Throwable error) {}

            @Override
            public void onCompleted() {}
        };
    }

    private static boolean startsInGrpc(Throwable error) {
        return error.getStackTrace()[0].getClassName().startsWith(Status.class.getPackageName());
    }

    private void deliverAll() throws IOException {
        while (!sent.isEmpty()) {
            grpc.receive("n1", sent.remove());
        }
    }

    /** Returns a context that has a name, and collects what is sent. */
    private EmbeddedNode.Context loopback() {
        return (EmbeddedNode.Context) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {EmbeddedNode.Context.class},
                (proxy, method, arguments) -> method.getName().equals("send") ? sent.add(arguments[2]) : "n1");
    }
}
