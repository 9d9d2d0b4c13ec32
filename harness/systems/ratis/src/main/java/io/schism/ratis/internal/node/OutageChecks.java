package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.expectError;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.sleep;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.NotReplicatedException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;

/** The {@linkplain RunbookChecks operations} of a leader that cannot reach one of its peers. Thread-safe. */
final class OutageChecks {
    /** Outlasts the interval in which a leader looks for a follower to yield to, several times. */
    private static final int WRITES_WHILE_PREFERRED = 3;

    private final RaftServer.Division division;
    private final DirectClient client;

    OutageChecks(RaftServer.Division division, DirectClient client) {
        this.division = division;
        this.client = client;
    }

    /** A peer must catch up before it counts toward the quorum. */
    void stageUnreachablePeer() throws IOException {
        List<RaftPeer> voters = client.voters();
        CompletableFuture<RaftClientReply> change = client.compareAndSet(voters, withScriptedPeers(1));
        expectError(ReconfigurationInProgressException.class, () -> client.compareAndSet(voters, voters));
        expectError(TransferLeadershipException.class, () -> client.transferTo(slowestFollower()));
        expectSuccess(client.submit(client.emptyWrite()));
        expectError(ReconfigurationTimeoutException.class, () -> change);
        requireEqual(Set.copyOf(client.voters()), Set.copyOf(voters), "the configuration after a failed addition");
        if (!RaftServerConfigKeys.LeaderElection.memberMajorityAdd(
                division.getRaftServer().getProperties())) {
            expectError(
                    SetConfigurationException.class,
                    () -> client.compareAndSet(voters, withScriptedPeers(voters.size())));
        }
    }

    /** Only a candidate whose log ends before the current configuration is sure to have been removed. */
    void shutDownStranger() throws IOException {
        expectSuccess(client.prefer(division.getId(), 1));
        expectSuccess(client.prefer(division.getId(), 0));
        long term = division.getInfo().getCurrentTerm();
        long configured = division.getRaftConf().getLogEntryIndex();
        for (long last : List.of(configured - 1, configured + 1)) {
            RequestVoteReplyProto reply = new ScriptedPeer("stranger", 0)
                    .requestPreVote(division.getRaftServer(), term, TermIndex.valueOf(term, last));
            require(!reply.getServerReply().getSuccess(), "the leader granted a pre-vote to a stranger");
            requireEqual(
                    reply.getShouldShutdown(), last < configured, "shouldShutdown for a stranger at index " + last);
        }
    }

    void watchWithoutFollower() throws IOException {
        long index = expectSuccess(client.submit(client.emptyWrite())).getLogIndex();
        expectSuccess(client.submit(RaftClientRequest.watchRequestType(index, ReplicationLevel.MAJORITY_COMMITTED)));
        for (CompletableFuture<RaftClientReply> request : List.of(
                client.submit(RaftClientRequest.watchRequestType(index, ReplicationLevel.ALL)),
                client.submit(RaftClientRequest.watchRequestType(index, ReplicationLevel.ALL_COMMITTED)))) {
            expectError(NotReplicatedException.class, () -> request);
        }
    }

    void transferToLaggingFollower() throws IOException {
        expectError(TransferLeadershipException.class, () -> client.transferTo(slowestFollower()));
        expectSuccess(client.submit(client.emptyWrite()));
    }

    void awaitSlowness() throws IOException {
        Duration timeout =
                Duration.ofMillis(division.properties().rpcSlownessTimeout().toLong(TimeUnit.MILLISECONDS));
        if (((StateMachineWrapper) division.getStateMachine()).delegate() instanceof VariedStore store) {
            var unused = store.contract().takeSlowFollowers();
            sleep(timeout);
            requireEqual(store.contract().takeSlowFollowers(), Set.of(slowestFollower()), "the set of slow followers");
        }
    }

    /** A leader rejects writes while it yields, so it must wait until the preferred voter has caught up. */
    void yieldToLaggingFollower() throws IOException {
        expectSuccess(client.prefer(slowestFollower(), 1));
        for (int i = 0; i < WRITES_WHILE_PREFERRED; i++) {
            sleep(Duration.ofMillis(2L * division.properties().maxRpcTimeoutMs()));
            expectSuccess(client.submit(client.emptyWrite()));
        }
    }

    private RaftPeerId slowestFollower() throws IOException {
        return division.getCommitInfos().stream()
                .sorted(Comparator.comparingLong(CommitInfoProto::getCommitIndex))
                .map(member -> RaftPeerId.valueOf(member.getServer().getId()))
                .filter(id ->
                        !id.equals(division.getId()) && division.getRaftConf().getPeer(id) != null)
                .findFirst()
                .orElseThrow(() -> new Expectations.Violation("the commit index of no follower is known"));
    }

    private List<RaftPeer> withScriptedPeers(int count) {
        List<RaftPeer> peers = new ArrayList<>(client.voters());
        for (int i = 1; i <= count; i++) {
            peers.add(new ScriptedPeer("new" + i, 0).peer());
        }
        return peers;
    }
}
