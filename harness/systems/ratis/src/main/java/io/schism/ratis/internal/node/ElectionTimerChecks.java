package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.requireVote;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.sleep;
import static io.schism.ratis.internal.node.StandaloneServer.SELF;

import io.schism.ratis.internal.node.ScriptedFollower.Vote;
import io.schism.ratis.internal.node.ScriptedStateMachine.Event;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.function.CheckedRunnable;

/** The {@linkplain RunbookChecks operations} on when a {@link StandaloneServer} starts and abandons a campaign. */
final class ElectionTimerChecks {
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(300);
    private static final Duration MAX_TIMEOUT = Duration.ofMillis(500);

    /** A follower checks its timer only once per timeout, and the clock advances in ticks. */
    private static final Duration SILENCE = MAX_TIMEOUT.multipliedBy(3);

    private ElectionTimerChecks() {}

    /** Starts a server with short timeouts, whose peers deny their votes. */
    private static void start(ScriptedGroup group) throws IOException {
        group.first().vote = Vote.DENY;
        group.second().vote = Vote.DENY;
        for (String key : List.of("rpc.timeout", "rpc.first-election.timeout")) {
            group.node()
                    .set(key + ".min", MIN_TIMEOUT.toMillis() + "ms")
                    .set(key + ".max", MAX_TIMEOUT.toMillis() + "ms");
        }
        group.node().start();
    }

