package io.schism.checkers.spi.replica;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The response of a node to a query about its own state, or the lack of a response. Times are nanoseconds since the
 * start of the run. Immutable.
 */
public sealed interface Observation {
    /** Returns the node that was queried. */
    String node();

    /** Returns the timing of the query. */
    Timing occasion();

    /**
     * The timing of a query.
     *
     * @param requestTime a time before the query was sent
     * @param responseTime a time after the response arrived or the query timed out
     * @param atRest whether the run was over, with all faults healed and all clients stopped
     */
    record Timing(long requestTime, long responseTime, boolean atRest) {
        public Timing {
            if (responseTime < requestTime) {
                throw new IllegalArgumentException("the response time (" + responseTime
                        + " ns) is before the request time (" + requestTime + " ns)");
            }
        }
    }

    /**
     * The Raft status of a node.
     *
     * @param coherent whether term, vote and leadership were read atomically from the node's Raft state, so that the
     *     term is Raft's persistent {@code currentTerm}
     * @param leads whether the node is the leader of this term
     * @param vote the candidate that the node voted for in this term, or null if it has not voted or the system does
     *     not report votes
     * @param leader the leader that the node knows of, or null
     * @param commit the commit index, or {@link #NOT_REPORTED} if the system reports only the applied index
     * @param applied the applied index, which may have been read after {@code commit}
     */
    record Status(
            String node,
            Timing occasion,
            boolean coherent,
            boolean leads,
            long term,
            @Nullable String vote,
            @Nullable String leader,
            long commit,
            long applied)
            implements Observation {
        /** The value of an index that the node did not report. */
        public static final long NOT_REPORTED = -1;

        public Status {
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(occasion, "occasion");
        }
    }

    /**
     * The hash of a node's state.
     *
     * @param revision the revision or log index of the hashed state
     * @param base the start of the hashed range, such as etcd's compact revision. Only hashes with the same base are
     *     comparable.
     */
    record StateHash(String node, Timing occasion, long revision, long base, long hash) implements Observation {
        public StateHash {
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(occasion, "occasion");
        }
    }

    /**
     * A node's applied index and the matching revision, read after the run. The pair distinguishes a diverged node,
     * which has another revision at the same applied index, from a lagging node, which has a lower applied index.
     *
     * @param applied the index of the last applied entry
     * @param revision the revision after exactly that entry
     */
    record AppliedRevision(String node, Timing occasion, long applied, long revision) implements Observation {
        public AppliedRevision {
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(occasion, "occasion");
        }
    }

    /**
     * The members of the cluster according to a linearizable read at one node.
     *
     * @param voters the IDs of the voting members; an ID is never reused
     * @param learners the IDs of the other members
     */
    record MemberList(String node, Timing occasion, List<String> voters, List<String> learners) implements Observation {
        public MemberList {
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(occasion, "occasion");
            voters = List.copyOf(voters);
            learners = List.copyOf(learners);
        }
    }

    /**
     * A query that got no usable response.
     *
     * @param query the kind of query
     * @param error the error
     */
    record NoResponse(String node, Timing occasion, Query query, String error) implements Observation {
        public NoResponse {
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(occasion, "occasion");
            Objects.requireNonNull(query, "query");
            Objects.requireNonNull(error, "error");
        }
    }

    /** The kind of a query. */
    enum Query {
        /** A query for a {@link Status}. */
        STATUS,
        /** A query for a {@link StateHash}. */
        HASH
    }
}
