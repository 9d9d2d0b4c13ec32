package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.awaitResponse;
import static io.schism.ratis.internal.node.Expectations.expectError;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.succeeded;

import io.schism.ratis.internal.node.ScriptedStateMachine.Event;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;

/** The {@linkplain RunbookChecks operations} in which a {@link StandaloneServer} must contain a failure. */
final class ContainmentChecks {
    private static final int QUEUED_WRITES = 3;

    /** Exceeds the second after which a blocked append checks whether the log worker is alive. */
    private static final Duration LONG_FLUSH = Duration.ofSeconds(2);

    private ContainmentChecks() {}

    /** Skipping the entry would leave this replica with another state than its peers. */
    static void stopUpdaterAfterException(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start();
            node.stateMachine().broken = true;
            CompletableFuture<RaftClientReply> write = node.write("fatal");
            await(
                    () -> node.division().getInfo().getLifeCycleState() == LifeCycle.State.CLOSED,
                    "a server did not close after applyTransaction had thrown");
            require(node.stateMachine().events.contains(Event.CLOSED), "a failed state machine was not closed");
            require(!succeeded(write), "a write succeeded although applyTransaction threw");
            node.start();
            requireEqual(node.stateMachine().applied.size(), 1, "the number of commands after a restart");
        }
    }

    static void failSnapshot(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("log.purge.gap", 1)
                    .set("log.purge.upto.snapshot.index", true)
                    .start();
            node.fill();
            node.stateMachine().broken = true;
            CompletableFuture<RaftClientReply> snapshot = node.client().snapshot(1);
            await(() -> node.stateMachine().events.contains(Event.SNAPSHOT_TAKEN), "takeSnapshot was not called");
            require(!succeeded(snapshot), "a snapshot request succeeded although takeSnapshot threw");
            requireEqual(node.division().getRaftLog().getStartIndex(), 0L, "the first index after a failed snapshot");
            node.stateMachine().broken = false;
            expectSuccess(node.write("next"));
        }
    }

    /** A later entry that succeeded would acknowledge the failed one too. */
    static void failLogWorker(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().set("log.append-entries.compose.enabled", false).start();
            ScriptedStateMachine machine = group.node().stateMachine();
            group.append(1).join();
            machine.dataFlushed = CompletableFuture.failedFuture(new IOException("the disk has failed"));
            CompletableFuture<Boolean> failed = group.append(1);
            await(() -> !failed.getNow(true), "an append did not fail with its flush");
            await(() -> machine.events.contains(Event.LOG_FAILED), "notifyLogFailed is missing after a failed flush");
            machine.dataFlushed = CompletableFuture.allOf();
            CompletableFuture<Boolean> later = group.append(1);
            settle();
            require(!later.getNow(false), "a follower acknowledged an entry after its log had failed");
        }
    }

    /** A log that lists the rejected entry would replicate or commit what it has never stored. */
    static void rejectStateMachineData(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start();
            expectSuccess(node.write("stored"));
            RaftLog log = node.division().getRaftLog();
            node.stateMachine().rejectsData = true;
            CompletableFuture<RaftClientReply> write = node.write("rejected");
            settle();
            require(!succeeded(write), "a write succeeded although DataApi.write threw");
            requireEqual(log.getNextIndex(), log.getFlushIndex() + 1, "the next index after DataApi.write threw");
        }
    }

    /** A full queue must delay entries, and neither drop them nor end the server. */
    static void fillTaskQueue(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("log.queue.element-limit", 1).start();
            node.stateMachine().dataFlushed =
                    new CompletableFuture<Void>().completeOnTimeout(null, LONG_FLUSH.toMillis(), TimeUnit.MILLISECONDS);
            List<CompletableFuture<RaftClientReply>> writes = new ArrayList<>();
            for (int i = 0; i < QUEUED_WRITES; i++) {
                writes.add(node.write("queued"));
                settle();
            }
            for (CompletableFuture<RaftClientReply> write : writes) {
                expectSuccess(write);
            }
        }
    }

    static void stepDownForLaterTerm(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.elect();
            long term = group.info().getCurrentTerm();
            group.holdResponses();
            CompletableFuture<RaftClientReply> write = group.node().write("pending");
            CompletableFuture<RaftClientReply> change = group.node().client().prefer(StandaloneServer.SELF.getId(), 2);
            settle();
            group.second().inLaterTerm = true;
            group.second().release();
            expectError(NotLeaderException.class, () -> write);
            expectError(NotLeaderException.class, () -> change);
            group.node().start();
            requireEqual(
                    group.info().getCurrentTerm(),
                    term + ScriptedFollower.TERMS_AHEAD,
                    "the stored term of a deposed leader");
        }
    }

    /** Only an error sends the clients of a closed leader to another server. */
    static void failPendingRequestsAtClose(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node().set("read.option", "LINEARIZABLE");
            group.elect();
            group.holdResponses();
            long next = node.division().getRaftLog().getNextIndex();
            List<CompletableFuture<RaftClientReply>> requests = List.of(
                    node.write("pending"),
                    node.client().submit(RaftClientRequest.readRequestType()),
                    node.client().submit(RaftClientRequest.watchRequestType(next, ReplicationLevel.ALL)),
                    node.client().prefer(StandaloneServer.SELF.getId(), 2));
            settle();
            node.close();
            for (CompletableFuture<RaftClientReply> request : requests) {
                awaitResponse(request, "a request that was pending at a shutdown");
                expectError(IOException.class, () -> request);
            }
        }
    }

    /** Takes a server through every role. A thread may notice its end only after an election timeout. */
    static void shutDownThreads(Testbed testbed) throws IOException {
        Set<Thread> earlier = Thread.getAllStackTraces().keySet();
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().set("rpc.timeout.min", "1s").set("rpc.timeout.max", "1100ms");
            // This type has a thread of its own.
            group.node().set("read.read-index.type", "REPLIED_INDEX");
            group.elect();
            group.first().caller.nominate(group.node());
            group.holdResponses();
            group.first().caller.nominate(group.node());
            group.node().close();
            group.releaseResponses();
            group.elect();
            group.node().start();
        }
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            // Ratis names its threads after their server.
            if (!earlier.contains(thread)
                    && thread.getName().startsWith(StandaloneServer.SELF.getId().toString())) {
                await(() -> !thread.isAlive(), "the thread " + thread.getName() + " outlived its server");
            }
        }
    }

    static void waitForFailedReply(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().start();
            requireBlockingError(group.node(), NotLeaderException.class);
            group.elect();
            group.node().stateMachine().applyResult =
                    CompletableFuture.failedFuture(new IOException("invalid command"));
            requireBlockingError(group.node(), StateMachineException.class);
        }
    }

    private static void requireBlockingError(StandaloneServer node, Class<? extends IOException> error)
            throws IOException {
        for (ReplicationLevel level : List.of(ReplicationLevel.MAJORITY, ReplicationLevel.ALL)) {
            RaftClientRequest.Type write = RaftClientRequest.writeRequestType(level);
            expectError(error, () -> node.client().submitBlocking(write, Message.valueOf("invalid")));
        }
    }
}
