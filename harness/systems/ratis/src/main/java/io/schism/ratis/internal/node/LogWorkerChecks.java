package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.sleep;

import io.schism.ratis.internal.node.ScriptedStateMachine.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientInvocationId;
import org.apache.ratis.server.DataStreamMap;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.JavaUtils;

/** The {@linkplain RunbookChecks operations} in which a task of the log worker is slow or fails. */
final class LogWorkerChecks {
    private static final long SLOW_WRITE_MS = 500;

    private LogWorkerChecks() {}

    /** Appends an entry whose state machine data is stored once {@code written} completes. */
    static CompletableFuture<Long> append(
            RaftServer.Division division, long term, int bytes, CompletableFuture<Void> written) {
        RaftLog log = division.getRaftLog();
        ((ScriptedStateMachine) division.getStateMachine()).dataWritten = written;
        return log.appendEntry(FollowerModel.withData(ScriptedPeer.entry(term, log.getNextIndex(), bytes)));
    }

    private static CompletableFuture<Long> append(StandaloneServer node, long term, CompletableFuture<Void> written) {
        return append(node.division(), term, 1, written);
    }

    private static CompletableFuture<Long> append(StandaloneServer node, long term) {
        return append(node, term, CompletableFuture.allOf());
    }

    private static CompletableFuture<Void> slowWrite() {
        return new CompletableFuture<Void>().completeOnTimeout(null, SLOW_WRITE_MS, TimeUnit.MILLISECONDS);
    }

