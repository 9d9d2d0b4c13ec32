package io.schism.core.internal.event;

import io.schism.checkers.CheckResult;
import java.util.List;

/** Contributes results to the verdict of a run, beside the checkers of its workload. */
@FunctionalInterface
public interface ResultSource {
    /** Returns the results. Called once, after the nodes have stopped and all events have been delivered. */
    List<CheckResult> results();

    /** Returns the violations (invalid) and failed checks (unknown) so far. Thread-safe; none by default. */
    default List<CheckResult> alarms() {
        return List.of();
    }
}
