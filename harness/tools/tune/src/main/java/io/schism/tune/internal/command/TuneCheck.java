package io.schism.tune.internal.command;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import io.schism.nemesis.spi.thread.Uninterrupted;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.Json;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.simulation.StallForecast;
import io.schism.tune.internal.Advisor;
import io.schism.tune.internal.Check;
import io.schism.tune.internal.Check.Result;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.FailoverTrials;
import io.schism.tune.internal.Forecast;
import io.schism.tune.internal.Goals;
import io.schism.tune.internal.KeepAliveClients;
import io.schism.tune.internal.KeepAliveClients.Disruption;
import io.schism.tune.internal.KeepAliveClients.Expirations;
import io.schism.tune.internal.Measurement;
import io.schism.tune.internal.SessionCheck;
import io.schism.tune.internal.Spike;
import io.schism.tune.internal.SpikeTrial;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code schism tune --check}: tests one setting on a real cluster. An interrupt ends the measurement early.
 *
 * @param machine a note about the test machine, or empty
 */
record TuneCheck(Way way, Duration budget, long seed, Path directory, String machine, PrintWriter progress) {
    /**
     * The result of a check.
     *
     * @param success the headline if there are no findings
     * @param details the lines that follow the headline
     * @param data the members that follow the verdict and the findings in JSON
     */
    record Report(
            @JsonUnwrapped Result result,
            @JsonIgnore String success,
            @JsonIgnore List<String> details,
            @JsonUnwrapped @Nullable Record data) {
        static Report unmeasured(Verdict verdict, List<String> findings, @Nullable Record data) {
            return new Report(new Result(verdict, findings), "", List.of(), data);
        }

        String text() {
            String headline = result.findings().isEmpty() ? success : String.join("\n         ", result.findings());
            return (result.verdict() + "  " + headline + "\n" + String.join("\n", details)).stripTrailing();
        }
    }

    private record Failovers(
            long heartbeatMs,
            long electionTimeoutMs,
            @Nullable String software,
            TuneJson.@Nullable Measured measured,
            TuneJson.@Nullable Simulated simulated) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Sessions(
            long sessionTimeoutMs,
            long pauseMs,
            @Nullable Long grantedMs,
            @JsonAnyGetter Map<String, Ended> byDisruption,
            @Nullable Double simulatedShare) {}

    private record Ended(int ended, int leases) {}

    private record Spikes(
            String software,
            long durationMs,
            int spikes,
            int leaderSpikes,
            int elections,
            StallForecast.Estimate predictedElections,
            String directory) {}

    /** The {@code tune.json} that {@code serve} lists. It uses the keys of the advice's file. */
    private record Summary(Verdict verdict, String reason, String conditions) {}

    /** Measures failovers, and the elections that leader pauses cause. */
    Report failovers(Check check) {
        Conditions conditions = check.conditions();
        Timeouts timeouts = check.timeouts();
        long heartbeat = timeouts.heartbeat().toMillis();
        long election = timeouts.election().toMillis();
        if (!check.staticProblems().isEmpty()) {
            return Report.unmeasured(
                    Verdict.INVALID, check.staticProblems(), new Failovers(heartbeat, election, null, null, null));
        }
        String software = announce("measuring failovers of", conditions, timeouts);
        Forecast simulated = Forecast.of(conditions, timeouts, way, conditions.sync(), seed);
        Measurement measured = new FailoverTrials(conditions, timeouts, way, check.pause(), seed)
                .measure(directory, FailoverTrials.MAX_FAILOVERS, budget, lost -> {});
        String outcome = !check.pause().isZero() || check.maxOutage().isPresent()
                ? " meets the requirements."
                : " works: the cluster recovered from every leader failure.";
        return conclude(
                check.evaluate(measured, simulated),
                software,
                conditions.describe(timeouts),
                outcome,
                details(check, software, measured, simulated),
                new Failovers(heartbeat, election, software, TuneJson.of(measured), TuneJson.of(simulated)));
    }

    /** Describes a measurement, without what is already a finding. */
    static List<String> details(Check check, String software, Measurement measured, Forecast simulated) {
        if (measured.isEmpty()) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        lines.add(TuneReport.summarize(measured, check.conditions().describe(check.timeouts()), software));
        if (measured.pausesWithElection() == 0 && simulated.toleratedPause().compareTo(check.pause()) >= 0) {
            TuneReport.pauses(measured, check.pause(), simulated).ifPresent(lines::add);
        }
        if (!measured.violatesConsistency()) {
            lines.add(TuneReport.describeConsistency(List.of(measured)));
        }
        return lines;
    }

