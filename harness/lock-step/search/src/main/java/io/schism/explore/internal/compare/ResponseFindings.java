package io.schism.explore.internal.compare;

import io.schism.core.spi.run.TrialSeries;
import io.schism.core.spi.run.TrialSeries.Round;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Groups the {@linkplain ResponseComparison differences in responses} by kind, shrinks them, and decides by trials
 * whether they are due to the build. Not thread-safe.
 */
public final class ResponseFindings {
    /** The replays that a difference must pass before it is worth shrinking. They are no trials. */
    private static final int SCREENING_REPLAYS = 2;

    private static final int MAX_ROUNDS = 24;

    /** How often a kind may turn out to be a race, before its further occurrences are only counted. */
    private static final int MAX_DISMISSALS = 3;

    /** One in this many episodes that leave doubt is played again as a sequential schedule. */
    private static final int RETRIED = 3;

    /** Settling native servers takes as long as a hundred other steps, and a scenario has hundreds of operations. */
    private static final int MAX_NATIVE_SEQUENTIAL_STEPS = 40;

    private final EpisodePool tested;
    private final Reference reference;
    private final IntSupplier ordinals;
    private final Map<String, Finding> findings = new LinkedHashMap<>();
    private long compared;
    private long cutShort;
    private long doubtful;

    /** A difference in an episode of the tested build. */
    public record Example(Episode episode, ResponseDifference difference, EpisodeComparison builds) {
        /** Returns the step that sent the request. */
        public String request() {
            return episode.steps().get(difference.request().step() - 1).toString();
        }

        /** Returns the response of the tested build. */
        public String ofBuild() {
            return difference.show(ResponseDifference::build);
        }

        /** Returns the response of the reference. */
        public String ofReference() {
            return difference.show(ResponseDifference::reference);
        }

        /** Returns it as a failure. */
        public Hit hit() {
            return difference.in(episode);
        }
    }

    /** The differences of one kind. */
    public static final class Finding {
        private Example example;
        private Sampled trials = Sampled.PENDING;
        private boolean open;
        private int dismissals;
        private long episodes;

        private Finding(Example first) {
            example = first;
        }

        /** Returns its shortest schedule. */
        public Example example() {
            return example;
        }

        /** Returns the line that names it. */
        public String kind() {
            return example.difference.kind();
        }

        /** Returns it as a failure, with its trials. */
        public Failure failure() {
            return example.hit().failure().withComparison(trials);
        }

        /** Returns the number of episodes that had it. */
        public long episodes() {
            return episodes;
        }

        /** Returns whether trials have shown that only the tested build responds this way. */
        public boolean confirmed() {
            return StatusRule.of(trials) == Status.NEW;
        }

        /** Returns whether it has recurred in replays, and trials have neither confirmed nor dismissed it. */
        public boolean undecided() {
            return open;
        }
    }

    /** Creates an empty collection for two open builds. {@code ordinals} numbers all comparisons of a search. */
    public ResponseFindings(EpisodePool tested, Reference reference, IntSupplier ordinals) {
        this.tested = tested;
        this.reference = reference;
        this.ordinals = ordinals;
    }

    /** Takes an episode beside its replay, and returns the findings that it has made {@link Finding#undecided}. */
    public List<Finding> add(Episode episode, EpisodeComparison builds, BooleanSupplier proceed) throws IOException {
        compared++;
        cutShort += builds.responses().isComplete() ? 0 : 1;
        Map<String, Example> examples = examplesIn(episode, builds);
        if (builds.responses().leavesDoubt() && doubtful++ % RETRIED == 0) {
            boolean embedded = tested.servers(episode.shape().settings()) instanceof EmbeddedServers;
            List<ScheduleStep> steps = builds.responses().sequential(findings.keySet()).stream()
                    .limit(embedded ? Long.MAX_VALUE : MAX_NATIVE_SEQUENTIAL_STEPS)
                    .toList();
            Optional<Episode> again =
                    steps.isEmpty() ? Optional.empty() : tested.run(episode.shape(), Stepper.Script.of(steps), proceed);
            if (again.isPresent()) {
                examplesIn(again.get(), reference.compare(again.get())).forEach(examples::putIfAbsent);
            }
        }
        List<Finding> opened = new ArrayList<>();
        for (Example example : examples.values()) {
            Finding finding = findings.computeIfAbsent(example.difference.kind(), kind -> new Finding(example));
            finding.episodes++;
            if (!finding.open && !finding.confirmed() && finding.dismissals < MAX_DISMISSALS) {
                screen(example, proceed).ifPresent(recurring -> {
                    finding.example = recurring;
                    finding.trials = Sampled.PENDING;
                    finding.open = true;
                    opened.add(finding);
                });
            }
        }
        return opened;
    }

    private static Map<String, Example> examplesIn(Episode episode, EpisodeComparison builds) {
        Map<String, Example> first = new LinkedHashMap<>();
        builds.responses()
                .differences()
                .forEach(found -> first.putIfAbsent(found.kind(), new Example(episode, found, builds)));
        return first;
    }

