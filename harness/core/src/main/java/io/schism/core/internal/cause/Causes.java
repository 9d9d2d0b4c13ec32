package io.schism.core.internal.cause;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.results.spi.cluster.CauseContext;
import io.schism.results.spi.cluster.ViolationCalls;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RunRecord;
import java.util.Optional;
import java.util.Set;

/** Finds the likely cause of a violation. Reporting no cause is preferable to guessing a wrong one. */
public final class Causes {
    private Causes() {}

    /** Returns the cause of the violation that reports draw. */
    public static Optional<Cause> ofFirst(RunRecord run, KnownBugs system) {
        return ViolationCalls.of(run).flatMap(violation -> of(run, violation.evidence(), system));
    }

    /**
     * Returns the cause from the first rule whose preconditions all hold. The system's own rule comes first. Takes time
     * linear in the length of the history.
     */
    public static Optional<Cause> of(RunRecord run, Evidence evidence, KnownBugs system) {
        return system.causeOf(run, evidence)
                .or(() -> CauseContext.of(run, evidence).flatMap(Causes::inAnySystem));
    }

    private static Optional<Cause> inAnySystem(CauseContext context) {
        if (context.violation().anomaly().equals(Anomaly.LEASE_EXPIRED_EARLY)) {
            return Optional.empty(); // depends on how the system implements leases
        }
        if (!Set.of("", "pinned", "idempotent").contains(context.setting("client"))) {
            return Optional.empty(); // responses cannot be attributed to nodes
        }
        PowerLossCause power = new PowerLossCause(context);
        StaleReadCause read = new StaleReadCause(context);
        return power.lostWrite()
                .or(power::reusedRevision)
                .or(read::localRead)
                .or(read::staleLeader)
                .or(() -> new LostLockCause(context).acquiredByAnother());
    }
}
