package io.schism.nightly.internal.triage;

import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.OfSettings.Outcome;
import io.schism.results.spi.verdict.Trials;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the settings that a failure needs, by trials that keep only some of them. It bisects for a smallest set that
 * shows the failure, and then repeats the trials with that set and without each of its members, because a failure that
 * is absent once may merely be rare. Use an instance once. Not thread-safe.
 *
 * @param <S> a setting
 */
final class SettingSearch<S> {
    /** The p-value of 2 in 2 trials against 0 in 2. It suffices to tell the user what to change. */
    static final double TO_NAME = 0.17;

    /** The p-value of 3 in 3 trials against 0 in 3. It is needed to change the verdict. */
    static final double TO_DECIDE = 0.051;

    /** How often the run is repeated as it was, before the failure counts as too rare. */
    private static final int ATTEMPTS = 3;

    /** How often a failure may be absent with the settings that it seems to need, before it counts as too rare. */
    private static final int MAX_MISSES = 1;

    /** How many trials of the same settings may be inconclusive. */
    private static final int MAX_INCONCLUSIVE = 2;

    /**
     * What the trials have shown.
     *
     * @param needed empty unless the outcome is {@link Outcome#NEEDS_OWN}
     * @param with the trials with the needed settings, or else with all
     * @param without the trials that lacked one of them
     */
    record Answer<S>(Outcome outcome, List<S> needed, Trials with, Trials without) {}

    private record Trial<S>(Set<S> kept, Replayer.Finding finding) {}

    private final List<S> all;
    private final Function<Set<S>, Replayer.Finding> player;
    private final BooleanSupplier hasTime;
    private final double significance;
    private final List<Trial<S>> played = new ArrayList<>();
    private boolean outOfTime;

    /**
     * Prepares a search.
     *
     * @param player plays a trial with only the given settings
     * @param hasTime whether a further trial may start
     */
    SettingSearch(
            List<S> all, Function<Set<S>, Replayer.Finding> player, BooleanSupplier hasTime, double significance) {
        this.all = List.copyOf(all);
        this.player = player;
        this.hasTime = hasTime;
        this.significance = significance;
    }

    /**
     * Plays the trials.
     *
     * @param guess the settings to try first; may be empty
     */
    Answer<S> run(List<S> guess) {
        if (!guess.isEmpty() && shows(guess)) {
            return confirm(reduce(guess));
        }
        for (int i = 0; i < ATTEMPTS && with(all).failed() == 0; i++) {
            play(all);
        }
        if (with(all).failed() == 0) {
            return unnamed(with(all).played() == 0 ? Outcome.INCONCLUSIVE : Outcome.TOO_RARE, all);
        }
        return confirm(reduce(all));
    }

    /** Each round finds the shortest prefix of the candidates that shows the failure, whose last member is needed. */
    private List<S> reduce(List<S> showing) {
        List<S> needed = new ArrayList<>();
        List<S> candidates = showing;
        while (!candidates.isEmpty() && !shows(needed)) {
            List<S> both = Stream.concat(candidates.stream(), needed.stream()).toList();
            if (!needed.isEmpty()) {
                // A rare failure makes every setting look needed, and each round costs several trials.
                play(both);
                if (exactly(both).passed() > 0) {
                    return both;
                }
            }
            int absent = 0;
            int present = candidates.size();
            while (present - absent > 1) {
                int middle = (absent + present) / 2;
                if (shows(Stream.concat(needed.stream(), candidates.stream().limit(middle))
                        .toList())) {
                    present = middle;
                } else {
                    absent = middle;
                }
            }
            needed.addFirst(candidates.get(present - 1));
            candidates = candidates.subList(0, present - 1);
        }
        return needed;
    }

    private Answer<S> confirm(List<S> kept) {
        if (kept.isEmpty()) {
            return new Answer<>(Outcome.NEEDS_NONE, List.of(), with(all), tally(Set::isEmpty));
        }
        List<S> needed = new ArrayList<>();
        for (S setting : kept) {
            List<S> others =
                    kept.stream().filter(other -> !other.equals(setting)).toList();
            alternate(kept, others);
            if (exactly(others).failed() > 0) {
                return confirm(others);
            } else if (exactly(kept).passed() > MAX_MISSES) {
                return unnamed(Outcome.TOO_RARE, kept);
            }
            // Otherwise, the trials were inconclusive, as when the cluster does not start without this setting.
            if (differ(kept, others)) {
                needed.add(setting);
            }
        }
        if (needed.isEmpty() || outOfTime) {
            return unnamed(Outcome.INCONCLUSIVE, kept);
        }
        return new Answer<>(Outcome.NEEDS_OWN, needed, with(kept), tally(set -> !set.containsAll(needed)));
    }

    /** Plays both sets in turn, until they differ, the smaller one shows the failure, or more trials are futile. */
    private void alternate(List<S> kept, List<S> others) {
        while (!outOfTime
                && !differ(kept, others)
                && exactly(others).failed() == 0
                && exactly(kept).passed() <= MAX_MISSES
                && !isHopeless(kept)
                && !isHopeless(others)) {
            play(exactly(others).played() < exactly(kept).played() ? others : kept);
        }
    }

    /** Leaves out the trials of larger sets, which the bisection has selected because they failed. */
    private boolean differ(List<S> kept, List<S> others) {
        Trials with = exactly(kept);
        Trials without = exactly(others);
        // Each further setting is another chance of blaming one by accident, and so is each miss.
        double level = significance / kept.size() / (1 + 3 * with.passed());
        return with.failed() >= 2
                && with.passed() <= MAX_MISSES
                && without.played() >= 2
                && StatusRule.pValue(new ReferenceEvidence.Sampled(with, without, false, 1)) <= level;
    }

    private Answer<S> unnamed(Outcome outcome, List<S> kept) {
        return new Answer<>(
                outOfTime ? Outcome.OUT_OF_TIME : outcome, List.of(), with(kept), tally(set -> !set.containsAll(kept)));
    }

    /** Returns whether some settings show the failure, after a conclusive trial of them if that is possible. */
    private boolean shows(List<S> kept) {
        while (!outOfTime && exactly(kept).played() == 0 && !isHopeless(kept)) {
            play(kept);
        }
        return exactly(kept).failed() > 0;
    }

    private void play(List<S> kept) {
        outOfTime = outOfTime || !hasTime.getAsBoolean();
        if (!outOfTime) {
            played.add(new Trial<>(Set.copyOf(kept), player.apply(Set.copyOf(kept))));
        }
    }

    private boolean isHopeless(List<S> kept) {
        return Collections.frequency(played, new Trial<>(Set.copyOf(kept), Replayer.Finding.INCONCLUSIVE))
                >= MAX_INCONCLUSIVE;
    }

    private Trials with(List<S> kept) {
        return tally(set -> set.containsAll(kept));
    }

    private Trials exactly(List<S> kept) {
        return tally(Set.copyOf(kept)::equals);
    }

    private Trials tally(Predicate<Set<S>> selected) {
        Trials sum = Trials.NONE;
        for (Trial<S> trial : played) {
            if (selected.test(trial.kept) && trial.finding != Replayer.Finding.INCONCLUSIVE) {
                sum = sum.plus(trial.finding == Replayer.Finding.FAILED);
            }
        }
        return sum;
    }
}
