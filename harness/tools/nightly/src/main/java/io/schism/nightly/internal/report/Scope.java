package io.schism.nightly.internal.report;

import java.util.List;
import java.util.Optional;

/**
 * What a campaign tested and what it left out. Immutable.
 *
 * @param missing a description of the requested work that was not done, which prevents a valid verdict
 * @param omitted what a long campaign would have exercised, but this short one has not
 * @param leftOut the faults that no run could use
 * @param unavailable those of them that the environment or the system lacks
 * @param references a line per target that says what it is compared with
 */
public record Scope(
        Optional<String> missing,
        List<String> omitted,
        List<LeftOut> leftOut,
        List<LeftOut> unavailable,
        List<String> references) {
    public Scope {
        omitted = List.copyOf(omitted);
        leftOut = List.copyOf(leftOut);
        unavailable = List.copyOf(unavailable);
        references = List.copyOf(references);
    }

    /** Faults that were left out on a target for the same reason. */
    public record LeftOut(String target, List<String> faults, String reason) {
        public LeftOut {
            faults = List.copyOf(faults);
        }

        /** Returns the faults, separated by commas. */
        public String names() {
            return String.join(", ", faults);
        }
    }
}
