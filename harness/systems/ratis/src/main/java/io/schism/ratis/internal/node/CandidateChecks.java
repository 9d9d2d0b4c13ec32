package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.sleep;
import static org.apache.ratis.proto.RaftProtos.RaftPeerRole.CANDIDATE;
import static org.apache.ratis.proto.RaftProtos.RaftPeerRole.FOLLOWER;
import static org.apache.ratis.proto.RaftProtos.RaftPeerRole.LEADER;

import io.schism.ratis.internal.node.ScriptedFollower.Vote;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** The {@linkplain RunbookChecks operations} in which a {@link StandaloneServer} campaigns. */
final class CandidateChecks {

    private CandidateChecks() {}

    /** Starts a campaign, and requires a role after each of the two votes. */
    private static void campaign(
            ScriptedGroup group, Vote firstVote, RaftPeerRole between, Vote secondVote, RaftPeerRole after)
            throws IOException {
        group.first().vote = firstVote;
        group.second().vote = secondVote;
        group.second().hold();
        group.first().caller.nominate(group.node());
        requireEqual(group.info().getCurrentRole(), between, "the role after " + firstVote);
        group.second().release();
        settle();
        requireEqual(group.info().getCurrentRole(), after, "the role after " + firstVote + " and " + secondVote);
    }

