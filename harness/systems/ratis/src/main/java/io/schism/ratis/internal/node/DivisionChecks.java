package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectError;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.requireVote;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.sleep;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogInfoProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReadIndexException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RetryCache;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** The {@linkplain RunbookChecks operations} on how a {@link StandaloneServer} admits and serves requests. */
final class DivisionChecks {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMillis(50);
    private static final TermIndex SHORT_LOG = TermIndex.valueOf(1, 0);
    private static final TermIndex LONG_LOG = TermIndex.valueOf(9, 9);

    private DivisionChecks() {}

    /** Entries that are still being written match only their own terms, and repeating them does not store them. */
    static void checkInconsistentAppendEntries(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            node.set("log.segment.size.max", "8KB").start();
            group.append(1).join();
            List<LogEntryProto> batch =
                    List.of(ScriptedPeer.entry(1, 1, 1), ScriptedPeer.entry(2, 2, 1), ScriptedPeer.entry(2, 3, 1));
            List<CompletableFuture<AppendEntriesReplyProto>> copies = new ArrayList<>();
            node.stateMachine().dataFlushed = new CompletableFuture<>();
            try {
                for (int i = 0; i < 2; i++) {
                    copies.add(group.first()
                            .caller
                            .append(node.server(), 2, TermIndex.valueOf(1, 0), batch, RaftLog.INVALID_LOG_INDEX));
                    settle();
                    require(!copies.get(i).isDone(), "an append ended before its entries were flushed");
                }
                for (TermIndex absent : List.of(
                        TermIndex.valueOf(3, 0),
                        TermIndex.valueOf(2, 1),
                        TermIndex.valueOf(1, 2),
                        TermIndex.valueOf(3, 3),
                        TermIndex.valueOf(2, 4),
                        TermIndex.valueOf(2, 5))) {
                    var reply = group.second()
                            .caller
                            .append(node.server(), 3, absent, List.of(), RaftLog.INVALID_LOG_INDEX);
                    requireEqual(reply.join().getResult(), AppendResult.INCONSISTENCY, "the result after " + absent);
                }
            } finally {
                node.stateMachine().dataFlushed.complete(null);
            }
            copies.forEach(CompletableFuture::join);
        }
    }

    /** A follower may reject entries that it has committed, but then has to ask the leader for later ones. */
    static void skipCommittedEntries(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().start();
            List<LogEntryProto> entries = new ArrayList<>();
            for (long index = 0; index < 3; index++) {
                entries.add(ScriptedPeer.entry(1, index, 1));
                group.append(1).join();
                ScriptedPeer leader = group.first().caller;
                leader.append(group.node().server(), 1, TermIndex.valueOf(1, index), List.of(), index)
                        .join();
                var reply = leader.append(group.node().server(), 1, null, entries, index)
                        .join();
                requireEqual(reply.getNextIndex(), index + 1, "the next index after committed entries");
                requireEqual(reply.getFollowerCommit(), index, "the reported commit index");
            }
        }
    }

    /** An entry from beyond its leader's term would let this log win elections against more complete ones. */
    static void assertEntries(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            node.start();
            group.append(1).join();
            group.append(1).join();
            ScriptedPeer leader = group.first().caller;
            TermIndex last = TermIndex.valueOf(1, 1);
            NodeLogging.expectError(true);
            try {
                for (List<LogEntryProto> batch : List.of(
                        List.of(ScriptedPeer.entry(2, 2, 1), ScriptedPeer.entry(3, 3, 1)),
                        List.of(ScriptedPeer.entry(2, 1, 1)))) {
                    require(
                            isRefused(() -> leader.append(node.server(), 2, last, batch, 0)
                                    .join()
                                    .getServerReply()
                                    .getSuccess()),
                            "a follower accepted an entry with an impossible term or index");
                }
            } finally {
                NodeLogging.expectError(false);
            }
        }
    }

    /** A live leader is safe from rivals, and none of these candidates may get a shutdown request. */
    static void recognizeCandidate(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            ScriptedPeer rival = group.second().caller;
            node.set("rpc.timeout.min", ELECTION_TIMEOUT.toMillis() + "ms").start();
            settle();
            requireVote(false, new ScriptedPeer("stranger", 1).requestPreVote(node.server(), LONG_LOG), "a stranger");
            group.append(1).join();
            sleep(ELECTION_TIMEOUT.multipliedBy(2));
            requireVote(true, rival.requestPreVote(node.server(), LONG_LOG), "the rival of a silent leader");

            node.set("rpc.timeout.min", "1min");
            group.elect();
            requireVote(false, rival.requestPreVote(node.server(), LONG_LOG), "the rival of a leader with a quorum");
            requireVote(false, rival.requestPreVote(node.server(), SHORT_LOG), "a member that lags");
            ScriptedFollower joining = testbed.createFollower("joining", 1);
            joining.hold();
            var unused = node.client().setMembers(group.votersWith(joining), List.of());
            settle();
            requireVote(false, joining.caller.requestPreVote(node.server(), SHORT_LOG), "a peer that is being added");
        }
        try (ScriptedGroup group = ScriptedGroup.withPriorities(testbed, 0, 0)) {
            group.node().start();
            for (TermIndex last : List.of(SHORT_LOG, LONG_LOG)) {
                requireVote(
                        true,
                        group.first().caller.requestPreVote(group.node().server(), last),
                        "a log that beats an empty one");
            }
        }
    }

    static void waitAfterLostMajorityHeartbeats(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node()
                    .set("rpc.timeout.min", "1s")
                    .set("rpc.timeout.max", "1100ms")
                    .set("sleep.deviation.threshold", "1min")
                    .set("leaderelection.leader.step-down.wait-time", "1min");
            group.elect();
            group.holdResponses();
            var unused = group.first().takeRequests(Object.class);
            sleep(ELECTION_TIMEOUT);
            await(() -> !group.info().isLeader(), "a leader without a quorum did not step down");
            sleep(ELECTION_TIMEOUT.multipliedBy(2));
            require(
                    group.first().takeRequests(RequestVoteRequestProto.class).isEmpty(),
                    "a former leader campaigned within its step-down wait time");
        }
    }

    /** A write that was rejected and then truncated runs once when it is retried. */
    static void queryCacheAfterTruncatedLogEntry(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.elect();
            StandaloneServer node = group.node();
            DirectClient client = node.client();
            RaftClientRequest.Builder write = client.emptyWrite();
            node.stateMachine().veto = new StateMachineException("vetoed", false);
            expectError(StateMachineException.class, () -> client.submit(write));
            settle();
            require(group.info().isLeader(), "a leader stepped down without leaderShouldStepDown");
            node.stateMachine().veto = null;

            TermIndex last = node.division().getRaftLog().getLastEntryTermIndex();
            group.holdResponses();
            CompletableFuture<RaftClientReply> truncated = client.submit(write);
            settle();
            LogEntryProto replacement = ScriptedPeer.entry(last.getTerm() + 1, last.getIndex() + 1, 1);
            group.first()
                    .caller
                    .append(node.server(), replacement.getTerm(), last, List.of(replacement), 0)
                    .join();
            expectError(NotLeaderException.class, () -> truncated);
            group.releaseResponses();
            group.first().caller.nominate(node);
            await(group.info()::isLeaderReady, "a former leader did not become ready");

            group.holdResponses();
            CompletableFuture<RaftClientReply> retry;
            CompletableFuture<RaftClientReply> concurrent;
            // If the cache locks itself to replace a failed attempt, both retries have seen that attempt by then.
            synchronized (node.division().getRetryCache()) {
                retry = AdministrationChecks.inBackground(() -> client.submit(write));
                concurrent = AdministrationChecks.inBackground(() -> client.submit(write));
            }
            group.releaseResponses();
            requireEqual(
                    expectSuccess(concurrent).getLogIndex(),
                    expectSuccess(retry).getLogIndex(),
                    "the index of a concurrent retry");

            node.stateMachine().veto = new StateMachineException("vetoed", true);
            expectError(StateMachineException.class, () -> node.write("vetoed"));
            await(() -> !group.info().isLeader(), "a leader ignored leaderShouldStepDown");
        }
    }

    static void takeSnapshotAsync(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("snapshot.creation.gap", 2).start();
            DirectClient client = node.client();
            ScriptedStateMachine machine = node.stateMachine();
            expectSuccess(node.write("first"));
            machine.broken = true;
            CompletableFuture<RaftClientReply> failed = client.snapshot(1, SNAPSHOT_TIMEOUT);
            await(failed::isDone, "a snapshot request outlasted its timeout");
            settle();
            machine.broken = false;

            machine.applyResult = new CompletableFuture<>();
            CompletableFuture<RaftClientReply> write = node.write("slow");
            settle();
            List<CompletableFuture<RaftClientReply>> requests = List.of(client.snapshot(1), client.snapshot(1));
            machine.applyResult.complete(Message.EMPTY);
            long index = expectSuccess(write).getLogIndex();
            for (CompletableFuture<RaftClientReply> request : requests) {
                requireEqual(expectSuccess(request).getLogIndex(), index, "the index of a concurrent snapshot");
            }
            for (long expected : List.of(index, index + 2)) {
                expectSuccess(node.write("counted"));
                requireEqual(
                        expectSuccess(client.snapshot(0)).getLogIndex(),
                        expected,
                        "the index of a snapshot with the configured creation gap");
            }
        }
    }

    static void reportLogInfoAndStatistics(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            node.set("retrycache.statistics.expirytime", "1ms").start();
            require(!node.client().groupInfo().getLogInfoProto().hasLastEntry(), "an empty log reports an entry");
            group.elect();
            RetryCache cache = node.division().getRetryCache();
            long cached = cache.getStatistics().size();
            RaftClientRequest.Builder write = node.client().emptyWrite();
            expectSuccess(node.client().submit(write));
            expectSuccess(node.client().submit(write));
            expectSuccess(node.client().snapshot(1));
            settle();
            RetryCache.Statistics statistics = cache.getStatistics();
            requireEqual(statistics.size(), cached + 1, "the size of the retry cache");
            require(statistics.hitCount() > 0 && statistics.hitRate() > 0, "the retry cache reports no hit");
            require(statistics.missCount() > 0 && statistics.missRate() > 0, "the retry cache reports no miss");

            TermIndex last = node.division().getRaftLog().getLastEntryTermIndex();
            LogInfoProto log = node.client().groupInfo().getLogInfoProto();
            for (TermIndexProto reported :
                    List.of(log.getApplied(), log.getCommitted(), log.getLastEntry(), log.getLastSnapshot())) {
                requireEqual(TermIndex.valueOf(reported), last, "a reported log index");
            }
            await(
                    () -> Arrays.equals(
                            group.info().getFollowerMatchIndices(), new long[] {last.getIndex(), last.getIndex()}),
                    "the reported match indexes differ from the acknowledged ones");
            expectSuccess(node.client().transferTo(null));
            requireEqual(
                    node.client().groupInfo().getCommitInfos().size(),
                    group.voters().size(),
                    "the number of commit indexes");
        }
    }

    /** A client chooses its next step by the type of an error. */
    static void replyWithReadException(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            node.set("read.option", "LINEARIZABLE").start();
            RaftServer server = node.server();
            DirectClient client = node.client();
            expectError(ReadIndexException.class, () -> client.submit(RaftClientRequest.readRequestType()));
            expectError(
                    NotLeaderException.class,
                    () -> client.submit(RaftClientRequest.messageStreamRequestType(1, 0, true)));
            expectError(
                    NotLeaderException.class,
                    () -> CompletableFuture.completedFuture(server.setConfiguration(new SetConfigurationRequest(
                            client.id(),
                            server.getId(),
                            RatisConfiguration.GROUP,
                            client.nextCallId(),
                            group.voters()))));
            expectError(NotLeaderException.class, () -> client.transferBlocking(server.getId()));
        }
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("read.option", "LINEARIZABLE").start();
            node.stateMachine().queryResult = CompletableFuture.failedFuture(new EOFException("scripted failure"));
            expectError(
                    EOFException.class,
                    () -> node.client().submitBlocking(RaftClientRequest.readRequestType(), Message.EMPTY));
            node.division().close();
            expectError(
                    ServerNotReadyException.class,
                    () -> node.client().submitBlocking(RaftClientRequest.staleReadRequestType(0), Message.EMPTY));
        }
    }

    /** Requests for another group must have no effect, and neither may those to a server that has closed. */
    static void assertGroupAndRunningState(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            group.elect();
            RaftGroupId foreign = RaftGroupId.valueOf(new UUID(1, 1));
            expectError(
                    GroupMismatchException.class,
                    () -> node.client().submit(node.client().emptyWrite().setGroupId(foreign)));
            expectSuccess(node.client().transferTo(null));
            long term = group.info().getCurrentTerm();
            node.division().close();
            ScriptedPeer peer = group.first().caller;
            for (Expectations.Condition accepted : List.<Expectations.Condition>of(
                    () -> peer.requestVote(node.server(), LONG_LOG.getTerm(), LONG_LOG)
                            .getServerReply()
                            .getSuccess(),
                    () -> peer.append(node.server(), term + 1, null, List.of(), 0)
                            .join()
                            .getServerReply()
                            .getSuccess(),
                    () -> peer.handOver(node.server(), TermIndex.valueOf(term, 1)))) {
                require(isRefused(accepted), "a closed server accepted the request of a peer");
                requireEqual(group.info().getCurrentTerm(), term, "the term of a closed server");
            }
        }
    }

    /** A server must not act on a term or a vote that it cannot store, even if the candidate asks again. */
    static void failToPersistMetadata(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().start();
            RaftServer server = group.node().server();
            ScriptedPeer peer = group.first().caller;
            Path metadata = group.node().directory().resolve("current/raft-meta");
            Files.deleteIfExists(metadata);
            Files.createDirectories(metadata.resolve("obstacle"));
            require(
                    isRefused(() -> peer.append(server, 1, null, List.of(), RaftLog.INVALID_LOG_INDEX)
                            .join()
                            .getServerReply()
                            .getSuccess()),
                    "a follower accepted a term that it could not store");
            for (int attempt = 0; attempt < 2; attempt++) {
                require(
                        isRefused(() -> peer.requestVote(server, 2, SHORT_LOG)
                                .getServerReply()
                                .getSuccess()),
                        "a follower granted a vote that it could not store");
            }
        }
    }

    private static boolean isRefused(Expectations.Condition accepted) throws IOException {
        try {
            return !accepted.holds();
        } catch (IOException | CompletionException refusal) {
            require(!Expectations.involvesNullPointer(refusal), "a refusal was caused by " + refusal);
            return true;
        }
    }

    /** A server that waits to be added to a group is still starting. */
    static void assertLifeCycleState(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.follower(testbed)) {
            node.start();
            DirectClient client = node.client();
            expectError(ServerNotReadyException.class, () -> client.snapshot(1));
            expectError(ServerNotReadyException.class, () -> client.pauseElections(true));
            expectError(ServerNotReadyException.class, () -> client.transferTo(null));
            expectError(
                    ServerNotReadyException.class,
                    () -> client.transferTo(node.server().getId()));
            expectError(
                    ServerNotReadyException.class, () -> client.setMembers(List.of(StandaloneServer.SELF), List.of()));
        }
    }
}
