package io.schism.nightly.internal.store;

import io.schism.base.spi.text.VersionOrder;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.history.FaultPeriod;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Extracts and sums the {@linkplain RunExecution#metrics metrics} of a run about its rolling changes of version. */
public final class Rollouts {
    /** The prefix of the metrics that count the complete changes to a version. That version follows it. */
    private static final String TO = "rollouts.";
    /** The longest unavailability that overlapped a change, in milliseconds. */
    private static final String OUTAGE = "rolloutOutageMs";

    private Rollouts() {}

    /**
     * Counts the changes that were verified and completed. A restart on the same version is none.
     *
     * @param initial the version with which the run started
     */
    public static Map<String, Double> metrics(
            String initial, List<FaultPeriod> faults, AvailabilityMetrics availability) {
        Map<String, Double> metrics = new HashMap<>();
        String current = initial;
        List<FaultPeriod> rollouts = faults.stream()
                .filter(fault -> fault.family().equals(FaultPeriod.UPGRADE)
                        && fault.variant().equals("rolling"))
                .sorted(Comparator.comparingLong(FaultPeriod::start))
                .toList();
        for (FaultPeriod rollout : rollouts) {
            String before = current;
            // A node that another fault has stopped reports no version. The others still show where the cluster went.
            current = rollout.effect().measures().values().stream()
                    .map(String::valueOf)
                    .filter(version -> VersionOrder.isNumbered(version) && !version.equals(before))
                    .findFirst()
                    .orElse(before);
            if (!current.equals(before)
                    && rollout.verified()
                    && rollout.healed() != null
                    && rollout.problem().isEmpty()) {
                metrics.merge(TO + current, 1.0, Double::sum);
            }
        }
        availability.faults().stream()
                .filter(each -> each.fault().family().equals(FaultPeriod.UPGRADE))
                .flatMap(each -> Stream.ofNullable(each.downtimeMs()))
                .forEach(millis -> metrics.merge(OUTAGE, millis, Math::max));
        return metrics;
    }

    /** Returns how often some runs have changed their cluster to a version. */
    public static long to(String version, List<CampaignRun> runs) {
        return values(TO + version, runs).mapToLong(Double::longValue).sum();
    }

    /** Returns the longest outage during a change; empty if no run has measured one. */
    public static Optional<Double> longestOutageMs(List<CampaignRun> runs) {
        return values(OUTAGE, runs).max(Comparator.naturalOrder());
    }

    private static Stream<Double> values(String metric, List<CampaignRun> runs) {
        return runs.stream()
                .flatMap(run -> Stream.ofNullable(run.execution().metrics().get(metric)));
    }
}
