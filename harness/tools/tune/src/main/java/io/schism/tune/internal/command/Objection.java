package io.schism.tune.internal.command;

import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.text.Formats;
import io.schism.results.spi.result.ScopeItem;
import io.schism.simulation.StallForecast;
import io.schism.tune.internal.Advice;
import io.schism.tune.internal.Advisor;
import io.schism.tune.internal.Evaluator;
import io.schism.tune.internal.Forecast;
import io.schism.tune.internal.Requirement;
import io.schism.tune.internal.TunedDeployment;
import io.schism.tune.internal.command.simulate.TimeoutArguments;
import io.schism.tune.internal.input.MetricsFile;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.ClusterLogs.Cause;
import io.schism.tune.internal.observation.ClusterLogs.Election;
import io.schism.tune.internal.observation.ClusterLogs.Setting;
import io.schism.tune.internal.observation.ClusterMetrics;
import io.schism.tune.internal.observation.LeaderlessMembers;
import io.schism.tune.internal.observation.Observations;
import io.schism.tune.internal.observation.Period;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A reason why the observations cannot support a decision. Most rule out keeping or changing a setting.
 *
 * @param text what is missing or inconsistent, and how to supply it
 */
record Objection(Reach reach, String text) {
    /** Less data than this approves no setting. */
    static final Duration MIN_SPAN = Duration.ofMinutes(10);
    /** The data refutes a forecast if one has twice the elections of the other, and this many more. */
    private static final int REFUTING_ELECTIONS = 5;
    /** The same allowance for the time without a leader. */
    private static final int REFUTING_SECONDS = 10;

    /** What an objection calls into question. */
    enum Reach {
        /** The forecasts are less certain, but the decision stands. */
        PRECISION,
        /** The current setting is a guess, which is enough to leave it alone, but not to meet a limit. */
        SETTING,
        /** There may be more trouble than was seen. What was seen still has to be fixed. */
        COMPLETENESS,
        /** Stalls may not be the main problem, unless no timeout tolerates them. */
        CAUSE,
        /** The simulation does not describe this cluster. */
        MODEL
    }

    /** Returns whether the setting that was evaluated may not be the one in use. */
    boolean doubtsSetting() {
        return reach == Reach.SETTING || reach == Reach.MODEL;
    }

    /** Returns whether this stands against the result of a check. */
    boolean rulesOutCheck() {
        return reach != Reach.PRECISION;
    }

    boolean rulesOut(Advice advice, Advisor advisor) {
        TunedDeployment deployment = advisor.evaluator().deployment();
        return switch (reach) {
            case PRECISION -> false;
            // No acceptable setting tolerates a stall that outlasts the limit on failover time.
            case SETTING ->
                advice.decision() == Advice.Decision.KEEP
                        ? deployment.limits().failover().isPresent()
                        : advice.reason() != Advice.Reason.STALLS_TOO_LONG
                                || deployment.stalls().longest().compareTo(advisor.maxOutage()) <= 0;
            case COMPLETENESS -> advice.decision() != Advice.Decision.FIX;
            case CAUSE -> advice.reason() != Advice.Reason.STALLS_TOO_LONG;
            case MODEL -> true;
        };
    }

