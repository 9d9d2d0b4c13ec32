package io.schism.nightly.internal.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    /** Returns a line for each reason why faults are unavailable, however many targets it applies to. */
    public List<String> describeUnavailable() {
        Map<String, List<String>> targets = new LinkedHashMap<>();
        for (LeftOut row : unavailable) {
            targets.computeIfAbsent(row.names() + ": " + row.reason(), first -> new ArrayList<>())
                    .add(row.target());
        }
        return targets.entrySet().stream()
                .map(reason -> "not available on " + String.join("; ", reason.getValue()) + ": " + reason.getKey())
                .toList();
    }

    /** Returns a line for each target with the faults that it lacks. */
    List<String> summarizeUnavailable() {
        Map<String, List<String>> faults = new LinkedHashMap<>();
        for (LeftOut row : unavailable) {
            faults.computeIfAbsent(row.target(), first -> new ArrayList<>()).addAll(row.faults());
        }
        return faults.entrySet().stream()
                .map(target -> "Not available on " + target.getKey() + ": " + String.join(", ", target.getValue())
                        + (target.getValue().contains("power") ? "; a missing fsync can go unnoticed" : ""))
                .toList();
    }

    /** Faults that were left out on a target for the same reason. */
    public record LeftOut(String target, List<String> faults, String reason) {
        public LeftOut {
            faults = List.copyOf(faults);
        }

        String names() {
            return String.join(", ", faults);
        }
    }
}
