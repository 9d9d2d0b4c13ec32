package io.schism.ratis.spi.node;

import io.schism.statemachine.KeyValueStateMachine;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/**
 * The key-value state machine. Applies log entries to the store, takes snapshots, and loads both local snapshots and
 * those installed by the leader.
 */
public class ReplicatedStore extends BaseStateMachine {

    /** The further files of a snapshot that has several, with their content. */
    private static final List<Map.Entry<String, String>> COMPANIONS =
            List.of(Map.entry("meta/format", "1"), Map.entry("meta/empty", ""));

    /** A file of about 5 KB, in which no two chunks are equal. */
    private static final Map.Entry<String, String> LARGE_COMPANION =
            Map.entry("meta/numbers", IntStream.range(0, 1_000).boxed().toList().toString());

    private final NodeOptions.SnapshotFiles snapshotFiles;
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final KeyValueStateMachine store;

    private final boolean commonBootstrap;
    private final Path restoreFile;
    private volatile @Nullable RaftStorage raftStorage;

    /** Creates a state machine whose snapshots carry no change history. */
    protected ReplicatedStore(Path directory, NodeOptions.SnapshotFiles snapshotFiles, boolean commonBootstrap) {
        this(directory, snapshotFiles, commonBootstrap, 0);
    }

    /**
     * Creates the state machine.
     *
     * @param directory where a backup to restore may be
     * @param commonBootstrap whether an empty node starts from an empty snapshot at index 0
     * @param historyBytes the size of the recent changes in a snapshot; a node that loads it reports older ones as
     *     compacted
     */
    ReplicatedStore(
            Path directory, NodeOptions.SnapshotFiles snapshotFiles, boolean commonBootstrap, int historyBytes) {
        store = new KeyValueStateMachine(historyBytes);
        this.snapshotFiles = snapshotFiles;
        this.commonBootstrap = commonBootstrap;
        restoreFile = directory.resolve(NodeOptions.RESTORE_FILE);
    }

    KeyValueStateMachine store() {
        return store;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        super.initialize(server, group, raftStorage);

        this.raftStorage = raftStorage;
        storage.init(raftStorage);

        if (findLatestSnapshot() == null && !InitialEntry.hasLog(raftStorage.getStorageDir())) {
            writeInitialSnapshot();
        }
        getLifeCycle().startAndTransition(() -> load(findLatestSnapshot()), IOException.class);
    }

    /** Makes the storage report the latest snapshot on disk. Ratis 3.0 reads the directory only for a new storage. */
    private @Nullable SingleFileSnapshotInfo findLatestSnapshot() throws IOException {
        SimpleStateMachineStorage onDisk = new SimpleStateMachineStorage();
        onDisk.init(Objects.requireNonNull(raftStorage));
        SingleFileSnapshotInfo latest = onDisk.getLatestSnapshot();
        return latest == null ? null : storage.updateLatestSnapshot(latest);
    }

    /**
     * Writes the initial snapshot of an empty node, as if the leader of term 1 had committed its entries. No real entry
     * has term 0, and Ratis takes that term to mean "no entry" in both vote and append requests.
     */
    private void writeInitialSnapshot() throws IOException {
        if (Files.exists(restoreFile)) {
            load(restoreFile);
            save(TermIndex.valueOf(1, store.appliedIndex()));
        } else if (commonBootstrap) {
            save(TermIndex.valueOf(1, 0));
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        SingleFileSnapshotInfo latest = storage.getLatestSnapshot();
        if (latest == null || companions().isEmpty()) {
            return latest;
        }
        Path main = latest.getFile().getPath();
        List<FileInfo> files = new ArrayList<>(List.of(latest.getFile()));
        companions().forEach(companion -> files.add(new FileInfo(main.resolveSibling(companion.getKey()), null)));
        // Each of the files is sometimes the last to be sent.
        Collections.rotate(files, (int) (latest.getIndex() % files.size()));
        return new FileListSnapshotInfo(files, latest.getTermIndex());
    }

    private List<Map.Entry<String, String>> companions() {
        return switch (snapshotFiles) {
            case SEVERAL -> COMPANIONS;
            case LARGE -> List.of(LARGE_COMPANION);
            default -> List.of();
        };
    }

    /** Returns the content of a snapshot's main file. */
    protected byte[] readSnapshot(TermIndex last) throws IOException {
        return Files.readAllBytes(
                storage.getSnapshotFile(last.getTerm(), last.getIndex()).toPath());
    }

    /**
     * Called before a snapshot from the leader is installed. Ratis requires the lifecycle state to be {@code PAUSED}
     * when this returns. Waits for a snapshot that is being written, because Ratis then replaces its directory.
     */
    @Override
    public synchronized void pause() {
        // Another snapshot can arrive before the first has been loaded.
        if (getLifeCycleState() != LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    @Override
    public void reinitialize() throws IOException {

        getLifeCycle().startAndTransition(() -> load(findLatestSnapshot()), IOException.class);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext context) {
        LogEntryProto entry = context.getLogEntry();
        byte[] command = entry.getStateMachineLogEntry().getLogData().toByteArray();
        byte[] response = apply(entry.getIndex(), command);
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(StateMachineProbe.message(response));
    }

    byte[] apply(long index, byte[] command) {
        return store.apply(index, command);
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(
                StateMachineProbe.message(store.read(request.getContent().toByteArray())));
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
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        store.save(state);
        storage.updateLatestSnapshot(writeSnapshot(last, state.toByteArray()));
    }

    /** Writes the files of a snapshot, which the next start or {@link #reinitialize} loads if it is the latest. */
    protected synchronized SingleFileSnapshotInfo writeSnapshot(TermIndex last, byte[] state) throws IOException {
        File file = storage.getSnapshotFile(last.getTerm(), last.getIndex());
        for (Map.Entry<String, String> companion : companions()) {
            Path path = file.toPath().resolveSibling(companion.getKey());
            Path directory = Files.createDirectories(path.resolveSibling(""));
            SnapshotGuard.writeAtomically(path, companion.getValue().getBytes(StandardCharsets.UTF_8));
            SnapshotGuard.sync(directory);
            SnapshotGuard.sync(directory.resolveSibling(""));
        }
        SnapshotGuard.writeAtomically(file.toPath(), state);
        MD5Hash digest = snapshotFiles == NodeOptions.SnapshotFiles.NO_DIGEST
                ? null
                : MD5FileUtil.computeAndSaveMd5ForFile(file);
        SnapshotGuard.sync(file.toPath().resolveSibling(""));
        return new SingleFileSnapshotInfo(new FileInfo(file.toPath(), digest), last);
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
        for (Map.Entry<String, String> companion : companions()) {
            if (!Files.readString(file.toPath().resolveSibling(companion.getKey()))
                    .equals(companion.getValue())) {
                throw new IOException("the snapshot file " + companion.getKey() + " is damaged");
            }
        }
        load(file.toPath());

        setLastAppliedTermIndex(SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file));
    }

    private void load(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in);
        }
    }
}
