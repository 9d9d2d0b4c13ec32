package io.schism.explore.internal.run;

import io.schism.checkers.CheckResult;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.compare.BuildComparison;
import io.schism.explore.internal.compare.FailureGroup;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.comparison.ReferenceComparison.Finding;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The old and the undecided failures of a search, as stored in its run directory.
 *
 * @param firstOld the example of the most urgent old failure
 */
record FailureListing(ReferenceComparison comparison, Optional<Hit> firstOld) {
    /** Shortens the example of an old failure. */
    interface Shrinker {
        Hit shrink(FailureGroup group) throws IOException;
    }

    /** Writes {@value ReferenceComparison#FILE} and a schedule for each failure. */
    static FailureListing store(
            LockStepRun run,
            ReferenceComparison.Build reference,
            long episodes,
            BuildComparison.Summary summary,
            Shrinker shrinker)
            throws IOException {
        Optional<Hit> firstOld = Optional.empty();
        List<Finding> old = new ArrayList<>();
        for (FailureGroup group : summary.old()) {
            Hit example = shrinker.shrink(group);
            firstOld = firstOld.or(() -> Optional.of(example));
            old.add(save(run, "old-" + (old.size() + 1), group, example));
        }
        List<Finding> undecided = new ArrayList<>();
        List<FailureGroup> mostSuspectFirst = summary.undecided().stream()
                .sorted(Comparator.comparingLong(FailureListing::excessFailures).reversed())
                .toList();
        for (FailureGroup group : mostSuspectFirst) {
            undecided.add(save(run, "undecided-" + (undecided.size() + 1), group, group.example()));
        }
        ReferenceComparison comparison = new ReferenceComparison(
                reference,
                episodes,
                summary.oldEpisodes(),
                summary.slipped(),
                summary.undecidedEpisodes(),
                old,
                undecided);
        run.store(ReferenceComparison.FILE, comparison);
        return new FailureListing(comparison, firstOld);
    }

    /** Returns in how many more trials the tested build has failed than the reference. */
    private static long excessFailures(FailureGroup group) {
        return group.comparison() instanceof ReferenceEvidence.Sampled trials
                ? trials.build().failed() - trials.reference().failed()
                : 0;
    }

    private static Finding save(LockStepRun run, String name, FailureGroup group, Hit example) throws IOException {
        SavedSchedule saved = run.save(name, example, List.of());
        return new Finding(
                example.failure().anomaly(),
                group.episodes(),
                saved.story().violation(),
                saved.file().getFileName().toString(),
                saved.steps(),
                group.otherAnomalies(),
                group.bug(),
                group.comparison());
    }

    /** Returns why the search is unknown, if a failure is undecided. */
    Optional<String> doubt() {
        return comparison.undecided().stream()
                .findFirst()
                .map(first -> "undecided whether " + first.anomaly() + " is old or new: "
                        + first.comparison().describe() + "; raise --shrink-limit for more trials");
    }

    /**
     * Stores the first old failure and the verdict. Its episode is only an example, so neither its other anomalies nor
     * what it left unchecked decide the search.
     */
    RunOutcome concludeWithOld(LockStepRun run, CheckResult search, List<String> notes) throws IOException {
        Hit hit = firstOld.orElseThrow();
        Failure failure = hit.failure();
        CheckResult example = CheckResult.invalid(
                failure.checker(),
                failure.message(),
                Map.of(),
                hit.episode().evidenceOf(hit.occurrence()).stream().toList());
        return run.conclude(
                Optional.of(hit.episode()),
                CheckResult.compose("explore", List.of(search, example)).withReason(search.reason()),
                notes,
                unused -> comparison.old().get(0).comparison());
    }
}