    /**
     * Returns the reasons to believe that the logs do not show the longest stall.
     *
     * @param pauseStated whether the user stated the pause that accounts for unexplained elections
     */
    static List<Objection> toLogs(Observations observed, ClusterLogs logs, boolean pauseStated) {
        List<Objection> found = new ArrayList<>();
        for (Cause cause : List.of(Cause.UNEXPLAINED, Cause.QUORUM_LOST, Cause.HIGHER_TERM)) {
            List<Election> elections = logs.elections(cause);
            if (!elections.isEmpty() && !(pauseStated && cause == Cause.UNEXPLAINED)) {
                boolean dominant =
                        elections.size() > logs.elections(Cause.STALL).size()
                                && !Advisor.isRare(elections.size(), logs.span());
                List<String> terms = elections.stream()
                        .map(each -> "term " + each.term() + " (" + each.source() + ")")
                        .toList();
                String unexplained = (observed.hasAllLogs() ? "If" : "Include the logs of all members or, if")
                        + " the leader was paused, add the length, such as --pause 2s.";
                String hint = switch (cause) {
                    case QUORUM_LOST ->
                        "The leader did not hear from its quorum; check its links, and the followers for stalls.";
                    case HIGHER_TERM -> "No timeout prevents these; enable pre-vote first.";
                    default -> unexplained;
                };
                String text = "the logs contain " + Formats.count(elections.size(), "election")
                        + (cause == Cause.HIGHER_TERM
                                ? " that a follower forced: "
                                : " that no logged pause explains: ")
                        + ClusterDiagnosis.abbreviated(terms) + ". " + hint;
                found.add(new Objection(
                        dominant ? Reach.CAUSE : cause == Cause.HIGHER_TERM ? Reach.COMPLETENESS : Reach.PRECISION,
                        text));
            }
        }
        if (!logs.unparsed().isEmpty()) {
            found.add(incomplete("could not parse "
                    + Formats.count(logs.unparsed().size(), "line") + " that may report a stall or an election: "
                    + ClusterDiagnosis.abbreviated(logs.unparsed())
                    + ". Export the logs again, or remove such lines."));
        }
        if (logs.inconsistentTerms() > 0) {
            found.add(incomplete("the logs do not account for " + Formats.count(logs.inconsistentTerms(), "term")
                    + ". Pass the unfiltered logs"
                    + (observed.hasAllLogs() ? "." : " of all members of one cluster.")));
        }
        return found;
    }

    /** Returns the reasons why the absence of trouble from the observations proves nothing. */
    static List<Objection> toInput(Observations observed) {
        return toInput(observed, false);
    }

    static List<Objection> toInput(Observations observed, boolean pauseStated) {
        List<Objection> found = new ArrayList<>(
                observed.logs().map(logs -> toLogs(observed, logs, pauseStated)).orElse(List.of()));
        observed.logs()
                .map(logs -> logs.others().unreadable())
                .filter(files -> !files.isEmpty())
                .ifPresent(files -> found.add(incomplete("some files were not understood: "
                        + ClusterDiagnosis.abbreviated(files) + ". Convert them to text, or leave them out.")));
        found.addAll(
                0,
                DataScope.of(observed).items().stream()
                        .filter(ScopeItem::preventsValid)
                        .map(item -> incomplete(item.omission().orElseThrow().detail() + "."))
                        .toList());
        LeaderlessMembers.of(observed).ifPresent(members -> found.add(0, toLeaderless(members)));
        for (ClusterMetrics.Member member : observed.measured()) {
            member.lacking()
                    .ifPresent(metric -> found.add(incomplete("the metrics of " + member.name() + " lack " + metric
                            + ", so they do not show how often it stalls. Save its whole /metrics page.")));
        }
        boolean onlyExcerpts = observed.logs().isEmpty()
                && observed.metrics().isPresent()
                && observed.measuredInFull().isEmpty();
        if (!onlyExcerpts && observed.span().compareTo(MIN_SPAN) < 0) {
            found.add(incomplete("the data covers only " + ClusterDiagnosis.span(observed.span())
                    + ". Collect at least " + ClusterDiagnosis.span(MIN_SPAN) + ", and preferably a week."));
        }
        if (observed.logs().filter(ClusterLogs::verbose).isEmpty()
                && observed.measured().stream()
                        .noneMatch(member -> member.leaderChanges().isPresent()
                                && member.logSyncs().count() > 0)) {
            found.add(incomplete("the data would not show elections and stalls. Add logs at the info level, or"
                    + " complete metrics from a time when clients write."));
        }
        return found;
    }

