package io.schism.harness.run;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Combines several checkers; the worst verdict wins. A checker that throws yields unknown and does not affect the
 * others. If the harness failed, or a destructive fault was only partially injected, only the operations before that
 * event are checked.
 *
 * @param name the name of the combined result
 * @param checkers the checkers to run on the history
 * @param findings results that do not come from checking the history, such as an unverified fault; a checker's result
 *     replaces a finding with the same name
 */
public record CombinedChecker(String name, List<Checker> checkers, List<CheckResult> findings) implements Checker {
    /**
     * The {@code phase} of the nemesis operation that marks a partially injected fault. The operation's {@code since}
     * field is the start of the injection.
     */
    static final String HALF_DONE = "half-done";

    /**
     * The {@code phase} of the nemesis operation that marks a harness failure. The operation's {@code since} field is
     * the time of the failure.
     */
    static final String HARNESS_FAILED = "harness-failed";

    public CombinedChecker {
        checkers = List.copyOf(checkers);
        findings = List.copyOf(findings);
    }

    @Override
    public CheckResult check(History fullHistory, Budget budget) {
        OptionalLong cutoff = cutoffTime(fullHistory);
        History history = cutoff.isEmpty() ? fullHistory : before(fullHistory, cutoff.getAsLong());
        Set<String> checkerNames = checkers.stream().map(Checker::name).collect(Collectors.toSet());
        List<CheckResult> externalFindings = findings.stream()
                .filter(finding -> !checkerNames.contains(finding.checker()))
                .toList();
        // Problems with the run itself come first, because they often explain why a checker is inconclusive.
        List<CheckResult> parts = new ArrayList<>(externalFindings.stream()
                .filter(finding -> finding.verdict() == Verdict.UNKNOWN)
                .toList());
        for (Checker checker : checkers) {
            parts.add(checkSafely(checker, history, budget));
        }
        externalFindings.stream()
                .filter(finding -> finding.verdict() != Verdict.UNKNOWN)
                .forEach(parts::add);
        return CheckResult.compose(
                name,
                cutoff.isEmpty()
                        ? parts
                        : parts.stream()
                                .map(part -> downgradeAfterCutoff(part, cutoff.getAsLong()))
                                .toList());
    }

    private static OptionalLong cutoffTime(History history) {
        return history.operations().stream()
                .filter(operation -> !operation.ofClient()
                        && operation.value() instanceof Map<?, ?> value
                        && (HALF_DONE.equals(value.get("phase")) || HARNESS_FAILED.equals(value.get("phase"))))
                .mapToLong(operation ->
                        operation.value() instanceof Map<?, ?> value && value.get("since") instanceof Number since
                                ? since.longValue()
                                : operation.time())
                .min();
    }

    private static History before(History fullHistory, long cutoff) {
        return History.of(fullHistory.operations().stream()
                .filter(operation -> operation.time() < cutoff)
                .toList());
    }

    /**
     * Downgrades a violation to unknown unless it precedes the cutoff, the time of the harness failure or partial
     * fault. Truncating the history is not enough, because some checkers use data outside the history.
     */
    private static CheckResult downgradeAfterCutoff(CheckResult part, long cutoff) {
        return part.verdict() == Verdict.INVALID && part.firstViolationTime().orElse(cutoff) >= cutoff
                ? CheckResult.unknown(
                        part.checker(),
                        "inconclusive, because a harness failure or a partially injected fault may have caused this violation: "
                                + part.reason())
                : part;
    }

    /** Runs a checker and converts a crash to an unknown result that names the cause. */
    public static CheckResult checkSafely(Checker checker, History history, Budget budget) {
        try {
            return checker.check(history, budget);
        } catch (RuntimeException | StackOverflowError e) {
            return CheckResult.unknown(checker.name(), "the checker failed: " + e);
        } catch (OutOfMemoryError e) {
            return CheckResult.unknown(
                    checker.name(),
                    "the heap is full; increase it with SCHISM_JAVA_OPTS=-Xmx8g, or check a smaller history");
        }
    }
}
