package io.schism.explore.internal.run;

import io.schism.api.system.SettingSpace;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.spi.jvm.Heap;
import io.schism.core.spi.verdict.Baseline.Decision;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.core.spi.verdict.RunVerdict;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.explore.internal.search.EpisodePool;
import io.schism.explore.internal.search.RandomSearch;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.explore.internal.search.SearchTotals;
import io.schism.results.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One run of {@code explore}, in call order: search, confirm, shrink, look for harm, conclude. {@link #stop} and {@link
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

    /** The first failure of each known bug that the baseline does not accept, in the order in which they were found. */
    private final Map<String, Hit> known = new LinkedHashMap<>();

    private final Map<String, Saved> others = new LinkedHashMap<>();

    private Duration searchTime = Duration.ZERO;

    /** Why each unconfirmed failure leaves the run unknown. */
    private final List<String> unconfirmed = new ArrayList<>();

    private volatile boolean stopped;
    private volatile String phase = "starting";

    /**
     * The limits of a search.
     *
     * @param voters the number of voters, or empty to draw the shape of each cluster
     * @param timeLimit the time for the search
     * @param shrinkLimit the further time for shrinking a failure, and for extending it to harm
     */
    public record Options(OptionalInt voters, Duration timeLimit, Duration shrinkLimit, long seed) {}

    /**
     * A schedule that fails.
     *
     * @param originalSteps its length before shrinking
     */
    public record Saved(Path file, int steps, int originalSteps, FailureStory story) {}

    /**
     * The failure of a search.
     *
     * @param replays for each replay of the reproducer, whether the failure and the recording were the same
     * @param harm the schedule that extends a broken rule to harm, if one was found
     */
    public record Found(Saved reproducer, List<Boolean> replays, Optional<Saved> harm) {
        /** Returns the number of replays that were the same. */
        public int confirmed() {
            return Collections.frequency(replays, true);
        }
    }

    /**
     * The result of a search.
     *
     * @param others the schedules of further known bugs that the baseline does not accept, by the bug's name
     * @param accepted in how many episodes the baseline accepted a failure, by its id
     * @param unconfirmed how many failures did not recur with fresh classes
     * @param disksUnsupportedReason why no episode had disks, if none could
     */
    public record Result(
            RunOutcome outcome,
            SearchTotals totals,
            Duration searchTime,
            Optional<Found> found,
            Map<String, Saved> others,
            Map<String, Long> accepted,
            int unconfirmed,
            Optional<String> disksUnsupportedReason) {}

    /** Creates a search. {@code progress} receives one-line messages. */
    public Exploration(LockStepTarget target, Options options, Consumer<String> progress) {
        this.target = target;
        this.options = options;
        this.progress = progress;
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
     * @throws IllegalArgumentException if the system rejects the options; nothing has been created then
     */
    public Result execute() throws IOException {
        SettingSpace variants = target.lockStep().lockStepSettings(target.settings());
        EpisodePool pool = new EpisodePool(
                target.lockStep(),
                target.program(),
                target.settings(),
                Runtime.getRuntime().availableProcessors());

        LockStepRun run = new LockStepRun(target, "explore", options.seed(), pool, variants.usual());
        run.storeTest(options);
        Optional<String> problem = Optional.empty();
        // Closing the pool frees the nodes' memory, which concluding may need.
        try (pool) {
            pool.open(Optional.of(pool.servers(variants.usual()).raftDecoder().files()));
            RandomSearch search = new RandomSearch(pool, options.seed());
            Optional<Hit> hit = search(search, variants, pool, run).or(this::firstKnown);
            if (hit.isPresent()) {
                known.remove(hit.get().failure().bug());
                Duration share = options.shrinkLimit().dividedBy(known.isEmpty() ? 1 : 2);
                investigate(hit.get(), share, search, pool, run);
                saveOthers(share, pool, run);
            }
        } catch (IOException | OutOfMemoryError e) {
            problem = Optional.of(Heap.exhaustion(e).orElse(String.valueOf(e.getMessage())));
            if (found.isEmpty() && firstKnown().isPresent()) {
                keepUnshrunk(firstKnown().get(), run);
            }
        }
        List<String> notes = new ArrayList<>(List.of(ScheduleReplay.TIME_NOTE));
        CheckResult result;
        if (found.isPresent()) {
            result = shown.orElseThrow().result();
            problem.ifPresent(reason -> notes.add("the failure was not examined to the end: " + reason));
        } else {
            result = resultOfAllEpisodes(problem);
            notes.add("The files show only the last episode without a failure.");
        }
        return new Result(
                run.conclude(shown, result, notes),
                totals,
                searchTime,
                found,
                others,
                accepted,
                unconfirmed.size(),
                pool.disksUnsupportedReason());
    }

    private Optional<Hit> search(RandomSearch search, SettingSpace variants, EpisodePool pool, LockStepRun run)
            throws IOException {
        phase = "searching";
        long start = System.nanoTime();
        BooleanSupplier inTime = within(options.timeLimit());
        try {
            return search.explore(
                    options.voters(),
                    variants,
                    episode -> examine(episode, pool, run),
                    () -> inTime.getAsBoolean() || (totals.episodes() == 0 && !stopped));
        } finally {
            searchTime = Duration.ofNanos(System.nanoTime() - start);
        }
    }

    /**
     * Returns the earliest failure of an episode that the baseline does not accept. A known bug must not hide a new one, so
     * it ends no search, and is reported only if nothing else is found.
     */
    private Optional<Hit> examine(Episode episode, EpisodePool pool, LockStepRun run) throws IOException {
        totals.add(episode);
        if (episode.result().verdict() != Verdict.INVALID) {
            shown = Optional.of(episode);
            return Optional.empty();
        }
        RunVerdict verdict = run.verdictOf(episode);
        verdict.accepted().forEach(decision -> accepted.merge(decision.id(), 1L, Long::sum));
        List<Failure> rejected = verdict.rejected().stream()
                .map(Decision::failure)
                .sorted(Comparator.comparingInt(episode::stepOf))
                .toList();
        for (Failure failure : rejected) {
            Hit hit = new Hit(episode, failure);
            if (failure.bug().isEmpty()) {
                return confirm(hit, pool, run) ? Optional.of(hit) : Optional.empty();
            } else if (!known.isEmpty() || confirm(hit, pool, run)) {
                // Only the first known bug can decide the verdict.
                known.putIfAbsent(failure.bug(), hit);
            }
        }
        return Optional.empty();
    }

    /** Returns whether a failure is the system's own, rather than an effect of static fields that its nodes shared. */
    private boolean confirm(Hit hit, EpisodePool pool, LockStepRun run) throws IOException {

        phase = "confirming " + hit.failure().anomaly();
        // Saved first, so that it survives whatever happens to this process.
        Path file = save(
                        run,
                        "unconfirmed-" + (unconfirmed.size() + 1),
                        hit,
                        hit.episode().lines().size())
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
        int failing = hit.steps().size();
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

    private Optional<Hit> firstKnown() {
        return known.values().stream().findFirst();
    }

    /** Shrinks and saves the known bugs that are not the failure of the run. */
    private void saveOthers(Duration limit, EpisodePool pool, LockStepRun run) throws IOException {
        for (Hit hit : known.values()) {
            phase = "shrinking " + hit.failure().bug();
            Hit shrunk = ScheduleShrinker.shrink(pool, hit, within(limit.dividedBy(known.size())));
            others.put(
                    hit.failure().bug(),
                    save(run, hit.failure().bug(), shrunk, hit.episode().lines().size()));
        }
    }

    private void investigate(Hit original, Duration limit, RandomSearch search, EpisodePool pool, LockStepRun run)
            throws IOException {
        BooleanSupplier inTime = within(limit);
        int length = original.episode().lines().size();
        keepUnshrunk(original, run);
        progress.accept("found " + original.failure().anomaly() + " after "
                + Formats.count(totals.episodes(), "episode") + "; shrinking " + Formats.count(length, "step"));
        phase = "shrinking";
        Hit shrunk = ScheduleShrinker.shrink(
                pool, original, within(limit.multipliedBy(3).dividedBy(4)));
        // Shrinking keeps only the anomaly, so it can end at a failure that the baseline accepts, or that needs shared
        // classes.
        if (run.verdictOf(shrunk.episode()).rejected().isEmpty()
                || (!shrunk.equals(original) && !recurs(shrunk, pool))) {
            shrunk = original;
        }
        Saved reproducer = save(run, "reproducer", shrunk, length);
        keep(shrunk, new Found(reproducer, List.of(), Optional.empty()));
        List<Boolean> replays = replay(shrunk, pool, inTime);
        keep(shrunk, new Found(reproducer, replays, Optional.empty()));
        if (shrunk.failure().checker().equals(ProtocolReport.NAME)) {
            phase = "looking for harm";
            BooleanSupplier briefly = within(limit.dividedBy(4));
            Optional<Hit> harm = search.extend(shrunk.episode(), () -> briefly.getAsBoolean() && inTime.getAsBoolean());
            if (harm.isPresent()) {
                int harmLength = harm.get().episode().lines().size();
                BooleanSupplier rest = within(limit.dividedBy(4));
                Hit shrunkHarm =
                        ScheduleShrinker.shrink(pool, harm.get(), () -> rest.getAsBoolean() && inTime.getAsBoolean());
                if (recurs(shrunkHarm, pool)) {
                    keep(
                            shrunk,
                            new Found(reproducer, replays, Optional.of(save(run, "harm", shrunkHarm, harmLength))));
                }
            }
        }
    }

    /** Saves a schedule at once, so that it survives whatever happens to this process. */
    private void keepUnshrunk(Hit hit, LockStepRun run) throws IOException {
        keep(hit, new Found(save(run, "reproducer", hit, hit.episode().lines().size()), List.of(), Optional.empty()));
    }

    private void keep(Hit hit, Found failure) {
        shown = Optional.of(hit.episode());
        found = Optional.of(failure);
    }

    private static Saved save(LockStepRun run, String name, Hit hit, int originalSteps) throws IOException {
        FailureStory story = FailureStory.of(hit.episode(), hit.failure());
        Path file = run.save(name, hit.episode(), story.violation());
        return new Saved(file, hit.episode().lines().size(), originalSteps, story);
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

    private CheckResult resultOfAllEpisodes(Optional<String> problem) {
        Optional<String> doubt = problem.or(() -> unconfirmed.stream().findFirst())
                .or(totals::undecided)
                .or(() -> stopped ? Optional.of("the search was stopped before its time limit") : Optional.empty());
        String summary = "no " + (accepted.isEmpty() && totals.deviations().isEmpty() ? "" : "new ") + "violation in "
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
                        totals.cases(),
                        totals.deviations(),
                        accepted));
        return CheckResult.compose("explore", List.of(search)).withReason(search.reason());
    }

    /** The details of the result {@code search}. */
    private record Details(
            long episodes,
            long steps,
            long elections,
            long operations,
            long restarts,
            long shutdowns,
            Map<String, Long> cases,
            Map<String, Long> deviations,
            Map<String, Long> accepted) {}
}