    /**
     * Returns all objections to advice, including disagreements between the sources and the simulation.
     *
     * @param predicted the elections that the stalls should have caused in the observed time
     */
    static List<Objection> toAdvice(Evaluator evaluator, CurrentSetting setting, Optional<StallForecast> predicted) {
        TunedDeployment deployment = evaluator.deployment();
        Observations observed = deployment.stalls().observed();
        TimeoutModel model = deployment.conditions().timeouts();
        List<Objection> found =
                new ArrayList<>(toInput(observed, deployment.pause().isPresent()));
        Timeouts current = setting.timeouts();
        for (Setting logged : observed.settings()) {
            if (logged.complete()
                    ? !logged.timeouts().equals(current)
                    : !logged.timeouts().heartbeat().equals(current.heartbeat())) {
                found.add(incomplete(
                        "a member last logged " + model.describe(logged.timeouts()) + ", not " + model.describe(current)
                                + ". Give all members the same setting, and pass logs that show it."));
            } else if (!logged.preVote()) {
                found.add(incomplete("a member runs without pre-vote, which the simulation assumes. Enable it."));
            }
        }
        Duration tolerated = evaluator.forecast(current).toleratedPause();
        Instant lastDay = observed.logs()
                .flatMap(ClusterLogs::period)
                .map(Period::to)
                .orElse(Instant.EPOCH)
                .minus(Duration.ofDays(1));
        long recent = observed.logs().stream()
                .flatMap(logs -> logs.stalls().stream())
                .filter(stall -> stall.end().isAfter(lastDay))
                .filter(stall -> stall.length().compareTo(tolerated) > 0)
                .count();
        if (!evaluator.evaluate(current).unmet().contains(Requirement.ELECTIONS)
                && recent > 1
                && observed.span().toDays() > 1) {
            found.add(incomplete("stalls that can trigger an election are rare on average, but the last day has "
                    + recent + ". Pass only the data since they began."));
        }
        long happened = Math.max(
                observed.logs().map(logs -> logs.elections().size()).orElse(0),
                observed.metrics()
                        .flatMap(metrics -> metrics.witness().leaderChanges())
                        .orElse(0L));
        boolean assumed = setting.assumed();
        if (predicted
                .filter(forecast -> forecast.elections().low() >= 2 * happened + REFUTING_ELECTIONS)
                .isPresent()) {
            found.add(new Objection(
                    assumed ? Reach.MODEL : Reach.CAUSE,
                    "the data refutes the " + (assumed ? "assumed" : "current") + " setting, " + model.describe(current)
                            + ": its stalls would have caused far more elections than the " + happened
                            + " that it shows. "
                            + (assumed ? "State your setting with --current. " : "")
                            + (observed.hasAllLogs()
                                    ? "Check that the clocks agree, and whether the hosts pause together."
                                    : "The logs of all members would show whether they stall together.")));
        }
        predicted.flatMap(forecast -> toReplay(observed, tolerated, forecast)).ifPresent(found::add);
        observed.metrics()
                .filter(metrics -> !metrics.witness().isExcerpt())
                .flatMap(metrics -> toCounters(observed, metrics, evaluator.forecast(current), predicted))
                .ifPresent(found::add);
        if (assumed && found.stream().noneMatch(objection -> objection.reach == Reach.MODEL)) {
            found.add(new Objection(
                    Reach.SETTING,
                    "the data does not state your setting. Pass your configuration file with --current or, if you run with "
                            + model.describe(current) + ", add --current " + TimeoutArguments.spell(current, model)
                            + "."));
        }
        return found;
    }

