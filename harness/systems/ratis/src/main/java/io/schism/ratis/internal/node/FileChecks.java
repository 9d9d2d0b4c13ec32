package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.ServerInvariants.HEADER_BYTES;

import io.schism.results.spi.file.DirectoryTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.SizeInBytes;

/** The {@linkplain RunbookChecks operations} that prepare the files of a server in many ways, and load them. */
final class FileChecks {
    private static final int ENTRIES = 3;

    /** The length of such an entry takes two bytes. */
    private static final int COMMAND_BYTES = 200;

    /** Their names sort in another order than their indexes. */
    private static final List<TermIndex> SNAPSHOTS =
            List.of(TermIndex.valueOf(10, 100), TermIndex.valueOf(9, 20), TermIndex.valueOf(9, 3));

    private FileChecks() {}

    /** Leaves a stopped server with one open segment, and returns that file. */
    private static Path writeSegment(ScriptedGroup group) throws IOException {
        group.node()
                .set("log.segment.size.max", "4KB")
                .set("log.appender.buffer.byte-limit", offsetOf(2) - offsetOf(1))
                .start();
        for (int i = 0; i < ENTRIES; i++) {
            group.append(COMMAND_BYTES).join();
        }
        group.node().close();
        return group.node().segment("log_inprogress_0");
    }

    private static int offsetOf(int index) {
        return HEADER_BYTES
                + IntStream.range(0, index)
                        .map(i -> Short.BYTES
                                + ScriptedPeer.entry(1, i, COMMAND_BYTES).getSerializedSize()
                                + Integer.BYTES)
                        .sum();
    }

    /** Restarts a server, and requires its next entry to follow the recovered ones on disk. */
    private static void requireRecovered(ScriptedGroup group, long entries, String found) throws IOException {
        group.node().start();
        requireEqual(group.node().division().getRaftLog().getNextIndex(), entries, "the next index after " + found);
        require(group.append(1).join(), "an append failed after " + found);
        new ServerInvariants(group.node().division()).checkStoredLog();
        group.node().close();
    }

