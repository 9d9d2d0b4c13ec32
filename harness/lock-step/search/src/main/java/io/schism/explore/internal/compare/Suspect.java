package io.schism.explore.internal.compare;

import io.schism.core.spi.verdict.StatusRule;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import java.util.Optional;

/**
 * A symptom that the reference lacked when it replayed an episode, with the evidence gathered since. Not thread-safe.
 */
final class Suspect {
    /** How many mutations the reference gets to show a symptom, before its absence there counts. */
    private static final int MUTATIONS_BEFORE_NEW = 48;

    private final Symptom symptom;
    private final ReferenceFailures onReference;
    private final FailureGroup group;
    private Hit example;

    /** The length of the episode from which the example was shrunk. */
    private int originalSteps;

    /** The latest violation whose schedule has not been compared. */
    private Optional<Hit> unexamined = Optional.empty();

    /** Whether the example may shrink further. A short schedule is far more likely to fail on the reference too. */
    private boolean shrinkable = true;

    private int latestEpisode;
    private int examinations;
    private int mutations;

    /** The random episodes after the one that revealed the symptom. Neither build is favored in them. */
    private Sample episodes;

    /** Those episodes up to the one at which the sequential test ruled out a rise. */
    private Optional<Sample> withoutRise = Optional.empty();

    /** The {@link ScheduleTrials} of the example. */
    private Sample schedule;

    /**
     * How closely the reference repeated those trials. If it parked its threads elsewhere, it may have the race in
     * another window, so they count only once the budget is spent.
     */
    private Fidelity fidelity = Fidelity.SAME_PARKS;

    /** The mutations of the example whose prefix the reference could follow. */
    private Sample nearby;

    Suspect(Symptom symptom, Hit example, int ordinal, ReferenceFailures onReference) {
        this.symptom = symptom;
        this.example = example;
        originalSteps = example.episode().lines().size();
        this.onReference = onReference;
        group = new FailureGroup(symptom.bug(), example, Sampled.PENDING);
        episodes = Sample.empty(ordinal);
        schedule = episodes;
        nearby = episodes;
    }

    /**
     * Returns the evidence that decides the status.
     *
     * @param last whether the search has finished, so that the reference cannot be searched further; false if it was
     *     stopped, because the rest of its budget might have shown the symptom there
     */
    ReferenceEvidence comparison(boolean last) {
        boolean seen = seenOnReference();
        boolean absent = !seen && (last || mutations >= MUTATIONS_BEFORE_NEW);
        if (showsExactRise() && (absent || !symptom.identifiesDefect())) {
            return schedule.toComparison(false);
        } else if (nearby.showsRise() && absent) {
            return nearby.toComparison(false);
        } else if (showsInexactRise() && last && !seen && mutations >= MUTATIONS_BEFORE_NEW) {
            return new Sampled(schedule.build(), schedule.reference(), false, ordinal(), true);
        }
        return (seen && !episodes.showsRise() ? withoutRise.orElse(episodes) : episodes).toComparison(seen);
    }

    private boolean showsExactRise() {
        return fidelity == Fidelity.SAME_PARKS && schedule.showsRise();
    }

    private boolean showsInexactRise() {
        return fidelity == Fidelity.SAME_STEPS && schedule.showsRise();
    }

    Status status(boolean last) {
        return StatusRule.of(comparison(last));
    }

    /** Counts an episode of the search in which the reference lacked this symptom. */
    void addMismatch(int index, Hit hit) {
        group.add(index, hit);
        latestEpisode = index;
        unexamined = Optional.of(hit);
    }

    void addEpisode(boolean buildFailed, boolean referenceFailed) {
        episodes = episodes.plus(buildFailed, referenceFailed);
        withoutRise = withoutRise.or(() -> Optional.of(episodes).filter(Sample::rulesOutRise));
    }

    void addSchedule(ScheduleTrials.Result result) {
        boolean exampleStillWaits = shrinkable && !nextSchedule().equals(example);
        shrinkable = exampleStillWaits || result.shrunk().step() < example.step();
        if (result.reproduced()) {
            onReference.add(symptom);
        } else if (result.sample().showsRise() || (result.shrunk().step() <= example.step() && !showsInexactRise())) {
            example = result.shrunk();
            originalSteps = unexamined.map(hit -> hit.episode().lines().size()).orElse(originalSteps);
            schedule = result.sample();
            fidelity = result.fidelity();
        }
        unexamined = Optional.empty();
        examinations++;
    }

    /** Counts a mutation that the reference has played. */
    void countMutation() {
        mutations++;
    }

    /** Adds the tested build's result in a mutation that the reference has followed and passed. */
    void addMutation(boolean buildFailed) {
        nearby = nearby.plus(buildFailed, false);
    }

    boolean seenOnReference() {
        return onReference.contains(symptom);
    }

    /** Returns whether the rates in random episodes are still open. */
    boolean needsEpisodes() {
        return withoutRise.isEmpty();
    }

    /** Returns whether the symptom is new unless a search of the reference finds it. */
    boolean awaitsReference() {
        boolean inexactRise = showsInexactRise() && mutations < MUTATIONS_BEFORE_NEW;
        return !seenOnReference() && (showsExactRise() || nearby.showsRise() || inexactRise);
    }

    /**
     * Returns whether the reference has not shown the symptom, and may do so in a schedule that is yet to be shrunk.
     */
    boolean awaitsShrinking() {
        return !seenOnReference() && (shrinkable || unexamined.isPresent());
    }

    /** Returns whether comparing the latest schedule could show that it is a new bug. */
    boolean hasScheduleToCompare() {
        return unexamined.isPresent() && !showsExactRise() && !(symptom.identifiesDefect() && seenOnReference());
    }

    /** Returns whether the search of the reference should go on with shrinking rather than with a mutation. */
    boolean needsShrinking() {
        return !awaitsReference() && mutations >= Mutation.UNCHANGED && awaitsShrinking();
    }

    /** Returns the violation whose schedule is compared next. */
    Hit nextSchedule() {
        return unexamined.orElse(example);
    }

    /** Returns its episodes, with the final evidence. */
    FailureGroup toGroup(boolean last) {
        return group.with(status(last) == Status.OLD ? group.example() : example, comparison(last));
    }

    Symptom symptom() {
        return symptom;
    }

    Hit example() {
        return example;
    }

    /** Returns the index of the latest episode in which the reference lacked this symptom. */
    int latestEpisode() {
        return latestEpisode;
    }

    int originalSteps() {
        return originalSteps;
    }

    int ordinal() {
        return episodes.ordinal();
    }

    int examinations() {
        return examinations;
    }

    int mutations() {
        return mutations;
    }
}
