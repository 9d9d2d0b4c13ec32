package io.schism.core.internal.coverage;

import io.schism.checkers.Budget;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.RoleChange;
import io.schism.results.spi.CoverageSummary;
import io.schism.results.spi.run.RunInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports the {@link Coverage} of a run. Its own verdict is always valid. The details map each {@link Coverage#id()}
 * to a count, or to null if the run lacks the data to detect that condition.
 *
 * @param info the run's parameters
 * @param faults the faults of the run
 * @param roles the role changes; empty if unknown
 * @param snapshots the number of snapshots that nodes installed, or null if unknown
 */
public record CoverageChecker(
        RunInfo info,
        List<FaultPeriod> faults,
        List<RoleChange> roles,
        @Nullable Long snapshots) implements IncrementalChecker {

    @Override
    public String name() {
        return CoverageSummary.NAME;
    }

    @Override
    public CoverageCheck start(Budget budget, HistoryArchive archive) {
        ClusterEvents events = new ClusterEvents(faults, roles, snapshots);
        return new CoverageCheck(info, () -> events);
    }
}
