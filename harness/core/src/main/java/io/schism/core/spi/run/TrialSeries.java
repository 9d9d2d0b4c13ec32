package io.schism.core.spi.run;

import io.schism.core.spi.run.Replayer.Finding;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Repeats one test until its caller knows enough. An inconclusive trial is repeated and never counted;
 * after several in a row, the series gives up. Not thread-safe.
 *
 * @param <T> the result of a trial
 * @see TrialRunner
 */
public final class TrialSeries<T> {
    /** The usual number of inconclusive trials in a row after which a series gives up. */
    public static final int MAX_INCONCLUSIVE = 3;

    private final IntFunction<Optional<T>> player;
    private final Function<T, Finding> finding;
    private final int maxInconclusive;
    private final List<T> trials = new ArrayList<>();
    private Tally tally = Tally.NONE;

    /**
     * Creates a series without trials.
     *
     * @param player plays the trial with a number, counted from 1; returns empty if no trial may start
     */
    public TrialSeries(IntFunction<Optional<T>> player, Function<T, Finding> finding, int maxInconclusive) {
        this.player = player;
        this.finding = finding;
        this.maxInconclusive = maxInconclusive;
    }

    /**
     * Adds a trial of an earlier process. It never makes the series give up, because the machine may have recovered.
     */
    void restore(T trial) {
        trials.add(trial);
        if (finding.apply(trial) != Finding.INCONCLUSIVE) {
            tally = tally.plus(finding.apply(trial));
        }
    }

    /** Returns whether the tally does not suffice yet, and the series has not given up. */
    public boolean needsTrial(Predicate<Tally> enough) {
        return !enough.test(tally) && tally.inconclusiveInARow() < maxInconclusive;
    }

    /** Plays one trial, and returns false if it could not start. */
    public boolean playOnce() {
        Optional<T> played = player.apply(trials.size() + 1);
        played.ifPresent(trial -> {
            trials.add(trial);
            tally = tally.plus(finding.apply(trial));
        });
        return played.isPresent();
    }

    /** Plays until the tally suffices, the series gives up, or no trial may start. */
    public void playUntil(Predicate<Tally> enough) {
        alternate(List.of(this), enough);
    }

    /** Like {@link #playUntil}, for series that take turns so that all meet the same conditions on the machine. */
    public static void alternate(List<? extends TrialSeries<?>> all, Predicate<Tally> enough) {
        while (all.stream().anyMatch(series -> series.needsTrial(enough))) {
            for (TrialSeries<?> series : all) {
                if (series.needsTrial(enough) && !series.playOnce()) {
                    return;
                }
            }
        }
    }

    /** The outcome of one trial on each build. Only a conclusive round counts. */
    public record Round(boolean conclusive, boolean buildFailed, boolean referenceFailed) {
        public static final Round INCONCLUSIVE = new Round(false, false, false);

        /** Returns a conclusive round. */
        public static Round of(boolean buildFailed, boolean referenceFailed) {
            return new Round(true, buildFailed, referenceFailed);
        }
    }

    /** Plays the same trial on both builds. */
    public interface RoundPlayer {
        /** Plays the round with a number, counted from 1; returns empty if none is needed or may start. */
        Optional<Round> play(int number, Sampled soFar) throws IOException;
    }

    /**
     * Like {@link #alternate}, for trials that come in pairs, such as those with the same seed. Returns the evidence
     * with the conclusive rounds added.
     */
    public static Sampled inRounds(Sampled first, int maxRounds, RoundPlayer player) throws IOException {
        Sampled evidence = first;
        for (int number = 1; number <= maxRounds; number++) {
            Round round = player.play(number, evidence).orElse(null);
            if (round == null) {
                break;
            } else if (round.conclusive()) {
                evidence = evidence.plus(round.buildFailed(), round.referenceFailed());
            }
        }
        return evidence;
    }

    public Tally tally() {
        return tally;
    }

    /** Returns all trials, oldest first. */
    public List<T> trials() {
        return List.copyOf(trials);
    }

    /** Returns the latest trial, of which there must be one. */
    public T last() {
        return trials.getLast();
    }
}
