package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.MemberState.incarnationOf;
import static io.schism.checkers.spi.raft.RuleTally.cite;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.RuleTally.Proof;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The rules about votes and leaders. A rule that relates two messages runs when either of them is sent. */
final class ElectionRules {

    private final LeaderLogs logs;
    private final RuleTally tally;
    private final List<String> firstVoters;
    private boolean anyElected;

    ElectionRules(List<String> firstVoters, LeaderLogs logs, RuleTally tally) {

        this.firstVoters = firstVoters;
        this.logs = logs;
        this.tally = tally;
    }

    /** Returns whom a vote or a vote request supports. */
    static String candidate(RaftMessage vote) {
        return vote.type() == MessageType.VOTE ? vote.from() : vote.to();
    }

    void campaign(TermState term, Traced sent) {
        RaftMessage request = sent.message();
        if (logs.bootstrapIndex == Long.MAX_VALUE) {
            logs.bootstrapIndex = request.index();
        }
        term.campaigns.put(request.from(), sent);
        TermState last = logs.terms.get(request.logTerm());
        if (request.index() > logs.bootstrapIndex && last != null && !last.hasLeader()) {
            // Nobody has sent an entry of that term, so the candidate created it as a leader that was never heard.
            elect(last, sent);
        }
    }

    void vote(TermState term, Traced sent) {
        String voter = sent.message().from();
        Traced first = term.votes.computeIfAbsent(voter, none -> sent);
        String chosen = candidate(first.message());
        if (tally.violated(RaftRule.ONE_VOTE_PER_TERM, chosen.equals(candidate(sent.message())))) {
            MemberState member = logs.member(voter);

            tally.report(
                    RaftRule.ONE_VOTE_PER_TERM,
                    "%s voted for both %s and %s in term %s"
                            .formatted(voter, chosen, candidate(sent.message()), term.number),
                    cite(first)
                            .cite(member.powerLoss)
                            .cite(member.start)
                            .cite(sent)
                            .between(member, first, sent)
                            .fact("ownVote", voter.equals(chosen) || voter.equals(candidate(sent.message())))
                            .forgot(member.disk, content -> content.hasVote(term.number, chosen)));
        }

        logs.terms.headMap(term.number).values().forEach(earlier -> checkRestriction(voter, earlier, term));
    }

    void acknowledged(TermState term, String member) {
        logs.terms.tailMap(term.number, false).values().forEach(later -> checkRestriction(member, term, later));
    }

    void committed(TermState term) {
        logs.terms.tailMap(term.number, false).values().forEach(later -> checkCompleteness(term, later));
    }

    /** Checks a message that only a leader sends, and returns whether the sender is the leader of its term. */
    boolean lead(TermState term, Traced sent) {
        String sender = sent.message().from();
        if (!term.hasLeader()) {
            checkOwnVote(term, sent);
            checkElectionHeld(term, sent);
            elect(term, sent);
            return term.hasLeader();
        }
        boolean same = sender.equals(term.leader);
        Traced campaign = term.campaigns.get(sender);
        boolean once = same && !reelectedAfterPowerLoss(term, sent);
        if (!once || (campaign != null && campaign.message().index() != term.baseIndex)) {
            suspendIfElectedWithLoss(term, sender, loss -> loss.term() >= term.number);
        }
        if (tally.violated(RaftRule.ONE_LEADER_PER_TERM, once)) {
            Proof proof = cite(term.led)
                    .citeAll(term.grantsTo(term.leader))
                    .citeAll(term.grantsTo(sender))
                    .cite(sent)
                    .fact("unusedVotes", hasUnusedVotes(term, sender))
                    .fact(
                            "powerLost",
                            same || term.supporters(sender).stream().anyMatch(voter -> lostVoteForLeader(term, voter)));

            String message = same
                    ? "%s led term %s again after a power failure".formatted(sender, term.number)
                    : "%s and %s both led term %s".formatted(term.leader, sender, term.number);
            tally.report(RaftRule.ONE_LEADER_PER_TERM, message, proof);
            tally.suspend(sent.event().time(), "the log of a term with two leaders is ambiguous");
        }
        return once;
    }

