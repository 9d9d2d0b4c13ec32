package io.schism.nightly.internal.store;

import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.spi.upgrade.Rollout;
import io.schism.results.spi.verdict.Failure;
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
    /** Until when all nodes ran the initial build, in milliseconds since the start of the run. */
    private static final String UNCHANGED = "unchangedUntilMs";

    private Rollouts() {}

    /**
     * Counts the changes that were verified and completed.
     *
     * @param from the name of the build with which the run started
     * @param to that of the other build
     */
    public static Map<String, Double> metrics(
            String from, String to, List<FaultPeriod> faults, AvailabilityMetrics availability) {
        Map<String, Double> metrics = new HashMap<>();
        faults.stream()
                .filter(fault -> fault.verified()
                        && fault.healed() != null
                        && fault.problem().isEmpty())
                .flatMap(fault -> Rollout.of(fault).stream())
                .filter(rollout -> rollout.outcome() == Rollout.Outcome.COMPLETED)
                .forEach(rollout -> metrics.merge(TO + (rollout.rollback() ? from : to), 1.0, Double::sum));
        availability.faults().stream()
                .filter(each -> each.fault().family().equals(FaultPeriod.UPGRADE))
                .flatMap(each -> Stream.ofNullable(each.downtimeMs()))
                .forEach(millis -> metrics.merge(OUTAGE, millis, Math::max));
        faults.stream()
                .flatMap(fault -> Rollout.of(fault).stream())
                .flatMap(rollout -> rollout.members().stream())
                .forEach(member -> metrics.merge(UNCHANGED, member.stoppedAt() / 1e6, Math::min));
        if (faults.stream()
                .filter(fault -> fault.family().equals(FaultPeriod.UPGRADE))
                .allMatch(fault -> Rollout.of(fault)
                        .filter(rollout -> rollout.members().isEmpty())
                        .isPresent())) {
            metrics.put(UNCHANGED, Double.MAX_VALUE);
        }
        return metrics;
    }

    /** Returns whether a failure of a rehearsal is known to have occurred before any node was stopped for the upgrade. */
    public static boolean precedesChange(Failure failure, CampaignRun run) {
        Long time = failure.timeNanos();
        return time != null && values(UNCHANGED, List.of(run)).anyMatch(until -> time / 1e6 < until);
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
