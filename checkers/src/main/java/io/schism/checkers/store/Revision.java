package io.schism.checkers.store;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One revision of the {@link ChangeLog}: its changes, who delivered them, and who made them. Not thread-safe. */
final class Revision {
    private final long number;
    private Vote chosen;
    /** All versions that watches delivered, or null while they agree. */
    private @Nullable List<Vote> votes;

    private long replayedIndex;
    private long replayedTime;
    private @Nullable StoreCall writer;
    private boolean applied;

    /** One version of the revision's changes, with the first watch poll that delivered it. */
    static final class Vote {
        final List<Entry> changes;
        final StoreCall delivery;
        private final List<String> nodes = new ArrayList<>(3);
        private long count;

        private Vote(List<Entry> changes, StoreCall delivery) {
            this.changes = List.copyOf(changes);
            this.delivery = delivery;
            add(delivery);
        }

        private void add(StoreCall poll) {
            count++;
            String node = poll.completion().node();
            if (node != null && !nodes.contains(node)) {
                nodes.add(node);
            }
        }
    }

    Revision(long number, List<Entry> changes, StoreCall delivery) {
        this.number = number;
        this.chosen = new Vote(changes, delivery);
    }

    long number() {
        return number;
    }

    /** Returns the changes, which are empty if a request consumed the revision but changed no key. */
    List<Entry> changes() {
        return chosen.changes;
    }

    /** Returns the first watch poll that delivered {@link #changes}. */
    StoreCall delivery() {
        return chosen.delivery;
    }

    /** Counts another delivery of this revision, and returns whether it differs from {@link #changes}. */
    boolean vote(List<Entry> changes, StoreCall delivery) {
        if (chosen.changes.equals(changes)) {
            chosen.add(delivery);
            return false;
        }
        if (votes == null) {
            votes = new ArrayList<>(List.of(chosen));
        }
        for (Vote vote : votes) {
            if (vote.changes.equals(changes)) {
                vote.add(delivery);
                return true;
            }
        }
        votes.add(new Vote(changes, delivery));
        return true;
    }

    boolean disputed() {
        return votes != null;
    }

    /**
     * Returns the delivered versions, by descending number of nodes and then of deliveries. In a tie, the longer
     * list of events comes first, because a member is more likely to drop an event than to invent one.
     */
    List<Vote> ranking() {
        return votes == null
                ? List.of(chosen)
                : votes.stream()
                        .sorted(Comparator.comparingInt((Vote vote) -> -vote.nodes.size())
                                .thenComparingLong(vote -> -vote.count)
                                .thenComparingInt(vote -> -vote.changes.size()))
                        .toList();
    }

    /** Fixes {@link #changes} as the majority's version, at the given point of the history. */
    void decide(long index, long time) {
        chosen = ranking().get(0);
        replayedIndex = index;
        replayedTime = time;
    }

    long replayedIndex() {
        return replayedIndex;
    }

    long replayedTime() {
        return replayedTime;
    }

    /** Returns the request that made this revision, or null if none is known. */
    @Nullable StoreCall writer() {
        return writer;
    }

    /** Returns the acknowledged request whose effect is exactly the {@link #changes}, or null. */
    @Nullable StoreCall appliedBy() {
        return applied ? writer : null;
    }

    /** Records a request that was acknowledged at this revision, and whether its effect is exactly the changes. */
    void acknowledge(StoreCall call, boolean matches) {
        if (matches || writer == null) {
            writer = call;
            applied = matches;
        }
    }

    void attributeTo(StoreCall call) {
        writer = call;
    }

    /** Returns a clause such as {@code n1 delivered PUT k=v at 4.124 s}. */
    String describeDelivery(Violations violations, List<Entry> events) {
        return Witnesses.watcher(delivery().completion()) + " delivered " + Entry.events(events)
                + violations.at(delivery().completion());
    }
}
