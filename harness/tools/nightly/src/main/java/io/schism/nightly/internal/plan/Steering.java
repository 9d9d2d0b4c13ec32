package io.schism.nightly.internal.plan;

import io.schism.nemesis.spi.Coverage;
import io.schism.nightly.internal.store.CampaignRun;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;

/**
 * Replaces planned runs in the light of a campaign's results so far, which its plan cannot know. A run with random
 * faults gives way to one that provokes the unmet {@link Requirements} of its target, and an impossible exploration to
 * a run with a random fault. Incidents that a failure has cut off take the place of the next test. A replacement keeps the number and the target, so shards need not agree on it.
 */
public final class Steering {
    /** The runs that a target has before it is steered. Most conditions occur in them anyway. */
    private static final int UNSTEERED_RUNS = 3;

    /**
     * The runs with a fault after which steering gives it up, so that a hopeless condition cannot use up the budget.
     */
    private static final int MAX_ATTEMPTS = 4;

    private final Matrix matrix;
    private final List<CampaignTarget> targets;
    private final Function<String, Optional<String>> unexplorableReason;

    /** Creates the steering for the targets of a plan. See {@code RunRecorder.unexplorableReason}. */
    public Steering(
            Matrix matrix, List<CampaignTarget> targets, Function<String, Optional<String>> unexplorableReason) {
        this.matrix = matrix;
        this.targets = targets.stream().filter(CampaignTarget::usable).toList();
        this.unexplorableReason = unexplorableReason;
    }

    /** Returns a run with a random fault if a planned run has turned out to be impossible, and otherwise that run. */
    public PlannedRun replaceIfImpossible(PlannedRun planned) {
        if (unexplorableReason.apply(planned.target()).isEmpty()) {
            return planned;
        }
        CampaignTarget target = CampaignTarget.named(planned.target(), targets).orElseThrow();
        Random random = new Random(planned.seed());
        return PlannedRun.of(
                matrix.plugins(),
                target,
                draw(target.workloads(), random),
                List.of(draw(target.faults(), random)),
                planned.seed());
    }

    /** Returns the run to execute in place of a planned one, which is usually that run itself. */
    public PlannedRun adjust(PlannedRun planned, List<CampaignRun> runs) {
        CampaignTarget target = CampaignTarget.named(planned.target(), targets).orElseThrow();
        Random random = new Random(planned.seed());
        boolean randomFaults = !planned.faults().isEmpty() && target.faults().containsAll(planned.faults());
        List<CampaignRun> own =
                runs.stream().filter(run -> run.target().equals(target.name())).toList();
        if (!planned.exploration() && !planned.endsItself() && hasIncidentsLeft(target, own)) {
            return PlannedRun.throughIncidents(
                    matrix.plugins(), target, IncidentRuns.unchecked(target, own), planned.seed());
        }
        if (!randomFaults || own.size() < UNSTEERED_RUNS) {
            return replaceIfImpossible(planned);
        }
        List<String> faults =
                needsSnapshotRun(target, own) ? PlannedRun.SNAPSHOT_FAULTS : provokingFaults(target, own, random);
        if (faults.isEmpty()) {
            return planned;
        }
        List<String> general = RunChooser.general(target);
        String workload = general.isEmpty() ? planned.workload() : draw(general, random);
        return PlannedRun.of(
                matrix.plugins(),
                target,
                workload,
                faults,
                faults.equals(PlannedRun.SNAPSHOT_FAULTS) ? PlannedRun.snapshotSeed(planned.seed()) : planned.seed());
    }

    /** A run with a failure is not retried, so the incidents that it did not reach get one run of their own. */
    private static boolean hasIncidentsLeft(CampaignTarget target, List<CampaignRun> runs) {
        List<CampaignRun> attempts = IncidentRuns.attempts(target, runs);
        return attempts.stream().map(CampaignRun::purpose).distinct().count() == 1
                && attempts.getLast().hasFailure()
                && !IncidentRuns.unchecked(target, runs).isEmpty();
    }

    /** A snapshot takes a run of its own, since other faults stop the writes. Such runs alternate with others. */
    private boolean needsSnapshotRun(CampaignTarget target, List<CampaignRun> runs) {
        List<List<String>> faults =
                runs.stream().map(run -> run.request().faults()).toList();
        return target.offers(PlannedRun.SNAPSHOT_FAULTS)
                && !target.frequentSnapshots(matrix.plugins()).isEmpty()
                && matrix.requirements().unmetConditions(runs).contains(Coverage.SNAPSHOT_INSTALLED)
                && !faults.getLast().equals(PlannedRun.SNAPSHOT_FAULTS)
                && Collections.frequency(faults, PlannedRun.SNAPSHOT_FAULTS) < MAX_ATTEMPTS;
    }

    /**
     * Returns faults that provoke conditions that these runs have not met: the least tried, then the most significant.
     */
    private List<String> provokingFaults(CampaignTarget target, List<CampaignRun> runs, Random random) {
        return matrix.requirements().unmetConditions(runs).stream()
                .map(Coverage::provokedBy)
                .flatMap(Optional::stream)
                .distinct()
                .filter(fault -> Matrix.selectsAny(fault, target.faults()))
                .filter(fault -> attempts(fault, runs) < MAX_ATTEMPTS)
                .sorted(Comparator.comparingLong(fault -> attempts(fault, runs)))
                .limit(RunChooser.FAULTS)
                .map(fault -> draw(
                        target.faults().stream()
                                .filter(variant -> Matrix.selectsAny(fault, List.of(variant)))
                                .toList(),
                        random))
                .sorted()
                .toList();
    }

    private static long attempts(String fault, List<CampaignRun> runs) {
        return runs.stream()
                .filter(run -> Matrix.selectsAny(fault, run.request().faults()))
                .count();
    }

    private static String draw(List<String> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
