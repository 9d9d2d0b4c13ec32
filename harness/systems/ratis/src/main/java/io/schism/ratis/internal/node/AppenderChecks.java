package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectError;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.sleep;
import static io.schism.ratis.internal.node.Expectations.succeeded;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * The {@linkplain RunbookChecks operations} in which a {@link StandaloneServer} leads {@linkplain ScriptedFollower
 * scripted followers}.
 */
final class AppenderChecks {
    private static final int MAX_OUTSTANDING = 2;
    private static final int WRITES = 8;

    /** More than half of a lease with the minimum timeout of 1 s. */
    private static final Duration HALF_A_LEASE = Duration.ofMillis(500);

    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration APPEND_INTERVAL = Duration.ofMillis(400);

    private AppenderChecks() {}

    static void limitPendingAppendsAndRetries(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(group.node().properties(), MAX_OUTSTANDING);
            group.node().set("log.appender.retry.policy", "1s,1000");
            group.elect();
            group.requireCatchUp("after an election");
            group.second().hold();
            long outstanding = appendsDuringWrites(group);
            require(
                    outstanding <= MAX_OUTSTANDING,
                    outstanding + " appends are outstanding, but the limit is " + MAX_OUTSTANDING);
            group.second().release();
            settle();
            group.second().reachable = false;
            long retries = appendsDuringWrites(group);
            require(
                    retries <= WRITES / 2,
                    "an unreachable follower got " + retries + " appends despite the retry policy");
        }
    }

    /** Returns how many requests with entries the second follower gets during some writes. */
    private static long appendsDuringWrites(ScriptedGroup group) throws IOException {
        var unused = group.second().takeRequests(Object.class);
        group.write(WRITES);
        return group.second().takeRequests(AppendEntriesRequestProto.class).stream()
                .filter(append -> append.getEntriesCount() > 0)
                .count();
    }

    static void limitFollowerGap(Testbed testbed) throws IOException {
        limitFollowerGap(testbed, WRITES, 0.5);
        limitFollowerGap(testbed, WRITES / 2, 1);
    }

    private static void limitFollowerGap(Testbed testbed, int pendingLimit, double ratio) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().set("write.element-limit", pendingLimit).set("write.follower.gap.ratio.max", ratio);
            group.elect();
            group.second().hold();
            group.write(WRITES / 2);
            CompletableFuture<RaftClientReply> beyond = group.node().write("beyond the gap");
            settle();
            require(!succeeded(beyond), "a leader committed beyond the maximum gap to a follower");
            group.second().release();
            expectSuccess(beyond);
        }
    }

    static void changeSendersAndListeners(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.elect();
            DirectClient client = group.node().client();
            expectSuccess(client.setMembers(group.voters().subList(0, 2), List.of()));
            requireEqual(appendsDuringWrites(group), 0L, "the number of appends to a removed follower");
            await(group.second().openCalls::isEmpty, "a stream to a removed follower stays open");
            expectSuccess(client.setMembers(group.voters(), List.of()));
            for (String name : List.of("listener", "replacement")) {
                RaftPeer listener = RaftPeer.newBuilder(
                                testbed.createFollower(name, 0).peer())
                        .setStartupRole(RaftPeerRole.LISTENER)
                        .build();
                expectSuccess(client.setMembers(group.voters(), List.of(listener)));
                requireEqual(
                        group.node().division().getRaftConf().getPeer(listener.getId(), RaftPeerRole.LISTENER),
                        listener,
                        "the configured listener");
                // The expected configuration lacks the listener.
                expectError(
                        SetConfigurationException.class, () -> client.compareAndSet(group.voters(), group.voters()));
            }
        }
    }

    static void handleNotificationReplies(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().set("log.appender.install.snapshot.enabled", false);
            group.elect();
            List<RaftPeer> voters = new ArrayList<>(group.voters());
            for (InstallSnapshotResult result : List.of(
                    InstallSnapshotResult.SNAPSHOT_UNAVAILABLE,
                    InstallSnapshotResult.SNAPSHOT_INSTALLED,
                    InstallSnapshotResult.ALREADY_INSTALLED)) {
                ScriptedFollower newcomer = testbed.createFollower("newcomer" + voters.size(), 0);
                newcomer.installation = result;
                voters.add(newcomer.peer());
                expectSuccess(group.node().client().setMembers(List.copyOf(voters), List.of()));
            }
            List<Enum<?>> events = group.node().stateMachine().events;
            require(
                    events.containsAll(
                            List.of(InstallSnapshotResult.SNAPSHOT_UNAVAILABLE, InstallSnapshotResult.SUCCESS)),
                    "notifySnapshotInstalled at the leader announced only " + events);
        }
    }

    /** Whichever of two preferred followers is down, the other must be asked to campaign. */
    static void yieldToHighestPriority(Testbed testbed) throws IOException {
        for (boolean swapped : List.of(false, true)) {
            try (ScriptedGroup group = ScriptedGroup.withPriorities(testbed, 2, 2)) {
                ScriptedFollower down = swapped ? group.first() : group.second();
                ScriptedFollower up = swapped ? group.second() : group.first();
                down.reachable = false;
                group.node().set("rpc.timeout.min", "400ms").set("rpc.timeout.max", "600ms");
                group.elect();
                await(
                        () -> !up.takeRequests(StartLeaderElectionRequestProto.class)
                                .isEmpty(),
                        "a leader did not yield to a preferred follower");
            }
        }
    }

    /** A lease counts from the last acknowledged request, and not from the read that extends it. */
    static void extendLease(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node()
                    .set("read.option", "LINEARIZABLE")
                    .set("read.leader.lease.enabled", true)
                    .set("rpc.timeout.min", "1s");
            group.elect();
            sleep(HALF_A_LEASE);
            group.write(1);
            group.holdResponses();
            sleep(HALF_A_LEASE);
            CompletableFuture<RaftClientReply> read = group.node().client().submit(RaftClientRequest.readRequestType());
            settle();
            require(succeeded(read), "a leader did not serve a read during its lease");
            sleep(HALF_A_LEASE);
            group.requireConfirmedRead("after its lease");
            group.write(1);
            var unused = group.node().client().transferTo(group.first().peer().getId());
            group.holdResponses();
            group.requireConfirmedRead("during a transfer");
        }
    }

    /**
     * A transfer fails at once if its target cannot lead, and after its own timeout if the target does not campaign.
     */
    static void failTransfer(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.withPriorities(testbed, 0, 1)) {
            group.node().set("read.option", "LINEARIZABLE").set("rpc.request.timeout", "1min");
            group.elect();
            DirectClient client = group.node().client();
            for (RaftPeerId ineligible : List.of(group.first().peer().getId(), RaftPeerId.valueOf("stranger"))) {
                CompletableFuture<RaftClientReply> rejected = client.transferTo(ineligible);
                settle();
                require(rejected.isDone(), "a transfer to " + ineligible + " got no immediate reply");
                expectError(TransferLeadershipException.class, () -> rejected);
            }

            settle();
            group.second().hold();
            long start = System.nanoTime();
            CompletableFuture<RaftClientReply> ignored =
                    client.transferTo(group.second().peer().getId(), TRANSFER_TIMEOUT);
            await(ignored::isDone, "a transfer outlasted its timeout");
            require(
                    System.nanoTime() - start > TRANSFER_TIMEOUT.toNanos() / 2,
                    "a transfer ended long before its timeout");
            expectError(TransferLeadershipException.class, () -> ignored);
            group.second().release();
            group.write(1);
            group.holdResponses();
            group.requireConfirmedRead("after a failed transfer");
        }
    }

    static void rejectUntilLeaderReady(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            node.start();
            expectError(NotLeaderException.class, () -> node.write("early"));
            expectError(NotLeaderException.class, () -> node.client().submit(RaftClientRequest.readRequestType()));
            expectError(NotLeaderException.class, () -> node.client().transferTo(null));
            group.second().reachable = false;
            group.first().hold();
            group.first().caller.nominate(node);
            // Only its vote gets through.
            group.first().reachable = false;
            group.first().release();
            settle();
            // A rival must not depose a leader whose followers have had no time to respond.
            var unused = group.second()
                    .caller
                    .requestPreVote(node.server(), node.division().getRaftLog().getLastEntryTermIndex());
            expectError(LeaderNotReadyException.class, () -> node.client().submit(RaftClientRequest.readRequestType()));
            expectError(LeaderNotReadyException.class, () -> node.write("early"));
        }
    }

    static void resetNextIndexForInconsistency(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.elect();
            group.write(2);
            group.second().log.reset(List.of());
            group.requireCatchUp("after it had lost its log");
        }
    }

    /** One read of state machine data times out, and another one fails. */
    static void restartLogAppenderDaemon(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().set("log.statemachine.data.caching.enabled", true).set("rpc.timeout.min", "400ms");
            group.elect();
            group.node().stateMachine().nextReads.add(new CompletableFuture<>());
            group.requireCatchUp("after a slow read of its data");
            group.node()
                    .stateMachine()
                    .nextReads
                    .add(CompletableFuture.failedFuture(new IOException("scripted failure")));
            group.requireCatchUp("after a failed read of its data");
        }
    }

    static void electAndPurge(ScriptedGroup group) throws IOException {
        group.node().set("log.purge.gap", 1).set("log.purge.upto.snapshot.index", true);
        group.elect();
        group.node().fill();
        expectSuccess(group.node().client().snapshot(1));
        RaftLog log = group.node().division().getRaftLog();
        await(() -> log.getStartIndex() > 0, "a snapshot did not purge the log");
        group.requireCatchUp("after a purge");
    }

    static void sleepRemainingWaitTime(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().set("log.appender.wait-time.min", APPEND_INTERVAL.toMillis() + "ms");
            group.node().start();
            group.first().caller.nominate(group.node());
            sleep(APPEND_INTERVAL.multipliedBy(2));
            await(group.info()::isLeaderReady, "a leader did not become ready");
            long start = System.nanoTime();
            for (int i = 0; i < WRITES / 2; i++) {
                expectSuccess(group.node().write("paced"));
            }
            require(
                    System.nanoTime() - start >= APPEND_INTERVAL.toNanos(),
                    "a leader ignored the minimum time between appends");
        }
    }

    static void installSnapshotAfterRefusal(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            electAndPurge(group);
            ScriptedFollower newcomer = testbed.createFollower("newcomer", 0);
            newcomer.refusesNextChunk = true;
            expectSuccess(group.node().client().setMembers(group.votersWith(newcomer), List.of()));
            long attempts = newcomer.takeRequests(Object.class).stream()
                    .takeWhile(
                            sent -> !(sent instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0))
                    .filter(InstallSnapshotRequestProto.class::isInstance)
                    .count();
            require(attempts > 1, "a leader did not resend a refused snapshot");
        }
    }

    /** An appender that is blocked by flow control must still reconnect, and must let its leader step down. */
    static void stallUntilStreamIsReady(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.elect();
            group.second().congested = true;
            group.write(2);
            group.second().congested = false;
            group.requireCatchUp("after its congested stream had broken");
            group.second().congested = true;
            group.write(2);
            expectSuccess(group.node().client().transferTo(null));
        }
    }

    static void runDefaultLogAppender(Testbed testbed) throws IOException {
        resetNextIndexForInconsistency(testbed);
        installSnapshotAfterRefusal(testbed);
        extendLease(testbed);
        restartLogAppenderDaemon(testbed);
    }
}
