package io.schism.nightly.internal.plan;

import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.spi.Coverage;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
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
 * @param waived the requirements and the {@linkplain CheckKind kinds of check} that {@code nightly.yaml} waives
 */
record Requirements(List<String> waived) {
    static final String MORE_TIME = "increase --budget";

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
        List<String> names = Stream.of(
                        Stream.of(WORK),
                        Stream.of(CheckKind.values()).map(CheckKind::id),
                        Stream.of(Coverage.values())
                                .filter(condition -> provokingFault(condition).isPresent())
                                .map(Coverage::id))
                .flatMap(ids -> ids)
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

    /** Returns the conditions that a fault provokes, that are not waived, and that none of these runs has met. */
    List<Coverage> unmetConditions(List<CampaignRun> runs) {
        return CampaignMetrics.unmetConditions(runs).stream()
                .filter(condition -> provokingFault(condition).isPresent() && !waived.contains(condition.id()))
                .toList();
    }

    /** Returns the requirements that the runs of a campaign have not met on a target, as items that need cases. */
    List<ScopeItem> unmet(Plugins plugins, CampaignTarget target, List<CampaignRun> all) {
        List<CampaignRun> runs =
                all.stream().filter(run -> run.target().equals(target.name())).toList();
        List<ScopeItem> unmet = new ArrayList<>();
        DoubleSummaryStatistics work = runs.stream()
                .flatMap(run -> Stream.ofNullable(run.execution().metrics().get(CampaignMetrics.OK)))
                .collect(Collectors.summarizingDouble(Double::doubleValue));
        if (!waived.contains(WORK) && (runs.isEmpty() || (work.getCount() > 0 && work.getSum() < MIN_OPERATIONS))) {
            unmet.add(ScopeItem.checked(Kind.WORK, "successful operations", (long) work.getSum())
                    .needing(MIN_OPERATIONS));
        }
        unmetConditions(runs).stream()
                .filter(condition -> condition != Coverage.SNAPSHOT_INSTALLED || target.provokesSnapshots(plugins))
                .filter(condition -> Matrix.selectsAny(provokingFault(condition).orElseThrow(), target.faults()))
                .forEach(condition -> unmet.add(
                        ScopeItem.checked(Kind.CONDITION, condition.id(), 0).requested()));
        String advice = MORE_TIME + ", or "
                + howToWaive(unmet.stream().map(Requirements::nameOf).toList());
        return unmet.stream()
                .map(item -> item.because(Omission.Cause.NOT_REACHED, advice).on(target.name()))
                .toList();
    }

    /** Returns the name of one of the {@link #unmet} requirements in {@code waive}. */
    static String nameOf(ScopeItem requirement) {
        return requirement.kind() == Kind.WORK ? WORK : requirement.id();
    }

    static String howToWaive(List<String> names) {
        return "add waive: [" + String.join(", ", names) + "] to nightly.yaml";
    }
}
