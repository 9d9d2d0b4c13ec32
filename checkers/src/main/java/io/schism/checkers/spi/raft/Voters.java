package io.schism.checkers.spi.raft;

import io.schism.checkers.raft.RaftMessage.Change;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The configuration from a log index on.
 *
 * @param outgoing the old voters of a joint configuration, otherwise empty
 * @param removed the members that the log has removed so far, even if it has added them again
 */
record Voters(long index, Set<String> incoming, Set<String> outgoing, Set<String> removed) {
    Voters(long index, Set<String> incoming, Set<String> outgoing) {
        this(index, incoming, outgoing, Set.of());
    }

    Voters after(long changeIndex, Change change) {
        Set<String> next = new HashSet<>(change.voters().isEmpty() ? incoming : change.voters());
        next.addAll(change.add());
        change.remove().forEach(next::remove);
        Set<String> allRemoved = new HashSet<>(removed);
        allRemoved.addAll(change.remove());
        return new Voters(changeIndex, next, Set.copyOf(change.oldVoters()), allRemoved);
    }

    boolean joint() {
        return !outgoing.isEmpty();
    }

    /** Returns the sets of voters, each of which must supply a quorum. */
    List<Set<String>> groups() {
        return joint() ? List.of(outgoing, incoming) : List.of(incoming);
    }

    boolean contains(String member) {
        return incoming.contains(member) || outgoing.contains(member);
    }

    boolean sameVoters(Voters other) {
        return incoming.equals(other.incoming) && outgoing.equals(other.outgoing);
    }

    /** Returns the voters as findings show them, such as {@code {a, b, c} joint with {a, b, d}}. */
    String describe() {
        return (joint() ? describe(outgoing) + " joint with " : "") + describe(incoming);
    }

    static String describe(Collection<String> members) {
        return "{" + String.join(", ", new TreeSet<>(members)) + "}";
    }
}
