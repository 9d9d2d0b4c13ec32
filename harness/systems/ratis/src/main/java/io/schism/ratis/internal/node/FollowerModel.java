package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.requireVote;
import static io.schism.ratis.internal.node.Expectations.settle;

import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * Sends a follower random appends and snapshots, restarts it with random settings, and compares its log with what the
 * rules of the Raft paper (Figures 2 and 13) prescribe. Single-use.
 */
final class FollowerModel {
    /** A stop can take a second, which counts against the deadline of the operation. */
    private static final int RESTARTS = 4;

    private static final int ACTIONS = 90;
    private static final int MAX_BATCH = 6;
    private static final int MAX_COMMAND_BYTES = 120;
    private static final String OPEN_SEGMENT = "log_inprogress_";

    /** Each start draws one value of each property. None of them may affect the entries after the snapshot. */
    private static final Map<String, List<String>> PROPERTIES = new TreeMap<>(Map.of(
            "log.force.sync.num", List.of("1", "3", "128"),
            "log.purge.gap", List.of("1", "1", "1", "8"),
            "log.purge.preservation.log.num", List.of("0", "0", "0", "3"),
            "log.purge.upto.snapshot.index", List.of("true", "true", "false"),
            "log.segment.cache.num.max", List.of("1", "2"),
            "log.segment.size.max", List.of("256B", "256B", "1KB", "8KB"),
            "log.statemachine.data.caching.enabled", List.of("true", "false"),
            "log.statemachine.data.sync", List.of("true", "false")));

    private final StandaloneServer node;
    private final ScriptedPeer leader;
    private final int depth;
    private final SplittableRandom random;
    private final List<LogEntryProto> log = new ArrayList<>();
    private long term = 2;

    /** The number of committed entries. */
    private int committed;

    /** The number of entries that the latest snapshot covers. */
    private int compacted;

    /** The number of entries that the state machine has loaded from a snapshot. */
    private int restored;

    /** The number of entries that the latest snapshot from a leader covers. */
    private int installed;

    private boolean sendsChunks;
    private long lastCallId;

    /** Creates a model that has up to {@code depth} appends under way. */
    FollowerModel(StandaloneServer node, ScriptedPeer leader, int depth, long seed) {
        this.depth = depth;
        this.node = node;
        this.leader = leader;
        random = new SplittableRandom(seed);
    }

    private interface Action {
        void run() throws IOException;
    }

    void run() throws IOException {
        run(ACTIONS, List.of(), List.of(this::restart));
    }

    /** Also has the follower take snapshots, and install them from chunks or after notifications. */
    void runWithSnapshots(boolean inChunks) throws IOException {
        sendsChunks = inChunks;
        node.set("log.appender.install.snapshot.enabled", inChunks);
        run(
                ACTIONS / 2,
                List.of(this::installSnapshot, this::takeSnapshot, this::installSnapshot, this::takeSnapshot),
                List.of(this::restart, this::restartFromDownload));
    }

    /** Mixes further actions with the appends. Restarts follow at random points, and at the end. */
    private void run(int count, List<Action> further, List<Action> restarts) throws IOException {
        List<Action> actions = new ArrayList<>(further);
        actions.addAll(List.of(
                this::replaceSuffix, this::sendInvalid, this::commit, this::pipeline, this::extend, this::extend));
        start();
        compareLog(0, 0);
        pipeline();
        int restartsLeft = RESTARTS - 1;
        for (int left = count; left > 0; left--) {
            draw(actions).run();
            int from = Math.max(compacted, random.nextInt(log.size()));
            compareLog(from, Math.min(log.size(), from + MAX_BATCH));
            if (random.nextInt(left) < restartsLeft) {
                restartsLeft--;
                draw(restarts).run();
            }
        }
        restart();
    }

