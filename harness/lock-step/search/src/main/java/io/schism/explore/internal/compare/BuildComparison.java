package io.schism.explore.internal.compare;

import io.schism.core.spi.verdict.StatusRule;
import io.schism.explore.internal.search.EpisodeSource;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.lockstep.spi.engine.Deadline;
import io.schism.lockstep.spi.engine.Episode;
import io.schism.lockstep.spi.engine.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gathers the evidence from which {@link StatusRule} decides whether the failures of a search are old or new. Not
 * thread-safe.
 *
 * <p>The reference replays each failing episode, and usually has the same violations in the same steps. Any other
 * symptom becomes a {@link Suspect}, on which three experiments gather trials:
 *
 * <ul>
 *   <li>The reference plays the next episodes of the search too, so that a rare old failure cannot absorb a frequent
 *       new one.
 *   <li>{@link ScheduleTrials} detect a new bug even if it is rare and shares its anomaly with an old one.
 *   <li>The known schedules and {@linkplain Mutation mutations} search the reference for a symptom that it has not
 *       shown.
 * </ul>
 */
public final class BuildComparison {
    /** How many episodes may follow the search even if its time is spent. A rare failure needs about four. */
    private static final int GUARANTEED_EPISODES = 8;

    /** A mutation is much more likely to show a given symptom than a random episode is. */
    private static final int MUTATIONS_PER_EPISODE = 8;

    /** A drifting schedule of a symptom that the reference has is compared at most once in this many episodes. */
    private static final int EPISODES_PER_SPOT_CHECK = 16;

    /** This many directed episodes take about as long as one attempt to shrink a drifting schedule. */
    private static final int EPISODES_PER_TURN = 6;

    private final EpisodePool tested;
    private final Reference reference;
    private final Catalog catalog;
    private final EpisodeSource source;
    private final Limits limits;
    private final Function<Episode, List<Occurrence>> rejected;
    private final ReferenceFailures onReference;
    private final Map<Symptom, FailureGroup> reproduced = new LinkedHashMap<>();
    private final Map<Symptom, Suspect> suspects = new LinkedHashMap<>();
    private final ShrinkAllowance allowance;
    private final SplittableRandom random = new SplittableRandom(0);

    /** A failure of an application that needs no trials, until it is taken. */
    private Optional<Hit> ofApplication = Optional.empty();

    private Consumer<Hit> mismatchListener = hit -> {};
    private int nextIndex;
    private int openingLength;

    /** The index of the episode at which the search of the reference resumes, unless the opening ends sooner. */
    private int endOfTurn;

    private int ordinals;
    private boolean previousMismatched;

    /**
     * The time for gathering evidence.
     *
     * @param running passes only if the run is stopped
     * @param evidence the end of the budget
     * @param shrinking the end of all shrinking, which leaves time for other trials
     * @param perShrink the time for shrinking a violation that is probably new; others get a third of it
     */
    public record Limits(Deadline running, Deadline evidence, Deadline shrinking, Duration perShrink) {}

    /** A new failure, with the length of its episode before shrinking and the evidence that it is new. */
    public record NewFailure(Hit hit, int originalSteps, ReferenceEvidence comparison) {}