    /** Under constant load the queue is never empty, and only this limit makes entries durable. */
    static void flushAtForceSyncNum(Testbed testbed) throws IOException {
        try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
            node.set("log.force.sync.num", 2).start();
            CompletableFuture<Void> first = new CompletableFuture<>();
            CompletableFuture<Void> last = new CompletableFuture<>();
            var appends = List.of(append(node, 1, first), append(node, 1), append(node, 1, last));
            first.complete(null);
            try {
                await(appends.get(1)::isDone, "a full batch was not flushed while another entry was queued");
                requireEqual(node.division().getRaftLog().getFlushIndex(), 1L, "the flush index after a batch");
            } finally {
                last.complete(null);
            }
        }
    }

    /** The worker postpones the flush of the first entry, because another one follows. */
    static void completeWriteAfterFlush(Testbed testbed) throws IOException {
        try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
            node.start();
            append(node, 1).join();
            CompletableFuture<Void> first = new CompletableFuture<>();
            CompletableFuture<Void> second = new CompletableFuture<>();
            var appends = List.of(append(node, 1, first), append(node, 1, second));
            first.complete(null);
            settle();
            boolean early =
                    appends.get(0).isDone() && node.division().getRaftLog().getFlushIndex() < 1;
            second.complete(null);
            require(!early, "an append ended before its entry was flushed");
            requireEqual(
                    appends.stream().map(CompletableFuture::join).toList(), List.of(1L, 2L), "the result of a batch");
        }
    }

    /** Without {@code statemachine.data.sync}, the worker goes on, but the append must still wait for its data. */
    static void combineWriteWithData(Testbed testbed) throws IOException {
        try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
            node.set("log.statemachine.data.sync", false).start();
            CompletableFuture<Void> written = new CompletableFuture<>();
            CompletableFuture<Long> append = append(node, 1, written);
            settle();
            written.completeExceptionally(new IOException("scripted failure"));
            await(append::isCompletedExceptionally, "an append did not fail with DataApi.write");
        }
    }

    /** Without {@code statemachine.data.sync}, an asynchronous flush can outlast its segment. */
    static void rollAndTruncateDuringFlush(Testbed testbed) throws IOException {
        try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
            node.set("log.async-flush.enabled", true).set("log.statemachine.data.sync", false);
            node.start();
            node.stateMachine().dataFlushed = new CompletableFuture<>();
            RaftLog log = node.division().getRaftLog();
            var tasks = List.of(append(node, 1), append(node, 2), append(node, 2), log.truncate(2), append(node, 3));
            settle();
            node.stateMachine().dataFlushed.complete(null);
            await(
                    () -> JavaUtils.isCompletedNormally(tasks.get(tasks.size() - 1)),
                    "an append did not succeed in a segment that began during a flush");
            new ServerInvariants(node.division()).checkStoredLog();
        }
    }

    /** Only this limit bounds the memory of large entries behind a slow disk. */
    static void limitQueuedBytes(Testbed testbed) throws IOException {
        try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
            node.set("log.queue.byte-limit", "2KB").start();
            CompletableFuture<Void> written = slowWrite();
            CompletableFuture<Long> last = append(node, 1, written);
            for (int index = 1; index <= 4; index++) {
                last = node.division().getRaftLog().appendEntry(ScriptedPeer.entry(1, index, 1024));
            }
            require(written.isDone(), "the queue of the log took twice its byte limit");
            requireEqual(last.join(), 4L, "the index of an entry that waited for the queue");
        }
    }

    /** Truncates from the start and the middle of a closed segment, and of the open one. */
    static void failTruncateLog(Testbed testbed) throws IOException {
        List<Integer> terms = List.of(1, 1, 2, 2, 3, 3);
        for (int index = 2; index < terms.size(); index++) {
            try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
                node.start();
                terms.forEach(term -> append(node, term).join());
                node.stateMachine().dataTruncated = CompletableFuture.failedFuture(new IOException("scripted failure"));
                CompletableFuture<Long> truncation =
                        node.division().getRaftLog().truncate(index);
                await(truncation::isCompletedExceptionally, "a truncation did not fail with DataApi.truncate");
            }
        }
    }

    /** The failure of a write no longer matters once a snapshot has replaced its entry. */
    static void ignoreObsoleteFailure(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            node.start();
            CompletableFuture<Void> buffered = new CompletableFuture<>();
            CompletableFuture<Void> obsolete = new CompletableFuture<>();
            var unused = List.of(append(node, 1, buffered), append(node, 1, obsolete), append(node, 1));
            buffered.complete(null);
            settle();
            TermIndex snapshot = TermIndex.valueOf(1, 5);
            try {
                group.first().caller.sendChunk(node.server(), 1, ProtocolChecks.chunk(snapshot, 0, "a"));
                group.first().caller.sendChunk(node.server(), 1, ProtocolChecks.chunk(snapshot, 1, "b"));
                settle();
            } finally {
                obsolete.completeExceptionally(new IOException("scripted failure"));
            }
            CompletableFuture<Long> next = append(node, 1);
            await(() -> JavaUtils.isCompletedNormally(next), "the entry after a snapshot was not appended");
            new ServerInvariants(node.division()).checkStoredLog();
        }
    }

    /** The next server may use the directory as soon as this one has closed. */
    static void closeDuringWrite(Testbed testbed) throws IOException {
        try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
            node.start();
            append(node, 1).join();
            var unused = append(node, 1, slowWrite());
            settle();
            node.close();
            Path segment = node.segment("log_inprogress_0");
            byte[] closed = Files.readAllBytes(segment);
            node.stateMachine().events.clear();
            sleep(Duration.ofMillis(2 * SLOW_WRITE_MS));
            require(Arrays.equals(Files.readAllBytes(segment), closed), "a segment changed after its server closed");
            // A worker that outlives its file fails instead of changing it.
            require(
                    !node.stateMachine().events.contains(Event.LOG_FAILED),
                    "a server closed while its log worker was writing");
        }
    }

    /** A state machine that gets no stream must assume that the data is lost. */
    static void linkReceivedStream(Testbed testbed) throws IOException {
        try (StandaloneServer node = ScriptedGroup.in(testbed).node()) {
            node.start();
            LogEntryProto.Builder entry = ScriptedPeer.entry(1, 0, 1).toBuilder();
            entry.getStateMachineLogEntryBuilder().setType(StateMachineLogEntryProto.Type.DATASTREAM);
            ClientInvocationId call = ClientInvocationId.valueOf(entry.getStateMachineLogEntry());
            DataStreamMap streams = node.division().getDataStreamMap();
            var stream = streams.computeIfAbsent(call, id -> CompletableFuture.completedFuture(new ReceivedStream()));
            node.division().getRaftLog().appendEntry(entry.build()).join();
            require(stream.join().equals(node.stateMachine().lastLinked), "DataApi.link did not get its stream");
            require(streams.remove(call) == null, "a server retains a stream that it has linked");
        }
    }

    private static final class ReceivedStream implements StateMachine.DataStream {
        @Override
        public StateMachine.DataChannel getDataChannel() {
            throw new UnsupportedOperationException("the stream has ended");
        }

        @Override
        public CompletableFuture<?> cleanUp() {
            return CompletableFuture.allOf();
        }
    }
}
