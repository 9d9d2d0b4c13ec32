package io.schism.explore.internal.run;

import io.schism.api.system.SettingSpace;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.explore.internal.compare.Blame;
import io.schism.explore.internal.compare.BuildComparison;
import io.schism.explore.internal.compare.Catalog;
import io.schism.explore.internal.compare.Diagnoser;
import io.schism.explore.internal.compare.FailureGroup;
import io.schism.explore.internal.compare.Fixes;
import io.schism.explore.internal.compare.MinimalSchedules;
import io.schism.explore.internal.compare.Reference;
import io.schism.explore.internal.compare.StepNeeds;
import io.schism.explore.internal.compare.Suspect;
import io.schism.explore.internal.search.EpisodeSource;
import io.schism.explore.internal.search.RandomSearch;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Searches an open build for a failure, and turns that into a reproducer. With a reference, a {@link BuildComparison}
 * decides which failure counts. Each result is stored at once, and remains available if a later phase throws. Not
 * thread-safe.
 */
final class FailureSearch {
    /** How often the reproducer is replayed. */
    private static final int REPLAYS = 3;

    private final LockStepTarget target;
    private final Exploration.Options options;
    private final EpisodePool pool;
    private final LockStepRun run;
    private final SearchProgress progress;
    private final SearchLimit limit;
    private final Optional<String> sought;
    private final SearchScope scope;
    private final Cutoff running;
    private final Confirmation confirmation;
    private final InconclusiveEpisodes inconclusive;
    private final Map<String, Long> accepted = new TreeMap<>();
    private Optional<Episode> lastPassed = Optional.empty();
    private final List<Boolean> replays = new ArrayList<>();
    private Optional<Suspect> found = Optional.empty();
    private List<Occurrence> alsoOnReference = List.of();
    private Optional<SavedSchedule> reproducer = Optional.empty();
    private Optional<SavedSchedule> harm = Optional.empty();
    private Optional<FailureListing> listing = Optional.empty();
    private Optional<ChangeAnalysis> change = Optional.empty();
    private Duration searchTime = Duration.ZERO;
    private Duration serialTime = Duration.ZERO;

    /**
     * Creates a search.
     *
     * @param sought the only guarantee whose violations count; empty for all
     */
    FailureSearch(
            LockStepTarget target,
            Exploration.Options options,
            EpisodePool pool,
            LockStepRun run,
            SearchProgress progress,
            SearchLimit limit,
            InconclusiveEpisodes inconclusive,
            Optional<String> sought,
            SearchScope scope) {
        this.target = target;
        this.options = options;
        this.pool = pool;
        this.run = run;
        this.progress = progress;
        this.limit = limit;
        this.inconclusive = inconclusive;
        this.sought = sought;
        this.scope = scope;
        running = progress.running();
        confirmation = new Confirmation(pool, run, running);
    }

    /** Searches until the first failure that the baseline does not accept. */
    void searchAlone(RandomSearch search, SettingSpace variants) throws IOException {
        Optional<Hit> first = search(search, variants, startTimer(), (episode, origin) -> {
            Optional<Hit> hit = count(episode).stream().findFirst().map(violation -> Hit.of(episode, violation));
            return hit.isPresent() && confirm(hit.get()) ? hit : Optional.empty();
        });
        if (first.isPresent()) {
            Hit hit = first.get();
            announce(hit);
            report(Suspect.withoutReference(hit));
            shrink(hit::in, running.within(shrinkShare(3)));
            investigate(search);
        }
    }

    private void announce(Hit hit) {
        progress.log("found " + hit.failure().anomaly() + " after "
                + Formats.count(progress.totals().episodes(), "episode") + "; shrinking "
                + Formats.count(hit.episode().lines().size(), "step"));
    }