    private <T> T draw(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void start() throws IOException {
        PROPERTIES.forEach((key, values) -> node.set(key, draw(values)));
        node.start();
        restored = compacted;
    }

    /** Stops the follower, maybe as if it had crashed while rolling its open segment. Returns whether that is open. */
    private boolean stop() throws IOException {
        settle();
        long next = node.division().getRaftLog().getNextIndex();
        Path directory = node.directory().resolve("current");
        node.close();
        for (Path file : DirectoryTree.entries(directory)) {
            String name = file.getFileName().toString();
            if (name.startsWith(OPEN_SEGMENT)) {
                if (random.nextBoolean()) {
                    return true;
                }
                Files.move(file, directory.resolve("log_" + name.substring(OPEN_SEGMENT.length()) + "-" + (next - 1)));
                if (random.nextBoolean()) {
                    Files.createFile(directory.resolve(OPEN_SEGMENT + next));
                }
            }
        }
        return false;
    }

    private void restart() throws IOException {
        stop();
        start();
        compareRecovery();
    }

    private void compareRecovery() throws IOException {
        requireEqual(node.division().getInfo().getCurrentTerm(), term, "the term after a restart");
        long first = node.division().getRaftLog().getStartIndex();
        compareLog(first < 0 ? compacted : (int) Math.min(first, compacted), log.size());
        TermIndex last = TermIndex.valueOf(log.get(log.size() - 1));
        requireVote(true, leader.requestPreVote(node.server(), term, last), "an equal log after a restart");
        if (log.size() > 1) {
            TermIndex shorter = TermIndex.valueOf(log.get(log.size() - 2));
            requireVote(false, leader.requestPreVote(node.server(), term, shorter), "a shorter log after a restart");
        }
    }

    private void takeSnapshot() throws IOException {
        commit();
        // To Ratis, the first entry is no progress.
        if (committed > 1) {
            expectSuccess(node.client().snapshot(1));
            compacted = committed;
            settle();
        }
    }

    /** Adds entries that the follower gets only in a snapshot, and returns the last one. */
    private TermIndex advanceLeader() {
        for (int missed = random.nextInt(committed == log.size() ? 1 : 0, 3); missed > 0; missed--) {
            log.add(nextEntry());
        }
        return TermIndex.valueOf(log.get(log.size() - 1));
    }

    /** The snapshot covers the whole log, because Ratis 3.3.0 has known bugs with entries that follow it. */
    private void installSnapshot() throws IOException {
        settle();
        if (random.nextBoolean()) {
            term++;
            for (int index = random.nextInt(committed, log.size() + 1); index < log.size(); index++) {
                log.set(index, ScriptedPeer.entry(term, index, 1));
            }
        }
        TermIndex last = advanceLeader();
        if (sendsChunks) {
            sendChunks(last);
        } else {
            notifyOfSnapshot(last);
        }
        ScriptedStateMachine machine = node.stateMachine();
        await(() -> last.equals(machine.getLastAppliedTermIndex()), "an installed snapshot was not loaded");
        settle();
        machine.applied.clear();
        coverLog();
    }

    private void coverLog() {
        committed = log.size();
        compacted = committed;
        restored = committed;
        installed = committed;
    }

    /** Restarts the follower with a snapshot beyond its log, as after a download by its state machine. */
    private void restartFromDownload() throws IOException {
        node.stateMachine().writeSnapshot(advanceLeader());
        boolean open = stop();
        coverLog();
        start();
        if (!open || node.division().getRaftLog().getNextIndex() == log.size()) {
            compareRecovery();
        } else {
            installSnapshot();
        }
    }

    /** May begin with a transfer that is abandoned, and whose first chunk may arrive again. */
    private void sendChunks(TermIndex last) throws IOException {
        long abandoned = ++lastCallId;
        SnapshotChunkProto.Builder stale = ProtocolChecks.chunk(last, 0, "x");
        if (random.nextBoolean()) {
            requireChunk(abandoned, stale);
        }
        requireChunk(++lastCallId, ProtocolChecks.chunk(last, 0, "a"));
        if (random.nextBoolean()) {
            try {
                var unused = leader.sendChunk(node.server(), term, abandoned, stale.setRequestId("abandoned"));
            } catch (IOException rejected) {
                // The follower may reject a late chunk of the abandoned transfer.
            }
        }
        requireChunk(++lastCallId, ProtocolChecks.chunk(last, 1, "b"));
    }

    private void requireChunk(long callId, SnapshotChunkProto.Builder chunk) throws IOException {
        requireEqual(
                leader.sendChunk(node.server(), term, callId, chunk),
                InstallSnapshotResult.SUCCESS,
                "the result of a chunk");
    }

    private void notifyOfSnapshot(TermIndex last) throws IOException {
        ScriptedStateMachine machine = node.stateMachine();
        machine.fetched = new CompletableFuture<>();
        requireNotification(InstallSnapshotResult.IN_PROGRESS);
        machine.fetched.complete(machine.writeSnapshot(last));
        requireNotification(InstallSnapshotResult.SNAPSHOT_INSTALLED);
        requireNotification(InstallSnapshotResult.ALREADY_INSTALLED);
    }

    private void requireNotification(InstallSnapshotResult expected) throws IOException {
        requireEqual(
                leader.notifyOfSnapshot(node.server(), term, TermIndex.valueOf(term, log.size())),
                expected,
                "the result of a notification");
        settle();
    }

    /** An append that is under way, and the index that it must acknowledge. */
    private record Append(CompletableFuture<AppendEntriesReplyProto> reply, long lastIndex) {}

    private LogEntryProto nextEntry() {
        LogEntryProto entry = ScriptedPeer.entry(term, log.size(), random.nextInt(1, MAX_COMMAND_BYTES));
        return random.nextInt(3) == 0 ? withData(entry) : entry;
    }

    static LogEntryProto withData(LogEntryProto entry) {
        LogEntryProto.Builder builder = entry.toBuilder();
        builder.getStateMachineLogEntryBuilder()
                .getStateMachineEntryBuilder()
                .setStateMachineData(ScriptedStateMachine.DATA);
        return builder.build();
    }

    private void extend() throws IOException {
        requireMatch(append(random.nextInt(committed, log.size() + 1)));
    }

    /** Sends a batch, which may repeat entries that the follower has, and even end before its log does. */
    private Append append(int from) throws IOException {
        int to = from + random.nextInt(1, MAX_BATCH + 1);
        while (log.size() < to) {
            log.add(nextEntry());
        }
        // A leader whose log starts right after the follower's snapshot may not know the previous entry.
        TermIndex previous = from == installed && random.nextBoolean() ? null : before(from);
        return new Append(leader.append(node.server(), term, previous, log.subList(from, to), committed - 1L), to - 1L);
    }

    private static void requireMatch(Append append) throws IOException {
        AppendEntriesReplyProto reply = append.reply().join();
        requireEqual(reply.getResult(), AppendResult.SUCCESS, "the result of a matching append");
        requireEqual(reply.getMatchIndex(), append.lastIndex(), "the match index");
        // The blocking appender derives its match index from this field.
        requireEqual(reply.getNextIndex(), append.lastIndex() + 1, "the next index in an acknowledgement");
    }

    private void pipeline() throws IOException {
        List<Append> appends = new ArrayList<>();
        while (appends.size() < depth) {
            appends.add(append(log.size()));
        }
        for (Append append : appends) {
            requireMatch(append);
        }
    }

    private void replaceSuffix() throws IOException {
        term++;
        log.subList(random.nextInt(committed, log.size() + 1), log.size()).clear();
        requireMatch(append(log.size()));
    }

    private void sendInvalid() throws IOException {
        AppendEntriesReplyProto stale = heartbeat(term - 1, null, 0);
        requireEqual(stale.getResult(), AppendResult.NOT_LEADER, "the result for a former leader");
        requireEqual(stale.getTerm(), term, "the term that a former leader learns");
        term++;
        int unknown = random.nextInt(committed, log.size() + MAX_BATCH);
        AppendEntriesReplyProto reply = heartbeat(term, TermIndex.valueOf(term, unknown), committed);
        requireEqual(reply.getResult(), AppendResult.INCONSISTENCY, "the result after an unknown entry");
        require(
                reply.getNextIndex() <= unknown,
                "a rejection of index " + unknown + " asked for " + reply.getNextIndex());
        term++;
        requireMatch(append(log.size()));
    }

    /** Whatever the leader has committed, a follower may commit only what it knows to match. */
    private void commit() throws IOException {
        committed = random.nextInt(Math.max(1, committed), log.size() + 1);
        requireEqual(
                heartbeat(term, before(committed), log.size()).getResult(),
                AppendResult.SUCCESS,
                "the result of a heartbeat");
        requireEqual(node.division().getRaftLog().getLastCommittedIndex(), committed - 1L, "the commit index");
        List<TermIndex> expected = log.subList(restored, committed).stream()
                .map(TermIndex::valueOf)
                .toList();
        await(() -> node.stateMachine().applied.equals(expected), "the applied entries differ from the committed ones");
    }

    private AppendEntriesReplyProto heartbeat(long leaderTerm, @Nullable TermIndex previous, int committedAtLeader)
            throws IOException {
        return leader.append(node.server(), leaderTerm, previous, List.of(), committedAtLeader - 1L)
                .join();
    }

    private void compareLog(int from, int to) throws IOException {
        RaftLog actual = node.division().getRaftLog();
        if (compacted < log.size() || log.isEmpty()) {
            requireEqual(actual.getLastEntryTermIndex(), before(log.size()), "the last entry");
        }
        requireEqual(actual.getNextIndex(), (long) log.size(), "the next index");
        requireEqual(actual.getFlushIndex(), log.size() - 1L, "the flush index");
        require(
                actual.get(log.size()) == null && actual.getTermIndex(log.size()) == null,
                "the log has an entry after its end");
        for (int index = from; index < to; index++) {
            require(actual.get(index) != null, "the log lacks the entry at index " + index);
            require(log.get(index).equals(read(actual, index)), "the log has a wrong entry at index " + index);
        }
        if (from < to) {
            requireEqual(
                    Stream.of(actual.getEntries(from, to))
                            .map(LogEntryHeader::getTermIndex)
                            .toList(),
                    log.subList(from, to).stream().map(TermIndex::valueOf).toList(),
                    "a range of the log");
        }
    }

    private static LogEntryProto read(RaftLog actual, int index) throws IOException {
        try {
            return actual.getEntryWithData(index).getEntry(TimeDuration.ONE_SECOND);
        } catch (TimeoutException e) {
            throw new IOException("reading the entry at index " + index + " timed out", e);
        }
    }

    private @Nullable TermIndex before(int index) {
        return index == 0 ? null : TermIndex.valueOf(log.get(index - 1));
    }
}
