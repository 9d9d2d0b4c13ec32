package io.schism.checkers.spi.raft;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the members did in one term. All maps are keyed by member. */
final class TermState {
    final long number;
    /** The first vote request of each candidate. */
    final Map<String, Traced> campaigns = new HashMap<>();
    /** The first vote or vote request that each member sent. */
    final Map<String, Traced> votes = new HashMap<>();

    /** The votes that were delivered, by candidate and voter. */
    final Map<String, Map<String, Traced>> grants = new HashMap<>();
    /** The furthest append or snapshot that was delivered to each member. */
    final Map<String, Traced> offered = new HashMap<>();
    /** The furthest acknowledgement that each member sent. */
    final Map<String, Traced> acknowledged = new HashMap<>();
    /** The furthest acknowledgement of each member that reached the leader. */
    final Map<String, Traced> matched = new HashMap<>();
    /** The response of each member that was sent last, of those that reached the leader. */
    final Map<String, Traced> heard = new HashMap<>();
    /** The highest commit index that each member reported to the leader. */
    final Map<String, Long> reportedCommits = new HashMap<>();

    /** The number of appends and snapshots that were delivered to each member, and that it has not responded to. */
    final Map<String, Integer> outstanding = new HashMap<>();
    /** The furthest acknowledgement that each member sent before all of those arrived. */
    final Map<String, Traced> settled = new HashMap<>();

    final Map<String, Departure> departures = new HashMap<>();

    /** The leader, or empty while none has acted. */
    String leader = "";
    /** The message that revealed the leader. */
    @Nullable Traced led;
    /** The term of the leader's last entry at its election. */
    long baseTerm;
    /** The index of that entry. */
    long baseIndex;
    /** The leader's first message with its highest commit index. */
    @Nullable Traced announcement;
    /** The highest index that is known to have a quorum in this term. */
    long replicated;

    /** The index up to which all entries of this term have been seen in messages. */
    long seen;

    /** The index of the latest change that the leader has reported as applied. */
    long appliedChange;

    /** The highest index that had been acknowledged by then, which an earlier configuration may have committed. */
    long matchedAtChange;

    /** A member's first message of a later term, and the highest index that it could have acknowledged until then. */
    record Departure(Traced message, long index) {}

    TermState(long number) {
        this.number = number;
    }

    boolean hasLeader() {
        return led != null;
    }

    long commit() {
        return announcement == null ? 0 : announcement.message().commit();
    }

    /** Returns whether the leader may count the member as holding the index. */
    boolean holds(String member, long index) {
        return member.equals(leader) || Traced.lastIndex(matched.get(member)) >= index;
    }

    Map<String, Traced> grantsTo(String candidate) {
        return grants.computeIfAbsent(candidate, first -> new HashMap<>());
    }

    /** Returns a candidate, and the members whose votes it has received. */
    List<String> supporters(String candidate) {
        return Stream.concat(Stream.of(candidate), grantsTo(candidate).keySet().stream())
                .toList();
    }

    /** Releases a member from what it has sent. What others received from it still justifies their steps. */
    void release(String member) {
        votes.remove(member);
        acknowledged.remove(member);
        settled.remove(member);
        departures.remove(member);
    }
}
