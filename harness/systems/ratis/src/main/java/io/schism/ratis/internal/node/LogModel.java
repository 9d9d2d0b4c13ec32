package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;

import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.JavaUtils;

/**
 * Calls the {@link RaftLog} of an idle follower at random, often while its worker is blocked, and compares the log and
 * its files with a list. Unlike {@link FollowerModel}, it queues several truncations and rolls at once. Single-use.
 */
final class LogModel {
    private static final int ROUNDS = 12;
    private static final int MAX_CALLS = 5;
    private static final int MAX_BATCH = 5;
    private static final int MAX_ENTRY_BYTES = 400;

    /** The largest exceeds a segment, and two of those exceed the write buffer. */
    private static final List<Integer> COMMAND_BYTES = List.of(1, 1, 20, 100, 300);

    private final StandaloneServer node;
    private final RaftLog log;
    private final SplittableRandom random;
    private final List<LogEntryProto> expected = new ArrayList<>();
    private final List<CompletableFuture<Long>> pending = new ArrayList<>();
    private long term = 1;

    private LogModel(StandaloneServer node, SplittableRandom random) {
        this.node = node;
        this.random = random;
        log = node.division().getRaftLog();
    }

    /** Even an unsafe flush hands its entries to the operating system, so that they survive a crash of the process. */
    static void queueTasksInEachFlushMode(Testbed testbed) throws IOException {
        SplittableRandom random = new SplittableRandom(testbed.seed(1));
        for (String mode : List.of("sync", "async", "unsafe")) {
            try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
                node.set("log.async-flush.enabled", mode.equals("async"))
                        .set("log.unsafe-flush.enabled", mode.equals("unsafe"))
                        .set("log.appender.buffer.byte-limit", MAX_ENTRY_BYTES)
                        .set("log.write.buffer.size", MAX_ENTRY_BYTES + 2 * Integer.BYTES)
                        .set("log.preallocated.size", mode.equals("sync") ? "16B" : "128B")
                        .set("log.segment.cache.num.max", Integer.MAX_VALUE)
                        .start();
                LogModel model = new LogModel(node, random);
                for (int round = 0; round < ROUNDS; round++) {
                    model.playRound();
                }
            }
        }
    }

    private void playRound() throws IOException {
        CompletableFuture<Void> flush = new CompletableFuture<>();
        node.stateMachine().dataFlushed = flush;
        try {
            for (int calls = random.nextInt(1, MAX_CALLS + 1); calls > 0; calls--) {
                switch (random.nextInt(6)) {
                    case 0 -> truncate();
                    case 1 -> replaceSuffix();
                    case 2 -> rejectData();
                    default -> append();
                }
                if (random.nextBoolean()) {
                    settle();
                }
                compareEntries();
            }
        } finally {
            flush.complete(null);
        }
        settle();
        await(() -> pending.stream().allMatch(JavaUtils::isCompletedNormally), "a task of the log did not succeed");
        requireEqual(log.getFlushIndex(), expected.size() - 1L, "the flush index");
        compareRanges();
        new ServerInvariants(node.division()).checkStoredLog();
        requireBoundedSegments();
    }

    /** Only one entry may overflow a segment, or the log could grow without anything to purge. */
    private void requireBoundedSegments() throws IOException {
        for (Path file : DirectoryTree.entries(node.directory().resolve("current"))) {
            String name = file.getFileName().toString();
            require(
                    !name.matches("log_\\d+-\\d+")
                            || Files.size(file) <= StandaloneServer.SEGMENT_BYTES + MAX_ENTRY_BYTES,
                    name + " exceeds its maximum size by more than one entry");
        }
    }

    /** Returns an index near the end of the log, which may be the next one. */
    private int recentIndex() {
        return Math.max(0, expected.size() - random.nextInt(MAX_BATCH + 1));
    }

    private void discardSuffix() {
        term++;
        expected.subList(recentIndex(), expected.size()).clear();
    }

    private void truncate() {
        discardSuffix();
        pending.add(log.truncate(expected.size()));
    }

    private void replaceSuffix() {
        discardSuffix();
        append();
    }

    /** The batch may begin with entries that the log has. */
    private void append() {
        int from = recentIndex();
        for (int count = random.nextInt(1, MAX_BATCH + 1); count > 0; count--) {
            int bytes = COMMAND_BYTES.get(random.nextInt(COMMAND_BYTES.size()));
            expected.add(ScriptedPeer.entry(term, expected.size(), bytes));
        }
        pending.addAll(log.append(List.copyOf(expected.subList(from, expected.size()))));
    }

    /** Leaves an empty open segment, because the log rolls for a new term before it calls the state machine. */
    private void rejectData() {
        node.stateMachine().rejectsData = true;
        try {
            var unused = log.appendEntry(FollowerModel.withData(ScriptedPeer.entry(++term, expected.size(), 1)));
        } catch (RuntimeException rejected) {
            // The comparison that follows shows whether the log has kept the entry.
        }
    }

    private void compareEntries() throws IOException {
        requireEqual(log.getNextIndex(), (long) expected.size(), "the next index");
        for (int index = -1; index <= expected.size() + 1; index++) {
            LogEntryProto entry = index >= 0 && index < expected.size() ? expected.get(index) : null;
            require(Objects.equals(log.get(index), entry), "the log has a wrong entry at index " + index);
            require(
                    Objects.equals(log.getTermIndex(index), TermIndex.valueOf(entry)),
                    "the log has a wrong term at index " + index);
        }
    }

    private void compareRanges() throws IOException {
        List<TermIndex> all = expected.stream().map(TermIndex::valueOf).toList();
        for (int from = 0; from <= all.size() + 1; from++) {
            for (int to : List.of(from, from + 1, from + MAX_BATCH, all.size() + 2)) {
                List<TermIndex> found = Stream.ofNullable(log.getEntries(from, to))
                        .flatMap(Stream::of)
                        .map(LogEntryHeader::getTermIndex)
                        .toList();
                require(
                        found.equals(all.subList(Math.min(from, all.size()), Math.min(to, all.size()))),
                        "the log has wrong headers from index " + from + " to " + to);
            }
        }
    }
}
