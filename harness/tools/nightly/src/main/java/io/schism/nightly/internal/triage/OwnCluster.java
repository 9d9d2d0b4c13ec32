package io.schism.nightly.internal.triage;

import io.schism.checkers.history.MalformedHistoryException;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.core.spi.options.OwnSettings;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.nightly.internal.store.Diagnoses;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.run.DataLoss;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.OfSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Says which failures count on a target that is {@linkplain CampaignTarget#comparesBuilds compared with no other
 * build}, before any trial. Harm to a client counts. So do an acknowledgment before its sync, and what a setting of the
 * user is documented to cause. Immutable.
 */
final class OwnCluster {
    private final CampaignTarget target;
    private final BugCatalog catalog;
    private final OwnSettings settings;

    OwnCluster(CampaignTarget target, BugCatalog catalog, OwnSettings settings) {
        this.target = target;
        this.catalog = catalog;
        this.settings = settings;
    }

    OwnSettings settings() {
        return settings;
    }

    /** Returns the evidence on a real-time failure that no known bug of a release explains. */
    ReferenceEvidence presume(CampaignRun run, Finding decision) {
        // A release has had its known bugs excused, within their bounds. Any other build is its own reference by
        // request.
        boolean recognitionExcuses = run.explanation().build().custom();
        boolean counts = !isUnchanged(run)
                || decision.failures().stream()
                        .anyMatch(failure ->
                                counts(failure, Diagnoses.of(run, failure).needs(), recognitionExcuses)
                                        || acknowledgesUnsynced(failure));
        if (!counts && decision.explained()) {
            return new ReferenceEvidence.SameBuild();
        }
        if (run.plannedTest()
                && !run.rehearsal()
                && (!settings.all().isEmpty()
                        || (counts && !varied(run, decision.lead()).isEmpty()))) {
            return OfSettings.untried(counts);
        }
        return counts ? new ReferenceEvidence.NoReference() : new ReferenceEvidence.SameBuild();
    }

    /** Returns a search in which those failures count that it has only listed, because it had no other build. */
    CampaignRun presumeSearch(CampaignRun search) {
        ReferenceComparison comparison = search.explanation().search();
        if (comparison == null || !(target.unchanged() || comparison.reference().unchanged())) {
            return search;
        }
        return search.counting(listed -> {
            Needs needs = listed.diagnosis().needs();
            return counts(listed.lead(), needs, true) && (needs.ownSettings() || !needs.shrunk());
        });
    }

    /** Returns the settings that only Schism has given to a run, and that may excuse its failure. */
    Map<String, String> varied(CampaignRun run, Failure failure) {
        return isUnchanged(run) ? Diagnoses.of(run, failure).needs().settings() : Map.of();
    }

    /** Without a reference, only an image of a release is unchanged. Every failure of any other build counts. */
    private boolean isUnchanged(CampaignRun run) {
        return target.unchanged()
                || (target.versionOfKnownBugs().isPresent()
                        && !run.explanation().build().custom());
    }

    /** A defect is a known bug, whichever setting exposes it. Documented behavior is what the user has asked for. */
    private boolean counts(Failure failure, Needs needs, boolean recognitionExcuses) {
        Optional<KnownBug> entry = catalog.find(failure.bug());
        if (entry.filter(KnownBug::documented).isPresent()) {
            return !entry.get().replacesRule() && needs.ownSettings();
        }
        return !(recognitionExcuses && entry.isPresent()) && ClientHarm.of(failure.anomaly()) != ClientHarm.NONE;
    }

    /** Trials cannot remove what only one member has, so they must not be needed to tell that it skips its syncs. */
    private static boolean acknowledgesUnsynced(Failure failure) {
        return failure.bug().isEmpty() && failure.anomaly().id().equals(RaftRule.ACK_SYNCED.id());
    }

    /** Returns what the deployment declares for the first data directory that a run has lost. */
    ReferenceEvidence.NotKept notKept(Optional<RunDirectory> run) {
        List<DataLoss> losses = new ArrayList<>();
        try {
            run.ifPresent(stored -> stored.history()
                    .read(0, Long.MAX_VALUE, operation -> DataLoss.of(operation).ifPresent(losses::add)));
        } catch (RunStoreException | MalformedHistoryException e) {
            // The failure counts without these details.
        }
        String file = target.deploymentFile();
        return losses.stream()
                .findFirst()
                .map(loss -> new ReferenceEvidence.NotKept(loss.directory(), loss.reason(), loss.hint(), file))
                .orElse(new ReferenceEvidence.NotKept("", "", "", file));
    }
}
