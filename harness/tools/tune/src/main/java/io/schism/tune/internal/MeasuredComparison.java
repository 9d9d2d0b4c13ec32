package io.schism.tune.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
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
    public record Row(TimeoutSetting setting, Measurement measured, Evaluation result, Pace pace) {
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
     * @param drawbacks what stands against each setting that has not been chosen
     * @param decidedBy the drawback of the setting that came closest to being chosen instead
     */
    public record Outcome(
            Verdict verdict,
            Optional<Advice.Decision> decision,
            Optional<Row> chosen,
            String reason,
            List<String> quoted,
            Map<TimeoutSetting, Drawback> drawbacks,
            Optional<Drawback> decidedBy) {
        private Outcome(Verdict verdict, Optional<Advice.Decision> decision, Optional<Row> chosen, String reason) {
            this(verdict, decision, chosen, reason, List.of(), Map.of(), Optional.empty());
        }

        private static Outcome use(Advice.Decision decision, Row chosen, String reason) {
            return new Outcome(Verdict.VALID, Optional.of(decision), Optional.of(chosen), reason);
        }

        /** Returns an outcome without a decision. */
        public static Outcome undecided(Verdict verdict, String reason) {
            return new Outcome(verdict, Optional.empty(), Optional.empty(), reason);
        }

        private Outcome quoting(String... findings) {
            return new Outcome(verdict, decision, chosen, reason, List.of(findings), drawbacks, decidedBy);
        }

        private Outcome explained(String sentences, Map<TimeoutSetting, Drawback> all, Optional<Drawback> decisive) {
            return new Outcome(verdict, decision, chosen, (reason + " " + sentences).strip(), quoted, all, decisive);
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
    public Row measure(TimeoutSetting setting, ComparisonBudget budget, Path directory) {
        TunedDeployment deployment = evaluator.deployment();
        FailoverTrials trials = new FailoverTrials(
                deployment.conditions().with(setting.values()),
                setting.timeouts(),
                deployment.way(),
                deployment.mandatoryPause(),
                Duration.ZERO,
                evaluator.seed());
        long began = System.nanoTime();
        List<Pace> paces = new ArrayList<>(List.of(Pace.of(setting.election())));
        Measurement measured;
        try {
            measured = trials.measureWhile(directory, budget.left(), soFar -> {
                paces.add(paces.getLast().withFailoverAt(Duration.ofNanos(System.nanoTime() - began)));
                return needsMore(soFar)
                        && budget.allowsMore(paces.getLast(), evaluate(soFar).verdict() == Verdict.INVALID);
            });
        } catch (EnvironmentException e) {
            measured = Measurement.none(
                    setting.timeouts(), String.valueOf(e.getMessage()).lines().findFirst());
        }
        return row(setting, measured, paces.getLast().endedAt(Duration.ofNanos(System.nanoTime() - began)));
    }

    /** Returns the time for the first of these settings, which share what is left. */
    public ComparisonBudget budget(Duration left, List<TimeoutSetting> settings) {
        return new ComparisonBudget(
                left,
                settings.stream().map(TimeoutSetting::election).toList(),
                evaluator.deployment().mandatoryPause());
    }

    boolean needsMore(Measurement soFar) {
        Evaluation result = evaluate(soFar);
        boolean limitIsOpen =
                result.verdict() != Verdict.INVALID && result.verdictOn(Requirement.FAILOVER) == Verdict.UNKNOWN;
        return soFar.lost().size() < (limitIsOpen ? FailoverTrials.MAX_FAILOVERS : ENOUGH_FAILOVERS);
    }

    /** Evaluates the measurement of a setting. */
    public Row row(TimeoutSetting setting, Measurement measured, Pace pace) {
        return new Row(setting, measured, evaluate(measured), pace);
    }

    private Evaluation evaluate(Measurement measured) {
        return evaluator.evaluate(measured.timeouts(), Optional.of(measured), Optional.empty());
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
        Row current = rows.get(0);
        List<Row> others = rows.subList(1, rows.size());
        Outcome outcome = objection.orElseGet(() -> switch (current.result.verdict()) {
            case VALID -> keepOrShorten(current, others);
            case INVALID -> replace(current, others);
            case UNKNOWN -> undecided(noVerdict(current), current, rows).quoting(finding(current));
        });
        return explain(outcome, rows);
    }

    /** Adds what stands against the other settings, and a sentence for each that has a shorter timeout. */
    private Outcome explain(Outcome outcome, List<Row> rows) {
        Row current = rows.get(0);
        Map<TimeoutSetting, Drawback> drawbacks = new HashMap<>();
        rows.forEach(row -> unmet(row).ifPresent(found -> drawbacks.put(row.setting, found)));
        if (outcome.chosen.isEmpty()) {
            return outcome.explained("", drawbacks, unmet(current));
        }
        List<Drawback> ofShorter = new ArrayList<>();
        rows.stream()
                .filter(row -> row.setting
                                .election()
                                .compareTo(outcome.chosen.get().setting.election())
                        < 0)
                .sorted(Comparator.comparing((Row row) -> row.setting.election())
                        .reversed())
                .forEach(row -> drawback(row, current).ifPresent(found -> {
                    drawbacks.put(row.setting, found);
                    ofShorter.add(found);
                }));
        String sentences = ofShorter.stream()
                .filter(found -> !found.equals(drawbacks.get(current.setting))) // the reason begins with it
                .map(Drawback::sentence)
                .collect(Collectors.joining(" "));
        return outcome.explained(
                sentences, drawbacks, ofShorter.stream().findFirst().or(() -> unmet(current)));
    }

    private Outcome keepOrShorten(Row current, List<Row> others) {
        Optional<Row> better = passing(others).stream()
                .filter(row -> drawback(row, current).isEmpty())
                .findFirst();
        if (better.isPresent()) {
            return Outcome.use(
                    Advice.Decision.CHANGE, better.get(), "It meets the requirements, and fails over faster.");
        }
        List<Row> all = Stream.concat(Stream.of(current), others.stream()).toList();
        for (Row row : others) {
            if (row.result.verdict() == Verdict.INVALID || risk(row).isPresent()) {
                continue; // no further failover would let it win
            }
            boolean comparable = current.measured.isComparable() && row.measured.isComparable();
            if (!comparable && row.measured.problem().isEmpty()) {
                Requirement open = Requirement.ofOpenComparison(
                        current.setting.toString(), current.measured, row.setting.toString(), row.measured);
                return undecided(open.finding(), row.measured.isComparable() ? current : row, all);
            }
            if (row.result.verdict() == Verdict.UNKNOWN
                    && (!comparable || Advisor.isMuchFaster(row.median(), current.median()))) {
                return undecided(noVerdict(row), row, all).quoting(finding(row));
            }
        }
        return Outcome.use(
                Advice.Decision.KEEP, current, "It meets the requirements, and no other measured setting is better.");
    }

    /** Returns an unknown outcome, with the budget that all settings need if the open one ran out of time. */
    private Outcome undecided(String reason, Row open, List<Row> rows) {
        if (open.measured.problem().isPresent()
                || open.measured.lost().size() >= evaluator.failoversNeeded(open.measured)) {
            return Outcome.undecided(Verdict.UNKNOWN, reason);
        }
        ToIntFunction<Row> failovers = row -> evaluator.failoversNeeded(row.measured);
        Duration needed = rows.stream()
                .map(row -> row.pace.timeFor(failovers.applyAsInt(row)))
                .reduce(Duration.ZERO, Duration::plus);
        // Beyond those of a comparison, a setting gets only the failovers that fit into its share.
        ToDoubleFunction<Row> weight = row ->
                Pace.weight(row.setting.election(), evaluator.deployment().mandatoryPause());
        double total = rows.stream().mapToDouble(weight).sum();
        for (Row row : rows) {
            if (failovers.applyAsInt(row) > Measurement.MIN_COMPARED) {
                long own = row.pace.timeFor(failovers.applyAsInt(row)).toMillis();
                needed = Grid.max(needed, Duration.ofMillis(Math.round(own * total / weight.applyAsDouble(row))));
            }
        }
        return Outcome.undecided(Verdict.UNKNOWN, reason + " " + Pace.askFor(needed));
    }

    private static Optional<Drawback> unmet(Row row) {
        return Drawback.of(row.setting.toString(), row.result);
    }

    /** Returns why a setting is not chosen, if there is more to it than that another is better still. */
    private Optional<Drawback> drawback(Row row, Row current) {
        Optional<Drawback> unmet = unmet(row);
        if (row.result.verdict() == Verdict.INVALID) {
            return unmet;
        }
        return risk(row)
                .or(() -> unmet)
                .or(() -> current.result.verdict() == Verdict.VALID ? lackOfGain(row, current) : Optional.empty());
    }

    /** Returns why a timeout may cause elections in production, even if it passes its trials. */
    private Optional<Drawback> risk(Row row) {
        TunedDeployment deployment = evaluator.deployment();
        String name = row.setting.toString();
        if (!deployment.needsNoAssumption(row.setting.election())) {
            return Optional.of(Drawback.ofMissingFact(name, deployment));
        }
        return Optional.of(Drawback.ofMargin(
                        name,
                        "it is too close to the longest stall",
                        requiredTimeout(),
                        margin,
                        Timeouts.format(deployment.mandatoryPause())))
                .filter(_ -> row.setting.election().compareTo(requiredTimeout()) < 0);
    }

    private static Optional<Drawback> lackOfGain(Row row, Row current) {
        String name = row.setting.toString();
        if (!row.measured.isComparable() || !current.measured.isComparable()) {
            return Optional.of(new Drawback(
                    Drawback.Cause.NO_VERDICT,
                    name,
                    List.of(Requirement.COMPARISON),
                    "too few failovers were measured to compare it"));
        }
        if (!Advisor.isMuchFaster(row.median(), current.median())) {
            return Optional.of(Drawback.ofSmallGain(name));
        }
        if (row.spuriousPerFailover() > current.spuriousPerFailover()) {
            return Optional.of(
                    new Drawback(Drawback.Cause.INSTABILITY, name, List.of(), "it had more elections without a fault"));
        }
        return Optional.of(Drawback.ofInsignificantGain(name))
                .filter(_ -> !row.measured.isSignificantlyFasterThan(current.measured));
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
                    .map(risk -> " " + best.get().setting + " is the longest measured timeout that passes, but "
                            + risk.clause() + ".")
                    .orElse("");
            return Outcome.use(Advice.Decision.CHANGE, best.get(), failure + caveat)
                    .quoting(unmet);
        }
        return others.stream()
                .filter(row -> row.result.verdict() == Verdict.UNKNOWN)
                .findFirst()
                .map(row -> undecided(
                                failure + " " + noVerdict(row),
                                row,
                                Stream.concat(Stream.of(current), others.stream())
                                        .toList())
                        .quoting(unmet, finding(row)))
                .orElseGet(
                        () -> new Outcome(Verdict.INVALID, Optional.of(Advice.Decision.FIX), Optional.empty(), failure)
                                .quoting(unmet));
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
