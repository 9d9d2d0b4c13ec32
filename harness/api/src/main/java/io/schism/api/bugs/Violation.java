package io.schism.api.bugs;

import io.schism.checkers.Evidence;
import io.schism.results.Cause;
import io.schism.results.RunRecord;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One violation that a checker found in a run.
 *
 * @param causes finds its cause on demand
 */
public record Violation(RunRecord run, Evidence evidence, Supplier<Optional<Cause>> causes) {
    /** Returns the violation's cause if the given rule explains it. Takes time linear in the history's length. */
    public Optional<Cause> cause(Cause.Rule rule) {
        return cause().filter(cause -> cause.rule() == rule);
    }

    /** Returns the violation's cause if any rule explains it. Takes time linear in the history's length. */
    public Optional<Cause> cause() {
        return causes.get();
    }

    /** Returns when the offending response arrived, in nanoseconds since the start of the run. */
    public long time() {
        return evidence.completedAt().orElse(0);
    }
}
