package io.schism.core.internal.cause;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.results.spi.cluster.CauseContext;
import io.schism.results.spi.cluster.ViolationCalls;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.DataLoss;
import io.schism.results.spi.run.FirstLoss;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.verdict.Failure;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the likely cause of a violation. Reporting no cause is preferable to guessing a wrong one. */
public final class Causes {
    private Causes() {}

    /** Returns the cause of the violation that reports draw, or else of those that involve no calls. */
    public static Optional<Cause> ofFirst(RunRecord run, KnownBugs system) {
        return ViolationCalls.of(run)
                .map(violation -> of(run, violation.evidence(), system))
                .orElseGet(() -> lossBeforeViolation(run));
    }

    /** Returns the data directories that were lost before any violation of a checked run. */
    private static Optional<Cause> lossBeforeViolation(RunRecord run) {
        FirstLoss loss = FirstLoss.of(run);
        return Stream.ofNullable(run.result())
                .flatMap(result -> Failure.in(result).stream().flatMap(failure -> times(failure, result)))
                .filter(loss::mayPrecede)
                .findFirst()
                .flatMap(time -> DataLoss.before(run, time));
    }

    /** Returns the times of a failure's listed violations, and its own. */
    private static Stream<OptionalLong> times(Failure failure, CheckResult result) {
        return Stream.concat(failure.candidatesIn(result).map(Evidence::time), Stream.of(failure.time()));
    }

    /**
     * Returns the cause from the first rule whose preconditions all hold. A lost data directory comes first, and then
     * the system's own rule. Takes time linear in the length of the history.
     */
    public static Optional<Cause> of(RunRecord run, Evidence evidence, KnownBugs system) {
        return DataLoss.before(run, evidence.time())
                .or(() -> system.causeOf(run, evidence))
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