    /** Searches for a new failure. An old one must not hide it, so it ends no search. */
    void searchAgainst(Reference reference, RandomSearch search, SettingSpace variants) throws IOException {
        reference.open(options.voters().orElse(3));
        Cutoff budget = limit.plus(options.shrinkLimit(), running);
        Catalog catalog =
                new Catalog(target.system(), pool, reference, options.voters().isPresent());
        Diagnoser diagnoser = new Diagnoser(
                catalog, new MinimalSchedules(pool, catalog, target.runs().resolve(RunStore.SHRUNK)));
        EpisodeSource source = search.episodes(options.voters(), variants);
        BuildComparison comparison = new BuildComparison(
                pool,
                reference,
                catalog,
                source,
                new BuildComparison.Limits(running, budget, extendedLimit(), shrinkShare(3)),
                episode -> episode.result().verdict() == Verdict.INVALID ? rejectedIn(episode) : List.of());
        comparison.onShrink(this::announce);
        comparison.scaleOrdinals(options.reference().ordinalStep());
        prepare(search, reference, catalog, source, comparison);

        SearchTimer timer = startTimer();
        try {
            if (search(
                            search,
                            variants,
                            timer,
                            (episode, origin) -> compare(episode, origin, comparison, reference, timer, budget))
                    .isEmpty()) {
                progress.enter("comparing");
                reportIfConfirmed(comparison.finish());
            }
        } finally {
            list(reference, comparison, diagnoser.unshrunk(comparison.failures(Status.OLD)), diagnoser);
        }

        if (found.isPresent()) {
            excuseOldViolations(reference, catalog);
            investigate(search);
            return;
        }
        boolean differs = change.flatMap(ChangeAnalysis::unexpectedDifference).isPresent();
        List<FailureGroup> old = comparison.failures(Status.OLD);
        List<FailureGroup> undecided = comparison.failures(Status.UNDECIDED);
        if (change.isPresent() && !differs) {
            change.get().decideOthers(budget, shrinkShare(3));
            change.get().findFixes(budget, shrinkShare(2));
            change.get().shrinkDifferences(budget, followUpLimit());
        }
        if (!reference.intact()) {
            throw new IOException("the reference was replaced during the search; run it again");
        } else if (differs) {
            change.orElseThrow().rejectDifference(budget.within(options.shrinkLimit()));
        } else if (options.reference().acceptsOld()) {
            list(reference, comparison, diagnose(old, diagnoser, reference, budget), diagnoser);
        } else {
            reportMostUrgent(undecided.isEmpty() ? old : undecided, catalog, search);
        }
    }

    /** Adds the checks, guides and replays to a search that only a reference makes possible. */
    private void prepare(
            RandomSearch search,
            Reference reference,
            Catalog catalog,
            EpisodeSource source,
            BuildComparison comparison) {
        if (reference.isControl()) {
            search.onCompletion((episode, origin, searching) -> {
                if (episode.result().verdict() == Verdict.INVALID) {
                    reference.prefetch(episode, searching);
                }
            });
        } else if (!reference.build().unchanged()) {
            if (options.reference().acceptsOld()) {
                // Some servers log internal errors routinely, and a wrong adapter fails the setup of every build.
                search.checkStrictly();
            }
            if (sought.isEmpty()) {
                Fixes fixes = new Fixes(reference, catalog, source);
                change = Optional.of(new ChangeAnalysis(
                        target, pool, reference, fixes, run, progress, options.reference(), comparison::nextOrdinal));
                change.get().attachTo(search);
                scope.compareChange(search.openingLength());
                progress.need(scope.minEpisodes());
            }
        }
    }

    /** The trials of a change's failures are charged to the shrink limit, or one old failure could end the search. */
    private SearchTimer startTimer() {
        return new SearchTimer(
                options.timeLimit(), change.isPresent() ? shrinkShare(2) : Duration.ZERO, System::nanoTime);
    }

    private Optional<Hit> search(
            RandomSearch search, SettingSpace variants, SearchTimer timer, RandomSearch.Examiner examiner)
            throws IOException {
        progress.enter("searching");
        long start = System.nanoTime();
        Duration serialBefore = SerialTime.of(pool);
        Cutoff extended = extendedLimit();
        BooleanSupplier needsEpisodes = () -> progress.totals().episodes() == 0
                || (sought.isEmpty() && scope.needsEpisodes() && (limit.isSoft() || extended.getAsBoolean()));
        try {
            return search.explore(
                    options.voters(),
                    variants,
                    examiner,
                    () -> !progress.stopped() && (timer.hasTime() || needsEpisodes.getAsBoolean()));
        } finally {
            searchTime = Duration.ofNanos(System.nanoTime() - start);
            serialTime = SerialTime.of(pool).minus(serialBefore);
        }
    }

    /** Counts an episode, and returns its violations that are sought and that the baseline does not accept. */
    private List<Occurrence> count(Episode episode) throws IOException {
        if (scope.needsEpisodes()) {
            limit.addNeededEpisode();
        }
        progress.totals().add(episode);
        inconclusive.add(episode);
        if (episode.result().verdict() != Verdict.INVALID) {
            lastPassed = episode.conclusive() ? Optional.of(episode) : lastPassed;
            return List.of();
        }
        return rejectedIn(episode);
    }

