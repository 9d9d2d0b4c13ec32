package io.schism.nightly.internal.store;

import io.schism.checkers.Anomaly;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.spec.Need;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Reads and revises the {@linkplain Explanation#diagnoses diagnoses} of the failures of a run. Stateless. */
public final class Diagnoses {
    private static final FaultCatalog FAULTS = Plugins.installed().faults();

    private Diagnoses() {}

    /** Returns what tells a failure from the others of its run. */
    public static String keyOf(Failure failure) {
        return (failure.name() + " " + failure.bug()).strip();
    }

    /** Returns the diagnosis of a failure. One that only a trial has shown gets all faults of the run. */
    public static Diagnosis of(CampaignRun run, Failure failure) {
        Diagnosis stored = run.explanation().diagnoses().get(keyOf(failure));
        if (stored != null) {
            return stored;
        }
        List<Need> faults = run.execution().verifiedFaults().stream()
                .map(FaultLabel::parse)
                .map(label -> Need.of(FAULTS.effects(label.fault(), label.variant())))
                .toList();
        return Diagnosis.of(failure.anomaly(), Optional.empty(), "", new Needs(faults, Map.of(), false));
    }

    /** Returns the anomaly of a failure, or what its diagnosis says that a nonlinearizable one amounts to. */
    public static Anomaly effectOf(CampaignRun run, Failure failure) {
        return failure.anomaly().equals(Anomaly.NONLINEARIZABLE)
                        && failure.bug().isEmpty()
                ? of(run, failure).leadsTo()
                : failure.anomaly();
    }

    /** Returns whether a run had a power failure that may have preceded one of its failures. */
    public static boolean followsPowerFailure(CampaignRun run, Failure failure) {
        if (failure.cause() == Cause.Rule.POWER_LOSS
                || of(run, failure).needs().faults().contains(Need.POWER_FAILURE)) {
            return true;
        }
        // What a power failure has lost may show only after later faults. These rules prove that something is lost.
        return run.failures().stream()
                .filter(other ->
                        ClientHarm.endangersData(other.anomaly()) && !ClientHarm.isMissingSync(other.anomaly()))
                .filter(other -> of(run, other).needs().faults().contains(Need.POWER_FAILURE))
                .anyMatch(other ->
                        other.time().orElse(Long.MAX_VALUE) <= failure.time().orElse(Long.MAX_VALUE));
    }

    /** Returns a copy of a run in which the failures with an id have other needs. */
    public static CampaignRun withNeeds(CampaignRun run, String id, UnaryOperator<Needs> change) {
        Map<String, Diagnosis> diagnoses = new HashMap<>(run.explanation().diagnoses());
        for (Failure failure : Fingerprint.group(run.target(), Failure.chronological(run.failures()))
                .getOrDefault(id, List.of())) {
            Diagnosis old = of(run, failure);
            diagnoses.put(keyOf(failure), old.withNeeds(change.apply(old.needs())));
        }
        return run.copy(
                run.result(),
                run.explanation().withDiagnoses(diagnoses, run.explanation().excused()));
    }
}
