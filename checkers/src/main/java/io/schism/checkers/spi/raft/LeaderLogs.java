package io.schism.checkers.spi.raft;

import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The logs and configurations of all leaders of one cluster.
 *
 * <p>A leader only appends, so its log is the one it campaigned with, followed by entries of its own term. The logs
 * therefore form a tree with one node per term, which gives the term of every entry despite lost messages and
 * snapshots.
 */
final class LeaderLogs {
    static final long UNKNOWN = -1;
    static final int MAX_TERMS = 1024;
    private static final int MAX_CHANGES = 256;

    final NavigableMap<Long, TermState> terms = new TreeMap<>();
    /** The last of the entries that all members start with. The first vote request reveals it. */
    long bootstrapIndex = Long.MAX_VALUE;
    /** The first message with the highest commit index of any leader. */
    @Nullable Traced announcement;

    final Quorums quorums;

    private final boolean changesOnApply;
    private final Map<String, MemberState> members = new HashMap<>();
    private final NavigableMap<LogEntry, Change> changes =
            new TreeMap<>(Comparator.comparingLong(LogEntry::index).thenComparingLong(LogEntry::term));
    private final Set<LogEntry> uncheckedChanges = new HashSet<>();
    private final Map<Long, List<Voters>> configurationCache = new HashMap<>();
    /** The two configurations that precede {@link #changes}. */
    private List<Voters> settled;

    private long forgottenTerm;

    LeaderLogs(Bootstrapped cluster) {
        quorums = cluster.quorums();
        changesOnApply = quorums.changes() == Quorums.Changes.ON_APPLY;
        Voters initial = new Voters(0, Set.copyOf(cluster.voters()), Set.of());
        settled = List.of(initial, initial);
    }

    MemberState member(String name) {
        return members.computeIfAbsent(name, first -> new MemberState());
    }

    long commit() {
        return announcement == null ? 0 : announcement.message().commit();
    }

    /** Returns the state of a term, or null if it is 0 or has been forgotten. */
    @Nullable TermState term(long number) {
        TermState term = terms.get(number);
        if (term == null && number > forgottenTerm) {
            if (terms.size() >= MAX_TERMS) {
                forgetOldestTerm();
            }
            term = new TermState(number);
            terms.put(number, term);
        }
        return term;
    }

    /** Keeps the latest term that committed and the leaders after it, which a lone candidate can leave far behind. */
    private void forgetOldestTerm() {
        TermState oldest = terms.values().stream()
                .filter(term -> !term.hasLeader() || term.number < committingTerm())
                .findFirst()
                .orElse(terms.firstEntry().getValue());
        if (oldest.hasLeader()) {
            changes.keySet().stream()
                    .filter(entry -> entry.term() == oldest.number)
                    .toList()
                    .forEach(this::settle);
        }
        terms.remove(oldest.number);
        forgottenTerm = Math.max(forgottenTerm, oldest.number);
    }

    private long committingTerm() {
        return announcement == null ? 0 : announcement.message().term();
    }

    /** Returns the term of the entry at an index in the log of a term's leader, or {@link #UNKNOWN}. */
    long termAt(long leaderTerm, long index) {
        TermState term = terms.get(leaderTerm);
        while (index > bootstrapIndex && term != null && term.hasLeader()) {
            if (index > term.baseIndex) {
                return term.number;
            }
            term = term.baseTerm < term.number ? terms.get(term.baseTerm) : null;
        }
        return UNKNOWN;
    }

    /**
     * Returns whether the log that a vote request describes is at least as up to date as an acknowledged entry, or a
     * leader of a later term, up to the given one, may have overwritten that entry at the acknowledging member.
     */
    boolean mayEndAt(RaftMessage request, RaftMessage ack, long upToTerm) {
        long entryTerm = termAt(ack.term(), ack.index());
        return request.logTerm() > entryTerm
                || (request.logTerm() == entryTerm && request.index() >= ack.index())
                || terms.subMap(ack.term(), false, upToTerm, true).values().stream()
                        .anyMatch(later -> later.offered.containsKey(ack.from())
                                && termAt(later.number, ack.index()) != entryTerm);
    }

