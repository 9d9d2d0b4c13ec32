package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RuleTally.cite;

import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftEvent.Written;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import org.jspecify.annotations.Nullable;

/** The rules about logs, acknowledgements and commits. */
final class ReplicationRules {
    /** The number of recent log indexes whose payloads are compared. */
    private static final int WINDOW = 1 << 14;

    private final LeaderLogs logs;
    private final RuleTally tally;
    private final @Nullable FirstCopy[] recent = new FirstCopy[WINDOW];

    private record FirstCopy(LogEntry entry, Traced source) {}

    ReplicationRules(LeaderLogs logs, RuleTally tally) {
        this.logs = logs;
        this.tally = tally;
    }

    /** Checks an append, heartbeat or snapshot of the term's leader. */
    void replicate(TermState term, Traced sent) {
        RaftMessage message = sent.message();
        if (message.type() == MessageType.HEARTBEAT) {
            checkHeartbeat(term, sent);
            return;
        }
        long index = message.index();
        checkAppendOnly(term, sent, index, message.logTerm(), index);
        for (LogEntry entry : message.entries()) {
            checkAppendOnly(term, sent, ++index, entry.term(), entry.index());
            checkPayload(entry, sent);
        }
    }

    private void checkHeartbeat(TermState term, Traced sent) {
        RaftMessage message = sent.message();
        Traced ack = term.matched.get(message.to());
        long matched = Math.max(Traced.lastIndex(ack), logs.bootstrapIndex);
        if (tally.violated(RaftRule.HEARTBEAT_COMMIT_MATCHED, message.commit() <= matched)) {
            tally.report(
                    RaftRule.HEARTBEAT_COMMIT_MATCHED,
                    "%s sent commit index %s to %s, which had acknowledged only %s"
                            .formatted(term.leader, message.commit(), message.to(), matched),
                    cite(ack).cite(sent));
        }
    }

    private void checkAppendOnly(TermState term, Traced sent, long expectedIndex, long entryTerm, long index) {
        long expected = logs.termAt(term.number, expectedIndex);
        if (entryTerm != 0
                && expected != LeaderLogs.UNKNOWN
                && tally.violated(RaftRule.LEADER_APPEND_ONLY, index == expectedIndex && entryTerm == expected)) {
            tally.report(
                    RaftRule.LEADER_APPEND_ONLY,
                    "%s sent entry %s of term %s in place of entry %s of term %s"
                            .formatted(term.leader, index, entryTerm, expectedIndex, expected),
                    cite(term.campaigns.get(term.leader)).cite(sent));
        }
    }

    private void checkPayload(LogEntry entry, Traced source) {
        if (entry.index() <= logs.bootstrapIndex) {
            return;
        }
        int slot = Math.floorMod(entry.index(), WINDOW);
        FirstCopy first = recent[slot];
        if (first == null
                || first.entry().index() != entry.index()
                || first.entry().term() != entry.term()) {
            recent[slot] = new FirstCopy(entry, source);
        } else if (tally.violated(RaftRule.LOG_MATCHING, first.entry().digest() == entry.digest())) {
            tally.report(
                    RaftRule.LOG_MATCHING,
                    "entry %s of term %s had two different payloads".formatted(entry.index(), entry.term()),
                    cite(first.source()).cite(source));
        }
    }

    /** Checks a message that raises the leader's commit index, and returns whether it has a quorum in this term. */
    boolean commit(TermState term, Traced sent) {
        long index = sent.message().commit();
        boolean own = index > term.baseIndex;
        RaftRule rule = own ? RaftRule.COMMIT_BY_QUORUM : RaftRule.COMMIT_IN_OWN_TERM;
        boolean justified = own
                ? logs.commits(term, index, member -> term.holds(member, index))
                : logs.committed(index, term.number);
        if (tally.violated(rule, justified)) {
            tally.report(
                    rule,
                    "%s committed entry %s in term %s before a quorum had acknowledged %s"
                            .formatted(term.leader, index, term.number, own ? "it" : "an entry of that term"),
                    cite(term.campaigns.get(term.leader))
                            .citeAll(term.matched)
                            .cite(sent)
                            .fact("firstEntry", index == term.baseIndex + 1));
        }
        term.announcement = sent;
        if (index > logs.commit()) {
            logs.announcement = sent;
        }
        return own && justified;
    }

    /** Notes the delivery of an append or a snapshot. */
    void offer(TermState term, Traced delivered) {
        String member = delivered.message().to();
        logs.member(member).received(delivered.message());
        term.offered.merge(member, delivered, Traced::further);
        if (term.departures.containsKey(member)) {
            tally.count(RaftRule.NO_ACK_TO_STALE_LEADER);
        }
        Traced ack = term.acknowledged.get(member);
        if (term.outstanding.merge(member, 1, Integer::sum) == 1 && ack != null) {
            term.settled.put(member, ack);
        }
    }