    /** The file ends after its header, between entries, or in the body or the checksum of one. */
    static void readPartialEntry(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            Path segment = writeSegment(group);
            byte[] intact = Files.readAllBytes(segment);
            for (int length : List.of(
                    HEADER_BYTES, HEADER_BYTES + 2, offsetOf(1), offsetOf(1) + COMMAND_BYTES, offsetOf(2) - 1)) {
                Files.write(segment, Arrays.copyOf(intact, length));
                requireRecovered(group, length < offsetOf(1) ? 0 : 1, "a segment of " + length + " bytes");
            }
        }
    }

    static void damageEachField(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            Path segment = writeSegment(group);
            byte[] intact = Files.readAllBytes(segment);
            // The second byte of a length makes the entry exceed its limit, rather than look torn.
            for (int offset : List.of(1, HEADER_BYTES - 1, offsetOf(1), offsetOf(1) + 1, offsetOf(2) - 1)) {
                byte[] damaged = intact.clone();
                damaged[offset] ^= 0x40;
                Files.write(segment, damaged);
                node.requireRefusal(StartupOption.RECOVER, "a flipped bit at offset " + offset + " of its segment");
                require(Arrays.equals(Files.readAllBytes(segment), damaged), "a refused start changed a segment");
            }
            byte[] erased = intact.clone();
            erased[1] = 0;
            Files.write(segment, erased);
            node.requireRefusal(StartupOption.RECOVER, "an erased byte amid a segment header");

            Path misnamed = Files.move(Files.write(segment, intact), segment.resolveSibling("log_inprogress_1"));
            node.requireRefusal(StartupOption.RECOVER, "a segment that is named after another index");

            intact[offsetOf(2) - 1] ^= 1;
            Files.move(Files.write(misnamed, intact), segment.resolveSibling("log_0-" + (ENTRIES - 1)));
            node.set("log.corruption.policy", "WARN_AND_RETURN");
            requireRecovered(group, 1, "tolerated damage in a closed segment");
        }
    }

    private static Path emptyDirectory(Testbed testbed) throws IOException {
        DirectoryTree.remove(testbed.directory());
        return Files.createDirectories(testbed.directory());
    }

    private static RaftStorage open(Path directory, StartupOption option) throws IOException {
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(option)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build();
        storage.initialize();
        return storage;
    }

    /** The term changes without the vote, the vote without the term, and both together. */
    static void persistMetadata(Testbed testbed) throws IOException {
        Path directory = emptyDirectory(testbed);
        RaftPeerId candidate = RaftPeerId.valueOf("candidate: é=#1");
        for (RaftStorageMetadata metadata : List.of(
                RaftStorageMetadata.valueOf(1, null),
                RaftStorageMetadata.valueOf(1, candidate),
                RaftStorageMetadata.valueOf(2, candidate),
                RaftStorageMetadata.valueOf(Long.MAX_VALUE, null))) {
            try (RaftStorage storage = open(directory, StartupOption.RECOVER)) {
                // A failed attempt must not make its retry look redundant.
                Path obstacle = Files.createDirectory(directory.resolve("current/raft-meta.tmp"));
                try {
                    storage.getMetadataFile().persist(metadata);
                } catch (IOException expected) {
                    Files.deleteIfExists(obstacle);
                    storage.getMetadataFile().persist(metadata);
                } finally {
                    // A build with another temporary name succeeds at once.
                    Files.deleteIfExists(obstacle);
                }
                requireMetadata(storage, metadata);
            }
            try (RaftStorage storage = open(directory, StartupOption.RECOVER)) {
                requireMetadata(storage, metadata);
            }
        }
    }

    private static void requireMetadata(RaftStorage storage, RaftStorageMetadata expected) throws IOException {
        RaftStorageMetadata stored = storage.getMetadataFile().getMetadata();
        requireEqual(stored.getTerm(), expected.getTerm(), "the stored term");
        requireEqual(stored.getVotedFor(), expected.getVotedFor(), "the stored vote");
    }

    /** A default in place of a lost term or vote would allow a second vote. No refusal may keep the lock. */
    static void refuseUnusableStorage(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start();
            node.stateMachine().takeSnapshot();
            node.close();
            Path directory = node.directory();
            for (String damaged : List.of("term=1", "votedFor=", "term=?\nvotedFor=")) {
                Files.writeString(directory.resolve("current/raft-meta"), damaged);
                node.requireRefusal(StartupOption.RECOVER, "a damaged term or vote");
            }
            open(directory, StartupOption.FORMAT).close();
            requireEqual(
                    DirectoryTree.entries(directory.resolve("sm")).size(),
                    0,
                    "the number of snapshot files after formatting");
            DirectoryTree.remove(directory);
            Files.createFile(directory);
            node.requireRefusal(StartupOption.RECOVER, "a file in place of its directory");
            Files.delete(directory);
            Files.createDirectory(directory);
            node.set("storage.free-space.min", "1000TB").requireRefusal(StartupOption.RECOVER, "too little free space");
        }
    }

    /** Tries each retention limit with each subset of snapshots that have a digest. */
    static void findAndCleanUpSnapshots(Testbed testbed) throws IOException {
        require(new SimpleStateMachineStorage().getLatestSnapshot() == null, "a storage has a snapshot before init");
        try (RaftStorage storage = open(emptyDirectory(testbed), StartupOption.FORMAT)) {
            for (int digests = 0; digests < 1 << SNAPSHOTS.size(); digests++) {
                for (int limit : List.of(SnapshotRetentionPolicy.DEFAULT_ALL_SNAPSHOTS_RETAINED, 1, 2, 3)) {
                    cleanUpSnapshots(storage, BitSet.valueOf(new long[] {digests}), limit);
                }
            }
        }
    }

    private static void cleanUpSnapshots(RaftStorage storage, BitSet digests, int limit) throws IOException {
        String setup = " with the digests " + digests + " and the limit " + limit;
        List<File> files = writeSnapshots(storage, digests);
        Path foreign = Files.writeString(files.get(0).toPath().resolveSibling("snapshot.11_200.index"), "");
        SimpleStateMachineStorage snapshots = loadSnapshots(storage);
        SingleFileSnapshotInfo latest = snapshots.getLatestSnapshot();
        int chosen = SNAPSHOTS.indexOf(latest.getTermIndex());
        // A snapshot without a digest may be incomplete, so it may yield to one that has a digest.
        require(
                chosen == 0 || (chosen > 0 && chosen == digests.nextSetBit(0)),
                "the latest snapshot is " + latest.getTermIndex() + setup);
        requireEqual(latest.getFile().getFileDigest() != null, digests.get(chosen), "whether it has a digest" + setup);
        requireEqual(snapshots.loadLatestSnapshot().getTermIndex(), latest.getTermIndex(), "the reloaded snapshot");

        snapshots.cleanupOldSnapshots(new SnapshotRetentionPolicy() {
            @Override
            public int getNumSnapshotsRetained() {
                return limit;
            }
        });
        require(Files.exists(foreign), "a cleanup deleted a file that is no snapshot");
        for (int i = 0; i < files.size(); i++) {
            boolean kept = files.get(i).exists();
            require(kept || (limit > 0 && i >= limit && i != chosen), "a cleanup deleted " + SNAPSHOTS.get(i) + setup);
            require(
                    !kept || limit < 0 || digests.get(0, i).cardinality() < limit,
                    "a cleanup kept " + SNAPSHOTS.get(i) + setup);
            requireEqual(
                    MD5FileUtil.getDigestFileForFile(files.get(i)).exists(),
                    kept && digests.get(i),
                    "whether a digest remains" + setup);
        }
    }

    private static List<File> writeSnapshots(RaftStorage storage, BitSet digests) throws IOException {
        SimpleStateMachineStorage snapshots = loadSnapshots(storage);
        List<File> files = new ArrayList<>();
        for (TermIndex last : SNAPSHOTS) {
            File file = snapshots.getSnapshotFile(last.getTerm(), last.getIndex());
            requireEqual(
                    SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file), last, "the end of " + file.getName());
            Files.writeString(file.toPath(), last.toString());
            Files.deleteIfExists(MD5FileUtil.getDigestFileForFile(file).toPath());
            if (digests.get(files.size())) {
                MD5FileUtil.computeAndSaveMd5ForFile(file);
            }
            files.add(file);
        }
        return files;
    }

    private static SimpleStateMachineStorage loadSnapshots(RaftStorage storage) throws IOException {
        SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();
        snapshots.init(storage);
        return snapshots;
    }
}
