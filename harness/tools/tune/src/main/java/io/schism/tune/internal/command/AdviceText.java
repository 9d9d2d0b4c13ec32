package io.schism.tune.internal.command;

import static io.schism.api.system.timeouts.Timeouts.format;
import static io.schism.tune.internal.command.ClusterDiagnosis.number;

import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.simulation.StallForecast;
import io.schism.tune.internal.Advice;
import io.schism.tune.internal.Advice.Decision;
import io.schism.tune.internal.Advice.Reason;
import io.schism.tune.internal.Advisor;
import io.schism.tune.internal.Alternatives;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.Drawback;
import io.schism.tune.internal.Forecast;
import io.schism.tune.internal.Requirement;
import io.schism.tune.internal.StallProfile;
import io.schism.tune.internal.Topology;
import io.schism.tune.internal.TunedDeployment;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.Histogram;
import io.schism.tune.internal.observation.Observations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.DoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Explains a decision on the timeouts from its simulated evidence. */
final class AdviceText {

    /** The 95% upper bound on the expected number of events, after none was observed (the rule of three). */
    private static final int RULE_OF_THREE = 3;

    private final Conditions conditions;
    private final Advisor advisor;
    private final Advice advice;
    private final List<Advice.Option> compared;
    private final StallProfile stalls;

    /** Whether the current setting is only a guess. */
    private final boolean assumed;

    private final Alternatives alternatives;

    /** Whether the data supports no verdict on any setting. */
    private final boolean doubted;

    AdviceText(Advisor advisor, Advice advice, boolean assumed, boolean doubted) {
        this.doubted = doubted;
        alternatives = new Alternatives(advisor, advice);
        this.assumed = assumed;
        this.advisor = advisor;
        this.advice = advice;
        compared = advisor.options(advice);
        conditions = advisor.evaluator().deployment().conditions();
        stalls = advisor.evaluator().deployment().stalls();
    }

    /** Returns the settings to show side by side. */
    List<Advice.Option> options() {
        return compared;
    }

    /** Returns what stands against a setting. */
    Optional<Drawback> drawback(Forecast setting) {
        return doubted ? Optional.empty() : alternatives.drawback(setting);
    }

    /** Returns why the advice beats a faster setting, if there is one. */
    Optional<Drawback> decidedBy() {
        return advice.decision() == Decision.FIX
                ? drawback(advice.current())
                : alternatives.decisive(
                        nearest().stream().map(Advice.Option::forecast).toList());
    }

    private Optional<Advice.Option> option(Forecast setting) {
        return compared.stream()
                .filter(option -> option.forecast().timeouts().equals(setting.timeouts()))
                .findFirst();
    }

    private Optional<StallForecast> outlook(Forecast setting) {
        return option(setting).flatMap(Advice.Option::outlook);
    }

    /** Returns the decision, and what it trades. */
    String decision() {
        boolean isDefault = advice.current().timeouts().equals(conditions.defaultTimeouts());
        return switch (advice.decision()) {
            case KEEP ->
                "Keep the " + (isDefault ? "default, " : "current setting, ") + name(advice.current())
                        + (assumed ? " (assumed)." : ".") + longOutage();
            case CHANGE ->
                assumed
                        ? "Use " + name(advice.proposed())
                                + " for a new cluster. For a running one, state its setting with --current."
                                + longOutage()
                        : "Change to " + name(advice.proposed()) + "." + tradeOff() + longOutage();
            case FIX -> remedy();
        };
    }

    private String remedy() {
        boolean given = !advisor.preferences().choices().isEmpty();
        if (advice.reason() == Reason.STALLS_TOO_LONG && !given) {
            boolean unbounded =
                    stalls.longestBucket().filter(Histogram.Bucket::open).isPresent();
            return "No timeout " + (unbounded ? "is known to fix" : "fixes") + " this: fix the " + cause() + ".";
        }
        return "No setting " + (given ? "in --try " : "") + "meets every requirement. " + name(advice.current())
                + " fails on "
                + String.join(", ", advice.evaluation(advice.current()).unmet()) + ".";
    }

    private String cause() {
        return (stalls.observed().hasSharedStalls() ? "shared " : "")
                + (stalls.disk() ? "disk" : "pauses")
                + stalls.slowNode().map(node -> " of " + node).orElse("");
    }

