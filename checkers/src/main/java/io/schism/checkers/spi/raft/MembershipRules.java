package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RuleTally.cite;

import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.Quorums.Changes;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.checkers.raft.RaftRule.Deviation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rules about membership changes, and about the configuration that each member uses. */
final class MembershipRules {
    static final String SINGLE_VOTER = "a single voter elects itself and commits without messages";

    private static final int MAX_REPORTS = 256;

    private final LeaderLogs logs;
    private final RuleTally tally;
    private final Quorums quorums;
    /** All members that any entry has made voters. */
    private final Set<String> everVoters = new HashSet<>();
    /** The first report after each change, by the index of the change. */
    private final NavigableMap<Long, Traced> reports = new TreeMap<>();

    /** The latest change that a deviation caused, after which two quorums need not intersect. */
    @Nullable Traced unsafeChange;

    /** The delivery that made a member act on the wrong configuration. */
    record Cause(@Nullable Traced delivered, Circumstance circumstance) {
        static final Cause UNKNOWN = new Cause(null, Circumstance.ANY);
    }

    MembershipRules(List<String> firstVoters, LeaderLogs logs, RuleTally tally) {
        this.logs = logs;
        this.tally = tally;
        quorums = logs.quorums;
        everVoters.addAll(firstVoters);
    }

    /** Records the entries that a leader sends, and checks each change once all entries before it are known. */
    void replicate(TermState term, Traced sent) {
        for (LogEntry entry : sent.message().entries()) {
            logs.add(entry);
            if (entry.change() != null && entry.index() > logs.bootstrapIndex) {
                MemberState leader = logs.member(term.leader);
                leader.offeredChange = Math.max(leader.offeredChange, entry.index());
                everVoters.addAll(entry.change().add());
                everVoters.addAll(entry.change().voters());
                TermState author = logs.terms.get(entry.term());
                if (author != null && logs.known(author, entry.index()) && logs.markChecked(entry)) {
                    Voters previous = logs.configuration(author, entry.index() - 1);
                    checkChange(author, sent, previous, previous.after(entry.index(), entry.change()));
                }
                if (logs.hasSingleVoter(term)) {
                    tally.suspend(sent.event().time(), SINGLE_VOTER);
                }
            }
        }
    }

    private void checkChange(TermState term, Traced sent, Voters previous, Voters next) {
        boolean first = next.index() == term.baseIndex + 1;
        if (first && next.sameVoters(previous)) {
            return; // some leaders begin their term by repeating the configuration
        }
        Traced campaign = term.campaigns.get(term.leader);
        if ((next.joint() || quorums.changes() == Changes.JOINT)
                && tally.violated(RaftRule.CHANGE_FROM_LATEST, continues(previous, next))) {
            Cause cause = first
                    ? ignoredChange(campaign, term, previous, earlier -> continues(earlier, next))
                    : Cause.UNKNOWN;
            tally.report(
                            RaftRule.CHANGE_FROM_LATEST,
                            cause.circumstance(),
                            "%s appended the configuration %s in entry %s, which does not follow from %s in entry %s"
                                    .formatted(
                                            term.leader,
                                            next.describe(),
                                            next.index(),
                                            previous.describe(),
                                            previous.index()),
                            cite(cause.delivered()).cite(campaign).cite(sent))
                    .ifPresent(deviation -> {
                        blame(sent, deviation);
                        // Members have acted on the change that this undoes; a removed one has shut down.
                        if (logs.committed(previous.index(), term.number)) {
                            tally.corruptedLog(deviation, sent.event().time());
                        }
                    });
            return;
        }
        RaftRule rule = previous.joint() ? RaftRule.JOINT_CONSENSUS : RaftRule.ONE_CHANGE_AT_A_TIME;
        if (tally.violated(rule, logs.committed(previous.index(), term.number))) {
            tally.report(
                            rule,
                            first && !next.joint() ? Circumstance.NEW_LEADER : Circumstance.ANY,
                            "%s changed the membership to %s in entry %s before %s in entry %s was committed"
                                    .formatted(
                                            term.leader,
                                            next.describe(),
                                            next.index(),
                                            previous.describe(),
                                            previous.index()),
                            cite(first ? campaign : null).cite(sent).citeAll(term.matched))
                    .ifPresent(deviation -> blame(sent, deviation));
        }
        Optional<String> disjoint = disjointQuorums(previous, next);
        if (tally.violated(RaftRule.QUORUMS_INTERSECT, disjoint.isEmpty())) {
            tally.report(
                            RaftRule.QUORUMS_INTERSECT,
                            Circumstance.ANY,
                            "%s changed the membership from %s to %s in entry %s, although %s"
                                    .formatted(
                                            term.leader,
                                            previous.describe(),
                                            next.describe(),
                                            next.index(),
                                            disjoint.orElseThrow()),
                            cite(sent))
                    .ifPresent(deviation -> blame(sent, deviation));
        }
    }

