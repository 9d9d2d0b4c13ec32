package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.AdministrationChecks.inBackground;
import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.awaitResponse;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.succeeded;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;

/**
 * The {@linkplain RunbookChecks operations} in which a leader changes its state halfway through a request. The server
 * is paused at each of its accesses to the request in turn, which needs no knowledge of its code.
 */
final class RaceChecks {
    /** Ends a pause during which the server holds a lock that the runbook needs. */
    private static final Duration MAX_PAUSE = Duration.ofMillis(100);

    /** Bounds the duration of an operation, however often a build accesses a request. */
    private static final int MAX_ACCESSES = 20;

    private enum Change {
        COMMIT,
        STEP_DOWN,
        REELECTION
    }

    private RaceChecks() {}

    static void raceToAddWatch(Testbed testbed) throws IOException {
        sweep(testbed, index -> RaftClientRequest.watchRequestType(index, ReplicationLevel.ALL));
    }

    static void raceToGetReadIndex(Testbed testbed) throws IOException {
        sweep(testbed, index -> RaftClientRequest.readRequestType());
    }

    static void raceToAddPendingRequest(Testbed testbed) throws IOException {
        sweep(testbed, index -> RaftClientRequest.writeRequestType());
    }

    /** Derives each request from the index of an earlier write that is still pending. */
    private static void sweep(Testbed testbed, LongFunction<RaftClientRequest.Type> type) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node()
                    .set("read.option", "LINEARIZABLE")
                    .set("read.timeout", "1s")
                    .set("watch.timeout", "1s")
                    .set("rpc.timeout.min", "2s")
                    .set("log.use.memory", true);
            group.elect();
            for (int access = 1; access <= MAX_ACCESSES; access++) {
                for (Change change : Change.values()) {
                    // Ratis 3.3.0 confirms each read index only once.
                    group.write(1);
                    long index = node.division().getRaftLog().getNextIndex();
                    if (!race(group, new PausingRequest(node.client(), type.apply(index), access), change)) {
                        return;
                    }
                }
            }
        }
    }

    /** Returns whether the server has reached the pause before the change. */
    private static boolean race(ScriptedGroup group, PausingRequest request, Change change) throws IOException {
        StandaloneServer node = group.node();
        group.holdResponses();
        var earlier = node.write("earlier");
        settle();
        var reply = inBackground(() -> node.server().submitClientRequestAsync(request));
        boolean paused = request.accessesLeft.get() <= 0;
        var changed = change == Change.COMMIT
                ? earlier
                : inBackground(() -> node.client().transferTo(null));
        if (change != Change.STEP_DOWN) {
            group.releaseResponses();
        }
        settle();
        if (change == Change.REELECTION && changed.isDone()) {
            group.first().caller.nominate(node);
        }
        request.resumed.complete(null);

        await(
                () -> reply.isDone() && earlier.isDone() && changed.isDone(),
                "a request got no response in a race with " + change);
        if (change == Change.COMMIT) {
            expectSuccess(reply);
        } else if (change == Change.STEP_DOWN) {
            require(!succeeded(reply), "a former leader served a request without a quorum");
            group.releaseResponses();
        }
        awaitResponse(reply, "a request in a race with " + change);
        if (!group.info().isLeader()) {
            group.first().caller.nominate(node);
        }
        await(group.info()::isLeaderReady, "a leader did not become ready after a race with " + change);
        var unusedFirst = group.first().takeRequests(Object.class);
        var unusedSecond = group.second().takeRequests(Object.class);
        return paused;
    }

    /** Blocks the thread that makes a given access, counted from 1. */
    private static final class PausingRequest extends RaftClientRequest {
        final AtomicInteger accessesLeft;
        final CompletableFuture<Void> resumed = new CompletableFuture<>();

        PausingRequest(DirectClient client, Type type, int access) {
            super(client.id(), StandaloneServer.SELF.getId(), RatisConfiguration.GROUP, client.nextCallId(), type, 0);
            accessesLeft = new AtomicInteger(access);
        }

        @Override
        public Type getType() {
            countAccess();
            return super.getType();
        }

        @Override
        public Message getMessage() {
            countAccess();
            return Message.valueOf("racing");
        }

        private void countAccess() {
            // The field is null while the constructor of the superclass runs.
            if (accessesLeft != null && accessesLeft.decrementAndGet() == 0) {
                resumed.completeOnTimeout(null, MAX_PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            }
        }
    }
}