    private Optional<Example> find(Episode episode, Example like) throws IOException {
        return like.difference.mayRecurIn(episode)
                ? Optional.ofNullable(
                        examplesIn(episode, reference.compare(episode)).get(like.difference.kind()))
                : Optional.empty();
    }

    /** Replays the steps up to a difference, and returns the last replay if all of them show it. */
    private Optional<Example> screen(Example example, BooleanSupplier proceed) throws IOException {
        Optional<Example> same = Optional.of(example);
        for (int i = 0; i < SCREENING_REPLAYS && same.isPresent(); i++) {
            Optional<Episode> replay = tested.run(
                    example.episode.shape(), Stepper.Script.of(example.hit().steps()), proceed);
            same = replay.isEmpty() ? same : find(replay.get(), example);
        }
        return same;
    }

    /** Shrinks an undecided finding, and plays its trials. It stays undecided only if they have not sufficed. */
    public void decide(Finding finding, BooleanSupplier shrinkTime, BooleanSupplier trialTime) throws IOException {
        Example original = finding.example;
        Example shrunk = shrink(original, shrinkTime);
        playTrials(finding, shrunk, trialTime);
        if (!finding.open && !finding.confirmed() && !shrunk.equals(original)) {
            // Shrinking can end at a race of the same kind.
            playTrials(finding, original, trialTime);
        }
        finding.dismissals += finding.open || finding.confirmed() ? 0 : 1;
    }

    /** Gives a confirmed finding a shorter schedule, if trials confirm that too. */
    public void shorten(Finding finding, BooleanSupplier shrinkTime, BooleanSupplier trialTime) throws IOException {
        Finding shorter = new Finding(shrink(finding.example, shrinkTime));
        if (!shorter.example.equals(finding.example)) {
            playTrials(shorter, shorter.example, trialTime);
        }
        if (shorter.confirmed()) {
            finding.example = shorter.example;
            finding.trials = shorter.trials;
        }
    }

    private Example shrink(Example original, BooleanSupplier proceed) throws IOException {
        AtomicReference<Example> best = new AtomicReference<>(original);
        ScheduleShrinker.Goal sameKind = trial -> {
            Optional<Example> same = find(trial, original);
            same.ifPresent(best::set);
            return same.map(Example::hit);
        };
        var _ = ScheduleShrinker.shrink(tested, original.hit(), sameKind, proceed);
        return Objects.requireNonNull(best.get());
    }

    /**
     * Each round gives the nodes other random numbers, so that even the trials of Java nodes are independent. A build
     * fails a trial if it responds as the tested one did, so equal builds fail equally often, whatever races they have.
     */
    private void playTrials(Finding finding, Example example, BooleanSupplier proceed) throws IOException {
        Sampled trials = TrialSeries.inRounds(
                Sampled.pending(ordinals.getAsInt()),
                MAX_ROUNDS,
                (seed, soFar) -> Suspect.showsRise(soFar) || isRace(soFar)
                        ? Optional.empty()
                        : playRound(example, seed, proceed));
        boolean rare = 2 * trials.build().failed() < trials.build().played() && proceed.getAsBoolean();
        finding.example = example;
        finding.trials = trials;
        finding.open = !finding.confirmed() && !isRace(trials) && !rare;
    }

    private static boolean isRace(Sampled trials) {
        return trials.reference().failed() > 0 || Suspect.rulesOutRise(trials);
    }

    private Optional<Round> playRound(Example example, int seed, BooleanSupplier proceed) throws IOException {
        Episode recorded = example.episode;
        List<ScheduleStep> steps = Variants.withExplicitElections(example.hit().steps(), recorded.causes());
        ReplayScript own = ReplayScript.exact(steps, seed);
        ReplayScript other = ReplayScript.exact(steps, seed);
        Optional<Episode> ofBuild = tested.run(recorded.shape(), own, proceed);
        Optional<Episode> ofReference = reference.run(recorded, other, proceed);
        if (ofBuild.isEmpty() || ofReference.isEmpty()) {
            return Optional.empty();
        }
        ResponseDifference difference = example.difference;
        boolean onBuild = difference.showsIn(new Responses(ofBuild.get(), own::originOf));
        boolean onReference = difference.showsIn(new Responses(ofReference.get(), other::originOf));
        if (!own.appliedThrough(steps.size()) || !other.appliedThrough(steps.size())) {
            return Optional.of(Round.INCONCLUSIVE);
        }
        // With these random numbers, timing may explain the difference.
        boolean counts = onReference
                || !onBuild
                || examplesIn(
                                ofBuild.get(),
                                new EpisodeComparison(
                                        ofBuild.get(),
                                        new Reference.ReferenceReplay(
                                                ofReference.get(), other, other.violationsOf(ofReference.get()))))
                        .containsKey(difference.kind());
        return Optional.of(new Round(counts, onBuild, onReference));
    }

    /** Returns the findings that meet a condition, in the order of their first occurrence. */
    public List<Finding> findings(Predicate<Finding> condition) {
        return findings.values().stream().filter(condition).toList();
    }

    /** Returns the number of episodes that were compared. */
    public long compared() {
        return compared;
    }

    /** Returns how many of them were compared only in part. */
    public long cutShort() {
        return cutShort;
    }
}