    /** Records an entry that a leader has sent. */
    void add(LogEntry entry) {
        TermState author = terms.get(entry.term());
        if (author == null || entry.index() <= bootstrapIndex) {
            return;
        }
        if (entry.index() == Math.max(author.seen, author.baseIndex) + 1) {
            author.seen = entry.index();
        }
        Change change = entry.change();
        if (change != null && entry.index() > settled.get(1).index() && changes.putIfAbsent(entry, change) == null) {
            uncheckedChanges.add(entry);
            configurationCache.clear();
            if (changes.size() > MAX_CHANGES) {
                settle(changes.firstKey());
            }
        }
    }

    /** Returns true the first time that it is called for a recorded change. */
    boolean markChecked(LogEntry change) {
        return uncheckedChanges.remove(change);
    }

    /**
     * Returns whether all entries of a leader's log up to an index have been seen. An isolated leader can append a
     * change that never reaches the network.
     */
    boolean known(TermState leader, long index) {
        TermState term = leader;
        long end = index;
        while (term != null && term.hasLeader() && (end <= term.baseIndex || end <= term.seen)) {
            end = Math.min(end, term.baseIndex);
            if (end <= Math.max(bootstrapIndex, term.commit())) {
                return true;
            }
            term = term.baseTerm < term.number ? terms.get(term.baseTerm) : null;
        }
        return false;
    }

    /** Forgets an old change. It stays in effect if it is in the committed log. */
    private void settle(LogEntry entry) {
        Change change = changes.remove(entry);
        uncheckedChanges.remove(entry);
        if (change != null && termAt(committingTerm(), entry.index()) == entry.term()) {
            settled = List.of(settled.get(1), settled.get(1).after(entry.index(), change));
        }
        configurationCache.clear();
    }

    /** Returns the recent configurations in a leader's log, oldest first. */
    List<Voters> configurations(TermState term) {
        if (configurationCache.size() > MAX_TERMS) {
            configurationCache.clear();
        }
        return configurationCache.computeIfAbsent(term.number, number -> {
            List<Voters> all = new ArrayList<>(settled);
            changes.forEach((entry, change) -> {
                if (termAt(number, entry.index()) == entry.term()) {
                    all.add(all.getLast().after(entry.index(), change));
                }
            });
            return all;
        });
    }

    /** Returns the configuration at an index of the leader's log, or the oldest that has not been forgotten. */
    Voters configuration(TermState term, long index) {
        List<Voters> all = configurations(term);
        return all.stream()
                .filter(voters -> voters.index() <= index)
                .reduce((earlier, later) -> later)
                .orElse(all.get(0));
    }

    /** Returns the latest term whose leader has sent a configuration at its index, or {@link #UNKNOWN}. */
    long author(Voters voters) {
        return changes.descendingKeySet().stream()
                .filter(entry -> entry.index() == voters.index() && resultsIn(entry, voters))
                .map(LogEntry::term)
                .findFirst()
                .orElse(UNKNOWN);
    }

    private boolean resultsIn(LogEntry entry, Voters voters) {
        TermState author = terms.get(entry.term());
        Change change = entry.change();
        return author != null
                && change != null
                && configuration(author, entry.index() - 1)
                        .after(entry.index(), change)
                        .sameVoters(voters);
    }

    /**
     * Returns whether a change that was never sent, or a rejected addition, may have left a member as the only voter.
     */
    boolean mayBeOnlyVoter(String member) {
        return quorums.changes() == Quorums.Changes.ON_APPEND
                || terms.values().stream().anyMatch(term -> term.hasLeader() && confirms(term, 0, member::equals));
    }

    boolean hasSingleVoter(TermState term) {
        return configurations(term).stream()
                .anyMatch(voters -> voters.incoming().size() < 2);
    }

    /**
     * Returns whether the supporters can commit an index. A leader may append a change only after it has committed the
     * previous one, so no configuration after the first one at or beyond the index can have committed it.
     */
    boolean commits(TermState term, long index, Predicate<String> supports) {
        List<Voters> all = configurations(term);
        int end = all.size();
        while (end > 1 && all.get(end - 2).index() >= index) {
            end--;
        }
        int start = 0;
        while (index > term.matchedAtChange && start < end - 1 && all.get(start).index() < term.appliedChange) {
            start++;
        }
        return quorum(term, all.subList(start, end), index, supports, voters -> commitQuorum(term, voters));
    }

