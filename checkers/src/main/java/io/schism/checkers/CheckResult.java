package io.schism.checkers;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a check. Immutable.
 *
 * @param checker the checker's {@link Checker#name()}
 * @param reason a one-sentence summary: the violation, what was verified, or why the verdict is unknown
 * @param details checker-specific metrics in a stable order, as JSON values (null, Boolean, Number, String, List, Map)
 * @param evidence one entry per reported violation; empty unless the verdict is {@link Verdict#INVALID}
 * @param parts the results that {@link #compose} combined into this one; empty for a single check
 */
public record CheckResult(
        String checker,
        Verdict verdict,
        String reason,
        Map<String, @Nullable Object> details,
        List<Evidence> evidence,
        List<CheckResult> parts) {
    /** The key in {@link #details} whose value is the time of the history's first violation, in nanoseconds. */
    public static final String FIRST_VIOLATION_NANOS = "firstViolationNanos";

    public CheckResult {
        Objects.requireNonNull(checker, "checker");
        Objects.requireNonNull(verdict, "verdict");
        Objects.requireNonNull(reason, "reason");
        details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
        evidence = List.copyOf(evidence);
        parts = List.copyOf(parts);
    }

    /** Creates a result without evidence or parts. */
    public static CheckResult of(
            String checker, Verdict verdict, String reason, Map<String, @Nullable Object> details) {
        return new CheckResult(checker, verdict, reason, details, List.of(), List.of());
    }

    /** Creates a valid result. */
    public static CheckResult valid(String checker, String reason) {
        return of(checker, Verdict.VALID, reason, Map.of());
    }

    /** Creates an unknown result, for a check that could not reach a verdict. */
    public static CheckResult unknown(String checker, String reason) {
        return of(checker, Verdict.UNKNOWN, reason, Map.of());
    }

    /** Creates an invalid result with evidence of the violations. */
    public static CheckResult invalid(
            String checker, String reason, Map<String, @Nullable Object> details, List<Evidence> evidence) {
        return new CheckResult(checker, Verdict.INVALID, reason, details, evidence, List.of());
    }

    /**
     * Returns the time at which the first violation completed, in nanoseconds on the history's clock. Uses
     * {@link #FIRST_VIOLATION_NANOS} if the checker reports it, and otherwise the earliest evidence. Empty if there is
     * no violation or the operations have no timestamps.
     */
    public OptionalLong firstViolationTime() {
        LongStream own = details.get(FIRST_VIOLATION_NANOS) instanceof Long first
                ? LongStream.of(first)
                : evidence.stream().flatMapToLong(each -> each.completedAt().stream());
        LongStream others = parts.stream().flatMapToLong(part -> part.firstViolationTime().stream());
        return LongStream.concat(own, others).min();
    }

    /**
     * Combines several results into one with the worst verdict and the reason of the first part that has that verdict.
     * The reason of an invalid part already names the anomaly and is used unchanged; any other reason is prefixed with
     * the name of its checker.
     *
     * @throws IllegalArgumentException if {@code parts} is empty, because an empty check must not be valid
     */
    public static CheckResult compose(String checker, List<CheckResult> parts) {
        if (parts.isEmpty()) {
            throw new IllegalArgumentException("parts must not be empty");
        }
        Verdict worst = parts.stream().map(CheckResult::verdict).reduce(Verdict.VALID, Verdict::and);
        CheckResult decisive = parts.stream()
                .filter(part -> part.verdict() == worst)
                .findFirst()
                .orElseThrow();
        String reason = worst == Verdict.INVALID ? decisive.reason() : decisive.checker() + ": " + decisive.reason();
        return new CheckResult(checker, worst, reason, Map.of(), List.of(), parts);
    }
}
