package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRaftRpcFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcClient;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import io.schism.checkers.raft.RaftMessage;
import io.schism.statemachine.SharedRaftTrace;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** SOFAJRaft's own RPC, which also records each call for the rules of Raft. {@link JraftLauncher} installs it. */
public final class TracingRpc extends BoltRaftRpcFactory {
    private static volatile @Nullable SharedRaftTrace trace;

    /** Sets the trace. Call it before the node starts. */
    static void traceTo(SharedRaftTrace shared) {
        trace = shared;
    }

    private static SharedRaftTrace trace() {
        return Objects.requireNonNull(trace);
    }

    @Override
    public RpcClient createRpcClient(ConfigHelper<RpcClient> helper) {
        RpcClient client = new BoltRpcClient(new com.alipay.remoting.rpc.RpcClient()) {
            @Override
            public void invokeAsync(
                    Endpoint to, Object request, InvokeContext context, InvokeCallback callback, long ms)
                    throws InterruptedException, RemotingException {
                Optional<RaftMessage> sent = JraftMessages.describe(request);
                sent.ifPresent(trace()::sending);
                super.invokeAsync(to, request, context, new Callback(callback, sent), ms);
            }
        };
        Optional.ofNullable(helper).ifPresent(present -> present.config(client));
        return client;
    }

    @Override
    public RpcServer createRpcServer(Endpoint endpoint, ConfigHelper<RpcServer> helper) {
        // SOFAJRaft would listen on every interface.
        var bolt = new com.alipay.remoting.rpc.RpcServer(endpoint.getIp(), endpoint.getPort(), true);
        RpcServer server = new BoltRpcServer(bolt) {
            @Override
            @SuppressWarnings("rawtypes") // as in the superclass
            public void registerProcessor(RpcProcessor processor) {
                super.registerProcessor(new Processor<>((RpcProcessor<?>) processor));
            }
        };
        Optional.ofNullable(helper).ifPresent(present -> present.config(server));
        return server;
    }

    private record Callback(InvokeCallback next, Optional<RaftMessage> request) implements InvokeCallback {
        @Override
        public void complete(Object response, Throwable error) {
            request.flatMap(known -> JraftMessages.describe(response, known)).ifPresent(trace()::delivering);
            next.complete(response, error);
        }

        @Override
        public Executor executor() {
            return next.executor();
        }
    }

    private record Processor<T>(RpcProcessor<T> next) implements RpcProcessor<T> {
        @Override
        public void handleRequest(RpcContext context, T request) {
            Optional<RaftMessage> delivered = JraftMessages.describe(request);
            delivered.ifPresent(trace()::delivering);
            next.handleRequest(new Responder(context, delivered), request);
        }

        @Override
        public String interest() {
            return next.interest();
        }

        @Override
        public Executor executor() {
            return next.executor();
        }

        @Override
        public ExecutorSelector executorSelector() {
            return next.executorSelector();
        }
    }

    private record Responder(RpcContext next, Optional<RaftMessage> request) implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            request.flatMap(known -> JraftMessages.describe(response, known)).ifPresent(trace()::sending);
            next.sendResponse(response);
        }

        @Override
        public Connection getConnection() {
            return next.getConnection();
        }

        @Override
        public String getRemoteAddress() {
            return next.getRemoteAddress();
        }
    }
}
