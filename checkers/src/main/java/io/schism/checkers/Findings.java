package io.schism.checkers;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Violations as a checker meets them: all are counted by title, the first few of each title are kept as evidence. For one thread, and one
 * check.
 */
public final class Findings {
    private final String checker;
    private final int shownPerTitle;
    private final List<Evidence> evidence = new ArrayList<>();
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private OptionalLong first = OptionalLong.empty();
    private @Nullable String unfit;
    private @Nullable String undecidable;
    private @Nullable String foreign;
    private @Nullable Object key;

    /**
     * No violation yet.
     *
     * @param checker name of the checker that looks for them
     */
    public Findings(String checker) {
        this.checker = checker;
        this.shownPerTitle = Budget.DEFAULT_EVIDENCE;
    }

    /** Creates an empty collection that keeps as much evidence as the budget allows. */
    public Findings(String checker, Budget budget) {
        this.checker = checker;
        this.shownPerTitle = budget.evidence();
    }

    /**
     * Takes a violation.
     *
     * @param title the anomaly's name, as {@link Evidence#title}
     * @param contradiction one sentence
     * @param operations the smallest history that shows it, in any order
     * @param details further facts, in a stable order
     */
    public void add(
            String title, String contradiction, List<Operation> operations, Map<String, @Nullable Object> details) {
        List<Operation> recorded = operations.stream()
                .distinct()
                .sorted(Comparator.comparingLong(Operation::index))
                .toList();
        Evidence one = new Evidence(title, contradiction, contradiction, recorded, details, null);
        OptionalLong completed = one.completedAt();
        if (completed.isPresent() && completed.getAsLong() < first.orElse(Long.MAX_VALUE)) {
            first = completed;
        }
        if (counts.merge(title, 1L, Long::sum) <= shownPerTitle) {
            evidence.add(one);
        }
    }

    /** Counts a violation that shows nothing new. */
    public void again(String title) {
        counts.merge(title, 1L, Long::sum);
    }

    /** How many there are of a title. */
    public long count(String title) {
        return counts.getOrDefault(title, 0L);
    }

    /**
     * Notes an operation that is not of the shape the checker expects and is left aside, so that the verdict can at best be unknown. The
     * violations that are found in the rest are proofs all the same. The reason names the first one.
     */
    public void unfit(Operation operation, String complaint) {
        if (unfit == null) {
            unfit = named(operation) + complaint;
        }
    }

    /** Notes an operation without which nothing that is found is a proof, so that the verdict is unknown. The reason names the first one. */
    public void undecidable(Operation operation, String complaint) {
        if (undecidable == null) {
            undecidable = named(operation) + complaint;
        }
    }

    /** Takes note of an operation for a checker that judges one thing as a whole: with operations on a second key nothing that is found is a proof. */
    public void oneKey(Operation operation) {
        if (!operation.ofClient() || operation.key() == null || operation.key().equals(key)) {
            return;
        }
        if (key == null) {
            key = operation.key();
        } else {
            undecidable(
                    operation,
                    "it is on key " + operation.key() + " and others are on key " + key
                            + ", but this checker judges one key; give it a file for each");
        }
    }

    /**
     * Takes note of an invocation that is none of those which the checker knows. What it changed is not known, so that no violation is a proof,
     * unless it failed.
     *
     * @param known the names of the operations that the checker knows
     */
    public void foreign(History history, int position, Set<String> known) {
        Operation operation = history.get(position);
        int pair = history.pairOf(position);
        boolean failed = pair != History.NONE && history.get(pair).type() == Operation.Type.FAIL;
        if (foreign == null
                && operation.ofClient()
                && operation.type() == Operation.Type.INVOKE
                && !failed
                && !known.contains(operation.f())) {
            foreign = named(operation) + "what it changes is not known to this checker, which reads "
                    + known.stream().sorted().collect(Collectors.joining(", "));
        }
    }

    private static String named(Operation operation) {
        return "operation " + operation.index() + " (" + operation.type().word() + " " + operation.f() + "): ";
    }

    /**
     * The verdict: unknown when nothing found is a proof; else invalid with the first contradiction as the reason when there is a violation;
     * else unknown when an operation did not fit, or nothing was observed; valid otherwise.
     *
     * @param details figures; {@code anomalies}, the counts by title, are added
     * @param nothing why nothing could be judged, or null when something was
     * @param kept what was kept, as one sentence
     */
    public CheckResult result(Map<String, @Nullable Object> details, @Nullable String nothing, String kept) {
        if (undecidable != null) {
            return CheckResult.of(checker, Verdict.UNKNOWN, undecidable, details);
        }
        if (foreign != null && !counts.isEmpty()) {
            return CheckResult.of(checker, Verdict.UNKNOWN, foreign, details);
        }
        if (!counts.isEmpty()) {
            Map<String, @Nullable Object> extended = new LinkedHashMap<>(details);
            extended.put("anomalies", new LinkedHashMap<>(counts));
            first.ifPresent(time -> extended.put(CheckResult.FIRST, time));
            return CheckResult.invalid(checker, reason(), extended, evidence);
        }
        if (unfit != null) {
            return CheckResult.of(checker, Verdict.UNKNOWN, unfit, details);
        }
        if (nothing != null) {
            return CheckResult.of(checker, Verdict.UNKNOWN, nothing, details);
        }
        return CheckResult.of(checker, Verdict.VALID, kept, details);
    }

    private String reason() {
        String first = evidence.get(0).contradiction();
        long others = counts.values().stream().mapToLong(Long::longValue).sum() - 1;
        if (others == 0) {
            return first;
        }
        return first + " (and " + others + (others == 1 ? " more violation)" : " more violations)");
    }
}
