package io.schism.explore.internal.compare;

import io.schism.core.spi.verdict.StatusRule;
import io.schism.explore.internal.compare.Reference.ReferenceReplay;
import io.schism.explore.internal.search.EpisodeSource;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether the failures that a search finds on the <em>tested build</em> are new, or whether the
 * <em>reference</em>, the build without the user's change, has them too. Not thread-safe.
 *
 * <p>A failure goes through five phases:
 *
 * <ol>
 *   <li><b>Search.</b> The caller plays episodes on the tested build, and passes each to {@link #add}.
 *   <li><b>Replay on the reference.</b> A violation that the reference has in the same step is old. That is the usual
 *       case, and the remaining phases are for the others.
 *   <li><b>Shrink</b> the failing schedule; see {@link FailureShrinker}.
 *   <li><b>Trials.</b> A trial is a fresh play on both builds: of the shrunk schedule, of a random episode, or of a
 *       {@link Mutation}. The episode that revealed the failure is no trial, because it was selected for failing.
 *       A mutation can repeat its steps and random numbers, however, so those trials are not all independent.
 *   <li><b>Decide.</b> {@link StatusRule} derives the status from the trials.
 * </ol>
 */
public final class BuildComparison {
    /** The most random episodes, and the usual number of mutations, in one examination of a suspect. */
    private static final int TRIALS_PER_ROUND = 8;

    private final EpisodePool tested;
    private final Reference reference;
    private final Catalog catalog;
    private final EpisodeSource source;
    private final Limits limits;
    private final Function<Episode, List<Occurrence>> rejected;
    private final ReferenceFailures onReference;
    private final FailureShrinker shrinker;
    private final ScheduleTrials scheduleTrials;
    private final SplittableRandom random = new SplittableRandom(0);

    /** The failures that are old without trials. One symptom can be both here and among the suspects. */
    private final Map<Symptom, Suspect> cleared = new LinkedHashMap<>();

    private final Map<Symptom, Suspect> suspects = new LinkedHashMap<>();
    private Consumer<Hit> shrinkListener = hit -> {};
    private int searchEpisode;
    private long trialEpisode;
    private int ordinal;
    private int ordinalStep = 1;

    /** Whether the reference has had all of its time to show a failure. A run that was stopped never gets there. */
    private boolean finished;

    /**
     * The time limits of a comparison.
     *
     * @param running passes only if the run is stopped
     * @param budget the end of the trials
     * @param shrinking the end of the shrinking that precedes trials, which leaves some of the budget for them
     * @param perShrink the time for shrinking one schedule
     */
    public record Limits(Cutoff running, Cutoff budget, Cutoff shrinking, Duration perShrink) {}

    /**
     * Creates a comparison of two open builds.
     *
     * @param rejected returns the violations of a trial that no baseline accepts
     */
    public BuildComparison(
            EpisodePool tested,
            Reference reference,
            Catalog catalog,
            EpisodeSource source,
            Limits limits,
            Function<Episode, List<Occurrence>> rejected) {
        this.tested = tested;
        this.reference = reference;
        this.catalog = catalog;
        this.source = source;
        this.limits = limits;
        this.rejected = rejected;
        onReference = new ReferenceFailures(reference, catalog);
        shrinker = new FailureShrinker(tested, reference, catalog, onReference, limits.running());
        scheduleTrials = new ScheduleTrials(tested, reference, catalog, limits.running());
        reference.compareWith(tested);
        reference.observe(onReference::add);
    }

    /** Multiplies the {@linkplain Sampled#ordinal ordinals} of the comparisons, which are among those of a campaign. */
    public void scaleOrdinals(int step) {
        ordinalStep = step;
    }

    /** Returns the {@linkplain Sampled#ordinal ordinal} of a comparison that begins now. */
    public int nextOrdinal() {
        return ++ordinal * ordinalStep;
    }

    /** Sets the receiver of each violation that is about to be shrunk. */
    public void onShrink(Consumer<Hit> listener) {
        shrinkListener = listener;
    }

    /**
     * Takes the next episode of the search, and returns a failure that has turned out to be new. A failure is
     * examined at once, unless the reference is known to have it and could not take its steps. Such a failure is
     * probably old, and waits for {@link #finish}.
     *
     * @param violations those of its violations that no baseline accepts, in order
     */
    public Optional<Suspect> add(Episode episode, List<Occurrence> violations) throws IOException {
        searchEpisode++;
        for (Suspect suspect : replayOnReference(episode, violations)) {
            if (!isOnReference(suspect) || hasFollowedSchedule(suspect)) {
                examine(suspect);
            }
        }
        return takeNew();
    }

    /**
     * Examines all suspects after the search, and repeats that until each is decided or the budget is spent. A schedule
     * that the reference has followed and passed gets its trials even then, because it may show a new bug. Returns a
     * failure that has turned out to be new.
     */
    public Optional<Suspect> finish() throws IOException {
        do {
            for (Suspect suspect : openSuspects()) {
                examine(suspect);
            }
        } while (!isOver()
                && openSuspects().stream()
                        .anyMatch(open -> limits.budget().getAsBoolean() || hasFollowedSchedule(open)));
        finished = limits.running().getAsBoolean();
        return takeNew();
    }

    /** Shrinks the schedule of a suspect and plays the three kinds of trial, as far as they are needed to decide. */
    private void examine(Suspect suspect) throws IOException {
        // The queued episodes of the search would otherwise run between the trials.
        tested.suspendQueued();
        try {
            if (!isOver() && suspect.hasSchedule(isOnReference(suspect))) {
                do {
                    shrinkAndPlaySchedule(suspect);
                } while (!isOver() && hasFollowedSchedule(suspect));
            }
            playRandomEpisodes(suspect);
            playMutations(suspect);
        } finally {
            tested.resumeQueued();
        }
    }

    /** Clears the violations that the reference has in the same steps, and returns the suspects of the others. */
    private List<Suspect> replayOnReference(Episode episode, List<Occurrence> violations) throws IOException {
        if (violations.isEmpty() || reference.build().unchanged()) {
            clear(episode, violations, new ReferenceEvidence.SameBuild());
            return List.of();
        }
        List<Occurrence> open = reference.isControl() ? attribute(episode, violations) : violations;
        ReferenceReplay replay = reference.replay(episode);
        Map<Boolean, List<Occurrence>> reproduced =
                open.stream().collect(Collectors.partitioningBy(replay.violations()::contains));
        clear(episode, reproduced.getOrDefault(true, List.of()), new ReferenceEvidence.Reproduced());

        List<Suspect> found = new ArrayList<>();
        for (Map.Entry<Symptom, Hit> unmatched : catalog.symptomsIn(episode, reproduced.getOrDefault(false, List.of()))
                .entrySet()) {
            Hit hit = unmatched.getValue();
            onReference.playKnownSchedules(unmatched.getKey(), limits.running());
            Suspect suspect = suspects.computeIfAbsent(
                    unmatched.getKey(),
                    symptom -> new Suspect(symptom, hit, Sampled.pending(nextOrdinal()), reference.isControl()));
            suspect.count(searchEpisode, hit);
            suspect.offerSchedule(hit, replay.followed(hit));
            found.add(suspect);
        }
        return found;
    }

    /** Handles the violations that are plainly an application's or its library's, and returns the others. */
    private List<Occurrence> attribute(Episode episode, List<Occurrence> violations) throws IOException {
        Blame blame = Blame.of(episode, reference, catalog);
        List<Occurrence> open = new ArrayList<>(violations);
        blame.ofLibrary().forEach((violation, evidence) -> {
            if (open.remove(violation)) {
                clear(episode, List.of(violation), evidence);
            }
        });
        for (Occurrence violation : open) {
            if (blame.ofApplication().contains(violation)) {
                Hit hit = Hit.of(episode, violation);
                Symptom symptom = catalog.symptomOf(hit);
                suspects.put(symptom, new Suspect(symptom, hit, new ReferenceEvidence.NoReference()));
                return List.of();
            }
        }
        return open;
    }

    private void clear(Episode episode, List<Occurrence> violations, ReferenceEvidence evidence) {
        catalog.symptomsIn(episode, violations)
                .forEach((symptom, hit) -> cleared.computeIfAbsent(
                                symptom, first -> new Suspect(symptom, hit, evidence))
                        .count(new Suspect.Example(
                                hit, searchEpisode, catalog.needs().of(hit, false))));
    }

    /** These trials detect a new bug even if it is rare, and even if an old one has the same symptom. */
    private void shrinkAndPlaySchedule(Suspect suspect) throws IOException {
        boolean wasOnReference = isOnReference(suspect);
        boolean followed = suspect.referenceFollowedSchedule();
        Hit original = suspect.takeSchedule();
        shrinkListener.accept(original);
        // A failure that is probably old gets less time.
        Cutoff deadline = limits.shrinking().within(limits.perShrink().dividedBy(followed && !wasOnReference ? 1 : 3));

        Hit shrunk = shrinker.shrink(original, deadline);
        ReferenceEvidence evidence = scheduleTrials.play(shrunk, suspect.ordinal(), deadline);
        if (wasOnReference && StatusRule.of(evidence) == Status.NEW && !deadline.getAsBoolean()) {
            // Shrinking ran out of time, and a long schedule has too few variants to rule out a harmless change.
            deadline = limits.running().within(limits.perShrink());
            shrunk = shrinker.shrink(shrunk, deadline);
            evidence = scheduleTrials.play(shrunk, suspect.ordinal(), deadline);
        }
        Optional<Hit> unrolled = StatusRule.of(evidence) == Status.NEW ? shrinker.unroll(shrunk) : Optional.empty();
        if (unrolled.isPresent()) {
            shrunk = shrinker.shrink(unrolled.get(), deadline);
            evidence = scheduleTrials.play(shrunk, suspect.ordinal(), deadline);
        }

        if (evidence instanceof Sampled trials) {
            suspect.addScheduleTrials(original, shrunk, trials);
            if (!wasOnReference && !deadline.getAsBoolean() && shrunk.step() < original.step()) {
                // Shrinking ran out of time, and the reference is more likely to follow a shorter schedule.
                suspect.offerSchedule(shrunk, false);
            }
        } else {
            onReference.add(suspect.symptom());
            if (!wasOnReference && followed) {
                // Shrinking may have slipped from a new bug to an old one, which it now knows to avoid.
                suspect.offerSchedule(original, true);
            }
        }
    }

    /**
     * These trials compare the failure rates, so that a rare old failure cannot hide a frequent new one. Each episode
     * counts for all suspects. A failure cannot be old without them, so its first round ignores the budget.
     */
    private void playRandomEpisodes(Suspect suspect) throws IOException {
        for (int i = 0; i < TRIALS_PER_ROUND && isUndecided(suspect) && (i == 0 || suspect.needsEpisodes()); i++) {
            boolean guaranteed = suspect.needsEpisodes() && suspect.episodeTrials() < TRIALS_PER_ROUND;
            Cutoff deadline = guaranteed ? limits.running() : limits.budget();
            long index = trialEpisode++;
            Optional<Episode> ofBuild = source.play(tested, index, deadline);
            Optional<Episode> ofReference = reference.run(source, index, deadline);
            if (ofBuild.filter(Episode::conclusive).isPresent()
                    && ofReference.filter(Episode::conclusive).isPresent()) {
                countEpisodeTrial(ofBuild.get(), ofReference.get());
            }
            if (ofBuild.isPresent()) {
                noteFurtherFailures(ofBuild.get());
            }
        }
    }

    private void countEpisodeTrial(Episode ofBuild, Episode ofReference) {
        Map<Symptom, Hit> buildFailures = catalog.symptomsIn(ofBuild);
        Map<Symptom, Hit> referenceFailures = catalog.symptomsIn(ofReference);
        suspects.forEach((symptom, suspect) -> {
            Hit hit = buildFailures.get(symptom);
            boolean renamed = hit != null && isOnReference(suspect) && Reference.hasCounterpart(ofReference, hit);
            suspect.addEpisodeTrial(hit != null, renamed || referenceFailures.containsKey(symptom));
        });
    }

    /**
     * These trials search the reference for a failure that it has not shown. If the reference follows and passes a
     * mutation, the tested build plays it too.
     */
    private void playMutations(Suspect suspect) throws IOException {
        for (int i = 0; i < TRIALS_PER_ROUND || suspect.needsMutations(); i++) {
            if (!isUndecided(suspect)
                    || isOnReference(suspect)
                    || !limits.budget().getAsBoolean()) {
                return;
            }
            Episode failing = suspect.example().episode();
            Mutation mutation = suspect.nextMutation(random);
            boolean followed = mutation.isFollowedBy(reference, failing, source, limits.budget());
            if (followed && !isOnReference(suspect) && !suspect.failsMoreOften()) {
                Optional<Episode> trial = tested.run(failing.shape(), mutation.script(source), limits.budget());
                if (trial.filter(Episode::conclusive).isPresent()) {
                    suspect.addMutationTrial(catalog.symptomsIn(trial.get()).containsKey(suspect.symptom()));
                }
                if (trial.isPresent()) {
                    noteFurtherFailures(trial.get());
                }
            }
        }
    }

    /** Makes a suspect of each failure that first shows in a trial, so that it is examined like any other. */
    private void noteFurtherFailures(Episode trial) throws IOException {
        Predicate<Symptom> isFurther = symptom -> !suspects.containsKey(symptom) && !onReference.contains(symptom);
        if (catalog.symptomsIn(trial).keySet().stream().anyMatch(isFurther)) {
            List<Occurrence> further = catalog.symptomsIn(trial, rejected.apply(trial)).entrySet().stream()
                    .filter(found -> isFurther.test(found.getKey()))
                    .map(found -> found.getValue().occurrence())
                    .toList();
            var _ = replayOnReference(trial, further);
        }
    }

    private Status decide(Suspect suspect) {
        suspect.selectEvidence(isOnReference(suspect), finished);
        return StatusRule.of(suspect.evidence());
    }

    /** Removes and returns the first failure that is new, with a shrunk schedule. */
    private Optional<Suspect> takeNew() throws IOException {
        Optional<Suspect> found = firstNew();
        if (found.isPresent()) {
            Suspect suspect = found.get();
            suspects.remove(suspect.symptom());
            if (!suspect.isShrunk()) {
                shrinkListener.accept(suspect.example());
                suspect.shrinkTo(
                        shrinker.shrink(suspect.example(), limits.running().within(limits.perShrink())));
            }
        }
        return found;
    }

    /** Returns the failures so far that are old or undecided, as the status says, the most urgent first. */
    public List<FailureGroup> failures(Status status) {
        return FailureGroup.byCause(
                Stream.concat(cleared.values().stream(), suspects.values().stream())
                        .filter(suspect -> decide(suspect) == status)
                        .toList(),
                status,
                catalog);
    }

    /** Returns the suspects that need examining, starting with those whose schedule the reference has followed. */
    private List<Suspect> openSuspects() {
        return suspects.values().stream()
                .filter(suspect -> decide(suspect) == Status.UNDECIDED || suspect.hasSchedule(isOnReference(suspect)))
                .sorted(Comparator.comparing(suspect -> !suspect.referenceFollowedSchedule()))
                .toList();
    }

    private Optional<Suspect> firstNew() {
        return suspects.values().stream()
                .filter(suspect -> decide(suspect) == Status.NEW)
                .findFirst();
    }

    private boolean isOnReference(Suspect suspect) {
        return onReference.contains(suspect.symptom());
    }

    private boolean hasFollowedSchedule(Suspect suspect) {
        return suspect.referenceFollowedSchedule() && suspect.hasSchedule(isOnReference(suspect));
    }

    private boolean isUndecided(Suspect suspect) {
        return !isOver() && decide(suspect) == Status.UNDECIDED;
    }

    /** Returns whether further trials are pointless, because a failure is new or the run was stopped. */
    private boolean isOver() {
        return !limits.running().getAsBoolean() || firstNew().isPresent();
    }
}
