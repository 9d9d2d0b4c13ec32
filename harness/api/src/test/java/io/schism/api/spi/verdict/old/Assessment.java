package io.schism.api.spi.verdict.old;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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

    /** Splits the combined result of a run. */
    public static Assessment of(CheckResult run) {
        List<CheckResult> others = parts(run).stream()
                .filter(part -> !part.checker().equals(LIMITS))
                .toList();
        Optional<Result> violation =
                first(others, Verdict.INVALID).map(part -> new Result(part.verdict(), part.reason()));
        Optional<Result> incomplete = first(others, Verdict.UNKNOWN)
                .map(part -> new Result(part.verdict(), part.checker() + ": " + part.reason()))
                .or(() -> others.stream()
                        .filter(part -> part.verdict() == Verdict.INVALID)
                        .flatMap(part -> unchecked(part)
                                .map(reason ->
                                        part.checker() + ": part of the history could not be checked: " + reason))
                        .findFirst()
                        .map(reason -> new Result(Verdict.UNKNOWN, reason)));
        return new Assessment(
                violation.orElse(
                        incomplete.isPresent()
                                ? new Result(Verdict.UNKNOWN, "no violation in what could be checked")
                                : new Result(Verdict.VALID, "no violation")),
                limits(run)
                        .map(part -> new Result(part.verdict(), part.reason()))
                        .orElse(new Result(Verdict.VALID, "no limits were set")),
                incomplete.orElse(new Result(Verdict.VALID, "the run ended as planned, and every checker decided")));
    }

    /**
     * Returns the sorted ids of what left a run incomplete, for comparing runs; empty if it is complete. An id is the
     * name of a checker, followed by one of its {@link Obstacles} if it lists any.
     */
    public static List<String> obstacles(CheckResult run) {
        return parts(run).stream()
                .filter(part -> !part.checker().equals(LIMITS) && part.verdict() != Verdict.VALID)
                .filter(part -> unchecked(part).findAny().isPresent())
                .flatMap(Assessment::obstaclesOf)
                .distinct()
                .sorted()
                .toList();
    }

    private static Stream<String> obstaclesOf(CheckResult part) {
        List<String> listed =
                part.details(Obstacles.class).map(Obstacles::obstacles).orElse(List.of());
        return listed.isEmpty() ? Stream.of(part.checker()) : listed.stream().map(id -> part.checker() + "/" + id);
    }

    /** Returns what a checker and its parts left undecided, which an invalid verdict does not show. */
    private static Stream<String> unchecked(CheckResult result) {
        return result.verdict() == Verdict.UNKNOWN
                ? Stream.of(result.reason())
                : Stream.concat(
                        result.unchecked().stream(), result.parts().stream().flatMap(Assessment::unchecked));
    }

    /** Returns the result of a run's limits; empty if the run had none. */
    public static Optional<CheckResult> limits(CheckResult run) {
        return parts(run).stream().filter(part -> part.checker().equals(LIMITS)).findFirst();
    }

    static List<CheckResult> parts(CheckResult run) {
        return run.parts().isEmpty() ? List.of(run) : run.parts();
    }

    private static Optional<CheckResult> first(List<CheckResult> parts, Verdict verdict) {
        return parts.stream().filter(part -> part.verdict() == verdict).findFirst();
    }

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
