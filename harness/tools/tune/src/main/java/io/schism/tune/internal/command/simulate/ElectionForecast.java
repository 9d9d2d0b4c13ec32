package io.schism.tune.internal.command.simulate;

import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.Formats;
import io.schism.simulation.ClusterModel;
import io.schism.simulation.FailoverStatistics;
import io.schism.simulation.LeaderPauses;
import io.schism.simulation.Times;
import io.schism.tune.internal.Topology;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Simulated failover times and pause tolerance.
 *
 * @param toleratedPause the longest leader pause that causes no election, even in an idle cluster
 * @param slowSyncs the fraction of fsyncs that stall the leader for longer than that
 * @param byZone the failover times by the zone of the failed leader; empty if there is only one zone
 * @param pause the value of {@code --pause}, if any
 * @param elections the fraction of such pauses that cause an election
 */
record ElectionForecast(
        int trials,
        FailoverStatistics outages,
        Duration toleratedPause,
        double slowSyncs,
        Map<String, Times> byZone,
        @Nullable Duration pause,
        double elections) {
    private static final int PAUSES = 1000;

    static ElectionForecast of(
            ClusterModel model,
            Topology topology,
            FailoverStatistics.Way way,
            int trials,
            long seed,
            @Nullable Duration pause) {
        ClusterModel idle = model.withClients(false); // an idle cluster detects a pause soonest
        Duration toleratedPause = LeaderPauses.longestToleratedPause(idle, PAUSES, seed);
        Map<String, Times> byZone = new LinkedHashMap<>();
        if (!topology.isUniform()) {
            topology.nodesByZone()
                    .forEach((zone, nodes) -> byZone.put(
                            zone,
                            FailoverStatistics.simulate(model.withLeaders(nodes), way, trials, seed)
                                    .served()));
        }
        return new ElectionForecast(
                trials,
                FailoverStatistics.simulate(model, way, trials, seed),
                toleratedPause,
                model.protocol().stallsOnSync() ? model.syncsLongerThan(toleratedPause) : 0,
                byZone,
                pause,
                pause == null ? 0 : LeaderPauses.elections(idle, pause, PAUSES, seed));
    }

    /** Formats the forecast for the console. */
    String text(String conditions, int nodes) {
        StringBuilder text = new StringBuilder(conditions).append("\n\n");
        Times failovers = outages.served();
        if (outages.givenUp() > 0.5) {
            return text.append("These timeouts do not work. In ")
                    .append(percent(outages.givenUp()))
                    .append(" of ")
                    .append(Formats.count(trials, "trial"))
                    .append(" the cluster did not recover. ")
                    .append(
                            nodes == 2
                                    ? "One of two nodes is not a quorum.\n"
                                    : "The election timeout must be well above the round-trip time plus the disk latency.\n")
                    .toString();
        }
        text.append("Failover time after a leader failure: p50 ")
                .append(SimulateCommand.time(failovers.median()))
                .append(", p90 ")
                .append(SimulateCommand.time(failovers.percentile(90)))
                .append(", p99 ")
                .append(SimulateCommand.time(failovers.percentile(99)))
                .append(".\n");
        byZone.forEach((zone, times) -> text.append("  with the leader in zone ")
                .append(zone)
                .append(": p50 ")
                .append(SimulateCommand.time(times.median()))
                .append(", p90 ")
                .append(SimulateCommand.time(times.percentile(90)))
                .append("\n"));
        text.append(
                toleratedPause.isZero()
                        ? "Even short leader pauses cause an election.\n"
                        : "Leader pauses of up to " + SimulateCommand.time(toleratedPause) + " cause no election.\n");
        if (slowSyncs >= 0.0005) {
            text.append("An fsync pauses the leader, and ")
                    .append(percent(slowSyncs))
                    .append(
                            " of these fsyncs last longer, so the leader is replaced repeatedly while clients write.\n");
        }
        if (pause != null) {
            text.append("A pause of ")
                    .append(SimulateCommand.time(pause))
                    .append(" causes an election in ")
                    .append(percent(elections))
                    .append(" of trials.\n");
        }
        if (outages.severalRounds() >= 0.05) {
            text.append(percent(outages.severalRounds())).append(" of the elections need more than one candidate.\n");
        }
        return text.toString();
    }

    String json(String conditions) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("simulated", true);
        object.put("conditions", conditions);
        object.put("trials", trials);
        object.put("failoverMs", millis(outages.served()));
        object.put("detectionMs", millis(outages.detected()));
        object.put("electionMs", millis(outages.elected()));
        object.put("severalCandidates", outages.severalRounds());
        object.put("neverRecovered", outages.givenUp());
        object.put("toleratedPauseMs", toleratedPause.toNanos() / 1e6);
        object.put("fsyncsAboveToleratedPause", slowSyncs);
        Map<String, Map<String, Double>> zones = new LinkedHashMap<>();
        byZone.forEach((zone, times) -> zones.put(zone, millis(times)));
        object.put("failoverMsByLeaderZone", zones);
        if (pause != null) {
            object.put("pauseMs", pause.toNanos() / 1e6);
            object.put("pauseCostsElection", elections);
        }
        return Json.line(object) + "\n";
    }

    private static Map<String, Double> millis(Times times) {
        Map<String, Double> millis = new LinkedHashMap<>();
        millis.put("median", times.median().toNanos() / 1e6);
        millis.put("p90", times.percentile(90).toNanos() / 1e6);
        millis.put("p99", times.percentile(99).toNanos() / 1e6);
        millis.put("longest", times.longest().toNanos() / 1e6);
        return millis;
    }

    private static String percent(double fraction) {
        return String.format(Locale.ROOT, fraction > 0 && fraction < 0.01 ? "%.1f%%" : "%.0f%%", fraction * 100);
    }
}
