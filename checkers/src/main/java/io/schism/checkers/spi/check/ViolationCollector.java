package io.schism.checkers.spi.check;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.DetailMap;
import io.schism.checkers.spi.history.OperationPair;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the violations of one check and builds its result. Counts every violation by anomaly, and keeps the first
 * few of each anomaly as evidence. Not thread-safe.
 */
public final class ViolationCollector {
    private static final int MAX_UNCHECKED = 10;

    private final String checker;
    private final int evidencePerAnomaly;
    private final List<Evidence> evidence = new ArrayList<>();
    private final Map<Anomaly, Long> counts = new LinkedHashMap<>();
    private final Map<Anomaly, Long> doubtful = new HashMap<>();
    private final Map<String, GuaranteeTally> guarantees = new LinkedHashMap<>();
    private final Set<String> unchecked = new LinkedHashSet<>();
    private OptionalLong first = OptionalLong.empty();
    private boolean malformed;

    /** The first operation that put later violations in doubt, in words. */
    private @Nullable String doubt;

    /** Tests whether a new violation holds despite the {@link #doubt}. */
    private Predicate<Evidence> certain = violation -> true;

    private boolean undecidable;
    private @Nullable Object key;
    private boolean marked;

    /**
     * Creates an empty collector that keeps the default amount of evidence.
     *
     * @param checker the name of the checker
     */
    public ViolationCollector(String checker) {
        this.checker = checker;
        this.evidencePerAnomaly = Budget.ofDefaults().evidence();
    }

    /** Creates an empty collector that keeps as much evidence as the budget allows. */
    public ViolationCollector(String checker, Budget budget) {
        this.checker = checker;
        this.evidencePerAnomaly = budget.evidence();
    }

    /**
     * Records a violation.
     *
     * @param anomaly the kind of violation
     * @param message a one-sentence description that starts with the name of the anomaly
     * @param operations a minimal sub-history that shows the violation, in any order
     * @param details additional facts, in a stable order
     */
    public void add(
            Anomaly anomaly, String message, List<Operation> operations, Map<String, @Nullable Object> details) {
        List<Operation> recorded = operations.stream()
                .distinct()
                .sorted(Comparator.comparingLong(Operation::index))
                .toList();
        collect(new Evidence(anomaly, message, message, recorded, details, null));
    }

    /** Records a violation whose details are {@linkplain CheckResult#withDetails(Record) a record}. */
    public void add(Anomaly anomaly, String message, List<Operation> operations, Record details) {
        add(anomaly, message, operations, DetailMap.of(details));
    }

    /**
     * Records a violation that shows in the state of some nodes rather than in operations. See also
     * {@link #observedAt}.
     */
    public void addOnNodes(Anomaly anomaly, String message, List<String> nodes, Record details) {
        collect(new Evidence(anomaly, message, message, List.of(), details, null).withNodes(nodes));
    }

    /** Records a violation in the state of some nodes, which was observed at a time in nanoseconds. */
    public void addOnNodes(Anomaly anomaly, String message, List<String> nodes, Record details, long time) {
        collect(new Evidence(anomaly, message, message, List.of(), details, null)
                .withNodes(nodes)
                .withTime(time));
        observedAt(time);
    }

    private void collect(Evidence violation) {
        Anomaly anomaly = violation.anomaly();
        if (!certain.test(violation)) {
            doubtful.merge(anomaly, 1L, Long::sum);
            return;
        }
        violation.completedAt().ifPresent(this::observedAt);
        if (counts.merge(anomaly, 1L, Long::sum) <= evidencePerAnomaly) {
            evidence.add(violation);
        }
    }

    /** Dates a violation whose evidence has no operations, in nanoseconds on the history's clock. */
    public void observedAt(long time) {
        first = OptionalLong.of(Math.min(time, first.orElse(Long.MAX_VALUE)));
    }

    /**
     * Returns the tally of a guarantee, which becomes part of the result. The first call declares the guarantee, so
     * call this up front: a guarantee that never gets a checked case is then reported as not tested.
     */
    public GuaranteeTally guarantee(String id) {
        return guarantees.computeIfAbsent(id, GuaranteeTally::new);
    }

    /**
     * Records work that the checker had to skip, as in {@link CheckResult#unchecked}. The verdict can no longer be
     * valid, but violations still make it invalid. Only the first few reasons are kept.
     */
    public void unchecked(String reason) {
        if (unchecked.size() < MAX_UNCHECKED) {
            unchecked.add(reason);
        }
    }

    /** Counts another occurrence of an anomaly without keeping evidence for it. */
    public void increment(Anomaly anomaly) {
        (doubt == null ? counts : doubtful).merge(anomaly, 1L, Long::sum);
    }

    /** Returns the number of violations recorded for an anomaly, including those that are in doubt. */
    public long count(Anomaly anomaly) {
        return counts.getOrDefault(anomaly, 0L) + doubtful.getOrDefault(anomaly, 0L);
    }

    /**
     * Records a malformed operation that the checker skips. The verdict can no longer be valid, but violations among
     * the other operations still make it invalid. Only the first such operation is reported.
     */
    public void malformed(Operation operation, String problem) {
        if (!malformed) {
            malformed = true;
            unchecked(prefix(operation) + problem);
        }
    }

