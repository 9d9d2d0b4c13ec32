package io.schism.nightly.internal.store;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * When a {@link CampaignRun} took place, and what it exercised. Immutable.
 *
 * @param started the start time
 * @param milliseconds the duration, including setup and checking
 * @param failedFast whether {@code --fail-fast} ended the run at its first violation
 * @param directory the run directory, relative to the campaign's; empty if there is none
 * @param metrics the metrics to compare across campaigns; see {@link CampaignMetrics}
 * @param verifiedFaults the labels of the faults that were verified
 */
public record RunExecution(
        Instant started,
        long milliseconds,
        boolean failedFast,
        String directory,
        Map<String, Double> metrics,
        List<String> verifiedFaults) {
    public RunExecution {
        Objects.requireNonNull(started, "started");
        metrics = Map.copyOf(metrics);
        verifiedFaults = List.copyOf(verifiedFaults);
    }

    RunExecution withMetric(String name, double value) {
        Map<String, Double> more = new HashMap<>(metrics);
        more.put(name, value);
        return new RunExecution(started, milliseconds, failedFast, directory, more, verifiedFaults);
    }

    RunExecution withDirectory(String other) {
        return new RunExecution(started, milliseconds, failedFast, other, metrics, verifiedFaults);
    }
}
