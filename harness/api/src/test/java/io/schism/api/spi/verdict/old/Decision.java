package io.schism.api.spi.verdict.old;

import io.schism.base.spi.text.Formats;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.util.List;

/**
 * The status of the failures of one run that share an id. The core's {@code StatusRule} decides it. Immutable.
 *
 * @param id the name of a known bug, or a fingerprint
 * @param reason what the status rests on: the reason of a baseline entry, or the comparison with the reference
 * @param failures the failures with this id, the most harmful first, and each before those that follow from it; not
 *     empty
 * @param hasConsequences whether some of them have this id only because they are presumed to follow from the first
 */
public record Decision(String id, Status status, String reason, List<Failure> failures, boolean hasConsequences) {
    public Decision {
        failures = List.copyOf(failures);
    }

    /** Returns the first failure, with the number of violations in all of them. */
    public Failure failure() {
        return failures.stream().reduce(Failure::plus).orElseThrow();
    }

    /** Returns whether the failures are accepted or old, and so do not fail the run. */
    public boolean passes() {
        return status.passes();
    }

    /** Returns a copy with another reason. */
    public Decision withReason(String other) {
        return new Decision(id, status, other, failures, hasConsequences);
    }

    /** Returns the decision as one line of a summary. */
    public String describe() {
        return (passes() ? status.id() : status.name()) + "  " + id + "  "
                + failure().name() + ", " + Formats.count(failure().count(), "violation") + " (" + reason + ")";
    }
}
