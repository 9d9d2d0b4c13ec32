package io.schism.tune.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the election timeout of a user's system by measurement alone, since there is no model to simulate it. The
 * rules are those of the {@link Advisor}. Immutable.
 *
 * @param margin the factor by which a new timeout should exceed the longest stall
 */
public record MeasuredComparison(Evaluator evaluator, double margin) {
    /** Enough failovers for an interval of their median that leaves out the extremes. */
    private static final int ENOUGH_FAILOVERS = 12;

    /** Few, because the settings share the budget. */
    private static final int CANDIDATES = 2;

    /** The result for one setting. */
    public record Row(TimeoutSetting setting, Measurement measured, Evaluation result) {
        private Duration median() {
            return measured.outages().median();
        }

        private double spuriousPerFailover() {
            return (double) measured.spuriousElections() / measured.lost().size();
        }
    }

    /**
     * The result for all settings.
     *
     * @param decision empty if the evidence supports none, or if consistency was violated
     * @param chosen the setting to use; empty unless the verdict is valid
     * @param reason sentences on why
     * @param quoted the findings of the rows that the reason includes
     */
    public record Outcome(
            Verdict verdict,
            Optional<Advice.Decision> decision,
            Optional<Row> chosen,
            String reason,
            List<String> quoted) {
        private static Outcome use(Advice.Decision decision, Row chosen, String reason) {
            return new Outcome(Verdict.VALID, Optional.of(decision), Optional.of(chosen), reason, List.of());
        }

        /** Returns an outcome without a decision. */
        public static Outcome undecided(Verdict verdict, String reason) {
            return new Outcome(verdict, Optional.empty(), Optional.empty(), reason, List.of());
        }

        private Outcome quoting(String... findings) {
            return new Outcome(verdict, decision, chosen, reason, List.of(findings));
        }
    }

    /**
     * Returns timeouts worth measuring that differ from the current one. They are the shortest of these: one that
     * should meet the limit on failover time; the longest stall with the margin, or else half the current timeout; and
     * multiples of that.
     */
    public List<Duration> candidates() {
        TunedDeployment deployment = evaluator.deployment();
        Duration current = deployment.current().election();
        Duration stall = deployment.mandatoryPause();
        Duration shortest = Grid.max(
                stall.isZero() ? current.dividedBy(2) : Grid.max(requiredTimeout(), SearchPreferences.UNSEEN_STALL),
                deployment.conditions().meanRoundTrip().multipliedBy(10));
        // A follower commonly waits for up to two timeouts, and the election and the first write take time too.
        Stream<Duration> withinLimit = deployment.limits().failover().stream()
                .map(limit -> limit.dividedBy(3))
                .filter(timeout -> timeout.compareTo(stall) > 0 && timeout.compareTo(shortest) < 0);
        return Stream.concat(withinLimit, Stream.of(shortest, shortest.multipliedBy(2), shortest.multipliedBy(4)))
                .filter(timeout -> timeout.minus(current).abs().compareTo(current.dividedBy(5)) > 0)
                .limit(CANDIDATES)
                .map(timeout -> Duration.ofMillis((timeout.toMillis() + 49) / 50 * 50))
                .distinct()
                .toList();
    }

    private Duration requiredTimeout() {
        return Duration.ofNanos(
                Math.round(evaluator.deployment().mandatoryPause().toNanos() * margin));
    }

    /** Measures failovers of a new cluster. The verdict is unknown if the cluster does not start. */
    public Row measure(TimeoutSetting setting, Duration budget, Path directory) {
        TunedDeployment deployment = evaluator.deployment();
        FailoverTrials trials = new FailoverTrials(
                deployment.conditions().with(setting.values()),
                setting.timeouts(),
                deployment.way(),
                deployment.mandatoryPause(),
                Duration.ZERO,
                evaluator.seed());
        try {
            return evaluate(setting, trials.measureWhile(directory, budget, soFar -> needsMore(setting, soFar)));
        } catch (EnvironmentException e) {
            Optional<String> problem = String.valueOf(e.getMessage()).lines().findFirst();
            return evaluate(setting, Measurement.none(setting.timeouts(), problem));
        }
    }

    boolean needsMore(TimeoutSetting setting, Measurement soFar) {
        Evaluation result = evaluate(setting, soFar).result();
        boolean limitIsOpen = result.verdict() != Verdict.INVALID
                && result.rows().stream()
                        .anyMatch(row -> row.name().equals(Requirement.FAILOVER) && row.verdict() == Verdict.UNKNOWN);
        return soFar.lost().size() < (limitIsOpen ? FailoverTrials.MAX_FAILOVERS : ENOUGH_FAILOVERS);
    }

    Row evaluate(TimeoutSetting setting, Measurement measured) {
        return new Row(
                setting, measured, evaluator.evaluate(measured.timeouts(), Optional.of(measured), Optional.empty()));
    }

    /**
     * Decides between the settings.
     *
     * @param rows the current setting, followed by the candidates
     */
    public Outcome decide(List<Row> rows) {
        Optional<Outcome> objection = rows.stream()
                .filter(row -> row.measured.violatesConsistency())
                .findFirst()
                .map(row -> Outcome.undecided(
                        Verdict.INVALID,
                        "With " + row.setting + ", the run is invalid: "
                                + row.measured.consistency().reason() + "."))
                .or(() -> lackOfEffect(rows).map(reason -> Outcome.undecided(Verdict.UNKNOWN, reason)));
        if (objection.isPresent()) {
            return objection.get();
        }
        Row current = rows.get(0);
        List<Row> others = rows.subList(1, rows.size());
        return switch (current.result.verdict()) {
            case VALID -> keepOrShorten(current, others);
            case INVALID -> replace(current, others);
            case UNKNOWN ->
                Outcome.undecided(Verdict.UNKNOWN, noVerdict(current)).quoting(finding(current));
        };
    }

