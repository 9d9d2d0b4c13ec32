package io.schism.nightly.internal.store;

import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;
import shaded.schism.com.fasterxml.jackson.annotation.JsonProperty;

/**
 * When a {@link CampaignRun} took place, and what it exercised. Immutable.
 *
 * @param started the start time
 * @param milliseconds the duration, including setup and checking
 * @param failedFast whether {@code --fail-fast} ended the run at its first violation
 * @param directory the run directory, relative to the campaign's; empty if there is none
 * @param metrics the metrics to compare across campaigns; see {@link CampaignMetrics}
 * @param verifiedFaults the labels of the faults that were verified
 * @param gaps what its scope has left out for a known reason. The metrics have the counts of its scope.
 */
public record RunExecution(
        Instant started,
        @JsonProperty("durationMs") long milliseconds,
        boolean failedFast,
        String directory,
        Map<String, Double> metrics,
        List<String> verifiedFaults,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Gap> gaps) {
    /** The items of one kind that a run has left out for the same reason. */
    public record Gap(ScopeItem.Kind kind, List<String> ids, Omission.Cause leftOut, String reason) {
        public Gap {
            ids = List.copyOf(ids);
        }
    }

    public RunExecution {
        Objects.requireNonNull(started, "started");
        metrics = Map.copyOf(metrics);
        verifiedFaults = List.copyOf(verifiedFaults);
        gaps = List.copyOf(Objects.requireNonNullElse(gaps, List.of()));
    }

    /** Creates the execution of a run that names no reason for what it left out. */
    public RunExecution(
            Instant started,
            long milliseconds,
            boolean failedFast,
            String directory,
            Map<String, Double> metrics,
            List<String> verifiedFaults) {
        this(started, milliseconds, failedFast, directory, metrics, verifiedFaults, List.of());
    }

    /** Returns the kinds of check, guarantees, conditions and rules in the scope of the run. */
    public Scope scope() {
        return CampaignMetrics.scope(metrics, gaps);
    }

    RunExecution withDirectory(String other) {
        return new RunExecution(started, milliseconds, failedFast, other, metrics, verifiedFaults, gaps);
    }
}
