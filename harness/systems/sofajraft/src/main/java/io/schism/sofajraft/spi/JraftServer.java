package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import io.schism.api.application.Application;
import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.Payload;
import io.schism.api.spi.application.ApplicationRecorder;
import io.schism.api.spi.application.ApplicationWire;
import io.schism.api.spi.application.ReplicaEvent;
import io.schism.statemachine.KeyValueStateMachine;
import io.schism.statemachine.Replicator;
import io.schism.workloads.client.StoreException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A SOFAJRaft node that serves an application. Thread-safe once it has started. */
public final class JraftServer<S extends StateMachine> implements Replicator {
    private final JraftLibrary<S> library;
    private final Map<String, String> settings;
    private final S stateMachine;
    private final Optional<ApplicationRecorder<S>> recorder;
    private final ObservedStateMachine observed;
    private final Node raft;
    private volatile boolean running;
    private boolean skipsReadIndex;

    private JraftServer(Application<S> application, PeerId id, Path data, Optional<Consumer<ReplicaEvent>> events)
            throws Exception {
        library = (JraftLibrary<S>) application.library();
        settings = application.settings();
        stateMachine = application.create(data);
        recorder = events.map(sink -> new ApplicationRecorder<>(application, stateMachine, data, sink));
        observed = new ObservedStateMachine(stateMachine, recorder);
        raft = RaftServiceFactory.createRaftNode(JraftLibrary.GROUP, id);
        library.nodeSetter().set(stateMachine, raft);
    }

    /**
     * Creates the state machine and its node.
     *
     * @param events receives what a user's state machine does. Empty for the key-value store, whose workloads have
     *     their own models, and whose requests and responses need no envelope.
     */
    @SuppressWarnings("unchecked") // only a JraftLibrary starts these nodes
    public static JraftServer<?> create(
            Application<?> application, PeerId id, Path data, Optional<Consumer<ReplicaEvent>> events)
            throws Exception {
        return new JraftServer<>((Application<StateMachine>) application, id, data, events);
    }

    /** Recovers and joins the group. If the state machine fails to recover, the server stays up to report that. */
    public void start(NodeOptions options, RpcServer peers) {
        RaftRpcServerFactory.addRaftRequestProcessors(peers);
        NodeManager.getInstance().addAddress(raft.getNodeId().getPeerId().getEndpoint());
        options.setFsm(observed);
        if (raft.init(options)) {
            observed.started();
            peers.init(null);
            running = true;
        } else if (!observed.reportedViolation()) {
            throw new IllegalStateException("SOFAJRaft could not initialize the node");
        }
    }

    /** Seeds a bug: every node serves reads from its local state. */
    void skipReadIndex() {
        skipsReadIndex = true;
    }

    /** Returns the application's settings, for {@link JraftOptions}. */
    public Map<String, String> settings() {
        return settings;
    }

    /** Returns SOFAJRaft's node, which runs only after {@link #start}. */
    public Node raft() {
        return raft;
    }

    @Override
    public CompletableFuture<byte[]> write(byte[] request) {
        if (!running) {
            return notRunning();
        }
        Payload command = recorder.isPresent() ? ApplicationWire.payload(request) : Payload.of(request);
        Proposal proposal = new Proposal(library.closures(), stateMachine, command, observed::report);
        raft.apply(new Task(ByteBuffer.wrap(command.bytes()), proposal));
        return proposal.response()
                .thenApply(response -> recorder.isPresent()
                        ? ApplicationWire.committed(proposal.index(), response)
                        : unwrap(response));
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] request) {
        if (!running) {
            return notRunning();
        }
        if (skipsReadIndex) {
            return CompletableFuture.completedFuture(readLocal(request));
        }
        CompletableFuture<Status> barrier = new CompletableFuture<>();
        CompletableFuture<byte[]> response = barrier.thenApply(status -> {
            if (!status.isOk()) {
                throw Proposal.failure(status);
            }
            return readLocal(request);
        });
        raft.readIndex(new byte[0], new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                barrier.complete(status);
            }
        });
        return response;
    }

    /** Serves a request from this node's state, which may be stale. */
    public byte[] readLocal(byte[] request) {
        return recorder.isPresent()
                ? recorder.get().readLocal(request, query -> library.query(stateMachine, query))
                : unwrap(library.query(stateMachine, Payload.of(request)));
    }

    private static byte[] unwrap(ApplicationResponse response) {
        return response.error()
                ? KeyValueStateMachine.failure(StoreException.Kind.OTHER, response.describe())
                : response.payload().bytes();
    }

    private static CompletableFuture<byte[]> notRunning() {
        return CompletableFuture.failedFuture(
                new StoreException(StoreException.Kind.UNAVAILABLE, "the node has not started", null));
    }
}
