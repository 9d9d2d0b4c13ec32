package io.schism.distribution.reference;

import io.schism.base.spi.text.Formats;
import io.schism.simulation.ClusterModel;
import io.schism.simulation.MeasuredElections;
import io.schism.simulation.NetworkSplit;
import io.schism.simulation.PublishedElections;
import io.schism.simulation.Times;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;

/**
 * Generates {@code elections.md}, which compares simulated with measured election times and lists the simulator's
 * results for network partitions.
 */
final class ElectionPage {
    private static final String INTRODUCTION = """
            # Simulated elections

            This page compares `./schism simulate` with measured elections and lists its results for partitions. See also [how to use it](../how-to/simulate-elections.md).
            Times are in milliseconds.

            ## Comparison with Ongaro's dissertation

            ![Solid lines are simulated, dashed ones published](elections.svg)

            Time without a leader, simulated / published, by percentile. The leader of five servers on a LAN was crashed 1,000 times; two of the four
            others had a shorter log and could not win. The minimum and mean disk write latency (0.5 ms, 4.5 ms) are fitted to all curves at once.

            """;

    private static final String WAN = """

            Five servers across the United States, 30 to 40 ms apart, timeouts of 300 to 600 ms. No parameter is fitted. The published values also come from a simulation.

            """;

    private static final String ETCD = """

            ## Comparison with etcd

            Time without a successful write after the leader of three local members was killed (etcd 3.4.23, no pre-vote, idle machine). No parameter is
            fitted. With so few trials the measured p90 is uncertain, so the last column gives its 95 % prediction interval according to the simulation.

            """;

    private static final String PARTITIONS = """

            ## Which partitions a cluster survives

            Each cell shows whether the cluster commits writes during the partition. Failover times are in election timeouts, and each cluster was
            simulated for WATCHED election timeouts. *Basic Raft*, as in the Raft paper, has neither PreVote nor CheckQuorum.
            """;

    private ElectionPage() {}

    static String text() {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        curves(page, "election timeout", PublishedElections.lan());
        page.append(WAN);
        curves(page, "servers", PublishedElections.wan());
        page.append(ETCD);
        etcd(page);
        page.append(PARTITIONS.replace("WATCHED", String.valueOf(NetworkSplit.OBSERVED_TIMEOUTS)));
        for (int nodes : new int[] {3, 5}) {
            partitions(page, nodes);
        }
        return page.toString();
    }

    private static void curves(StringBuilder page, String rowHeader, List<PublishedElections> curves) {
        List<Integer> percentiles = List.of(10, 50, 90, 99);
        row(page, rowHeader, percentiles, percentile -> "p" + percentile);
        row(page, "---", percentiles, percentile -> "---");
        for (PublishedElections curve : curves) {
            row(
                    page,
                    curve.name(),
                    percentiles,
                    percentile -> millis(curve.simulated().percentile(percentile))
                            + " / "
                            + curve.published().get(PublishedElections.PERCENTILES.indexOf(percentile)));
        }
    }

    private static void row(StringBuilder page, String rowHeader, List<Integer> values, IntFunction<String> cell) {
        page.append("| ").append(rowHeader);
        values.forEach(value -> page.append(" | ").append(cell.apply(value)));
        page.append(" |\n");
    }

    private static void etcd(StringBuilder page) {
        page.append(
                "| round trip | heartbeat / timeout | trials | median, simulated / measured | p90, simulated / measured |"
                        + " prediction interval of p90 |\n| --- | --- | --- | --- | --- | --- |\n");
        for (MeasuredElections measured : MeasuredElections.all()) {
            Times simulated = measured.simulated();
            List<Duration> predictionInterval = measured.p90Interval();
            page.append(String.format(
                    Locale.ROOT,
                    "| %d | %d / %d | %d | %s / %d | %s / %d | %s to %s |%n",
                    measured.roundTrip(),
                    measured.heartbeat(),
                    measured.electionTimeout(),
                    measured.trials(),
                    millis(simulated.median()),
                    measured.median(),
                    millis(simulated.percentile(90)),
                    measured.p90(),
                    millis(predictionInterval.get(0)),
                    millis(predictionInterval.get(1))));
        }
    }

    private static String millis(Duration time) {
        return String.valueOf(Math.round(time.toNanos() / 1e6));
    }

    private static void partitions(StringBuilder page, int nodes) {
        Duration heartbeat = Duration.ofMillis(10);
        Duration timeout = Duration.ofMillis(50);
        List<ClusterModel> models = List.of(
                ClusterModel.etcd(nodes, heartbeat, timeout),
                ClusterModel.ratis(nodes, heartbeat, timeout),
                ClusterModel.paper(nodes, timeout, timeout.multipliedBy(2)));
        page.append("\n### ").append(nodes).append(" nodes\n\n");
        page.append("| partition | etcd | Apache Ratis | Basic Raft |\n| --- | --- | --- | --- |\n");
        for (NetworkSplit partition : NetworkSplit.of(nodes)) {
            page.append("| ").append(partition.name());
            models.forEach(model -> page.append(" | ").append(describe(partition.simulate(model, 1))));
            page.append(" |\n");
        }
    }

    private static String describe(NetworkSplit.SplitEffect outcome) {
        if (outcome.served() == 0) {
            return "**unavailable**";
        }
        if (outcome.elections() == 0) {
            return "leader unchanged";
        }
        if (outcome.servedAtEnd()) {
            return String.format(Locale.ROOT, "failover after %.1f timeouts", outcome.pause())
                    + (outcome.elections() > 1 ? ", " + Formats.count(outcome.elections(), "election") : "");
        }
        return "**intermittent**, " + Formats.count(outcome.elections(), "election");
    }
}