    /** A leader without vote requests may be the only voter, but even that one must not have voted for another. */
    private void checkOwnVote(TermState term, Traced led) {
        String leader = led.message().from();
        Traced vote = term.votes.get(leader);
        if (vote != null && !term.campaigns.containsKey(leader) && tally.violated(RaftRule.ONE_VOTE_PER_TERM, false)) {
            tally.report(
                    RaftRule.ONE_VOTE_PER_TERM,
                    "%s voted for %s in term %s, but led that term"
                            .formatted(leader, candidate(vote.message()), term.number),
                    cite(vote).cite(led).fact("formerLeader", ledBefore(term, leader)));
        }
    }

    /** A coordinator may request the votes for another member, but only a single voter needs no requests at all. */
    private void checkElectionHeld(TermState term, Traced led) {
        String leader = led.message().from();
        if (anyElected
                && term.campaigns.isEmpty()
                && term.votes.isEmpty()
                && !logs.mayBeOnlyVoter(leader)
                && tally.violated(RaftRule.ELECTED_BY_QUORUM, false)) {
            tally.report(
                    RaftRule.ELECTED_BY_QUORUM,
                    "%s led term %s, in which no member had requested a vote".formatted(leader, term.number),
                    cite(led));
        }
    }

    private boolean ledBefore(TermState term, String member) {
        return logs.terms.headMap(term.number).values().stream().anyMatch(earlier -> earlier.leader.equals(member));
    }

    /** Returns whether a member has received more votes in an earlier, leaderless term than in this one. */
    private boolean hasUnusedVotes(TermState term, String member) {
        int votes = term.grantsTo(member).size();
        return logs.terms.headMap(term.number).values().stream()
                .anyMatch(earlier ->
                        !earlier.hasLeader() && earlier.grantsTo(member).size() > votes);
    }

    /** Returns whether the leader of a term lost power, and then campaigned in that term again. */
    private boolean reelectedAfterPowerLoss(TermState term, Traced sent) {
        Traced campaign = term.campaigns.get(term.leader);
        Traced led = term.led;
        return led != null
                && campaign != null
                && incarnationOf(led) < incarnationOf(campaign)
                && incarnationOf(campaign) <= incarnationOf(sent)
                && logs.member(term.leader).lostPowerAfter(led);
    }

    /** Returns whether a member lost power after it had voted for the first leader of a term. */
    private boolean lostVoteForLeader(TermState term, String voter) {
        Traced vote = term.votes.get(voter);
        return vote != null
                && candidate(vote.message()).equals(term.leader)
                && logs.member(voter).lostPowerAfter(vote);
    }

    private void elect(TermState term, Traced sent) {
        String leader = sent.message().from();
        Traced campaign = term.campaigns.get(leader);
        if (campaign == null) {
            tally.suspend(
                    sent.event().time(), "the trace lacks the vote requests of " + leader + " in term " + term.number);
            return;
        }
        term.leader = leader;
        term.led = sent;
        term.baseTerm = campaign.message().logTerm();
        term.baseIndex = campaign.message().index();
        Map<String, Traced> grants = term.grantsTo(leader);
        Predicate<String> supports = voter -> voter.equals(leader) || grants.containsKey(voter);
        boolean elected = logs.elects(term, supports);
        if (!elected && !anyElected) {
            // Only a leader can change the membership, so a stranger in the first election is a mistake in the trace.
            term.supporters(leader).stream()
                    .filter(member -> !firstVoters.contains(member))
                    .findFirst()
                    .ifPresent(member -> tally.suspend(
                            sent.event().time(),
                            member + " takes part in the first election, but is not among the voters"));
        }
        anyElected = true;

        if (tally.violated(RaftRule.ELECTED_BY_QUORUM, elected)) {

            tally.report(
                    RaftRule.ELECTED_BY_QUORUM,
                    "%s led term %s with %s besides its own"
                            .formatted(leader, term.number, Formats.count(grants.size(), "vote")),
                    cite(campaign).citeAll(grants).cite(sent).fact("unusedVotes", hasUnusedVotes(term, leader)));
        }
        TermState checked = term;
        for (TermState earlier :
                logs.terms.headMap(term.number, false).descendingMap().values()) {
            // A higher commit of a later term was itself compared with this one.
            if (earlier.commit() > checked.commit()) {
                checkCompleteness(earlier, term);
                checked = earlier;
            }
        }
    }

