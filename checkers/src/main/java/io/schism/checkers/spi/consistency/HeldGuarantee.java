package io.schism.checkers.spi.consistency;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The details that {@link StrongestGuarantee} adds to a result.
 *
 * @param required the guarantee that decided the verdict
 * @param strongestHeld the strongest guarantee that was checked and held; empty if there is none
 * @param toleratedCounts how often each anomaly occurred that the required guarantee allows
 */
public record HeldGuarantee(String required, Optional<String> strongestHeld, Map<String, Long> toleratedCounts) {
    /** Returns these details of a result or of one of its parts. */
    public static Optional<HeldGuarantee> in(CheckResult result) {
        return result.details(HeldGuarantee.class)
                .or(() -> result.parts().stream()
                        .flatMap(part -> in(part).stream())
                        .findFirst());
    }

    /** Returns a sentence for the summary and the report. */
    public String describe() {
        String tolerated = toleratedCounts.entrySet().stream()
                .map(anomaly -> anomaly.getKey() + " × " + Formats.count(anomaly.getValue()))
                .collect(Collectors.joining(", "));
        String held = "Strongest guarantee that held: " + strongestHeld.orElse("none verified");
        if (tolerated.isEmpty()) {
            return held + (strongestHeld.equals(Optional.of(required)) ? "." : " (required: " + required + ").");
        }
        return held + " (required: " + required + "; tolerated: " + tolerated + ").";
    }
}
