import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRaftRpcFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcClient;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.statemachine.SharedRaftTrace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/** SOFAJRaft's own RPC, which also records each call for the rules of Raft. SOFAJRaft finds it as a service. */
@SPI(priority = 1)
public class TracingRpc extends BoltRaftRpcFactory {
    /** Set before the node starts. */
    static volatile SharedRaftTrace trace;

    @Override
    public RpcClient createRpcClient(ConfigHelper<RpcClient> helper) {
        RpcClient client = new BoltRpcClient(new com.alipay.remoting.rpc.RpcClient()) {
            @Override
            public void invokeAsync(
                    Endpoint to, Object request, InvokeContext context, InvokeCallback callback, long ms)
                    throws InterruptedException, RemotingException {
                Optional<RaftMessage> sent = describe(request);
                sent.ifPresent(trace::sending);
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
            request.flatMap(known -> describe(response, known)).ifPresent(trace::delivering);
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
            Optional<RaftMessage> delivered = describe(request);
            delivered.ifPresent(trace::delivering);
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
            request.flatMap(known -> describe(response, known)).ifPresent(trace::sending);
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

    private static Optional<RaftMessage> describe(Object request) {
        if (request instanceof RequestVoteRequest vote) {
            MessageType type = vote.getPreVote() ? MessageType.PRE_VOTE : MessageType.VOTE;
            return Optional.of(RaftMessage.of(type, vote.getServerId(), vote.getPeerId(), vote.getTerm())
                    .at(vote.getLastLogTerm(), vote.getLastLogIndex()));
        } else if (request instanceof AppendEntriesRequest append) {
            return Optional.of(
                    RaftMessage.of(MessageType.APPEND, append.getServerId(), append.getPeerId(), append.getTerm())
                            .at(append.getPrevLogTerm(), append.getPrevLogIndex())
                            .withCommit(append.getCommittedIndex())
                            .withEntries(entries(append)));
        } else if (request instanceof InstallSnapshotRequest snapshot) {
            return Optional.of(RaftMessage.of(
                            MessageType.SNAPSHOT, snapshot.getServerId(), snapshot.getPeerId(), snapshot.getTerm())
                    .at(
                            snapshot.getMeta().getLastIncludedTerm(),
                            snapshot.getMeta().getLastIncludedIndex()));
        }
        return Optional.empty();
    }

    /** A response says neither who sent it nor what it acknowledges. Rejections justify nothing, and are left out. */
    private static Optional<RaftMessage> describe(Object response, RaftMessage request) {
        MessageType type = null;
        if (response instanceof RequestVoteResponse vote && vote.getGranted()) {
            type = request.type() == MessageType.VOTE ? MessageType.VOTE_RESPONSE : MessageType.PRE_VOTE_RESPONSE;
        } else if (response instanceof AppendEntriesResponse ack && ack.getSuccess()) {
            type = request.entries().isEmpty() ? MessageType.HEARTBEAT_RESPONSE : MessageType.APPEND_RESPONSE;
        } else if (response instanceof InstallSnapshotResponse ack && ack.getSuccess()) {
            type = MessageType.SNAPSHOT_RESPONSE;
        }
        boolean acknowledges = type == MessageType.APPEND_RESPONSE || type == MessageType.SNAPSHOT_RESPONSE;
        return Optional.ofNullable(type)
                .map(known -> RaftMessage.of(known, request.to(), request.from(), request.term())
                        .at(
                                0,
                                acknowledges
                                        ? request.index() + request.entries().size()
                                        : 0));
    }

    private static List<LogEntry> entries(AppendEntriesRequest append) {
        List<LogEntry> entries = new ArrayList<>();
        int offset = 0;
        for (EntryMeta entry : append.getEntriesList()) {
            int end = offset + (int) entry.getDataLen();
            Change change = entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION
                    ? new Change(List.of(), List.of(), entry.getPeersList(), entry.getOldPeersList())
                    : null;
            long index = append.getPrevLogIndex() + entries.size() + 1;
            entries.add(new LogEntry(
                    entry.getTerm(),
                    index,
                    append.getData().substring(offset, end).hashCode(),
                    change));
            offset = end;
        }
        return entries;
    }
}
