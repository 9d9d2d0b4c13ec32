package io.schism.results.spi.store;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Decision;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.RunVerdict;
import io.schism.results.spi.verdict.Status;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;
import shaded.schism.com.fasterxml.jackson.annotation.JsonProperty;

/**
 * The content of {@code verdict.json}, in the types of the program.
 *
 * @param status the id of the verdict, or {@code accepted} if the run passes although it has failures
 * @param firstViolationNanos the history time of the first violation in nanoseconds; null if there is none
 * @param knownBug the known bug that the run shows or resembles; null if there is none
 * @param cause the likely cause of the leading violation; empty if it is unknown
 * @param failedFast whether {@code --fail-fast} ended the run
 * @param results safety, limits and completeness; null if the file lacks them
 * @param failures the violations and exceeded limits, by kind
 * @param decisions the status of each id among the failures
 * @param notTested the ids of the guarantees without a checked case
 * @param notes remarks that do not affect the verdict, one sentence each
 * @param checkers one entry per checker
 */
record VerdictFile(
        Verdict verdict,
        String reason,
        String status,

        @JsonProperty("firstViolationNanos") @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long firstViolationNanos,

        @JsonProperty("knownBug") @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable BugLabel knownBug,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) String cause,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean failedFast,
        @Nullable Assessment results,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Failure> failures,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<StoredDecision> decisions,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> notTested,
        List<String> notes,
        List<CheckResult> checkers) {
    public VerdictFile {
        Objects.requireNonNull(verdict, "verdict");
    }

    /** A {@link Decision} without its failures. */
    record StoredDecision(String id, Status status, String reason) {}

    static VerdictFile of(RunVerdict run, List<String> notes) {
        CheckResult result = run.result();
        return new VerdictFile(
                run.verdict(),
                run.reason(),
                run.status(),
                result.firstViolationTime().isPresent()
                        ? (Long) result.firstViolationTime().getAsLong()
                        : null,
                run.label().orElse(null),
                run.cause().map(Cause::description).orElse(""),
                run.failedFast(),
                run.assessment(),
                run.failures(),
                run.decisions().stream()
                        .map(decision -> new StoredDecision(decision.id(), decision.status(), decision.reason()))
                        .toList(),
                result.notTested(),
                notes,
                result.parts().isEmpty() ? List.of(result) : result.parts());
    }

    /** Returns the stored failures or, if there are none, those that follow from the checkers and the label. */
    public List<Failure> allFailures() {
        if (!failures.isEmpty()) {
            return failures;
        }
        String bug = knownBug != null && knownBug.confirmed() ? knownBug.id() : "";
        return Failure.in(result()).stream()
                .map(failure -> failure.exceedsLimit() ? failure : failure.causedBy(bug))
                .toList();
    }

    /** Returns the result of the checkers, which is invalid even if its failures do not count. */
    public CheckResult result() {
        if (verdict != Verdict.INVALID && checkers.stream().anyMatch(part -> part.verdict() == Verdict.INVALID)) {
            return CheckResult.compose("run", checkers);
        }
        return CheckResult.of("run", verdict, reason, Map.of()).withParts(checkers);
    }

    /** Parses a verdict id. An unrecognized id yields {@link Verdict#UNKNOWN}, never {@link Verdict#VALID}. */
    static Verdict verdict(String id) {
        return Arrays.stream(Verdict.values())
                .filter(verdict -> verdict.id().equals(id))
                .findFirst()
                .orElse(Verdict.UNKNOWN);
    }
}
