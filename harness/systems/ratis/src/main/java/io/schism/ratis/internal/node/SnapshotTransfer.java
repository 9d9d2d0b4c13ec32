package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.sleep;
import static io.schism.ratis.internal.node.Expectations.succeeded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;

/**
 * Has a leader send a snapshot of several files, and passes the chunks on to a follower, which must end up with the
 * same files. Both halves outlast an election timeout. Single-use.
 */
final class SnapshotTransfer {
    private static final int CHUNK_BYTES = 4;
    private static final Duration CHUNK_DELAY = Duration.ofMillis(60);

    /** Their sizes surround the multiples of a chunk. */
    private static final Map<String, String> FILES = new TreeMap<>(Map.of(
            "a", "four", "b/empty", "", "b/nested/a", "0123456789".repeat(4) + "!", "c", "one", "d", "two full"));

    private final Testbed testbed;
    private final boolean inOwnDirectory;

    private SnapshotTransfer(Testbed testbed, boolean inOwnDirectory) {
        this.testbed = testbed;
        this.inOwnDirectory = inOwnDirectory;
    }

    static Testbed.Check of(boolean inOwnDirectory) {
        return testbed -> {
            SnapshotTransfer transfer = new SnapshotTransfer(testbed, inOwnDirectory);
            transfer.install(transfer.send());
        };
    }

    /** A file is missing at first, and then too short. No failed attempt may leave its file or its stream open. */
    static void retryUnreadableSnapshot(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node().set("log.appender.wait-time.min", "20ms");
            AppenderChecks.electAndPurge(group);
            SnapshotInfo taken = node.stateMachine().getLatestSnapshot();
            FileInfo intact = taken.getFiles().get(0);
            Path path = Files.writeString(intact.getPath().resolveSibling("unreadable"), "whole");
            FileInfo unreadable = new FileInfo(path, null) {
                @Override
                public Path getPath() {
                    // The appender, which calls this, logs a read error as an IllegalStateException.
                    NodeLogging.expectError(path.toFile().length() < getFileSize());
                    return super.getPath();
                }
            };
            node.stateMachine().externalSnapshot =
                    new FileListSnapshotInfo(List.of(intact, unreadable), taken.getTermIndex());
            Files.delete(path);
            ScriptedFollower follower = group.second();
            follower.log.reset(List.of());
            for (String content : List.of("who", "whole")) {
                group.write(1);
                sleep(Duration.ofMillis(200));
                require(follower.log.snapshotIndex() < 0, "a leader completed a snapshot that it could not read");
                Files.writeString(path, content);
            }
            group.requireCatchUp("after its snapshot had become readable");
            follower.openCalls.removeAll(follower.heartbeatCalls);
            follower.openCalls.removeAll(follower.entryCalls);
            await(follower.openCalls::isEmpty, "the stream of a failed snapshot stays open");
        }
    }

    private List<SnapshotChunkProto> send() throws IOException {
        try (ScriptedGroup group = createGroup()) {
            StandaloneServer node = group.node();
            node.set("log.appender.snapshot.chunk.size.max", CHUNK_BYTES + "B").set("staging.timeout", "600ms");
            GrpcConfigKeys.Server.setInstallSnapshotRequestElementLimit(node.properties(), 1);
            group.elect();
            Path directory = selectDirectory(node, "sent");
            for (Map.Entry<String, String> file : FILES.entrySet()) {
                Path path = directory.resolve(file.getKey());
                Files.createDirectories(path.getParent());
                Files.writeString(path, file.getValue());
            }
            node.stateMachine().externalSnapshot =
                    snapshot(directory, node.stateMachine().getLastAppliedTermIndex());
            group.write(1);
            ScriptedFollower newcomer = testbed.createFollower("newcomer", 0);
            newcomer.chunkDelay = CHUNK_DELAY;
            var change = node.client().setMembers(group.votersWith(newcomer), List.of());
            await(() -> succeeded(change), "a peer that kept acknowledging chunks was not added");
            return newcomer.takeRequests(InstallSnapshotRequestProto.class).stream()
                    .map(InstallSnapshotRequestProto::getSnapshotChunk)
                    .toList();
        }
    }

    private void install(List<SnapshotChunkProto> chunks) throws IOException {
        require(!chunks.isEmpty(), "a new peer got no snapshot");
        TermIndex last = TermIndex.valueOf(chunks.get(0).getTermIndex());
        try (ScriptedGroup group = createGroup()) {
            StandaloneServer node = group.node();
            group.first().vote = ScriptedFollower.Vote.DENY;
            group.second().vote = ScriptedFollower.Vote.DENY;
            node.setFirstElectionTimeout("300ms");
            node.start();
            Path directory = selectDirectory(node, "received");
            node.stateMachine().externalSnapshot = snapshot(directory, last);
            for (SnapshotChunkProto chunk : chunks) {
                for (FileChunkProto part : chunk.getFileChunksList()) {
                    require(part.getData().size() <= CHUNK_BYTES, "a chunk exceeds the maximum size");
                }
                var unused = group.first().caller.sendChunk(node.server(), last.getTerm(), chunk.toBuilder());
                sleep(CHUNK_DELAY);
            }
            for (Map.Entry<String, String> file : FILES.entrySet()) {
                Path path = directory.resolve(file.getKey());
                require(Files.exists(path), "an installed snapshot lacks the file " + file.getKey());
                requireEqual(Files.readString(path), file.getValue(), "the installed file " + file.getKey());
            }
            require(!group.campaigned(), "a follower campaigned while it was receiving chunks");
            await(group::campaigned, "a follower without a leader did not campaign after a snapshot");
        }
    }

    private ScriptedGroup createGroup() throws IOException {
        ScriptedGroup group = ScriptedGroup.in(testbed);
        group.node().set("rpc.timeout.min", "300ms").set("rpc.timeout.max", "400ms");
        group.node().set("log.appender.retry.policy", "1ms,1000");
        return group;
    }

    private Path selectDirectory(StandaloneServer node, String name) {
        if (!inOwnDirectory) {
            return node.division()
                    .getRaftStorage()
                    .getStorageDir()
                    .getStateMachineDir()
                    .toPath();
        }
        Path directory = testbed.directory().resolve(name);
        node.stateMachine().snapshotDirectory = directory.toFile();
        return directory;
    }

    private static SnapshotInfo snapshot(Path directory, TermIndex last) {
        return new FileListSnapshotInfo(
                FILES.keySet().stream()
                        .map(name -> new FileInfo(directory.resolve(name), null))
                        .toList(),
                last);
    }
}
