package io.schism.results.spi.format;

import java.util.List;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;
import shaded.schism.com.fasterxml.jackson.annotation.JsonSetter;
import shaded.schism.com.fasterxml.jackson.annotation.Nulls;
import shaded.schism.tools.jackson.databind.JsonNode;

/** The result of a checker in {@code verdict.json}. */
public record StoredCheck(
        String checker,
        String verdict,
        String reason,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable JsonNode details,
        List<Violation> evidence,
        List<StoredCheck> parts,
        @Omissible List<Cases> guarantees,
        @Omissible List<String> unchecked) {

    /** A counterexample, whose title is the id of its anomaly. */
    public record Violation(
            String title,
            String message,
            String explanation,
            List<Event> operations,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable JsonNode details,

            @JsonInclude @JsonSetter(nulls = Nulls.SET) @Nullable String drawing,

            @JsonInclude List<String> nodes,
            @Omissible @Nullable Long timeNanos) {}

    /** An operation, with the keys of a line of {@code history.jsonl}. */
    public record Event(
            long index,
            long time,
            JsonNode process,
            String type,
            String f,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable JsonNode key,

            JsonNode value,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable JsonNode error,

            @Omissible String node,
            @Omissible String errorKind,
            @Omissible @Nullable JsonNode extras) {}

    /** The checked and the excused cases of a guarantee. */
    public record Cases(String id, long checked, List<Excused> excused) {}

    /** The cases that one rule excuses. */
    public record Excused(Rule rule, long cases, List<Scope> scopes) {}

    /** A rule that excuses cases. */
    public record Rule(String id, String description) {}

    /** Where and when a rule applied. */
    public record Scope(List<String> nodes, long fromNanos, long toNanos) {}
}
