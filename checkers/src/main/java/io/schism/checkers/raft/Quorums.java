package io.schism.checkers.raft;

import io.schism.checkers.UsageException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * How an implementation of Raft forms its quorums and changes its voters. Immutable.
 *
 * <p>A quorum is a majority unless another size is declared, as in Howard, Malkhi and Spiegelman, <i>Flexible Paxos</i>
 * (2016). {@code RaftRule.QUORUMS_INTERSECT} checks that the declared sizes are safe for each membership change.
 *
 * @param changes when and how a membership change takes effect
 * @param election the votes that elect a leader, including its own, by the number of voters
 * @param commit the copies that commit an entry or confirm a read, including the leader's, by the number of voters.
 *     Until a configuration is itself committed, at least a majority is needed.
 */
public record Quorums(Changes changes, Map<Integer, Integer> election, Map<Integer, Integer> commit) {
    /**
     * Creates a declaration.
     *
     * @throws UsageException if a quorum is empty, or larger than its number of voters
     */
    public Quorums {
        election = validated(election);
        commit = validated(commit);
    }

    /** Returns the quorums of the Raft paper. */
    public static Quorums majorities(Changes changes) {
        return new Quorums(changes, Map.of(), Map.of());
    }

    /** Returns a copy in which a group of {@code voters} commits with {@code size} of them. */
    public Quorums withCommitQuorum(int voters, int size) {
        Map<Integer, Integer> sizes = new HashMap<>(commit);
        sizes.put(voters, size);
        return new Quorums(changes, election, sizes);
    }

    /** Returns how many of the voters elect a leader. */
    public int electionQuorum(int voters) {
        return election.getOrDefault(voters, voters / 2 + 1);
    }

    /** Returns how many of the voters commit an entry, once their configuration is committed. */
    public int commitQuorum(int voters) {
        return commit.getOrDefault(voters, voters / 2 + 1);
    }

    /** Returns how many of the voters commit an entry while their configuration is not yet committed. */
    public int pendingCommitQuorum(int voters) {
        return Math.max(commitQuorum(voters), voters / 2 + 1);
    }

    private static Map<Integer, Integer> validated(Map<Integer, Integer> sizes) {
        sizes.forEach((voters, size) -> {
            if (size < 1 || size > voters) {
                throw new UsageException(
                        "a quorum of " + voters + " voters cannot have " + size + " members; use 1 to " + voters);
            }
        });
        return Map.copyOf(sizes);
    }

    /** When and how a membership change takes effect. */
    public enum Changes {
        /** As soon as it is in the member's log. It may pass through a joint configuration. */
        ON_APPEND,
        /** Only when it is applied, at which point it may still be rejected. */
        ON_APPLY,
        /** As soon as it is in the member's log, and always through a joint configuration. */
        JOINT;

        /** Returns the name in traces, such as {@code on-apply}. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
