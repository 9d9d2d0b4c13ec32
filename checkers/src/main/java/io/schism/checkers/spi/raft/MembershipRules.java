package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RuleTally.cite;

import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.Quorums.Changes;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules about membership changes, and about the configuration that each member uses. */
final class MembershipRules {
    private static final int MAX_REPORTS = 256;
    private static final String OUTDATED = "outdatedConfiguration";

    private final LeaderLogs logs;
    private final RuleTally tally;
    private final Quorums quorums;
    /** All members that any entry has made voters. */
    private final Set<String> everVoters = new HashSet<>();
    /** The first report after each change, by the index of the change. */
    private final NavigableMap<Long, Traced> reports = new TreeMap<>();

    MembershipRules(List<String> firstVoters, LeaderLogs logs, RuleTally tally) {
        this.logs = logs;
        this.tally = tally;
        quorums = logs.quorums;
        everVoters.addAll(firstVoters);
    }

    /** Returns whether a member was an initial voter, or any entry that a leader has sent makes it one. */
    boolean hasBeenVoter(String member) {
        return everVoters.contains(member);
    }

    /** Records the entries that a leader sends, and checks each change once all entries before it are known. */
    void replicate(TermState term, Traced sent) {
        for (LogEntry entry : sent.message().entries()) {
            logs.add(entry);
            if (entry.change() != null && entry.index() > logs.bootstrapIndex) {

                everVoters.addAll(entry.change().add());
                everVoters.addAll(entry.change().voters());
                TermState author = logs.terms.get(entry.term());
                if (author != null && logs.known(author, entry.index()) && logs.markChecked(entry)) {
                    Voters previous = logs.configuration(author, entry.index() - 1);
                    checkChange(author, sent, previous, previous.after(entry.index(), entry.change()));
                }
                if (logs.hasSingleVoter(term)) {
                    tally.suspend(sent.event().time(), ProtocolReport.SINGLE_VOTER);
                }
            }
        }
    }

