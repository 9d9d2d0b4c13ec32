package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.MemberState.incarnationOf;
import static io.schism.checkers.spi.raft.RuleTally.cite;

import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftEvent.Written;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.MemberDisk.Content;
import io.schism.checkers.spi.raft.RuleTally.Proof;
import java.util.function.Predicate;

/** The rules about syncs, which need the member's disk, and about restarts, which do not. */
final class DurabilityRules {
    private final LeaderLogs logs;
    private final RuleTally tally;

    DurabilityRules(LeaderLogs logs, RuleTally tally) {
        this.logs = logs;
        this.tally = tally;
    }

    /** Checks the term of a message. */
    void term(MemberState member, Traced sent) {
        RaftMessage message = sent.message();
        tally.diskObserved(message.from(), member.disk.observed());
        Predicate<Content> hasTerm = content -> content.hasTerm(message.term());
        if (unsynced(RaftRule.TERM_SYNCED, member, hasTerm)) {

            report(
                    RaftRule.TERM_SYNCED,
                    member,
                    hasTerm,
                    message.from() + " sent term " + message.term(),
                    sent,
                    new Proof()
                            .fact("rejection", message.rejected())
                            .fact("afterIoError", member.adoption.failedFor(message.term()))
                            .fact(
                                    "candidateHeartbeat",
                                    message.type() == MessageType.HEARTBEAT_RESPONSE
                                            && member.disk.isSyncingVote(message.term(), message.from())));
        }
        Traced highest = member.highestTerm;
        if (highest != null && incarnationOf(sent) < incarnationOf(highest)) {
            return;
        }
        if (highest != null && incarnationOf(sent) > incarnationOf(highest)) {
            member.termBeforeRestart = highest;
            highest = null;
        }
        Traced before = member.termBeforeRestart;
        if (before != null
                && tally.violated(
                        RaftRule.TERM_SURVIVES_RESTART,
                        message.term() >= before.message().term())) {
            tally.report(
                    RaftRule.TERM_SURVIVES_RESTART,
                    "%s sent term %s before its restart, and term %s after it"
                            .formatted(message.from(), before.message().term(), message.term()),
                    cite(before)
                            .cite(member.powerLoss)
                            .cite(member.start)
                            .cite(sent)
                            .between(member, before, sent)
                            .fact("rejection", before.message().rejected())
                            .forgot(
                                    member.disk,
                                    content -> content.hasTerm(before.message().term())));
        }
        long previous = highest == null ? 0 : highest.message().term();
        if (message.term() > previous) {
            leave(previous, sent);
        }
        if (message.term() > previous
                || (message.term() == previous
                        && highest != null
                        && highest.message().rejected())) {
            member.highestTerm = sent;
        }
    }

    private void leave(long firstTerm, Traced sent) {
        String member = sent.message().from();
        for (TermState left :
                logs.terms.subMap(firstTerm, sent.message().term()).values()) {
            long index = Math.max(Traced.lastIndex(left.offered.get(member)), logs.commit());
            left.departures.put(member, new TermState.Departure(sent, index));
        }
    }

    void vote(MemberState member, TermState term, Traced sent) {
        String candidate = ElectionRules.candidate(sent.message());
        Predicate<Content> hasVote = content -> content.hasVote(term.number, candidate);
        if (unsynced(RaftRule.VOTE_SYNCED, member, hasVote)) {
            report(
                    RaftRule.VOTE_SYNCED,
                    member,
                    hasVote,
                    sent.message().from() + " sent its vote for " + candidate + " in term " + term.number,
                    sent,
                    cite(term.campaigns.get(candidate)));
        }
    }

    /** Checks the state that a member stores, which shows a forgotten vote even if nobody asks for a second one. */
    void store(MemberState member, Traced traced, Written write) {
        HardState state = write.state();
        TermState term = state == null ? null : logs.terms.get(state.term());
        Traced vote = term == null ? null : term.votes.get(write.member());
        // A vote that is erased without a restart breaks the rule too, but keeping it then does not test the rule.
        if (state != null
                && vote != null
                && (incarnationOf(vote) < member.incarnation || state.vote().isEmpty())
                && tally.violated(RaftRule.VOTE_SURVIVES_RESTART, !state.vote().isEmpty())) {
            tally.report(
                    RaftRule.VOTE_SURVIVES_RESTART,
                    "%s voted for %s in term %s, and stored that term without a vote %s"
                            .formatted(
                                    write.member(),
                                    ElectionRules.candidate(vote.message()),
                                    state.term(),
                                    incarnationOf(vote) < member.incarnation ? "after its restart" : "later"),
                    cite(vote)
                            .cite(member.powerLoss)
                            .cite(member.start)
                            .cite(traced)
                            .fact("powerLost", member.lostPowerAfter(vote))
                            .forgot(
                                    member.disk,
                                    content -> content.hasVote(state.term(), ElectionRules.candidate(vote.message()))));
        }
    }

