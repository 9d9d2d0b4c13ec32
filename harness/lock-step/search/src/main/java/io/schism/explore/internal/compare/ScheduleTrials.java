package io.schism.explore.internal.compare;

import io.schism.core.spi.run.TrialSeries;
import io.schism.core.spi.run.TrialSeries.Round;
import io.schism.explore.internal.compare.Reference.ReferenceReplay;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.log.NodeActivity;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Trials;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Plays a shrunk schedule on both builds. Not thread-safe.
 *
 * <p>The search selected the schedule because it fails on the tested build, and shrinking fitted it to that build even
 * more. A harmless change can move a timeout or a message, after which the same steps mean something else. To offset
 * that bias, each trial gives the nodes other random numbers, and counts only if the reference takes every step. The
 * reference also plays variations of the schedule, and a single failure on it voids all trials.
 */
final class ScheduleTrials {
    /** With how many seeds of the nodes' random numbers the reference must pass a schedule. */
    private static final int MIN_SEEDS = 8;

    /** The number of seeds that suffices if none has changed the reference's output. Fewer cannot show a rise. */
    private static final int MIN_SEEDS_WITH_SAME_OUTPUT = 5;

    private static final int MAX_SEEDS = 24;

    private static final ReferenceEvidence REPRODUCED = new ReferenceEvidence.Reproduced();

    private final EpisodePool tested;
    private final Reference reference;
    private final Catalog catalog;
    private final Cutoff running;

    ScheduleTrials(EpisodePool tested, Reference reference, Catalog catalog, Cutoff running) {
        this.tested = tested;
        this.reference = reference;
        this.catalog = catalog;
        this.running = running;
    }

    /**
     * Returns the trials, or {@link ReferenceEvidence.Reproduced} if the reference fails any form of the schedule.
     * Incomplete trials are discarded, because a variation that the reference has not played could void them.
     *
     * @param ordinal see {@link Sampled#ordinal}
     * @param deadline ends only trials that are unlikely to show a new bug
     */
    ReferenceEvidence play(Hit hit, int ordinal, Cutoff deadline) throws IOException {
        Sampled none = Sampled.pending(ordinal);
        if (!running.getAsBoolean()) {
            return none;
        }
        ReferenceReplay first = playOnReference(hit, hit.episode().steps(), 0);
        if (first.has(hit.failure().anomaly())
                || Reference.hasCounterpart(first.episode(), hit)
                || showsKnownBugLater(hit)) {
            return REPRODUCED;
        }
        Sampled trials = new Seeds(hit, first, deadline).playAll(ordinal);
        if (trials.reference().failed() > 0) {
            return REPRODUCED;
        } else if (!Suspect.showsRise(trials) && !deadline.getAsBoolean()) {
            return trials;
        }
        // A lenient replay that has followed the steps starts like an exact one.
        Episode passing = (first.followed(hit) ? first : reference.replay(hit.episode())).episode();
        if (failsAVariant(hit, passing)) {
            return REPRODUCED;
        }
        if (trials.parksDiffered() && Suspect.showsRise(trials)) {
            Optional<List<Stepper.Script>> windows = OtherWindows.of(hit, reference, passing);
            if (windows.isEmpty()) {
                return none;
            } else if (failsInAWindow(hit, windows.get())) {
                return REPRODUCED;
            }
        }
        return running.getAsBoolean() ? trials : none;
    }

    /** Plays a schedule with other random numbers, until the reference fails or the trials suffice. */
    private final class Seeds implements TrialSeries.RoundPlayer {
        private final Hit hit;
        private final ReferenceReplay first;
        private final Cutoff deadline;
        private int minSeeds = MIN_SEEDS_WITH_SAME_OUTPUT;

        Seeds(Hit hit, ReferenceReplay first, Cutoff deadline) {
            this.hit = hit;
            this.first = first;
            this.deadline = deadline;
        }

