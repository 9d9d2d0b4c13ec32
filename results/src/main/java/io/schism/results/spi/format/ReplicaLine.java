package io.schism.results.spi.format;

import java.util.List;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonSetter;
import shaded.schism.com.fasterxml.jackson.annotation.JsonSubTypes;
import shaded.schism.com.fasterxml.jackson.annotation.JsonTypeInfo;
import shaded.schism.com.fasterxml.jackson.annotation.Nulls;

/** A line of {@code replicas.jsonl}: one poll of a node. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = ReplicaLine.Status.class, name = "status"),
    @JsonSubTypes.Type(value = ReplicaLine.Hash.class, name = "hash"),
    @JsonSubTypes.Type(value = ReplicaLine.Revision.class, name = "revision"),
    @JsonSubTypes.Type(value = ReplicaLine.Members.class, name = "members"),
    @JsonSubTypes.Type(value = ReplicaLine.NoResponse.class, name = "no-response")
})
public sealed interface ReplicaLine {
    StoredFormat<ReplicaLine> FORMAT = StoredFormat.of(ReplicaLine.class);

    String node();

    long time();

    long responseTime();

    boolean atRest();

    /** The node's role and log indices. */
    record Status(
            String node,
            long time,
            long responseTime,
            boolean atRest,
            boolean coherent,
            boolean isLeader,
            long term,
            @JsonSetter(nulls = Nulls.SET) @Nullable String vote,
            @JsonSetter(nulls = Nulls.SET) @Nullable String leader,
            long commit,
            long applied)
            implements ReplicaLine {}

    /** The hash of its state. */
    record Hash(String node, long time, long responseTime, boolean atRest, long revision, long base, long hash)
            implements ReplicaLine {}

    /** Its revision at a log index. */
    record Revision(String node, long time, long responseTime, boolean atRest, long applied, long revision)
            implements ReplicaLine {}

    /** The members that it knows. */
    record Members(
            String node, long time, long responseTime, boolean atRest, List<String> voters, List<String> learners)
            implements ReplicaLine {}

    /** A poll that failed. */
    record NoResponse(String node, long time, long responseTime, boolean atRest, String request, String error)
            implements ReplicaLine {}
}
