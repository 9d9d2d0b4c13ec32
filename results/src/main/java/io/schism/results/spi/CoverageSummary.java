package io.schism.results.spi;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.nemesis.spi.Coverage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Stores the {@link Coverage} counts of a run among its results, and describes them. */
public final class CoverageSummary {
    /** The name of the result. */
    public static final String NAME = "coverage";

    /** The number of coverage conditions that a summary lists by name. */
    private static final int MAX_LISTED = 3;

    private CoverageSummary() {}

    /** Returns the result that stores the counts. It is always valid. */
    public static CheckResult result(Map<Coverage, @Nullable Long> counts) {
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        counts.forEach((item, count) -> details.put(item.id(), count));
        return CheckResult.of(NAME, Verdict.VALID, describe(counts), details);
    }

    /** Describes the coverage counts stored in a run's overall check result; empty if there are none. */
    public static Optional<String> in(@Nullable CheckResult run) {
        return counts(run).isEmpty() ? Optional.empty() : Optional.of(describe(counts(run)));
    }

    /**
     * Returns the coverage counts stored in the result of a whole run, in the order of {@link Coverage}. A condition
     * that the run could not detect maps to null. Ignores unknown keys.
     */
    public static Map<Coverage, @Nullable Long> counts(@Nullable CheckResult run) {
        Map<Coverage, @Nullable Long> counts = new EnumMap<>(Coverage.class);
        for (CheckResult part : run == null ? List.<CheckResult>of() : run.parts()) {
            if (part.checker().equals(NAME)) {
                part.details()
                        .forEach((key, count) -> Coverage.fromKey(key)
                                .ifPresent(item ->
                                        counts.put(item, count instanceof Number n ? (Long) n.longValue() : null)));
            }
        }
        return counts;
    }

    /**
     * Returns up to two phrases: one lists the conditions that did not occur, the other those that the run could not
     * detect.
     */
    private static List<String> gaps(Map<Coverage, @Nullable Long> counts) {
        List<String> missed = new ArrayList<>();
        List<String> unobservable = new ArrayList<>();
        counts.forEach((item, count) -> {
            if (count == null) {
                unobservable.add(item.label());
            } else if (count == 0) {
                missed.add(item.label());
            }
        });
        List<String> phrases = new ArrayList<>();
        if (!missed.isEmpty()) {
            phrases.add("not covered: " + abbreviate(missed));
        }
        if (!unobservable.isEmpty()) {
            phrases.add("not observable: " + abbreviate(unobservable));
        }
        return phrases;
    }

    private static String describe(Map<Coverage, @Nullable Long> counts) {
        List<String> covered = new ArrayList<>();
        counts.forEach((item, count) -> {
            if (count != null && count > 0) {
                covered.add(Formats.count(count) + " " + item.label(count));
            }
        });
        List<String> phrases = new ArrayList<>(gaps(counts));
        phrases.add(0, covered.isEmpty() ? "none" : abbreviate(covered));
        return String.join("; ", phrases);
    }

    private static String abbreviate(List<String> labels) {
        int left = labels.size() - MAX_LISTED;
        return left <= 1
                ? String.join(", ", labels)
                : String.join(", ", labels.subList(0, MAX_LISTED)) + " and " + left + " more";
    }
}
