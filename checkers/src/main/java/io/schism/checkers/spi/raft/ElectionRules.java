package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.MemberState.incarnationOf;
import static io.schism.checkers.spi.raft.RuleTally.cite;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.RuleTally.Proof;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rules about votes and leaders. A rule that relates two messages runs when either of them is sent. */
final class ElectionRules {
    /** For how long a vote request may wait to be sent. This is less than a step in lock-step. */
    private static final long MAX_OVERTAKING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LeaderLogs logs;
    private final MembershipRules membership;
    private final RuleTally tally;
    private final List<String> firstVoters;
    private boolean anyElected;

    ElectionRules(List<String> firstVoters, LeaderLogs logs, MembershipRules membership, RuleTally tally) {
        this.membership = membership;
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
            term.secondVotes.put(voter, sent);
            tally.report(
                            RaftRule.ONE_VOTE_PER_TERM,
                            member.forgot(first, sent),
                            "%s voted for both %s and %s in term %s"
                                    .formatted(voter, chosen, candidate(sent.message()), term.number),
                            cite(first)
                                    .cite(member.powerLoss)
                                    .cite(member.start)
                                    .cite(sent)
                                    .dueTo(first))
                    .ifPresent(deviation -> tally.blame(sent, deviation));
        }
        Traced campaign = term.campaigns.get(chosen);
        if (first.equals(sent) && campaign != null && logs.fitsResurrectedLog(voter, campaign.message())) {
            term.resurrected.add(voter);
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
            elect(term, sent);
            return term.hasLeader();
        }
        boolean same = sender.equals(term.leader);
        Traced campaign = term.campaigns.get(sender);
        Circumstance again = same ? reelection(term, sent) : Circumstance.ANY;
        boolean once = same && again != Circumstance.POWER_LOSS;
        if (!once || (campaign != null && campaign.message().index() != term.baseIndex)) {
            suspendIfElectedWithLoss(term, sender, loss -> loss.term() >= term.number);
        }
        if (tally.violated(RaftRule.ONE_LEADER_PER_TERM, once)) {
            Proof proof = cite(term.led)
                    .citeAll(term.grantsTo(term.leader))
                    .citeAll(term.grantsTo(sender))
                    .cite(sent);
            List<String> supporters = term.supporters(sender);
            List<String> both = supporters.stream()
                    .filter(term.supporters(term.leader)::contains)
                    .toList();
            if (logs.elects(term, supporters::contains)) {
                both.forEach(voter -> proof.dueTo(term.secondVotes.get(voter)));
            }
            if (both.isEmpty()) {
                proof.dueTo(membership.unsafeChange);
            }
            String message = same
                    ? "%s led term %s again after a power failure".formatted(sender, term.number)
                    : "%s and %s both led term %s".formatted(term.leader, sender, term.number);
            tally.report(RaftRule.ONE_LEADER_PER_TERM, again, message, proof)
                    .ifPresent(deviation ->
                            tally.decidedElection(deviation, sent.event().time()));
            tally.suspend(sent.event().time(), "the log of a term with two leaders is ambiguous");
        }
        return once;
    }

    /** Returns {@code POWER_LOSS} if the leader of a term lost power, and then campaigned in that term again. */
    private Circumstance reelection(TermState term, Traced sent) {
        Traced campaign = term.campaigns.get(term.leader);
        return term.led == null || campaign == null || incarnationOf(sent) < incarnationOf(campaign)
                ? Circumstance.ANY
                : logs.member(term.leader).forgot(term.led, campaign);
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
        term.supporters(leader).forEach(voter -> checkLateAcknowledgement(term, term.votes.get(voter)));
        if (elected && logs.terms.tailMap(term.number, false).values().stream().anyMatch(TermState::hasLeader)) {
            // The campaign is blamed if its candidate had forgotten those later terms.
            tally.blamed(campaign)
                    .ifPresent(deviation ->
                            tally.decidedElection(deviation, sent.event().time()));
        }
        if (tally.violated(RaftRule.ELECTED_BY_QUORUM, elected)) {
            MembershipRules.Cause cause = membership.ignoredChange(
                    campaign,
                    term,
                    logs.configuration(term, term.baseIndex),
                    earlier -> logs.elects(earlier, supports));
            tally.report(
                            RaftRule.ELECTED_BY_QUORUM,
                            cause.circumstance(),
                            "%s led term %s with %s besides its own"
                                    .formatted(leader, term.number, Formats.count(grants.size(), "vote")),
                            cite(cause.delivered())
                                    .cite(campaign)
                                    .citeAll(grants)
                                    .cite(sent))
                    .ifPresent(deviation ->
                            tally.decidedElection(deviation, sent.event().time()));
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
            Circumstance circumstance = Circumstance.ANY;
            if (later.resurrected.contains(voter)) {
                circumstance = Circumstance.RESURRECTED;
            } else if (index <= earlier.offeredToCandidates.getOrDefault(voter, 0L)
                    && (ack.position() > vote.position() || overtookOwnCampaign(ack, vote))) {
                circumstance = Circumstance.CAMPAIGNING;
            } else if (voter.equals(last.from()) && endsInDeferredAppend(last)) {
                circumstance = Circumstance.CAMPAIGNING;
            } else if (ack.message().type() == MessageType.SNAPSHOT_RESPONSE
                    && logs.logsBehindSnapshot(voter).findAny().isPresent()) {
                circumstance = Circumstance.OVERLAPPING_SNAPSHOT;
            }
            tally.report(
                            RaftRule.ELECTION_RESTRICTION,
                            circumstance,
                            "%s acknowledged entry %s of term %s, but voted for %s, whose log ends at entry %s of term %s"
                                    .formatted(voter, index, entryTerm, last.from(), last.index(), last.logTerm()),
                            cite(ack)
                                    .cite(logs.member(voter).start)
                                    .cite(campaign)
                                    .cite(vote)
                                    .dueTo(ack))
                    .ifPresent(deviation -> {
                        tally.blame(vote, deviation);
                        checkLateAcknowledgement(later, vote);
                    });
        }
    }

    /** Returns whether an acknowledgement left just before a vote request, which may have been built first. */
    private static boolean overtookOwnCampaign(Traced ack, Traced vote) {
        return vote.message().type() == MessageType.VOTE
                && incarnationOf(ack) == incarnationOf(vote)
                && vote.event().time() - ack.event().time() < MAX_OVERTAKING_NANOS;
    }

    /** Returns whether a candidate's log ends with an unacknowledged entry that it got during a campaign. */
    private boolean endsInDeferredAppend(RaftMessage campaign) {
        return logs.terms.headMap(campaign.term()).values().stream()
                .anyMatch(term -> campaign.index() <= term.offeredToCandidates.getOrDefault(campaign.from(), 0L)
                        && campaign.index() > Traced.lastIndex(term.acknowledged.get(campaign.from()))
                        && logs.termAt(term.number, campaign.index()) == campaign.logTerm());
    }

    /** A vote that a later acknowledgement contradicts decides an election once its candidate leads, in either order. */
    private void checkLateAcknowledgement(TermState term, @Nullable Traced vote) {
        if (vote != null && term.hasLeader() && term.leader.equals(candidate(vote.message()))) {
            tally.blamed(vote)
                    .filter(deviation -> deviation.circumstance() == Circumstance.CAMPAIGNING)
                    .ifPresent(deviation ->
                            tally.decidedElection(deviation, vote.event().time()));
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
            List<String> supporters = later.supporters(later.leader);
            Proof proof = cite(earlier.announcement)
                    .cite(later.campaigns.get(later.leader))
                    .citeAll(later.grantsTo(later.leader))
                    .cite(later.led);
            supporters.forEach(voter -> proof.dueTo(later.votes.get(voter)));
            if (supporters.stream().noneMatch(voter -> earlier.holds(voter, index))) {
                proof.dueTo(membership.unsafeChange);
            }
            tally.report(
                            RaftRule.LEADER_COMPLETENESS,
                            supporters.stream().anyMatch(later.resurrected::contains)
                                    ? Circumstance.RESURRECTED
                                    : Circumstance.ANY,
                            "%s led term %s without entry %s, which %s committed in term %s"
                                    .formatted(later.leader, later.number, index, earlier.leader, earlier.number),
                            proof)
                    .ifPresent(deviation -> tally.decidedElection(deviation, proof.time()));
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
