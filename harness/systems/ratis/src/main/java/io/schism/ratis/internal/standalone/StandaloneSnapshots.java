package io.schism.ratis.internal.standalone;

import io.schism.api.application.ContractViolation;
import io.schism.api.application.StandaloneReplica.SnapshotCopy;
import io.schism.checkers.spi.linkage.Linkage;
import io.schism.ratis.spi.node.SnapshotRules;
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
        return SnapshotRules.latestIndex(stateMachine);
    }

    void take() throws IOException {
        long previous = latestIndex();
        long index;
        try {
            index = stateMachine.takeSnapshot();
        } catch (IOException e) {
            Linkage.rethrow(e);
            throw SnapshotRules.failedToTake(e);
        }
        int retained = RaftServerConfigKeys.Snapshot.retentionFileNum(server.properties());
        stateMachine.getStateMachineStorage().cleanupOldSnapshots(new SnapshotRetentionPolicy() {
            @Override
            public int getNumSnapshotsRetained() {
                return retained;
            }
        });
        throwIfPresent(SnapshotRules.afterTake(stateMachine, index, previous, server.appliedIndex()));
    }

    private static void throwIfPresent(Optional<ContractViolation> violation) {
        if (violation.isPresent()) {
            throw violation.get();
        }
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
            MD5Hash digest = MD5FileUtil.computeMd5ForFile(target.toFile());
            MD5FileUtil.saveMD5File(target.toFile(), digest);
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
        throwIfPresent(SnapshotRules.afterPause(stateMachine));
        Path directory = directory();
        DirectoryTree.remove(directory);
        DirectoryTree.copy(snapshot.directory(), directory);
        stateMachine.reinitialize();
        throwIfPresent(SnapshotRules.afterInstall(stateMachine.getLatestSnapshot(), snapshot.index()));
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
