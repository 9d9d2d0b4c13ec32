package io.schism.explore.internal.compare;

import io.schism.api.spi.process.CrashReport;
import io.schism.core.spi.run.TrialSeries;
import io.schism.core.spi.run.TrialSeries.Round;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Gathers the evidence on whether the tested build is the cause of inconclusive episodes. Not thread-safe. */
public final class InconclusiveTrials {

    /** If this many replays in a row are conclusive, the machine or an earlier episode was the likely cause. */
    private static final int REPLAYS = 3;

    /** The trials with other random numbers that are played even if the time is spent, as long as they pass. */
    private static final int MIN_SEEDS = 4;

    private static final int MAX_SEEDS = 8;

    private final EpisodePool tested;
    private final Optional<Reference> reference;
    private final Cutoff running;

    /** The {@linkplain #causeOf causes} of the reference's inconclusive replays. */
    private final Set<String> onReference = new HashSet<>();

    private int ordinals;

    /**
     * Creates the trials for open builds.
     *
     * @param running passes only if the run is stopped
     */
    public InconclusiveTrials(EpisodePool tested, Optional<Reference> reference, Cutoff running) {
        this.tested = tested;
        this.reference = reference;
        this.running = running;
    }

    /**
     * Compares the builds on the steps of an inconclusive episode.
     *
     * @param budget limits the trials with other random numbers, but not the first replays
     * @return empty if the tested build completes those steps when it replays them or, if the reference cannot follow
     *     them, with all other random numbers that were tried
     */
    public Optional<ReferenceEvidence> compare(Episode episode, Cutoff budget) throws IOException {
        if (reference.isEmpty()) {
            return recurs(episode) ? Optional.of(new ReferenceEvidence.NoReference()) : Optional.empty();
        } else if (reference.get().build().unchanged()) {
            return Optional.of(new ReferenceEvidence.SameBuild());
        }
        int length = episode.lines().size();
        Reference.ReferenceReplay replay = reference.get().replay(episode);
        if (sharesCause(replay.episode(), episode) && replay.episode().lines().size() == length) {
            return Optional.of(new ReferenceEvidence.Reproduced());
        } else if (!recurs(episode)) {
            return Optional.empty();
        }
        // If the reference has completed these very steps, what it does in others is no excuse.
        boolean followed =
                replay.script().appliedThrough(length) && replay.episode().parkedLike(episode, length);
        Sampled first = Sampled.pending(++ordinals);
        if (followed) {
            first = first.plus(true, false);
        } else if (onReference.contains(causeOf(episode))) {
            first = first.knownOnReference();
        }
        Sampled sample = TrialSeries.inRounds(first, MAX_SEEDS, (seed, soFar) -> play(episode, seed, soFar, budget));
        // Nothing points to the tested build if the reference took other steps, and other random numbers avoid the
        // problem.
        boolean dependsOnSeed = sample.build().failed() == 0 && sample.build().played() >= MIN_SEEDS;
        return dependsOnSeed ? Optional.empty() : Optional.of(sample);
    }

    private boolean recurs(Episode episode) throws IOException {
        for (int i = 0; i < REPLAYS; i++) {
            if (tested.runFresh(episode.shape(), Stepper.Script.of(episode.steps()), running)
                    .filter(Episode::conclusive)
                    .isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private Optional<Round> play(Episode episode, int seed, Sampled soFar, Cutoff budget) throws IOException {
        if (StatusRule.of(soFar) != Status.UNDECIDED) {
            return Optional.empty();
        }
        Cutoff deadline = seed <= MIN_SEEDS && soFar.build().failed() == 0 ? running : budget;
        Optional<Episode> control =
                reference.orElseThrow().run(episode, ReplayScript.lenient(episode.steps(), seed), deadline);
        return tested.run(episode.shape(), ReplayScript.lenient(episode.steps(), seed), deadline)
                .flatMap(trial -> control.map(other -> Round.of(!trial.conclusive(), sharesCause(other, episode))));
    }

    private boolean sharesCause(Episode ofReference, Episode ofTested) {
        if (ofReference.conclusive()) {
            return false;
        }
        onReference.add(causeOf(ofReference));
        return causeOf(ofReference).equals(causeOf(ofTested));
    }

    private static String causeOf(Episode inconclusive) {
        return CrashReport.withoutValues(inconclusive.inconclusiveReason().orElseThrow());
    }
}
