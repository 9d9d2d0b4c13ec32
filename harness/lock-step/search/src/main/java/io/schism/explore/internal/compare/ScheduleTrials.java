package io.schism.explore.internal.compare;

import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.lockstep.spi.engine.Episode;
import io.schism.lockstep.spi.engine.EpisodePool;
import io.schism.lockstep.spi.engine.NodeActivity;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Shrinks one failing schedule, and plays it on both builds. Not thread-safe.
 *
 * <p>The search selected the schedule because it fails on the tested build, and shrinking fits it to that build even
 * more. A harmless change can move a timeout or a message, after which the steps mean something else. To offset that
 * bias, the trials use other random numbers than the search, and count only if the reference takes every step. The
 * reference also plays the {@link Variants}, and a single failure on it voids the trials.
 */
final class ScheduleTrials {
    /** With how many seeds of the nodes' random numbers the reference must pass a schedule. */
    private static final int MIN_SEEDS = 8;

    /** The number of seeds that suffices if none has changed the reference's output. Fewer cannot show a rise. */
    private static final int MIN_SEEDS_WITH_SAME_OUTPUT = 5;

    private static final int MAX_SEEDS = 24;

    /** A schedule of this length is readable, and the reference can play all of its {@link Variants}. */
    private static final int SHORT_SCHEDULE = 30;

    /** Each trial of a longer schedule is so expensive that removing its steps one by one is hopeless. */
    private static final int LONG_SCHEDULE = 500;

    private final EpisodePool tested;
    private final Reference reference;
    private final Catalog catalog;
    private final int ordinal;
    private final BooleanSupplier shrinkTime;
    private final BooleanSupplier polishTime;
    private final BooleanSupplier running;

    /** Set once a {@link Shortcut} has made these trials needless. */
    private volatile boolean superseded;

    /** Looks for another failure in the trials of the shrinker. */
    interface Shortcut {
        /** Returns whether a trial has led to a failure that ends the search. */
        boolean takes(Episode trial) throws IOException;
    }

    /**
     * What the trials showed.
     *
     * @param reproduced whether the reference had the anomaly in some form of the schedule; the sample is then empty
     * @param fidelity how closely the reference repeated the schedule in the trials
     */
    record Result(Hit shrunk, boolean reproduced, Sample sample, Fidelity fidelity) {
        Result(Hit shrunk, boolean reproduced, Sample sample) {
            this(shrunk, reproduced, sample, Fidelity.SAME_PARKS);
        }
    }

    /**
     * Creates the trials of one schedule.
     *
     * @param polishTime ends the shrinking of a short schedule whose trials have to wait out a stall or a broken
     *     invariant, and that of a schedule which is very long and needs no variants
     */
    ScheduleTrials(
            EpisodePool tested,
            Reference reference,
            Catalog catalog,
            int ordinal,
            BooleanSupplier shrinkTime,
            BooleanSupplier polishTime,
            BooleanSupplier running) {
        this.tested = tested;
        this.reference = reference;
        this.catalog = catalog;
        this.ordinal = ordinal;
        this.shrinkTime = () -> !superseded && shrinkTime.getAsBoolean();
        this.polishTime = polishTime;
        this.running = () -> !superseded && running.getAsBoolean();
    }

    /** Compares the builds on a violation that the reference lacked when it replayed the episode. */
    Result compare(Hit hit, Reference.ReferenceReplay replay, Shortcut shortcut) throws IOException {
        Result result = shrinkAndPlay(hit, replay, shortcut);
        return result.sample().showsRise() && settlesDifferently(result.shrunk()) ? compareUnrolled(result) : result;
    }

    private Result shrinkAndPlay(Hit hit, Reference.ReferenceReplay replay, Shortcut shortcut) throws IOException {
        Anomaly anomaly = hit.failure().anomaly();
        // Preserving only the symptom strips what made the builds drift apart, but can slip to an old bug of that kind.
        Result plain = catalog.symptomsIn(replay.episode()).containsKey(catalog.symptomOf(hit))
                ? reproduced(hit)
                : play(shrinkSymptom(hit, shortcut));
        if (plain.sample().showsRise() || !replay.followed(hit)) {
            return plain;
        }
        Result differential =
                play(ScheduleShrinker.shrink(tested, hit, trial -> unmatched(trial, anomaly), shrinkTime));
        return differential.sample().showsRise() ? differential : plain;
    }