    /**
     * The failures that are not new, the most urgent first.
     *
     * @see io.schism.results.spi.comparison.ReferenceComparison
     */
    public record Summary(
            List<FailureGroup> old,
            List<FailureGroup> undecided,
            long oldEpisodes,
            long slipped,
            long undecidedEpisodes) {}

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
        allowance = new ShrinkAllowance(limits.perShrink().dividedBy(3), System::nanoTime);
        onReference = new ReferenceFailures(reference, catalog);
        reference.compareWith(tested);
        reference.observe(onReference::add);
    }

    /**
     * Takes the next episode of the search, and returns a failure that has turned out to be new, which may be that of
     * an earlier episode. Call this for every episode in order, including those that pass.
     *
     * @param violations those of its violations that no baseline accepts, in order
     * @param guided whether it was chosen for what the tested build did, which would bias a comparison of failure rates
     */
    public Optional<NewFailure> add(Episode episode, List<Occurrence> violations, boolean guided) throws IOException {
        int index = nextIndex++;
        if (reference.build().unchanged()) {
            countReproduced(index, episode, violations, new ReferenceEvidence.SameBuild());
            return Optional.empty();
        }
        try {
            gatherEvidence(index, episode, violations, guided);
            return takeNew(false);
        } finally {
            tested.resumeQueued();
        }
    }

    private void gatherEvidence(int index, Episode episode, List<Occurrence> violations, boolean guided)
            throws IOException {
        // Whether an episode is a trial must not depend on its own result.
        if (!guided && (previousMismatched || any(Suspect::needsEpisodes))) {
            compareEpisode(index, episode, limits.evidence());
        }
        previousMismatched = false;
        if (!violations.isEmpty()) {
            classify(index, episode, violations);
        }
        if (isOpen() && !isTurnOfSearch()) {
            searchReference();
        }
        if (isOpen() && nextIndex % EPISODES_PER_SPOT_CHECK == 0) {
            spotCheck();
        }
        // Searching on would pile up more suspects than the time after the search can resolve.
        while (isOpen() && (any(Suspect::awaitsReference) || (mayShrink() && any(Suspect::awaitsShrinking)))) {
            searchReference();
        }
    }

    /**
     * Declares that the search starts with this many directed episodes. They often show one bug in several ways, so
     * they take turns with the shrinking of a schedule that the reference cannot follow, which may never succeed.
     */
    public void expectOpening(int episodes) {
        openingLength = episodes;
    }

    /** Starts a turn of the search if a suspect is still open. It grows with each failed attempt to resolve that. */
    private void yieldToSearch(Suspect suspect) {
        if (!suspect.seenOnReference()) {
            endOfTurn = nextIndex + EPISODES_PER_TURN * (1 + suspect.examinations());
        }
    }

    private boolean isTurnOfSearch() {
        return nextIndex < Math.min(endOfTurn, openingLength);
    }

    private boolean mayShrink() {
        return limits.shrinking().getAsBoolean() && !isTurnOfSearch();
    }

    /**
     * Sets the receiver of each violation that the reference lacks in the same steps, before its schedule is shrunk.
     */
    public void onMismatch(Consumer<Hit> listener) {
        mismatchListener = listener;
    }

    /**
     * Gathers evidence after the search until no failure is undecided or the budget is spent, and returns a new one.
     */
    public Optional<NewFailure> finish() throws IOException {
        openingLength = 0;
        for (int i = 0; i < GUARANTEED_EPISODES && !foundNew() && any(Suspect::needsEpisodes); i++) {
            compareFurtherEpisode(limits.running());
        }
        for (int round = 1; isOpen() && any(suspect -> suspect.status(false) == Status.UNDECIDED); round++) {
            if (any(Suspect::needsEpisodes) || round % MUTATIONS_PER_EPISODE == 0) {
                compareFurtherEpisode(limits.evidence());
            }
            searchReference();
        }
        for (Suspect suspect : suspects.values()) {
            boolean overlooked = !suspect.symptom().explained() && suspect.examinations() == 0;
            if (overlooked
                    && suspect.hasScheduleToCompare()
                    && isOpen()
                    && limits.shrinking().getAsBoolean()) {
                compareDriftingSchedule(suspect);
            }
        }
        return takeNew(!isStopped());
    }

    private void classify(int index, Episode episode, List<Occurrence> violations) throws IOException {
        List<Occurrence> open = new ArrayList<>(violations);
        if (reference.isControl()) {
            Attribution attribution = Attribution.of(episode, reference, catalog);
            attribution.ofLibrary().forEach((violation, evidence) -> {
                if (open.remove(violation)) {
                    countReproduced(index, episode, List.of(violation), evidence);
                }
            });
            ofApplication = ofApplication.or(() -> open.stream()
                    .filter(attribution.ofApplication()::contains)
                    .findFirst()
                    .map(violation -> Hit.of(episode, violation)));
        }
        if (!open.isEmpty() && ofApplication.isEmpty()) {
            replay(index, episode, open);
        }
    }

    private void replay(int index, Episode episode, List<Occurrence> violations) throws IOException {
        Reference.ReferenceReplay outcome = reference.replay(episode);
        List<Occurrence> shared =
                violations.stream().filter(outcome.violations()::contains).toList();
        List<Occurrence> unmatched = violations.stream()
                .filter(violation -> !shared.contains(violation))
                .toList();
        countReproduced(index, episode, shared, new ReferenceEvidence.Reproduced());
        previousMismatched |= !unmatched.isEmpty();

        for (Map.Entry<Symptom, Hit> mismatch :
                catalog.symptomsIn(episode, unmatched).entrySet()) {
            if (!onReference.contains(mismatch.getKey())) {
                // This probably ends the search, whose queued episodes would otherwise run between the trials.
                tested.suspendQueued();
            }
            onReference.playKnownSchedules(mismatch.getKey(), limits.running());
            Hit hit = mismatch.getValue();
            boolean first = !suspects.containsKey(mismatch.getKey());
            Suspect suspect = suspects.computeIfAbsent(
                    mismatch.getKey(), symptom -> new Suspect(symptom, hit, ++ordinals, onReference));
            suspect.addMismatch(index, hit);
            boolean comparable = Fidelity.requiredOf(reference, outcome, hit).isMetBy(outcome, hit);
            if (comparable && suspect.hasScheduleToCompare() && !foundNew()) {
                mismatchListener.accept(hit);
                compareSchedule(suspect, outcome, limits.perShrink(), trial -> revealsNewFailure(suspect, trial));
            } else if (first && !isTurnOfSearch()) {
                yieldToSearch(suspect);
            }
        }
    }

    /**
     * One bug often has several symptoms, of which another needs far fewer steps. Examines such a symptom in a trial of
     * the shrinker first, and returns whether it is new.
     */
    private boolean revealsNewFailure(Suspect suspect, Episode trial) throws IOException {
        if (!suspect.seenOnReference()) {
            classifyUnseen(suspect.latestEpisode(), trial);
        }
        return foundNew();
    }

    private void countReproduced(int index, Episode episode, List<Occurrence> violations, ReferenceEvidence evidence) {
        catalog.symptomsIn(episode, violations)
                .forEach((symptom, hit) -> reproduced
                        .computeIfAbsent(symptom, first -> new FailureGroup(symptom.bug(), hit, evidence))
                        .add(index, hit));
    }

    private void compareFurtherEpisode(Deadline deadline) throws IOException {
        int index = nextIndex++;
        Optional<Episode> episode = source.play(tested, index, deadline);
        if (episode.isPresent()) {
            compareEpisode(index, episode.get(), deadline);
            classifyUnseen(index, episode.get());
        }
    }

    /**
     * A symptom in a trial that the reference has never shown is a failure of the search, in the episode of this index.
     */
    private void classifyUnseen(int index, Episode trial) throws IOException {
        if (catalog.symptomsIn(trial).keySet().stream().noneMatch(this::isUnseen)) {
            return;
        }
        List<Occurrence> unseen = catalog.symptomsIn(trial, rejected.apply(trial)).entrySet().stream()
                .filter(found -> isUnseen(found.getKey()))
                .map(found -> found.getValue().occurrence())
                .toList();
        if (!unseen.isEmpty()) {
            classify(index, trial, unseen);
        }
    }

    private boolean isUnseen(Symptom symptom) {
        return !suspects.containsKey(symptom) && !onReference.contains(symptom);
    }

    /** Lets the reference play an episode with the same random choices, which is a trial for every suspect. */
    private void compareEpisode(int index, Episode episode, Deadline deadline) throws IOException {
        if (any(Suspect::needsEpisodes)) {
            reference.playAhead(source, index, deadline);
        }
        Optional<Episode> control = reference.run(source, index, deadline).filter(Episode::conclusive);
        if (control.isEmpty() || !episode.conclusive()) {
            return;
        }
        Map<Symptom, Hit> ofBuild = catalog.symptomsIn(episode);
        Map<Symptom, Hit> ofReference = catalog.symptomsIn(control.get());
        suspects.forEach((symptom, suspect) -> {
            Hit hit = ofBuild.get(symptom);
            boolean renamed = hit != null && suspect.seenOnReference() && Reference.hasCounterpart(control.get(), hit);
            suspect.addEpisode(hit != null, renamed || ofReference.containsKey(symptom));
        });
    }

    /** Makes one attempt to find a symptom on the reference that it has not shown. The suspects take turns. */
    private void searchReference() throws IOException {
        Optional<Suspect> next = suspects.values().stream()
                .filter(suspect -> !suspect.seenOnReference())
                .min(Comparator.comparing((Suspect suspect) -> !suspect.awaitsReference())
                        .thenComparing(suspect -> !(suspect.awaitsShrinking() && mayShrink()))
                        .thenComparingInt(Suspect::mutations));
        if (next.isEmpty()) {
            return;
        }
        if (next.get().needsShrinking() && mayShrink()) {
            compareDriftingSchedule(next.get());
            yieldToSearch(next.get());
        } else {
            compareMutation(next.get());
        }
    }

    private void compareMutation(Suspect suspect) throws IOException {
        Hit example = suspect.example();
        ClusterShape shape = example.episode().shape();
        Mutation mutation = Mutation.of(example, suspect.mutations(), random);
        ReplayScript script = mutation.script(source);
        Optional<Episode> control =
                reference.run(example.episode(), script, limits.evidence()).filter(Episode::conclusive);
        suspect.countMutation();
        int length = mutation.prefix().size();
        boolean followed = control.isPresent()
                && script.appliedThrough(length)
                && control.get().failures().stream().map(Failure::anomaly).noneMatch(Reference.ReferenceReplay::halts)
                && control.get().parkedLike(example.episode(), length);
        if (followed && !suspect.seenOnReference() && !suspect.awaitsReference()) {
            Optional<Episode> trial = tested.run(shape, mutation.script(source), limits.evidence());
            trial.filter(Episode::conclusive)
                    .map(catalog::symptomsIn)
                    .ifPresent(symptoms -> suspect.addMutation(symptoms.containsKey(suspect.symptom())));
            if (trial.isPresent()) {
                classifyUnseen(suspect.latestEpisode(), trial.get());
            }
        }
    }

    /** Compares one of the schedules that the reference could not follow, in case a new bug hides among them. */
    private void spotCheck() throws IOException {
        Optional<Suspect> next = suspects.values().stream()
                .filter(Suspect::hasScheduleToCompare)
                .min(Comparator.comparingInt(Suspect::examinations)
                        .thenComparing(suspect -> suspect.symptom().explained()));
        if (next.isPresent() && limits.shrinking().getAsBoolean()) {
            compareDriftingSchedule(next.get());
        }
    }

    private void compareDriftingSchedule(Suspect suspect) throws IOException {
        compareSchedule(
                suspect,
                reference.replay(suspect.nextSchedule().episode()),
                limits.perShrink().dividedBy(3),
                trial -> false);
    }

    private void compareSchedule(
            Suspect suspect, Reference.ReferenceReplay replay, Duration shrinkLimit, ScheduleTrials.Shortcut shortcut)
            throws IOException {
        Hit hit = suspect.nextSchedule();
        if (!suspect.seenOnReference() || suspect.status(true) == Status.NEW) {
            suspect.addSchedule(trialsOf(suspect, shrinkLimit).compare(hit, replay, shortcut));
            return;
        }
        long start = System.nanoTime();
        Duration allowed = allowance.available();
        ScheduleTrials.Result result = trialsOf(suspect, allowed).compare(hit, replay, shortcut);
        Duration used = Duration.ofNanos(System.nanoTime() - start);
        if (result.sample().showsRise() && used.compareTo(allowed) >= 0) {
            // A long schedule has too few variants to rule out a harmless change.
            Hit shrunk = result.shrunk();
            result = trialsOf(suspect, shrinkLimit).compare(shrunk, reference.replay(shrunk.episode()), shortcut);
        }
        allowance.charge(used);
        suspect.addSchedule(result);
    }

    private ScheduleTrials trialsOf(Suspect suspect, Duration shrinkLimit) {
        Deadline shrinking = limits.shrinking().within(shrinkLimit);
        Deadline polishing = shrinking.within(limits.perShrink().dividedBy(3));
        return new ScheduleTrials(
                tested, reference, catalog, suspect.ordinal(), shrinking, polishing, limits.running());
    }

    private boolean isOpen() {
        return limits.evidence().getAsBoolean() && !foundNew();
    }

    private boolean isStopped() {
        return !limits.running().getAsBoolean();
    }

    private boolean foundNew() {
        return ofApplication.isPresent() || any(suspect -> suspect.status(false) == Status.NEW);
    }

    private boolean any(Predicate<Suspect> condition) {
        return suspects.values().stream().anyMatch(condition);
    }

    private Optional<NewFailure> takeNew(boolean last) throws IOException {
        if (ofApplication.isPresent()) {
            Hit hit = ofApplication.get();
            ofApplication = Optional.empty();
            Hit shrunk = ScheduleShrinker.shrink(tested, hit, limits.running().within(limits.perShrink()));
            return Optional.of(
                    new NewFailure(shrunk, hit.episode().lines().size(), new ReferenceEvidence.NoReference()));
        }
        Optional<Suspect> found = suspects.values().stream()
                .filter(suspect -> suspect.status(last) == Status.NEW)
                .findFirst();
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Suspect suspect = found.get();
        suspects.remove(suspect.symptom());
        ReferenceEvidence evidence = suspect.comparison(last);
        if (suspect.examinations() == 0) {
            compareDriftingSchedule(suspect); // only to shrink it
        }
        return Optional.of(new NewFailure(suspect.example(), suspect.originalSteps(), evidence));
    }

    /** Returns the old and the undecided failures so far. */
    public Summary summary() {
        boolean last = !isStopped();
        List<FailureGroup> sampled = groupsWith(Status.OLD, last);
        List<FailureGroup> old =
                Stream.concat(reproduced.values().stream(), sampled.stream()).toList();
        List<FailureGroup> undecided = groupsWith(Status.UNDECIDED, last);
        BitSet undecidedEpisodes = FailureGroup.episodesOf(undecided);
        BitSet oldEpisodes = FailureGroup.episodesOf(old);
        oldEpisodes.andNot(undecidedEpisodes);
        BitSet slipped = FailureGroup.episodesOf(sampled);
        slipped.and(oldEpisodes);
        return new Summary(
                FailureGroup.byCause(old),
                FailureGroup.byCause(undecided),
                oldEpisodes.cardinality(),
                slipped.cardinality(),
                undecidedEpisodes.cardinality());
    }

    private List<FailureGroup> groupsWith(Status status, boolean last) {
        return suspects.values().stream()
                .filter(suspect -> suspect.status(last) == status)
                .map(suspect -> suspect.toGroup(last))
                .toList();
    }
}
