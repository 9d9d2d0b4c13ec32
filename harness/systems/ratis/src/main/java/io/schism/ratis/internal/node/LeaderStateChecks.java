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
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** The {@linkplain RunbookChecks operations} that test a leader's quorums, transfers and pending requests. */
final class LeaderStateChecks {
    /** Gives a lease of 900 ms. */
    private static final double LEASE_RATIO = 0.015;

    private static final Duration BEYOND_LEASE = Duration.ofSeconds(1);
    private static final int CATCH_UP_GAP = 2;
    private static final Duration DEFAULT_TIMEOUT = Duration.ZERO;

    /** Two of them exceed a limit of 1 MB. */
    private static final int LARGE_COMMAND_BYTES = 600 * 1024;

    private LeaderStateChecks() {}

    /** Five voters become three, while only a majority of the old or of the new ones responds. */
    static void requireOldAndNewMajority(Testbed testbed) throws IOException {
        for (boolean oldMajority : List.of(false, true)) {
            List<ScriptedFollower> followers = Stream.of("first", "second", "third", "fourth")
                    .map(name -> testbed.createFollower(name, 1))
                    .toList();
            RaftPeer[] voters = Stream.concat(
                            Stream.of(StandaloneServer.SELF), followers.stream().map(ScriptedFollower::peer))
                    .toArray(RaftPeer[]::new);
            StandaloneServer node = StandaloneServer.follower(testbed, voters)
                    .set("read.option", "LINEARIZABLE")
                    .set("read.leader.lease.enabled", true)
                    .set("read.leader.lease.timeout.ratio", LEASE_RATIO);
            try (ScriptedGroup group = new ScriptedGroup(node, followers.get(0), followers.get(1))) {
                group.elect();
                sleep(BEYOND_LEASE);
                List<ScriptedFollower> silent =
                        oldMajority ? followers.subList(0, 2) : followers.subList(1, followers.size());
                silent.forEach(ScriptedFollower::hold);
                long joint = node.division().getRaftLog().getNextIndex();
                CompletableFuture<RaftClientReply> change = node.client().setMembers(group.voters(), List.of());
                await(
                        () -> followers.stream().anyMatch(follower -> follower.log.nextIndex() > joint),
                        "a leader did not replicate a joint configuration");
                CompletableFuture<RaftClientReply> read = node.client().submit(RaftClientRequest.readRequestType());
                sleep(BEYOND_LEASE);
                require(!succeeded(read), "a leader served a read without a joint quorum");
                require(
                        node.division().getRaftLog().getLastCommittedIndex() < joint,
                        "a leader committed without a joint quorum");
                requirePreviousVoters(node.division().getRaftConf(), Set.of(voters));
                silent.forEach(ScriptedFollower::release);
                expectSuccess(change);
                expectSuccess(read);
            }
        }
    }

    private static void requirePreviousVoters(RaftConfiguration shrinking, Set<RaftPeer> voters) throws IOException {
        requireEqual(Set.copyOf(shrinking.getPreviousPeers()), voters, "the set of previous voters");
        requireEqual(shrinking.getAllPeers().size(), voters.size(), "the number of joint voters");
        for (RaftPeer voter : voters) {
            requireEqual(shrinking.getPeer(voter.getId()), voter, "a joint voter");
        }
    }

