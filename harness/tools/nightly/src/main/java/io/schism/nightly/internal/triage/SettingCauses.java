package io.schism.nightly.internal.triage;

import io.schism.checkers.Anomaly;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.nightly.internal.store.Diagnoses;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.OfSettings;
import io.schism.results.spi.verdict.ReferenceEvidence.OfSettings.Outcome;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Chooses the failure whose settings are worth trials, and applies the result to the others that it explains. Stateless. */
final class SettingCauses {
    private SettingCauses() {}

    /**
     * Returns the earliest failure of a run that still needs trials, which has the shortest replay. An accepted one
     * qualifies only if a rejected one follows from it.
     *
     * @param tried the ids that have had their trials
     */
    static Optional<Finding> next(CampaignRun run, Gate gate, Set<String> tried) {
        List<Finding> open = gate.decide(run).stream()
                .filter(decision -> decision.lead().comparison() instanceof OfSettings trials && trials.isOpen())
                .toList();
        return open.stream()
                .filter(decision -> !tried.contains(decision.id()))
                .filter(decision -> !decision.passes()
                        || (ClientHarm.isMissingSync(earliest(decision).anomaly())
                                && open.stream()
                                        .anyMatch(
                                                other -> !other.passes() && followsFromMissingSync(run, other.lead()))))
                .min(Comparator.comparingLong(
                        decision -> earliest(decision).time().orElse(Long.MAX_VALUE)));
    }

    /** Returns the symptom of a finding that showed first. */
    static Failure earliest(Finding decision) {
        return Failure.chronological(decision.failures()).getFirst();
    }

    /**
     * Returns a run with what trials have shown about its failures in any run of its target.
     *
     * @param ofTarget the runs of its target, in real time and in lock-step
     */
    static CampaignRun completed(CampaignRun run, List<CampaignRun> ofTarget) {
        CampaignRun completed = run;
        for (Failure failure : run.failures()) {
            boolean counts = failure.comparison() instanceof OfSettings own
                    ? own.counts()
                    : failure.comparison() instanceof ReferenceEvidence.NoReference;
            boolean unexplained = failure.comparison() instanceof OfSettings own
                    ? own.isOpen() || own.outcome() == Outcome.TOO_RARE
                    : counts && !failure.exceedsLimit();
            Optional<OfSettings> known = unexplained ? explaining(run, failure, ofTarget) : Optional.empty();
            if (known.isPresent()) {
                completed =
                        completed.withComparison(List.of(failure), known.get().withCounts(counts));
            }
        }
        return completed;
    }

    private static Optional<OfSettings> explaining(CampaignRun run, Failure failure, List<CampaignRun> ofTarget) {
        String id = Fingerprint.of(run.target(), failure);
        for (CampaignRun other : ofTarget) {
            for (Failure tried : other.failures()) {
                boolean same = Fingerprint.of(run.target(), tried).equals(id);
                if (tried.comparison() instanceof OfSettings trials
                        && switch (trials.outcome()) {
                            case NEEDS_OWN ->
                                same
                                        || (ClientHarm.isMissingSync(Anomaly.of(trials.symptom()))
                                                && followsFromMissingSync(run, failure));
                            case NEEDS_NONE -> same && !run.inLockStep();
                            // Only a crash at one place is surely the same bug, and only with the same settings.
                            case NEEDS_VARIED ->
                                same
                                        && ReferenceTrials.namesBug(failure)
                                        && Diagnoses.of(run, failure)
                                                .needs()
                                                .settings()
                                                .equals(Diagnoses.of(other, tried)
                                                        .needs()
                                                        .settings());
                            case UNTRIED, OUT_OF_TIME, INCONCLUSIVE, TOO_RARE -> false;
                        }) {
                    return Optional.of(trials);
                }
            }
        }
        return Optional.empty();
    }

    /** A cluster that does not sync breaks the other rules about syncs too, and anything after a power failure. */
    private static boolean followsFromMissingSync(CampaignRun run, Failure failure) {
        return ClientHarm.isMissingSync(failure.anomaly()) || Diagnoses.followsPowerFailure(run, failure);
    }
}
