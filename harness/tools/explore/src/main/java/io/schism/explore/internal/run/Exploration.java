package io.schism.explore.internal.run;

import io.schism.api.spi.process.CrashReport;
import io.schism.api.system.Binaries;
import io.schism.api.system.SettingSpace;
import io.schism.checkers.CheckResult;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.spi.jvm.Heap;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.compare.Classifier;
import io.schism.explore.internal.compare.FailureGroup;
import io.schism.explore.internal.compare.Reference;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.engine.StoreLimits;
import io.schism.explore.internal.schedule.Occurrence;
import io.schism.explore.internal.schedule.ScheduleFile;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.explore.internal.search.EpisodePool;
import io.schism.explore.internal.search.ExtraSteps;
import io.schism.explore.internal.search.RandomSearch;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.explore.internal.search.SearchFocus;
import io.schism.explore.internal.search.SearchTotals;
import io.schism.results.Comparison;
import io.schism.results.Failure;
import io.schism.results.ReferenceComparison;
import io.schism.results.RunVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code explore}, in call order: search, compare, confirm, shrink, look for harm, conclude. {@link #stop} and {@link
 * #status} are thread-safe.
 */
public final class Exploration {
    /** How often the shrunk schedule is replayed. */
    private static final int REPLAYS = 3;

    /** After this many unconfirmed failures, sharing classes between episodes costs more time than it saves. */
    private static final int MAX_UNCONFIRMED = 2;

    private final LockStepTarget target;
    private final Options options;
    private final Consumer<String> progress;
    private final SearchTotals totals = new SearchTotals();
    private final Map<String, Long> accepted = new TreeMap<>();
    private Optional<Episode> shown = Optional.empty();
    private Optional<Found> found = Optional.empty();

    /** The violations of the shown episode that are accepted as old. */
    private List<Occurrence> shownOld = List.of();

    private Optional<ReferenceComparison> comparison = Optional.empty();

    /** The length of the latest episode, from which a failure was shrunk. */
    private int originalSteps;

    private Duration searchTime = Duration.ZERO;

    /** Why each unconfirmed failure leaves the run unknown. */
    private final List<String> unconfirmed = new ArrayList<>();

    private final List<String> skipped = new ArrayList<>();

    /** Why a search that was to accept old failures had no reference, without which it cannot check logs. */
    private Optional<String> missingReference = Optional.empty();

    private Optional<String> sought = Optional.empty();
    private boolean seeksOld;

    private volatile boolean stopped;
    private volatile String phase = "starting";

    /**
     * The limits of a search.
     *
     * @param voters the number of voters, or empty to draw the shape of each cluster
     * @param timeLimit the time for the search
     * @param shrinkLimit the further time for shrinking a failure, and for extending it to harm
     * @param against the reference build; by default, the release that the tested build derives from, if it is available
     * @param acceptsOld whether the run passes if the reference has all of its failures too
     * @param extraSteps the groups of steps that the user asked for; empty for all that are supported
     */
    public record Options(
            OptionalInt voters,
            Duration timeLimit,
            Duration shrinkLimit,
            long seed,
            SearchFocus focus,
            Optional<String> against,
            boolean acceptsOld,
            Optional<Set<ExtraSteps>> extraSteps) {}

    /**
     * A schedule that fails.
     *
     * @param originalSteps its length before shrinking
     */
    public record Saved(Path file, List<ScheduleFile.Line> lines, int originalSteps, FailureStory story) {
        /** Returns its length. */
        public int steps() {
            return lines.size();
        }
    }

    /**
     * The failure of a search.
     *
     * @param replays for each replay of the reproducer, whether the failure and the recording were the same
     * @param harm the schedule that extends a broken rule to harm, if one was found
     * @param kind how it relates to the reference; new if there is none
     */
    public record Found(Saved reproducer, List<Boolean> replays, Optional<Saved> harm, Classifier.Kind kind) {
        /** Returns the number of replays that were the same. */
        public int confirmed() {
            return Collections.frequency(replays, true);
        }
    }

    /**
     * The result of a search.
     *
     * @param comparison the old and the undecided failures; empty without a reference
     * @param accepted in how many episodes the baseline accepted a failure, by its id
     * @param unconfirmed how many failures did not recur with fresh classes
     * @param missingFeatures what the system lacks of the {@code store} workload in lock-step
     * @param disksUnsupportedReason why no episode had disks, if none could
     * @param skipped what else the search left out, each with its reason
     */
    public record Result(
            RunOutcome outcome,
            SearchTotals totals,
            Duration searchTime,
            Optional<Found> found,
            Optional<ReferenceComparison> comparison,
            Map<String, Long> accepted,
            int unconfirmed,
            List<String> missingFeatures,
            Optional<String> disksUnsupportedReason,
            List<String> skipped) {}

    /** Creates a search. {@code progress} receives one-line messages. */
    public Exploration(LockStepTarget target, Options options, Consumer<String> progress) {
        this.target = target;
        this.options = options;
        this.progress = progress;
    }

    /**
     * Ignores all failures but those of one guarantee. Call this before {@link #execute}.
     *
     * @param old whether one counts even if the reference has it too, as it does anyway if the reference is the tested build
     */
    void seek(String guarantee, boolean old) {
        sought = Optional.of(guarantee);
        seeksOld = old;
    }

    /** Ends the current phase soon, and skips the remaining ones. */
    public void stop() {
        stopped = true;
    }

    /** Returns a line that says what is going on. */
    public String status() {
        return phase + ": " + Formats.count(totals.episodes(), "episode") + ", " + Formats.count(totals.steps(), "step")
                + ", " + Formats.count(totals.elections(), "election");
    }

    /**
     * Runs the search. A failure of the harness makes it unknown, unless it has found a violation.
     *
     * @throws UsageException if the system rejects the options; nothing has been created then
     */
    public Result execute() throws IOException {
        SettingSpace variants = target.lockStep().lockStepSettings(target.settings());
        EpisodePool pool = new EpisodePool(
                target.lockStep(),
                target.program(),
                target.settings(),
                Runtime.getRuntime().availableProcessors());

        options.focus().requireSupport(pool.servers(variants.usual()));
        Reference reference = selectReference(pool, variants.usual());
        requireExtraSteps(pool, variants.usual());
        LockStepRun run = new LockStepRun(target, "explore", options.seed(), pool, variants.usual());
        run.storeTest(options);
        Optional<String> problem = Optional.empty();
        // Closing the pool frees the nodes' memory, which concluding may need.
        try (pool;
                reference) {
            pool.open(Optional.of(pool.servers(variants.usual())));
            RandomSearch search = new RandomSearch(pool, options.seed(), selectExtraSteps(pool, variants.usual()));
            search.focusOn(options.focus());
            if (reference == null
                    || seeksOld
                    || (sought.isPresent() && reference.build().unchanged())) {
                Optional<Hit> hit = search(search, variants, episode -> examine(episode, null, pool, run));
                if (hit.isPresent()) {
                    shrinkAndInvestigate(hit.get(), search, pool, run);
                }
            } else {
                compare(reference, search, variants, pool, run);
            }
            pool.unmodeledFile()
                    .ifPresent(file -> skipped.add("power failures for files that bypass the disk model, such as "
                            + CrashReport.printable(file)));
        } catch (IOException | UsageException | OutOfMemoryError e) {
            // A rejected drawn setting makes the run unknown. After a usage error, a campaign would skip lock-step.
            problem = Optional.of(Heap.exhaustion(e).orElse(String.valueOf(e.getMessage())));
        }
        List<String> notes = new ArrayList<>(List.of(ScheduleReplay.TIME_NOTE));
        CheckResult result;
        if (found.isPresent()) {
            result = CheckResult.compose("explore", shown.orElseThrow().result().parts());
            problem.ifPresent(reason -> notes.add("the failure was not examined to the end: " + reason));
        } else {
            result = resultOfAllEpisodes(problem);
            notes.add(
                    shownOld.isEmpty()
                            ? "The files show only the last episode without a failure."
                            : "The files show only the most frequent old failure; " + ReferenceComparison.FILE
                                    + " lists all.");
        }
        return new Result(
                run.conclude(shown, result, notes, LockStepRun.reproduced(shown, shownOld)),
                totals,
                searchTime,
                found,
                comparison,
                accepted,
                unconfirmed.size(),
                StoreLimits.missing(pool.servers(variants.usual())),
                pool.disksUnsupportedReason(),
                skipped);
    }

    /** Rejects steps that were asked for but are unsupported, which shows only once the disks exist. */
    private void requireExtraSteps(EpisodePool pool, Map<String, String> settings) throws IOException {
        for (ExtraSteps extra : options.extraSteps().orElse(Set.of())) {
            pool.open(Optional.of(pool.servers(settings)));
            String reason = pool.unsupportedSteps(settings).get(extra);
            if (reason != null) {
                pool.close();
                throw new UsageException(target.system().name() + " does not support " + extra.id() + " (" + reason
                        + "); remove it from --extra-steps");
            }
        }
    }

    private Set<ExtraSteps> selectExtraSteps(EpisodePool pool, Map<String, String> settings) {
        Map<ExtraSteps, String> unsupported = pool.unsupportedSteps(settings);
        Set<ExtraSteps> selected = EnumSet.allOf(ExtraSteps.class);
        options.extraSteps().ifPresent(selected::retainAll);
        selected.removeAll(unsupported.keySet());
        for (ExtraSteps extra : ExtraSteps.values()) {
            if (!selected.contains(extra)) {
                skipped.add(extra.id() + ": " + unsupported.getOrDefault(extra, "not in --extra-steps"));
            }
        }
        return selected;
    }

    /** Returns the reference that the user named, or else the release that the build derives from; null if there is none. */
    private @Nullable Reference selectReference(EpisodePool pool, Map<String, String> settings) {
        Map<String, String> tested = pool.describe(settings);
        Function<Optional<String>, Reference> select = program -> new Reference(
                target.lockStep(), program, settings, target.settings().isEmpty() ? tested : Map.of());
        if (options.against().isPresent()) {
            return select.apply(options.against());
        }
        try {
            return Binaries.of(target.system())
                    .releaseOf(target.program())
                    .map(release -> select.apply(Optional.of(release)))
                    .orElse(null);
        } catch (UsageException missing) {
            progress.accept("every failure counts as new, because " + missing.getMessage());
            if (options.acceptsOld()) {
                missingReference = Optional.ofNullable(missing.getMessage());
            }
            return null;
        }
    }

    /** Searches for a new failure. An old one must not hide it, so it ends no search. */
    private void compare(
            Reference reference, RandomSearch search, SettingSpace variants, EpisodePool pool, LockStepRun run)
            throws IOException {
        reference.open(options.voters().orElse(3));
        if (options.acceptsOld() && !reference.build().unchanged()) {
            // Some servers log such errors routinely, so only a difference between two builds counts.
            search.checkLogs();
        }
        BooleanSupplier inTime = within(options.timeLimit().plus(options.shrinkLimit()));
        Classifier classifier = new Classifier(pool, reference, () -> within(shrinkShare(3), inTime));
        Optional<Hit> hit;
        try {
            hit = search(search, variants, episode -> examine(episode, classifier, pool, run));
        } finally {
            list(reference, classifier, Duration.ZERO, pool, run);
        }
        if (hit.isPresent()) {
            investigate(
                    hit.get(),
                    Classifier.Kind.NEW,
                    reference.violationsIn(hit.get().episode()),
                    search,
                    pool,
                    run);
            return;
        }
        // Accepted failures must not take much of a campaign's time.
        Duration limit = options.acceptsOld()
                ? Collections.min(List.of(shrinkShare(2), options.timeLimit().dividedBy(4)))
                : shrinkShare(2);
        List<Hit> old = list(reference, classifier, limit, pool, run);
        if (!reference.intact()) {
            throw new IOException("the reference was replaced during the search; run it again");
        } else if (!old.isEmpty() && options.acceptsOld()) {
            shown = Optional.of(old.get(0).episode());
            shownOld = old.get(0).episode().violations();
        } else if (!options.acceptsOld() && !classifier.undecided().isEmpty()) {
            // Old failures are not accepted here, so an undecided one makes the run invalid too.
            FailureGroup group = classifier.undecided().get(0);
            originalSteps = group.example().episode().lines().size();
            if (confirm(group.example(), pool, run)) {
                investigate(group.example(), Classifier.Kind.UNDECIDED, List.of(), search, pool, run);
            }
        } else if (!old.isEmpty() && confirm(old.get(0), pool, run)) {
            originalSteps = classifier.old().get(0).example().episode().lines().size();
            investigate(old.get(0), Classifier.Kind.OLD, List.of(), search, pool, run);
        }
    }

    /** Stores the old and the undecided failures with their schedules, and returns the old ones, shrunk within a limit. */
    private List<Hit> list(
            Reference reference, Classifier classifier, Duration limit, EpisodePool pool, LockStepRun run)
            throws IOException {
        long start = System.nanoTime();
        List<Hit> examples = new ArrayList<>();
        List<ReferenceComparison.Finding> old = new ArrayList<>();
        List<FailureGroup> groups = classifier.old();
        for (FailureGroup group : groups) {
            phase = "shrinking " + group.example().failure().anomaly();
            Duration share = limit.minusNanos(System.nanoTime() - start).dividedBy(groups.size() - old.size());
            Hit shrunk = ScheduleShrinker.shrink(pool, group.example(), within(share));
            examples.add(shrunk);
            old.add(finding(
                    run,
                    "old-" + examples.size(),
                    group,
                    shrunk,
                    reference.build().unchanged() ? new Comparison.SameBuild() : new Comparison.Reproduced()));
        }
        List<ReferenceComparison.Finding> undecided = new ArrayList<>();
        for (FailureGroup group : classifier.undecided()) {
            undecided.add(finding(
                    run, "undecided-" + (undecided.size() + 1), group, group.example(), Comparison.Sampled.PENDING));
        }
        comparison = Optional.of(new ReferenceComparison(
                reference.build(),
                totals.episodes(),
                classifier.oldEpisodes(),
                classifier.slipped(),
                undecided.stream()
                        .mapToLong(ReferenceComparison.Finding::episodes)
                        .sum(),
                old,
                undecided));
        run.store(comparison.get());
        return examples;
    }

    private ReferenceComparison.Finding finding(
            LockStepRun run, String name, FailureGroup group, Hit example, Comparison evidence) throws IOException {
        Saved saved = save(run, name, example, List.of());
        return new ReferenceComparison.Finding(
                example.failure().anomaly(),
                group.episodes(),
                saved.story().violation(),
                saved.file().getFileName().toString(),
                saved.steps(),
                group.harm(),
                "",
                evidence);
    }

    private Optional<Hit> search(RandomSearch search, SettingSpace variants, RandomSearch.Examiner examiner)
            throws IOException {
        phase = "searching";
        long start = System.nanoTime();
        BooleanSupplier inTime = within(options.timeLimit());
        try {
            return search.explore(
                    options.voters(),
                    variants,
                    examiner,
                    () -> inTime.getAsBoolean() || (totals.episodes() == 0 && !stopped));
        } finally {
            searchTime = Duration.ofNanos(System.nanoTime() - start);
        }
    }

    /** Returns the earliest failure of an episode that the baseline does not accept and the reference, if any, lacks. */
    private Optional<Hit> examine(Episode episode, @Nullable Classifier classifier, EpisodePool pool, LockStepRun run)
            throws IOException {
        totals.add(episode);
        if (episode.result().verdict() != Verdict.INVALID) {
            shown = Optional.of(episode);
            return Optional.empty();
        }
        RunVerdict verdict = run.verdictOf(episode);
        verdict.accepted().forEach(decision -> accepted.merge(decision.id(), 1L, Long::sum));
        List<Occurrence> violations = new ArrayList<>(episode.violations());
        verdict.accepted()
                .forEach(decision -> violations.removeIf(violation ->
                        violation.anomaly().equals(decision.failure().anomaly())));
        sought.ifPresent(guarantee -> violations.removeIf(violation ->
                !Fingerprint.guarantee(Hit.of(episode, violation).failure()).equals(guarantee)));
        if (verdict.rejected().isEmpty() || violations.isEmpty()) {
            return Optional.empty();
        }
        originalSteps = episode.lines().size();
        Optional<Hit> hit = Optional.of(Hit.of(episode, violations.get(0)));
        if (classifier != null) {
            phase = "comparing";
            // Classifying can take as long as shrinking, and the episode must survive whatever happens to this process.
            Path file = save(run, "unclassified", hit.get(), List.of()).file();
            hit = classifier.classify(episode, violations);
            Files.delete(file);
            phase = "searching";
        }
        return hit.isPresent() && confirm(hit.get(), pool, run) ? hit : Optional.empty();
    }

    /** Returns whether a failure is the system's own, rather than an effect of static fields that its nodes shared. */
    private boolean confirm(Hit hit, EpisodePool pool, LockStepRun run) throws IOException {

        phase = "confirming " + hit.failure().anomaly();
        // Saved first, so that it survives whatever happens to this process.
        Path file = save(run, "unconfirmed-" + (unconfirmed.size() + 1), hit, List.of())
                .file();
        boolean confirmed = recurs(hit, pool);
        phase = "searching";
        if (confirmed) {
            Files.delete(file);
            return true;
        }
        unconfirmed.add(
                stopped
                        ? "the search was stopped before it had confirmed a failure; replay " + file
                        : "the failure in " + file
                                + " did not recur with fresh class loaders; if the nodes share static state, such as an executor, give each its own, or return NodeIsolation.ALWAYS from isolation()");
        if (unconfirmed.size() < MAX_UNCONFIRMED) {
            pool.renewClasses();
        } else {
            pool.stopSharingClasses();
        }
        return false;
    }

    /** Replays a failure with fresh classes, unless its nodes had their own. No time limit ends that replay. */
    private boolean recurs(Hit hit, EpisodePool pool) throws IOException {
        Episode episode = hit.episode();
        List<ScheduleStep> steps = episode.steps();
        int failing = hit.step();
        Stepper.Script untilFailure = cluster -> {
            Stepper.Script.of(steps.subList(0, failing)).play(cluster);
            // Some anomalies are proven only by later reads.
            if (hit.in(cluster.check()).isEmpty()) {
                Stepper.Script.of(steps.subList(failing, steps.size())).play(cluster);
            }
        };
        return !pool.mayShareClasses(episode.shape())
                || pool.runFresh(episode.shape(), untilFailure, () -> !stopped)
                        .flatMap(hit::in)
                        .isPresent();
    }

    private void shrinkAndInvestigate(Hit original, RandomSearch search, EpisodePool pool, LockStepRun run)
            throws IOException {
        // Saved at once, so that it survives whatever happens to this process.
        keep(
                original,
                new Found(
                        save(run, "reproducer", original, List.of()),
                        List.of(),
                        Optional.empty(),
                        Classifier.Kind.NEW));
        progress.accept("found " + original.failure().anomaly() + " after "
                + Formats.count(totals.episodes(), "episode") + "; shrinking " + Formats.count(originalSteps, "step"));
        phase = "shrinking";
        Hit shrunk = ScheduleShrinker.shrink(pool, original, within(shrinkShare(3)));
        // Shrinking keeps only the anomaly, so it can end at a failure that is accepted or needs shared classes.
        boolean usable = !run.verdictOf(shrunk.episode()).rejected().isEmpty()
                && (shrunk.equals(original) || recurs(shrunk, pool));
        investigate(usable ? shrunk : original, Classifier.Kind.NEW, List.of(), search, pool, run);
    }

    /**
     * Makes a shrunk failure that of the run, replays it, and extends a broken rule to harm.
     *
     * @param besides the violations that the reference has in the same steps
     */
    private void investigate(
            Hit shrunk,
            Classifier.Kind kind,
            List<Occurrence> besides,
            RandomSearch search,
            EpisodePool pool,
            LockStepRun run)
            throws IOException {
        BooleanSupplier inTime = within(shrinkShare(1));
        Saved reproducer = save(run, "reproducer", shrunk, besides);
        shownOld = besides;
        keep(shrunk, new Found(reproducer, List.of(), Optional.empty(), kind));
        List<Boolean> replays = replay(shrunk, pool, inTime);
        keep(shrunk, new Found(reproducer, replays, Optional.empty(), kind));
        if (shrunk.failure().checker().equals(ProtocolReport.NAME)) {
            phase = "looking for harm";

            Optional<Hit> harm =
                    search.extend(shrunk.episode(), within(shrinkShare(1).dividedBy(2), inTime));
            if (harm.isPresent()) {
                Hit shrunkHarm = ScheduleShrinker.shrink(pool, harm.get(), inTime);
                // Harm that remains without the broken rule belongs to another bug.
                if (shrunk.in(shrunkHarm.episode()).isPresent() && recurs(shrunkHarm, pool)) {
                    keep(
                            shrunk,
                            new Found(
                                    reproducer, replays, Optional.of(save(run, "harm", shrunkHarm, List.of())), kind));
                }
            }
        }
    }

    private Duration shrinkShare(int quarters) {
        return options.shrinkLimit().multipliedBy(quarters).dividedBy(4);
    }

    private void keep(Hit hit, Found failure) {
        shown = Optional.of(hit.episode());
        found = Optional.of(failure);
    }

    private Saved save(LockStepRun run, String name, Hit hit, List<Occurrence> old) throws IOException {
        FailureStory story = FailureStory.of(hit.episode(), hit.failure());
        // Listed as old, so that they do not fail the schedule once its own bug is fixed.
        Stream<Occurrence> incidental = run.acceptedIn(hit.episode())
                .filter(violation -> !violation.anomaly().equals(hit.failure().anomaly()));
        List<Occurrence> listed =
                Stream.concat(old.stream(), incidental).distinct().toList();
        Path file = run.save(name, hit.episode(), story.violation(), listed);
        return new Saved(file, hit.episode().lines(), originalSteps, story);
    }

    private static List<Boolean> replay(Hit hit, EpisodePool pool, BooleanSupplier inTime) throws IOException {
        Episode recorded = hit.episode();
        List<Boolean> same = new ArrayList<>();
        for (int i = 0; i < REPLAYS; i++) {
            pool.run(recorded.shape(), Stepper.Script.of(recorded.steps()), inTime)
                    .ifPresent(replay -> same.add(
                            hit.in(replay).isPresent() && replay.lines().equals(recorded.lines())));
        }
        return same;
    }

    private BooleanSupplier within(Duration limit) {
        long start = System.nanoTime();
        return () -> !stopped && System.nanoTime() - start < limit.toNanos();
    }

    private BooleanSupplier within(Duration limit, BooleanSupplier outer) {
        BooleanSupplier inner = within(limit);
        return () -> inner.getAsBoolean() && outer.getAsBoolean();
    }

    private CheckResult resultOfAllEpisodes(Optional<String> problem) {
        Optional<String> doubt = problem.or(() -> missingReference)
                .or(() -> unconfirmed.stream().findFirst())
                .or(() -> comparison
                        .flatMap(all -> all.undecided().stream().findFirst())
                        .map(first -> first.anomaly()
                                + " is undecided: the reference neither has it nor clearly passes the steps of "
                                + first.reproducer() + "; replay that file on both builds"))
                .or(totals::undecided)
                .or(() -> sought.map(
                        guarantee -> "the search looked only for violations of " + guarantee + ", and found none"))
                .or(() -> stopped ? Optional.of("the search was stopped before its time limit") : Optional.empty());
        String summary = "no " + (accepted.isEmpty() && shownOld.isEmpty() ? "" : "new ") + "violation in "
                + Formats.count(totals.episodes(), "episode") + ", " + Formats.count(totals.steps(), "step") + " and "
                + Formats.count(totals.elections(), "election");
        CheckResult search = CheckResult.of(
                "search",
                doubt.isPresent() ? Verdict.UNKNOWN : Verdict.VALID,
                doubt.orElse(summary),
                new Details(
                        totals.episodes(),
                        totals.steps(),
                        totals.elections(),
                        totals.operations(),
                        totals.steps(StepKind.CRASH, StepKind.POWER),
                        totals.shutdowns(),
                        totals.unsettled(),
                        totals.cases(),
                        accepted));
        List<CheckResult> parts = new ArrayList<>(List.of(search));
        if (!shownOld.isEmpty()) {
            // The episode is only an example, so what its failure left unchecked does not decide the search.
            Failure.invalidParts(shown.orElseThrow().result())
                    .forEach(part -> parts.add(CheckResult.invalid(
                            part.checker(),
                            part.reason(),
                            part.details(),
                            part.allEvidence().toList())));
        }
        return CheckResult.compose("explore", parts).withReason(search.reason());
    }

    /** The details of the result {@code search}. */
    private record Details(
            long episodes,
            long steps,
            long elections,
            long operations,
            long restarts,
            long shutdowns,
            long unsettled,
            Map<String, Long> cases,

            Map<String, Long> accepted) {}
}