    /**
     * Records an operation that breaks an assumption of the checker, such as unique values. The verdict can no longer
     * be valid. Earlier violations stand, but later ones are not reported, because they may be false. Only the first
     * such operation is reported.
     */
    public void undecidable(Operation operation, String problem) {
        if (!undecidable) {
            undecidable = true;
            unchecked(prefix(operation) + problem);
        }
        doubtFrom(operation, problem);
    }

    private void doubtFrom(Operation cause, String problem) {
        if (doubt == null) {
            doubt = prefix(cause) + problem;
            // A violation that was marked is established, although its evidence is still to come.
            certain = violation ->
                    marked && violation.operations().stream().allMatch(operation -> operation.index() < cause.index());
        }
    }

    /** Returns whether an undecidable or unsupported operation has put all later violations in doubt. */
    public boolean inDoubt() {
        return doubt != null;
    }

    /**
     * Records an operation as {@linkplain #undecidable undecidable} if it has a different key than earlier ones.
     * Checkers that model a single object call this for every operation.
     */
    public void requireSingleKey(Operation operation) {
        if (!operation.ofClient() || operation.key() == null || operation.key().equals(key)) {
            return;
        }
        if (key == null) {
            key = operation.key();
        } else {
            undecidable(
                    operation,
                    "the history has more than one key (" + key + " and " + operation.key()
                            + "), but this checker supports only one; check each key in its own file");
        }
    }

    /**
     * Records a call to a function that the checker does not support, unless the call failed. Such a call may have had
     * any effect, so a later violation makes the verdict unknown instead of invalid. Earlier violations stand.
     *
     * @param supportedFunctions the functions ({@code f}) that the checker supports
     */
    public void unsupported(OperationPair call, Set<String> supportedFunctions) {
        if (doubt == null
                && call.outcome() != Operation.Type.FAIL
                && !supportedFunctions.contains(call.invocation().f())) {
            doubtFrom(
                    call.invocation(),
                    "its effect is unknown, because this checker supports only "
                            + supportedFunctions.stream().sorted().collect(Collectors.joining(", ")));
        }
    }

    /** Records that a violation is certain, and will be {@linkplain #add added} before the result is built. */
    public void markViolated() {
        marked |= doubt == null;
    }

    /** Returns whether the result would be invalid if the history ended now. */
    public boolean violated() {
        return marked || !counts.isEmpty();
    }

    /** Returns whether an operation has ruled out a valid result, without making it invalid. */
    public boolean inconclusive() {
        return !violated() && (!unchecked.isEmpty() || !doubtful.isEmpty());
    }

    /** Returns whether the next violation of an anomaly would be kept as evidence, rather than only counted. */
    public boolean keepsEvidence(Anomaly anomaly) {
        return count(anomaly) < evidencePerAnomaly;
    }

    private static String prefix(Operation operation) {
        return "operation " + operation.index() + " (" + operation.type().word() + " " + operation.f() + "): ";
    }

    /**
     * Builds the result. The first rule that applies decides the verdict:
     *
     * <ol>
     *   <li>Invalid if there is a violation that is not in doubt. The reason describes the first of those with
     *       the worst {@link Harm}.
     *   <li>Unknown if a violation is in doubt, something is {@linkplain #unchecked unchecked}, or there was nothing to
     *       check.
     *   <li>Valid otherwise.
     * </ol>
     *
     * @param details the checker's metrics; an invalid result also gets {@code anomalies}, the count of each anomaly
     * @param uncheckedReason why there was nothing to check, or null if something was checked
     * @param validReason the reason to report if the verdict is valid
     */
    public CheckResult result(
            Map<String, @Nullable Object> details, @Nullable String uncheckedReason, String validReason) {
        if (doubt != null && !doubtful.isEmpty()) {
            unchecked(doubt);
        }
        return decide(details, uncheckedReason, validReason)
                .withGuarantees(
                        guarantees.values().stream().map(GuaranteeTally::counts).toList())
                .withUnchecked(List.copyOf(unchecked));
    }

    /** Builds a result whose details are {@linkplain CheckResult#withDetails(Record) a record}. */
    public CheckResult result(Record details, @Nullable String uncheckedReason, String validReason) {
        return result(DetailMap.of(details), uncheckedReason, validReason);
    }

    private CheckResult decide(
            Map<String, @Nullable Object> details, @Nullable String uncheckedReason, String validReason) {
        if (!counts.isEmpty()) {
            List<Evidence> ranked = Harm.worstFirst(evidence);
            CheckResult invalid = CheckResult.invalid(checker, reason(ranked.get(0)), details, ranked)
                    .withDetails(CheckResult.Counts.of(counts));
            return first.isEmpty() ? invalid : invalid.withDetails(new CheckResult.FirstViolation(first.getAsLong()));
        }
        if (!unchecked.isEmpty()) {
            return CheckResult.of(checker, Verdict.UNKNOWN, unchecked.iterator().next(), details);
        }
        if (uncheckedReason != null) {
            return CheckResult.of(checker, Verdict.UNKNOWN, uncheckedReason, details);
        }
        return CheckResult.of(checker, Verdict.VALID, validReason, details);
    }

    private String reason(Evidence worst) {
        long others = counts.values().stream().mapToLong(Long::longValue).sum() - 1;
        if (others == 0) {
            return worst.message();
        }
        return worst.message() + " (and " + Formats.count(others, "more violation") + ")";
    }
}
