package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;

import io.schism.ratis.internal.node.ScriptedStateMachine.Event;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeDuration;

/** The {@linkplain RunbookChecks operations} that compare the results of {@link RaftLog} with its Javadoc. */
final class LogChecks {
    private static final int ENTRIES = 8;
    private static final int PRESERVED_ENTRIES = 2;

    private LogChecks() {}

    /** Gives each entry a term of its own, one above its index, and thus a segment. */
    private static RaftLog startWithEntries(StandaloneServer node) throws IOException {
        node.start();
        RaftLog log = node.division().getRaftLog();
        for (long index = 0; index < ENTRIES; index++) {
            requireEqual(
                    log.appendEntry(ScriptedPeer.entry(index + 1, index, 1)).join(), index, "an appended index");
        }
        return log;
    }

    /** A leader counts replicas only for entries of its own term (section 5.4.2 of the Raft paper). */
    static void updateCommitAndSnapshotIndex(Testbed testbed) throws IOException {
        try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
            RaftLog log = startWithEntries(node);
            for (long index = 0; index < ENTRIES / 2; index++) {
                boolean leads = index % 2 == 0;
                requireCommit(log, index, index + 2, true, index - 1);
                requireCommit(log, index, leads ? index + 1 : ENTRIES, leads, index);
                requireCommit(log, index, index + 1, leads, index);
                requireCommit(log, index - 1, index, leads, index);
            }
            long latest = 0;
            for (long snapshot : List.of(1L, ENTRIES - 2L, 2L)) {
                long commit = Math.max(snapshot, log.getLastCommittedIndex());
                latest = Math.max(latest, snapshot);
                log.updateSnapshotIndex(snapshot);
                requireEqual(log.getSnapshotIndex(), latest, "the snapshot index");
                requireEqual(log.getLastCommittedIndex(), commit, "the commit index after a snapshot");
            }
            requireCommit(log, ENTRIES, ENTRIES, false, ENTRIES - 1);
        }
    }

    private static void requireCommit(RaftLog log, long majority, long term, boolean leads, long expected)
            throws IOException {
        String call = "updateCommitIndex(" + majority + ", " + term + ", " + leads + ")";
        boolean changes = log.getLastCommittedIndex() != expected;
        requireEqual(log.updateCommitIndex(majority, term, leads), changes, "the result of " + call);
        requireEqual(log.getLastCommittedIndex(), expected, "the commit index after " + call);
    }

    static void recoverLastMetadataEntry(Testbed testbed) throws IOException {
        try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
            RaftLog log = startWithEntries(node.set("log.log-metadata.enabled", true));
            for (long commit : List.of(0L, 1L, 3L, 3L)) {
                long next = log.getNextIndex();
                long result = log.appendMetadata(ENTRIES, commit);
                requireEqual(
                        result,
                        log.getNextIndex() > next ? next : RaftLog.INVALID_LOG_INDEX,
                        "the result of appendMetadata");
            }
            long index = log.append(ENTRIES, node.division().getRaftConf());
            requireEqual(log.getLastEntryTermIndex(), TermIndex.valueOf(ENTRIES, index), "an appended configuration");
            settle();
            node.start();
            requireEqual(node.division().getRaftLog().getLastCommittedIndex(), 3L, "the recovered commit index");
        }
    }

    static void purgeAroundPreservedEntries(Testbed testbed) throws IOException {
        try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
            node.set("log.purge.gap", 1).set("log.purge.preservation.log.num", PRESERVED_ENTRIES);
            RaftLog log = startWithEntries(node);
            log.updateCommitIndex(ENTRIES - 1, ENTRIES, false);
            await(() -> node.stateMachine().applied.size() == ENTRIES, "committed entries were not applied");
            node.stateMachine().writeSnapshot(log.getLastEntryTermIndex());
            long limit = 0;
            for (long index : List.of(0L, 0L, 3L, 3L, 1L, ENTRIES - 1L, ENTRIES - 1L)) {
                limit = Math.max(limit, Math.min(index + 1, ENTRIES - PRESERVED_ENTRIES));
                long before = log.getStartIndex();
                // The second call finds the first still under way.
                long purged = log.purge(index)
                        .thenCombine(log.purge(index), (first, second) -> first)
                        .join();
                long start = log.getStartIndex();
                require(start <= limit, "a purge removed index " + limit + ", which it must keep");
                require(
                        start == before || purged == start - 1,
                        "a purge before index " + start + " returned " + purged);
                require(log.get(start - 1) == null && log.get(start) != null, "the log does not begin at " + start);
                node.segment("log_" + start + "-\\d+");
            }
            requireEqual(log.getSnapshotIndex(), ENTRIES - 1L, "the snapshot index after a purge");
            require(!isReadable(log, 0), "a purged entry was read with its data");
        }
    }

    /** A leader must not replicate an entry without its data. */
    static void readMissingStateMachineData(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("log.statemachine.data.caching.enabled", true).start();
            long index = expectSuccess(node.write(StandaloneServer.COMMAND)).getLogIndex();
            RaftLog log = node.division().getRaftLog();
            ScriptedStateMachine machine = node.stateMachine();
            for (CompletableFuture<ByteString> read : List.<CompletableFuture<ByteString>>of(
                    new CompletableFuture<>(),
                    CompletableFuture.completedFuture(ByteString.EMPTY),
                    CompletableFuture.failedFuture(new IOException("scripted failure")))) {
                require(isReadable(log, index), "available state machine data was not read");
                machine.nextReads.add(read);
                require(!isReadable(log, index), "an entry was returned without its state machine data");
                require(!Thread.interrupted(), "a failed read interrupted its caller");
            }
            await(() -> machine.events.contains(Event.LOG_FAILED), "notifyLogFailed is missing after a failed read");
        }
    }

    private static boolean isReadable(RaftLog log, long index) {
        try {
            RaftLog.EntryWithData found = log.getEntryWithData(index);
            return found != null && found.getEntry(TimeDuration.ONE_MILLISECOND) != null;
        } catch (RaftLogIOException | TimeoutException e) {
            return false;
        }
    }
}