    private List<Occurrence> rejectedIn(Episode episode) {
        Result verdict = run.verdictOf(episode);
        List<Occurrence> violations = new ArrayList<>(episode.violations());
        for (Finding finding : verdict.passing()) {
            accepted.merge(finding.id(), 1L, Long::sum);
            violations.removeIf(
                    violation -> violation.anomaly().equals(finding.failure().anomaly()));
        }
        sought.ifPresent(guarantee -> violations.removeIf(violation ->
                !Fingerprint.guarantee(Hit.of(episode, violation).failure()).equals(guarantee)));
        return verdict.rejected().isEmpty() ? List.of() : violations;
    }

    /** Compares the builds on an episode, and returns the new failure or the difference that ends the search. */
    private Optional<Hit> compare(
            Episode episode,
            RandomSearch.Origin origin,
            BuildComparison comparison,
            Reference reference,
            SearchTimer timer,
            Cutoff budget)
            throws IOException {
        List<Occurrence> violations = count(episode);
        Optional<Path> unclassified = Optional.empty();
        if (!violations.isEmpty()) {
            progress.enter("comparing");
            // Comparing can take as long as shrinking, and the episode must survive whatever happens to this process.
            unclassified = Optional.of(run.save("unclassified", Hit.of(episode, violations.get(0)), List.of())
                    .file());
        }
        // Confirming a difference takes many replays, so it precedes the trials only if it can fail the run.
        boolean expectsSame = options.reference().expectsSame();
        if (change.isPresent() && expectsSame) {
            compareBehavior(episode, origin, timer, budget);
        }
        Optional<Hit> difference = change.flatMap(ChangeAnalysis::unexpectedDifference);
        if (difference.isPresent()) {
            unclassified.ifPresent(file -> progress.log(
                    "that episode also has " + violations.get(0).anomaly() + ", which may be old or new; see " + file));
            return difference;
        }
        timer.pause();
        reportIfConfirmed(comparison.add(episode, violations));
        timer.resume();
        if (change.isPresent() && !expectsSame && found.isEmpty()) {
            compareBehavior(episode, origin, timer, budget);
        }
        reference.release(episode);
        if (unclassified.isPresent()) {
            run.deleteSchedule(unclassified.get());
            progress.enter("searching");
        }
        return found.map(Suspect::example).or(() -> change.flatMap(ChangeAnalysis::unexpectedDifference));
    }

    private void compareBehavior(Episode episode, RandomSearch.Origin origin, SearchTimer timer, Cutoff budget)
            throws IOException {
        var rejected = change.orElseThrow().add(episode, origin);
        timer.pause();
        change.get().decide(rejected, budget, shrinkShare(2));
        timer.resume();
    }

    private void reportIfConfirmed(Optional<Suspect> failure) throws IOException {
        if (failure.isPresent() && confirm(failure.get().example())) {
            report(failure.get());
        }
    }

    private boolean confirm(Hit hit) throws IOException {
        progress.enter("confirming " + hit.failure().anomaly());
        boolean confirmed = confirmation.confirm(hit);
        progress.enter("searching");
        return confirmed;
    }

    private void list(Reference reference, BuildComparison comparison, List<Diagnoser.Cause> old, Diagnoser diagnoser)
            throws IOException {
        listing = Optional.of(FailureListing.store(
                run,
                reference.build(),
                progress.totals().episodes(),
                comparison.failures(Status.OLD),
                old,
                comparison.failures(Status.UNDECIDED),
                diagnoser));
    }

    /** Old failures are all that a survey finds, so there they get the shrink limit. Otherwise, they get little time. */
    private List<Diagnoser.Cause> diagnose(
            List<FailureGroup> old, Diagnoser diagnoser, Reference reference, Cutoff budget) throws IOException {
        Duration time = reference.build().unchanged()
                ? Collections.min(List.of(options.shrinkLimit(), options.timeLimit()))
                : followUpLimit().dividedBy(2);
        return diagnoser.diagnose(
                old,
                progress.totals().episodes(),
                budget.within(time),
                time.dividedBy(3),
                anomaly -> progress.enter("shrinking " + anomaly));
    }

    /** Makes an undecided or an old failure that of the run, because the user accepts neither. */
    private void reportMostUrgent(List<FailureGroup> failures, Catalog catalog, RandomSearch search)
            throws IOException {
        reportIfConfirmed(failures.stream().findFirst().map(FailureGroup::first));
        if (found.isPresent()) {
            shrink(catalog.sameSymptomAs(found.get().example()), running.within(shrinkShare(2)));
            investigate(search);
        }
    }

