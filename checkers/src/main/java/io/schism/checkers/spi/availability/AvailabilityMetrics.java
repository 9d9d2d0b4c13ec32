package io.schism.checkers.spi.availability;

import io.schism.checkers.CheckResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The details of the {@link Availability} checker. Null means not measured. The first three take the worse of the
 * {@link Gaps} of reads and of writes.
 *
 * @param errorsWithoutFault the fraction of operations that no node served, among those that overlap neither a fault
 *     nor the two seconds after it. It ignores "not the leader" responses, and is null for fewer than 100 operations.
 * @param declinedWritesServed how many writes that changed nothing, such as attempts at a held lock, interrupted an
 *     outage because neither their node nor a majority was failing to write
 */
public record AvailabilityMetrics(
        @Nullable Double longestGapMs,
        @Nullable Double longestGapWithMajorityMs,
        @Nullable Double longestGapWithoutFaultMs,
        Optional<Gaps> read,
        Optional<Gaps> write,
        @Nullable Double errorsWithoutFault,
        long declinedWritesServed,
        Map<String, Family> byFamily,
        List<Downtime> faults) {
    /**
     * The longest unavailability.
     *
     * @param longestGapWithMajorityMs excludes the time in which faults leave no connected majority
     * @param longestGapWithoutFaultMs excludes the time in which any fault is active
     */
    public record Gaps(
            @Nullable Double longestGapMs,
            @Nullable Double longestGapWithMajorityMs,
            @Nullable Double longestGapWithoutFaultMs) {}

    /** The downtime and recovery time for one fault family. */
    public record Family(
            long faults,
            @Nullable Double medianDowntimeMs,
            @Nullable Double longestDowntimeMs,
            @Nullable Double medianRecoveryMs,
            @Nullable Double longestRecoveryMs) {}

    /**
     * The downtime and recovery time for one fault.
     *
     * @param downtimeMs the longest unavailability that overlaps the fault, including any part after healing
     * @param recoveryMs the time from healing until reads and writes were served again
     */
    public record Downtime(
            Injection fault,
            @Nullable Double downtimeMs,
            @Nullable Double recoveryMs,
            Optional<Double> readDowntimeMs,
            Optional<Double> writeDowntimeMs,
            Windows windows,
            Map<String, Part> byF,
            Optional<Map<String, Part>> byNode) {}

    /** A fault, and the time in which it was active. */
    public record Injection(
            long id,
            String family,
            String name,
            List<String> targets,
            @Nullable Double beginMs,
            @Nullable Double endMs,
            boolean healed) {}

    /**
     * The operations during a fault, and around it for comparison.
     *
     * @param before the nearest earlier interval without faults
     * @param after the nearest later interval without faults
     */
    public record Windows(
            @Nullable Window before,
            @Nullable Window during,
            @Nullable Window after) {}

    /** The operations that completed in an interval. */
    public record Window(
            @Nullable Double lengthMs,
            @Nullable Double longestGapMs,
            long ok,
            @Nullable Double okFraction) {}

    /** The effect of a fault on one function or node, measured like that on the cluster. */
    public record Part(
            @Nullable Double downtimeMs, @Nullable Double recoveryMs, long servedDuring) {}

    /** Returns the metrics in a result or its parts. If it has none, nothing is measured. */
    public static AvailabilityMetrics in(@Nullable CheckResult result) {
        return Optional.ofNullable(result)
                .flatMap(run -> run.find(Availability.NAME))
                .flatMap(part -> part.details(AvailabilityMetrics.class))
                .orElse(new AvailabilityMetrics(
                        null, null, null, Optional.empty(), Optional.empty(), null, 0, Map.of(), List.of()));
    }
}
