package io.schism.maelstromcli.internal.lab;

import static io.schism.checkers.raft.RaftMessage.MessageType.PRE_VOTE;
import static io.schism.checkers.raft.RaftMessage.MessageType.PRE_VOTE_RESPONSE;
import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE;
import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE_RESPONSE;
import static io.schism.maelstromcli.internal.lab.LabMessages.between;
import static io.schism.maelstromcli.internal.lab.LabMessages.campaigns;
import static io.schism.maelstromcli.internal.lab.LabMessages.leads;
import static io.schism.maelstromcli.internal.lab.LabNetwork.Fate.deliverIf;

import io.schism.checkers.raft.RaftMessage;
import io.schism.maelstromcli.internal.lab.LabCluster.Seen;
import io.schism.maelstromcli.internal.lab.LabNetwork.Fate;
import java.util.concurrent.atomic.AtomicBoolean;

/** Steers the elections of a script: who may campaign, and when each vote request arrives. */
final class LabElections {
    /** The refusals after which a candidate counts as stopped by pre-votes. */
    private static final int PRE_VOTE_REFUSALS = 4;

    private final LabCluster cluster;

    LabElections(LabCluster cluster) {
        this.cluster = cluster;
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
        cluster.await(
                node + " to be elected",
                () -> cluster.query(LabTrace::leader).name().equals(node));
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