    /** Makes a failure that of the run, and writes or replaces its reproducer. */
    private void report(Suspect failure) throws IOException {
        reproducer = Optional.of(run.save("reproducer", failure.example(), alsoOnReference));
        found = Optional.of(failure);
    }

    /** Marks the violations in the reproducer that the reference has too, so that they do not fail it after a fix. */
    private void excuseOldViolations(Reference reference, Catalog catalog) throws IOException {
        Episode episode = found.orElseThrow().example().episode();
        alsoOnReference = reference.isControl()
                ? List.copyOf(Blame.of(episode, reference, catalog).ofLibrary().keySet())
                : reference.violationsIn(episode);
        report(found.get());
    }

    /** Shrinks the failure of the run, unless that ends at one that the baseline accepts or that needs shared classes. */
    private void shrink(ScheduleShrinker.Goal goal, Cutoff deadline) throws IOException {
        Suspect failure = found.orElseThrow();
        progress.enter("shrinking");
        Hit shrunk = ScheduleShrinker.shrink(pool, failure.example(), goal, deadline);
        if (!shrunk.equals(failure.example())
                && !run.verdictOf(shrunk.episode()).rejected().isEmpty()
                && confirmation.recurs(shrunk)) {
            failure.shrinkTo(shrunk);
            report(failure);
        }
    }

    /** Replays the reproducer. If it only breaks a rule of Raft, searches for a continuation that harms a client. */
    private void investigate(RandomSearch search) throws IOException {
        Hit hit = found.orElseThrow().example();
        Episode recorded = hit.episode();
        Cutoff deadline = running.within(shrinkShare(1));
        if (change.isPresent()) {
            change.get().show(hit);
        }
        for (int i = 0; i < REPLAYS; i++) {
            pool.run(recorded.shape(), Stepper.Script.of(recorded.steps()), deadline)
                    .ifPresent(replay -> replays.add(
                            hit.in(replay).isPresent() && replay.lines().equals(recorded.lines())));
        }
        if (hit.failure().checker().equals(ProtocolReport.NAME)) {
            progress.enter("looking for harm");
            Optional<Hit> continued =
                    search.extend(recorded, deadline.within(shrinkShare(1).dividedBy(2)));
            if (continued.isPresent()) {
                Hit shrunk = ScheduleShrinker.shrink(pool, continued.get(), deadline);
                // Harm that remains without the broken rule belongs to another bug.
                if (hit.in(shrunk.episode()).isPresent() && confirmation.recurs(shrunk)) {
                    harm = Optional.of(run.save("harm", shrunk, List.of()));
                }
            }
        }
    }

    /** Returns the time limit from now, extended by all of the shrink limit that the final replays can spare. */
    private Cutoff extendedLimit() {
        return limit.plus(shrinkShare(3), running);
    }

    /** Returns the time for shrinking each kind of result that does not fail the run. */
    private Duration followUpLimit() {
        return Collections.min(List.of(shrinkShare(2), options.timeLimit().dividedBy(4)));
    }

    private Duration shrinkShare(int quarters) {
        return options.shrinkLimit().multipliedBy(quarters).dividedBy(4);
    }

    /** Returns the failure that makes the run invalid. */
    Optional<Suspect> found() {
        return found;
    }

    /** Returns the other violations in its episode that the reference has too. */
    List<Occurrence> alsoOnReference() {
        return alsoOnReference;
    }

    /** Returns the schedule of that failure, or of the difference that fails the run. */
    Optional<SavedSchedule> reproducer() {
        return reproducer.or(() -> change.flatMap(ChangeAnalysis::rejectedDifference));
    }

    Optional<Investigation> investigation() {
        return found.map(failure -> new Investigation(
                failure,
                new StepNeeds(target.system(), pool, options.voters().isPresent()).of(failure.example(), false),
                List.copyOf(replays),
                harm));
    }

    /** Returns the old and the undecided failures; empty without a reference. */
    Optional<FailureListing> listing() {
        return listing;
    }

    /** Returns the analysis of the change; empty unless there is a reference that differs from the tested build. */
    Optional<ChangeAnalysis> change() {
        return change;
    }

    Optional<Episode> lastPassed() {
        return lastPassed;
    }

    List<String> unconfirmed() {
        return confirmation.unconfirmed();
    }

    InconclusiveEpisodes inconclusive() {
        return inconclusive;
    }

    SearchStatistics statistics() {
        return new SearchStatistics(
                progress.totals(),
                pool.size(),
                searchTime,
                serialTime,
                accepted,
                unconfirmed().size(),
                inconclusive.summary(),
                pool.disksUnsupportedReason(),
                scope.skipped());
    }
}
