package io.schism.maelstromcli.internal.lab;

import static io.schism.checkers.raft.RaftMessage.MessageType.APPEND;
import static io.schism.checkers.raft.RaftMessage.MessageType.APPEND_RESPONSE;
import static io.schism.checkers.raft.RaftMessage.MessageType.PRE_VOTE;
import static io.schism.checkers.raft.RaftMessage.MessageType.PRE_VOTE_RESPONSE;
import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE;
import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE_RESPONSE;
import static io.schism.maelstromcli.internal.lab.LabCluster.NotSetUpException.require;
import static io.schism.maelstromcli.internal.lab.LabMessages.between;
import static io.schism.maelstromcli.internal.lab.LabMessages.campaigns;
import static io.schism.maelstromcli.internal.lab.LabMessages.grants;
import static io.schism.maelstromcli.internal.lab.LabMessages.involves;
import static io.schism.maelstromcli.internal.lab.LabMessages.isPreVote;
import static io.schism.maelstromcli.internal.lab.LabMessages.isRequest;
import static io.schism.maelstromcli.internal.lab.LabMessages.leads;
import static io.schism.maelstromcli.internal.lab.LabNetwork.Fate.deliverIf;

import io.schism.checkers.history.Operation;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.maelstromcli.internal.lab.LabCluster.CaseOverException;
import io.schism.maelstromcli.internal.lab.LabCluster.NotSetUpException;
import io.schism.maelstromcli.internal.lab.LabCluster.Seen;
import io.schism.maelstromcli.internal.lab.LabNetwork.Copy;
import io.schism.maelstromcli.internal.lab.LabNetwork.Fate;
import io.schism.maelstromcli.internal.lab.LabTrace.Leader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The scripts of the {@linkplain LabCase cases}. The nodes' timers run freely, so a script waits for what it needs,
 * and throws {@link NotSetUpException} if they get in its way. The {@link LabTrace} checks the rules.
 */
final class LabScripts {
    /** The key that every case after the first stage writes first. */
    private static final long KEY = 0;

    /** More entries than a new leader and a few retries add to the other logs. */
    private static final int LONGER_LOG = 8;

    /** More entries than most nodes that limit their appends put into one. */
    private static final int BACKLOG = 128;

    /** The time in which a node is expected to act on a message. */
    private static final Duration REACTION = Duration.ofMillis(300);

    /** The time in which a node that serves reads locally is expected to respond. */
    private static final Duration LOCAL_READ = Duration.ofSeconds(2);

    /** The least number of election timeouts for which an idle leader must last. */
    private static final int STABLE_TIMEOUTS = 2;

    private final LabCluster cluster;
    private final LabClient client;
    private final LabElections elections;

    LabScripts(LabCluster cluster) {
        this.cluster = cluster;
        this.client = new LabClient(cluster);
        this.elections = new LabElections(cluster);
    }

    void election() {
        elections.replace(elections.settle());
        elections.settle();
    }

    void minorityElection() {
        List<String> minority = cluster.except(elections.settle().name()).subList(0, 2);
        cluster.partition(minority);
        cluster.awaitSent(
                "a vote between " + String.join(" and ", minority),
                cluster.mark(),
                m -> (m.type() == VOTE_RESPONSE || m.type() == PRE_VOTE_RESPONSE)
                        && !m.rejected()
                        && minority.containsAll(List.of(m.from(), m.to())));
        cluster.pause(REACTION);
        cluster.awaitSent(
                "the minority to campaign again", cluster.mark(), m -> campaigns(m) && minority.contains(m.from()));
    }

    void splitVote(boolean restart) {
        RaftMessage second = elections.splitVote();
        String voter = second.to();
        if (restart) {
            cluster.restart(voter);
        }
        RaftMessage response = elections.deliver(second);
        require(
                response.type() != VOTE_RESPONSE || response.term() <= second.term(),
                voter + " timed out before the second vote request");
        redeliver(Copy.DUPLICATE, voter, second::equals);
        cluster.pause(REACTION);
    }