    /** Objects if the logged stalls did far more harm than their replay. Briefer ones predate the current setting. */
    private static Optional<Objection> toReplay(Observations observed, Duration tolerated, StallForecast replay) {
        List<Election> caused = observed.elections(Cause.STALL).stream()
                .filter(election -> election.stall().orElseThrow().length().compareTo(tolerated) > 0)
                .toList();
        Duration outage = caused.stream().map(Election::leaderless).reduce(Duration.ZERO, Duration::plus);
        if (caused.size() < 2 * replay.elections().high() + REFUTING_ELECTIONS
                && outage.toSeconds() < 2 * replay.unavailableSeconds().high() + REFUTING_SECONDS) {
            return Optional.empty();
        }
        return Optional.of(new Objection(
                Reach.CAUSE,
                "the simulation disagrees with the logs. It yields "
                        + ClusterDiagnosis.number(replay.elections().mean())
                        + " elections and "
                        + ClusterDiagnosis.number(replay.unavailableSeconds().mean())
                        + " s of blocked writes, but the stalls caused " + caused.size()
                        + " and left the cluster without a leader for "
                        + ClusterDiagnosis.span(outage) + ". Look for another cause, beginning at "
                        + caused.get(0).source() + "."));
    }

    /** Compares the counted leader changes with those that the logs, the restarts and the slow fsyncs explain. */
    private static Optional<Objection> toCounters(
            Observations observed, ClusterMetrics metrics, Forecast current, Optional<StallForecast> predicted) {
        ClusterMetrics.Member witness = metrics.witness();
        long counted = witness.leaderChanges().orElse(0L);
        List<Instant> elections = observed.logs().stream()
                .flatMap(logs -> logs.elections().stream())
                .map(Election::time)
                .toList();
        String count =
                "the metrics count " + Formats.count(counted, "leader change") + " on " + witness.name() + ", but ";
        long logged = elections.stream().filter(witness.period()::contains).count();
        if (witness.leaderChanges().isPresent() && witness.restarts() == 0 && logged > 2 * counted + 2) {
            return Optional.of(
                    incomplete(count + "the logs show " + logged + " in that time. Pass the data of one cluster."));
        }
        Period widened =
                new Period(witness.period().from(), witness.period().to().plus(MetricsFile.PAGE_TIME_ERROR));
        long slowSyncs = metrics.total(
                member -> member.logSyncs().countAbove(current.toleratedPause().dividedBy(2)));
        long byLogs = elections.stream().filter(widened::contains).count()
                + observed.logs().map(ClusterLogs::reconnections).orElse(0L);
        long bySyncs = Math.round(
                predicted.map(forecast -> forecast.elections().high()).orElse(0.0));
        long byMetrics = metrics.total(ClusterMetrics.Member::restarts) + Math.min(slowSyncs, bySyncs);
        long explained = Math.max(byLogs, byMetrics);
        boolean supplied = observed.logs()
                .flatMap(ClusterLogs::period)
                .filter(period -> period.with(witness.period())
                                .length()
                                .compareTo(period.length().plus(MIN_SPAN))
                        <= 0)
                .isPresent();
        String hint = supplied && observed.hasAllLogs()
                ? "Check that the logs are unfiltered, and of the same cluster."
                : "Add --from-logs of all members for " + witness.period() + ".";
        return counted - explained <= witness.span().toDays() * Advisor.NEGLIGIBLE_ELECTIONS
                ? Optional.empty()
                : Optional.of(new Objection(
                        counted > 2 * explained ? Reach.CAUSE : Reach.COMPLETENESS,
                        count + "logged elections, restarts and slow fsyncs explain at most " + explained + ". "
                                + hint));
    }

    private static Objection toLeaderless(LeaderlessMembers members) {
        String own = "the data of " + ClusterDiagnosis.abbreviated(members.names()) + " ends without a leader";
        return incomplete(
                switch (members.quorum()) {
                    case LOST -> "the data ends without a leader. Restore the quorum first.";
                    case INTACT ->
                        "the quorum is intact, but does not include " + ClusterDiagnosis.abbreviated(members.names())
                                + ". Reconnect every member first.";
                    case UNKNOWN -> own + ". Check whether the other members have one, and add their data.";
                });
    }

    private static Objection incomplete(String text) {
        return new Objection(Reach.COMPLETENESS, text);
    }
}
