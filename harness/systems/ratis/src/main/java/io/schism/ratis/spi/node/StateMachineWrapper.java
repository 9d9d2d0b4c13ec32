package io.schism.ratis.spi.node;

import io.schism.api.application.Application;
import io.schism.api.spi.application.ApplicationRecorder;
import io.schism.api.spi.application.ReplicaEvent;
import io.schism.ratis.spi.store.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.function.CheckedRunnable;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the Ratis server of every node runs. It passes each call to an application's unmodified state machine, shows it
 * to a {@link StateMachineProbe}, and works around known bugs in Ratis' storage. It adds no locking, which would hide
 * the application's races. Thread-safe.
 */
public final class StateMachineWrapper extends ForwardingStateMachine {
    /**
     * A command that confirms leadership, because a stale leader cannot commit it. The application sees it as one of
     * Ratis' own entries.
     */
    static final Message BARRIER = Message.valueOf("io.schism.ratis: barrier");

    private static final ByteString PING = ByteString.copyFrom(Request.ping().command());
    private static final Logger LOG = LoggerFactory.getLogger(StateMachineWrapper.class);

    /** Exit code after a disk failure ({@code EX_IOERR}). */
    private static final int DISK_FAILED = 74;

    private final StateMachine delegate;
    private final StateMachineProbe probe;
    private final PeerIds ids;
    private final NodeOptions options;
    private final ObservedData data;
    private final SnapshotGuard guard = new SnapshotGuard();
    private final RetryHorizon retryHorizon = new RetryHorizon();
    private final ClientId localClient = ClientId.randomId();
    private final Map<Long, TransactionContext> started = new ConcurrentHashMap<>();

    /** The number of snapshots that have arrived since one was last loaded. */
    private final AtomicInteger installations = new AtomicInteger();

    private volatile @Nullable RaftServer server;
    private volatile long deliveredIndex = RaftLog.INVALID_LOG_INDEX;
    private volatile long lastCommandIndex;

    /** The index of the snapshot that the current installation replaces. */
    private volatile long replacedIndex = RaftLog.INVALID_LOG_INDEX;

    /** Completes once all commands so far have. Only the thread that applies entries uses it. */
    private CompletableFuture<?> commands = CompletableFuture.completedFuture(true);

    private StateMachineWrapper(PeerIds ids, StateMachine delegate, StateMachineProbe probe, NodeOptions options) {
        this.delegate = delegate;
        this.probe = probe;
        this.options = options;
        this.ids = ids;
        data = new ObservedData(delegate, probe);
    }

    /** Wraps the key-value store, whose workloads need no recording. */
    public static StateMachineWrapper ofStore(ReplicatedStore store, NodeOptions options) {
        return new StateMachineWrapper(PeerIds.NAMES, store, new StoreProbe(store.store()), options);
    }

    /** Wraps a new state machine, and records what it does. */
    public static <S> StateMachineWrapper recording(
            Application<S> application, NodeOptions options, Consumer<ReplicaEvent> sink) throws IOException {
        S instance = create(application, options);
        StateMachine delegate = (StateMachine) instance;
        ApplicationRecorder<S> recorder = new ApplicationRecorder<>(application, instance, options.data(), sink);
        return new StateMachineWrapper(
                PeerIds.of(application), delegate, new RecordingProbe(delegate, recorder, options.data()), options);
    }

    private static <S> S create(Application<S> application, NodeOptions options) throws IOException {
        try {
            return application.create(options.data());
        } catch (Exception e) {
            throw new IOException("the factory of " + application.name() + " threw " + e, e);
        }
    }

    /** Returns the builder of the server that runs this state machine. */
    public RaftServer.Builder newServer(RaftProperties properties) {
        return RaftServer.newBuilder()
                .setServerId(ids.id(options.name()))
                .setGroup(RatisConfiguration.group(options, ids))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(properties)
                .setStateMachine(this);
    }

    @Override
    StateMachine delegate() {
        return delegate;
    }

    StateMachineProbe probe() {
        return probe;
    }

    /** Returns the IDs that the application gives its peers. */
    public PeerIds ids() {
        return ids;
    }

    RetryHorizon retryHorizon() {
        return retryHorizon;
    }

    long lastCommandIndex() {
        return lastCommandIndex;
    }

