package io.schism.ratis.internal.node;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a {@link StandaloneServer}. It has no state, records its callbacks, and returns the futures that
 * a check has set. Thread-safe.
 */
final class ScriptedStateMachine extends BaseStateMachine {
    static final ByteString DATA = ByteString.copyFromUtf8("data");

    /** The events that Ratis has announced, and the results of {@code notifySnapshotInstalled}. */
    final List<Enum<?>> events = new CopyOnWriteArrayList<>();

    final List<TermIndex> applied = new CopyOnWriteArrayList<>();

    volatile CompletableFuture<Message> applyResult = CompletableFuture.completedFuture(Message.EMPTY);
    volatile CompletableFuture<Message> queryResult = CompletableFuture.completedFuture(Message.EMPTY);
    volatile CompletableFuture<Void> dataWritten = CompletableFuture.allOf();
    volatile CompletableFuture<Void> streamLinked = CompletableFuture.allOf();
    volatile CompletableFuture<Void> dataFlushed = CompletableFuture.allOf();
    volatile CompletableFuture<Void> dataTruncated = CompletableFuture.allOf();
    volatile CompletableFuture<@Nullable TermIndex> fetched = new CompletableFuture<>();

    /** The results of the next calls of {@link #read}. Later ones succeed. */
    final Queue<CompletableFuture<ByteString>> nextReads = new ConcurrentLinkedQueue<>();

    /** Whether {@link #applyTransaction} and {@link #takeSnapshot} throw. */
    volatile boolean broken;

    /** What the next calls of {@link #takeSnapshot} return without taking one. */
    final Queue<Long> nextSnapshotIndexes = new ConcurrentLinkedQueue<>();

    /** Whether {@link #write} throws instead of returning a future. */
    volatile boolean rejectsData;

    volatile @Nullable DataStream lastLinked;

    /** What {@link #preAppendTransaction} waits for, while Ratis holds the lock of the server. */
    volatile CompletableFuture<Void> preAppended = CompletableFuture.allOf();

    /** What the next calls of {@link #startTransaction} wait for. */
    final Queue<CompletableFuture<Void>> nextStarts = new ConcurrentLinkedQueue<>();

    final List<TransactionContext> cancelled = new CopyOnWriteArrayList<>();

    /** What {@link #preAppendTransaction} throws. */
    volatile @Nullable StateMachineException veto;

    /** The leader's address in each call of {@link #notifyInstallSnapshotFromLeader}. */
    final List<String> downloadSources = new CopyOnWriteArrayList<>();

    /** The index in the last call of {@link #notifyConfigurationChanged}. */
    volatile long announcedConfiguration = RaftLog.INVALID_LOG_INDEX;

    /** Whether entries omit their command, which makes a large one cheap. */
    volatile boolean omitsCommands;

    /** Whether its server has started, before which it has no division. */
    volatile boolean started;

    /** Where it keeps {@link #externalSnapshot}, if not in the storage directory of its group. */
    volatile @Nullable File snapshotDirectory;

    /** Its latest snapshot, as soon as the first file exists. */
    volatile @Nullable SnapshotInfo externalSnapshot;

    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage() {
        @Override
        public @Nullable File getSnapshotDir() {
            return snapshotDirectory;
        }
    };
    private final Map<TermIndex, Set<Optional<TransactionContext>>> contexts = new ConcurrentHashMap<>();

    enum Event {
        CLOSED,
        GROUP_REMOVED,
        LOG_FAILED,
        NO_LEADER,
        SERVER_SHUT_DOWN,
        SLOW_FOLLOWER,
        SLOW_FOLLOWER_DEPRECATED,
        SNAPSHOT_TAKEN
    }

    /**
     * Records a callback, and queries the server as an application would. That deadlocks if the server holds a lock
     * while it waits for the callback.
     */
    private void announce(Enum<?> event) {
        events.add(event);
        if (started) {
            try {
                RaftServer server = getServer().join();
                for (RaftGroupId group : server.getGroupIds()) {
                    var unused = server.getDivision(group).getInfo().getLeaderId();
                }
            } catch (IOException removed) {
                // The server no longer has this group.
            }
        }
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        super.initialize(server, group, raftStorage);
        storage.init(raftStorage);
        reinitialize();
    }

    @Override
    public void reinitialize() throws IOException {
        storage.loadLatestSnapshot();
        getLifeCycle()
                .startAndTransition(() -> Optional.ofNullable(getLatestSnapshot())
                        .ifPresent(snapshot -> setLastAppliedTermIndex(snapshot.getTermIndex())));
    }

