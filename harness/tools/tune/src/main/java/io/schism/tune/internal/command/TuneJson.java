package io.schism.tune.internal.command;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.simulation.StallForecast;
import io.schism.tune.internal.Advice;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.Distribution;
import io.schism.tune.internal.Drawback;
import io.schism.tune.internal.Forecast;
import io.schism.tune.internal.Measurement;
import io.schism.tune.internal.Requirement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonUnwrapped;

/** Converts the measured and simulated results of timeout settings to JSON. Times are in milliseconds. */
final class TuneJson {
    private TuneJson() {}

    record Measured(
            String setting,
            double heartbeatMs,
            double electionTimeoutMs,
            @JsonUnwrapped Metrics metrics,
            @Nullable Metrics virtual) {}

    record Metrics(
            int failovers,
            @JsonUnwrapped @Nullable Times times,
            int pauses,
            @Nullable Integer pausesWithElection,
            List<Stall> stalls,
            int spuriousElections,
            @Nullable String problem,
            String consistency,
            String consistencyReason,
            int operationsChecked) {}

    record Stall(String kind, double lengthMs, int trials, int elections) {}

    record Times(
            double failoverP50Ms,
            Interval failoverP50IntervalMs,
            double failoverP90Ms,
            Interval failoverP90IntervalMs,
            double failoverMaxMs,
            List<Double> failoversMs,
            @Nullable Double detectionP50Ms,
            @Nullable Double electionP50Ms) {}

    record Interval(@Nullable Double low, @Nullable Double high) {}

    record Simulated(
            double heartbeatMs,
            double electionTimeoutMs,
            long heartbeatPercent,
            double failoverP50Ms,
            double failoverP90Ms,
            double toleratedPauseMs,
            boolean works) {}

    record Option(
            @JsonUnwrapped Simulated setting,
            StallForecast.@Nullable Estimate elections,
            StallForecast.@Nullable Estimate unavailableSeconds,
            @Nullable StallForecast ifCoinciding,
            @Nullable Against drawback) {}

    record Against(String cause, String setting, List<String> requirements, String reason) {}

    record Candidate(@JsonUnwrapped Simulated setting, Verdict verdict, List<String> unmet) {}

    record Row(
            String name, String result, String limit, String value, String interval, String source, String finding) {}

    static Row of(Requirement row) {
        return new Row(row.name(), row.result(), row.limit(), row.value(), row.interval(), row.source(), row.finding());
    }

    static Measured of(Measurement measured, Conditions conditions) {
        Timeouts timeouts = measured.timeouts();
        return new Measured(
                conditions.describe(timeouts),
                millis(timeouts.heartbeat()),
                millis(timeouts.election()),
                metrics(measured),
                measured.virtual().map(TuneJson::metrics).orElse(null));
    }

    static Simulated of(Forecast simulated) {
        double heartbeat = millis(simulated.timeouts().heartbeat());
        double election = millis(simulated.timeouts().election());
        return new Simulated(
                heartbeat,
                election,
                Math.round(100 * heartbeat / election),
                millis(simulated.median()),
                millis(simulated.p90()),
                millis(simulated.toleratedPause()),
                simulated.works());
    }

    static @Nullable Against of(Optional<Drawback> drawback) {
        return drawback.map(
                        found -> new Against(id(found.cause()), found.setting(), found.requirements(), found.clause()))
                .orElse(null);
    }

    static Option of(Advice.Option option, Optional<Drawback> drawback) {
        return new Option(
                of(option.forecast()),
                option.outlook().map(StallForecast::elections).orElse(null),
                option.outlook().map(StallForecast::unavailableSeconds).orElse(null),
                option.ifCoinciding().orElse(null),
                of(drawback));
    }

    static Metrics metrics(Measurement measured) {
        return new Metrics(
                measured.lost().size(),
                measured.isEmpty() ? null : times(measured),
                measured.pauses(),
                measured.pauses() == 0 ? null : measured.pausesWithElection(),
                measured.stalls().stream()
                        .map(stall ->
                                new Stall(id(stall.kind()), millis(stall.length()), stall.trials(), stall.elections()))
                        .toList(),
                measured.spuriousElections(),
                measured.problem().orElse(null),
                measured.consistency().verdict().id(),
                measured.consistency().reason(),
                measured.consistency().operations());
    }

    private static Times times(Measurement measured) {
        Distribution outages = measured.outages();
        return new Times(
                millis(outages.median()),
                interval(outages.interval(50)),
                millis(outages.percentile(90)),
                interval(outages.strictInterval(90)),
                millis(outages.max()),
                measured.lost().stream().map(each -> millis(each.outage())).toList(),
                millis(measured.median(Measurement.Failover::detection)),
                millis(measured.median(Measurement.Failover::elected)));
    }

    private static Interval interval(Distribution.Interval interval) {
        return new Interval(millis(interval.low()), millis(interval.high()));
    }

    static String id(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static @Nullable Double millis(Optional<Duration> time) {
        return time.map(TuneJson::millis).orElse(null);
    }

    static Double millis(Duration time) {
        return Math.round(time.toNanos() / 1e4) / 100.0;
    }
}
