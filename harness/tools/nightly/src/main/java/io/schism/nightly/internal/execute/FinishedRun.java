package io.schism.nightly.internal.execute;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.nightly.internal.plan.PinnedBuilds;
import io.schism.nightly.internal.plan.PlannedRun;
import io.schism.nightly.internal.process.RunProcess.ProcessOutcome;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Explanation;
import io.schism.nightly.internal.store.IncidentOutages;
import io.schism.nightly.internal.store.Purpose;
import io.schism.nightly.internal.store.Rollouts;
import io.schism.nightly.internal.store.RunExecution;
import io.schism.nightly.internal.store.RunRequest;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunFile;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Files;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A run of a campaign whose process has ended.
 *
 * @param options the options of its target, as the user has given them
 * @param printed the failures that a test has printed, which count if it could not store them
 * @param replay what the replay of a regression file has printed; empty for other runs
 * @param searched what a search has printed; empty for other runs
 */
record FinishedRun(
        Purpose purpose,
        PlannedRun planned,
        TestSpec options,
        Instant started,
        ProcessOutcome outcome,
        List<Failure> printed,
        Optional<ReplayCounts> replay,
        Optional<SearchCounts> searched) {
    /** The part of the output of {@code replay --json} that says whether the recorded bug showed. */
    record ReplayCounts(long failed) {}

    /** The part of the output of {@code explore --json} that a search may not have stored. */
    record SearchCounts(long episodes, @Nullable Needs needs) {}

    /**
     * Reads what the run has stored. The record does not depend on the baseline, which a merge may replace. A run with
     * damaged files, or without a stored verdict, has lost its result, but keeps a violation that it has reported.
     *
     * @throws PinnedBuilds.ReplacedException if it has not used these builds
     */
    CampaignRun read(CampaignDirectory campaign, Plugins plugins, PinnedBuilds builds) {
        List<Failure> failures = printed;
        try {
            Optional<RunDirectory> stored =
                    Optional.ofNullable(outcome.directory()).map(RunStore::open);
            Optional<Observed> result = stored.flatMap(RunDirectory::readObserved);
            if (result.isPresent()) {
                failures = ownFailures(stored.orElseThrow());
            }
            Optional<String> incomplete = stored.isPresent() ? incomplete(result, failures) : Optional.empty();
            CampaignRun run = read(stored, result, failures, incomplete, campaign, plugins, builds);
            return outcome.lost() || (stored.isPresent() && result.isEmpty()) ? run.withLostResult() : run;
        } catch (RunStoreException damaged) {
            return read(
                            Optional.empty(),
                            Optional.empty(),
                            failures,
                            Optional.of(String.valueOf(damaged.getMessage())),
                            campaign,
                            plugins,
                            builds)
                    .withLostResult();
        }
    }

    private CampaignRun read(
            Optional<RunDirectory> stored,
            Optional<Observed> result,
            List<Failure> failures,
            Optional<String> incomplete,
            CampaignDirectory campaign,
            Plugins plugins,
            PinnedBuilds builds) {
        Optional<ReferenceComparison> search = stored.flatMap(run -> RunFile.COMPARISON.read(run.path()));
        PinnedBuilds.Build initial = planned.rehearsal() ? builds.older() : builds.tested();
        stored.ifPresent(initial::requireUsedBy);
        search.ifPresent(
                found -> builds.reference().requireDigest(found.reference().sha256()));
        Map<String, Double> metrics =
                new HashMap<>(CampaignMetrics.of(result.map(Observed::checks).orElse(null)));
        Upgrade upgrade = builds.upgrade();
        if (planned.rehearsal() && upgrade != null) {
            stored.ifPresent(run -> metrics.putAll(Rollouts.metrics(
                    upgrade.from(),
                    upgrade.to(),
                    run.readFaults(),
                    AvailabilityMetrics.in(result.map(Observed::checks).orElse(null)))));
        }
        if (planned.incidents()) {
            stored.ifPresent(run -> run.readInfo()
                    .ifPresent(info -> metrics.putAll(IncidentOutages.metrics(
                            info.nodes(),
                            run.readFaults(),
                            AvailabilityMetrics.in(result.map(Observed::checks).orElse(null))))));
        }
        search.map(ReferenceComparison::episodes)
                .or(() -> searched.map(SearchCounts::episodes))
                .ifPresent(episodes -> metrics.put(CampaignMetrics.EPISODES, episodes.doubleValue()));

        CampaignRun run = new CampaignRun(
                purpose,
                new RunRequest(
                        planned.target(),
                        planned.workload(),
                        planned.faults(),
                        CommandLine.withPlugin(plugins.path(), planned.arguments()),
                        plugins.path().orElse(""),
                        planned.test()),
                new RunExecution(
                        started,
                        outcome.took().toMillis(),
                        outcome.failedFast(),
                        Optional.ofNullable(outcome.directory())
                                .map(directory ->
                                        campaign.path().relativize(directory).toString())
                                .orElse(""),
                        metrics,
                        Baseline.verifiedLabels(
                                stored.map(RunDirectory::readFaults).orElse(List.of()))),
                resultOf(
                        failures,
                        incomplete,
                        stored.isPresent(),
                        result.map(Observed::scope).orElse(Scope.EMPTY)),
                stored.map(found -> Explanation.of(
                                found,
                                Optional.of(initial.description())
                                        .filter(_ -> !initial.sha256().isEmpty())))
                        .map(found -> diagnosed(found, stored.get(), result, failures, plugins))
                        .orElse(Explanation.NONE)
                        .withObstacles(result.map(Observed::obstacles).orElse(List.of())));
        return search.map(run::withSearch).orElse(run);
    }

    private Explanation diagnosed(
            Explanation explanation,
            RunDirectory run,
            Optional<Observed> result,
            List<Failure> failures,
            Plugins plugins) {
        return run.readInfo()
                .flatMap(info -> plugins.findSystem(info.system())
                        .map(system -> new RunDiagnoses(system, options, info, run.readFaults())))
                .map(diagnoses -> explanation.withDiagnoses(
                        diagnoses.of(run.withEvidence(failures), searched.map(SearchCounts::needs)),
                        result.map(Observed::checks).map(diagnoses::excused).orElse(List.of())))
                .orElse(explanation);
    }

    /** Returns the test that the run has stored; empty if it stored none. */
    TestSpec playedTest() {
        return Optional.ofNullable(outcome.directory())
                .map(directory -> directory.resolve(TestFile.NAME))
                .filter(Files::isRegularFile)
                .map(TestFile::read)
                .orElse(TestSpec.EMPTY);
    }

    /** Omits the old and undecided failures of an episode, which the comparison of a search lists for all episodes. */
    private static List<Failure> ownFailures(RunDirectory run) {
        return run.readFailures().stream()
                .filter(failure -> StatusRule.of(failure.comparison()) == Status.NEW)
                .toList();
    }

    /** A violation that the process has reported stands without its files. The absence of one does not. */
    private Result resultOf(List<Failure> stored, Optional<String> incomplete, boolean hasFiles, Scope scope) {
        List<Failure> failures = stored.isEmpty() && outcome.verdict() == Verdict.INVALID
                ? List.of(CampaignRun.unidentifiedFailure(outcome.reason()))
                : stored;
        Problem.Kind kind = outcome.verdict() == null ? Problem.Kind.NO_VERDICT : Problem.Kind.SHORTFALL;
        boolean unproven = outcome.verdict() == null || (failures.isEmpty() && !hasFiles);
        List<Problem> problems = incomplete
                .or(() -> Optional.of(outcome.reason()).filter(_ -> unproven))
                .stream()
                .map(reason -> new Problem(kind, reason))
                .toList();
        return CampaignRun.resultOf(outcome.reason(), failures, problems, scope);
    }

    /** Returns why the run did not test all that it was to. */
    private Optional<String> incomplete(Optional<Observed> result, List<Failure> failures) {
        if (result.isEmpty()) {
            return Optional.of("the run stored no verdict");
        }
        if (result.get().lacksOnlyMeasurements()) {
            return Optional.empty(); // another run of the campaign can measure the limit
        }
        // Doubts about accepted failures depend on the baseline, so the gate derives them anew.
        boolean dependsOnBaseline = replay.isEmpty() && !failures.isEmpty();
        return Judge.gap(result.get())
                .or(() -> Optional.of(outcome.reason())
                        .filter(reason -> outcome.verdict() == Verdict.UNKNOWN && !dependsOnBaseline));
    }
}