    /** Counts the leases that expire despite keep-alives. */
    Report sessions(SessionCheck check) {
        long ttl = check.session().toMillis();
        long pause = check.pause().toMillis();
        if (!check.staticProblems().isEmpty()) {
            return Report.unmeasured(
                    Verdict.INVALID, check.staticProblems(), new Sessions(ttl, pause, null, Map.of(), null));
        }
        String software = announce("renewing leases of", check.conditions(), check.timeouts());
        KeepAliveClients.Result measured = new KeepAliveClients(check.conditions(), check.timeouts(), directory, seed)
                .measure(way, check.session(), check.pause(), budget);
        double simulated = check.simulated(measured, seed);
        List<String> details = new ArrayList<>();
        Map<String, Ended> ended = new LinkedHashMap<>();
        for (Disruption disruption : Disruption.of(check.pause())) {
            Expirations expired = measured.expired(disruption);
            ended.put(TuneJson.id(disruption), new Ended(expired.leases(), expired.of()));
            String outcome = " expired " + expired.leases() + " of " + Formats.count(expired.of(), "lease")
                    + (disruption == Disruption.CLIENT_PAUSES
                            ? " (simulated: " + Math.round(100 * simulated) + "%)."
                            : ".");
            details.add(disruption.describe(check.pause()) + (expired.of() == 0 ? " was not tested." : outcome));
        }
        if (measured.grantedTtl().compareTo(check.session()) > 0) {
            details.add(check.conditions().timeouts().displayName() + " granted "
                    + Timeouts.format(measured.grantedTtl()) + " instead: the minimum TTL is 1.5 election timeouts.");
        }
        String setting = "A session timeout of " + Timeouts.format(check.session());
        Sessions data = new Sessions(ttl, pause, measured.grantedTtl().toMillis(), ended, simulated);
        return conclude(check.evaluate(measured, seed), software, setting, " meets the requirements.", details, data);
    }

    /** Counts the elections of a cluster whose disks stall at random. */
    Report spikes(Conditions conditions, Timeouts timeouts, List<Spike> spikes) {
        String software = announce("injecting fsync spikes into", conditions, timeouts);
        SpikeTrial trial = SpikeTrial.run(conditions, timeouts, spikes, budget, directory, seed);
        Goals goals = new Goals(
                timeouts, conditions.stallsOf(spikes), true, 1, Goals.DEFAULT_MAX_OUTAGE, Goals.Objective.DOWNTIME);
        Advisor advisor = new Advisor(conditions, goals, Way.PAUSE, conditions.sync(), seed);
        StallForecast.Estimate predicted = elections(advisor, timeouts, trial.duration());
        Result result = trial.evaluate(elections(advisor, timeouts, Duration.ofDays(1)));
        String counts = "In " + Diagnosis.span(trial.duration()) + ", " + Formats.count(trial.spikes(), "spike")
                + " blocked an fsync, " + trial.leaderSpikes() + " of them on the leader. Elections: "
                + trial.elections() + "; simulated: " + AdviceText.estimate(predicted, Diagnosis::number) + ".";
        Spikes data = new Spikes(
                software,
                trial.duration().toMillis(),
                trial.spikes(),
                trial.leaderSpikes(),
                trial.elections(),
                predicted,
                directory.toString());
        return conclude(
                result,
                software,
                conditions.describe(timeouts),
                " tolerates these fsync spikes.",
                List.of(counts),
                data);
    }

    private static StallForecast.Estimate elections(Advisor advisor, Timeouts timeouts, Duration period) {
        return advisor.forecast(timeouts, period)
                .map(StallForecast::elections)
                .orElse(new StallForecast.Estimate(0, 0, 0));
    }

    /** Returns the system's name and version, or throws a usage error if the system rejects the timeouts. */
    private String announce(String activity, Conditions conditions, Timeouts timeouts) {
        try {
            String software = conditions.software(timeouts);
            progress.println(activity + " " + software + " on " + conditions.location() + " for up to "
                    + Timeouts.format(budget) + "; " + directory);
            progress.flush();
            return software;
        } catch (UsageException e) {
            throw new UsageException(String.valueOf(e.getMessage()).replaceFirst("^--set ", "--check "));
        }
    }

    private Report conclude(
            Result result, String software, String setting, String outcome, List<String> details, Record data) {
        String reason = result.findings().isEmpty() ? setting + outcome : String.join(" ", result.findings());
        Summary summary = new Summary(result.verdict(), reason, software + ". " + setting);
        Uninterrupted.run(() -> AtomicFile.write(directory.resolve(TuneCommand.RESULT), Json.line(summary) + "\n"));
        List<String> lines = Stream.concat(details.stream(), Stream.of(machine)).toList();
        return new Report(result, setting + outcome, lines, data);
    }
}
