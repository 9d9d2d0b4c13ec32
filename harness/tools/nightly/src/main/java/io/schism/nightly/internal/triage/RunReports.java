package io.schism.nightly.internal.triage;

import io.schism.checkers.history.MalformedHistoryException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.StoredRun;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.RunLinks;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Keeps the reports of real-time runs in agreement with their campaign. Not thread-safe. */
public record RunReports(Plugins plugins, CampaignDirectory campaign, Consumer<String> progress) {

    /** Rewrites the verdict and the report of a run, unless it has decided its failures itself. */
    void revise(CampaignRun run, Gate gate) {
        Optional<Path> directory = run.trustedDirectory().map(campaign.path()::resolve);
        if (directory.isEmpty()
                || !RunLinks.hasAllFiles(campaign.path(), run)
                || run.failures().stream().allMatch(failure -> wasDecidedByRun(run, failure, gate))) {
            return;
        }
        try {
            RunDirectory stored = RunStore.open(directory.get());
            Optional<RunInfo> info = stored.readInfo();
            if (info.isPresent()) {
                new StoredRun(stored, info.get(), plugins.findSystem(info.get().system()))
                        .revise(run.failures(), gate.decide(run));
            }
        } catch (IOException | RunStoreException | MalformedHistoryException | OutOfMemoryError e) {
            progress.accept("        the report of " + run.directory() + " could not be updated: " + e.getMessage());
        }
    }

    /** Like {@link #revise}, if the status of a failure has changed. */
    public void reviseIfChanged(CampaignRun before, CampaignRun after, Gate gate) {
        if (!statuses(before, gate).equals(statuses(after, gate))) {
            revise(after, gate);
        }
    }

    private static List<Status> statuses(CampaignRun run, Gate gate) {
        return gate.decide(run).stream().map(Finding::status).toList();
    }

    /** A run tolerates the known bugs of the reference in any build, unless the user's entry bounds them. */
    private static boolean wasDecidedByRun(CampaignRun run, Failure failure, Gate gate) {
        if (run.explanation().build().custom() && !failure.bug().isEmpty()) {
            return false;
        }
        return failure.comparison() instanceof ReferenceEvidence.NoReference
                || (failure.comparison() instanceof ReferenceEvidence.KnownInReference
                        && gate.baseline()
                                .find(failure.bug())
                                .map(KnownBug::builtin)
                                .orElse(true));
    }
}
