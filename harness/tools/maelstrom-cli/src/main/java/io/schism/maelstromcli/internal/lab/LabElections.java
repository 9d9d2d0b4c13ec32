package io.schism.maelstromcli.internal.lab;

import static io.schism.checkers.raft.RaftMessage.MessageType.PRE_VOTE;
import static io.schism.checkers.raft.RaftMessage.MessageType.PRE_VOTE_RESPONSE;
import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE;
import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE_RESPONSE;
import static io.schism.maelstromcli.internal.lab.LabMessages.between;
import static io.schism.maelstromcli.internal.lab.LabMessages.campaigns;
import static io.schism.maelstromcli.internal.lab.LabMessages.grants;
import static io.schism.maelstromcli.internal.lab.LabMessages.leads;
import static io.schism.maelstromcli.internal.lab.LabNetwork.Fate.deliverIf;

import io.schism.checkers.raft.RaftMessage;
import io.schism.maelstromcli.internal.lab.LabCluster.Seen;
import io.schism.maelstromcli.internal.lab.LabNetwork.Fate;
import io.schism.maelstromcli.internal.lab.LabTrace.Leader;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Steers the elections of a script: who may campaign, and when each vote request arrives. */
final class LabElections {
    /** The refusals after which a candidate counts as stopped by pre-votes. */
    private static final int PRE_VOTE_REFUSALS = 4;

    /** The tries at a split vote in one attempt. A candidate that has fallen behind the voter may never catch up. */
    static final int SPLIT_ROUNDS = 5;

    /** The appends after which a node that stays quiet counts as a follower. It need not respond to heartbeats. */
    private static final int FOLLOWING = 3;

    /** The appends after which a follower's log is left as it is. Repairing it belongs to a later stage. */
    private static final int LAGGING = 10;

    private final LabCluster cluster;

    LabElections(LabCluster cluster) {
        this.cluster = cluster;
    }

    /** Heals the network, and returns a leader that all nodes follow. Sends no client request. */
    Leader settle() {
        cluster.heal();
        return awaitLeader(cluster.nodes());
    }

    /** Isolates the leader, and returns the one that the other nodes follow next. */
    Leader replace(Leader old) {
        cluster.partition(List.of(old.name()));
        return awaitLeader(cluster.except(old.name()));
    }

    private Leader awaitLeader(List<String> group) {
        cluster.awaitProgress(
                "a leader that " + String.join(", ", group) + " follow",
                ReplicationProgress::ofStaleLeader,
                () -> group.contains(cluster.leader().name())
                        && cluster.query(trace -> group.stream().allMatch(node -> follows(node, trace))));
        return cluster.leader();
    }

    private static boolean follows(String node, LabTrace trace) {
        boolean sameLog = trace.leader().end() == 0 || trace.caughtUp(node);
        return node.equals(trace.leader().name()) || trace.heard(node) >= (sameLog ? FOLLOWING : LAGGING);
    }

    /** Has the leader of three nodes vote for one of two candidates of a term, and returns the other's request. */
    RaftMessage splitVote() {
        Leader old = settle();
        String voter = old.name();
        List<String> candidates = cluster.except(voter);
        int start = holdVotes();
        long term = old.term() + 1;
        for (int round = 0; round < SPLIT_ROUNDS; round++) {
            RaftMessage first = request(candidates.get(0), voter, term, start);
            RaftMessage second = request(candidates.get(1), voter, term, start);
            if (first.term() == second.term() && grants(deliver(first), first)) {
                return second;
            }
            term = Math.max(term, cluster.query(trace -> trace.term(voter))) + 1;
        }
        throw new LabCluster.NotSetUpException(voter + " granted none of the vote requests");
    }

    /** Makes a node time out first, and drops the vote requests of all other nodes. */
    void elect(String node) {
        AtomicBoolean campaigned = new AtomicBoolean();
        cluster.filter("elect " + node, m -> {
            if (m.from().equals(node)) {
                campaigned.compareAndSet(false, campaigns(m));
                return Fate.DELIVER;
            }
            return deliverIf(!campaigns(m) && !(leads(m) && (campaigned.get() || m.to().equals(node))));
        });
        cluster.await(node + " to be elected", () -> cluster.leader().name().equals(node));
        cluster.heal();
    }

    /** Holds the vote requests and stops replication. Refusals still tell a candidate the term. Returns a mark. */
    int holdVotes() {
        cluster.filter("hold vote requests, and drop appends", m -> switch (m.type()) {
            case PRE_VOTE, PRE_VOTE_RESPONSE -> Fate.DELIVER;
            case VOTE -> Fate.HOLD;
            case VOTE_RESPONSE -> deliverIf(m.rejected());
            default -> Fate.DROP;
        });
        return cluster.mark();
    }

    RaftMessage awaitCampaign(String node, int mark) {
        return cluster.awaitSent(
                        node + " to campaign",
                        mark,
                        m -> campaigns(m) && m.from().equals(node))
                .message();
    }

    RaftMessage request(String candidate, String voter, long minTerm, int mark) {
        return cluster.awaitSent(
                        candidate + " to campaign",
                        mark,
                        m -> m.type() == VOTE && between(m, candidate, voter) && m.term() >= minTerm)
                .message();
    }

    /**
     * Delivers a candidate's vote requests until one arrives in a term in which the voter has not voted yet. Only the
     * election restriction can then deny the vote. Gives up after repeated rejections of its pre-votes.
     */
    void ask(String candidate, String voter, int mark) {
        int next = mark;
        int refusedPreVotes = 0;
        while (refusedPreVotes < PRE_VOTE_REFUSALS) {
            Seen seen = cluster.awaitSent(
                    candidate + " to ask " + voter + " before that has voted for itself",
                    next,
                    m -> m.type() == VOTE
                            ? between(m, candidate, voter)
                            : m.type() == PRE_VOTE_RESPONSE && m.rejected() && between(m, voter, candidate));
            next = seen.next();
            RaftMessage request = seen.message();
            if (request.type() != VOTE) {
                refusedPreVotes++;
                continue;
            }
            boolean newTerm = request.term() > cluster.query(trace -> trace.term(voter));
            RaftMessage response = deliver(request);
            if (newTerm
                    && (response.type() != VOTE_RESPONSE || response.term() <= request.term())
                    && !cluster.query(trace -> trace.campaigned(voter, request.term()))) {
                return;
            }
        }
    }

    /** Delivers a vote request, and returns the response. Some nodes refuse silently, and just campaign later. */
    RaftMessage deliver(RaftMessage request) {
        String voter = request.to();
        long silent = Math.max(request.term(), cluster.query(trace -> trace.term(voter))) + 2;
        int mark = cluster.mark();
        cluster.release(request);
        return cluster.awaitSent(
                        voter + " to respond to a vote request",
                        mark,
                        m -> m.type() == VOTE_RESPONSE
                                ? between(m, voter, request.from())
                                : m.type() == VOTE && m.from().equals(voter) && m.term() >= silent)
                .message();
    }
}
