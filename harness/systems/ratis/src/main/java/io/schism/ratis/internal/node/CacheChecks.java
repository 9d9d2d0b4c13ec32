package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.StandaloneServer.WRITES;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientInvocationId;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;

/** The {@linkplain RunbookChecks operations} on what a {@link StandaloneServer} retains in memory and in its log. */
final class CacheChecks {
    private static final String MAX_SEGMENTS = "log.segment.cache.num.max";

    private CacheChecks() {}

    static void evictCache(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set(MAX_SEGMENTS, 2).start();
            RaftLog log = node.division().getRaftLog();
            LogEntryProto appended = log.get(0);
            node.fill();
            node.fill();
            LogEntryProto loaded = requireEvicted(log, appended, "after appending");
            for (long index = 0; index < log.getNextIndex(); index++) {
                log.get(index);
            }
            requireEvicted(log, loaded, "after reading");
        }
    }

    /** A follower that lags pins only the segment that it needs next. */
    static void evictBesideFollowers(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().set(MAX_SEGMENTS, 2);
            group.elect();
            RaftLog log = group.node().division().getRaftLog();
            for (boolean reachable : List.of(true, false)) {
                group.second().reachable = reachable;
                group.node().fill();
                LogEntryProto entry = log.get(log.getNextIndex() - 1);
                group.node().fill();
                requireEvicted(log, entry, reachable ? "at a leader" : "while a follower lags");
            }
        }
    }

    static void evictUnappliedSegments(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().set(MAX_SEGMENTS, 2).start();
            RaftLog log = group.node().division().getRaftLog();
            List<LogEntryProto> cached = new ArrayList<>();
            for (int index = 0; index < WRITES; index++) {
                group.append(StandaloneServer.SEGMENT_BYTES / 2).join();
                cached.add(log.get(index));
            }
            requireEvicted(log, cached.get(WRITES / 2), "at a follower that applies nothing");
        }
    }

    /** However full the cache is, it has the only copy of an entry that has not been written yet. */
    static void keepUnflushedSegments(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node().set(MAX_SEGMENTS, 2);
            group.elect();
            RaftLog log = node.division().getRaftLog();
            node.stateMachine().dataFlushed = new CompletableFuture<>();
            try {
                for (int i = 0; i < WRITES; i++) {
                    var unused = node.write(StandaloneServer.COMMAND);
                    settle();
                }
                for (long index = 0; index < log.getNextIndex(); index++) {
                    require(log.get(index) != null, "the log lacks an unflushed entry");
                }
            } finally {
                node.stateMachine().dataFlushed.complete(null);
            }
            group.requireCatchUp("after a slow flush");
        }
    }

    /**
     * Requires that an entry has left the cache, and returns the reloaded one. A cache hit returns the same object,
     * whereas a miss parses a new one from the segment file.
     */
    @SuppressWarnings("ReferenceEquality")
    private static LogEntryProto requireEvicted(RaftLog log, LogEntryProto cached, String occasion) throws IOException {
        settle();
        LogEntryProto entry = log.get(cached.getIndex());
        requireEqual(TermIndex.valueOf(entry), TermIndex.valueOf(cached), "a reloaded entry");
        require(entry != cached, "a full cache kept an unused segment " + occasion);
        return entry;
    }

    /** Null would mean that the entry has been purged, so the caller would wait for a snapshot. */
    static void loadDamagedSegment(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set(MAX_SEGMENTS, 2).start();
            node.fill();
            node.fill();
            settle();
            Files.write(node.segment("log_0-\\d+"), new byte[0]);
            try {
                node.division().getRaftLog().get(0);
            } catch (RaftLogIOException expected) {
                return;
            }
            throw new Expectations.Violation("reading an entry that its segment has lost caused no error");
        }
    }

    /** Checksums and the corruption policy also apply to a segment that is read again after its eviction. */
    static void reloadWithCorruptionPolicy(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set(MAX_SEGMENTS, 2).set("log.corruption.policy", "WARN_AND_RETURN");
            node.start();
            node.fill();
            node.fill();
            settle();
            Path segment = node.segment("log_0-\\d+");
            String intact = Files.readString(segment, StandardCharsets.ISO_8859_1);
            String damage = "?".repeat(StandaloneServer.COMMAND.length());
            Files.writeString(segment, intact.replace(StandaloneServer.COMMAND, damage), StandardCharsets.ISO_8859_1);
            RaftLog log = node.division().getRaftLog();
            require(log.get(0) != null, "the log lacks the entry before a damaged one");
            try {
                require(!String.valueOf(log.get(1)).contains(damage), "the log returned a damaged command");
            } catch (RaftLogIOException expected) {
                // Its checksum does not match.
            }
        }
    }

    /** By default, a leader keeps the entries that a follower has not committed. */
    static void purgeUpToFollowerCommit(Testbed testbed) throws IOException {
        for (boolean upToSnapshot : List.of(false, true)) {
            try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
                group.node().set("log.purge.gap", 1).set("log.purge.upto.snapshot.index", upToSnapshot);
                group.elect();
                group.node().fill();
                group.second().hold();
                RaftLog log = group.node().division().getRaftLog();
                long needed = log.getNextIndex();
                group.node().fill();
                expectSuccess(group.node().client().snapshot(1));
                await(() -> log.getStartIndex() > 0, "a snapshot did not purge what all followers have committed");
                requireEqual(log.getStartIndex() > needed, upToSnapshot, "whether a purge passed a follower");
            }
        }
    }

    static void expireRetryCache(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("retrycache.expirytime", "500ms").start();
            RaftClientRequest.Builder write = node.client().emptyWrite();
            expectSuccess(node.client().submit(write));
            expectSuccess(node.client().submit(write));
            requireEqual(node.stateMachine().applied.size(), 1, "the number of commands after a retry");
            ClientInvocationId call = ClientInvocationId.valueOf(write.build());
            await(
                    () -> node.division().getRetryCache().getIfPresent(call) == null,
                    "the retry cache keeps an expired response");
        }
    }

    static void evictCacheBySize(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set(MAX_SEGMENTS, WRITES)
                    .set("log.segment.cache.size.max", 2 * StandaloneServer.SEGMENT_BYTES)
                    .start();
            RaftLog log = node.division().getRaftLog();
            LogEntryProto appended = log.get(0);
            node.fill();
            requireEvicted(log, appended, "beyond its size limit");
        }
    }
}
