package io.schism.api.spi.verdict.old;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import java.util.ArrayList;
import java.util.List;

/** Records in a run's result that one of its files could not be written, as on a full disk. Stateless. */
public final class StorageFailure {
    private static final String NAME = "storage";

    private StorageFailure() {}

    /**
     * Returns a result that is incomplete: a violation stands, and a valid result becomes unknown. Only the first
     * problem is kept, because the others follow from it.
     *
     * @param problem names the file and the cause
     */
    public static CheckResult addTo(CheckResult run, String problem) {
        if (isIn(run)) {
            return run;
        }
        List<CheckResult> parts = new ArrayList<>(Assessment.parts(run));
        parts.add(CheckResult.unknown(NAME, problem));
        CheckResult whole = run.parts().isEmpty() ? CheckResult.compose("run", parts) : run.withParts(parts);
        return run.verdict() == Verdict.VALID ? whole.withVerdict(Verdict.UNKNOWN, NAME + ": " + problem) : whole;
    }

    /** Returns whether a file of the run could not be written. */
    public static boolean isIn(CheckResult run) {
        return run.parts().stream().anyMatch(part -> part.checker().equals(NAME));
    }
}
