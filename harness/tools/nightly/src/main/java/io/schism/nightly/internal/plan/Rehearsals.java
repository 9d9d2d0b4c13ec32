package io.schism.nightly.internal.plan;

import io.schism.api.spi.system.UpgradePaths;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.spi.run.Rehearsal;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.RehearsalTally;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.nightly.internal.assess.UpgradeAnswer;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.spec.TestKey;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** Decides which runs of a campaign rehearse an upgrade, and gathers their answer. Stateless. */
public final class Rehearsals {
    private static final List<String> LIGHT_WORKLOADS = List.of("register", "append");
    private static final String SNAPSHOTS =
            "reading the other build's snapshots, unless the nodes take one every few seconds";

    private Rehearsals() {}

    /** Returns the runs with which a campaign opens: each upgrade without faults, and then each under faults. */
    static List<PlannedRun> opening(Plugins plugins, List<CampaignTarget> targets, long seed) {
        Random random = new Random(seed);
        return Stream.of(Rehearsal.WITHOUT_FAULTS, Rehearsal.UNDER_FAULTS)
                .flatMap(kind -> targets.stream()
                        .filter(target -> target.builds().rehearses())
                        .map(target -> PlannedRun.rehearsing(
                                plugins, target, kind, workload(target, 0), random.nextInt(1_000_000))))
                .toList();
    }

    /**
     * Returns the workload of a target's rehearsal under faults, which are counted from 0. The first ones only read and
     * write, because the compactions of a broader workload would add to the outage and to the wait for the answer.
     */
    static String workload(CampaignTarget target, long number) {
        List<String> workloads = Stream.of(LIGHT_WORKLOADS, RunChooser.general(target), target.workloads())
                .flatMap(List::stream)
                .filter(target.workloads()::contains)
                .distinct()
                .toList();
        return workloads.get((int) (number % workloads.size()));
    }

    /** Returns whether all that a matrix asks for is go or no-go for the user's own deployments. */
    public static boolean areAllThatIsAsked(Matrix matrix, List<CampaignTarget> targets) {
        return matrix.workloads().isEmpty()
                && matrix.faults().isEmpty()
                && !matrix.explore().orElse(false)
                && targets.stream()
                        .filter(CampaignTarget::usable)
                        .allMatch(target -> target.builds().upgrade() != null && target.keepsSettings());
    }

    /** Returns whether a run would add faults to an upgrade that has failed without them. */
    public static boolean isPointless(PlannedRun planned, List<CampaignRun> runs, Gate gate) {
        List<CampaignRun> quiet = runs.stream()
                .filter(run -> run.target().equals(planned.target())
                        && run.request().faults().contains(Rehearsal.WITHOUT_FAULTS.id()))
                .toList();
        return planned.rehearsal() && !RehearsalTally.newFailures(quiet, gate).isEmpty();
    }

    /**
     * Returns the answer about the upgrade of a target; empty if it has none.
     *
     * @param runs the runs of the campaign, as the gate has assessed them
     */
    static Optional<UpgradeAnswer> answer(Plugins plugins, CampaignTarget target, List<CampaignRun> runs, Gate gate) {
        Upgrade upgrade = target.builds().upgrade();
        if (upgrade == null) {
            return Optional.empty();
        }
        List<CampaignRun> own = runs.stream()
                .filter(run ->
                        CampaignTarget.named(run.target(), List.of(target)).isPresent())
                .toList();
        List<CampaignRun> ofNewer = own.stream()
                .filter(run -> !run.rehearsal() && target.builds().testsNewer())
                .toList();
        String system = target.options().get(TestKey.SYSTEM);
        String past = "your cluster's past, because each run starts a new one"
                + (target.options().has(TestKey.DATA) ? " from the backup" : "");
        return Optional.of(new UpgradeAnswer(
                target.name(),
                upgrade,
                upgrade.obstacles(target.keepsSettings()),
                RehearsalTally.of(Rehearsal.WITHOUT_FAULTS, upgrade, own, gate),
                RehearsalTally.of(Rehearsal.UNDER_FAULTS, upgrade, own, gate),
                RehearsalTally.newFailures(ofNewer, gate),
                Stream.concat(
                                Stream.of(past, SNAPSHOTS),
                                plugins.findSystem(system).stream()
                                        .flatMap(found -> UpgradePaths.of(found).notRehearsed().stream()))
                        .toList(),
                target.bugsOfAnyVersion(plugins)));
    }
}