    /**
     * Preserves a symptom. A trial without it goes to the shortcut if it is at most half as long as the best so far.
     */
    private Hit shrinkSymptom(Hit hit, Shortcut shortcut) throws IOException {
        AtomicInteger shortest = new AtomicInteger(hit.step());
        ScheduleShrinker.Goal goal = trial -> {
            Optional<Hit> same = catalog.sameSymptomAs(hit).in(trial);
            if (same.isPresent()) {
                shortest.set(same.get().step());
            } else if (2 * trial.lines().size() <= shortest.get() && shortcut.takes(trial)) {
                superseded = true;
            }
            return same;
        };
        boolean waits = hit.failure()
                .systemFailure()
                .filter(SystemFailure.NO_PROGRESS::equals)
                .isPresent();
        // A long schedule gets few variants, so it must go on shrinking if messages or threads could be reordered.
        boolean sequential = hit.episode().shape().size() == 1
                && hit.steps().stream()
                        .noneMatch(step -> step.kind().setsTrap() || step.kind().namesMessage());
        BooleanSupplier gainsLittle =
                () -> (waits && shortest.get() <= SHORT_SCHEDULE) || (sequential && shortest.get() > LONG_SCHEDULE);
        return ScheduleShrinker.shrink(
                tested,
                hit,
                goal,
                () -> shrinkTime.getAsBoolean() && (polishTime.getAsBoolean() || !gainsLittle.getAsBoolean()));
    }

    /** Returns the first violation of an anomaly that the reference lacks although it took the same steps. */
    private Optional<Hit> unmatched(Episode trial, Anomaly anomaly) throws IOException {
        List<Occurrence> candidates = trial.violations().stream()
                .filter(violation -> violation.anomaly().equals(anomaly))
                .toList();
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        Reference.ReferenceReplay outcome = reference.replay(trial);
        return candidates.stream()
                .filter(violation -> !outcome.violations().contains(violation))
                .findFirst()
                .map(violation -> Hit.of(trial, violation))
                .filter(outcome::followed);
    }

    /** Returns the violation in a schedule that depends less on the nodes' random numbers, if it occurs there too. */
    private Hit withExplicitElections(Hit hit) throws IOException {
        Episode episode = hit.episode();
        List<ScheduleStep> steps = Variants.withExplicitElections(episode.steps(), episode.causes());
        return steps.equals(episode.steps())
                ? hit
                : tested.run(episode.shape(), Stepper.Script.of(steps), () -> true)
                        .flatMap(hit::in)
                        .orElse(hit);
    }

    private Result play(Hit shrunk) throws IOException {
        if (!running.getAsBoolean()) {
            return abandoned(shrunk);
        }
        Hit hit = withExplicitElections(shrunk);
        Anomaly anomaly = hit.failure().anomaly();
        ClusterShape shape = hit.episode().shape();
        List<ScheduleStep> steps = hit.episode().steps();
        Reference.ReferenceReplay original = reference.play(hit.episode(), ReplayScript.lenient(steps, 0));
        if (original.has(anomaly) || Reference.hasCounterpart(original.episode(), hit)) {
            return reproduced(hit);
        }
        if (showsKnownBugLater(hit)) {
            return reproduced(hit);
        }
        Fidelity fidelity = Fidelity.requiredOf(reference, original, hit);
        Sample sample = Sample.empty(ordinal);
        List<String> usualOutput = outputOf(original.episode());
        int minSeeds = MIN_SEEDS_WITH_SAME_OUTPUT;
        for (int seed = 1; isWorthPlaying(seed, minSeeds, sample, fidelity.isMetBy(original, hit)); seed++) {
            if (!running.getAsBoolean()) {
                return abandoned(hit);
            }
            Reference.ReferenceReplay outcome = reference.play(hit.episode(), ReplayScript.lenient(steps, seed));
            if (!outputOf(outcome.episode()).equals(usualOutput)) {
                minSeeds = MIN_SEEDS;
            }
            if (outcome.has(anomaly)) {
                return reproduced(hit);
            } else if (fidelity.isMetBy(outcome, hit) && !sample.showsRise()) {
                Optional<Episode> trial = tested.run(shape, ReplayScript.exact(steps, seed), () -> true);
                boolean failed = trial.flatMap(hit::in).isPresent();
                if (failed || trial.filter(Episode::conclusive).isPresent()) {
                    sample = sample.plus(failed, false);
                }
            }
        }
        if (!sample.showsRise() && !shrinkTime.getAsBoolean()) {
            return new Result(hit, false, sample, fidelity);
        }
        // A lenient replay that has followed the steps starts like an exact one.
        Episode passing = (original.followed(hit) ? original : reference.replay(hit.episode())).episode();
        for (List<ScheduleStep> variant : Variants.of(hit.episode().lines(), passing.lines(), shape.voters())) {
            if (!running.getAsBoolean()) {
                return abandoned(hit);
            }
            if (reference.play(hit.episode(), ReplayScript.lenient(variant, 0)).has(anomaly)) {
                return reproduced(hit);
            }
        }
        Result result = new Result(hit, false, sample, fidelity);
        return fidelity == Fidelity.SAME_STEPS && sample.showsRise() ? playOtherWindows(result, passing) : result;
    }

