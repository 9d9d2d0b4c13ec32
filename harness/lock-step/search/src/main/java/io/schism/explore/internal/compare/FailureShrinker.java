package io.schism.explore.internal.compare;

import io.schism.checkers.Anomaly;
import io.schism.explore.internal.compare.Reference.ReferenceReplay;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Shrinks a failing schedule of the tested build to one that both builds can be compared on. Not thread-safe. */
final class FailureShrinker {
    private final EpisodePool tested;
    private final Reference reference;
    private final Catalog catalog;
    private final ReferenceFailures onReference;
    private final Cutoff running;

    FailureShrinker(
            EpisodePool tested, Reference reference, Catalog catalog, ReferenceFailures onReference, Cutoff running) {
        this.tested = tested;
        this.reference = reference;
        this.catalog = catalog;
        this.onReference = onReference;
        this.running = running;
    }

    /**
     * Returns the shortest schedule found that has the same symptom. If the reference has that symptom in other steps,
     * shrinking could slip from a new bug to the old one, so a shorter schedule must then also pass on the reference.
     */
    Hit shrink(Hit hit, Cutoff deadline) throws IOException {
        boolean couldSlip = onReference.contains(catalog.symptomOf(hit))
                && reference.replay(hit.episode()).followed(hit);
        ScheduleShrinker.Goal goal =
                couldSlip ? trial -> onlyOnTestedBuild(trial, hit.failure().anomaly()) : catalog.sameSymptomAs(hit);
        return withExplicitElections(ScheduleShrinker.shrink(tested, hit, goal, deadline));
    }

    /** Returns the first violation of an anomaly that the reference lacks although it took the same steps. */
    private Optional<Hit> onlyOnTestedBuild(Episode trial, Anomaly anomaly) throws IOException {
        List<Occurrence> candidates = trial.violations().stream()
                .filter(violation -> violation.anomaly().equals(anomaly))
                .toList();
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        ReferenceReplay replay = reference.replay(trial);
        return candidates.stream()
                .filter(violation -> !replay.violations().contains(violation))
                .findFirst()
                .map(violation -> Hit.of(trial, violation))
                .filter(replay::followed);
    }

    /** Returns the violation in a schedule that depends less on the nodes' random numbers, if it occurs there too. */
    private Hit withExplicitElections(Hit hit) throws IOException {
        Episode episode = hit.episode();
        List<ScheduleStep> steps = Variants.withExplicitElections(episode.steps(), episode.causes());
        return steps.equals(episode.steps())
                ? hit
                : tested.run(episode.shape(), Stepper.Script.of(steps), running)
                        .flatMap(hit::in)
                        .orElse(hit);
    }

    /**
     * Replaces {@code settle} and {@code heal} with the steps that the tested build took in them. Both adapt to the
     * build, so the reference may have passed the schedule only because it took other steps there.
     *
     * @return empty if the schedule is comparable as it is: both builds took the same steps, or the failure is a crash,
     *     a stall or a result of the checks with which {@code settle} and {@code heal} end
     */
    Optional<Hit> unroll(Hit hit) throws IOException {
        Episode episode = hit.episode();
        if (hit.failure().systemFailure().isPresent()
                || reference
                        .replay(episode)
                        .episode()
                        .counts()
                        .steps()
                        .equals(episode.counts().steps())) {
            return Optional.empty();
        }
        List<ScheduleStep> unrolled = new ArrayList<>();
        Stepper.Script recorder = cluster -> {
            Stepper.Script.of(hit.steps()).play(cluster);
            unrolled.addAll(cluster.unrolled());
        };
        // Not even a stop ends these plays, because an empty result would let the earlier trials stand.
        var _ = tested.run(episode.shape(), recorder, () -> true);
        return tested.run(episode.shape(), Stepper.Script.of(unrolled), () -> true)
                .flatMap(hit::in);
    }
}
