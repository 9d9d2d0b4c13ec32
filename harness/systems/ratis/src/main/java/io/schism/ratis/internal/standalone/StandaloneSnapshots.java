package io.schism.ratis.internal.standalone;

import io.schism.api.application.ContractViolation;
import io.schism.api.application.StandaloneReplica.SnapshotCopy;
import io.schism.results.spi.file.DirectoryTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Takes, sends and installs snapshots in the order of Ratis' {@code StateMachineUpdater} and {@code SnapshotManager},
 * and checks what those classes require. Not thread-safe.
 */
final class StandaloneSnapshots {
    private final StateMachine stateMachine;
    private final EmulatedServer server;

    StandaloneSnapshots(StateMachine stateMachine, EmulatedServer server) {
        this.stateMachine = stateMachine;
        this.server = server;
    }

    /** Returns the index after which Ratis would replay the log, or -1. */
    long latestIndex() {
        SnapshotInfo latest = stateMachine.getLatestSnapshot();
        return latest == null ? -1 : latest.getIndex();
    }

    void take() throws IOException {
        long previous = latestIndex();
        long index = stateMachine.takeSnapshot();
        if (index > server.appliedIndex()) {
            throw new ContractViolation(
                    "snapshot-ahead",
                    "takeSnapshot() returned index " + index + ", but the applied index is " + server.appliedIndex()
                            + "; return the last index that the snapshot contains");
        }
        if (index >= 0 && index < previous) {
            throw new ContractViolation(
                    "snapshot-regressed",
                    "takeSnapshot() returned index " + index + " after a snapshot at index " + previous
                            + "; call setLastAppliedTermIndex when you load a snapshot");
        }
        int retained = RaftServerConfigKeys.Snapshot.retentionFileNum(server.properties());
        stateMachine.getStateMachineStorage().cleanupOldSnapshots(new SnapshotRetentionPolicy() {
            @Override
            public int getNumSnapshotsRetained() {
                return retained;
            }
        });
        if (index > 0 && latestIndex() < index) {
            throw new ContractViolation(
                    "unreported-snapshot",
                    "takeSnapshot() returned index " + index
                            + ", so Ratis may purge the log, but getLatestSnapshot() " + describeLatest()
                            + "; override getStateMachineStorage(), and call updateLatestSnapshot after each snapshot");
        }
    }

    private String describeLatest() {
        return latestIndex() < 0 ? "returns no snapshot" : "returns index " + latestIndex();
    }

    /** Copies the latest snapshot, unless the state machine transfers snapshots itself after a notification. */
    Optional<SnapshotCopy> send(Path copy) throws IOException {
        SnapshotInfo latest = stateMachine.getLatestSnapshot();
        if (latest == null
                || latest.getIndex() < 1
                || !RaftServerConfigKeys.Log.Appender.installSnapshotEnabled(server.properties())) {
            return Optional.empty();
        }
        if (latest.getFiles() == null || latest.getFiles().isEmpty()) {
            throw new ContractViolation(
                    "snapshot-files",
                    "getLatestSnapshot() lists no files, so a leader cannot send it; list them, or set "
                            + RaftServerConfigKeys.Log.Appender.INSTALL_SNAPSHOT_ENABLED_KEY + " to false");
        }
        Path directory = directory().toRealPath();
        for (FileInfo file : latest.getFiles()) {
            Path source = file.getPath();
            if (!Files.isRegularFile(source) || !source.toRealPath().startsWith(directory)) {
                throw new ContractViolation(
                        "snapshot-files",
                        "getLatestSnapshot() lists " + source.getFileName()
                                + ", which is not a file in the snapshot directory; keep every listed file there");
            }
            Path target = copy.resolve(directory.relativize(source.toRealPath()));
            Files.createDirectories(target.resolveSibling(""));
            Files.copy(source, target, StandardCopyOption.REPLACE_EXISTING);
            MD5Hash digest = MD5FileUtil.computeAndSaveMd5ForFile(target.toFile());
            if (file.getFileDigest() != null && !file.getFileDigest().equals(digest)) {
                throw new ContractViolation(
                        "snapshot-digest",
                        "the MD5 digest of " + source.getFileName()
                                + " does not match its content, so followers reject it; compute it after closing the file");
            }
        }
        return Optional.of(new SnapshotCopy(latest.getTerm(), latest.getIndex(), copy));
    }

    void install(SnapshotCopy snapshot) throws IOException {
        stateMachine.pause();
        if (stateMachine.getLifeCycleState() != LifeCycle.State.PAUSED) {
            throw new ContractViolation(
                    "not-paused",
                    "getLifeCycleState() is " + stateMachine.getLifeCycleState()
                            + " after pause(), but Ratis requires PAUSED; transition getLifeCycle() in initialize, pause and reinitialize");
        }
        Path directory = directory();
        DirectoryTree.remove(directory);
        DirectoryTree.copy(snapshot.directory(), directory);
        stateMachine.reinitialize();
        if (latestIndex() < snapshot.index()) {
            throw new ContractViolation(
                    "unreported-snapshot",
                    "a snapshot at index " + snapshot.index() + " was installed, but getLatestSnapshot() "
                            + describeLatest() + "; call loadLatestSnapshot() in reinitialize()");
        }
        server.setAppliedIndex(latestIndex());
        stateMachine
                .event()
                .notifySnapshotInstalled(
                        InstallSnapshotResult.SUCCESS,
                        snapshot.index(),
                        server.group().getPeer(server.member().getPeerId()));
    }

    private Path directory() {
        File own = stateMachine.getStateMachineStorage().getSnapshotDir();
        return (own == null ? server.directories().getStateMachineDir() : own).toPath();
    }
}
