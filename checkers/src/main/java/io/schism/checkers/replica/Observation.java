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
 * What one node said when it was asked about itself, or that it said nothing. Times are nanoseconds since the start of the run. Immutable.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Observation.Standing.class, name = "status"),
    @JsonSubTypes.Type(value = Observation.Copy.class, name = "hash"),
    @JsonSubTypes.Type(value = Observation.Place.class, name = "revision"),
    @JsonSubTypes.Type(value = Observation.Silence.class, name = "no-response")
})
public sealed interface Observation {
    /** The node that was asked. */
    String node();

    /** When and on what occasion. */
    Occasion occasion();

    /**
     * When a question was asked.
     *
     * @param asked before the question left
     * @param answered after the answer had come, or was given up
     * @param atRest true when the run was over: all faults healed, no client left
     */
    record Occasion(
            @JsonProperty("time") long asked,
            @JsonProperty("responseTime") long answered,
            boolean atRest) {
        public Occasion {
            if (answered < asked) {
                throw new IllegalArgumentException("an answer (" + answered + ") before its question (" + asked + ")");
            }
        }
    }

    /**
     * How it stands.
     *
     * @param coherent whether term, vote and leads are of one moment, and the term is the one that a restart must not lose
     * @param leads whether it leads in this term
     * @param vote whom it voted for in this term; null when it did not vote or the system does not say
     * @param leader the leader it knows of, or null
     * @param commit last log index it knows to be committed; {@link #UNTOLD} when the system tells nothing but how far its copy is
     * @param applied last log index it has applied; may have been read after {@code commit}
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
        /** Stands for an index that was not told. */
        public static final long UNTOLD = -1;

        public Standing {
            Objects.requireNonNull(node, "node");
            Objects.requireNonNull(occasion, "occasion");
        }
    }

    /**
     * The digest of its copy.
     *
     * @param position of which the digest is: a log index or a revision
     * @param base what the digest begins at; only digests with equal bases can be compared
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
     * Where its copy is after a log entry: read so that the two belong together, when the run was over. A node that merely lags shows a lower
     * index.
     *
     * @param applied index of the last entry applied
     * @param position where the copy is after exactly that entry: a revision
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
     * No answer.
     *
     * @param question what it was asked
     * @param why what came instead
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

    /** What a node is asked. */
    enum Question {
        /** For a {@link Standing}. */
        @JsonProperty("status")
        STANDING,
        /** For a {@link Copy}. */
        @JsonProperty("hash")
        COPY
    }
}
