package io.schism.results.spi.verdict;

import io.schism.checkers.Verdict;
import java.util.List;
import java.util.Optional;

/**
 * The three separate results of a run or a campaign. The overall verdict is the worst of them. Immutable.
 *
 * @param safety invalid if a guarantee was violated
 * @param limits invalid if a limit on latency, outages or errors was exceeded
 * @param completeness unknown if something was not tested or could not be decided; never invalid
 */
public record Assessment(Result safety, Result limits, Result completeness) {
    /** The name under which the limits of a run appear among its checkers. */
    public static final String LIMITS = "limits";

    /** One of the three results, with a reason for people to read. */
    public record Result(Verdict verdict, String reason) {}

    /** A result with its name and the id of its verdict, for display. */
    public record Row(String name, String verdict, String reason) {}

    /**
     * The details of a checker that can be undecided for different reasons.
     *
     * @param obstacles an id for each reason that applies, without the nodes, times and counts that vary between runs
     */
    public record Obstacles(List<String> obstacles) {}

    /** Returns why something was not tested or could not be decided; empty if the run is complete. */
    public Optional<String> incompleteReason() {
        return completeness.verdict == Verdict.VALID ? Optional.empty() : Optional.of(completeness.reason);
    }

    /** Returns the worst of the three verdicts. */
    public Verdict verdict() {
        return safety.verdict.and(limits.verdict).and(completeness.verdict);
    }

    /** Returns the three results in display order. */
    public List<Row> rows() {
        return List.of(row("safety", safety), row(LIMITS, limits), row("completeness", completeness));
    }

    /** Returns the results that a summary shows beside its verdict, whose reason says what is incomplete. */
    public List<Row> summaryRows() {
        return rows().subList(0, 2);
    }

    private static Row row(String name, Result result) {
        return new Row(name, result.verdict.id(), result.reason);
    }
}