    private void checkRestriction(String voter, TermState earlier, TermState later) {
        Traced ack = earlier.acknowledged.get(voter);
        Traced vote = later.votes.get(voter);
        Traced campaign = vote == null ? null : later.campaigns.get(candidate(vote.message()));
        if (ack == null || vote == null || campaign == null) {
            return;
        }
        long index = ack.message().index();
        long entryTerm = logs.termAt(earlier.number, index);
        RaftMessage last = campaign.message();
        // Only a leader that had acted by the time of the vote can have overwritten the entry before it.
        boolean ledFirst = later.led != null && later.led.position() < vote.position();
        long lastLeader = ledFirst ? later.number : later.number - 1;
        if (tally.violated(RaftRule.ELECTION_RESTRICTION, logs.mayEndAt(last, ack.message(), lastLeader))) {
            MemberState member = logs.member(voter);
            boolean votedFirst = vote.position() < ack.position();
            tally.report(
                    RaftRule.ELECTION_RESTRICTION,
                    "%s acknowledged entry %s of term %s, but voted for %s, whose log ends at entry %s of term %s"
                            .formatted(voter, index, entryTerm, last.from(), last.index(), last.logTerm()),
                    cite(ack)
                            .cite(member.start)
                            .cite(campaign)
                            .cite(vote)
                            .between(member, votedFirst ? vote : ack, votedFirst ? ack : vote)
                            .fact("votedFirst", votedFirst)
                            .fact("longerLog", last.index() > index)
                            .fact("onlySnapshot", member.logEndsAtSnapshot(vote))
                            .fact("ownVote", voter.equals(last.from()))
                            .forgot(member.disk, content -> content.hasEntry(entryTerm, index)));
        }
    }

    private void checkCompleteness(TermState earlier, TermState later) {
        if (!later.hasLeader()) {
            return;
        }
        long index = earlier.commit();
        boolean lacks = logs.differ(earlier, later, index);
        if (lacks) {
            suspendIfElectedWithLoss(
                    later, later.leader, loss -> logs.differ(earlier, later, Math.min(index, loss.index())));
        }
        if (tally.violated(RaftRule.LEADER_COMPLETENESS, !lacks)) {

            Proof proof = cite(earlier.announcement)
                    .cite(later.campaigns.get(later.leader))
                    .citeAll(later.grantsTo(later.leader))
                    .cite(later.led);

            tally.report(
                    RaftRule.LEADER_COMPLETENESS,
                    "%s led term %s without entry %s, which %s committed in term %s"
                            .formatted(later.leader, later.number, index, earlier.leader, earlier.number),
                    proof);
        }
    }

    /** Raft guarantees nothing once an election has depended on data that a fault destroyed. */
    private void suspendIfElectedWithLoss(TermState term, String leader, Predicate<MemberState.Loss> explains) {
        Traced campaign = term.campaigns.get(leader);
        term.supporters(leader).stream()
                .filter(voter -> explains.test(logs.member(voter).loss))
                .findFirst()
                .ifPresent(voter -> tally.suspend(
                        campaign == null ? 0 : campaign.event().time(),
                        voter + " decided an election without the data that a fault had destroyed"));
    }
}
