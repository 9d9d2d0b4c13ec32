package io.schism.explore.internal.run;

import io.schism.api.spi.verdict.Judge;
import io.schism.api.system.Binaries;
import io.schism.api.system.SettingSpace;
import io.schism.base.InputException;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.UsageException;
import io.schism.core.spi.jvm.Heap;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.explore.internal.compare.Reference;
import io.schism.explore.internal.compare.Suspect;
import io.schism.explore.internal.search.ProgramGuide;
import io.schism.explore.internal.search.RandomSearch;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScenarioGuide;
import io.schism.explore.internal.search.SearchFocus;
import io.schism.explore.internal.search.SearchTotals;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.lockstep.spi.api.ApiServers;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.comparison.SearchTally;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.store.RunLock;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code explore}: selects the builds, runs a {@link FailureSearch}, and concludes. {@link #stop} and
 * {@link #status} are thread-safe.
 */
public final class Exploration {
    /** The least time for a search whose user has set no limit. */
    public static final Duration DEFAULT_TIME_LIMIT = Duration.ofSeconds(60);

    private final LockStepTarget target;
    private final Options options;

    private final SearchProgress progress;

    /** Why a search that was to accept old failures had no reference, without which it cannot check logs. */
    private Optional<Problem> missingReference = Optional.empty();

    private Optional<String> sought = Optional.empty();
    private boolean seeksOld;
    private boolean keepsSettings;
    private boolean softLimit;
    private Jobs jobs = Jobs.of(Optional.empty());

    /**
     * The limits of a search.
     *
     * @param voters the number of voters, or empty to draw the shape of each cluster
     * @param timeLimit the time for the search
     * @param shrinkLimit the further time for comparing and shrinking failures, and for extending one to harm
     * @param extraSteps the groups of steps that the user asked for; empty for all that are supported
     */
    public record Options(
            OptionalInt voters,
            Duration timeLimit,
            Duration shrinkLimit,
            long seed,
            SearchFocus focus,
            ReferenceOptions reference,
            Optional<Set<ExtraSteps>> extraSteps) {
        private Options acceptingOld() {
            return new Options(voters, timeLimit, shrinkLimit, seed, focus, reference.acceptingOld(), extraSteps);
        }
    }

    /** Creates a search. {@code progress} receives one-line messages. */
    public Exploration(LockStepTarget target, Options options, Consumer<String> progress) {
        this.target = target;
        // The old failures of an application are those of its library.
        this.options = target.application().isPresent() ? options.acceptingOld() : options;
        this.progress = new SearchProgress(progress);
    }

    /**
     * Ignores all failures but those of one guarantee. Call this before {@link #execute}.
     *
     * @param old whether one counts even if the reference has it too, as it does anyway if the reference is the tested
     *     build
     */
    void seek(String guarantee, boolean old) {
        sought = Optional.of(guarantee);
        seeksOld = old;
    }

    /** Sets how many episodes run at once, which does not change them. Call this before {@link #execute}. */
    public void useJobs(Jobs newJobs) {
        jobs = newJobs;
    }

    /** Draws no settings, so that every episode has only the user's. Call this before {@link #execute}. */
    public void keepSettings() {
        keepsSettings = true;
    }

    /** Lets the search outlast its time limit until it has enough episodes. Call this before {@link #execute}. */
    public void playNeededEpisodes() {
        softLimit = true;
    }

    /** Ends the current phase soon, and skips the remaining ones. */
    public void stop() {
        progress.stop();
    }

    /** Returns a line that says what is going on. */
    public String status() {
        return progress.describe();
    }

    /**
     * Runs the search. A failure of the harness makes it unknown, unless it has found a violation.
     *
     * @throws UsageException if the system rejects the options; nothing has been created then. Also if a generator of
     *     an application throws.
     */
    public SearchOutcome execute() throws IOException {
        EpisodePool pool = new EpisodePool(target.lockStep(), target.program(), target.settings(), jobs.lockStep());
        if (keepsSettings) {
            pool.keepSettings();
        }
        SettingSpace variants = pool.settingSpace();
        options.focus().requireSupport(pool.servers(variants.usual()));
        SearchScope scope = new SearchScope(
                target,
                options,
                progress.totals(),
                pool.servers(variants.usual()),
                () -> NodeDisks.probe().isEmpty());
        if (keepsSettings) {
            scope.skip(
                    Kind.DATA,
                    "other settings, and the scenarios that need them",
                    Cause.NOT_REACHED,
                    "not played with --keep-settings");
        }
        Reference reference = selectReference(pool, variants.usual());
        requireExtraSteps(pool, variants.usual());
        LockStepRun run = new LockStepRun(target, "explore", options.seed(), pool, variants.usual());
        try (RunLock lock = RunLock.hold(run.path())) {
            run.storeTest(options, softLimit);
            Optional<Reference> compared = Optional.ofNullable(reference)
                    .filter(other ->
                            !seeksOld && !(sought.isPresent() && other.build().unchanged()));
            SearchLimit limit = new SearchLimit(options.timeLimit(), softLimit, System::nanoTime);
            InconclusiveEpisodes inconclusive = new InconclusiveEpisodes(
                    pool, compared, run, progress, limit.plus(options.shrinkLimit(), progress.running()));
            FailureSearch failures =
                    new FailureSearch(target, options, pool, run, progress, limit, inconclusive, sought, scope);
            Optional<Problem> problem = Optional.empty();
            // Closing the pool frees the nodes' memory, which concluding may need.
            try (pool;
                    reference) {
                pool.open(Optional.of(pool.servers(variants.usual())));
                RandomSearch search =
                        new RandomSearch(pool, options.seed(), selectExtraSteps(pool, variants.usual(), scope));
                search.focusOn(options.focus());
                addScenarios(search, pool, scope);
                addPrograms(search, pool, compared, scope);
                SettingSpace drawn = ProgramGuide.settingSpace(
                        pool, compared.map(Reference::pool).orElse(pool));
                if (compared.isEmpty()) {
                    failures.searchAlone(search, drawn);
                } else {
                    failures.searchAgainst(compared.get(), search, drawn);
                }
                inconclusive.finish(failures.found().isEmpty());
                scope.inspectDisks(pool);
            } catch (IOException | InputException | OutOfMemoryError e) {
                // A rejected drawn setting makes the run unknown. After a usage error, a campaign would skip lock-step.
                problem = Optional.of(
                        new Problem(Problem.Kind.HARNESS, Heap.exhaustion(e).orElse(String.valueOf(e.getMessage()))));
                if (e instanceof InputException mistake
                        && target.application().isPresent()
                        && failures.found().isEmpty()) {
                    var _ = conclude(run, failures, scope, problem);
                    throw mistake;
                }
            }
            Optional<ChangeReport> change = failures.change().isPresent()
                    ? Optional.of(failures.change().get().store())
                    : Optional.empty();
            RunOutcome outcome = conclude(run, failures, scope, problem);
            Optional<FailureStory> lead = failures.found()
                    .flatMap(found -> FailureStory.ofLead(found.example().episode(), outcome.result()));
            return new SearchOutcome(
                    outcome,
                    failures.statistics(),
                    failures.reproducer()
                            .map(saved -> new SavedSchedule(saved.file(), saved.lines(), lead.orElse(saved.story()))),
                    failures.investigation(),
                    failures.listing().map(FailureListing::comparison),
                    change);
        }
    }

    /** Scenarios have a fixed workload and fixed steps, so a search that restricts either plays none. */
    private void addScenarios(RandomSearch search, EpisodePool pool, SearchScope scope) {
        if (options.extraSteps().isPresent()) {
            scope.skip(Kind.DATA, "scenarios", Cause.NOT_REACHED, "not played with --extra-steps");
        } else if (!options.focus().equals(SearchFocus.NONE)) {
            scope.skip(Kind.DATA, "scenarios", Cause.NOT_REACHED, "not played with --workload");
        } else {
            ScenarioGuide guide = new ScenarioGuide(pool, options.voters());
            guide.unsupportedReason().ifPresent(reason -> scope.skip(Kind.DATA, "scenarios", Cause.TARGET, reason));
            search.guideBy(guide);
        }
    }

    /** Like scenarios, programs have their own requests and steps. */
    private void addPrograms(RandomSearch search, EpisodePool pool, Optional<Reference> compared, SearchScope scope) {
        EpisodePool reference = compared.filter(other -> !other.build().unchanged())
                .map(Reference::pool)
                .orElse(pool);
        if (!(reference.servers(pool.settingSpace().usual()) instanceof ApiServers described)) {
            return;
        } else if (described.api().methods().isEmpty()) {
            scope.skip(
                    Kind.DATA,
                    "API programs",
                    Cause.TARGET,
                    "the reference has no schema; name a binary, not a script");
            return;
        } else if (options.extraSteps().isPresent() || !options.focus().equals(SearchFocus.NONE)) {
            scope.skip(Kind.DATA, "API programs", Cause.NOT_REACHED, "not played with --workload or --extra-steps");
            return;
        }
        search.mixIn(new ProgramGuide(
                pool,
                reference,
                options.voters(),
                search.openingLength(),
                progress.totals().programs()));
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

    private Set<ExtraSteps> selectExtraSteps(EpisodePool pool, Map<String, String> settings, SearchScope scope) {
        Map<ExtraSteps, String> unsupported = pool.unsupportedSteps(settings);
        Set<ExtraSteps> selected = EnumSet.allOf(ExtraSteps.class);
        options.extraSteps().ifPresent(selected::retainAll);
        selected.removeAll(unsupported.keySet());
        for (ExtraSteps extra : ExtraSteps.values()) {
            if (!selected.contains(extra)) {
                scope.skip(
                        Kind.FAULT,
                        extra.id(),
                        unsupported.containsKey(extra) ? Cause.TARGET : Cause.NOT_REACHED,
                        unsupported.getOrDefault(extra, "not in --extra-steps"));
            }
        }
        return selected;
    }

    /**
     * Returns the reference that the user named, or else the release that the build derives from; null if there is
     * none.
     */
    private @Nullable Reference selectReference(EpisodePool pool, Map<String, String> settings) {
        if (target.application().isPresent()) {
            if (options.reference().against().isPresent()) {
                throw new UsageException(
                        "an application is compared with a minimal state machine, not with another build; remove --against, and accept known failures with --baseline");
            }
            return Reference.controlOf(pool);
        }
        Map<String, String> tested = pool.describe(settings);
        Function<Optional<String>, Reference> select = program -> new Reference(
                pool.sibling(target.lockStep(), program, options.reference().sharedSettings()),
                program,
                settings,
                options.reference().unshared(target.settings()).isEmpty() ? tested : Map.of());
        if (options.reference().against().isPresent()) {
            return select.apply(options.reference().against());
        }
        try {
            return Binaries.of(target.system())
                    .releaseOf(target.program())
                    .map(release -> select.apply(Optional.of(release)))
                    .orElse(null);
        } catch (InputException missing) {
            progress.log("every failure counts as new, because " + missing.getMessage());
            if (options.reference().acceptsOld()) {
                missingReference = Optional.ofNullable(missing.getMessage()).map(Problem::shortfall);
            }
            return null;
        }
    }

    private RunOutcome conclude(LockStepRun run, FailureSearch failures, SearchScope scope, Optional<Problem> problem)
            throws IOException {
        List<String> notes = new ArrayList<>(List.of(ScheduleReplay.TIME_NOTE));
        notes.addAll(target.deviations());
        target.deviations().forEach(progress::log);
        Optional<Suspect> found = failures.found();
        Optional<Hit> unexpected =
                failures.reproducer().flatMap(saved -> failures.change()).flatMap(ChangeAnalysis::unexpectedDifference);
        run.declare(found.isPresent() || unexpected.isPresent() ? scope.untilFailure() : scope.whole());
        if (found.isPresent()) {
            problem.ifPresent(error -> notes.add("the failure was not examined to the end: " + error.reason()));
            return concludeWithFailure(run, found.get(), failures.alsoOnReference(), notes);
        }
        Optional<FailureListing> withOld = failures.listing()
                .filter(listing ->
                        options.reference().acceptsOld() && listing.firstOld().isPresent());
        CheckResult search = resultOfAllEpisodes(failures, scope, problem, withOld.isPresent());
        if (unexpected.isPresent()) {
            return concludeWithDifference(run, unexpected.get(), search, notes);
        }
        if (withOld.isPresent()) {
            notes.add("The files show only the first old failure; " + ReferenceComparison.FILE + " lists all.");
            return withOld.get().concludeWithOld(run, search, notes);
        }
        notes.add("The files show only the last episode without a failure.");
        return run.conclude(
                failures.lastPassed(),
                CheckResult.compose("explore", List.of(search)).withReason(search.reason()),
                notes,
                Failure::comparison);
    }

    /** An old or undecided failure gets here only if the user accepts neither, so its evidence must not excuse it. */
    private static RunOutcome concludeWithFailure(
            LockStepRun run, Suspect found, List<Occurrence> alsoOnReference, List<String> notes) throws IOException {
        Hit hit = found.example();
        Optional<Episode> episode = Optional.of(hit.episode());
        boolean isNew = StatusRule.of(found.evidence()) == Status.NEW;
        Function<Failure, ReferenceEvidence> others = LockStepRun.reproduced(episode, alsoOnReference);
        return run.conclude(
                episode,
                CheckResult.compose("explore", hit.episode().result().parts()),
                notes,
                failure -> isNew && failure.anomaly().equals(hit.failure().anomaly())
                        ? found.evidence()
                        : others.apply(failure));
    }

    private static RunOutcome concludeWithDifference(LockStepRun run, Hit hit, CheckResult search, List<String> notes)
            throws IOException {
        Failure failure = hit.failure();
        Evidence evidence = new Evidence(
                failure.anomaly(),
                failure.message(),
                (ResponseGate.isAboutResponse(hit.occurrence())
                                ? "Both builds must give a client the same responses, unless the baseline accepts the difference."
                                : "With --expect-same, both builds must send the same messages and responses, and reach the same state.")
                        + " A replay shows the difference only with --against.",
                List.of(),
                Map.of(),
                null);
        CheckResult difference = CheckResult.invalid(failure.checker(), failure.message(), Map.of(), List.of(evidence));
        return run.conclude(
                Optional.of(hit.episode()),
                CheckResult.compose("explore", List.of(search, difference)),
                notes,
                _ -> failure.comparison());
    }

    /** Returns the result of all episodes, of which the run holds only one, as a part of the run's checks. */
    private CheckResult resultOfAllEpisodes(
            FailureSearch failures, SearchScope scope, Optional<Problem> problem, boolean hasOld) {
        SearchStatistics statistics = failures.statistics();
        Optional<Problem> error = problem.or(() -> missingReference)
                .or(() -> failures.unconfirmed().stream().findFirst().map(Problem::shortfall));
        Optional<Problem> gap = gapOf(failures);
        List<Problem> problems = Stream.concat(error.stream(), gap.stream()).toList();
        List<Finding> undecided = failures.listing()
                .map(listing -> listing.comparison().undecided())
                .orElse(List.of());
        Result result = Judge.of(
                undecided,
                problems,
                Scope.EMPTY,
                error.map(Problem::reason)
                        .or(() -> failures.listing().flatMap(FailureListing::doubt))
                        .or(() -> gap.map(Problem::reason))
                        .orElseGet(() -> summarize(statistics, hasOld)));

        // Other searches of a campaign can make up for this and for too few episodes, but for nothing else.
        List<String> obstacles =
                problems.isEmpty() && !undecided.isEmpty() ? List.of(ReferenceComparison.UNDECIDED_FAILURE) : List.of();
        return CheckResult.of(SearchTally.NAME, result.verdict(), result.reason(), Details.of(statistics))
                .withDetails(new SearchTally(statistics.accepted(), Optional.of(scope.sufficiency())))
                .withDetails(new Assessment.Obstacles(obstacles));
    }

    /** Returns the first reason why the episodes cannot rule out a failure. */
    private Optional<Problem> gapOf(FailureSearch failures) {
        return failures.inconclusive()
                .doubt()
                .or(() -> failures.change().flatMap(ChangeAnalysis::doubt))
                .or(() -> sought.map(
                        guarantee -> "the search looked only for violations of " + guarantee + ", and found none"))
                .map(Problem::shortfall)
                .or(() -> Optional.of(new Problem(Problem.Kind.STOPPED, "the search was stopped before its time limit"))
                        .filter(_ -> progress.stopped()));
    }

    private String summarize(SearchStatistics statistics, boolean hasOld) {
        SearchTotals totals = statistics.totals();
        long inconclusive = statistics.inconclusive().episodes();
        boolean isApplication = target.application().isPresent();
        return "no " + (statistics.accepted().isEmpty() && (!hasOld || isApplication) ? "" : "new ") + "violation "
                + (isApplication ? "by the application " : "") + "in "
                + Formats.count(totals.episodes(), "episode") + ", " + Formats.count(totals.steps(), "step") + " and "
                + Formats.count(totals.elections(), "election")
                + (inconclusive == 0
                        ? ""
                        : "; " + Formats.count(inconclusive, "episode") + " could not be checked to the end");
    }

    /** The statistics in the part {@value SearchTally#NAME}. */
    private record Details(
            long episodes,
            long steps,
            long elections,
            long operations,
            long restarts,
            Map<String, Long> tolerated,
            InconclusiveEpisodes.Summary inconclusive,
            Map<String, Long> cases) {
        static Details of(SearchStatistics statistics) {
            SearchTotals totals = statistics.totals();
            return new Details(
                    totals.episodes(),
                    totals.steps(),
                    totals.elections(),
                    totals.operations(),
                    totals.steps(StepKind.CRASH, StepKind.POWER),
                    Tolerance.byId(totals.tolerated()),
                    statistics.inconclusive(),
                    totals.cases());
        }
    }
}