    /** Returns the client whose requests {@link #wasProposed} tracks. */
    ClientId localClient() {
        return localClient;
    }

    /**
     * Returns whether this node appended, or was about to append, the request with this call ID to its log, and clears
     * the record. Ratis throws the same {@code NotLeaderException} for a request that was rejected outright and for one
     * that is in a former leader's log, where the next leader may still commit it. This method distinguishes the two.
     */
    boolean wasProposed(long callId) {
        TransactionContext transaction = started.remove(callId);
        return transaction != null && transaction.getLogEntry() != null;
    }

    private RaftServer.Division division() {
        try {
            return Objects.requireNonNull(server).getDivision(RatisConfiguration.GROUP);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Calls a method whose failure stops the server. */
    private <T, E extends Exception> T call(String method, CheckedSupplier<T, E> body) throws E {
        try {
            return body.get();
        } catch (Exception | Error e) {
            probe.failed(method, e);
            throw e;
        }
    }

    private <E extends Exception> void run(String method, CheckedRunnable<E> body) throws E {
        this.<Boolean, E>call(method, () -> {
            body.run();
            return true;
        });
    }

    @Override
    public void initialize(RaftServer newServer, RaftGroupId group, RaftStorage storage) throws IOException {
        server = newServer;
        if (options.log().guardedInstall()) {
            SnapshotGuard.recover(storage.getStorageDir());
        }
        run("initialize", () -> delegate.initialize(newServer, group, storage));
        restored(delegate.getLatestSnapshot());
        if (RatisConfiguration.sharesInitialState(options)
                && deliveredIndex < 0
                && !InitialEntry.hasLog(storage.getStorageDir())) {
            InitialEntry.write(storage.getStorageDir());
        }
    }

    private void restored(@Nullable SnapshotInfo snapshot) {
        TermIndex last = snapshot == null ? TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX) : snapshot.getTermIndex();
        deliveredIndex = last.getIndex();
        retryHorizon.loadedSnapshot(last.getIndex());
        probe.restored(last);
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        StateMachineStorage storage = delegate.getStateMachineStorage();
        return options.log().guardedInstall() && !RatisApi.SINCE_3_3
                ? new SyncingStorage(storage, () -> division().getRaftStorage().getStorageDir())
                : storage;
    }

    @Override
    public void pause() {
        if (options.log().guardedInstall()) {
            try {
                guard.beforeInstall(
                        division().getRaftStorage().getStorageDir(), division().getRaftLog());
            } catch (IOException e) {
                throw new UncheckedIOException("cannot sync the received snapshot", e);
            }
        }
        boolean first = installations.incrementAndGet() == 1;

        if (!first) {
            probe.installOverlapped();
        }
        probe.restoring();
        run("pause", delegate::pause);
        replacedIndex = SnapshotRules.latestIndex(delegate);
        // During a later call, another thread may already be resuming the state machine.
        if (first) {
            SnapshotRules.afterPause(delegate).ifPresent(probe::violated);
        }
    }

    @Override
    public void reinitialize() throws IOException {
        if (options.log().guardedInstall()) {
            try {
                SnapshotGuard.afterInstall(division().getRaftStorage().getStorageDir());
            } catch (IOException e) {
                exitAfterLogFailure(e);
            }
        }
        run("reinitialize", delegate::reinitialize);
        SnapshotInfo snapshot = delegate.getLatestSnapshot();
        if (installations.getAndSet(0) > 0) {
            // Ratis keeps delivering entries until it reloads, so only an unchanged index proves a missed load.
            SnapshotRules.afterInstall(snapshot, Math.min(replacedIndex, deliveredIndex) + 1)
                    .ifPresent(probe::violated);
        }
        restored(snapshot);
        NodeLogging.repeat(() -> "successfully install the entire snapshot-" + deliveredIndex);
    }

    @Override
    public long takeSnapshot() throws IOException {

        probe.snapshotting();
        try {
            long index = delegate.takeSnapshot();
            probe.tookSnapshot(index);
            return index;
        } catch (IOException e) {
            probe.snapshotFailed(e, installations.get() > 0);
            throw e;
        } catch (RuntimeException | Error e) {
            probe.failed("takeSnapshot", e);
            throw e;
        }
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        TransactionContext transaction;
        try {
            transaction = request.getMessage().getContent().equals(BARRIER.getContent())
                    ? ownTransaction(request)
                    : delegate.startTransaction(request);
        } catch (IOException | RuntimeException e) {
            // Ratis would pass this on like an error of its own, which leaves the outcome open.
            return ownTransaction(request).setException(e);
        }
        if (request.getClientId().equals(localClient)) {
            started.put(request.getCallId(), transaction);
        }
        return transaction;
    }

    private TransactionContext ownTransaction(RaftClientRequest request) {
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .build();
    }

    private static boolean isBarrier(StateMachineLogEntryProto command) {
        return command.getLogData().equals(BARRIER.getContent());
    }

    @Override
    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
        return isBarrier(entry.getStateMachineLogEntry())
                ? super.startTransaction(entry, role)
                : call("startTransaction", () -> delegate.startTransaction(entry, role));
    }