    void voteAfterAppend() {
        // If leaders begin their terms with an entry, the voter misses one. It will then reject the winner's first
        // append, so the loser's log stays good enough.
        Leader old = elections.settle();
        String voter = old.name();
        String next = elections.replace(old).name();
        String other = cluster.except(voter, next).get(0);
        int start = elections.holdVotes();
        RaftMessage deposing = elections.request(other, next, cluster.leader().term() + 1, start);
        cluster.release(deposing);
        for (long term = deposing.term() + 1; term <= deposing.term() + LabElections.SPLIT_ROUNDS; term++) {
            RaftMessage one = elections.request(next, voter, term, start);
            RaftMessage another = elections.request(other, voter, term, start);
            boolean oneCanWin = cluster.query(trace -> trace.term(next)) == term;
            RaftMessage winner = oneCanWin ? one : another;
            if (one.term() == another.term() && grants(elections.deliver(winner), winner)) {
                int mark = cluster.mark();
                redeliver(Copy.LATE, winner.from(), m -> grants(m, winner));
                RaftMessage append = cluster.awaitSent(
                                winner.from() + " to lead", mark, m -> isRequest(m) && between(m, winner.from(), voter))
                        .message();
                require(leads(append), winner.from() + " timed out before it had the vote");
                redeliver(Copy.LATE, voter, append::equals);
                RaftMessage response = elections.deliver(oneCanWin ? another : one);
                require(
                        response.type() != VOTE_RESPONSE || response.term() <= term,
                        voter + " timed out before the second vote request");
                return;
            }
        }
        throw new LabCluster.NotSetUpException(voter + " granted none of the vote requests");
    }

    void electionRestriction(boolean restart) {
        String behind = cluster.except(settle().name()).get(0);
        cluster.partition(List.of(behind));
        int start = cluster.mark();
        Leader leader = client.write(KEY, 0);
        require(!leader.name().equals(behind), behind + " became the leader too early");
        elections.awaitCampaign(behind, start);
        String voter = cluster.except(behind, leader.name()).get(0);
        int held = elections.holdVotes();
        if (restart) {
            cluster.restart(voter);
        }
        elections.ask(behind, voter, held);
    }

    void longerLog() {
        Leader old = settle();
        String stale = old.name();
        cluster.filter(
                "isolate " + stale + ", except for vote requests to it",
                m -> deliverIf(!involves(m, stale) || (m.type() == VOTE && m.to().equals(stale))));
        int start = cluster.mark();
        client.submit(stale, LONGER_LOG);
        Leader leader = client.write(KEY, old.term());
        require(
                elections.awaitCampaign(stale, start).index() >= leader.end(),
                stale + " did not append the requests that it received");
        elections.ask(stale, cluster.except(stale, leader.name()).get(0), elections.holdVotes());
    }

    /** Returns the key of a write that the deposed leader received, and that was overwritten. */
    long conflictingLogs() {
        Leader old = settle();
        String stale = old.name();
        cluster.partition(List.of(stale));
        long overwritten = cluster.newKey();
        client.submit(stale, LONGER_LOG);
        Leader second = client.write(KEY, old.term());
        // Only a new leader starts from the end of its log, which is past the conflict.
        cluster.filter(
                "isolate " + stale + " and " + second.name(),
                m -> deliverIf(!involves(m, stale) && !involves(m, second.name())));
        cluster.await("another election", () -> cluster.leader().term() > second.term());
        // The second leader would repair the log from before the conflict, so it steps down first.
        cluster.partition(List.of(stale));
        cluster.await(
                second.name() + " to step down",
                () -> cluster.query(trace -> trace.term(second.name()) > second.term()));
        client.settle(cluster.newKey());
        elections.elect(stale);
        client.settle(cluster.newKey());
        return overwritten;
    }

    void readAfterFailover() {
        client.read(conflictingLogs());
        client.read(KEY);
    }

    void commitQuorum() {
        Leader old = settle();
        String follower = cluster.except(old.name()).get(0);
        cluster.partition(List.of(old.name(), follower));
        int start = cluster.mark();
        CompletableFuture<Operation> write = cluster.write(old.name(), KEY);
        Seen ack = awaitAck(old, follower, old.end(), start);
        awaitReaction(old, ack);
        if (write.isDone() && write.join().type() == Operation.Type.OK) {
            cluster.fail(LabViolation.of(
                    RaftRule.COMMIT_BY_QUORUM.id(),
                    RaftRule.COMMIT_BY_QUORUM.describe(),
                    "%s responded with write_ok to a write that only %s acknowledged".formatted(old.name(), follower),
                    List.of(ack.event())));
        }
    }

    void figure8() {
        Leader old = settle();
        // A leader that begins its term with an entry sends it with the old ones, unless they fill a whole append.
        figure8(old, old.end() > 1 && cluster.query(LabTrace::hasEntryWithoutKey) ? BACKLOG : 2);
    }

