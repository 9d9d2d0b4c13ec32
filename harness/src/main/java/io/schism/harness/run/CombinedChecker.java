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
 * Several checkers as one: the worst verdict wins. A checker that breaks is unknown and keeps no other from judging. When a fault broke off after it
 * had begun to destroy data, or the harness itself failed, only what the system did before counts.
 *
 * @param name the name of the whole
 * @param checkers what judges the history
 * @param findings results that do not come from the history, such as a fault without proof; one of the same name as a checker is replaced by
 *     what that checker says now
 */
public record CombinedChecker(String name, List<Checker> checkers, List<CheckResult> findings) implements Checker {
    /** The phase of a fault that broke off half-way, in the operations of the nemesis; their {@code since} is when it began. */
    static final String HALF_DONE = "half-done";

    /** The phase of an internal failure of the harness; its {@code since} is when that happened. */
    static final String HARNESS_FAILED = "harness-failed";

    public CombinedChecker {
        checkers = List.copyOf(checkers);
        findings = List.copyOf(findings);
    }

    @Override
    public CheckResult check(History whole, Budget budget) {
        OptionalLong spoilt = spoiltSince(whole);
        History history = spoilt.isEmpty() ? whole : before(whole, spoilt.getAsLong());
        Set<String> judged = checkers.stream().map(Checker::name).collect(Collectors.toSet());
        List<CheckResult> others = findings.stream()
                .filter(finding -> !judged.contains(finding.checker()))
                .toList();
        // A doubt about the run itself comes first: it is often why a checker could decide nothing.
        List<CheckResult> parts = new ArrayList<>(others.stream()
                .filter(finding -> finding.verdict() == Verdict.UNKNOWN)
                .toList());
        for (Checker checker : checkers) {
            parts.add(careful(checker, history, budget));
        }
        others.stream().filter(finding -> finding.verdict() != Verdict.UNKNOWN).forEach(parts::add);
        return CheckResult.compose(
                name,
                spoilt.isEmpty()
                        ? parts
                        : parts.stream()
                                .map(part -> excused(part, spoilt.getAsLong()))
                                .toList());
    }

    private static OptionalLong spoiltSince(History history) {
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

    private static History before(History whole, long spoilt) {
        return History.of(whole.operations().stream()
                .filter(operation -> operation.time() < spoilt)
                .toList());
    }

    /** Some checkers look at more than the history. */
    private static CheckResult excused(CheckResult part, long spoilt) {
        return part.verdict() == Verdict.INVALID && part.contradictedAt().orElse(spoilt) >= spoilt
                ? CheckResult.unknown(
                        part.checker(),
                        "the harness had damaged the cluster by then, so this does not count: " + part.reason())
                : part;
    }

    /** The checker's answer, or an unknown one that says how it broke. */
    public static CheckResult careful(Checker checker, History history, Budget budget) {
        try {
            return checker.check(history, budget);
        } catch (RuntimeException | StackOverflowError e) {
            return CheckResult.unknown(checker.name(), "the checker failed: " + e);
        } catch (OutOfMemoryError e) {
            return CheckResult.unknown(
                    checker.name(), "the heap is full; give more with SCHISM_JAVA_OPTS=-Xmx8g, or a smaller history");
        }
    }
}
