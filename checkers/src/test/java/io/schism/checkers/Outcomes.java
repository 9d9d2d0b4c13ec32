package io.schism.checkers;

/** Summarizes results for table-driven tests. */
public final class Outcomes {
    private Outcomes() {}

    /** Returns the first anomaly, why the verdict is unknown, {@code excused by} the first rule, or {@code valid}. */
    public static String of(CheckResult result) {
        if (result.verdict() != Verdict.VALID) {
            return result.evidence().isEmpty()
                    ? result.reason()
                    : result.evidence().get(0).anomaly().id();
        }
        return result.guarantees().stream()
                .flatMap(guarantee -> guarantee.excused().stream())
                .map(excused -> "excused by " + excused.rule().id())
                .findFirst()
                .orElse("valid");
    }
}
