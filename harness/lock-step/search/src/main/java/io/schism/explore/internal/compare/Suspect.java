package io.schism.explore.internal.compare;

import io.schism.checkers.spi.check.Harm;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * One failure of a search: the episodes that had its {@link Symptom}, the schedule that shows it best, and the evidence
 * on whether the reference has it too. Not thread-safe.
 *
 * <p>It keeps the three kinds of trial apart, because they measure different failure rates.
 */
public final class Suspect {
    /** How many mutations the reference must pass before the absence of a failure counts as evidence. */
    private static final int MUTATIONS_BEFORE_NEW = 48;

    /** The best example is the most harmful, then the one with the fewest other anomalies, then the shortest. */
    static final Comparator<Hit> CLARITY = Comparator.comparing(
                    (Hit hit) -> Harm.of(hit.failure().anomaly()))
            .thenComparingInt(hit -> hit.episode().failures().size())
            .thenComparingInt(Hit::step);

    /** How many examples of an unexplained old failure are kept, in case they have different causes. */
    private static final int MAX_EXAMPLES = 3;

    /**
     * A violation that the reference has in the same steps.
     *
     * @param episode the number of its episode in the search
     * @param needs what the whole episode has, up to the violation
     */
    record Example(Hit hit, int episode, Needs needs) {}

    /**
     * An example with the user's settings proves that they do not avoid the failure. Shrinking removes most other
     * settings, but rarely adds voters, and its cost grows with the square of the length.
     */
    private static final Comparator<Example> EASIEST_TO_SHRINK = Comparator.comparing(
                    (Example old) -> !old.needs().ownSettings())
            .thenComparing(old -> old.needs().settings().containsKey(Needs.NODES))
            .thenComparingInt(old -> old.hit().step());

    private final Symptom symptom;
    private final boolean identifiesDefect;
    private final List<Example> oldExamples = new ArrayList<>();
    private final BitSet episodes = new BitSet();
    private Hit example;

    /** The length of the episode from which the example was shrunk; empty until then. */
    private OptionalInt originalSteps = OptionalInt.empty();

    private ReferenceEvidence evidence;

    /** The violation that is shrunk next, and whether the reference took the steps that led to it. */
    private Optional<Hit> schedule = Optional.empty();

    private boolean followed;

    private Sampled ofSchedule;
    private Sampled ofEpisodes;
    private Sampled ofMutations;
    private int mutations;

    /** The random episodes up to the one that ruled out a rise, where the sequential test ends. */
    private Optional<Sampled> withoutRise = Optional.empty();

    /** Creates a suspect. Evidence other than {@linkplain Sampled#pending pending trials} is final. */
    Suspect(Symptom symptom, Hit example, ReferenceEvidence evidence) {
        this(symptom, example, evidence, false);
    }

    /** Creates a suspect whose trials may be played {@linkplain Symptom#identifiesDefect on a control}. */
    Suspect(Symptom symptom, Hit example, ReferenceEvidence evidence, boolean againstControl) {
        this.symptom = symptom;
        identifiesDefect = symptom.identifiesDefect(againstControl);
        this.example = example;
        this.evidence = evidence;
        ofSchedule = evidence instanceof Sampled pending ? pending : Sampled.PENDING;
        ofEpisodes = ofSchedule;
        ofMutations = ofSchedule;
    }

    /** Returns the failure of a search that has no reference. */
    public static Suspect withoutReference(Hit hit) {
        return new Suspect(new Symptom(hit.failure().anomaly(), ""), hit, new ReferenceEvidence.NoReference());
    }

    /** Returns the violation that shows the failure best, with its episode. */
    public Hit example() {
        return example;
    }

    /** Returns the length of that episode before shrinking. */
    public int originalSteps() {
        return originalSteps.orElse(example.episode().lines().size());
    }

    /** Replaces the example with a shrunk form of it. */
    public void shrinkTo(Hit shrunk) {
        originalSteps = OptionalInt.of(originalSteps());
        example = shrunk;
    }

    /** Returns the evidence from which {@link StatusRule} derives the status. */
    public ReferenceEvidence evidence() {
        return evidence;
    }

    /**
     * Selects the trials that decide. A rise in the trials of the schedule is enough, except in three weaker cases in
     * which the reference must also have failed to show the symptom: a logged error, a rise only in mutations, and a
     * race whose threads the reference parked elsewhere. In all other cases, the random episodes decide.
     *
     * @param onReference whether the reference is known to have the symptom
     * @param finished whether the reference has had all of its time to show it
     */
    void selectEvidence(boolean onReference, boolean finished) {
        if (!(evidence instanceof Sampled)) {
            return;
        }
        boolean searched = mutations >= MUTATIONS_BEFORE_NEW;
        boolean absent = !onReference && (finished || searched);
        boolean scheduleCounts =
                ofSchedule.parksDiffered() ? !onReference && finished && searched : absent || !identifiesDefect;
        if (showsRise(ofSchedule) && scheduleCounts) {
            evidence = ofSchedule;
        } else if (showsRise(ofMutations) && absent) {
            evidence = ofMutations;
        } else if (onReference) {
            evidence = (showsRise(ofEpisodes) ? ofEpisodes : withoutRise.orElse(ofEpisodes)).knownOnReference();
        } else {
            evidence = ofEpisodes;
        }
    }

