package io.schism.nightly.internal.triage;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.InputException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.OwnCause;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.OfSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Names the settings behind the failures of the targets that are compared with no other build. Not thread-safe. */
final class SettingTriage {
    /** How many runs with the same id get trials, if these show nothing. */
    private static final int MAX_SERIES = 2;

    /** What the trials need of their campaign. */
    interface Context {
        /** Returns the options of a replay of a run. */
        Replayer.Options optionsFor(FailingRun subject);

        /** Returns the player of a run's trials. */
        ReferenceTrials.Context replaysOf(FailingRun subject);

        /** Returns whether a trial may start, once it has the machine to itself. */
        boolean allowsTrial(boolean inOvertime);

        /** Replaces the record of a run with a changed copy. */
        void update(CampaignRun run, UnaryOperator<CampaignRun> change);

        /** Announces the trials of a failure. */
        void announce(String line);
    }

    private final Plugins plugins;
    private final BugCatalog catalog;
    private final List<CampaignTarget> targets;
    private final CampaignDirectory campaign;
    private final Consumer<String> progress;
    private final Map<String, OwnCluster> clusters = new HashMap<>();

    /** The evidence of each series of trials in this process, by the target and the id of its failure. */
    private final Map<List<String>, List<OfSettings>> series = new HashMap<>();

    SettingTriage(
            Plugins plugins,
            BugCatalog catalog,
            List<CampaignTarget> targets,
            CampaignDirectory campaign,
            Consumer<String> progress) {
        this.plugins = plugins;
        this.catalog = catalog;
        this.targets = targets;
        this.campaign = campaign;
        this.progress = progress;
    }

    OwnCluster clusterOf(CampaignTarget target) {
        return clusters.computeIfAbsent(
                target.name(), _ -> new OwnCluster(target, catalog, target.ownSettings(plugins)));
    }

    /** Returns a run with what the trials so far have shown about its failures. */
    CampaignRun completed(CampaignRun run) {
        return CampaignTarget.named(run.target(), targets)
                .filter(target -> !target.comparesBuilds() && run.hasFailure())
                .map(target -> SettingCauses.completed(
                        run,
                        campaign.runs().stream()
                                .filter(other -> CampaignTarget.named(other.target(), List.of(target))
                                        .isPresent())
                                .toList()))
                .orElse(run);
    }

    /** Plays the trials that the failures of a run need, the earliest failure first. */
    void examine(CampaignRun recorded, Gate gate, Context context) {
        Set<String> tried = new HashSet<>();
        while (true) {
            CampaignRun run = campaign.runs().stream()
                    .filter(recorded::isSameAttempt)
                    .findFirst()
                    .orElseThrow();
            Finding decision = SettingCauses.next(run, gate, tried).orElse(null);
            if (decision == null || !(decision.lead().comparison() instanceof OfSettings before)) {
                return;
            }
            tried.add(decision.id());
            List<OfSettings> earlier =
                    series.computeIfAbsent(List.of(run.target(), decision.id()), _ -> new ArrayList<>());
            List<Failure> further = new ArrayList<>();
            OfSettings evidence = earlier.size() >= MAX_SERIES
                    ? earlier.getLast().withCounts(before.counts())
                    : play(run, decision, before, context, further);
            // An excuse is about one run, so the next one with this id needs its own.
            if (evidence.outcome() != OfSettings.Outcome.NEEDS_VARIED) {
                earlier.add(evidence);
            }
            context.update(
                    run,
                    current -> current.withComparison(decision.failures(), evidence)
                            .withComparison(further, new ReferenceEvidence.NoReference()));
            progress.accept("        " + decision.id() + ": " + evidence.describe());
        }
    }

    private OfSettings play(
            CampaignRun run, Finding decision, OfSettings before, Context context, List<Failure> further) {
        Failure symptom = SettingCauses.earliest(decision);
        // The overtime is for the first cause, and for what decides the verdict.
        boolean urgent = campaign.runs().stream()
                .flatMap(each -> each.failures().stream())
                .noneMatch(failure -> OwnCause.of(failure).isPresent());
        context.announce("        replaying it with fewer settings, to find the cause of " + decision.id());
        try {
            FailingRun subject = FailingRun.open(plugins, targets, campaign, run, decision.id());
            SettingTrials trials = new SettingTrials(
                    subject,
                    symptom,
                    clusterOf(subject.target()),
                    context.optionsFor(subject),
                    context.replaysOf(subject));
            OfSettings evidence =
                    trials.run(before.counts(), suspects(run, symptom), () -> context.allowsTrial(urgent));
            further.addAll(trials.furtherHarm());
            return evidence;
        } catch (EnvironmentException | RunStoreException | InputException e) {
            progress.accept("        it cannot be replayed: " + e.getMessage());
            return before.inconclusive();
        }
    }

    /** Returns the entry that was recognized, or else the documented settings that can cause the same anomaly. */
    private List<KnownBug> suspects(CampaignRun run, Failure symptom) {
        return catalog.find(symptom.bug())
                .map(List::of)
                .orElseGet(() -> catalog.all().stream()
                        .filter(bug -> bug.documented()
                                && bug.system().equals(run.tested().system())
                                && bug.anomalies().contains(symptom.anomaly()))
                        .toList());
    }
}
