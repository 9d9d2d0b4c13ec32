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
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.DivisionInfo;

/** The {@linkplain RunbookChecks operations} in which a {@link StandaloneServer} campaigns. Not thread-safe. */
final class CandidateChecks {
    private final Path scratch;
    private final ScriptedFollowers followers;

    /** A server with two voters, which respond in this order. */
    private record Election(StandaloneServer node, ScriptedFollower first, ScriptedFollower second)
            implements AutoCloseable {
        /** Starts a campaign, and requires a role after each of the two votes. */
        void expect(Vote firstVote, RaftPeerRole between, Vote secondVote, RaftPeerRole after) throws IOException {
            first.vote = firstVote;
            second.vote = secondVote;
            second.hold();
            first.caller.nominate(node);
            requireEqual(info().getCurrentRole(), between, "the role after " + firstVote);
            second.release();
            settle();
            requireEqual(info().getCurrentRole(), after, "the role after " + firstVote + " and " + secondVote);
        }

        DivisionInfo info() {
            return node.division().getInfo();
        }

        @Override
        public void close() throws IOException {
            node.close();
        }
    }

    CandidateChecks(Path scratch, ScriptedFollowers followers) {
        this.scratch = scratch;
        this.followers = followers;
    }

    /** The candidate and its first voter have priority 1. */
    private Election election(int priorityOfSecond) throws IOException {
        ScriptedFollower first = followers.create("first", 1);
        ScriptedFollower second = followers.create("second", priorityOfSecond);
        return new Election(
                StandaloneServer.follower(scratch, StandaloneServer.SELF, first.peer(), second.peer()), first, second);
    }

    void countVoteResults() throws IOException {
        try (Election election = election(1)) {
            election.node().start();
            election.expect(Vote.GRANT, LEADER, Vote.DENY, LEADER);
            election.expect(Vote.DENY, CANDIDATE, Vote.GRANT, LEADER);
            election.expect(Vote.DENY, CANDIDATE, Vote.DENY, FOLLOWER);
            long term = election.info().getCurrentTerm();
            election.expect(Vote.LATER_TERM, FOLLOWER, Vote.GRANT, FOLLOWER);
            require(
                    election.info().getCurrentTerm() > term + ScriptedFollower.TERMS_AHEAD,
                    "a candidate ignored a later term");
            // A voter that has lost its data must not count. Releases before 3.2 cannot tell.
            if (RequestVoteReplyProto.getDescriptor().findFieldByName("lastEntry") != null) {
                election.expect(Vote.GRANT_WITH_EMPTY_LOG, CANDIDATE, Vote.DENY, FOLLOWER);
            }
            election.first().vote = Vote.SHUT_DOWN;
            election.second().hold();
            election.first().caller.nominate(election.node());
            await(() -> !election.info().isAlive(), "a candidate that was told to shut down is still alive");
        }
    }

    /** A voter with a higher priority has a veto, unless it is down. */
    void awaitHigherPriority() throws IOException {
        try (Election election = election(2)) {
            election.node().start();
            election.expect(Vote.GRANT, CANDIDATE, Vote.DENY, FOLLOWER);
            election.expect(Vote.GRANT, CANDIDATE, Vote.GRANT, LEADER);
            election.second().reachable = false;
            election.expect(Vote.GRANT, LEADER, Vote.DENY, LEADER);
        }
    }

    void endFirstElection() throws IOException {
        try (Election election = election(1)) {
            election.first().vote = Vote.DENY;
            election.second().vote = Vote.DENY;
            election.node().setFirstElectionTimeout("1ms");
            election.node().start();
            await(
                    () -> !election.first()
                            .takeRequests(RequestVoteRequestProto.class)
                            .isEmpty(),
                    "the first election timeout started no campaign");
            sleep(Duration.ofMillis(200));
            require(
                    election.first().takeRequests(RequestVoteRequestProto.class).size() <= 1,
                    "the first election timeout also applied to later campaigns");
        }
    }

    void pauseElections() throws IOException {
        try (Election election = election(1)) {
            election.node().start();
            expectSuccess(election.node().client().pauseElections(true));
            election.first().caller.nominate(election.node());
            require(!election.info().isLeader(), "a server won an election while its elections were paused");
            expectSuccess(election.node().client().pauseElections(false));
            election.expect(Vote.GRANT, LEADER, Vote.GRANT, LEADER);
        }
    }
}
