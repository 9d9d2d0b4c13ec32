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
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.alipay.sofa.jraft.util.Endpoint;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.lockstep.EmbeddedNode;
import io.schism.sofajraft.spi.JraftMessages;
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

    /** Starts at the time, so that IDs stay unique across restarts. */
    private long reads = System.nanoTime();

    SteppedRpc(EmbeddedNode.Context context) {
        this.context = context;
    }

    void receive(String from, EmbeddedNode.Call call) {
        Objects.requireNonNull(processors.get(call.request().getClass().getName()))
                .handleRequest(new Responder(from, call), call.request());
    }

    private CompletableFuture<Object> call(Endpoint to, Object request, long timeoutMs) {
        // A ReadIndex request has no ID of its own, so the receiver relies on the sender's description.
        Optional<RaftMessage> meaning = request instanceof ReadIndexRequest
                ? Optional.of(RaftMessage.of(MessageType.READ_INDEX, context.name(), to.getIp(), 0)
                        .withRequest(++reads))
                : JraftMessages.describe(request);
        String kind = meaning.map(known -> known.type().id()).orElse("other");
        return context.call(to.getIp(), kind, request, meaning, Duration.ofMillis(timeoutMs));
    }

    private record Responder(String from, EmbeddedNode.Call call) implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            call.respond(response, call.raft().flatMap(request -> JraftMessages.describe(response, request)));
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
            var unused = call(to, request, ms)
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
            return JraftMessages.NO_PORT;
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
