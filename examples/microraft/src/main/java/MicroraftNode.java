import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.statemachine.StateMachine;
import io.microraft.store.sqlite.RaftSqliteStore;
import io.microraft.transport.Transport;
import io.schism.statemachine.KeyValueStateMachine;
import io.schism.statemachine.Replicator;
import io.schism.statemachine.SharedRaftTrace;
import io.schism.statemachine.TcpServer;
import io.schism.workloads.client.StoreException.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A node: replicates Schism's state machine with MicroRaft. {@link MicroraftStore} sets its system properties. */
public record MicroraftNode(RaftNode raft, QueryPolicy readPolicy) implements Replicator {
    public static void main(String[] args) throws IOException {
        KeyValueStateMachine store = new KeyValueStateMachine();
        String id = System.getProperty("id");
        List<String> members = List.of(System.getProperty("members").split(","));
        PeerNetwork network = new PeerNetwork(SharedRaftTrace.open(id, members, Messages.QUORUMS));
        RaftNode raft =
                start(id, members, System::getProperty, network, openDisk(Path.of(System.getProperty("data"))), store);
        network.listen(PeerNetwork.address(System.getProperty("peers")), raft);
        new TcpServer(store, new MicroraftNode(raft, QueryPolicy.valueOf(System.getProperty("read"))))
                .listen(PeerNetwork.address(System.getProperty("clients")));
    }

    static RaftSqliteStore openDisk(Path data) {
        return RaftSqliteStore.create(
                data.resolve("raft.db").toFile(), new DefaultRaftModelFactory(), new JavaSerializer());
    }

    /** Starts MicroRaft from its disk. A new node that is not among the initial members waits until it is added. */
    static RaftNode start(
            String id,
            List<String> members,
            UnaryOperator<String> settings,
            Transport network,
            RaftSqliteStore disk,
            KeyValueStateMachine store) {
        RaftNode.RaftNodeBuilder builder = RaftNode.newBuilder()
                .setGroupId("store")
                .setConfig(RaftConfig.newBuilder()
                        .setLeaderHeartbeatPeriodSecs(1)
                        .setLeaderHeartbeatTimeoutSecs(Long.parseLong(settings.apply("heartbeat-timeout-s")))
                        .build())
                .setTransport(network)
                .setStore(disk)
                .setStateMachine(new Adapter(store))
                .setRaftNodeReportListener(report -> System.out.println(
                        report.getRole() + " in term " + report.getTerm().getTerm()));
        disk.getRestoredRaftState(true)
                .ifPresentOrElse(
                        builder::setRestoredState,
                        () -> builder.setLocalEndpoint(new PeerNetwork.Peer(id))
                                .setInitialGroupMembers(members.stream()
                                        .<RaftEndpoint>map(PeerNetwork.Peer::new)
                                        .toList()));
        RaftNode raft = builder.build();
        raft.start().join();
        return raft;
    }

    @Override
    public CompletableFuture<byte[]> write(byte[] command) {
        return atLeader(() -> raft.replicate(command));
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] query) {
        Supplier<CompletableFuture<Ordered<byte[]>>> request =
                () -> raft.query(new Query(query), readPolicy, Optional.empty(), Optional.empty());
        return readPolicy == QueryPolicy.EVENTUAL_CONSISTENCY ? respond(request.get()) : atLeader(request);
    }

    /** Rejects a request before MicroRaft sees it, which is the one case in which it certainly has no effect. */
    private CompletableFuture<byte[]> atLeader(Supplier<CompletableFuture<Ordered<byte[]>>> request) {
        RaftEndpoint leader = raft.getTerm().getLeaderEndpoint();
        if (raft.getLocalEndpoint().equals(leader)) {
            return respond(request.get());
        }
        return CompletableFuture.completedFuture(
                leader == null
                        ? KeyValueStateMachine.failure(Kind.NO_LEADER, "no leader is known")
                        : KeyValueStateMachine.failure(Kind.NOT_LEADER, "the leader is " + leader.getId()));
    }

    private static CompletableFuture<byte[]> respond(CompletableFuture<Ordered<byte[]>> result) {
        return result.handle((ordered, error) ->
                error == null ? ordered.getResult() : KeyValueStateMachine.failure(Kind.UNAVAILABLE, error.toString()));
    }

    /** Marks a read, because MicroRaft passes queries and log entries to the same method. */
    private record Query(byte[] bytes) implements Serializable {}

    private record Adapter(KeyValueStateMachine store) implements StateMachine {
        @Override
        public Object runOperation(long commitIndex, Object operation) {
            return operation instanceof Query query
                    ? store.read(query.bytes())
                    : store.apply(commitIndex, (byte[]) operation);
        }

        @Override
        public Object getNewTermOperation() {
            return KeyValueStateMachine.noOp();
        }

        @Override
        public void takeSnapshot(long commitIndex, Consumer<Object> chunks) {
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            try {
                store.save(snapshot);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            chunks.accept(snapshot.toByteArray());
        }

        @Override
        public void installSnapshot(long commitIndex, List<Object> chunks) {
            try {
                store.load(new ByteArrayInputStream((byte[]) chunks.get(0)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