    /** A single voter may add a second one, once that has caught up. Otherwise, newcomers must be a minority. */
    static void checkStagingAndChangeMajority(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("staging.catchup.gap", CATCH_UP_GAP)
                    .set("staging.timeout", "10min")
                    .set("log.appender.buffer.element-limit", 1)
                    .start();
            for (int i = 0; i < 2 * CATCH_UP_GAP; i++) {
                expectSuccess(node.write("backlog"));
            }
            DirectClient client = node.client();
            ScriptedFollower newcomer = testbed.createFollower("newcomer", 0);
            ScriptedFollower other = testbed.createFollower("other", 0);
            requireRefusedVoters(client, StandaloneServer.SELF, newcomer.peer(), other.peer());
            requireRefusedVoters(client, newcomer.peer(), other.peer());
            requireRefusedVoters(client, newcomer.peer());

            List<RaftPeer> pair = List.of(StandaloneServer.SELF, newcomer.peer());
            RaftPeer.Builder listener = RaftPeer.newBuilder(other.peer()).setStartupRole(RaftPeerRole.LISTENER);
            newcomer.holdAtIndex = 1;
            CompletableFuture<RaftClientReply> change = client.setMembers(pair, List.of(listener.build()));
            settle();
            requireEqual(client.voters(), List.of(StandaloneServer.SELF), "the list of voters while a newcomer lags");
            TermIndex emptyLog = TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX);
            require(
                    !newcomer.caller
                            .requestPreVote(
                                    node.server(), node.division().getInfo().getCurrentTerm(), emptyLog)
                            .getShouldShutdown(),
                    "a peer that was being added got a shutdown request");
            newcomer.release();
            expectSuccess(change);
            require(!other.takeRequests(AppendEntriesRequestProto.class).isEmpty(), "a new listener got no appends");