    /** Names the failover time if it is long, or far longer than the known stalls need. Otherwise returns "". */
    private String longOutage() {
        Duration outage = advice.proposed().p90();
        TunedDeployment deployment = advisor.evaluator().deployment();
        // The limit on elections already allows for a stall that even the current setting does not tolerate.
        Duration stall = advice.reason() == Reason.RARE_ELECTIONS ? Duration.ZERO : advice.stall();
        Optional<Forecast> faster = advice.grid()
                .filter(each -> advice.evaluation(each).verdict() == Verdict.VALID)
                .best(advisor.preferences().required(deployment, stall))
                .filter(each -> each.median().compareTo(advice.proposed().median()) < 0);
        boolean needless = advice.decision() == Decision.KEEP
                && advice.reason() != Reason.GAIN_NOT_CONFIRMED
                && faster.filter(each -> Advisor.isMuchFaster(each, advice.current()))
                        .isPresent();
        if (!needless && outage.compareTo(advisor.maxOutage()) <= 0) {
            return "";
        }
        boolean limited = deployment.limits().failover().isPresent();
        return " A leader failure blocks writes for " + format(outage) + " (p90)"
                + faster.map(each -> ", but only for " + format(each.p90()) + " with " + name(each))
                        .orElse("")
                + (limited ? "." : "; state your limit with --max-outage.");
    }

    /** Returns the leader stall that a setting with the full margin tolerates. */
    private Duration required() {
        return advisor.preferences().required(advisor.evaluator().deployment(), advice.stall());
    }

    private String tradeOff() {
        Forecast current = advice.current();
        Forecast other = advice.proposed();
        return outlook(current)
                .map(now ->
                        " Writes are then blocked for " + compare(outlook(other).orElseThrow(), now)
                                + ", and for " + format(other.median()) + " instead of " + format(current.median())
                                + " per leader crash.")
                .orElse("");
    }

    private String compare(StallForecast other, StallForecast current) {
        String then = seconds(other.unavailableSeconds().mean());
        String now = seconds(current.unavailableSeconds().mean());
        return then.equals(now) ? now + " " + horizon() + " as now" : then + " instead of " + now + " " + horizon();
    }

    /** Returns the other bound of the downtime, if the data cannot show whether the stalls coincide. */
    private Optional<String> ifCoinciding() {
        return Stream.of(advice.current(), advice.proposed())
                .distinct()
                .flatMap(setting -> option(setting).stream())
                .flatMap(option -> option.ifCoinciding().stream()
                        .map(together -> "with " + name(option.forecast()) + " for "
                                + seconds(option.outlook()
                                        .orElseThrow()
                                        .unavailableSeconds()
                                        .mean()) + " (independent) or "
                                + seconds(together.unavailableSeconds().mean()) + " (coinciding)"))
                .reduce((now, then) -> now + ", and " + then)
                .map(bounds -> "The data cannot show whether stalls coincide. Writes are blocked " + bounds + " "
                        + horizon() + ".");
    }

    private String horizon() {
        return stalls.horizon().toDays() == 1 ? "per day" : "in " + ClusterDiagnosis.span(stalls.horizon());
    }

    private static String seconds(double seconds) {
        return ClusterDiagnosis.span(Duration.ofMillis(Math.round(seconds * 1000)));
    }

    private String longestStall() {
        return stalls.longestBucket().map(ClusterDiagnosis::range).orElse(format(stalls.longest()));
    }

