package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** A gRPC call from a {@link ScriptedPeer} to a {@link StandaloneServer}. It loses no message and has no deadline. */
final class PeerCall<Q, R> extends ServerCall<Q, R> {
    private final List<R> responses = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();
    private final MethodDescriptor<Q, R> method;
    private final ServerCall.Listener<Q> listener;

    PeerCall(ServerMethodDefinition<Q, R> definition) {
        method = definition.getMethodDescriptor();
        listener = definition.getServerCallHandler().startCall(this, new Metadata());
    }

    /** Sends a request. A stream stays open. */
    @SuppressWarnings("unchecked") // a check sends the type of the method that it has named
    PeerCall<Q, R> send(Message.Builder request) {
        listener.onMessage((Q) request.build());
        if (method.getType().clientSendsOneMessage()) {
            listener.onHalfClose();
        }
        return this;
    }

    /** Waits for the next response. */
    <T> T receive(Class<T> type, String request) throws IOException {
        await(() -> !responses.isEmpty(), request + " got no response");
        R response = responses.remove(0);
        require(type.isInstance(response), "the response to " + request + " is " + response);
        return type.cast(response);
    }

    /** Waits for the last response, and requires the server to end the call without an error. */
    <T> T finish(Class<T> type, String request) throws IOException {
        T response = receive(type, request);
        if (!method.getType().clientSendsOneMessage()) {
            listener.onHalfClose();
        }
        await(end::isDone, "the call with " + request + " did not end");
        requireEqual(end.join().getCode(), Status.Code.OK, "the status after " + request);
        require(responses.isEmpty(), request + " got a second response");
        return response;
    }

    /** Requires an error other than a {@code NullPointerException}, or a response that reports no success. */
    void requireRejection(String obstacle) throws IOException {
        String name = method.getBareMethodName();
        await(
                () -> !responses.isEmpty() || !end.getNow(Status.OK).isOk(),
                name + " returned no rejection for " + obstacle);
        Throwable error = end.getNow(Status.OK).getCause();
        require(
                error == null || !Expectations.involvesNullPointer(error),
                name + " caused a NullPointerException for " + obstacle);
        if (!responses.isEmpty()) {
            Message response = receive(Message.class, name);
            var field = response.getDescriptorForType().findFieldByName("serverReply");
            var header = (RaftRpcReplyProto) response.getField(field);
            require(!header.getSuccess(), name + " succeeded despite " + obstacle);
        }
    }

    @Override
    public void sendMessage(R response) {
        responses.add(response);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        end.complete(status);
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method;
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public boolean isCancelled() {
        return false;
    }
}
