package io.schism.explore.internal.run;

import io.schism.checkers.CheckResult;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.Deadline;
import io.schism.lockstep.spi.engine.Episode;
import io.schism.lockstep.spi.engine.EpisodePool;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The failure that a search reports: saves it, replays it, and extends a broken rule to harm. Each result is stored at
 * once, so that it survives an error in a later phase. Not thread-safe.
 */
public final class Investigation {
    /** How often the shrunk schedule is replayed. */
    private static final int REPLAYS = 3;

    private final LockStepRun run;
    private final Hit hit;
    private final int originalSteps;
    private final ReferenceEvidence comparison;
    private final List<Occurrence> old;
    private final SavedSchedule reproducer;
    private final List<Boolean> replays = new ArrayList<>();
    private Optional<SavedSchedule> harm = Optional.empty();

    /**
     * Saves the reproducer.
     *
     * @param old the other violations that the reference has in the same steps
     */
    Investigation(LockStepRun run, Hit hit, int originalSteps, ReferenceEvidence comparison, List<Occurrence> old)
            throws IOException {
        this.run = run;
        this.hit = hit;
        this.originalSteps = originalSteps;
        this.comparison = comparison;
        this.old = old;
        reproducer = run.save("reproducer", hit, old);
    }

    void replay(EpisodePool pool, Deadline deadline) throws IOException {
        Episode recorded = hit.episode();
        for (int i = 0; i < REPLAYS; i++) {
            pool.run(recorded.shape(), Stepper.Script.of(recorded.steps()), deadline)
                    .ifPresent(replay -> replays.add(
                            hit.in(replay).isPresent() && replay.lines().equals(recorded.lines())));
        }
    }

    /** Saves a continuation that harms a client. Harm that remains without the broken rule belongs to another bug. */
    void addHarm(Hit continuation, Confirmation confirmation) throws IOException {
        if (hit.in(continuation.episode()).isPresent() && confirmation.recurs(continuation)) {
            harm = Optional.of(run.save("harm", continuation, List.of()));
        }
    }

    /**
     * Stores the episode and the verdict. An old or undecided failure is reported only if the reference excuses none.
     */
    RunOutcome conclude(List<String> notes) throws IOException {
        Optional<Episode> episode = Optional.of(hit.episode());
        Function<Failure, ReferenceEvidence> others = LockStepRun.reproduced(episode, old);
        return run.conclude(
                episode,
                CheckResult.compose("explore", hit.episode().result().parts()),
                notes,
                failure -> status() == Status.NEW
                                && failure.anomaly().equals(hit.failure().anomaly())
                        ? comparison
                        : others.apply(failure));
    }

    /** Returns the shrunk schedule. */
    public SavedSchedule reproducer() {
        return reproducer;
    }

    /** Returns its length before shrinking. */
    public int originalSteps() {
        return originalSteps;
    }

    /** Returns, for each replay of the reproducer, whether the failure and the recording were the same. */
    public List<Boolean> replays() {
        return List.copyOf(replays);
    }

    /** Returns the number of replays that were the same. */
    public int confirmed() {
        return Collections.frequency(replays, true);
    }

    /** Returns the schedule that extends a broken rule to harm, if one was found. */
    public Optional<SavedSchedule> harm() {
        return harm;
    }

    /** Returns the evidence on whether the reference has the failure too. */
    public ReferenceEvidence comparison() {
        return comparison;
    }

    /** Returns the status that follows from that evidence; new if there is no reference. */
    public Status status() {
        return StatusRule.of(comparison);
    }
}