    /**
     * Returns the sentences that justify the decision.
     *
     * @param command the command that tunes the same cluster if {@code --pause} is added
     */
    List<String> reasons(String command) {
        Forecast current = advice.current();
        Forecast proposed = advice.proposed();
        String tolerates = name(current) + " tolerates leader stalls of up to " + format(current.toleratedPause());
        String longest = stalls.longest().isZero()
                ? (stalls.observed().isEmpty() ? "." : ", and none was measured.")
                : ", and the longest is " + longestStall() + ".";
        List<String> reasons = new ArrayList<>();
        reasons.add(current.works() ? tolerates + longest : "With " + name(current) + ", elections do not converge.");
        switch (advice.reason()) {
            case TOLERATES_STALLS, TOO_LITTLE_TO_SHORTEN, GAIN_NOT_CONFIRMED, NOT_COMPARED -> {}
            case RARE_ELECTIONS ->
                reasons.add("Such a stall can trigger an election; see the row on needless elections.");
            case LIMITS_UNMET -> {
                if (advice.evaluation(current).unmet().contains(Requirement.FAILOVER)) {
                    advice.grid()
                            .best(advice.stall())
                            .ifPresent(fastest -> reasons.add("The fastest setting that tolerates the stalls is "
                                    + name(fastest) + ", with a p90 of " + format(fastest.p90()) + "."));
                }
            }
            case FASTER_FAILOVER ->
                reasons.add(name(proposed) + " still tolerates " + format(proposed.toleratedPause())
                        + ", and fails over in " + format(proposed.median()) + " instead of "
                        + format(current.median()) + ".");
            case FEWER_ELECTIONS -> {
                reasons.add(name(proposed) + " tolerates " + format(proposed.toleratedPause())
                        + outlook(current)
                                .filter(outlook -> outlook.elections().mean() > 0)
                                .map(outlook -> ", which in the simulation cuts needless elections from "
                                        + number(outlook.elections().mean())
                                        + " to "
                                        + number(outlook(proposed)
                                                .orElseThrow()
                                                .elections()
                                                .mean())
                                        + " " + horizon() + ".")
                                .orElse("."));
                if (stalls.observed().logs().isPresent()
                        && stalls.observed().elections(ClusterLogs.Cause.STALL).isEmpty()) {
                    reasons.add("This is a precaution: in the logs, no stall is seen to cause an election.");
                }
                if (stalls.longest().compareTo(proposed.toleratedPause()) > 0) {
                    reasons.add("The few stalls above " + format(proposed.toleratedPause())
                            + " may still trigger one; find their cause.");
                }
                reasons.add("Writes still wait for a stalled leader, so also fix the " + cause() + "."
                        + (stalls.hasRates()
                                        && advisor.evaluator()
                                                .deployment()
                                                .pause()
                                                .isEmpty()
                                ? " To accept the elections instead, raise --max-elections."
                                : ""));
            }
            case STALLS_TOO_LONG -> {
                advisor.evaluator()
                        .deployment()
                        .limits()
                        .failover()
                        .ifPresent(limit -> reasons.add("No setting tolerates that and fails over within "
                                + format(limit) + " (--max-outage)."));
                if (advice.stall().compareTo(stalls.longest()) < 0) {
                    reasons.add("To accept an election for the longest stalls, tune for the next one: " + command
                            + " --pause " + advice.stall().plusNanos(999_999).toMillis() + "ms");
                }
            }
        }
        if (advice.decision() != Decision.FIX) {
            // A current setting that fails has its own sentence.
            decidedBy()
                    .filter(found -> !found.setting().equals(name(current)))
                    .map(Drawback::sentence)
                    .or(() -> Optional.of("No other simulated setting fails over faster.")
                            .filter(_ -> advice.decision() == Decision.KEEP))
                    .ifPresent(reasons::add);
        }
        if (advice.decision() == Decision.CHANGE && proposed.toleratedPause().compareTo(required()) < 0) {
            reasons.add("It lacks the margin: no setting that tolerates " + format(required())
                    + " is known to fail over within " + format(advisor.maxOutage()) + " (--margin, --max-outage).");
        }
        ifCoinciding().ifPresent(reasons::add);
        conditions.timeouts().pauseWarning(stalls.longest()).ifPresent(reasons::add);
        return reasons;
    }

    /** Returns what the change costs. */
    List<String> costs() {
        Forecast current = advice.current();
        Forecast proposed = advice.proposed();
        List<String> costs = new ArrayList<>();
        costs.add(
                proposed.p90().compareTo(current.p90()) > 0
                        ? "After a leader crash, writes fail for " + format(proposed.p90()) + " instead of "
                                + format(current.p90()) + " (p90)."
                        : "A leader stall above " + format(proposed.toleratedPause())
                                + " can trigger an election; with " + name(current) + ", it takes "
                                + format(current.toleratedPause()) + ".");
        if (assumed) {
            return costs; // a new cluster needs no rollout
        }
        costs.addAll(conditions.timeouts().sideEffects(current.timeouts(), proposed.timeouts()));
        costs.add("All members need the same values, so restart them one at a time.");
        if (!Advisor.canFollow(current.timeouts(), proposed.timeouts())
                || !Advisor.canFollow(proposed.timeouts(), current.timeouts())) {
            Timeouts from = current.timeouts();
            Timeouts to = proposed.timeouts();
            Timeouts between = new Timeouts(
                    Collections.min(List.of(from.heartbeat(), to.heartbeat())),
                    Collections.max(List.of(from.election(), to.election())));
            costs.add("Go through "
                    + (conditions.timeouts().timer() == TimeoutModel.Timer.TICKING
                            ? "the intermediate setting " + conditions.describe(between)
                            : "intermediate settings whose minimums differ by less than a factor of two")
                    + ", or members may time out between heartbeats meanwhile.");
        }
        return costs;
    }

    /** Returns the simulated settings, and the zones if there are several. */
    List<Table> tables(boolean changes) {
        List<Table> tables = new ArrayList<>(List.of(settings(changes, compared)));
        Map<String, Forecast> zones = advisor.byLeaderZone(advice.proposed().timeouts());
        if (!zones.isEmpty()) {
            Topology topology = conditions.topology();
            tables.add(Table.of(
                    name(advice.proposed()) + " by the leader's zone (simulated)",
                    List.of("zone", "quorum round trip", "failover p50", "p90", "tolerates"),
                    topology.nodesByZone().entrySet().stream()
                            .map(zone -> row(
                                    Objects.requireNonNull(zones.get(zone.getKey())),
                                    zone.getKey(),
                                    format(topology.quorumRoundTrip(
                                            zone.getValue().get(0)))))));
        }
        return tables;
    }

