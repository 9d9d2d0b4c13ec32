package io.schism.checkers.replica;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The response of a node to a query about its own state, or the lack of a response. Times are nanoseconds since the
 * start of the run. Immutable.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Observation.Standing.class, name = "status"),
    @JsonSubTypes.Type(value = Observation.Copy.class, name = "hash"),
    @JsonSubTypes.Type(value = Observation.Place.class, name = "revision"),
    @JsonSubTypes.Type(value = Observation.Silence.class, name = "no-response")
})
public sealed interface Observation {
    /** Returns the node that was queried. */
    String node();

    /** Returns the timing of the query. */
    Occasion occasion();

    /**
     * The timing of a query.
     *
     * @param asked a time before the query was sent
     * @param answered a time after the response arrived or the query timed out
     * @param atRest whether the run was over, with all faults healed and all clients stopped
     */
    record Occasion(
            @JsonProperty("time") long asked,
            @JsonProperty("responseTime") long answered,
            boolean atRest) {
        public Occasion {
            if (answered < asked) {
                throw new IllegalArgumentException(
                        "the response time (" + answered + " ns) is before the request time (" + asked + " ns)");
            }
        }
    }

    /**
     * The Raft status of a node.
     *
     * @param coherent whether term, vote and leadership were read atomically, and the term is the one that must survive
     *     a restart
     * @param leads whether the node is the leader of this term
     * @param vote the node that it voted for in this term, or null if it has not voted or the system does not report
     *     votes
     * @param leader the leader that it knows of, or null
     * @param commit its commit index, or {@link #UNTOLD} if the system reports only the applied index
     * @param applied its applied index, which may have been read after {@code commit}
     */
    record Standing(
            String node,
            @JsonUnwrapped Occasion occasion,
            boolean coherent,
            @JsonProperty("isLeader") boolean leads,
            long term,
            @JsonSetter(nulls = Nulls.SET) @Nullable String vote,
            @JsonSetter(nulls = Nulls.SET) @Nullable String leader,
            long commit,
            long applied)
            implements Observation {
        /** The value of an index that the node did not report. */
        public static final long UNTOLD = -1;

        public Standing {
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(occasion, "occasion");
        }
    }

    /**
     * The hash of a node's state.
     *
     * @param position the revision or log index of the hashed state
     * @param base the start of the hashed range, such as etcd's compact revision. Only hashes with the same base are
     *     comparable.
     */
    record Copy(
            String node,
            @JsonUnwrapped Occasion occasion,
            @JsonProperty("revision") long position,
            long base,
            @JsonProperty("hash") long digest)
            implements Observation {
        public Copy {
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(occasion, "occasion");
        }
    }

    /**
     * The applied index and revision of a node, read consistently after the run. A node that only lags has a lower
     * applied index.
     *
     * @param applied the index of the last applied entry
     * @param position the revision after exactly that entry
     */
    record Place(
            String node,
            @JsonUnwrapped Occasion occasion,
            long applied,
            @JsonProperty("revision") long position) implements Observation {
        public Place {
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(occasion, "occasion");
        }
    }

    /**
     * A query that got no usable response.
     *
     * @param question the kind of query
     * @param why the error
     */
    record Silence(
            String node,
            @JsonUnwrapped Occasion occasion,
            @JsonProperty("request") Question question,
            @JsonProperty("error") String why)
            implements Observation {
        public Silence {
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(occasion, "occasion");
            Objects.requireNonNull(question, "question");
            Objects.requireNonNull(why, "why");
        }
    }

    /** The kind of a query. */
    enum Question {
        /** A query for a {@link Standing}. */
        @JsonProperty("status")
        STANDING,
        /** A query for a {@link Copy}. */
        @JsonProperty("hash")
        COPY
    }
}
