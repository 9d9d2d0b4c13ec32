package io.schism.explore.internal.run;

import io.schism.checkers.CheckResult;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.compare.Diagnoser;
import io.schism.explore.internal.compare.Diagnoser.Cause;
import io.schism.explore.internal.compare.FailureGroup;
import io.schism.explore.internal.compare.Suspect;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.store.RunFile;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The old and the undecided failures of a search, as stored in its run directory.
 *
 * @param firstOld the example of the most urgent old failure
 */
record FailureListing(ReferenceComparison comparison, Optional<Hit> firstOld) {
    /**
     * Writes or replaces {@value ReferenceComparison#FILE} and a schedule for each cause.
     *
     * @param oldCauses the causes of the {@code old} failures
     */
    static FailureListing store(
            LockStepRun run,
            ReferenceComparison.Build reference,
            long episodes,
            List<FailureGroup> old,
            List<Cause> oldCauses,
            List<FailureGroup> undecided,
            Diagnoser diagnoser)
            throws IOException {
        Set<Integer> undecidedEpisodes = FailureGroup.episodesOf(membersOf(undecided));
        Set<Integer> oldEpisodes = FailureGroup.episodesOf(membersOf(old));
        oldEpisodes.removeAll(undecidedEpisodes);
        Set<Integer> slipped =
                FailureGroup.episodesOf(membersOf(old).filter(failure -> failure.evidence() instanceof Sampled));
        slipped.removeAll(undecidedEpisodes);
        List<FailureGroup> mostSuspectFirst = undecided.stream()
                .sorted(Comparator.comparingLong(FailureListing::excessFailures).reversed())
                .toList();
        run.deleteSchedules("old-");
        ReferenceComparison comparison = new ReferenceComparison(
                reference,
                episodes,
                oldEpisodes.size(),
                slipped.size(),
                undecidedEpisodes.size(),
                save(run, Status.OLD, oldCauses),
                save(run, Status.UNDECIDED, diagnoser.unshrunk(mostSuspectFirst)));
        run.store(RunFile.COMPARISON, comparison);
        return new FailureListing(comparison, oldCauses.stream().findFirst().map(Cause::example));
    }

    private static Stream<Suspect> membersOf(List<FailureGroup> groups) {
        return groups.stream().flatMap(group -> group.members().stream());
    }

    /** Returns in how many more trials the tested build has failed than the reference. */
    private static long excessFailures(FailureGroup group) {
        return group.first().evidence() instanceof Sampled trials
                ? trials.build().failed() - trials.reference().failed()
                : 0;
    }

    private static List<Finding> save(LockStepRun run, Status status, List<Cause> causes) throws IOException {
        List<Finding> findings = new ArrayList<>();
        for (Cause cause : causes) {
            SavedSchedule saved = run.save(status.id() + "-" + (findings.size() + 1), cause.example(), List.of());
            findings.add(Finding.passedOver(
                    status,
                    new Failure(
                                    "",
                                    cause.anomalies().get(0),
                                    cause.bug(),
                                    cause.episodes().size(),
                                    saved.story().violation())
                            .withComparison(cause.evidence()),
                    cause.anomalies().stream().skip(1).toList(),
                    Optional.of(run.path().relativize(saved.file())),
                    saved.steps(),
                    run.caveatOf(cause.bug()).orElse(""),
                    cause.diagnosis()));
        }
        return findings;
    }

    /** Returns why the search is unknown, if a failure is undecided. */
    Optional<String> doubt() {
        return comparison.undecided().stream()
                .findFirst()
                .map(first -> "undecided whether " + first.anomaly() + " is old or new: "
                        + first.lead().comparison().describe() + "; raise --shrink-limit for more trials");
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
                _ -> comparison.old().get(0).lead().comparison());
    }
}