    /** Returns the settings that fit on one screen. */
    Table tradeOffs(boolean changes) {
        return settings(changes, nearest());
    }

    /**
     * Returns the user's own choices, or else three settings: the current one, the proposed one, and their neighbors.
     */
    private List<Advice.Option> nearest() {
        List<Advice.Option> all = compared;
        int current = option(advice.current()).map(all::indexOf).orElse(0);
        int proposed = option(advice.proposed()).map(all::indexOf).orElse(0);
        return IntStream.range(0, all.size())
                .boxed()
                .sorted(Comparator.comparingInt((Integer i) ->
                                i == current || i == proposed ? 0 : 1 + Math.abs(2 * i - current - proposed))
                        .thenComparing(Comparator.reverseOrder()))
                .limit(advisor.preferences().choices().isEmpty() ? 3 : all.size())
                .sorted()
                .map(all::get)
                .toList();
    }

    private Table settings(boolean changes, List<Advice.Option> options) {
        List<String> headers = new ArrayList<>(List.of("setting", "failover p50", "p90", "tolerates"));
        if (stalls.hasRates()) {
            headers.add("needless elections " + horizon());
            headers.add("avoided");
            headers.add("writes blocked " + horizon());
        }
        if (stalls.mayCoincide()) {
            headers.add("if stalls coincide");
        }
        headers.add("");
        return Table.of(
                "Settings (simulated" + (stalls.hasRates() ? ", with 90% intervals)" : ")"),
                headers,
                options.stream().map(option -> {
                    List<String> cells = row(option.forecast(), name(option.forecast()));
                    option.outlook().ifPresent(outlook -> {
                        cells.add(estimate(outlook.elections(), ClusterDiagnosis::number));
                        double now = outlook(advice.current())
                                .orElseThrow()
                                .elections()
                                .mean();
                        cells.add(number(Math.max(0, now - outlook.elections().mean())));
                        cells.add(estimate(outlook.unavailableSeconds(), AdviceText::seconds));
                    });
                    option.ifCoinciding()
                            .ifPresent(
                                    outlook -> cells.add(estimate(outlook.unavailableSeconds(), AdviceText::seconds)));
                    cells.add(remark(option.forecast(), changes));
                    return cells;
                }));
    }

    private String remark(Forecast setting, boolean changes) {
        List<String> remarks = new ArrayList<>();
        if (setting.equals(advice.current())) {
            remarks.add(assumed ? "assumed" : "current");
        } else if (changes && setting.equals(advice.proposed())) {
            remarks.add("recommended");
        }
        drawback(setting).map(Drawback::mark).ifPresent(remarks::add);
        return String.join("; ", remarks);
    }

    private static List<String> row(Forecast forecast, String... labels) {
        List<String> cells = new ArrayList<>(List.of(labels));
        cells.add(forecast.works() ? format(forecast.median()) : "never");
        cells.add(forecast.works() ? format(forecast.p90()) : "never");
        cells.add(forecast.toleratedPause().isZero() ? "no stall" : format(forecast.toleratedPause()));
        return cells;
    }

    /** Formats a mean and its interval, such as {@code 14 (9 to 21)}. */
    static String estimate(StallForecast.Estimate estimate, DoubleFunction<String> format) {
        String low = format.apply(estimate.low());
        String high = format.apply(estimate.high());
        return format.apply(estimate.mean()) + (low.equals(high) ? "" : " (" + low + " to " + high + ")");
    }

    /** Returns what the data cannot show. */
    List<String> caveats() {
        Observations observed = stalls.observed();
        List<String> caveats = new ArrayList<>();
        if (observed.isEmpty()) {
            return stalls.hasRates()
                    ? caveats
                    : List.of("To estimate elections per day, add --from-logs, --from-metrics or --fsync-spikes.");
        }
        Duration memberTime = observed.span()
                .multipliedBy(observed.membersCovering(observed.span().dividedBy(2)));
        caveats.add(
                stalls.hasRates()
                        ? "The data covers " + ClusterDiagnosis.span(memberTime) + " of member time, so a longer stall"
                                + " could still hit the leader once every "
                                + ClusterDiagnosis.span(memberTime.dividedBy(RULE_OF_THREE))
                                + ". The forecasts include only the stalls in the data."
                        : "The data covers too little time to estimate how often stalls occur.");
        if (observed.metrics().isEmpty()) {
            caveats.add(conditions.timeouts().unloggedStalls());
        } else if (observed.logs().isEmpty() && stalls.longest().compareTo(StallProfile.LONG) > 0) {
            caveats.add("A histogram gives the longest fsync only within a factor of two, so its upper bound was"
                    + " used. Add --from-logs for exact lengths.");
        }
        caveats.remove("");
        return caveats;
    }

    private String name(Forecast setting) {
        return conditions.describe(setting.timeouts());
    }
}