    /**
     * Notes that a leader has applied a change of its log without rejecting it, so that its next commits must obey it.
     */
    void applied(TermState term, Voters voters) {
        if (voters.index() > term.appliedChange) {
            term.appliedChange = voters.index();
            term.matchedAtChange = term.matched.values().stream()
                    .mapToLong(Traced::lastIndex)
                    .max()
                    .orElse(0);
            voters.incoming().forEach(voter -> member(voter).active = true);
        }
    }

    /** Returns whether the supporters can confirm a read index. Several changes may complete while a read waits. */
    boolean confirms(TermState term, long index, Predicate<String> supports) {
        return quorum(term, configurations(term), index, supports, voters -> commitQuorum(term, voters));
    }

    /** Returns whether the supporters can elect the leader in any configuration that it may have campaigned with. */
    boolean elects(TermState term, Predicate<String> supports) {
        return quorum(term, configurations(term), term.baseIndex, supports, voters -> quorums::electionQuorum);
    }

    private boolean quorum(
            TermState term,
            List<Voters> all,
            long index,
            Predicate<String> supports,
            Function<Voters, IntUnaryOperator> sizes) {
        // When a change is applied is not visible, but a member is at most one change behind its log.
        int remaining = changesOnApply ? 2 : 1;
        for (int i = all.size() - 1; i >= 0 && remaining > 0; i--) {
            Voters voters = all.get(i);
            IntUnaryOperator size = sizes.apply(voters);
            if (enough(voters, voters.incoming(), supports, size)
                    && (!voters.joint()
                            || enough(voters, voters.outgoing(), supports, size)
                            || mayHaveLeft(term, voters, index))) {
                return true;
            }
            remaining -= voters.index() <= index ? 1 : 0;
        }
        return false;
    }

    private IntUnaryOperator commitQuorum(TermState term, Voters voters) {
        boolean mayBeCommitted = voters.index() <= Math.max(term.baseIndex, commit())
                || enough(
                        voters,
                        voters.incoming(),
                        member -> term.holds(member, voters.index()),
                        quorums::pendingCommitQuorum);
        return mayBeCommitted ? quorums::commitQuorum : quorums::pendingCommitQuorum;
    }

    /** A leader leaves a committed joint configuration before it sends the entry that says so. */
    private boolean mayHaveLeft(TermState term, Voters joint, long index) {
        return index > joint.index()
                && (commit() >= joint.index()
                        || enough(
                                joint,
                                joint.outgoing(),
                                member -> term.holds(member, joint.index()),
                                quorums::pendingCommitQuorum));
    }

    private boolean enough(Voters voters, Set<String> group, Predicate<String> supports, IntUnaryOperator size) {
        int supporters = 0;
        int others = 0;
        for (String voter : group) {
            if (supports.test(voter)) {
                supporters++;
            } else if (!mayHaveBeenRejected(voters, voter)) {
                others++;
            }
        }
        return supporters >= size.applyAsInt(supporters + others);
    }

    /**
     * Returns whether the entry that made a member a voter may have been rejected when it was applied. That is possible
     * if the member has never been active, or if an earlier entry removed it.
     */
    private boolean mayHaveBeenRejected(Voters voters, String voter) {
        return changesOnApply && (!member(voter).active || voters.removed().contains(voter));
    }

    /** Returns a term up to the given one whose leader could commit the index, even if it never said so, or null. */
    @Nullable TermState committer(long index, long upToTerm) {
        for (TermState term : terms.headMap(upToTerm, true).descendingMap().values()) {
            long own = Math.max(index, term.baseIndex + 1);
            if (index <= term.commit() || own <= term.replicated) {
                return term;
            }
            if (term.hasLeader() && commits(term, own, member -> term.holds(member, own))) {
                term.replicated = own;
                return term;
            }
        }
        return null;
    }

    boolean committed(long index, long upToTerm) {
        return index <= bootstrapIndex || committer(index, upToTerm) != null;
    }

    /** Returns whether the leaders of two terms are known to have different entries at an index. */
    boolean differ(TermState one, TermState other, long index) {
        long first = termAt(one.number, index);
        long second = termAt(other.number, index);
        return first != second && first != UNKNOWN && second != UNKNOWN;
    }
}
