package io.schism.sofajraftdriver.internal;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.MessageLite;
import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.EmbeddedNode;
import io.schism.sofajraft.spi.JraftPeers;
import io.schism.wire.spi.sofajraft.JraftMessages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** SOFAJRaft's RPC client and server on top of Schism's calls. Peers are always connected. */
final class SteppedRpc {
    final RpcClient client = new Client();
    final RpcServer server = new Server();

    private final EmbeddedNode.Context context;
    private final Map<String, RpcProcessor<Object>> processors = new HashMap<>();

    SteppedRpc(EmbeddedNode.Context context) {
        this.context = context;
    }

    void receive(String from, EmbeddedNode.Call call) {
        Objects.requireNonNull(processors.get(call.request().getClass().getName()))
                .handleRequest(new Responder(from, call), call.request());
    }

    private CompletableFuture<Object> call(Endpoint to, Object request, long timeoutMs) {
        Optional<RaftMessage> meaning = describeRequest(request, to);
        String kind = meaning.map(known -> known.type().id()).orElse("other");
        return context.call(to.getIp(), kind, request, meaning, Duration.ofMillis(timeoutMs));
    }

    private Optional<RaftMessage> describeRequest(Object request, Endpoint to) {
        try {
            String type = request.getClass().getName();
            return JraftMessages.request(type, serialize(request), context.name(), to.getIp(), JraftPeers::name)
                    .map(JraftMessages.Request::message);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<RaftMessage> describeResponse(Object response, RaftMessage request) {
        try {
            return JraftMessages.response(response.getClass().getName(), serialize(response), request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ByteBuffer serialize(Object message) {
        return ByteBuffer.wrap(((MessageLite) message).toByteArray());
    }

    private record Responder(String from, EmbeddedNode.Call call) implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            call.respond(response, call.raft().flatMap(request -> describeResponse(response, request)));
        }

        @Override
        public @Nullable Connection getConnection() {
            return null;
        }

        @Override
        public String getRemoteAddress() {
            return from;
        }
    }

    private final class Client implements RpcClient {
        @Override
        public void invokeAsync(
                Endpoint to, Object request, InvokeContext invocation, InvokeCallback callback, long ms) {
            Executor executor = callback.executor() == null ? Runnable::run : callback.executor();
            var _ = call(to, request, ms)
                    .whenCompleteAsync(
                            (response, error) -> callback.complete(
                                    response, error == null ? null : new InvokeTimeoutException(error)),
                            executor);
        }

        @Override
        public Object invokeSync(Endpoint to, Object request, InvokeContext unused, long ms)
                throws InterruptedException, RemotingException {
            try {
                return call(to, request, ms).get();
            } catch (ExecutionException e) {
                throw new InvokeTimeoutException(e);
            }
        }

        @Override
        public boolean checkConnection(Endpoint to) {
            return true;
        }

        @Override
        public boolean checkConnection(Endpoint to, boolean create) {
            return true;
        }

        @Override
        public void closeConnection(Endpoint to) {}

        @Override
        public void registerConnectEventListener(ReplicatorGroup group) {}

        @Override
        public boolean init(RpcOptions options) {
            return true;
        }

        @Override
        public void shutdown() {}
    }

    private final class Server implements RpcServer {
        @Override
        @SuppressWarnings("unchecked") // a processor gets only requests of the class that it names
        public void registerProcessor(RpcProcessor<?> processor) {
            processors.put(processor.interest(), (RpcProcessor<Object>) processor);
        }

        @Override
        public void registerConnectionClosedEventListener(ConnectionClosedEventListener listener) {}

        @Override
        public int boundPort() {
            return JraftPeers.NO_PORT;
        }

        @Override
        public boolean isStarted() {
            return true;
        }

        @Override
        public boolean init(Void options) {
            return true;
        }

        @Override
        public void shutdown() {}
    }
}
