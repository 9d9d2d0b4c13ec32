package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.awaitResponse;
import static io.schism.ratis.internal.node.Expectations.expectError;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.succeeded;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** The {@linkplain RunbookChecks operations} on the transactions that a {@link StandaloneServer} starts. */
final class TransactionChecks {
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(1);

    /** What happens while {@code startTransaction} runs. */
    private enum Race {
        STEP_DOWN,
        TRANSFER,
        REELECTION,
        UNREADY_REELECTION,
        FULL_QUEUE,
        SHUTDOWN
    }

    private TransactionChecks() {}

    /** The write is either applied, or cancelled and rejected. After a retry, it has been applied once. */
    static void appendOrCancelTransaction(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node().set("write.element-limit", 2).set("log.segment.size.max", "8KB");
            group.elect();
            ScriptedStateMachine machine = node.stateMachine();
            for (Race race : Race.values()) {
                RaftClientRequest.Builder write = node.client().emptyWrite();
                CompletableFuture<Void> resumed = new CompletableFuture<>();
                machine.nextStarts.add(resumed);
                machine.cancelled.clear();
                CompletableFuture<RaftClientReply> reply =
                        AdministrationChecks.inBackground(() -> node.client().submit(write));
                try {
                    provoke(group, race);
                } finally {
                    resumed.complete(null);
                }
                await(reply::isDone, "a write got no response after " + race);
                requireEqual(
                        machine.cancelled.size(),
                        succeeded(reply) ? 0 : 1,
                        "the number of cancellations after " + race);
                if (!succeeded(reply)) {
                    expectError(errorAfter(race), () -> reply);
                    require(
                            machine.cancelled.get(0).getException() != null,
                            "a cancelled transaction has no exception");
                }
                if (race != Race.SHUTDOWN) {
                    group.releaseResponses();
                    settle();
                    reelect(group);
                    long index = expectSuccess(node.client().submit(write)).getLogIndex();
                    requireEqual(
                            ClientRequestChecks.indexesOf(write.build(), group),
                            List.of(index),
                            "the list of entries for a write after " + race);
                }
            }
        }
    }

    private static void provoke(ScriptedGroup group, Race race) throws IOException {
        StandaloneServer node = group.node();
        switch (race) {
            case STEP_DOWN -> expectSuccess(node.client().transferTo(null));
            case TRANSFER -> {
                var unused = node.client().transferTo(group.first().peer().getId(), TRANSFER_TIMEOUT);
            }
            case REELECTION -> reelect(group);
            case UNREADY_REELECTION -> {
                long firstOfTerm = node.division().getRaftLog().getNextIndex() + 1;
                group.first().holdAtIndex = firstOfTerm;
                group.second().holdAtIndex = firstOfTerm;
                group.first().caller.nominate(node);
            }
            case FULL_QUEUE -> {
                group.holdResponses();
                var unused = List.of(node.write("first"), node.write("second"));
            }
            case SHUTDOWN -> {
                var unused = closeInBackground(node);
            }
        }
        settle();
    }

    private static CompletableFuture<Void> closeInBackground(StandaloneServer node) {
        return CompletableFuture.runAsync(node.division()::close, task -> new Thread(task).start());
    }

    private static Class<? extends IOException> errorAfter(Race race) {
        return switch (race) {
            case STEP_DOWN, REELECTION -> NotLeaderException.class;
            case TRANSFER -> LeaderSteppingDownException.class;
            case FULL_QUEUE -> ResourceUnavailableException.class;
            case UNREADY_REELECTION, SHUTDOWN -> IOException.class;
        };
    }

    private static void reelect(ScriptedGroup group) throws IOException {
        group.first().caller.nominate(group.node());
        await(group.info()::isLeaderReady, "a former leader did not become ready");
    }

    /** A server closes without its lock, so it can do so between admitting a write and registering it. */
    static void closeBeforeAddPendingRequest(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start();
            node.stateMachine().preAppended = new CompletableFuture<>();
            var write = AdministrationChecks.inBackground(() -> node.write("slow"));
            var closed = closeInBackground(node);
            settle();
            node.stateMachine().preAppended.complete(null);
            awaitResponse(write, "a write during a shutdown");
            await(closed::isDone, "a slow write kept its server from closing");
        }
    }

    /** An application keeps its parsed command in the context, so every callback for an entry needs the same one. */
    static void getTransactionContext(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            node.set("log.statemachine.data.caching.enabled", true).start();
            LogEntryProto inherited = FollowerModel.withData(ScriptedPeer.entry(1, 0, 1));
            group.first()
                    .caller
                    .append(node.server(), 1, null, List.of(inherited), RaftLog.INVALID_LOG_INDEX)
                    .join();
            require(
                    group.first().caller.handOver(node.server(), TermIndex.valueOf(inherited)),
                    "a follower refused a transfer");
            await(group.info()::isLeaderReady, "a leader did not become ready");
            group.write(1);
            for (TermIndex entry : node.stateMachine().applied) {
                requireEqual(node.stateMachine().contextsOf(entry).size(), 1, "the number of contexts for " + entry);
            }
        }
    }
}