    /**
     * Checks a response to an append. Responses can overtake each other, so a rejection is compared only with an
     * acknowledgement that preceded every request that it may belong to.
     */
    void respond(TermState term, Traced sent) {
        RaftMessage response = sent.message();
        Traced ack = term.settled.get(response.from());
        term.outstanding.computeIfPresent(response.from(), (member, count) -> Math.max(0, count - 1));
        if (ack != null
                && response.rejected()
                && MemberState.incarnationOf(ack) == MemberState.incarnationOf(sent)
                && tally.violated(
                        RaftRule.ACK_KEPT, response.index() > ack.message().index())) {
            tally.report(
                    RaftRule.ACK_KEPT,
                    "%s acknowledged entry %s in term %s, and later lacked entry %s"
                            .formatted(response.from(), ack.message().index(), term.number, response.index()),
                    cite(ack).cite(sent));
        }
    }

    void acknowledge(TermState term, Traced sent) {
        String member = sent.message().from();
        long index = sent.message().index();
        Traced offer = term.offered.get(member);
        if (tally.violated(
                RaftRule.ACK_WAS_DELIVERED, index <= Traced.lastIndex(offer) || logs.committed(index, term.number))) {
            tally.report(
                    RaftRule.ACK_WAS_DELIVERED,
                    "%s acknowledged entry %s in term %s without having received it"
                            .formatted(member, index, term.number),
                    cite(offer).cite(sent));
        }
        TermState.Departure left = term.departures.get(member);
        // A term that is forgotten in a restart has a rule of its own.
        if (left != null
                && index > left.index()
                && MemberState.incarnationOf(left.message()) == MemberState.incarnationOf(sent)
                && tally.violated(RaftRule.NO_ACK_TO_STALE_LEADER, false)) {
            tally.report(
                    RaftRule.NO_ACK_TO_STALE_LEADER,
                    "%s acknowledged entry %s in term %s, although it was in term %s when the entry arrived"
                            .formatted(
                                    member,
                                    index,
                                    term.number,
                                    left.message().message().term()),
                    cite(left.message()).cite(offer).cite(sent));
        }

        term.acknowledged.merge(member, sent, Traced::further);
    }

    /** Checks a write before it is added to the member's disk. */
    void store(Traced traced, Written write) {
        MemberDisk disk = logs.member(write.member()).disk;
        for (LogEntry entry : write.entries()) {
            checkPayload(entry, traced);
            checkStored(RaftRule.STORED_LOG_MATCHES, traced, write.member(), entry.term(), entry.index() - 1);
            disk.append(entry);
        }
        HardState state = write.state();
        TermState committer = state == null ? null : memberCommit(traced, write.member(), state.commit());
        if (state != null && committer != null) {
            checkStored(RaftRule.MEMBER_COMMIT_MATCHES, traced, write.member(), committer.number, state.commit());
        }
    }

    private void checkStored(RaftRule rule, Traced write, String member, long leaderTerm, long index) {
        MemberDisk disk = logs.member(member).disk;
        long stored = disk.termAt(index);
        long expected = logs.termAt(leaderTerm, index);
        if (stored != LeaderLogs.UNKNOWN
                && expected != LeaderLogs.UNKNOWN
                && tally.violated(rule, stored == expected)) {
            TermState term = logs.terms.get(leaderTerm);
            tally.report(
                    rule,
                    "%s kept entry %s of term %s, where the leader of term %s has one of term %s"
                            .formatted(member, index, stored, leaderTerm, expected),
                    cite(disk.lastWrite)
                            .cite(term == null ? null : term.offered.get(member))
                            .cite(write));
        }
    }

    /** Checks the commit index in a response. The disk cannot decide it, because the entry may await its write. */
    void reportedCommit(Traced sent) {
        String member = sent.message().from();
        long index = sent.message().commit();
        TermState committer = memberCommit(sent, member, index);
        TermState author = committer == null ? null : logs.terms.get(logs.termAt(committer.number, index));
        if (author != null
                && tally.violated(
                        RaftRule.MEMBER_COMMIT_MATCHES,
                        author.leader.equals(member) || logs.member(member).disk.wasOffered(author.number, index))) {
            tally.report(
                    RaftRule.MEMBER_COMMIT_MATCHES,
                    "%s committed entry %s without having received the one of term %s"
                            .formatted(member, index, author.number),
                    cite(logs.announcement)
                            .cite(sent)
                            .fact("afterFirstBatch", commitsOneAfterFirstBatch(sent.message())));
        }
    }

    private boolean commitsOneAfterFirstBatch(RaftMessage response) {
        long end = logs.member(response.from()).firstBatchEnd;
        return end > 0 && response.index() == end && response.commit() == end + 1;
    }

    /** Checks a snapshot that a member sends or acknowledges. Other rules trust it to hold only committed entries. */
    void snapshot(Traced sent) {
        var _ = memberCommit(sent, sent.message().from(), sent.message().index());
    }

    /** Checks a commit index that a member stored or reported, and returns a term that justifies it, if any. */
    private @Nullable TermState memberCommit(Traced source, String member, long index) {
        if (index <= logs.bootstrapIndex) {
            return null;
        }
        TermState committer = logs.committer(index, Long.MAX_VALUE);
        if (tally.violated(RaftRule.MEMBER_COMMIT_JUSTIFIED, committer != null)) {
            tally.report(
                    RaftRule.MEMBER_COMMIT_JUSTIFIED,
                    "%s committed entry %s, for which no leader had a quorum".formatted(member, index),
                    cite(logs.announcement).cite(source));
        }
        return committer;
    }
}
