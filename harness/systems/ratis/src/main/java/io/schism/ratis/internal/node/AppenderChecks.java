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
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;

/**
 * The {@linkplain RunbookChecks operations} in which a {@link StandaloneServer} leads {@linkplain ScriptedFollower
 * scripted followers}. Not thread-safe.
 */
final class AppenderChecks {
    private static final int MAX_OUTSTANDING = 2;
    private static final int WRITES = 8;

    /** More than half of a lease with the minimum timeout of 1 s. */
    private static final Duration HALF_A_LEASE = Duration.ofMillis(500);

    private final Path scratch;
    private final ScriptedFollowers followers;

    /** A server with a follower that keeps up, and one that may not. */
    private record Group(StandaloneServer node, ScriptedFollower healthy, ScriptedFollower faulty)
            implements AutoCloseable {
        void elect() throws IOException {
            node.start();
            healthy.caller.nominate(node);
            await(node.division().getInfo()::isLeaderReady, "a leader did not become ready");
        }

        void write(int count) throws IOException {
            for (int i = 0; i < count; i++) {
                expectSuccess(node.write("replicated"));
                settle();
            }
        }

        List<RaftPeer> voters() {
            return List.of(StandaloneServer.SELF, healthy.peer(), faulty.peer());
        }

        void holdResponses() {
            healthy.hold();
            faulty.hold();
        }

        /** Requires a read to wait for the held responses, and releases them. */
        void requireConfirmedRead(String occasion) throws IOException {
            CompletableFuture<RaftClientReply> read = node.client().submit(RaftClientRequest.readRequestType());
            settle();
            require(!succeeded(read), "a leader served a read without a quorum " + occasion);
            healthy.release();
            faulty.release();
            await(read::isDone, "a read got no response " + occasion);
        }

        @Override
        public void close() throws IOException {
            node.close();
        }
    }

    AppenderChecks(Path scratch, ScriptedFollowers followers) {
        this.scratch = scratch;
        this.followers = followers;
    }

    /** The leader has priority 1. */
    private Group group(int priorityOfFollowers) throws IOException {
        ScriptedFollower healthy = followers.create("healthy", priorityOfFollowers);
        ScriptedFollower faulty = followers.create("faulty", priorityOfFollowers);
        return new Group(
                StandaloneServer.follower(scratch, StandaloneServer.SELF, healthy.peer(), faulty.peer()),
                healthy,
                faulty);
    }

    void limitPendingAppendsAndRetries() throws IOException {
        try (Group group = group(1)) {
            GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(group.node().properties(), MAX_OUTSTANDING);
            group.elect();
            group.faulty().hold();
            long outstanding = appendsDuringWrites(group);
            require(
                    outstanding <= MAX_OUTSTANDING,
                    outstanding + " appends are outstanding, but the limit is " + MAX_OUTSTANDING);
            group.faulty().release();
            settle();
            group.faulty().reachable = false;
            long retries = appendsDuringWrites(group);
            require(
                    retries <= WRITES / 2,
                    "an unreachable follower got " + retries + " appends despite the retry policy");
        }
    }

    /** Returns how many requests with entries the faulty follower gets during some writes. */
    private static long appendsDuringWrites(Group group) throws IOException {
        var unused = group.faulty().takeRequests(Object.class);
        group.write(WRITES);
        return group.faulty().takeRequests(AppendEntriesRequestProto.class).stream()
                .filter(append -> append.getEntriesCount() > 0)
                .count();
    }

    void limitFollowerGap() throws IOException {
        try (Group group = group(1)) {
            group.node().set("write.element-limit", WRITES).set("write.follower.gap.ratio.max", 0.5);
            group.elect();
            group.faulty().hold();
            group.write(WRITES / 2);
            CompletableFuture<RaftClientReply> beyond = group.node().write("beyond the gap");
            settle();
            require(!succeeded(beyond), "a leader committed beyond the maximum gap to a follower");
            group.faulty().release();
            expectSuccess(beyond);
        }
    }

    void changeSendersAndListeners() throws IOException {
        try (Group group = group(1)) {
            group.elect();
            DirectClient client = group.node().client();
            expectSuccess(client.setMembers(group.voters().subList(0, 2), List.of()));
            requireEqual(appendsDuringWrites(group), 0L, "the number of appends to a removed follower");
            expectSuccess(client.setMembers(group.voters(), List.of()));
            for (String name : List.of("listener", "replacement")) {
                RaftPeer listener = RaftPeer.newBuilder(
                                followers.create(name, 0).peer())
                        .setStartupRole(RaftPeerRole.LISTENER)
                        .build();
                expectSuccess(client.setMembers(group.voters(), List.of(listener)));
                requireEqual(
                        group.node().division().getRaftConf().getPeer(listener.getId(), RaftPeerRole.LISTENER),
                        listener,
                        "the configured listener");
            }
        }
    }

    void handleNotificationReplies() throws IOException {
        try (Group group = group(1)) {
            group.node().set("log.appender.install.snapshot.enabled", false);
            group.elect();
            List<RaftPeer> voters = new ArrayList<>(group.voters());
            for (InstallSnapshotResult result : List.of(
                    InstallSnapshotResult.SNAPSHOT_UNAVAILABLE,
                    InstallSnapshotResult.SNAPSHOT_INSTALLED,
                    InstallSnapshotResult.ALREADY_INSTALLED)) {
                ScriptedFollower newcomer = followers.create("newcomer" + voters.size(), 0);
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
    void yieldToHighestPriority() throws IOException {
        for (boolean swapped : List.of(false, true)) {
            try (Group group = group(2)) {
                ScriptedFollower down = swapped ? group.healthy() : group.faulty();
                ScriptedFollower up = swapped ? group.faulty() : group.healthy();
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
    void extendLease() throws IOException {
        try (Group group = group(1)) {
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
            var unused = group.node().client().transferTo(group.healthy().peer().getId());
            group.holdResponses();
            group.requireConfirmedRead("during a transfer");
        }
    }

    void failTransfer() throws IOException {
        try (Group group = group(1)) {
            group.node().set("read.option", "LINEARIZABLE");
            group.elect();
            CompletableFuture<RaftClientReply> ignored =
                    group.node().client().transferTo(group.faulty().peer().getId());
            expectError(TransferLeadershipException.class, () -> ignored);
            group.write(1);
            group.holdResponses();
            group.requireConfirmedRead("after a failed transfer");
        }
    }

    void rejectUntilLeaderReady() throws IOException {
        try (Group group = group(1)) {
            StandaloneServer node = group.node();
            node.start();
            expectError(NotLeaderException.class, () -> node.write("early"));
            expectError(NotLeaderException.class, () -> node.client().submit(RaftClientRequest.readRequestType()));
            expectError(NotLeaderException.class, () -> node.client().transferTo(null));
            group.faulty().reachable = false;
            group.healthy().hold();
            group.healthy().caller.nominate(node);
            // Only its vote gets through.
            group.healthy().reachable = false;
            group.healthy().release();
            settle();
            expectError(LeaderNotReadyException.class, () -> node.client().submit(RaftClientRequest.readRequestType()));
            expectError(LeaderNotReadyException.class, () -> node.write("early"));
        }
    }
}
