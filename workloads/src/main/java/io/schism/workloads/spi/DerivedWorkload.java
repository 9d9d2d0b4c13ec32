package io.schism.workloads.spi;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.generate.Generator;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** A workload that reuses the generators and checkers of another workload with its own client. */
public interface DerivedWorkload extends SessionWorkload {
    /** Returns the workload to delegate to. */
    SessionWorkload original();

    @Override
    default Description description() {
        return original().description();
    }

    @Override
    default Generator generator(WorkloadOptions options) {
        return original().generator(options);
    }

    @Override
    default FinalPhase finalPhase(WorkloadOptions options) {
        return original().finalPhase(options);
    }

    @Override
    default Duration settleTime(CheckerOptions options) {
        return original().settleTime(options);
    }

    @Override
    default Set<CheckerOptions.Name> checkerOptions() {
        return original().checkerOptions();
    }

    @Override
    default List<Checker> checkers(CheckerOptions options) {
        return original().checkers(options);
    }
}