        Sampled playAll(int ordinal) throws IOException {
            // A change of synchronization may have added the place at which a thread of the tested build is parked.
            boolean parksDiffer = first.tookSteps(hit) && !first.followed(hit) && reference.synchronizesDifferently();
            return TrialSeries.inRounds(
                    new Sampled(Trials.NONE, Trials.NONE, false, ordinal, parksDiffer), MAX_SEEDS, this);
        }

        @Override
        public Optional<Round> play(int seed, Sampled soFar) throws IOException {
            if (soFar.reference().failed() > 0 || !running.getAsBoolean() || !isWorthPlaying(seed, soFar)) {
                return Optional.empty();
            }
            List<ScheduleStep> steps = hit.episode().steps();
            ReferenceReplay replay = playOnReference(hit, steps, seed);
            if (replay.has(hit.failure().anomaly())) {
                // This voids all trials, so the tested build need not play.
                return Optional.of(Round.of(false, true));
            }
            if (!outputOf(replay.episode()).equals(outputOf(first.episode()))) {
                minSeeds = MIN_SEEDS;
            }
            if (!counts(replay, soFar) || Suspect.showsRise(soFar)) {
                return Optional.of(Round.INCONCLUSIVE);
            }
            Optional<Episode> trial = tested.run(hit.episode().shape(), ReplayScript.exact(steps, seed), running);
            boolean failed = trial.flatMap(hit::in).isPresent();
            return Optional.of(
                    new Round(failed || trial.filter(Episode::conclusive).isPresent(), failed, false));
        }

        private boolean isWorthPlaying(int seed, Sampled soFar) {
            boolean hasFailed = soFar.build().failed() > 0;
            return seed <= minSeeds
                    ? hasFailed || counts(first, soFar) || deadline.getAsBoolean()
                    : hasFailed && !Suspect.showsRise(soFar) && !Suspect.rulesOutRise(soFar);
        }

        private boolean counts(ReferenceReplay replay, Sampled trials) {
            return trials.parksDiffered() ? replay.tookSteps(hit) : replay.followed(hit);
        }
    }

    /** Returns the messages, responses and exits of an episode in a fixed order, including those within its steps. */
    private static List<String> outputOf(Episode episode) {
        return episode.observations().stream()
                .filter(activity -> activity.aspect() == NodeActivity.Aspect.OUTPUT)
                .map(activity -> episode.stepOfEvent(activity.time()) + " " + activity.describe())
                .sorted()
                .toList();
    }

    private boolean failsAVariant(Hit hit, Episode passing) throws IOException {
        for (List<ScheduleStep> variant : Variants.of(
                hit.episode().lines(), passing.lines(), passing.shape().voters())) {
            if (running.getAsBoolean()
                    && playOnReference(hit, variant, 0).has(hit.failure().anomaly())) {
                return true;
            }
        }
        return false;
    }

    private boolean failsInAWindow(Hit hit, List<Stepper.Script> windows) throws IOException {
        for (Stepper.Script window : windows) {
            if (reference
                    .run(hit.episode(), window, running)
                    .filter(played -> hasSymptomOf(hit, played))
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the reference shows the same known bug once it settles after the steps, although it does not
     * without them. The steps then trigger that bug in both builds, and the change only makes it visible sooner.
     */
    private boolean showsKnownBugLater(Hit hit) throws IOException {
        return catalog.symptomOf(hit).explained()
                && showsAfterSettling(hit, hit.steps())
                && !showsAfterSettling(hit, List.of());
    }

    private boolean showsAfterSettling(Hit hit, List<ScheduleStep> prefix) throws IOException {
        List<ScheduleStep> steps = new ArrayList<>(prefix);
        steps.add(ScheduleStep.of(StepKind.SETTLE));
        return hasSymptomOf(hit, playOnReference(hit, steps, 0).episode());
    }

    private boolean hasSymptomOf(Hit hit, Episode played) {
        return catalog.symptomsIn(played).containsKey(catalog.symptomOf(hit));
    }

    private ReferenceReplay playOnReference(Hit hit, List<ScheduleStep> steps, int seed) throws IOException {
        return reference.play(hit.episode(), ReplayScript.lenient(steps, seed));
    }
}
