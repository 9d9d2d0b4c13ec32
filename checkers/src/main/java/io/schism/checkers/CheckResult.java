package io.schism.checkers;

import io.schism.checkers.spi.DetailMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a check. To change a result, use the {@code with} methods, which keep everything else. Immutable.
 *
 * @param checker the checker's {@link Checker#name()}
 * @param reason a one-sentence summary: the violation, what was verified, or why the verdict is unknown
 * @param details checker-specific metrics in a stable order, as JSON values (null, Boolean, Number, String, List, Map)
 * @param evidence one entry per reported violation; empty unless the verdict is {@link Verdict#INVALID}
 * @param parts the results that {@link #compose} combined into this one; empty for a single check
 * @param guarantees how many cases of each guarantee were checked and excused, excluding those of the parts
 * @param unchecked what the checker should have checked but could not, one sentence each, excluding that of the parts.
 *     It shows that an invalid result may hide further violations. A result that has any is never valid: it becomes
 *     unknown, with the first entry as its reason.
 */
public record CheckResult(
        String checker,
        Verdict verdict,
        String reason,
        Map<String, @Nullable Object> details,
        List<Evidence> evidence,
        List<CheckResult> parts,
        List<Guarantee> guarantees,
        List<String> unchecked) {

    /** The details of a checker that counts its violations, including those without evidence, by anomaly. */
    public record Counts(Map<String, Long> anomalies) {
        public Counts {
            anomalies = Collections.unmodifiableMap(new LinkedHashMap<>(anomalies));
        }

        /** Returns these counts by the ids of their anomalies, in the same order. */
        public static Counts of(Map<Anomaly, Long> counts) {
            Map<String, Long> byId = new LinkedHashMap<>();
            counts.forEach((anomaly, count) -> byId.put(anomaly.id(), count));
            return new Counts(byId);
        }

        /** Returns the number of violations. */
        public long total() {
            return anomalies.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    /** The details of a checker that knows the time of the history's first violation. */
    public record FirstViolation(long firstViolationNanos) {}

    /** The details of a checker that has a sentence for the summary of a run. */
    public record Summary(String summary) {}

    public CheckResult {
        Objects.requireNonNull(checker, "checker");
        Objects.requireNonNull(verdict, "verdict");
        Objects.requireNonNull(reason, "reason");
        details = DetailMap.from(details);
        evidence = List.copyOf(evidence);
        parts = List.copyOf(parts);
        guarantees = List.copyOf(guarantees);
        unchecked = List.copyOf(unchecked);
        if (verdict == Verdict.VALID && !unchecked.isEmpty()) {
            verdict = Verdict.UNKNOWN;
            reason = unchecked.get(0);
        }
    }

    /** Creates a result without evidence or parts. */
    public static CheckResult of(
            String checker, Verdict verdict, String reason, Map<String, @Nullable Object> details) {
        return new CheckResult(checker, verdict, reason, details, List.of(), List.of(), List.of(), List.of());
    }

    /** Creates a result without evidence or parts, whose details are {@linkplain #withDetails(Record) a record}. */
    public static CheckResult of(String checker, Verdict verdict, String reason, Record details) {
        return of(checker, verdict, reason, DetailMap.of(details));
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
        return of(checker, Verdict.INVALID, reason, details).withEvidence(evidence);
    }

    /** Returns a copy under the name of another checker. */
    public CheckResult withChecker(String name) {
        return new CheckResult(name, verdict, reason, details, evidence, parts, guarantees, unchecked);
    }

    /** Returns a copy with another verdict. It keeps the evidence only if it is invalid. */
    public CheckResult withVerdict(Verdict newVerdict, String newReason) {
        return new CheckResult(
                checker,
                newVerdict,
                newReason,
                details,
                newVerdict == Verdict.INVALID ? evidence : List.of(),
                parts,
                guarantees,
                unchecked);
    }

    /** Returns a copy with another reason. */
    public CheckResult withReason(String newReason) {
        return new CheckResult(checker, verdict, newReason, details, evidence, parts, guarantees, unchecked);
    }

    /** Returns a copy with other details. */
    public CheckResult withDetails(Map<String, @Nullable Object> newDetails) {
        return new CheckResult(checker, verdict, reason, newDetails, evidence, parts, guarantees, unchecked);
    }

    /**
     * Returns a copy that also has the components of a record as details, replacing those of the same name. Components
     * are JSON values, records, or collections and maps of these. An empty {@link Optional} is left out.
     */
    public CheckResult withDetails(Record more) {
        return withDetails(DetailMap.from(details).with(more));
    }

    /**
     * Returns the record of this type that the checker gave as details. Without one, as in a stored result, it reads
     * the details as such a record. That is empty if a component that is not {@link Optional} is missing or has another
     * type. Numbers are read as {@code long} or {@code double}.
     */
    public <R extends Record> Optional<R> details(Class<R> type) {
        return DetailMap.from(details).as(type);
    }

    /** Returns a copy with other evidence. */
    public CheckResult withEvidence(List<Evidence> newEvidence) {
        return new CheckResult(checker, verdict, reason, details, newEvidence, parts, guarantees, unchecked);
    }

    /** Returns a copy with other parts, and the same verdict. */
    public CheckResult withParts(List<CheckResult> newParts) {
        return new CheckResult(checker, verdict, reason, details, evidence, newParts, guarantees, unchecked);
    }

    /** Returns a copy with the given counts added to its {@link #guarantees}. */
    public CheckResult withGuarantees(List<Guarantee> more) {
        List<Guarantee> all = Guarantee.merge(
                Stream.concat(guarantees.stream(), more.stream()).toList());
        return new CheckResult(checker, verdict, reason, details, evidence, parts, all, unchecked);
    }

    /** Returns a copy with the checked cases of one guarantee added to its {@link #guarantees}. */
    public CheckResult withGuarantee(String id, long checked) {
        return withGuarantees(List.of(Guarantee.of(id, checked)));
    }

    /** Returns a copy with the given entries added to {@link #unchecked}, which turns valid into unknown. */
    public CheckResult withUnchecked(List<String> more) {
        List<String> all =
                Stream.concat(unchecked.stream(), more.stream()).distinct().toList();
        return new CheckResult(checker, verdict, reason, details, evidence, parts, guarantees, all);
    }

    /** Returns the result of the named checker: this one, or the first among its parts at any depth. */
    public Optional<CheckResult> find(String name) {
        return checker.equals(name)
                ? Optional.of(this)
                : parts.stream().flatMap(part -> part.find(name).stream()).findFirst();
    }

    /** Returns the evidence of this result and of all its parts. */
    public Stream<Evidence> allEvidence() {
        return Stream.concat(evidence.stream(), parts.stream().flatMap(CheckResult::allEvidence));
    }

    /** Returns the guarantees of this result and of all its parts, added up by id. */
    public List<Guarantee> allGuarantees() {
        return Guarantee.merge(
                Stream.concat(guarantees.stream(), parts.stream().flatMap(part -> part.allGuarantees().stream()))
                        .toList());
    }

    /** Returns the ids of those of {@link #allGuarantees} that have no checked case. */
    public List<String> notTested() {
        return allGuarantees().stream()
                .filter(guarantee -> !guarantee.tested())
                .map(Guarantee::id)
                .toList();
    }

    /**
     * Returns the time at which the first violation completed, in nanoseconds on the history's clock. Uses
     * {@link FirstViolation} if the checker reports it, and otherwise the earliest evidence. Empty if there is
     * no violation or the operations have no timestamps.
     */
    public OptionalLong firstViolationTime() {
        LongStream own = details(FirstViolation.class)
                .map(first -> LongStream.of(first.firstViolationNanos()))
                .orElseGet(() -> evidence.stream().flatMapToLong(violation -> violation.completedAt().stream()));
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
        return of(checker, worst, reason, Map.of()).withParts(parts);
    }
}