    /** An early campaign would break the leader's lease, and a missing one the failover. */
    static void updateLastRpcTime(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            requireTimerReset(group, "its start", () -> start(group));
            RaftServer server = group.node().server();
            ScriptedPeer peer = group.first().caller;
            TermIndex last = TermIndex.valueOf(1, 0);
            requireTimerReset(group, "an append", () -> group.append(1).join());
            requireTimerReset(
                    group,
                    "a heartbeat",
                    () -> peer.append(server, 1, last, List.of(), 0).join());
            requireTimerReset(
                    group,
                    "a rejected append",
                    () -> peer.append(server, 1, TermIndex.valueOf(1, 9), List.of(), 0)
                            .join());
            requireTimerReset(group, "a vote", () -> peer.requestVote(server, 2, last));
            requireTimerReset(
                    group,
                    "a snapshot chunk",
                    () -> peer.sendChunk(server, 2, ProtocolChecks.chunk(TermIndex.valueOf(2, 9), 0, "a")));
            await(
                    () -> {
                        peer.append(server, 1, last, List.of(), 0).join();
                        requireVote(false, peer.requestVote(server, 1, last), "an earlier term");
                        return group.campaigned();
                    },
                    "requests of an earlier term kept a follower from campaigning");
        }
    }

    private static void requireTimerReset(ScriptedGroup group, String cause, CheckedRunnable<IOException> action)
            throws IOException {
        sleep(MIN_TIMEOUT.dividedBy(2));
        long start = System.nanoTime();
        action.run();
        var unused = group.campaigned();
        await(group::campaigned, "a follower did not campaign after " + cause);
        Duration waited = Duration.ofNanos(System.nanoTime() - start);
        require(
                waited.compareTo(MIN_TIMEOUT) >= 0 && waited.compareTo(SILENCE) <= 0,
                "a follower campaigned " + waited.toMillis() + " ms after " + cause);
    }

    /** The leader is not to blame while an append waits for the follower's own disk. */
    static void awaitOutstandingOp(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            start(group);
            ScriptedStateMachine machine = group.node().stateMachine();
            machine.dataFlushed = new CompletableFuture<>();
            CompletableFuture<Boolean> append = group.append(1);
            sleep(SILENCE);
            RoleInfoProto role = group.info().getRoleInfoProto();
            machine.dataFlushed.complete(null);
            require(!group.campaigned(), "a follower campaigned during a slow append");
            requireEqual(role.getFollowerInfo().getOutstandingOp(), 1, "the reported number of outstanding appends");
            require(
                    role.getRoleElapsedTimeMs() >= MAX_TIMEOUT.toMillis()
                            && role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs()
                                    >= MAX_TIMEOUT.toMillis(),
                    "a follower underreports the time in its role or since the last request");
            append.join();
            group.holdResponses();
            await(group::campaigned, "a follower did not campaign after a slow append");
            settle();
            requireEqual(group.info().getLeaderId(), null, "the leader of a candidate");
            role = group.info().getRoleInfoProto();
            require(
                    role.getRoleElapsedTimeMs() < SILENCE.toMillis()
                            && role.getCandidateInfo().getLastLeaderElapsedTimeMs() > 0,
                    "a candidate misreports the time in its role or without a leader");
        }
    }

    /** The votes of a term may be split, so each further round needs a new one. A pre-vote uses up none. */
    static void askForVotesAfterTimeout(Testbed testbed) throws IOException {
        for (boolean preVote : List.of(true, false)) {
            try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
                group.node().set("leaderelection.pre-vote", preVote);
                group.second().hold();
                start(group);
                sleep(MAX_TIMEOUT.multipliedBy(2));
                requireEqual(group.info().getCurrentTerm() == 0, preVote, "whether failed campaigns kept the term");
                group.first().caller.nominate(group.node());
                long lostTerm = group.info().getCurrentTerm();
                sleep(MAX_TIMEOUT.multipliedBy(2));
                require(!group.info().isLeader(), "a candidate won by timing out");
                group.first().vote = Vote.GRANT;
                await(group.info()::isLeaderReady, "a candidate did not win a later round");
                require(group.info().getCurrentTerm() > lostTerm, "a candidate reused the term of a lost round");
            }
        }
    }

    static void passInSingleMode(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.holdResponses();
            start(group);
            CandidateChecks.appendJointVoters(
                    group, List.of(SELF), List.of(SELF, group.first().peer()));
            await(() -> group.info().getCurrentTerm() > 1, "a single voter lost a pre-vote while adding a silent one");
            await(group.info()::isLeader, "a single voter lost while adding a silent one");
        }
    }

    /** Its log may be the only one that can win, so a former leader must not abstain forever. */
    static void endStepDownWaitTime(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().set("leaderelection.leader.step-down.wait-time", "1s");
            start(group);
            group.first().vote = Vote.GRANT;
            await(group.info()::isLeaderReady, "a leader did not become ready");
            group.holdResponses();
            var unused = group.campaigned();
            await(() -> !group.info().isLeader(), "a leader without a quorum did not step down");
            await(group::campaigned, "a former leader did not campaign after its step-down wait time");
        }
    }

    /** A server that is being added is not in its configuration either, but has to stay. */
    static void shutDownIfNotInConf(Testbed testbed) throws IOException {
        ScriptedFollower leader = testbed.createFollower("first", 1);
        ScriptedFollower other = testbed.createFollower("second", 1);
        try (ScriptedGroup group = new ScriptedGroup(StandaloneServer.follower(testbed), leader, other)) {
            start(group);
            leader.caller.stage(group.node().server(), 1);
            sleep(SILENCE);
            require(group.info().isAlive() && group.info().isFollower(), "a server timed out while it was being added");
            CandidateChecks.appendJointVoters(group, List.of(), group.voters());
            await(group::campaigned, "an added voter did not campaign");
            CandidateChecks.appendJointVoters(group, List.of(), List.of(leader.peer(), other.peer()));
            RaftLog log = group.node().division().getRaftLog();
            leader.caller
                    .append(
                            group.node().server(),
                            group.info().getCurrentTerm(),
                            log.getLastEntryTermIndex(),
                            List.of(),
                            log.getNextIndex() - 1)
                    .join();
            await(() -> !group.info().isAlive(), "a removed voter did not shut down");
            await(
                    () -> group.node().stateMachine().events.contains(Event.SERVER_SHUT_DOWN),
                    "notifyServerShutdown is missing");
        }
    }
}