    /** Returns whether the tested build has failed significantly more often than the reference. */
    static boolean showsRise(Sampled trials) {
        return StatusRule.of(trials) == Status.NEW;
    }

    /** Returns whether the trials make a failure old, provided that the reference has it at all. */
    static boolean rulesOutRise(Sampled trials) {
        return StatusRule.of(trials.knownOnReference()) == Status.OLD;
    }

    /** Counts the episode with the given number in the search. */
    void count(int episode, Hit hit) {
        episodes.set(episode);
        if (!isShrunk() && CLARITY.compare(hit, example) < 0) {
            example = hit;
        }
    }

    /** Counts an episode in which the failure is old, and keeps the best examples. */
    void count(Example old) {
        episodes.set(old.episode());
        oldExamples.add(old);
        oldExamples.sort(EASIEST_TO_SHRINK);
        if (oldExamples.size() > (symptom.explained() ? 1 : MAX_EXAMPLES)) {
            oldExamples.removeLast();
        }
        example = oldExamples.get(0).hit();
    }

    /** Returns the further examples of an unexplained old failure, the best first. */
    List<Example> furtherExamples() {
        return oldExamples.stream().skip(1).toList();
    }

    /** Keeps the better of this and the waiting schedule: one that the reference has followed, or else the shorter. */
    void offerSchedule(Hit hit, boolean followedByReference) {
        if (schedule.isEmpty()
                || (followed == followedByReference
                        ? hit.step() < schedule.get().step()
                        : !followed)) {
            schedule = Optional.of(hit);
            followed = followedByReference;
        }
    }

    /**
     * Returns whether a schedule is waiting whose trials could show a new bug. Once the reference has the symptom, that
     * is impossible for a logged error, and unlikely for a known bug in steps that the reference could not follow.
     */
    boolean hasSchedule(boolean onReference) {
        boolean hopeless = onReference && (identifiesDefect || (symptom.explained() && !followed));
        return schedule.isPresent() && !hopeless && !(showsRise(ofSchedule) && !ofSchedule.parksDiffered());
    }

    boolean referenceFollowedSchedule() {
        return schedule.isPresent() && followed;
    }

    Hit takeSchedule() {
        Hit taken = schedule.orElseThrow();
        schedule = Optional.empty();
        return taken;
    }

    /** Makes a shrunk schedule the example if its trials show a rise, or if it is shorter than one without a rise. */
    void addScheduleTrials(Hit original, Hit shrunk, Sampled trials) {
        if (showsRise(trials) || (shrunk.step() <= example.step() && !showsRise(ofSchedule))) {
            if (!original.equals(example)) {
                originalSteps = OptionalInt.of(original.episode().lines().size());
            }
            shrinkTo(shrunk);
            ofSchedule = trials;
        }
    }

    void addEpisodeTrial(boolean buildFailed, boolean referenceFailed) {
        ofEpisodes = ofEpisodes.plus(buildFailed, referenceFailed);
        withoutRise = withoutRise.or(() -> Optional.of(ofEpisodes).filter(Suspect::rulesOutRise));
    }

    /** Returns whether the random episodes have yet to rule out a rise. */
    boolean needsEpisodes() {
        return withoutRise.isEmpty();
    }

    long episodeTrials() {
        return ofEpisodes.build().played();
    }

    /** Draws and counts the next mutation of the example. */
    Mutation nextMutation(RandomGenerator random) {
        return Mutation.of(example, mutations++, random);
    }

    /** Adds the result of the tested build in a mutation that the reference has followed and passed. */
    void addMutationTrial(boolean buildFailed) {
        ofMutations = ofMutations.plus(buildFailed, false);
    }

    /** Returns whether the trials of the schedule or of its mutations show a rise. */
    boolean failsMoreOften() {
        return showsRise(ofSchedule) || showsRise(ofMutations);
    }

    /** Returns whether such a rise cannot count until the reference has passed more mutations. */
    boolean needsMutations() {
        return failsMoreOften() && mutations < MUTATIONS_BEFORE_NEW;
    }

    boolean isShrunk() {
        return originalSteps.isPresent();
    }

    Symptom symptom() {
        return symptom;
    }

    /** See {@link Sampled#ordinal}. */
    int ordinal() {
        return ofEpisodes.ordinal();
    }

    /** Returns the numbers of the episodes in the search that had the failure. */
    IntStream episodes() {
        return episodes.stream();
    }
}