    static void countVoteResults(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().start();
            campaign(group, Vote.GRANT, LEADER, Vote.DENY, LEADER);
            campaign(group, Vote.DENY, CANDIDATE, Vote.GRANT, LEADER);
            campaign(group, Vote.DENY, CANDIDATE, Vote.DENY, FOLLOWER);
            long term = group.info().getCurrentTerm();
            campaign(group, Vote.LATER_TERM, FOLLOWER, Vote.GRANT, FOLLOWER);
            require(
                    group.info().getCurrentTerm() > term + ScriptedFollower.TERMS_AHEAD,
                    "a candidate ignored a later term");
            // A voter that has lost its data must not count. Releases before 3.2 cannot tell.
            if (RequestVoteReplyProto.getDescriptor().findFieldByName("lastEntry") != null) {
                campaign(group, Vote.GRANT_WITH_EMPTY_LOG, CANDIDATE, Vote.DENY, FOLLOWER);
            }
            group.first().vote = Vote.SHUT_DOWN;
            group.second().hold();
            group.first().caller.nominate(group.node());
            await(() -> !group.info().isAlive(), "a candidate ignored a shutdown request");
        }
    }

    /** A voter reveals an empty log, and its vote then counts only until the first commit. Since Ratis 3.2. */
    static void requireNonEmptyLog(Testbed testbed) throws IOException {
        if (RequestVoteReplyProto.getDescriptor().findFieldByName("lastEntry") == null) {
            return;
        }
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().start();
            ScriptedPeer rival = group.second().caller;
            TermIndex first = TermIndex.valueOf(1, 0);
            long index = rival.requestPreVote(group.node().server(), first)
                    .getLastEntry()
                    .getIndex();
            requireEqual(index, RaftLog.INVALID_LOG_INDEX, "the last index in the vote of an empty log");
            campaign(group, Vote.GRANT_WITH_EMPTY_LOG, CANDIDATE, Vote.DENY, FOLLOWER);
            requireEqual(
                    TermIndex.valueOf(
                            rival.requestPreVote(group.node().server(), first).getLastEntry()),
                    first,
                    "the last entry in a vote");
        }
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.first().vote = Vote.GRANT_WITH_EMPTY_LOG;
            group.second().vote = Vote.GRANT_WITH_EMPTY_LOG;
            group.node().setFirstElectionTimeout("100ms");
            group.node().start();
            await(group.info()::isLeader, "a new group elected no leader");
        }
    }

    /** A new leader must reach the members that it knows only from its log, and later only from its snapshot. */
    static void inheritRaftConf(Testbed testbed) throws IOException {
        ScriptedFollower voter = testbed.createFollower("voter", 1);
        ScriptedFollower listener = testbed.createFollower("listener", 0);
        StandaloneServer node = StandaloneServer.follower(testbed);
        try (ScriptedGroup group = new ScriptedGroup(node, voter, listener)) {
            node.set("log.purge.gap", 1)
                    .set("log.purge.upto.snapshot.index", true)
                    .start();
            LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(1);
            entry.getConfigurationEntryBuilder()
                    .addPeers(StandaloneServer.SELF.getRaftPeerProto())
                    .addPeers(voter.peer().getRaftPeerProto())
                    .addListeners(listener.peer().getRaftPeerProto().toBuilder().setStartupRole(RaftPeerRole.LISTENER));
            voter.caller
                    .append(node.server(), 1, null, List.of(entry.build()), 0)
                    .join();
            voter.caller.nominate(node);
            await(group.info()::isLeaderReady, "an added voter did not become a ready leader");
            node.fill();
            group.requireCatchUp("with a leader that inherited it");
            expectSuccess(node.client().snapshot(1));
            group.write(1);
            group.elect();
            group.requireCatchUp("with a leader that restarted from a snapshot");
        }
    }

    /** A voter with a higher priority has a veto, unless it is down. */
    static void awaitHigherPriority(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.withPriorities(testbed, 1, 2)) {
            group.node().start();
            campaign(group, Vote.GRANT, CANDIDATE, Vote.DENY, FOLLOWER);
            campaign(group, Vote.GRANT, CANDIDATE, Vote.GRANT, LEADER);
            group.second().reachable = false;
            campaign(group, Vote.GRANT, LEADER, Vote.DENY, LEADER);
        }
    }

    static void endFirstElection(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.first().vote = Vote.DENY;
            group.second().vote = Vote.DENY;
            group.node().setFirstElectionTimeout("1ms");
            group.node().start();
            await(
                    () -> !group.first()
                            .takeRequests(RequestVoteRequestProto.class)
                            .isEmpty(),
                    "the first election timeout started no campaign");
            sleep(Duration.ofMillis(200));
            require(
                    group.first().takeRequests(RequestVoteRequestProto.class).size() <= 1,
                    "the first election timeout also applied to later campaigns");

            group.node().setFirstElectionTimeout("300ms");
            group.node().start();
            for (int i = 0; i < 5; i++) {
                group.append(1).join();
                sleep(Duration.ofMillis(100));
            }
            sleep(Duration.ofSeconds(1));
            require(
                    group.first().takeRequests(RequestVoteRequestProto.class).isEmpty(),
                    "the first election timeout still applied under a leader");
        }
    }

    static void pauseElections(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().start();
            expectSuccess(group.node().client().pauseElections(true));
            group.first().caller.nominate(group.node());
            require(!group.info().isLeader(), "a server won an election while its elections were paused");
            expectSuccess(group.node().client().pauseElections(false));
            campaign(group, Vote.GRANT, LEADER, Vote.GRANT, LEADER);
        }
    }

    /** A candidate needs both majorities, unless it was the single voter and is adding a second one. */
    static void countJointVotesAndSingleMode(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            group.node().start();
            List<RaftPeer> alone = List.of(StandaloneServer.SELF);
            List<RaftPeer> withFirst =
                    List.of(StandaloneServer.SELF, group.first().peer());
            List<RaftPeer> withSecond =
                    List.of(StandaloneServer.SELF, group.second().peer());
            appendJointVoters(group, group.voters(), withSecond);
            campaign(group, Vote.DENY, CANDIDATE, Vote.GRANT, LEADER);
            appendJointVoters(group, withFirst, withSecond);
            campaign(group, Vote.GRANT, CANDIDATE, Vote.GRANT, LEADER);
            appendJointVoters(group, withSecond, withFirst);
            campaign(group, Vote.GRANT, CANDIDATE, Vote.GRANT, LEADER);
            group.first().reachable = false;
            group.second().reachable = false;
            require(!winsJointly(group, withFirst, withSecond), "one of two voters won without votes");
            require(!winsJointly(group, List.of(group.first().peer()), withFirst), "a newcomer won without votes");
            require(!winsJointly(group, alone, group.voters()), "one of three new voters won without votes");
            require(winsJointly(group, alone, withFirst), "a single voter lost while it was adding a second one");
        }
    }

    /** After a restart in a joint configuration, a server follows. As a new voter, it can lead and end the change. */
    static void startInBothConfs(Testbed testbed) throws IOException {
        restartJointly(testbed, true, true);
        restartJointly(testbed, true, false);
        restartJointly(testbed, false, true);
    }

    private static void restartJointly(Testbed testbed, boolean inOld, boolean inNew) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            List<RaftPeer> others = List.of(group.first().peer(), group.second().peer());
            List<RaftPeer> old = inOld ? group.voters() : others;
            List<RaftPeer> next =
                    inNew ? List.of(StandaloneServer.SELF, group.first().peer()) : others;
            node.start();
            appendJointVoters(group, old, next);
            node.start();
            requireVoters(node, old, next);
            requireEqual(group.info().getRoleInfoProto().getRole(), FOLLOWER, "the reported role after a restart");
            if (inOld && inNew) {
                node.setFirstElectionTimeout("10ms");
                node.start();
            } else {
                require(group.append(1).join(), "a server in a joint configuration rejected an append");
                if (!inNew) {
                    return;
                }
                group.first().caller.nominate(node);
            }
            await(group.info()::isLeaderReady, "a server did not lead after a restart in a joint configuration");
            await(
                    () -> node.division().getRaftConf().getPreviousPeers().isEmpty(),
                    "a new leader did not leave joint consensus");
            requireVoters(node, List.of(), next);
            group.write(1);
        }
    }

    private static void requireVoters(StandaloneServer node, List<RaftPeer> old, List<RaftPeer> next)
            throws IOException {
        RaftConfiguration actual = node.division().getRaftConf();
        requireEqual(Set.copyOf(actual.getPreviousPeers()), Set.copyOf(old), "the set of previous voters");
        requireEqual(Set.copyOf(actual.getCurrentPeers()), Set.copyOf(next), "the set of voters");
    }

    private static boolean winsJointly(ScriptedGroup group, List<RaftPeer> old, List<RaftPeer> next)
            throws IOException {
        appendJointVoters(group, old, next);
        group.first().caller.nominate(group.node());
        return group.info().isLeader();
    }

    /** Sends the server a joint configuration as the leader of a new term. */
    static void appendJointVoters(ScriptedGroup group, List<RaftPeer> old, List<RaftPeer> next) throws IOException {
        RaftLog log = group.node().division().getRaftLog();
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(group.info().getCurrentTerm() + 1)
                .setIndex(log.getNextIndex())
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addAllOldPeers(
                                old.stream().map(RaftPeer::getRaftPeerProto).toList())
                        .addAllPeers(
                                next.stream().map(RaftPeer::getRaftPeerProto).toList()))
                .build();
        group.first()
                .caller
                .append(
                        group.node().server(),
                        entry.getTerm(),
                        log.getLastEntryTermIndex(),
                        List.of(entry),
                        RaftLog.INVALID_LOG_INDEX)
                .join();
    }
}