    private void blame(Traced change, Deviation deviation) {
        unsafeChange = change;
        tally.blame(change, deviation);
    }

    private static boolean continues(Voters previous, Voters next) {
        return next.sameVoters(previous) || next.groups().get(0).equals(previous.incoming());
    }

    /** Both configurations can be in use at once, on either side of a partition, until the change is committed. */
    private Optional<String> disjointQuorums(Voters previous, Voters next) {
        return disjoint(previous, "commit", quorums::commitQuorum, next)
                .or(() -> disjoint(next, "commit", quorums::pendingCommitQuorum, previous))
                .or(() -> disjoint(next, "commit", quorums::commitQuorum, next))
                .or(() -> disjoint(previous, "elect their own", quorums::electionQuorum, next));
    }

    /** Describes a quorum of one configuration that misses an election quorum of another, if there is one. */
    private Optional<String> disjoint(Voters acting, String action, IntUnaryOperator size, Voters electing) {
        Optional<String> example = Optional.empty();
        for (Set<String> one : acting.groups()) {
            for (Set<String> other : electing.groups()) {
                List<String> rest = new ArrayList<>(other);
                List<String> quorum = one.stream()
                        .sorted(Comparator.<String, Boolean>comparing(other::contains)
                                .thenComparing(Comparator.naturalOrder()))
                        .limit(size.applyAsInt(one.size()))
                        .toList();
                rest.removeAll(quorum);
                if (rest.size() < quorums.electionQuorum(other.size())) {
                    return Optional.empty();
                }
                example = Optional.of("%s can %s while %s elect a leader"
                        .formatted(Voters.describe(quorum), action, Voters.describe(rest)));
            }
        }
        return example;
    }

    /** Checks the receiver of a vote or pre-vote request. A request that is missing may just have had no connection. */
    void ask(Traced sent) {
        RaftMessage request = sent.message();
        TermState last = logs.terms.get(request.logTerm());
        if (last == null || !logs.known(last, request.index())) {
            return;
        }
        Voters latest = logs.configuration(last, request.index());
        // When a change is applied, and whether it is then rejected, is not visible.
        boolean voter = quorums.changes() == Changes.ON_APPLY
                ? everVoters.contains(request.to())
                : latest.contains(request.to()) || mayKnowFromSnapshot(request);
        if (tally.violated(RaftRule.CANDIDATE_ASKS_VOTERS, voter)) {
            Cause cause = ignoredChange(sent, last, latest, earlier -> earlier.contains(request.to()));
            tally.report(
                    RaftRule.CANDIDATE_ASKS_VOTERS,
                    cause.circumstance(),
                    "%s asked %s for its vote, but its log has the configuration %s in entry %s"
                            .formatted(request.from(), request.to(), latest.describe(), latest.index()),
                    cite(cause.delivered()).cite(sent));
        }
    }

    /** A snapshot may carry its sender's latest configuration instead of its own. */
    private boolean mayKnowFromSnapshot(RaftMessage request) {
        Traced snapshot = logs.member(request.from()).snapshot;
        TermState sender =
                snapshot == null ? null : logs.terms.get(snapshot.message().term());
        return sender != null
                && logs.configurations(sender).stream()
                        .anyMatch(voters -> voters.index() > request.index() && voters.contains(request.to()));
    }

    /** Checks the configuration that a member reports. */
    void configured(Traced traced, Configured report) {
        MemberState member = logs.member(report.member());
        // The state and the configuration of a snapshot need not be installed atomically.
        if (report.applied() <= Math.max(logs.bootstrapIndex, member.disk.snapshotOffered())) {
            return;
        }
        TermState committer = logs.committer(report.applied(), Long.MAX_VALUE);
        if (committer == null || !logs.known(committer, report.applied())) {
            return;
        }
        Voters logged = logs.configuration(committer, report.applied());
        if (logged.index() > report.applied()) {
            return; // forgotten
        }
        Traced first = reports.computeIfAbsent(logged.index(), index -> traced);
        if (reports.size() > MAX_REPORTS) {
            reports.pollFirstEntry();
        }
        // If a change can be rejected, only another member shows what became of it.
        boolean byLog = quorums.changes() != Changes.ON_APPLY;
        Voters expected = byLog ? logged : voters((Configured) first.event());
        Voters actual = voters(report);
        if (tally.violated(RaftRule.CONFIGURATION_MATCHES, actual.sameVoters(expected))) {
            Cause cause = ignoredChange(report.member(), member.incarnation, committer, logged, actual::sameVoters);
            tally.report(
                    RaftRule.CONFIGURATION_MATCHES,
                    cause.circumstance(),
                    "%s used the configuration %s after applying entry %s, but entry %s made it %s"
                            .formatted(
                                    report.member(),
                                    actual.describe(),
                                    report.applied(),
                                    logged.index(),
                                    expected.describe()),
                    cite(cause.delivered()).cite(first).cite(traced));
        }
    }

