package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.awaitResponse;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.sleep;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;

/**
 * The {@linkplain RunbookChecks operations} in which administrative requests overlap, because a slow write delays them.
 * Each may succeed or fail, but must get a response, and the leader must serve afterwards.
 */
final class AdministrationChecks {
    private static final Duration TIMEOUT = Duration.ofMillis(40);

    private enum Kind {
        STEP_DOWN,
        TRANSFER,
        SNAPSHOT,
        RECONFIGURATION
    }

    private AdministrationChecks() {}

    static void overlapPendingRequests(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            elect(group);
            for (Kind first : Kind.values()) {
                for (Kind second : Kind.values()) {
                    requireResponses(group, List.of(first, second), Duration.ZERO);
                }
            }
        }
    }

    static void expirePendingRequests(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            elect(group);
            for (Kind kind : Kind.values()) {
                requireResponses(group, List.of(kind, kind), TIMEOUT.multipliedBy(2));
            }
        }
    }

    private static void elect(ScriptedGroup group) throws IOException {
        group.node().set("log.segment.size.max", "8KB");
        group.elect();
    }

    private static void requireResponses(ScriptedGroup group, List<Kind> kinds, Duration delay) throws IOException {
        StandaloneServer node = group.node();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        node.stateMachine().preAppended = resumed;
        List<CompletableFuture<RaftClientReply>> requests = new ArrayList<>();
        requests.add(inBackground(() -> node.write("slow")));
        kinds.forEach(kind -> requests.add(inBackground(() -> submit(group, kind))));
        sleep(delay);
        resumed.complete(null);
        for (CompletableFuture<RaftClientReply> request : requests) {
            awaitResponse(request, "a request among " + kinds);
        }
        settle();
        if (!group.info().isLeader()) {
            group.first().caller.nominate(node);
        }
        await(group.info()::isLeaderReady, "a leader did not become ready after " + kinds);
        group.requireCatchUp("after " + kinds);
    }

    /** Ratis' asynchronous methods block while they wait for the lock of the server. */
    static CompletableFuture<RaftClientReply> inBackground(Expectations.Submission request) {
        CompletableFuture<RaftClientReply> reply = CompletableFuture.completedFuture(request)
                .thenComposeAsync(DirectClient::withoutThrowing, task -> new Thread(task).start());
        settle();
        return reply;
    }

    /** The target of a transfer never campaigns. A reconfiguration changes the priority of the other follower. */
    private static CompletableFuture<RaftClientReply> submit(ScriptedGroup group, Kind kind) throws IOException {
        DirectClient client = group.node().client();
        return switch (kind) {
            case STEP_DOWN -> client.transferTo(null, TIMEOUT);
            case TRANSFER -> client.transferTo(group.first().peer().getId(), TIMEOUT);
            case SNAPSHOT -> client.snapshot(1, TIMEOUT);
            case RECONFIGURATION -> {
                RaftPeer second = group.node()
                        .division()
                        .getRaftConf()
                        .getPeer(group.second().peer().getId());
                RaftPeer changed = RaftPeer.newBuilder(second)
                        .setPriority(1 - second.getPriority())
                        .build();
                yield client.setMembers(
                        List.of(StandaloneServer.SELF, group.first().peer(), changed), List.of());
            }
        };
    }
}
