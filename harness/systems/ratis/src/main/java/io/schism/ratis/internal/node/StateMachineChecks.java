package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectError;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.succeeded;

import io.schism.ratis.internal.node.ScriptedStateMachine.Event;
import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.ReadException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;

/**
 * The {@linkplain RunbookChecks operations} in which the state machine of a {@link StandaloneServer} is slow or fails.
 *
 */
final class StateMachineChecks {
    private static final int PENDING_LIMIT = 3;
    private static final int SIZED_WRITES = 46;
    private static final int SNAPSHOT_THRESHOLD = 5;
    private static final int SNAPSHOTS = 4;
    private static final int RETAINED_SNAPSHOTS = 2;

    /** Exceeds the buffer of a standalone server's log appender. */
    private static final int OVERSIZED_BYTES = 3_000;

    private static final long SLOW_APPLY_MS = 500;

    private StateMachineChecks() {}

    /** An entry is durable only with its state machine data. */
    static void awaitDataWriteAndFlush(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start();
            node.stateMachine().dataWritten = new CompletableFuture<>();
            requireWriteAfter(node, node.stateMachine().dataWritten, "DataApi.write");
            requireWriteAfterFlush(node);
            node.set("log.statemachine.data.sync", false).start();
            requireWriteAfterFlush(node);
            node.set("log.async-flush.enabled", true).start();
            requireWriteAfterFlush(node);
        }
    }

    private static void requireWriteAfterFlush(StandaloneServer node) throws IOException {
        node.stateMachine().dataFlushed = new CompletableFuture<>();
        requireWriteAfter(node, node.stateMachine().dataFlushed, "DataApi.flush");
    }

    private static void requireWriteAfter(StandaloneServer node, CompletableFuture<Void> pending, String call)
            throws IOException {
        CompletableFuture<RaftClientReply> write = node.write("held");
        settle();
        boolean early = write.isDone();
        pending.complete(null);
        require(!early, "a write ended before " + call + " had completed");
        expectSuccess(write);
    }

    /** By default, a data sync is retried without end. With a limit, the log fails. */
    static void exceedDataSyncTimeout(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("log.statemachine.data.sync.timeout", "1ms").start();
            requireWriteAfterFlush(node);
            node.set("log.statemachine.data.sync.timeout.retry", 0).start();
            expectSuccess(node.write("prompt"));
            node.stateMachine().dataWritten = new CompletableFuture<>();
            CompletableFuture<RaftClientReply> write = node.write("lost");
            await(
                    () -> node.stateMachine().events.contains(Event.LOG_FAILED),
                    "notifyLogFailed is missing after the last retry");
            require(!succeeded(write), "a write succeeded without its data");
            CompletableFuture<RaftClientReply> later = node.write("later");
            await(() -> later.isDone() && !succeeded(later), "a leader whose log has failed did not reject a write");
        }
    }

    /** The second round fails unless the first has returned its permits. */
    static void exceedPendingLimits(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("write.element-limit", PENDING_LIMIT)
                    .set("write.byte-limit", "1MB")
                    .start();
            for (int round = 0; round < 2; round++) {
                CompletableFuture<Message> result = new CompletableFuture<>();
                node.stateMachine().applyResult = result;
                List<CompletableFuture<RaftClientReply>> writes = new ArrayList<>();
                for (int i = 0; i < PENDING_LIMIT; i++) {
                    writes.add(node.write("pending"));
                }
                CompletableFuture<RaftClientReply> surplus = node.write("surplus");
                settle();
                result.complete(Message.EMPTY);
                expectError(ResourceUnavailableException.class, () -> surplus);
                for (CompletableFuture<RaftClientReply> write : writes) {
                    expectSuccess(write);
                }
            }
            expectError(
                    ResourceUnavailableException.class,
                    () -> node.write("x".repeat(2 * SizeInBytes.ONE_MB.getSizeInt())));
            expectError(StateMachineException.class, () -> node.write("x".repeat(OVERSIZED_BYTES)));
        }
    }

    /** Writes of random sizes end in a random order. The byte limit must not drift, but may be off by its unit. */
    static void roundUpPendingBytes(Testbed testbed) throws IOException {
        SplittableRandom random = new SplittableRandom(testbed.seed(1));
        int unit = SizeInBytes.ONE_MB.getSizeInt();
        int limit = PENDING_LIMIT * unit;
        ByteString bytes = ByteString.copyFrom(new byte[limit]);
        record Pending(int size, CompletableFuture<Message> result) {}
        List<Pending> pending = new ArrayList<>();
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("write.byte-limit", limit)
                    .set("log.segment.size.max", "8KB")
                    .start();
            node.stateMachine().omitsCommands = true;
            try {
                for (int i = 0; i < SIZED_WRITES; i++) {
                    boolean takesAll = i % (SIZED_WRITES / 3) == 0;
                    while (!pending.isEmpty() && (takesAll || random.nextInt(4) == 0)) {
                        pending.remove(random.nextInt(pending.size())).result().complete(Message.EMPTY);
                        settle();
                    }
                    int size = takesAll ? limit : random.nextInt(1, 3 * unit / 2);
                    int total = size + pending.stream().mapToInt(Pending::size).sum();
                    node.stateMachine().applyResult = new CompletableFuture<>();
                    Message command = Message.valueOf(bytes.substring(0, size), () -> "sized");
                    var write =
                            node.client().submit(node.client().request(RaftClientRequest.writeRequestType(), command));
                    settle();
                    String subject = "a write that makes " + total + " of " + limit + " bytes pending";
                    if (write.isDone()) {
                        require(!takesAll && total > limit - unit, subject + " was rejected");
                        expectError(ResourceUnavailableException.class, () -> write);
                    } else {
                        pending.add(new Pending(size, node.stateMachine().applyResult));
                        require(total <= limit + unit, subject + " was accepted");
                    }
                }
            } finally {
                pending.forEach(write -> write.result().complete(Message.EMPTY));
            }
        }
    }

    /** A read that must see an uncommitted write of its client waits for it, and others do not. */
    static void exceedReadTimeout(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("read.option", "LINEARIZABLE").set("read.timeout", "200ms").start();
            DirectClient client = node.client();
            CompletableFuture<Void> flush = new CompletableFuture<>();
            node.stateMachine().dataFlushed = flush;
            CompletableFuture<RaftClientReply> write = node.write("uncommitted");
            settle();
            try {
                expectSuccess(client.submit(RaftClientRequest.readRequestType()));
                expectError(
                        ReadException.class,
                        () -> client.submit(RaftClientRequest.readAfterWriteConsistentRequestType()));
            } finally {
                flush.complete(null);
            }
            expectSuccess(write);
            expectSuccess(client.submit(RaftClientRequest.readAfterWriteConsistentRequestType()));

            // A command that completes after its successor must not set back the index that reads wait for.
            CompletableFuture<Message> overtaken = new CompletableFuture<>();
            for (var result : List.of(overtaken, CompletableFuture.completedFuture(Message.EMPTY))) {
                node.stateMachine().applyResult = result;
                var unused = node.write("concurrent");
                settle();
            }
            overtaken.complete(Message.EMPTY);
            expectSuccess(client.submit(RaftClientRequest.readRequestType()));
        }
    }

    /** A client retries after an exception, so an error of the state machine must arrive in a reply. */
    static void failQueryAndApply(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start();
            ScriptedStateMachine machine = node.stateMachine();
            machine.queryResult = CompletableFuture.failedFuture(new StateMachineException("invalid query"));
            machine.applyResult = CompletableFuture.failedFuture(new IOException("invalid command"));
            for (RaftClientRequest.Type type : List.of(
                    RaftClientRequest.readRequestType(),
                    RaftClientRequest.staleReadRequestType(0),
                    RaftClientRequest.writeRequestType())) {
                RaftClientReply reply = node.client()
                        .submit(node.client().request(type, Message.valueOf("invalid")))
                        .join();
                require(
                        !reply.isSuccess() && reply.getStateMachineException() != null,
                        "the reply to " + type + " lacks the error of the state machine");
            }
            machine.applyResult = CompletableFuture.completedFuture(Message.EMPTY);
            expectSuccess(node.write("valid"));
        }
    }

    static void triggerAndRetainSnapshots(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("snapshot.auto.trigger.enabled", true)
                    .set("snapshot.auto.trigger.threshold", SNAPSHOT_THRESHOLD)
                    .set("snapshot.retention.file.num", RETAINED_SNAPSHOTS)
                    .start();
            for (int i = 0; i < SNAPSHOTS * SNAPSHOT_THRESHOLD; i++) {
                expectSuccess(node.write("counted"));
                settle();
            }
            requireEqual(
                    Collections.frequency(node.stateMachine().events, Event.SNAPSHOT_TAKEN),
                    SNAPSHOTS,
                    "the number of automatic snapshots");
            requireEqual(
                    DirectoryTree.entries(node.directory().resolve("sm")).stream()
                            .filter(file -> file.getFileName().toString().startsWith("snapshot."))
                            .count(),
                    2L * RETAINED_SNAPSHOTS,
                    "the number of retained snapshots and digests");
        }
    }

    /** Neither a skipped snapshot nor an index that was never applied may cost the server its log. */
    static void takeSnapshotWithInvalidIndex(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("log.purge.gap", 1)
                    .set("log.purge.upto.snapshot.index", true)
                    .start();
            DirectClient client = node.client();
            ScriptedStateMachine machine = node.stateMachine();
            expectSuccess(node.write("covered"));
            expectSuccess(client.snapshot(1));
            machine.applyResult = new CompletableFuture<>();
            var write = node.write("slow");
            settle();
            machine.nextSnapshotIndexes.add(RaftLog.INVALID_LOG_INDEX);
            // The second request arrives while the thread that takes snapshots is still responding to the first.
            var repeated = client.snapshot(1)
                    .handle((reply, error) -> true)
                    .thenCompose(ended -> AdministrationChecks.inBackground(() -> client.snapshot(1)));
            settle();
            machine.applyResult.complete(Message.EMPTY);
            await(repeated::isDone, "a request after a skipped snapshot got no response");
            long index = expectSuccess(repeated).getLogIndex();
            require(index >= expectSuccess(write).getLogIndex(), "a snapshot after a skipped one lacks an entry");

            node.fill();
            machine.nextSnapshotIndexes.add(node.division().getRaftLog().getNextIndex());
            var unused = client.snapshot(1);
            await(machine.nextSnapshotIndexes::isEmpty, "takeSnapshot was not called");
            settle();
            require(
                    node.division().getRaftLog().getStartIndex() <= index + 1,
                    "a snapshot beyond the applied index purged the log");
        }
    }

    static void snapshotAfterApply(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start();
            CompletableFuture<Message> result = new CompletableFuture<>();
            node.stateMachine().applyResult = result;
            CompletableFuture<RaftClientReply> write = node.write("slow");
            settle();
            CompletableFuture<RaftClientReply> snapshot = node.client().snapshot(1);
            settle();
            boolean early = node.stateMachine().events.contains(Event.SNAPSHOT_TAKEN);
            result.complete(Message.EMPTY);
            require(!early, "takeSnapshot was called before applyTransaction had completed");
            long index = expectSuccess(snapshot).getLogIndex();
            require(index >= expectSuccess(write).getLogIndex(), "a snapshot lacks an applied entry");
            expectSuccess(node.write("next"));
            requireEqual(
                    expectSuccess(node.client().snapshot(100)).getLogIndex(),
                    index,
                    "the index of a snapshot within the creation gap");
        }
    }

    /** A server applies its committed entries before it stops. */
    static void stopAndJoinUpdater(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start();
            ScriptedStateMachine machine = node.stateMachine();
            machine.applyResult = new CompletableFuture<>();
            var unusedWrite = node.write("slow");
            settle();
            // The snapshot waits for the first command, and holds up the second.
            var unusedSnapshot = node.client().snapshot(1);
            settle();
            var unusedBacklog = node.write("committed");
            settle();
            var result = machine.applyResult.completeOnTimeout(Message.EMPTY, SLOW_APPLY_MS, TimeUnit.MILLISECONDS);
            node.close();
            require(result.isDone(), "a server closed before applyTransaction had completed");
            requireEqual(machine.applied.size(), 2, "the number of applied commands after a shutdown");
        }
    }
}
