package io.schism.explore.internal.compare;

import io.schism.checkers.Anomaly;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.schedule.Occurrence;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.search.EpisodePool;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Classifies the failing episodes of a search as old, new or undecided. Not thread-safe.
 *
 * <p>A violation is old if the reference has the same anomaly in the same step. The converse does not hold, because a
 * harmless change can move a timeout or a message, after which the steps mean something else. An unmatched violation is
 * therefore shrunk, and is new only if the reference takes every remaining step without it, also with other random
 * numbers and in its {@link Variants}. Chromium's commit queue and syzkaller's patch fuzzing likewise retry a failure
 * without the change.
 */
public final class Classifier {
    /** With how many seeds of the nodes' random numbers a shrunk schedule is played. */
    private static final int NODE_SEEDS = 8;

    /** An anomaly that the reference never shows is new after this many episodes, even if their steps do not apply. */
    private static final int UNDECIDED_EPISODES_UNTIL_NEW = 3;

    private final EpisodePool tested;
    private final Reference reference;
    private final Supplier<BooleanSupplier> shrinkTime;
    private final Map<Anomaly, FailureGroup> old = new LinkedHashMap<>();
    private final Map<Anomaly, FailureGroup> undecided = new LinkedHashMap<>();
    private long oldEpisodes;
    private long slipped;

    /** How a failure relates to the reference. */
    public enum Kind {
        OLD,
        NEW,
        UNDECIDED
    }

    private record Attribution(Kind kind, Hit shrunk) {}

    /**
     * Creates a classifier for two open builds.
     *
     * @param shrinkTime starts the time limit for shrinking one violation
     */
    public Classifier(EpisodePool tested, Reference reference, Supplier<BooleanSupplier> shrinkTime) {
        this.tested = tested;
        this.reference = reference;
        this.shrinkTime = shrinkTime;
    }

    /**
     * Returns a new failure of an episode, shrunk, or else counts the episode as old or undecided.
     *
     * @param violations those of its violations that no baseline accepts, in order; not empty
     */
    public Optional<Hit> classify(Episode episode, List<Occurrence> violations) throws IOException {
        if (reference.build().unchanged()) {
            countOld(episode, violations);
            return Optional.empty();
        }
        Reference.Outcome outcome = reference.replay(episode);
        Set<Anomaly> examined = new HashSet<>();
        Optional<Hit> doubtful = Optional.empty();
        for (Occurrence violation : violations) {
            // Assume that later mismatches follow from the first, unless the reference has never had their anomaly.
            if (outcome.violations().contains(violation)
                    || (!examined.isEmpty() && reference.hasShown(violation.anomaly()))
                    || !examined.add(violation.anomaly())) {
                continue;
            }
            Attribution attribution = examine(Hit.of(episode, violation), outcome);
            if (attribution.kind() == Kind.NEW && settlesDifferently(attribution.shrunk())) {
                attribution = examineUnrolled(attribution.shrunk());
            }
            if (attribution.kind() == Kind.NEW) {
                return Optional.of(attribution.shrunk());
            } else if (attribution.kind() == Kind.UNDECIDED) {
                doubtful = Optional.of(attribution.shrunk());
            }
        }
        if (doubtful.isPresent()) {
            return countUndecided(doubtful.get());
        }
        slipped += examined.isEmpty() ? 0 : 1;
        countOld(episode, violations);
        return Optional.empty();
    }

    private Attribution examine(Hit hit, Reference.Outcome outcome) throws IOException {
        BooleanSupplier inTime = shrinkTime.get();
        Anomaly anomaly = hit.failure().anomaly();
        // Preserving only the anomaly strips what made the builds drift apart, but can slip to an old bug of that kind.
        Attribution plain = outcome.has(anomaly)
                ? new Attribution(Kind.OLD, hit)
                : compareAcrossSeeds(ScheduleShrinker.shrink(tested, hit, inTime));
        if (plain.kind() == Kind.NEW || !outcome.followed(hit)) {
            return plain;
        }
        Attribution differential =
                compareAcrossSeeds(ScheduleShrinker.shrink(tested, hit, trial -> unmatched(trial, anomaly), inTime));
        return differential.kind() == Kind.NEW ? differential : plain;
    }

    /** Returns the first violation of an anomaly that the reference lacks although it took the same steps. */
    private Optional<Hit> unmatched(Episode trial, Anomaly anomaly) throws IOException {
        List<Occurrence> candidates = trial.violations().stream()
                .filter(violation -> violation.anomaly().equals(anomaly))
                .toList();
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        Reference.Outcome outcome = reference.replay(trial);
        return candidates.stream()
                .filter(violation -> !outcome.violations().contains(violation))
                .findFirst()
                .map(violation -> Hit.of(trial, violation))
                .filter(outcome::followed);
    }

