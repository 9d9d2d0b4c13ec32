package io.schism.nightly.internal.triage;

import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.Rerun;
import io.schism.nightly.internal.replay.RecordedIncident;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A failing run that is to be played again. */
public record FailingRun(CampaignRun run, CampaignTarget target, Path directory, RecordedIncident incident) {
    /** The run's files may come from another machine, so only the matrix names programs and hosts. */
    public TestSpec overrides() {
        Map<String, String> settings = new TreeMap<>(target.options().get(TestKey.SET));
        if (run.regression()) {
            // The settings of its file took precedence over the others.
            settings.keySet().retainAll(run.request().test().get(TestKey.SET).keySet());
        }
        return target.replayOverrides().without(TestKey.BINARY, TestKey.SET).withSettings(settings);
    }

    /**
     * Reads one failure of a run.
     *
     * @throws UsageException if the run is damaged, or is not one that these targets could have made
     */
    public static FailingRun open(
            Plugins plugins,
            List<CampaignTarget> targets,
            CampaignDirectory campaignDirectory,
            CampaignRun run,
            String id) {
        Optional<CampaignTarget> offered = run.regression()
                ? CampaignTarget.named(run.target(), targets)
                : Rerun.of(run).flatMap(rerun -> rerun.targetAmong(targets));
        CampaignTarget target = offered.orElseThrow(() -> new UsageException("it is not a run of this matrix"));
        Path directory = campaignDirectory
                .path()
                .resolve(run.trustedDirectory()
                        .orElseThrow(() -> new UsageException("it is outside the campaign's runs")));
        RecordedIncident incident =
                new RecordedIncident(plugins, RunStore.open(directory), Optional.of(id), openSymptom(run, id));
        if (!target.options().find(TestKey.SYSTEM).equals(Optional.of(incident.system()))) {
            throw new UsageException("its run.json is of another system");
        }
        return new FailingRun(run, target, directory, incident);
    }

    /** Selects, among the symptoms of a known bug, the first that is new, or else the last that is undecided. */
    private static Predicate<Failure> openSymptom(CampaignRun run, String id) {
        Optional<String> open = Failure.chronological(run.failures()).stream()
                .filter(failure -> failure.bug().equals(id)
                        && failure.comparison() instanceof ReferenceEvidence.Sampled
                        && !StatusRule.of(failure.comparison()).passes())
                .reduce((earlier, later) -> StatusRule.of(earlier.comparison()) == Status.NEW ? earlier : later)
                .map(Fingerprint::guarantee);
        return failure -> !failure.bug().equals(id) || open.stream().allMatch(Fingerprint.guarantee(failure)::equals);
    }
}
