package io.schism.explore.internal.run;

import io.schism.core.spi.verdict.RunOutcome;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.ReferenceComparison;
import java.util.Optional;

/**
 * The run of a search, which has its result, and what else it has stored.
 *
 * @param reproducer the schedule of the failure, or of the difference in behavior, that ended it
 * @param investigation empty unless a failure ended it
 * @param comparison the old and the undecided failures; empty without a reference
 * @param change empty unless there is a reference that differs from the tested build
 */
public record SearchOutcome(
        RunOutcome run,
        SearchStatistics statistics,
        Optional<SavedSchedule> reproducer,
        Optional<Investigation> investigation,
        Optional<ReferenceComparison> comparison,
        Optional<ChangeReport> change) {

    /** Returns the {@link #reproducer} of a failure. A difference in behavior is shown side by side instead. */
    public Optional<SavedSchedule> failingSchedule() {
        return reproducer.filter(_ -> investigation.isPresent());
    }
}