    /** Does nothing, because the application's transactions call its state machine directly. */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        return transaction;
    }

    /** See {@link #preAppendTransaction}. */
    @Override
    public TransactionContext cancelTransaction(TransactionContext transaction) {
        return transaction;
    }

    @Override
    public TransactionContext applyTransactionSerial(TransactionContext transaction)
            throws InvalidProtocolBufferException {
        if (isBarrier(transaction.getStateMachineLogEntry())) {
            return transaction;
        }
        probe.applying(transaction);
        return call("applyTransactionSerial", () -> delegate.applyTransactionSerial(transaction));
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        if (isBarrier(entry.getStateMachineLogEntry())) {
            notifyTermIndexUpdated(entry.getTerm(), entry.getIndex());
            return commands.handle((done, failure) -> Message.EMPTY);
        }
        CompletableFuture<Message> result = probe.applied(
                entry.getIndex(),
                call(
                        "applyTransaction",
                        () -> Objects.requireNonNull(
                                delegate.applyTransaction(transaction), "the returned future is null")));
        deliveredIndex = entry.getIndex();
        lastCommandIndex = entry.getIndex();
        retryHorizon.applied(entry.getIndex(), System.nanoTime());
        commands = commands.isDone() ? result : CompletableFuture.allOf(commands, result);
        return result;
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        probe.skipping(term, index);
        deliveredIndex = index;
        run("notifyTermIndexUpdated", () -> delegate.event().notifyTermIndexUpdated(term, index));
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return query(request, delegate::query);
    }

    private CompletableFuture<Message> query(Message request, Function<Message, CompletableFuture<Message>> method) {
        return request.getContent().equals(PING)
                ? CompletableFuture.completedFuture(Message.EMPTY)
                : probe.query(request, method);
    }

    @Override
    public CompletableFuture<Message> queryStale(Message request, long minIndex) {
        return query(request, query -> delegate.queryStale(query, minIndex));
    }

    @Override
    public void close() throws IOException {
        probe.closing();
        delegate.close();
    }

    @Override
    public DataApi data() {
        return data;
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failed) {
        if (!data.caused(cause)) {
            exitAfterLogFailure(cause);
        }
        delegate.event().notifyLogFailed(JavaUtils.unwrapCompletionException(cause), failed);
    }

    /**
     * Exits the process when a log write fails. Ratis would otherwise close the group and leave an unresponsive
     * process. The node can be restarted once the disk has recovered.
     */
    public static void exitAfterLogFailure(Throwable cause) {
        LOG.error("cannot write the Raft log; exiting", cause);
        Runtime.getRuntime().halt(DISK_FAILED);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, @Nullable RaftPeerId leader) {
        NodeLogging.repeat(() -> member + ": change Leader from another to " + leader + " at term "
                + division().getInfo().getCurrentTerm());
        delegate.event().notifyLeaderChanged(member, leader);
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        run(
                "notifyConfigurationChanged",
                () -> delegate.event().notifyConfigurationChanged(term, index, configuration));
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) throws IOException {
        delegate.leaderEvent()
                .notifyNotLeader(pending.stream()
                        .filter(each -> !isBarrier(each.getStateMachineLogEntry()))
                        .toList());
    }

    @Override
    public void notifyLeaderReady() {
        run("notifyLeaderReady", () -> delegate.leaderEvent().notifyLeaderReady());
    }

    @Override
    public String toStateMachineLogEntryString(StateMachineLogEntryProto command) {
        return isBarrier(command) ? "barrier" : delegate.toStateMachineLogEntryString(command);
    }
}
