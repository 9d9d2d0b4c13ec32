package io.schism.core.spi.recording;

import io.schism.api.spi.event.RunEvent;
import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Verdict;
import java.util.List;

/**
 * What the checkers have found so far in a run that is still going. Each list holds checker names. Immutable.
 *
 * @param violated the checkers that have found a violation
 * @param failed the checkers that will never check some operations, for example after a crash or an exhausted budget
 * @param deferred the checkers that check all or some operations only at the end, and may then still find them valid
 */
public record InterimVerdict(List<String> violated, List<String> failed, List<String> deferred) {
    public InterimVerdict {
        violated = List.copyOf(violated);
        failed = List.copyOf(failed);
        deferred = List.copyOf(deferred);
    }

    /** Published when checking starts, and whenever the verdict so far changes. */
    public record Changed(long time, InterimVerdict verdict) implements RunEvent {}

    /** Returns the verdict so far. It is unknown while any checker has failed or has yet to run. */
    public Verdict verdict() {
        return Judge.verdict(!violated.isEmpty(), !failed.isEmpty() || !deferred.isEmpty());
    }

    /** Returns a short phrase for a progress line, such as {@code valid so far}. */
    public String describe() {
        return switch (verdict()) {
            case INVALID -> "INVALID";
            case VALID -> "valid so far";
            case UNKNOWN -> failed.isEmpty() ? "checked at the end" : "unknown";
        };
    }
}
