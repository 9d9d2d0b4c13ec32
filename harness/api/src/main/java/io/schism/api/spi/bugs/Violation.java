package io.schism.api.spi.bugs;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunRecord;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * One violation that a checker found in a run: its anomaly, cause, nodes, time and evidence.
 *
 * @param causes finds its cause on demand
 */
public record Violation(RunRecord run, Evidence evidence, Supplier<Optional<Cause>> causes) {
    /** Returns the kind of violation, which also names the violated guarantee. */
    public Anomaly anomaly() {
        return evidence.anomaly();
    }

    /** Returns the nodes involved, as in {@link Evidence#nodes}. */
    public List<String> nodes() {
        return evidence.nodes();
    }

    /** Returns the violation's cause if any rule explains it. Takes time linear in the history's length. */
    public Optional<Cause> cause() {
        return causes.get();
    }

    /** Returns when the violation happened, in nanoseconds since the start of the run; empty if that is unknown. */
    public OptionalLong time() {
        return evidence.time();
    }

    /** Returns whether the violation is known to have happened within a distance of a time, both in nanoseconds. */
    public boolean isNear(long time, long distance) {
        return time().stream().anyMatch(own -> Math.abs(own - time) <= distance);
    }

    /** Returns the call whose response showed the violation; empty if no call did. */
    public Optional<RecordedCall> call() {
        Optional<Long> failing = evidence.subject().failing();
        return RecordedCall.of(evidence.operations(), run.history()).stream()
                .filter(call -> call.completion() != null
                        && (failing.isEmpty()
                                ? time().equals(OptionalLong.of(call.end()))
                                : call.completion().index() == failing.get()))
                .findFirst();
    }
}
