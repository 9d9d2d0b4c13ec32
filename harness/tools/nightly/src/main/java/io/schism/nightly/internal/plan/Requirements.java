package io.schism.nightly.internal.plan;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.spi.Coverage;
import io.schism.nightly.internal.report.CampaignMetrics;
import io.schism.nightly.internal.report.CampaignRun;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a long campaign must exercise on each target to be valid: the failure conditions that the target's faults
 * provoke, and a minimum of work. Immutable.
 *
 * @param waived the requirements that {@code nightly.yaml} waives
 */
record Requirements(List<String> waived) {
    private static final String WORK = "work";

    /** The successful operations that the runs of a target must add up to. */
    private static final long MIN_OPERATIONS = 10_000;

    Requirements {
        waived = List.copyOf(waived);
    }

    /**
     * Returns the name if it is that of a requirement.
     *
     * @throws UsageException if it is not
     */
    static String requireKnown(String name) {
        List<String> names = Stream.concat(
                        Stream.of(WORK),
                        Stream.of(Coverage.values())
                                .filter(condition -> provokingFault(condition).isPresent())
                                .map(Coverage::id))
                .toList();
        if (!names.contains(name)) {
            throw new UsageException("waive (" + name + ") must be one of " + String.join(", ", names));
        }
        return name;
    }

    /** Returns the fault that provokes a condition in a campaign, which can also choose the settings for it. */
    private static Optional<String> provokingFault(Coverage condition) {
        return condition == Coverage.SNAPSHOT_INSTALLED
                ? PlannedRun.SNAPSHOT_FAULTS.stream().findFirst()
                : condition.provokedBy();
    }

    private Requirements waiving(Coverage condition) {
        return new Requirements(
                Stream.concat(waived.stream(), Stream.of(condition.id())).toList());
    }

    /** Describes the requirements that the runs of a campaign have not met, with one entry per target. */
    List<String> unmet(Plugins plugins, List<CampaignTarget> targets, List<CampaignRun> runs) {
        return targets.stream()
                .filter(CampaignTarget::usable)
                .flatMap(target -> (target.provokesSnapshots(plugins) ? this : waiving(Coverage.SNAPSHOT_INSTALLED))
                        .unmetOn(target, runs).stream())
                .toList();
    }

    /** Returns the conditions that a fault provokes, that are not waived, and that none of these runs has met. */
    List<Coverage> unmetConditions(List<CampaignRun> runs) {
        return CampaignMetrics.thoroughness(runs).conditions().stream()
                .filter(condition -> provokingFault(condition).isPresent() && !waived.contains(condition.id()))
                .toList();
    }

    private Optional<String> unmetOn(CampaignTarget target, List<CampaignRun> all) {
        List<CampaignRun> runs = all.stream()
                .filter(run -> !run.canary() && run.target().equals(target.name()))
                .toList();
        List<String> unmet = new ArrayList<>();
        for (Coverage condition : unmetConditions(runs)) {

            String fault = provokingFault(condition).orElseThrow();
            if (Matrix.selectsAny(fault, target.faults())) {
                unmet.add(condition.id());
            }
        }
        DoubleSummaryStatistics work = runs.stream()
                .flatMap(run -> Stream.ofNullable(run.execution().metrics().get(CampaignMetrics.OK)))
                .collect(Collectors.summarizingDouble(Double::doubleValue));
        if (!waived.contains(WORK) && (runs.isEmpty() || (work.getCount() > 0 && work.getSum() < MIN_OPERATIONS))) {
            unmet.add(WORK + " (" + Formats.count((long) work.getSum()) + " of "
                    + Formats.count(MIN_OPERATIONS, "successful operation") + ")");
        }
        return unmet.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", unmet) + " on " + target.name());
    }
}
