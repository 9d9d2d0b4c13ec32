package io.schism.results.spi.format;

import java.util.List;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;
import shaded.schism.com.fasterxml.jackson.annotation.JsonSubTypes;
import shaded.schism.com.fasterxml.jackson.annotation.JsonTypeInfo;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** A line of {@code incidents.jsonl}: an exit, a lost member or a stall that the nemesis did not cause. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = IncidentLine.Failed.class, name = "failed"),
    @JsonSubTypes.Type(value = IncidentLine.Excused.class, name = "excused"),
    @JsonSubTypes.Type(value = IncidentLine.Inconclusive.class, name = "inconclusive")
})
public sealed interface IncidentLine {
    StoredFormat<IncidentLine> FORMAT = StoredFormat.of(IncidentLine.class).amended(incident -> {
        if (incident.get("facts") instanceof ObjectNode facts) {
            facts.remove("snapshotIndex");
        }
    });

    /** A failure of the system. */
    record Failed(
            long time,
            String kind,
            String signature,
            List<String> nodes,
            String message,
            @Omissible @Nullable Facts facts,
            List<String> log)
            implements IncidentLine {}

    /** What is known about the node that failed. */
    record Facts(
            @Omissible @Nullable Long exitStatus,
            @Omissible @Nullable Long appliedIndex,
            @OmittedIfNull @Nullable String lastSnapshot,
            @JsonInclude List<LoggedError> errors) {}

    /** An error in its log. */
    record LoggedError(String text, boolean duringHeal) {}

    /** An incident that a fault explains. */
    record Excused(long time, String message, Excuse exemption) implements IncidentLine {}

    /** The rule that excuses an incident, and where and when it applies. */
    record Excuse(StoredCheck.Rule rule, List<String> nodes, long from, long to) {}

    /** An incident that the harness or the machine may have caused. */
    record Inconclusive(long time, @JsonInclude String signature, String message) implements IncidentLine {}
}