    /** Returns the messages, responses and exits of an episode in a fixed order, including those within its steps. */
    private static List<String> outputOf(Episode episode) {
        return episode.observations().stream()
                .filter(activity -> activity.aspect() == NodeActivity.Aspect.OUTPUT)
                .map(activity -> episode.stepOfEvent(activity.time()) + " " + activity.describe())
                .sorted()
                .toList();
    }

    /** Returns the result only if the reference lacks the symptom when it parks a thread elsewhere. */
    private Result playOtherWindows(Result result, Episode passing) throws IOException {
        Hit hit = result.shrunk();
        Optional<List<Stepper.Script>> windows = OtherWindows.of(hit, reference, passing);
        if (windows.isEmpty()) {
            return abandoned(hit);
        }
        for (Stepper.Script window : windows.get()) {
            Optional<Episode> played = reference.run(hit.episode(), window, running);
            if (played.isEmpty()) {
                return abandoned(hit);
            }
            if (catalog.symptomsIn(played.get()).containsKey(catalog.symptomOf(hit))) {
                return reproduced(hit);
            }
        }
        return result;
    }

    /**
     * Returns whether the reference shows the same known bug once it settles after the steps, although it does not
     * without them. The steps then trigger that bug in both builds, and the change only makes it visible sooner.
     */
    private boolean showsKnownBugLater(Hit hit) throws IOException {
        Symptom symptom = catalog.symptomOf(hit);
        return symptom.explained()
                && showsAfterSettling(symptom, hit, hit.steps())
                && !showsAfterSettling(symptom, hit, List.of());
    }

    private boolean showsAfterSettling(Symptom symptom, Hit hit, List<ScheduleStep> prefix) throws IOException {
        List<ScheduleStep> steps = new ArrayList<>(prefix);
        steps.add(ScheduleStep.of(StepKind.SETTLE));
        Episode settled =
                reference.play(hit.episode(), ReplayScript.lenient(steps, 0)).episode();
        return catalog.symptomsIn(settled).containsKey(symptom);
    }

    /** A comparison that may prove a new bug is completed even if the time is spent. */
    private boolean isWorthPlaying(int seed, int minSeeds, Sample sample, boolean followed) {
        if (seed <= minSeeds) {
            return followed || sample.build().failed() > 0 || shrinkTime.getAsBoolean();
        }
        return seed <= MAX_SEEDS && sample.build().failed() > 0 && !sample.showsRise() && !sample.rulesOutRise();
    }

    /** Discards incomplete trials, because a variant that the reference has not played could void them. */
    private Result abandoned(Hit hit) {
        return new Result(hit, false, Sample.empty(ordinal));
    }

    private Result reproduced(Hit hit) {
        return new Result(hit, true, Sample.empty(ordinal));
    }

    /**
     * Returns whether the reference may have passed only because it took other steps within {@code settle} or
     * {@code heal}. A crash or a stall is comparable nonetheless, since both go on until the cluster has recovered.
     */
    private boolean settlesDifferently(Hit hit) throws IOException {
        return hit.failure().systemFailure().isEmpty()
                && !reference
                        .replay(hit.episode())
                        .episode()
                        .counts()
                        .steps()
                        .equals(hit.episode().counts().steps());
    }

    /**
     * Compares again, with {@code settle} and {@code heal} replaced by the steps that the tested build took in them.
     */
    private Result compareUnrolled(Result rolled) throws IOException {
        Hit hit = rolled.shrunk();
        ClusterShape shape = hit.episode().shape();
        List<ScheduleStep> unrolled = new ArrayList<>();
        Stepper.Script recorder = cluster -> {
            Stepper.Script.of(hit.steps()).play(cluster);
            unrolled.addAll(cluster.unrolled());
        };
        var unused = tested.run(shape, recorder, () -> true);
        Optional<Hit> explicit =
                tested.run(shape, Stepper.Script.of(unrolled), () -> true).flatMap(hit::in);
        // If only the checks at the end of settle or heal show the failure, it is comparable as a stall is.
        return explicit.isPresent()
                ? shrinkAndPlay(explicit.get(), reference.replay(explicit.get().episode()), trial -> false)
                : rolled;
    }
}