    @Override
    public void pause() {
        // Releases before 3.3 pause it for each chunk of a snapshot.
        if (getLifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public SnapshotInfo getLatestSnapshot() {
        SnapshotInfo external = externalSnapshot;
        return external != null && Files.exists(external.getFiles().get(0).getPath())
                ? external
                : super.getLatestSnapshot();
    }

    @Override
    public long takeSnapshot() throws IOException {
        announce(Event.SNAPSHOT_TAKEN);
        if (broken) {
            throw new IOException("scripted failure");
        }
        Long scripted = nextSnapshotIndexes.poll();
        return scripted != null
                ? scripted
                : writeSnapshot(getLastAppliedTermIndex()).getIndex();
    }

    /** Stores a snapshot that ends with an entry, and returns that entry. */
    TermIndex writeSnapshot(TermIndex last) throws IOException {
        File file = storage.getSnapshotFile(last.getTerm(), last.getIndex());
        Files.writeString(file.toPath(), last.toString());
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(
                new FileInfo(file.toPath(), MD5FileUtil.computeAndSaveMd5ForFile(file)), last));
        return last;
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        Optional.ofNullable(nextStarts.poll()).ifPresent(CompletableFuture::join);
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setLogData(omitsCommands ? DATA : request.getMessage().getContent())
                .setStateMachineData(DATA)
                .build();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        if (broken) {
            throw new UnsupportedOperationException("scripted failure");
        }
        LogEntryProto entry = transaction.getLogEntry();
        recordContext(entry, transaction);
        applied.add(TermIndex.valueOf(entry));
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return applyResult;
    }

    @Override
    public TransactionContext cancelTransaction(TransactionContext transaction) {
        cancelled.add(transaction);
        return transaction;
    }

    /** Returns the contexts that came with an entry until it was applied. An empty one stands for null. */
    Set<Optional<TransactionContext>> contextsOf(TermIndex entry) {
        return contexts.computeIfAbsent(entry, unused -> ConcurrentHashMap.newKeySet());
    }

    private void recordContext(LogEntryProto entry, @Nullable TransactionContext transaction) {
        if (!applied.contains(TermIndex.valueOf(entry))) {
            contextsOf(TermIndex.valueOf(entry)).add(Optional.ofNullable(transaction));
        }
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return queryResult;
    }

    @Override
    public CompletableFuture<?> write(LogEntryProto entry, @Nullable TransactionContext transaction) {
        recordContext(entry, transaction);
        if (rejectsData) {
            throw new UnsupportedOperationException("scripted failure");
        }
        return dataWritten;
    }

    @Override
    public CompletableFuture<ByteString> read(LogEntryProto entry, @Nullable TransactionContext transaction) {
        recordContext(entry, transaction);
        return Objects.requireNonNullElse(nextReads.poll(), CompletableFuture.completedFuture(DATA));
    }

    @Override
    public CompletableFuture<Void> flush(long index) {
        return dataFlushed;
    }

    @Override
    public CompletableFuture<Void> truncate(long index) {
        return dataTruncated;
    }

    @Override
    public CompletableFuture<@Nullable TermIndex> notifyInstallSnapshotFromLeader(
            RoleInfoProto role, TermIndex firstInLog) {
        downloadSources.add(role.getFollowerInfo().getLeaderInfo().getId().getAddress());
        return fetched;
    }

    @Override
    public void notifySnapshotInstalled(InstallSnapshotResult result, long index, RaftPeer peer) {
        announce(result);
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        announcedConfiguration = index;
    }

    @Override
    public void notifyExtendedNoLeader(RoleInfoProto role) {
        announce(Event.NO_LEADER);
    }

    @Override
    public void notifyFollowerSlowness(RoleInfoProto leader, RaftPeer follower) {
        announce(Event.SLOW_FOLLOWER);
    }

    @Override
    @SuppressWarnings("deprecation") // an older application has only this variant
    public void notifyFollowerSlowness(RoleInfoProto leader) {
        announce(Event.SLOW_FOLLOWER_DEPRECATED);
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failed) {
        announce(Event.LOG_FAILED);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allGroups) {
        if (!allGroups) {
            announce(Event.SERVER_SHUT_DOWN);
        }
    }

    @Override
    public void notifyGroupRemove() {
        announce(Event.GROUP_REMOVED);
    }

    @Override
    public void close() {
        announce(Event.CLOSED);
    }

    @Override
    public CompletableFuture<?> link(@Nullable DataStream stream, LogEntryProto entry) {
        lastLinked = stream;
        return streamLinked;
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) throws IOException {
        preAppended.join();
        StateMachineException error = veto;
        if (error != null) {
            throw error;
        }
        return transaction;
    }
}