    void acknowledge(MemberState member, TermState term, Traced sent) {
        RaftMessage ack = sent.message();
        long entryTerm = logs.termAt(term.number, ack.index());
        Predicate<Content> hasEntry = content -> content.hasEntry(entryTerm, ack.index());
        // A later leader can overwrite an entry before it is written, while its acknowledgement is still queued.
        Predicate<Content> overwritten = content -> content.hasTerm(term.number + 1) && reachedByLaterLeader(ack);
        if (entryTerm != LeaderLogs.UNKNOWN && unsynced(RaftRule.ACK_SYNCED, member, hasEntry, overwritten)) {
            report(
                    RaftRule.ACK_SYNCED,
                    member,
                    hasEntry.or(overwritten),
                    ack.from() + " acknowledged entry " + ack.index() + " of term " + entryTerm,
                    sent,
                    cite(term.offered.get(ack.from()))
                            .fact("resentEntry", member.appends.wasResent(term.number, ack.index()))
                            .fact("extendedAppend", syncedOnlyShorterAppend(member, ack))
                            .fact("firstIndex", ack.index() == 1)
                            .fact("replacedEntry", member.disk.replaces(entryTerm, ack.index())));
        } else {
            member.lastAck = sent;
        }
        member.appends.acknowledge(ack.index());
    }

    private static boolean syncedOnlyShorterAppend(MemberState member, RaftMessage ack) {
        return member.appends
                .extendedBy(ack.term(), ack.index())
                .filter(end -> member.disk.synced.hasEntry(end.term(), end.index()))
                .isPresent();
    }

    private boolean reachedByLaterLeader(RaftMessage ack) {
        return logs.terms.tailMap(ack.term(), false).values().stream()
                .anyMatch(later -> later.offered.containsKey(ack.from()));
    }

    /**
     * Checks the log that a restarted member has recovered, which its fetches describe, and its pre-votes even if
     * nobody grants them.
     */
    void recoveredLog(MemberState member, Traced sent) {
        RaftMessage request = sent.message();
        Traced ack = member.lastAck;
        if (ack != null
                && incarnationOf(ack) < incarnationOf(sent)
                && tally.violated(
                        RaftRule.ACK_SURVIVES_RESTART, logs.mayEndAt(request, ack.message(), Long.MAX_VALUE))) {
            long index = ack.message().index();
            tally.report(
                    RaftRule.ACK_SURVIVES_RESTART,
                    "%s acknowledged entry %s of term %s before its restart, and its log ended at entry %s of term %s after it"
                            .formatted(
                                    request.from(),
                                    index,
                                    logs.termAt(ack.message().term(), index),
                                    request.index(),
                                    request.logTerm()),
                    cite(ack)
                            .cite(member.powerLoss)
                            .cite(member.start)
                            .cite(sent)
                            .between(member, ack, sent)
                            .fact("longerLog", request.index() > index)
                            .fact("onlySnapshot", member.logEndsAtSnapshot(sent)));
        }
    }

    void reject(MemberState member, TermState term, Traced sent) {
        RaftMessage rejection = sent.message();
        Traced ack = term.acknowledged.get(rejection.from());
        if (ack != null
                && incarnationOf(ack) < incarnationOf(sent)
                && tally.violated(
                        RaftRule.ACK_SURVIVES_RESTART,
                        rejection.index() > ack.message().index())) {
            tally.report(
                    RaftRule.ACK_SURVIVES_RESTART,
                    "%s acknowledged entry %s before its restart, and lacked entry %s after it"
                            .formatted(rejection.from(), ack.message().index(), rejection.index()),
                    cite(ack)
                            .cite(member.powerLoss)
                            .cite(member.start)
                            .cite(sent)
                            .between(member, ack, sent)
                            .forgot(
                                    member.disk,
                                    content -> content.hasEntry(
                                            logs.termAt(
                                                    term.number, ack.message().index()),
                                            ack.message().index())));
        }
    }

    /** Checks a commit that has a quorum if the leader is counted. */
    void commit(MemberState leader, TermState term, Traced sent) {
        long index = sent.message().commit();
        Predicate<Content> suffices = content -> content.hasEntry(term.number, index)
                || logs.commits(term, index, member -> !member.equals(term.leader) && term.holds(member, index));
        if (unsynced(RaftRule.LEADER_SYNCED, leader, suffices)) {
            report(
                    RaftRule.LEADER_SYNCED,
                    leader,
                    suffices,
                    term.leader + " counted its own copy of entry " + index,
                    sent,
                    new Proof().citeAll(term.matched).fact("replacedEntry", leader.disk.replaces(term.number, index)));
        }
    }

    private boolean unsynced(RaftRule rule, MemberState member, Predicate<Content> needed) {
        return unsynced(rule, member, needed, content -> false);
    }

    private boolean unsynced(
            RaftRule rule, MemberState member, Predicate<Content> needed, Predicate<Content> obsolete) {
        if (!member.disk.observed() || !tally.violated(rule, needed.test(member.disk.synced))) {
            return false;
        }
        boolean excused =
                obsolete.test(member.disk.synced) || needed.or(obsolete).test(member.disk.possiblyDurable);
        if (excused) {
            tally.excuse();
        }
        return !excused;
    }

    private void report(
            RaftRule rule, MemberState member, Predicate<Content> needed, String action, Traced sent, Proof proof) {

        MemberDisk disk = member.disk;
        proof.cite(sent).cite(disk.lastSync).cite(disk.lastWrite);
        if (needed.test(disk.recovered)) {
            tally.report(
                    rule,
                    action + ", which it wrote before its restart and never synced",
                    proof.cite(disk.writeBeforeRestart).cite(member.start).fact("recovered", true));
        } else {
            tally.report(rule, action + " before syncing it", proof);
        }
    }
}