    private void figure8(Leader old, int oldEntries) {
        String name = old.name();
        int start = elections.holdVotes();
        client.submit(name, oldEntries);
        cluster.filter("isolate " + name + " until it steps down", m -> switch (m.type()) {
            case PRE_VOTE, PRE_VOTE_RESPONSE -> Fate.DELIVER;
            case VOTE ->
                m.from().equals(name) ? Fate.HOLD : deliverIf(m.to().equals(name) && m.term() == old.term() + 1);
            default -> Fate.DROP;
        });
        long last = cluster.awaitSent(
                        name + " to campaign",
                        start,
                        m -> m.type() == VOTE && m.from().equals(name))
                .message()
                .index();
        require(last > old.end(), name + " did not append the requests that it received");
        cluster.filter("elect " + name + ", and drop acknowledgements of its new entries", m -> switch (m.type()) {
            case PRE_VOTE, VOTE -> deliverIf(m.from().equals(name));
            case APPEND_RESPONSE -> deliverIf(m.rejected() || m.index() <= last);
            default -> Fate.DELIVER;
        });
        cluster.await(name + " to be elected again", () -> cluster.leader().term() > old.term());
        Leader again = cluster.leader();
        require(again.name().equals(name), again.name() + " was elected in place of " + name);
        Seen ack = awaitAck(again, cluster.except(name).get(0), old.end(), start);
        if (ack.message().index() > last && oldEntries < BACKLOG) {
            figure8(settle(), BACKLOG);
            return;
        } else if (ack.message().index() > last) {
            require(last - old.end() >= BACKLOG, name + " had too few old entries to fill an append");
            throw new CaseOverException("could not be set up: " + name + " sent all " + (last - old.end())
                    + " old entries together with a new one; send at most 100 entries per append, or use --skip"
                    + " figure-8");
        }
        // Some heartbeats carry no commit index, so give the leader an entry to send.
        var _ = cluster.write(name, cluster.newKey());
        awaitReaction(again, ack);
        cluster.awaitSent(
                name + " to send its commit index in an append",
                ack.next(),
                m -> m.type() == APPEND && m.from().equals(name) && m.commit() > 0);
    }

    void staleRead() {
        Leader old = settle();
        cluster.partition(List.of(old.name()));
        client.write(KEY, old.term());
        CompletableFuture<Operation> read = cluster.read(old.name(), KEY);
        cluster.pause(LOCAL_READ, read::isDone);
    }

    void stableLeader() {
        String name = elections.settle().name();
        String follower = cluster.except(name).get(0);
        Predicate<RaftMessage> campaign = m -> campaigns(m) && between(m, follower, name);
        cluster.partition(List.of(follower));
        long begun = cluster.nanos();
        // The time until the second campaign holds a whole timeout, even if heartbeats never reset the timer.
        Seen first = cluster.awaitSent(follower + " to campaign", cluster.mark(), campaign);
        Seen second = cluster.awaitSent(follower + " to campaign again", first.next(), campaign);
        long span = STABLE_TIMEOUTS * (second.time() - begun);
        elections.settle();
        cluster.awaitProgress(
                "a leader that lasts",
                (progress, group) -> Optional.empty(),
                () -> cluster.query(LabTrace::uncontested) > span);
    }

    void lateVote() {
        elections.settle();
        cluster.filter("delay votes, and drop appends", m -> deliverIf(isPreVote(m) || m.type() == VOTE));
        RaftMessage vote = cluster.awaitSent("a vote", cluster.mark(), m -> m.type() == VOTE_RESPONSE && !m.rejected())
                .message();
        String candidate = vote.to();
        long term = elections
                .request(candidate, vote.from(), vote.term() + 1, elections.holdVotes())
                .term();
        redeliver(Copy.LATE, candidate, m -> m.type() == VOTE_RESPONSE && !m.rejected() && m.term() < term);
        awaitRequest(candidate);
    }

    void lateAppend() {
        Leader old = settle();
        cluster.partition(List.of(old.name()));
        client.submit(old.name(), 2);
        client.write(KEY, old.term());
        client.write(KEY, old.term());
        Leader leader = client.write(KEY, old.term());
        String follower = cluster.except(old.name(), leader.name()).get(0);
        // No new append may repair what the old ones do.
        elections.holdVotes();
        redeliver(Copy.DUPLICATE, follower, m -> leads(m) && m.term() == leader.term());
        require(cluster.query(trace -> trace.term(follower)) == leader.term(), follower + " timed out too early");
        cluster.redeliver(Copy.LATE, follower, m -> leads(m) && m.term() < leader.term());
        awaitRequest(follower);
        awaitRequest(follower);
    }