    /**
     * Ends the check if a leader of two voters has committed entries that it never sent. If changes take effect when
     * they are appended, one of those may have removed its only follower.
     */
    void suspendIfLeftAlone(TermState term, Traced sent) {
        RaftMessage message = sent.message();
        long commit = message.type() == RaftMessage.MessageType.SNAPSHOT ? message.index() : message.commit();
        long lastSent = Math.max(term.seen, term.baseIndex);
        if (quorums.changes() == Changes.ON_APPEND
                && commit > lastSent
                && logs.configuration(term, lastSent).incoming().size() == 2
                && !logs.committed(commit, term.number)) {
            tally.suspend(sent.event().time(), ProtocolReport.SINGLE_VOTER);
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

            tally.report(
                    RaftRule.CHANGE_FROM_LATEST,
                    "%s appended the configuration %s in entry %s, which does not follow from %s in entry %s"
                            .formatted(
                                    term.leader, next.describe(), next.index(), previous.describe(), previous.index()),
                    cite(campaign)
                            .cite(sent)
                            .fact("firstEntry", first)
                            .fact(OUTDATED, fitsEarlier(term, previous, earlier -> continues(earlier, next))));
            return;
        }
        RaftRule rule = previous.joint() ? RaftRule.JOINT_CONSENSUS : RaftRule.ONE_CHANGE_AT_A_TIME;
        if (tally.violated(rule, logs.committed(previous.index(), term.number))) {
            tally.report(
                    rule,
                    "%s changed the membership to %s in entry %s before %s in entry %s was committed"
                            .formatted(
                                    term.leader, next.describe(), next.index(), previous.describe(), previous.index()),
                    cite(first ? campaign : null)
                            .cite(sent)
                            .citeAll(term.matched)
                            .fact("firstEntry", first));
        }
        Optional<String> disjoint = disjointQuorums(previous, next);
        if (tally.violated(RaftRule.QUORUMS_INTERSECT, disjoint.isEmpty())) {
            tally.report(
                    RaftRule.QUORUMS_INTERSECT,
                    "%s changed the membership from %s to %s in entry %s, although %s"
                            .formatted(
                                    term.leader,
                                    previous.describe(),
                                    next.describe(),
                                    next.index(),
                                    disjoint.orElseThrow()),
                    cite(sent));
        }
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

            tally.report(
                    RaftRule.CANDIDATE_ASKS_VOTERS,
                    "%s asked %s for its vote, but its log has the configuration %s in entry %s"
                            .formatted(request.from(), request.to(), latest.describe(), latest.index()),
                    cite(sent).fact(OUTDATED, fitsEarlier(last, latest, earlier -> earlier.contains(request.to()))));
        }
    }

    /** A snapshot may carry its sender's latest configuration instead of its own. */
    private boolean mayKnowFromSnapshot(RaftMessage request) {
        TermState sender = snapshotSender(request.from());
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
        if (report.index() > report.applied()) {
            checkUnapplied(traced, report, committer);
            return;
        }
        Traced first = reports.computeIfAbsent(logged.index(), index -> traced);
        if (reports.size() > MAX_REPORTS) {
            reports.pollFirstEntry();
        }
        // If a change can be rejected, only another member shows what became of it.
        boolean byLog = quorums.changes() != Changes.ON_APPLY;
        Voters expected = byLog ? logged : voters((Configured) first.event());
        Voters actual = voters(report);
        if (!byLog && committer.leader.equals(report.member()) && actual.sameVoters(logged)) {
            logs.applied(committer, logged);
        }
        if (tally.violated(RaftRule.CONFIGURATION_MATCHES, actual.sameVoters(expected))) {

            // A member that joins has no voters before its first configuration.
            boolean outdated = actual.incoming().isEmpty() || fitsEarlier(committer, logged, actual::sameVoters);
            tally.report(
                    RaftRule.CONFIGURATION_MATCHES,
                    "%s used the configuration %s after applying entry %s, but entry %s made it %s"
                            .formatted(
                                    report.member(),
                                    actual.describe(),
                                    report.applied(),
                                    logged.index(),
                                    expected.describe()),
                    cite(first).cite(traced).fact(OUTDATED, outdated));
        }
    }

    /** Terms never decrease along a log, so an unapplied configuration is no older than the last applied entry. */
    private void checkUnapplied(Traced traced, Configured report, TermState committer) {
        Voters actual = voters(report);
        long appliedTerm = logs.termAt(committer.number, report.applied());
        long author = logs.author(actual);
        boolean follows = author >= appliedTerm
                || logs.configuration(committer, report.index()).sameVoters(actual);
        if (appliedTerm == LeaderLogs.UNKNOWN || (!follows && mayBeUnsent(report, appliedTerm))) {
            return;
        }
        if (tally.violated(RaftRule.CONFIGURATION_MATCHES, follows)) {
            tally.report(
                    RaftRule.CONFIGURATION_MATCHES,
                    "%s used the configuration %s of entry %s, which no log has after its applied entry %s of term %s"
                            .formatted(
                                    report.member(), actual.describe(), report.index(), report.applied(), appliedTerm),
                    cite(traced).fact(OUTDATED, author != LeaderLogs.UNKNOWN));
        }
    }

    /** Only its author and the receiver of a snapshot can know a configuration that no append has carried. */
    private boolean mayBeUnsent(Configured report, long sinceTerm) {
        String member = report.member();
        Stream<TermState> mayHaveLed = logs.terms.tailMap(sinceTerm).values().stream()
                .filter(term -> term.hasLeader() ? term.leader.equals(member) : term.campaigns.containsKey(member));
        return Stream.concat(mayHaveLed, Stream.ofNullable(snapshotSender(member)))
                .anyMatch(term -> !logs.known(term, report.index()));
    }

    private @Nullable TermState snapshotSender(String member) {
        Traced snapshot = logs.member(member).snapshot;
        return snapshot == null ? null : logs.terms.get(snapshot.message().term());
    }

    private static Voters voters(Configured report) {
        return new Voters(report.index(), Set.copyOf(report.voters()), Set.copyOf(report.oldVoters()));
    }

    /** Returns whether a configuration before the latest one of a log explains what a member did. */
    private boolean fitsEarlier(TermState log, Voters latest, Predicate<Voters> explains) {
        return logs.configurations(log).stream()
                .anyMatch(earlier -> earlier.index() < latest.index() && explains.test(earlier));
    }
}