            expectSuccess(
                    client.setMembers(pair, List.of(listener.setPriority(1).build())));
            requireEqual(listenerPriorities(node), List.of(1), "the list of listener priorities");
            expectSuccess(client.setMembers(pair, List.of()));
            require(listenerPriorities(node).isEmpty(), "a removed listener is still configured");
            requireRefusedVoters(client, StandaloneServer.SELF, other.peer());
        }
    }

    private static void requireRefusedVoters(DirectClient client, RaftPeer... voters) throws IOException {
        expectError(SetConfigurationException.class, () -> client.setMembers(List.of(voters), List.of()));
    }

    private static List<Integer> listenerPriorities(StandaloneServer node) {
        return node.division().getRaftConf().getAllPeers(RaftPeerRole.LISTENER).stream()
                .map(RaftPeer::getPriority)
                .toList();
    }

    /** Only the target is asked to campaign, as soon as it has caught up. The transfer fails if another peer wins. */
    static void transferOnFollowerAppendEntriesReply(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.elect();
            group.holdResponses();
            StandaloneServer node = group.node();
            DirectClient client = node.client();
            CompletableFuture<RaftClientReply> write = node.write("pending");
            settle();
            RaftPeerId target = group.second().peer().getId();
            CompletableFuture<RaftClientReply> transfer = client.transferTo(target, DEFAULT_TIMEOUT);
            CompletableFuture<RaftClientReply> repeated = client.transferTo(target);
            group.first().release();
            expectSuccess(write);
            settle();
            require(!transfer.isDone(), "a transfer did not wait for its target to catch up");
            require(!askedToCampaign(group.first()), "a transfer asked the wrong follower to campaign");
            require(!askedToCampaign(group.second()), "a transfer asked a lagging follower to campaign");
            group.second().release();
            await(() -> askedToCampaign(group.second()), "a transfer did not continue once its target had caught up");
            group.first().caller.nominate(node);
            expectError(TransferLeadershipException.class, () -> transfer);
            expectError(TransferLeadershipException.class, () -> repeated);
        }
    }

    private static boolean askedToCampaign(ScriptedFollower follower) {
        return !follower.takeRequests(StartLeaderElectionRequestProto.class).isEmpty();
    }

    static void failReadIndexListenersAtStepDown(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().set("read.option", "LINEARIZABLE");
            group.elect();
            group.holdResponses();
            DirectClient client = group.node().client();
            CompletableFuture<RaftClientReply> read = client.submit(RaftClientRequest.readRequestType());
            settle();
            CompletableFuture<RaftClientReply> stepDown = client.transferTo(null);
            CompletableFuture<RaftClientReply> repeated = client.transferTo(null);
            await(
                    () -> read.isDone() && stepDown.isDone() && repeated.isDone(),
                    "a former leader left a request pending");
            require(!succeeded(read), "a former leader served a read without a quorum");
        }
    }

    /** The byte limit applies to the sum of the pending writes. Ratis rounds it, so the second one may pass. */
    static void acquireAndReleasePendingBytes(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("write.byte-limit", "1MB").start();
            node.stateMachine().omitsCommands = true;
            ByteString command = ByteString.copyFrom(new byte[LARGE_COMMAND_BYTES]);
            Message large = Message.valueOf(command, () -> "large");
            Expectations.Submission write =
                    () -> node.client().submit(node.client().request(RaftClientRequest.writeRequestType(), large));
            for (int round = 0; round < 2; round++) {
                CompletableFuture<Message> result = new CompletableFuture<>();
                node.stateMachine().applyResult = result;
                CompletableFuture<RaftClientReply> first = write.submit();
                settle();
                CompletableFuture<RaftClientReply> second = write.submit();
                settle();
                CompletableFuture<RaftClientReply> surplus = write.submit();
                settle();
                result.complete(Message.EMPTY);
                expectSuccess(first);
                await(second::isDone, "a large write got no response");
                expectError(ResourceUnavailableException.class, () -> surplus);
            }
        }
    }

    /** A silent voter only delays an election, and the winner then yields to the highest priority alone. */
    static void checkPeersForYieldingLeader(Testbed testbed) throws IOException {
        for (boolean swapped : List.of(false, true)) {
            try (ScriptedGroup group = ScriptedGroup.withPriorities(testbed, swapped ? 3 : 2, swapped ? 2 : 3)) {
                ScriptedFollower highest = swapped ? group.first() : group.second();
                ScriptedFollower lower = swapped ? group.second() : group.first();
                group.node()
                        .set("rpc.timeout.min", "1s")
                        .set("rpc.timeout.max", "1100ms")
                        .setFirstElectionTimeout("1s");
                highest.hold();
                group.elect();
                highest.release();
                await(() -> askedToCampaign(highest), "a leader did not yield to the highest priority");
                require(!askedToCampaign(lower), "a leader yielded to the lower of two priorities");
            }
        }
    }

    /** A follower may have elected another leader since it responded to a request that precedes the read. */
    static void receiveStaleHeartbeatAck(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().set("read.option", "LINEARIZABLE");
            group.elect();
            group.write(1);
            group.holdResponses();
            CompletableFuture<RaftClientReply> write = group.node().write("earlier");
            settle();
            Runnable acknowledgeWrite = group.first().splitHold();
            CompletableFuture<RaftClientReply> read = group.node().client().submit(RaftClientRequest.readRequestType());
            settle();
            acknowledgeWrite.run();
            expectSuccess(write);
            settle();
            require(!succeeded(read), "a leader confirmed a read with the response to an earlier request");
            group.releaseResponses();
            group.write(1);
            expectSuccess(read);
        }
    }

    /** A change lasts until the entry after the joint configuration is committed. */
    static void waitUntilConfIsCommitted(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.elect();
            StandaloneServer node = group.node();
            TermIndex last = node.division().getRaftLog().getLastEntryTermIndex();
            long joint = last.getIndex() + 1;
            group.first().holdAtIndex = joint + 1;
            List<RaftPeer> pair = List.of(StandaloneServer.SELF, group.first().peer());
            CompletableFuture<RaftClientReply> change = node.client().setMembers(pair, List.of());
            await(
                    () -> group.first().holdAtIndex == RaftLog.INVALID_LOG_INDEX,
                    "a leader did not leave joint consensus");
            expectError(
                    ReconfigurationInProgressException.class,
                    () -> node.client().setMembers(pair, List.of()));
            require(
                    !group.second().caller.requestPreVote(node.server(), last).getShouldShutdown(),
                    "a voter got a shutdown request before its removal was committed");
            CompletableFuture<RaftClientReply> transfer =
                    node.client().transferTo(group.first().peer().getId());
            settle();
            require(transfer.isDone() && !succeeded(transfer), "a transfer began during a membership change");
            group.first().release();
            expectSuccess(change);
        }
    }
}