    void lateAck() {
        Leader old = settle();
        String name = old.name();
        String first = cluster.except(name).get(0);
        String second = cluster.except(name).get(1);
        long last = old.end() + LONGER_LOG;
        Predicate<RaftMessage> late = m -> m.type() == APPEND_RESPONSE && m.term() == old.term() && m.index() >= last;
        cluster.filter(
                "let " + name + " reach only " + first + ", and delay its last acknowledgement",
                m -> deliverIf(involves(m, name) == involves(m, first) && !late.test(m)));
        int start = cluster.mark();
        client.submit(name, LONGER_LOG);
        awaitAck(old, first, last - 1, start);
        client.write(KEY, old.term());
        settle();
        elections.elect(name);
        Leader again = settle();
        require(again.name().equals(name) && again.end() < last, name + " was not elected again with a shorter log");
        cluster.partition(List.of(name, second));
        client.submit(name, LONGER_LOG);
        awaitAck(again, second, last - 1, start);
        redeliver(Copy.LATE, name, late);
        awaitCommitIndex(again, second);
    }

    void duplicateResponses() {
        Leader old = settle();
        String follower = cluster.except(old.name()).get(0);
        cluster.partition(List.of(old.name(), follower));
        int start = cluster.mark();
        client.submit(old.name(), 1);
        redeliver(
                Copy.DUPLICATE,
                old.name(),
                awaitAck(old, follower, old.end(), start).message()::equals);
        awaitCommitIndex(old, follower);
    }

    void duplicateVote() {
        List<String> pair = cluster.except(elections.settle().name()).subList(0, 2);
        cluster.filter(
                "connect only " + String.join(" with ", pair),
                m -> deliverIf(isPreVote(m) || pair.containsAll(List.of(m.from(), m.to()))));
        RaftMessage vote = cluster.awaitSent(
                        "a vote between " + String.join(" and ", pair),
                        cluster.mark(),
                        m -> m.type() == VOTE_RESPONSE && !m.rejected() && pair.contains(m.to()))
                .message();
        redeliver(Copy.DUPLICATE, vote.to(), vote::equals);
        awaitRequest(vote.to());
    }

    private void redeliver(Copy copy, String node, Predicate<RaftMessage> test) {
        require(cluster.redeliver(copy, node, test) > 0, "there was no earlier message to deliver to " + node);
    }

    /** Waits for a message that shows whether a node leads, and where its log ends. */
    private void awaitRequest(String node) {
        cluster.pause(REACTION);
        cluster.awaitSent(
                node + " to campaign",
                cluster.mark(),
                m -> isRequest(m) && m.from().equals(node));
    }

    /** Has a leader send its commit index, which some heartbeats lack. */
    private void awaitCommitIndex(Leader leader, String follower) {
        int start = cluster.mark();

        client.submit(leader.name(), 1);
        awaitReaction(leader, awaitAck(leader, follower, leader.end(), start));
    }

    private Leader settle() {
        return client.settle(KEY);
    }

    private Seen awaitAck(Leader leader, String follower, long beyond, int mark) {
        Seen seen = cluster.awaitSent(
                follower + " to acknowledge entry " + (beyond + 1),
                mark,
                m -> deposes(m, leader)
                        || (m.type() == APPEND_RESPONSE
                                && between(m, follower, leader.name())
                                && m.term() == leader.term()
                                && m.index() > beyond));
        require(!deposes(seen.message(), leader), leader.name() + " stepped down before it could replicate");
        return seen;
    }

    /** Waits for an append that shows what the leader has committed because of an acknowledgement. */
    private void awaitReaction(Leader leader, Seen ack) {
        String follower = ack.message().from();
        Seen seen = ack;
        for (int appends = 0; appends < 2 || seen.time() - ack.time() < REACTION.toNanos(); appends++) {
            seen = cluster.awaitSent(
                    "another append from " + leader.name(),
                    seen.next(),
                    m -> deposes(m, leader) || (leads(m) && between(m, leader.name(), follower)));
            if (deposes(seen.message(), leader)) {
                require(appends > 0, leader.name() + " stepped down before it could commit");
                return;
            }
        }
    }

    private static boolean deposes(RaftMessage message, Leader leader) {
        return message.from().equals(leader.name()) && message.term() > leader.term();
    }
}
