package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.expectError;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.requireVote;
import static io.schism.ratis.internal.node.StandaloneServer.SELF;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Sends a follower random votes, pre-votes, heartbeats and configurations from competing peers, and restarts it. Its
 * responses, term, leader and members must follow Figure 2 and section 6 of the Raft paper. Single-use.
 */
final class VoterModel {
    private static final int RESTARTS = 3;
    private static final int ACTIONS_PER_START = 200;

    /** Their priorities surround that of the server. */
    private static final List<ScriptedPeer> PEERS =
            List.of(new ScriptedPeer("lower", 0), new ScriptedPeer("equal", 1), new ScriptedPeer("higher", 2));

    private static final List<RaftPeer> FOUNDERS = Stream.concat(
                    Stream.of(SELF), PEERS.stream().map(ScriptedPeer::peer))
            .toList();

    private final StandaloneServer node;
    private final SplittableRandom random;
    private final List<Entry> log = new ArrayList<>();
    private final Map<Long, ScriptedPeer> votes = new HashMap<>();
    private final Map<Long, ScriptedPeer> leaders = new HashMap<>();
    private long term = 1;

    /** Ratis 3.3.0 treats its vote as spent in the term of a restart. */
    private long restartTerm;

    /** An entry, and the voters of a log that ends with it. */
    private record Entry(TermIndex id, List<RaftPeer> voters) {}

    private VoterModel(StandaloneServer node, long seed) {
        this.node = node;
        random = new SplittableRandom(seed);
    }

