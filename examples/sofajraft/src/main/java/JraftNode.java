import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.closure.SynchronizedClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import io.schism.checkers.raft.Quorums;
import io.schism.statemachine.KeyValueStateMachine;
import io.schism.statemachine.Replicator;
import io.schism.statemachine.SharedRaftTrace;
import io.schism.statemachine.TcpServer;
import io.schism.workloads.client.StoreException.Kind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A node: replicates Schism's state machine with SOFAJRaft.
 *
 * <p>{@link JraftStore} configures it with system properties. {@code read} is {@code index} (ReadIndex, the SOFAJRaft
 * default), {@code lease} or {@code copy} (local reads, a seeded bug). {@code election-ms} is the election timeout.
 */
public record JraftNode(Node raft, KeyValueStateMachine store, String readMode) implements Replicator {

    public static void main(String[] args) throws IOException {
        KeyValueStateMachine store = new KeyValueStateMachine();
        TracingRpc.trace = SharedRaftTrace.open(
                System.getProperty("id"),
                List.of(System.getProperty("members").split(",")),
                Quorums.majorities(Quorums.Changes.ON_APPEND));
        // SOFAJRaft identifies a node by address, so bind the local port but use the advertised address as the ID.
        RpcServer peers = RaftRpcServerFactory.createRaftRpcServer(JRaftUtils.getEndPoint(System.getProperty("peers")));
        NodeOptions options = options(store, System::getProperty, Path.of(System.getProperty("data")));
        options.setInitialConf(parse(System.getProperty("members")));
        Node raft = new RaftGroupService("store", PeerId.parsePeer(System.getProperty("id")), options, peers).start();

        Endpoint clients = JRaftUtils.getEndPoint(System.getProperty("clients"));
        new TcpServer(store, new JraftNode(raft, store, System.getProperty("read")))
                .admin("members", none -> new Configuration(raft.listPeers()).toString())
                .admin("change-members", members -> await(done -> raft.changePeers(parse(members), done)))
                .admin(
                        "transfer-leadership",
                        id -> await(done -> done.run(raft.transferLeadershipTo(PeerId.parsePeer(id)))))
                .admin("snapshot", none -> await(raft::snapshot))
                .listen(new InetSocketAddress(clients.getIp(), clients.getPort()));
    }

    @Override
    public CompletableFuture<byte[]> write(byte[] command) {
        PendingWrite write = new PendingWrite(new CompletableFuture<>());
        raft.apply(new Task(ByteBuffer.wrap(command), write));
        return write.response();
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] query) {
        if (readMode.equals("copy")) {
            return CompletableFuture.completedFuture(store.read(query)); // the seeded bug: local state may be stale
        }
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        raft.readIndex(new byte[0], new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                response.complete(status.isOk() ? store.read(query) : failure(status));
            }
        });
        return response;
    }

    /** A write that this node has proposed. {@link JraftStateMachine} completes it, and SOFAJRaft fails it. */
    record PendingWrite(CompletableFuture<byte[]> response) implements Closure {
        @Override
        public void run(Status status) {
            response.complete(failure(status));
        }
    }

    /**
     * Classifies an error. Only "Is not leader." is definite. "Leader stepped down" has the same error code, but the
     * next leader may still commit that write.
     */
    private static byte[] failure(Status status) {
        Kind kind = "Is not leader.".equals(status.getErrorMsg()) ? Kind.NOT_LEADER : Kind.UNAVAILABLE;
        return KeyValueStateMachine.failure(kind, status.toString());
    }

    static NodeOptions options(KeyValueStateMachine store, UnaryOperator<String> settings, Path data) {
        NodeOptions options = new NodeOptions();
        options.setFsm(new JraftStateMachine(store));
        int electionTimeout = Integer.parseInt(settings.apply("election-ms"));
        options.setElectionTimeoutMs(electionTimeout);
        options.getRaftOptions().setMaxElectionDelayMs(electionTimeout / 3);
        if (settings.apply("read").equals("lease")) {
            options.getRaftOptions().setReadOnlyOptions(ReadOnlyOption.ReadOnlyLeaseBased);
        }
        options.setLogUri(data.resolve("log").toString());
        options.setRaftMetaUri(data.resolve("meta").toString());
        options.setSnapshotUri(data.resolve("snapshot").toString());
        return options;
    }

    /** Parses a list of addresses, which is empty for a node that joins later. */
    private static Configuration parse(String addresses) {
        Configuration members = new Configuration();
        members.parse(addresses);
        return members;
    }

    /** Starts an asynchronous operation and waits until it has succeeded. */
    private static String await(Consumer<Closure> operation) throws IOException, InterruptedException {
        SynchronizedClosure done = new SynchronizedClosure();
        operation.accept(done);
        Status status = done.await();
        if (!status.isOk()) {
            throw new IOException(status.toString());
        }
        return status.toString();
    }
}