    private static Voters voters(Configured report) {
        return new Voters(report.applied(), Set.copyOf(report.voters()), Set.copyOf(report.oldVoters()));
    }

    /** Remembers an append that carries a change and may truncate its receiver's log, or that a change has overtaken. */
    void deliver(TermState term, Traced delivered) {
        RaftMessage append = delivered.message();
        MemberState receiver = logs.member(append.to());
        boolean carriesLog =
                append.type() == MessageType.SNAPSHOT || !append.entries().isEmpty();
        if (carriesLog && Traced.lastIndex(delivered) < receiver.offeredChange) {
            receiver.addLateMessage(delivered);
        }
        append.entries().stream()
                .filter(entry -> entry.change() != null)
                .forEach(entry -> receiver.offeredChange = Math.max(receiver.offeredChange, entry.index()));
        if (append.entries().stream().anyMatch(entry -> entry.change() != null)
                && logs.terms.headMap(term.number).values().stream()
                        .anyMatch(earlier -> conflicts(earlier, term, append))) {
            logs.member(append.to()).addTruncation(delivered);
        }
    }

    /** Returns whether what the receiver got in an earlier term parts from the leader's log within the append. */
    private boolean conflicts(TermState earlier, TermState term, RaftMessage append) {
        long end = append.index() + append.entries().size();
        long held = earlier.leader.equals(append.to())
                ? end
                : Math.min(end, Traced.lastIndex(earlier.offered.get(append.to())));
        // An append that follows a snapshot is accepted whatever the log has at that index.
        boolean accepted = logs.termAt(earlier.number, append.index()) == logs.termAt(term.number, append.index())
                || append.index() == Traced.lastIndex(logs.member(append.to()).snapshot);
        return held > append.index() && accepted && logs.termAt(earlier.number, held) != logs.termAt(term.number, held);
    }

    /** Returns why a candidate may have acted on another configuration than the latest one of its log. */
    Cause ignoredChange(@Nullable Traced request, TermState log, Voters latest, Predicate<Voters> explains) {
        return request == null
                ? Cause.UNKNOWN
                : ignoredChange(request.message().from(), MemberState.incarnationOf(request), log, latest, explains);
    }

    /**
     * If an earlier configuration of a member's log explains what it did, returns the truncating append that brought
     * the latest one, or else the late message that followed it. Otherwise only a snapshot can be the cause.
     */
    private Cause ignoredChange(
            String member, long incarnation, TermState log, Voters latest, Predicate<Voters> explains) {
        if (logs.configurations(log).stream()
                .noneMatch(earlier -> earlier.index() < latest.index() && explains.test(earlier))) {
            return snapshotWithOtherChange(member, log, explains);
        }
        MemberState state = logs.member(member);
        Traced truncation = state.truncationWith(logs.termAt(log.number, latest.index()), latest.index(), incarnation);
        if (truncation != null) {
            return new Cause(truncation, Circumstance.TRUNCATED);
        }
        Traced late = state.lateMessageBefore(latest.index(), incarnation);
        return late == null ? Cause.UNKNOWN : new Cause(late, Circumstance.LATE_MESSAGE);
    }

    /**
     * Blames a member's last snapshot if the member acted on a configuration from a conflicting log: either its own log,
     * which the snapshot covers, or that of the former leader that sent the snapshot.
     */
    private Cause snapshotWithOtherChange(String member, TermState log, Predicate<Voters> explains) {
        Traced snapshot = logs.member(member).snapshot;
        if (snapshot == null) {
            return Cause.UNKNOWN;
        }
        if (logs.changesBehindSnapshot(member).anyMatch(explains)) {
            return new Cause(snapshot, Circumstance.OVERLAPPING_SNAPSHOT);
        }
        TermState sender = logs.terms.get(snapshot.message().term());
        return sender != null
                        && sender.number < log.number
                        && logs.configurations(sender).stream()
                                .anyMatch(voters -> logs.differ(sender, log, voters.index()) && explains.test(voters))
                ? new Cause(snapshot, Circumstance.LATE_MESSAGE)
                : Cause.UNKNOWN;
    }
}
