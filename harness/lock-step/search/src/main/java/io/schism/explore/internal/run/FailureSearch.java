package io.schism.explore.internal.run;

import io.schism.api.system.SettingSpace;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.explore.internal.compare.Attribution;
import io.schism.explore.internal.compare.BuildComparison;
import io.schism.explore.internal.compare.BuildComparison.NewFailure;
import io.schism.explore.internal.compare.Catalog;
import io.schism.explore.internal.compare.FailureGroup;
import io.schism.explore.internal.compare.Fixes;
import io.schism.explore.internal.compare.Reference;
import io.schism.explore.internal.search.EpisodeSource;
import io.schism.explore.internal.search.RandomSearch;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.lockstep.spi.engine.Deadline;
import io.schism.lockstep.spi.engine.Episode;
import io.schism.lockstep.spi.engine.EpisodePool;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.results.spi.verdict.Decision;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.RunVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The phases of a search on an open build, in call order: search, compare, confirm, shrink, look for harm. The results
 * so far remain available if a phase throws. Not thread-safe.
 */
final class FailureSearch {
    /** If a request of an application has not succeeded in this many episodes, its generator is the likely cause. */
    private static final int EPISODES_FOR_ALL_REQUESTS = 30;

    private final LockStepTarget target;
    private final Exploration.Options options;
    private final EpisodePool pool;
    private final LockStepRun run;
    private final SearchProgress progress;
    private final Optional<String> sought;
    private final Deadline running;
    private final Confirmation confirmation;
    private final InconclusiveEpisodes inconclusive;
    private final Map<String, Long> accepted = new TreeMap<>();
    private Optional<Episode> lastPassed = Optional.empty();
    private Optional<NewFailure> newFailure = Optional.empty();
    private Optional<Investigation> found = Optional.empty();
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
            InconclusiveEpisodes inconclusive,
            Optional<String> sought) {
        this.target = target;
        this.options = options;
        this.pool = pool;
        this.run = run;
        this.progress = progress;
        this.inconclusive = inconclusive;
        this.sought = sought;
        running = new Deadline(() -> !progress.stopped());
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
            shrinkAndInvestigate(
                    hit, hit::in, new ReferenceEvidence.NoReference(), running.within(shrinkShare(3)), search);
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
        if (options.reference().acceptsOld() && !reference.build().unchanged() && !reference.isControl()) {
            // Some servers log internal errors routinely, and a wrong adapter fails the setup of every build.
            search.checkStrictly();
        }
        Deadline budget = running.within(options.timeLimit().plus(options.shrinkLimit()));

        Catalog catalog = new Catalog(target.system(), pool, reference);
        EpisodeSource source = search.episodes(options.voters(), variants);
        BuildComparison comparison = new BuildComparison(
                pool,
                reference,
                catalog,
                source,
                new BuildComparison.Limits(running, budget, extendedLimit(), shrinkShare(3)),
                episode -> episode.result().verdict() == Verdict.INVALID ? rejectedIn(episode) : List.of());
        comparison.onMismatch(this::announce);
        if (!reference.build().unchanged() && !reference.isControl() && sought.isEmpty()) {
            change = Optional.of(new ChangeAnalysis(
                    target,
                    pool,
                    reference,
                    new Fixes(reference, catalog, source),
                    run,
                    progress,
                    options.reference()));
            change.get().attachTo(search);
            comparison.expectOpening(search.openingLength());
        } else if (reference.isControl()) {
            search.onCompletion((episode, origin, searching) -> {
                if (episode.result().verdict() == Verdict.INVALID) {
                    reference.prefetch(episode, searching);
                }
            });
        }
        SearchTimer timer = startTimer();
        try {
            if (search(
                            search,
                            variants,
                            timer,
                            (episode, origin) -> compare(episode, origin, comparison, reference, timer))
                    .isEmpty()) {
                progress.enter("comparing");
                keepIfConfirmed(comparison.finish());
            }
        } finally {
            list(reference, comparison.summary(), FailureGroup::example);
        }
        boolean differs = change.flatMap(ChangeAnalysis::unexpectedDifference).isPresent();
        if (newFailure.isEmpty() && change.isPresent() && !differs) {
            change.get().findFixes(budget, shrinkShare(2));
            change.get().shrinkDifferences(budget, followUpLimit());
        }
        if (newFailure.isPresent()) {
            reportNew(newFailure.get(), reference, catalog, search);
        } else if (!reference.intact()) {
            throw new IOException("the reference was replaced during the search; run it again");
        } else if (differs) {
            change.orElseThrow().rejectDifference(budget.within(options.shrinkLimit()));
        } else if (options.reference().acceptsOld()) {
            shrinkUnexplained(reference, comparison.summary(), catalog, budget);
        } else {
            reportMostUrgent(comparison.summary(), catalog, search);
        }
    }

    private void reportNew(NewFailure failure, Reference reference, Catalog catalog, RandomSearch search)
            throws IOException {
        // Kept first, so that the failure stands even if the reference breaks now.
        found = Optional.of(
                new Investigation(run, failure.hit(), failure.originalSteps(), failure.comparison(), List.of()));
        Episode episode = failure.hit().episode();
        List<Occurrence> old = reference.isControl()
                ? List.copyOf(
                        Attribution.of(episode, reference, catalog).ofLibrary().keySet())
                : reference.violationsIn(episode);
        investigate(failure.hit(), failure.originalSteps(), failure.comparison(), old, search);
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
        Deadline extended = extendedLimit();
        BooleanSupplier needsEpisodes =
                () -> progress.totals().episodes() == 0 || (needsEpisodesToPass() && extended.getAsBoolean());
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

    /** Returns whether the search would be unknown only because a busy machine has cut it short. Thread-safe. */
    private boolean needsEpisodesToPass() {
        return (untestedRequests().isPresent() && progress.totals().episodes() < EPISODES_FOR_ALL_REQUESTS)
                || change.filter(ChangeAnalysis::needsEpisodes).isPresent();
    }

    /** Describes the commands and queries of an application that have succeeded in no episode. Thread-safe. */
    Optional<String> untestedRequests() {
        return target.application()
                .map(application -> progress.totals().requestOutcomes().neverSucceeded(application.requestNames()))
                .filter(lines -> !lines.isEmpty())
                .map(lines -> String.join(". ", lines));
    }

    /** Counts an episode, and returns its violations that are sought and that the baseline does not accept. */
    private List<Occurrence> count(Episode episode) throws IOException {
        progress.totals().add(episode);
        inconclusive.add(episode);
        if (episode.result().verdict() != Verdict.INVALID) {
            lastPassed = episode.conclusive() ? Optional.of(episode) : lastPassed;
            return List.of();
        }
        return rejectedIn(episode);
    }

    private List<Occurrence> rejectedIn(Episode episode) {
        RunVerdict verdict = run.verdictOf(episode);
        List<Occurrence> violations = new ArrayList<>(episode.violations());
        for (Decision decision : verdict.accepted()) {
            accepted.merge(decision.id(), 1L, Long::sum);
            violations.removeIf(
                    violation -> violation.anomaly().equals(decision.failure().anomaly()));
        }
        sought.ifPresent(guarantee -> violations.removeIf(violation ->
                !Fingerprint.guarantee(Hit.of(episode, violation).failure()).equals(guarantee)));
        return verdict.rejected().isEmpty() ? List.of() : violations;
    }

    private Optional<Hit> compare(
            Episode episode,
            RandomSearch.Origin origin,
            BuildComparison comparison,
            Reference reference,
            SearchTimer timer)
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
            change.get().add(episode, origin);
        }
        Optional<Hit> difference = change.flatMap(ChangeAnalysis::unexpectedDifference);
        if (difference.isPresent()) {
            unclassified.ifPresent(file -> progress.log(
                    "that episode also has " + violations.get(0).anomaly() + ", which may be old or new; see " + file));
            return difference;
        }
        timer.pause();
        keepIfConfirmed(comparison.add(episode, violations, origin.proposal().isPresent()));
        timer.resume();
        if (change.isPresent() && !expectsSame && newFailure.isEmpty()) {
            change.get().add(episode, origin);
        }
        reference.release(episode);
        if (unclassified.isPresent()) {
            Files.delete(unclassified.get());
            progress.enter("searching");
        }
        return newFailure.map(NewFailure::hit);
    }

    private void keepIfConfirmed(Optional<NewFailure> failure) throws IOException {
        if (failure.isPresent() && confirm(failure.get().hit())) {
            newFailure = failure;
        }
    }

    private boolean confirm(Hit hit) throws IOException {
        progress.enter("confirming " + hit.failure().anomaly());
        boolean confirmed = confirmation.confirm(hit);
        progress.enter("searching");
        return confirmed;
    }

    private void list(Reference reference, BuildComparison.Summary summary, FailureListing.Shrinker shrinker)
            throws IOException {
        listing = Optional.of(
                FailureListing.store(run, reference.build(), progress.totals().episodes(), summary, shrinker));
    }

    /** Shrinks the old failures that no report explains. They do not fail the run, so they get little of its time. */
    private void shrinkUnexplained(
            Reference reference, BuildComparison.Summary summary, Catalog catalog, Deadline budget) throws IOException {
        Duration limit = followUpLimit().dividedBy(2);
        ShrunkFailures shrunk = new ShrunkFailures(target, pool);
        Deadline deadline = budget.within(limit);
        list(reference, summary, group -> {
            Hit example = group.example();
            progress.enter("shrinking " + example.failure().anomaly());
            return group.explained()
                    ? example
                    : shrunk.shrink(example, catalog.sameSymptomAs(example), deadline.within(limit.dividedBy(2)));
        });
    }

    /** Makes an undecided or an old failure that of the run, because the user accepts neither. */
    private void reportMostUrgent(BuildComparison.Summary summary, Catalog catalog, RandomSearch search)
            throws IOException {
        Optional<FailureGroup> group = Stream.concat(summary.undecided().stream(), summary.old().stream())
                .findFirst();
        if (group.isPresent() && confirm(group.get().example())) {
            Hit example = group.get().example();
            shrinkAndInvestigate(
                    example,
                    catalog.sameSymptomAs(example),
                    group.get().comparison(),
                    running.within(shrinkShare(2)),
                    search);
        }
    }

    private void shrinkAndInvestigate(
            Hit original,
            ScheduleShrinker.Goal goal,
            ReferenceEvidence comparison,
            Deadline deadline,
            RandomSearch search)
            throws IOException {
        int originalSteps = original.episode().lines().size();
        found = Optional.of(new Investigation(run, original, originalSteps, comparison, List.of()));
        progress.enter("shrinking");
        Hit shrunk = ScheduleShrinker.shrink(pool, original, goal, deadline);
        // Shrinking can end at a failure that is accepted or needs shared classes.
        boolean usable = !run.verdictOf(shrunk.episode()).rejected().isEmpty()
                && (shrunk.equals(original) || confirmation.recurs(shrunk));
        investigate(usable ? shrunk : original, originalSteps, comparison, List.of(), search);
    }

    private void investigate(
            Hit shrunk, int originalSteps, ReferenceEvidence comparison, List<Occurrence> old, RandomSearch search)
            throws IOException {
        Deadline deadline = running.within(shrinkShare(1));
        Investigation investigation = new Investigation(run, shrunk, originalSteps, comparison, old);
        found = Optional.of(investigation);
        if (change.isPresent()) {
            change.get().show(shrunk);
        }
        investigation.replay(pool, deadline);
        if (shrunk.failure().checker().equals(ProtocolReport.NAME)) {
            progress.enter("looking for harm");
            Optional<Hit> harm = search.extend(
                    shrunk.episode(), deadline.within(shrinkShare(1).dividedBy(2)));
            if (harm.isPresent()) {
                investigation.addHarm(ScheduleShrinker.shrink(pool, harm.get(), deadline), confirmation);
            }
        }
    }

    /** Returns the time limit from now, extended by all of the shrink limit that the final replays can spare. */
    private Deadline extendedLimit() {
        return running.within(options.timeLimit().plus(shrinkShare(3)));
    }

    /** Returns the time for shrinking each kind of result that does not fail the run. */
    private Duration followUpLimit() {
        return Collections.min(List.of(shrinkShare(2), options.timeLimit().dividedBy(4)));
    }

    private Duration shrinkShare(int quarters) {
        return options.shrinkLimit().multipliedBy(quarters).dividedBy(4);
    }

    /** Returns the failure that makes the run invalid. */
    Optional<Investigation> found() {
        return found;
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

    /** Returns in how many episodes the baseline accepted a failure, by its id. */
    Map<String, Long> accepted() {
        return accepted;
    }

    List<String> unconfirmed() {
        return confirmation.unconfirmed();
    }

    InconclusiveEpisodes inconclusive() {
        return inconclusive;
    }

    Duration searchTime() {
        return searchTime;
    }

    /** Returns the {@link SerialTime} within the {@link #searchTime}. */
    Duration serialTime() {
        return serialTime;
    }
}