    private Outcome keepOrShorten(Row current, List<Row> others) {
        List<Row> faster = passing(others).stream()
                .filter(row -> Advisor.isMuchFaster(row.median(), current.median()))
                .toList();
        List<String> reasons = new ArrayList<>();
        for (Row row : faster) {
            Optional<String> obstacle = risk(row).or(() -> obstacleToShortening(current, row));
            if (obstacle.isEmpty()) {
                return Outcome.use(Advice.Decision.CHANGE, row, "It meets the requirements, and fails over faster.");
            }
            reasons.add(row.setting + " failed over faster, but " + obstacle.get() + ".");
        }
        if (reasons.isEmpty()) {
            reasons.add("No other measured setting meets the requirements and fails over a third faster.");
        }
        others.stream()
                .filter(row -> row.result.verdict() == Verdict.UNKNOWN)
                .forEach(row -> reasons.add(row.setting + " could not be evaluated."));
        return Outcome.use(Advice.Decision.KEEP, current, String.join(" ", reasons));
    }

    /** Returns why a timeout may cause elections in production, although it has passed its trials. */
    private Optional<String> risk(Row row) {
        TunedDeployment deployment = evaluator.deployment();
        if (!deployment.needsNoAssumption(row.setting.election())) {
            return Optional.of("it is known to be safe only if you state "
                    + (deployment.knowsLongestStall()
                            ? "the round trip with --rtt"
                            : "the longest stall with --pause"));
        }
        return row.setting.election().compareTo(requiredTimeout()) < 0
                ? Optional.of("it is too close to the longest stall; see --margin")
                : Optional.empty();
    }

    private static Optional<String> obstacleToShortening(Row current, Row faster) {
        if (faster.spuriousPerFailover() > current.spuriousPerFailover()) {
            return Optional.of("it had more elections without a fault");
        }
        return faster.measured.isSignificantlyFasterThan(current.measured)
                ? Optional.empty()
                : Optional.of("not significantly so; increase --budget");
    }

    private Outcome replace(Row current, List<Row> others) {
        List<Row> passing = passing(others);
        String unmet = current.result.findings().get(0);
        String failure = "The current setting fails. " + unmet;
        Optional<Row> safe = passing.stream().filter(row -> risk(row).isEmpty()).findFirst();
        // If the limits force a risky timeout, take the longest that meets them.
        Optional<Row> best = safe.or(() -> passing.stream().max(Comparator.comparing(row -> row.setting.election())));
        if (best.isPresent()) {
            String caveat = risk(best.get())
                    .map(risk -> " " + best.get().setting + " is the longest measured timeout that passes, but " + risk
                            + ".")
                    .orElse("");
            return Outcome.use(Advice.Decision.CHANGE, best.get(), failure + caveat)
                    .quoting(unmet);
        }
        return others.stream()
                .filter(row -> row.result.verdict() == Verdict.UNKNOWN)
                .findFirst()
                .map(row -> Outcome.undecided(Verdict.UNKNOWN, failure + " " + noVerdict(row))
                        .quoting(unmet, finding(row)))
                .orElseGet(() -> new Outcome(
                        Verdict.INVALID, Optional.of(Advice.Decision.FIX), Optional.empty(), failure, List.of(unmet)));
    }

    /** Returns the settings that meet the requirements, the fastest first. */
    private static List<Row> passing(List<Row> rows) {
        return rows.stream()
                .filter(row -> row.result.verdict() == Verdict.VALID)
                .sorted(Comparator.comparing(Row::median))
                .toList();
    }

    private static String noVerdict(Row row) {
        return "No verdict on " + row.setting + ". " + finding(row);
    }

    private static String finding(Row row) {
        return row.measured
                .problem()
                .map(problem -> "The measurement was aborted: " + problem + ".")
                .orElseGet(() -> row.result.findings().get(0));
    }

    /**
     * Detects that the same cluster may have been measured each time: from the shortest timeout to the longest, the
     * median failover time provably grows by less than half as much as the timeout.
     */
    private static Optional<String> lackOfEffect(List<Row> rows) {
        List<Row> ascending = rows.stream()
                .filter(row -> !row.measured.isEmpty())
                .sorted(Comparator.comparing(row -> row.setting.election()))
                .toList();
        if (ascending.size() < 2) {
            return Optional.empty();
        }
        Row shortest = ascending.get(0);
        Row longest = ascending.getLast();
        Duration expected =
                longest.setting.election().minus(shortest.setting.election()).dividedBy(2);
        return shortest.measured
                .outages()
                .interval(50)
                .low()
                .filter(low -> longest.measured.outages().interval(50).atMost(low.plus(expected)) == Verdict.VALID)
                .map(low -> "Failover takes about as long with " + longest.setting + " as with " + shortest.setting
                        + ". Check that the settings reach the nodes. If the nodes notice a closed connection, use"
                        + " --leader-fault pause.");
    }
}
