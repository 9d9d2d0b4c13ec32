package io.schism.ratis.internal.node;

import io.schism.statemachine.KeyValueStateMachine;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Ratis state machine. Applies log entries to the store, takes snapshots, and loads both local snapshots and those
 * installed by the leader.
 */
final class ReplicatedStore extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedStore.class);
    /** Exit code after a disk failure ({@code EX_IOERR}). */
    private static final int DISK_FAILED = 74;

    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    /** Snapshots carry no change history, so a node that installs one reports older revisions as compacted. */
    private final KeyValueStateMachine store = new KeyValueStateMachine(0);

    private final boolean commonBootstrap;
    private final boolean guardedInstall;
    private final SnapshotGuard guard = new SnapshotGuard();
    private final Path restoreFile;
    private final RetryHorizon retryHorizon = new RetryHorizon();
    private final ClientId localClient = ClientId.randomId();
    private final Set<Long> proposed = ConcurrentHashMap.newKeySet();

    /**
     * Creates the state machine.
     *
     * <p>With {@link NodeOptions#commonBootstrap}, an empty node starts from an empty snapshot at index 0. This works
     * around {@code ratis-stuck-first-leader}.
     */
    ReplicatedStore(NodeOptions options) {
        commonBootstrap = options.commonBootstrap();
        guardedInstall = options.log().guardedInstall();
        restoreFile = options.data().resolve(NodeOptions.RESTORE_FILE);
    }

    RetryHorizon retryHorizon() {
        return retryHorizon;
    }

    KeyValueStateMachine store() {
        return store;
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
        return proposed.remove(callId);
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        super.initialize(server, group, raftStorage);
        if (guardedInstall) {
            SnapshotGuard.recover(raftStorage.getStorageDir());
        }
        storage.init(raftStorage);
        File[] logs =
                raftStorage.getStorageDir().getCurrentDir().listFiles((directory, name) -> name.startsWith("log_"));
        if (storage.loadLatestSnapshot() == null && (logs == null || logs.length == 0)) {
            writeInitialSnapshot();
        }
        getLifeCycle().startAndTransition(() -> load(storage.loadLatestSnapshot()), IOException.class);
    }

    /**
     * Writes the initial snapshot of an empty node. A restored snapshot gets term 1, because Ratis treats a last entry
     * of term 0 as an empty log during elections.
     */
    private void writeInitialSnapshot() throws IOException {
        if (Files.exists(restoreFile)) {
            load(restoreFile);
            save(TermIndex.valueOf(1, store.appliedIndex()));
        } else if (commonBootstrap) {
            save(TermIndex.valueOf(0, 0));
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    /**
     * Called before a snapshot from the leader is installed. Ratis requires the lifecycle state to be {@code PAUSED}
     * when this returns. Waits for a snapshot that is being written, because Ratis then replaces its directory.
     */
    @Override
    public synchronized void pause() {
        if (guardedInstall) {
            try {
                guard.beforeInstall(
                        division().getRaftStorage().getStorageDir(), division().getRaftLog());
            } catch (IOException e) {
                throw new UncheckedIOException("cannot sync the received snapshot", e);
            }
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        if (guardedInstall) {
            try {
                SnapshotGuard.afterInstall(division().getRaftStorage().getStorageDir());
            } catch (IOException e) {
                notifyLogFailed(e, null);
            }
        }
        getLifeCycle().startAndTransition(() -> load(storage.loadLatestSnapshot()), IOException.class);
    }

    private RaftServer.Division division() throws IOException {
        return getServer().join().getDivision(getGroupId());
    }

    /**
     * Exits the process when a log write fails. Ratis would otherwise close the group and leave an unresponsive
     * process. The node can be restarted once the disk has recovered.
     */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failed) {
        LOG.error("cannot write the Raft log; exiting", cause);
        Runtime.getRuntime().halt(DISK_FAILED);
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext context) {
        RaftClientRequest request = context.getClientRequest();
        if (request != null && request.getClientId().equals(localClient)) {
            proposed.add(request.getCallId());
        }
        return context;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext context) {
        LogEntryProto entry = context.getLogEntry();
        byte[] command = entry.getStateMachineLogEntry().getLogData().toByteArray();
        byte[] response = store.apply(entry.getIndex(), command);
        retryHorizon.applied(entry.getIndex(), System.nanoTime());
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(message(response));
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(
                message(store.read(request.getContent().toByteArray())));
    }

    /**
     * Takes a snapshot, unless one is being installed. Runs on the apply thread, so the state is consistent with the
     * last applied index.
     */
    @Override
    public synchronized long takeSnapshot() throws IOException {
        TermIndex last = getLastAppliedTermIndex();
        if (last == null || last.getIndex() < 0 || getLifeCycleState() == LifeCycle.State.PAUSED) {
            return -1;
        }
        save(last);
        return last.getIndex();
    }

    private void save(TermIndex last) throws IOException {
        File file = storage.getSnapshotFile(last.getTerm(), last.getIndex());
        Path tempFile = file.toPath().resolveSibling(file.getName() + ".unfinished");
        try (FileOutputStream bytes = new FileOutputStream(tempFile.toFile())) {
            store.save(bytes);
            bytes.getFD().sync();
        }
        Files.move(tempFile, file.toPath(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        MD5Hash digest = MD5FileUtil.computeAndSaveMd5ForFile(file);
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file.toPath(), digest), last));
    }

    private void load(@Nullable SingleFileSnapshotInfo snapshot) throws IOException {
        if (snapshot == null) {
            return;
        }
        File file = snapshot.getFile().getPath().toFile();
        MD5Hash digest = snapshot.getFile().getFileDigest();
        if (digest != null) {
            MD5FileUtil.verifySavedMD5(file, digest);
        }
        load(file.toPath());
        retryHorizon.loadedSnapshot(snapshot.getIndex());
        setLastAppliedTermIndex(SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file));
    }

    private void load(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in);
        }
    }

    static Message message(byte[] bytes) {
        ByteString content = UnsafeByteOperations.unsafeWrap(bytes);
        return Message.valueOf(content);
    }
}
