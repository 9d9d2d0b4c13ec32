package io.schism.results.spi.result;

import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.run.RunInfo;
import java.util.List;
import java.util.Optional;

/** Advises how another run can close the gaps of a scope. Stateless. */
public final class ScopeHint {
    private static final int MAX_FAULTS = 2;

    private ScopeHint() {}

    /**
     * Returns one sentence, or empty if neither time nor a fault would close a gap. It names no fault that
     * the run had or cannot have, and no option to a test in code.
     */
    public static Optional<String> of(Scope scope, RunInfo run, List<FaultPeriod> faults) {
        List<ScopeItem> reachable = scope.gaps().stream()
                .filter(gap -> gap.kind() != Kind.CHECK && gap.cause() == Omission.Cause.NOT_REACHED)
                .toList();
        if (reachable.isEmpty() || run.workload().equals(RunInfo.NO_WORKLOAD)) {
            return Optional.empty();
        }
        List<String> missing = reachable.stream()
                .filter(gap -> gap.kind() == Kind.CONDITION && !run.inLockStep())
                .flatMap(gap -> Coverage.fromKey(gap.id()).flatMap(Coverage::provokedBy).stream())
                .distinct()
                .filter(fault -> faults.stream().noneMatch(had -> had.begun() != null && isOf(fault, had)))
                .limit(MAX_FAULTS)
                .toList();
        String option = run.commandLine().isEmpty() ? " or with the faults " : " or with --faults ";
        return Optional.of(
                "To test more, run for longer" + (missing.isEmpty() ? "." : option + String.join(",", missing)));
    }

    private static boolean isOf(String fault, FaultPeriod had) {
        FaultLabel label = FaultLabel.parse(fault);
        return label.fault().equals(had.family())
                && (label.variant().isEmpty() || label.variant().equals(had.variant()));
    }
}
