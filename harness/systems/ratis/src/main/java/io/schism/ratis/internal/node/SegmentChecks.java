package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;

import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The {@linkplain RunbookChecks operations} on how a {@link StandaloneServer} recovers, reads and purges its log. */
final class SegmentChecks {
    private static final String FIRST_SEGMENT = "log_inprogress_0";
    private static final int MAX_ENTRY_BYTES = 32_000;
    private static final List<Integer> COMMAND_BYTES = List.of(1, 5_000, 11_000);

    private SegmentChecks() {}

    /** Formatting a directory that has lost only its term and vote would discard a log. */
    static void analyzeAndRecoverStorage(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start();
            node.close();
            Path current = node.directory().resolve("current");
            Files.delete(current.resolve("raft-meta"));
            node.requireRefusal(StartupOption.RECOVER, "a log without a term");
            initializeStorage(node, StartupOption.FORMAT);
            require(!Files.exists(current.resolve(FIRST_SEGMENT)), "formatting kept a segment");
            // A crash during the first start leaves one of these two states.
            Files.move(current.resolve("raft-meta"), current.resolve("raft-meta.tmp"));
            initializeStorage(node, StartupOption.RECOVER);
            DirectoryTree.remove(current);
            initializeStorage(node, StartupOption.RECOVER);
        }
    }

    private static void initializeStorage(StandaloneServer node, StartupOption option) throws IOException {
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(node.directory().toFile())
                .setOption(option)
                .setLogCorruptionPolicy(RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build()) {
            storage.initialize();
            requireEqual(storage.getMetadataFile().getMetadata().getTerm(), 0L, "the term of a new storage");
        }
    }

    static void verifyHeaderAndTerminator(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            node.start();
            node.close();
            Path segment = node.directory().resolve("current").resolve(FIRST_SEGMENT);
            for (String torn : List.of("", "Raft", "Raft\0\0\0\0\0")) {
                Files.writeString(segment, torn);
                node.start();
                require(group.append(1).join(), "an append failed after a torn segment header");
                node.close();
            }
            byte[] damaged = Files.readAllBytes(segment);
            damaged[ServerInvariants.HEADER_BYTES] = 0;
            Files.write(segment, damaged);
            node.requireRefusal(StartupOption.RECOVER, "an entry whose length was erased");
        }
    }

    static void decodeEntriesAndLoadSegments(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            node.set("log.appender.buffer.byte-limit", MAX_ENTRY_BYTES)
                    .set("log.write.buffer.size", "32KB")
                    .set("log.segment.size.max", "64KB")
                    .start();
            for (int bytes : COMMAND_BYTES) {
                require(group.append(bytes).join(), "a command of " + bytes + " bytes was rejected");
            }
            node.close();
            Path segment = node.segment(FIRST_SEGMENT);
            byte[] intact = Files.readAllBytes(segment);
            Files.write(segment, Arrays.copyOf(intact, intact.length + 2 * MAX_ENTRY_BYTES));
            requireRecovered(node, COMMAND_BYTES.size(), "large entries and preallocated space");
            // Truncating entries with state machine data can leave them behind the end that the name gives.
            Files.write(segment, Arrays.copyOf(intact, intact.length + 2 * MAX_ENTRY_BYTES));
            Files.move(segment, segment.resolveSibling("log_0-0"));
            requireRecovered(node, 1, "truncated entries");
            TermIndex latest = node.stateMachine().writeSnapshot(TermIndex.valueOf(1, 10));
            node.stateMachine().writeSnapshot(TermIndex.valueOf(1, 9));
            requireEqual(SnapshotRules.latestIndex(node.stateMachine()), latest.getIndex(), "the latest snapshot");
            requireRecovered(node, latest.getIndex() + 1, "a snapshot beyond the log");
        }
    }

    private static void requireRecovered(StandaloneServer node, long next, String found) throws IOException {
        node.start();
        settle();
        requireEqual(node.division().getRaftLog().getNextIndex(), next, "the next index after a start with " + found);
        node.close();
    }

    static void appendMetadataAndOpen(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node().set("log.log-metadata.enabled", true);
            group.elect();
            group.write(2);
            List<TermIndex> committed = List.copyOf(node.stateMachine().applied);
            node.start();
            await(
                    () -> node.stateMachine().applied.equals(committed),
                    "a server without a leader did not recover the commit index from its log");
        }
    }

    static void purgeSegmentFiles(Testbed testbed) throws IOException {
        for (int step : List.of(1, StandaloneServer.WRITES / 2)) {
            try (StandaloneServer node = StandaloneServer.leader(testbed)) {
                node.set("log.purge.gap", 1).start();
                node.fill();
                RaftLog log = node.division().getRaftLog();
                TermIndex snapshot = node.stateMachine().writeSnapshot(log.getLastEntryTermIndex());
                for (long index = step; index <= snapshot.getIndex(); index += step) {
                    log.purge(index).join();
                    require(log.getStartIndex() <= index + 1, "a purge went beyond index " + index);
                    requirePurged(node, index);
                }
            }
        }
    }

    private static void requirePurged(StandaloneServer node, long index) throws IOException {
        for (Path file : DirectoryTree.entries(node.directory().resolve("current"))) {
            String name = file.getFileName().toString();
            require(
                    !name.matches("log_\\d+-\\d+") || Long.parseLong(name.substring(name.indexOf('-') + 1)) >= index,
                    "a purge up to index " + index + " kept " + name);
        }
    }

    /** The size of an entry limits batches and queues, so it must count data that the log does not hold. */
    static void readEntryWithDataAndHeaders(Testbed testbed) throws IOException {
        for (boolean caching : List.of(false, true)) {
            try (StandaloneServer node = StandaloneServer.leader(testbed)) {
                node.set("log.statemachine.data.caching.enabled", caching)
                        .set("log.unsafe-flush.enabled", caching)
                        .start();
                long index = expectSuccess(node.write(StandaloneServer.COMMAND)).getLogIndex();
                RaftLog log = node.division().getRaftLog();
                RaftLog.EntryWithData found = log.getEntryWithData(index);
                LogEntryProto entry = found.getEntry(TimeDuration.ONE_SECOND);
                requireEqual(found.getSerializedSize(), entry.getSerializedSize(), "the size of an entry");
                requireEqual(entry.equals(log.get(index)), !caching, "whether the log caches state machine data");
                LogEntryHeader header = LogEntryHeader.valueOf(entry);
                requireEqual(header.getTerm(), entry.getTerm(), "the term of a header");
                requireEqual(List.of(log.getEntries(index, Long.MAX_VALUE)), List.of(header), "the end of the log");
                LogEntryHeader first = log.getEntries(0, 1)[0];
                require(first.compareTo(header) < 0 && !first.equals(header), "headers are not ordered by index");
            } catch (TimeoutException e) {
                throw new IOException("reading available state machine data timed out", e);
            }
        }
    }

    static void linkStreamInWriteLog(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().start();
            CompletableFuture<Void> linked = new CompletableFuture<>();
            group.node().stateMachine().streamLinked = linked;
            require(group.append(1).join(), "an entry without a stream was rejected");
            LogEntryProto.Builder entry = ScriptedPeer.entry(1, 1, 1).toBuilder();
            entry.getStateMachineLogEntryBuilder().setType(StateMachineLogEntryProto.Type.DATASTREAM);
            var reply = group.first()
                    .caller
                    .append(group.node().server(), 1, TermIndex.valueOf(1, 0), List.of(entry.build()), 0);
            settle();
            boolean early = reply.isDone();
            linked.complete(null);
            require(!early, "an append ended before DataApi.link had completed");
            requireEqual(reply.join().getResult(), AppendResult.SUCCESS, "the append of a streamed entry");
        }
    }

    /** A thread that outlives the log must not conclude that its entries are missing. */
    static void checkLogStateAfterClose(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start();
            RaftLog log = node.division().getRaftLog();
            node.close();
            require(holdsOrThrows(() -> log.get(0) != null), "a closed log hides an entry");
            require(holdsOrThrows(() -> log.getTermIndex(0) != null), "a closed log hides a term");
            require(holdsOrThrows(() -> log.getLastEntryTermIndex() != null), "a closed log hides its end");
            require(holdsOrThrows(() -> log.getEntries(0, 1).length == 1), "a closed log hides a range");
        }
    }

    private static boolean holdsOrThrows(Expectations.Condition read) {
        try {
            return read.holds();
        } catch (IOException | IllegalArgumentException | IllegalStateException refusal) {
            return true;
        }
    }
}
