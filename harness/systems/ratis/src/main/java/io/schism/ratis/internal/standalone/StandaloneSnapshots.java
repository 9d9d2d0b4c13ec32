package io.schism.ratis.internal.standalone;

import io.schism.api.application.ContractViolation;
import io.schism.api.application.Payload;
import io.schism.api.application.StandaloneReplica.SnapshotCopy;
import io.schism.base.spi.file.Owned;
import io.schism.base.spi.linkage.Linkage;
import io.schism.ratis.spi.node.SnapshotRules;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /** Reads the latest snapshot, unless the state machine transfers snapshots itself after a notification. */
    Optional<SnapshotCopy> send() throws IOException {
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
        Path directory = directory().toAbsolutePath().normalize();
        Map<String, Payload> files = new HashMap<>();
        for (FileInfo file : latest.getFiles()) {
            Path source = file.getPath().toAbsolutePath().normalize();
            if (!source.startsWith(directory) && Files.exists(source)) {
                source = directory
                        .resolve(directory.toRealPath().relativize(source.toRealPath()))
                        .normalize();
            }
            if (!source.startsWith(directory) || !Files.isRegularFile(source)) {
                throw new ContractViolation(
                        "snapshot-files",
                        "getLatestSnapshot() lists " + source.getFileName()
                                + ", which is not a file in the snapshot directory; keep every listed file there");
            }
            byte[] content = Files.readAllBytes(source);
            files.put(directory.relativize(source).toString(), Payload.of(content));
            if (file.getFileDigest() != null && !file.getFileDigest().toString().equals(md5(content))) {
                throw new ContractViolation(
                        "snapshot-digest",
                        "the MD5 digest of " + source.getFileName()
                                + " does not match its content, so followers reject it; compute it after closing the file");
            }
        }
        return Optional.of(new SnapshotCopy(latest.getTerm(), latest.getIndex(), files, List.of()));
    }

    void install(SnapshotCopy snapshot) throws IOException {
        stateMachine.pause();
        throwIfPresent(SnapshotRules.afterPause(stateMachine));
        Path directory = directory();
        Owned.temporary(directory).delete(); // the state machine may name any directory
        snapshot.writeTo(directory);
        for (Map.Entry<String, Payload> file : snapshot.files().entrySet()) {
            // Ratis stores each received file's digest beside it, in the format of md5sum.
            Path received = directory.resolve(file.getKey());
            Files.writeString(
                    MD5FileUtil.getDigestFileForFile(received.toFile()).toPath(),
                    md5(file.getValue().bytes()) + " *" + received.getFileName() + "\n");
        }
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

    private static String md5(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private Path directory() {
        File own = stateMachine.getStateMachineStorage().getSnapshotDir();
        return (own == null ? server.directories().getStateMachineDir() : own).toPath();
    }
}