    private Attribution compareAcrossSeeds(Hit hit) throws IOException {
        Anomaly anomaly = hit.failure().anomaly();
        ClusterShape shape = hit.episode().shape();
        List<ScheduleStep> steps = hit.episode().steps();
        List<Integer> passed = new ArrayList<>();
        for (int seed = 0; seed < NODE_SEEDS; seed++) {
            Reference.Outcome outcome = reference.play(shape, ReplayScript.lenient(steps, seed));
            if (outcome.has(anomaly) || (seed == 0 && outcome.hasCounterpartOf(hit))) {
                return new Attribution(Kind.OLD, hit);
            } else if (outcome.followed(hit)) {
                passed.add(seed);
            }
        }
        Episode passing = reference.replay(hit.episode()).episode();
        for (List<ScheduleStep> variant : Variants.of(hit.episode().lines(), passing.lines(), shape.voters())) {
            if (reference.play(shape, ReplayScript.lenient(variant, 0)).has(anomaly)) {
                return new Attribution(Kind.OLD, hit);
            }
        }

        // If the reference has the anomaly elsewhere, one lucky seed of the tested build proves nothing.
        int needed = reference.hasShown(anomaly) ? NODE_SEEDS / 2 : 1;
        int differences = 0;
        for (int seed : passed) {
            if (tested.run(shape, ReplayScript.exact(steps, seed), () -> true)
                            .flatMap(hit::in)
                            .isPresent()
                    && ++differences == needed) {
                return new Attribution(Kind.NEW, hit);
            }
        }
        return new Attribution(Kind.UNDECIDED, hit);
    }

    /**
     * Returns whether the reference may have passed only because it took other steps within {@code settle} or {@code heal}.
     * A crash or a stall is comparable nonetheless, since both go on until the cluster has recovered.
     */
    private boolean settlesDifferently(Hit hit) throws IOException {
        return hit.failure().systemFailure().isEmpty()
                && !reference
                        .replay(hit.episode())
                        .episode()
                        .counts()
                        .equals(hit.episode().counts());
    }

    /** Compares again, with {@code settle} and {@code heal} replaced by the steps that the tested build took in them. */
    private Attribution examineUnrolled(Hit hit) throws IOException {
        ClusterShape shape = hit.episode().shape();
        List<ScheduleStep> unrolled = new ArrayList<>();
        Stepper.Script recorder = cluster -> {
            Stepper.Script.of(hit.steps()).play(cluster);
            unrolled.addAll(cluster.unrolled());
        };
        var unused = tested.run(shape, recorder, () -> true);
        Optional<Hit> explicit =
                tested.run(shape, Stepper.Script.of(unrolled), () -> true).flatMap(hit::in);
        if (explicit.isPresent()) {
            return examine(explicit.get(), reference.replay(explicit.get().episode()));
        }
        // Only the checks at the end of settle or heal show this failure.
        return new Attribution(reference.hasShown(hit.failure().anomaly()) ? Kind.UNDECIDED : Kind.NEW, hit);
    }

    private void countOld(Episode episode, List<Occurrence> violations) {
        oldEpisodes++;
        Set<Anomaly> counted = new HashSet<>();
        for (Occurrence violation : violations) {
            if (counted.add(violation.anomaly())) {
                Hit hit = Hit.of(episode, violation);
                old.computeIfAbsent(violation.anomaly(), first -> new FailureGroup(hit))
                        .add(hit, counted.size() == 1);
            }
        }
    }

    private Optional<Hit> countUndecided(Hit hit) {
        Anomaly anomaly = hit.failure().anomaly();
        FailureGroup group = undecided.computeIfAbsent(anomaly, first -> new FailureGroup(hit));
        group.add(hit, hit.episode().violations().get(0).anomaly().equals(anomaly));
        if (group.episodes() < UNDECIDED_EPISODES_UNTIL_NEW || reference.hasShown(anomaly)) {
            return Optional.empty();
        }
        undecided.remove(anomaly);
        return Optional.of(group.example());
    }

    /** Returns the anomalies that the reference has too, the most frequent first. */
    public List<FailureGroup> old() {
        return old.values().stream()
                .sorted(Comparator.comparingLong(FailureGroup::episodes).reversed())
                .toList();
    }

    /** Returns the anomalies that could be old or new. Each episode counts for one of them. */
    public List<FailureGroup> undecided() {
        return List.copyOf(undecided.values());
    }

    /** Returns the number of episodes that were classified as old. */
    public long oldEpisodes() {
        return oldEpisodes;
    }

    /** See {@link io.schism.results.ReferenceComparison#slipped}. */
    public long slipped() {
        return slipped;
    }
}