    static void recognizeLeadersAndCandidates(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.follower(testbed, FOUNDERS.toArray(RaftPeer[]::new))) {
            node.set("log.segment.size.max", "8KB").start();
            new VoterModel(node, testbed.seed(1)).run();
        }
    }

    private void run() throws IOException {
        replaceFrom(0);
        configure(FOUNDERS.subList(1, FOUNDERS.size()));
        replaceFrom(1);
        for (int start = 0; start < RESTARTS; start++) {
            for (int action = 0; action < ACTIONS_PER_START; action++) {
                compareState();
                switch (random.nextInt(20)) {
                    case 0 -> replaceFrom(Math.max(1, log.size() - random.nextInt(3)));
                    case 1 -> configure(drawVoters());
                    case 2, 3, 4, 5 -> heartbeat(drawPeer(), drawTerm());
                    case 6 -> handOverWithoutLeading(drawPeer());
                    default -> requestVote(drawPeer(), drawTerm(), random.nextBoolean());
                }
            }
            restart();
        }
        compareState();
    }

    private ScriptedPeer drawPeer() {
        return PEERS.get(random.nextInt(PEERS.size()));
    }

    private long drawTerm() {
        return random.nextBoolean() ? term : term + random.nextInt(-1, 2);
    }

    private List<RaftPeer> drawVoters() {
        List<RaftPeer> voters = new ArrayList<>(FOUNDERS);
        voters.remove(random.nextInt(voters.size()));
        return voters;
    }

    private Entry last() {
        return log.get(log.size() - 1);
    }

    /** A server outside its configuration would wait for a leader before it responds to candidates. */
    private void restart() throws IOException {
        if (!last().voters().contains(SELF)) {
            configure(FOUNDERS);
        }
        node.start();
        leaders.clear();
        restartTerm = term;
    }

    /** Only a command replaces entries, because Ratis 3.3.0 ignores a configuration that does. */
    private void replaceFrom(int index) throws IOException {
        log.subList(index, log.size()).clear();
        append(ScriptedPeer.entry(++term, index, 1), log.isEmpty() ? FOUNDERS : last().voters());
    }

    private void configure(List<RaftPeer> voters) throws IOException {
        LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(++term).setIndex(log.size());
        voters.forEach(voter -> entry.getConfigurationEntryBuilder().addPeers(voter.getRaftPeerProto()));
        append(entry.build(), voters);
    }

    private void append(LogEntryProto entry, List<RaftPeer> voters) throws IOException {
        ScriptedPeer leader = drawPeer();
        leaders.put(term, leader);
        var reply = leader.append(node.server(), term, log.isEmpty() ? null : last().id(), List.of(entry), 0);
        requireEqual(reply.join().getResult(), AppendResult.SUCCESS, "the result of a new leader's append");
        log.add(new Entry(TermIndex.valueOf(entry), voters));
    }

    private void heartbeat(ScriptedPeer sender, long senderTerm) throws IOException {
        boolean leads = senderTerm >= term
                && leaders.computeIfAbsent(senderTerm, unused -> sender).equals(sender);
        var reply = sender.append(node.server(), senderTerm, last().id(), List.of(), 0)
                .join();
        requireEqual(
                reply.getResult(),
                leads ? AppendResult.SUCCESS : AppendResult.NOT_LEADER,
                "the result of a heartbeat of term " + senderTerm + " in term " + term);
        requireEqual(reply.getServerReply().getSuccess(), leads, "the success flag of " + reply.getResult());
        if (leads) {
            requireEqual(reply.getNextIndex(), (long) log.size(), "the next index in a heartbeat response");
            requireEqual(reply.getFollowerCommit(), 0L, "the commit index in a heartbeat response");
        }
        term = Math.max(term, senderTerm);
    }

    /** The sender's log is no reason to refuse, because it equals that of the server. */
    private void handOverWithoutLeading(ScriptedPeer sender) throws IOException {
        boolean leads = sender.equals(leaders.get(term));
        if (!leads && (last().id().getTerm() < term || followsRivalOf(sender))) {
            require(!sender.handOver(node.server(), last().id()), "a follower accepted a transfer from a non-leader");
        }
    }

    private boolean followsRivalOf(ScriptedPeer peer) {
        return !leaders.getOrDefault(term, peer).equals(peer);
    }

    private void requestVote(ScriptedPeer candidate, long candidateTerm, boolean preVote) throws IOException {
        if (!preVote && candidate.equals(leaders.get(candidateTerm))) {
            return;
        }
        TermIndex own = last().id();
        TermIndex offered = random.nextBoolean()
                ? own
                : TermIndex.valueOf(own.getTerm() + random.nextInt(-1, 2), own.getIndex() + random.nextInt(-1, 2));
        if (offered.getTerm() > candidateTerm) {
            return;
        }
        RequestVoteReplyProto reply = preVote
                ? candidate.requestPreVote(node.server(), candidateTerm, offered)
                : candidate.requestVote(node.server(), candidateTerm, offered);
        boolean granted = reply.getServerReply().getSuccess();
        boolean member = last().voters().contains(candidate.peer());
        if (!preVote && (member || reply.getTerm() == candidateTerm)) {
            term = Math.max(term, candidateTerm);
        }
        boolean available = preVote
                || (candidateTerm == term && votes.getOrDefault(term, candidate).equals(candidate));
        boolean allowed = member && available && !followsRivalOf(candidate) && isPreferable(candidate, offered);
        boolean optional =
                candidateTerm < term || term == restartTerm || !last().voters().contains(SELF);
        requireVote(
                allowed && (granted || !optional),
                reply,
                "%s with term %d and last entry %s, by a follower with term %d and last entry %s%s"
                        .formatted(
                                candidate.peer().getId(),
                                candidateTerm,
                                offered,
                                term,
                                own,
                                preVote ? " (pre-vote)" : ""));
        if (!preVote) {
            requireEqual(reply.getTerm(), term, "the term of a vote response");
            if (granted) {
                votes.put(term, candidate);
            }
        }
    }

    /** Between equal logs, the priorities decide. A server that has been removed has none. */
    private boolean isPreferable(ScriptedPeer candidate, TermIndex offered) {
        return offered.equals(last().id())
                ? candidate.peer().getPriority() >= SELF.getPriority()
                        || !last().voters().contains(SELF)
                : offered.compareTo(last().id()) > 0;
    }

    private void compareState() throws IOException {
        DivisionInfo info = node.division().getInfo();
        Optional<RaftPeer> leader = Optional.ofNullable(leaders.get(term)).map(ScriptedPeer::peer);
        Set<RaftPeer> voters = Set.copyOf(last().voters());
        requireEqual(info.getCurrentRole(), RaftPeerRole.FOLLOWER, "the role of a voter");
        requireEqual(info.getCurrentTerm(), term, "the term of a voter");
        requireEqual(info.getLeaderId(), leader.map(RaftPeer::getId).orElse(null), "the leader of term " + term);
        requireEqual(Set.copyOf(node.client().voters()), voters, "the set of voters");
        NotLeaderException redirect = expectError(NotLeaderException.class, () -> node.write("redirected"));
        requireEqual(Set.copyOf(redirect.getPeers()), voters, "the set of suggested peers");
        if (leader.map(voters::contains).orElse(true)) {
            requireEqual(redirect.getSuggestedLeader(), leader.orElse(null), "the suggested leader");
            requireEqual(
                    info.getRoleInfoProto()
                            .getFollowerInfo()
                            .getLeaderInfo()
                            .getId()
                            .getAddress(),
                    leader.map(RaftPeer::getAddress).orElse(""),
                    "the reported address of the leader");
        }
    }
}
