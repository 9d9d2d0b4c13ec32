package io.schism.harness.reference;

import io.schism.checkers.Amounts;
import io.schism.harness.simulation.ClusterModel;
import io.schism.harness.simulation.MeasuredElections;
import io.schism.harness.simulation.NetworkSplit;
import io.schism.harness.simulation.PublishedElections;
import io.schism.harness.simulation.Times;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;

/** How near the simulation of elections comes, and what it says of partitions. */
final class ElectionPage {
    private static final String BEGINNING = """
            # Simulated elections

            How near `./schism simulate` comes to elections that were measured, and what it says of partitions. [How to use it](../how-to/simulate-elections.md).
            Times are in milliseconds.

            ## Against Ongaro's dissertation

            ![Solid lines are simulated, dashed ones published](elections.svg)

            Time without a leader, simulated / published, at some percentiles. Five servers on a LAN lost their leader a thousand times; two of the four
            others had a shorter log and could not win. The least and the mean time of a disk write (0.5 ms, 4.5 ms) are fitted to all curves at once.

            """;

    private static final String WAN = """

            Five servers across the United States, 30 to 40 ms apart, time-outs of 300 to 600 ms. Nothing is fitted; the dissertation simulated them too.

            """;

    private static final String ETCD = """

            ## Against etcd

            Time without a successful write after the leader of three local members was killed (etcd 3.4.23, no pre-vote, calm machine). Nothing is
            fitted. The 90th percentile of so few trials is itself uncertain: the last column says where it lies 95 times in 100 if the simulation is right.

            """;

    private static final String PARTITIONS = """

            ## Which partitions a cluster survives

            Who completes clients' writes after links were cut, and after how many election time-outs. Each cluster was watched for WATCHED time-outs. *Raft
            as in its paper* has neither pre-vote nor a check of the quorum.
            """;

    private ElectionPage() {}

    static String text() {
        StringBuilder page = new StringBuilder(BEGINNING);
        curves(page, "election time-out", PublishedElections.lan());
        page.append(WAN);
        curves(page, "servers", PublishedElections.wan());
        page.append(ETCD);
        etcd(page);
        page.append(PARTITIONS.replace("WATCHED", String.valueOf(NetworkSplit.WATCHED)));
        for (int nodes : new int[] {3, 5, 7}) {
            partitions(page, nodes);
        }
        return page.toString();
    }

    private static void curves(StringBuilder page, String head, List<PublishedElections> curves) {
        List<Integer> shown = List.of(10, 50, 80, 90, 95, 99);
        row(page, head, shown, percentile -> percentile + " %");
        row(page, "---", shown, percentile -> "---");
        for (PublishedElections curve : curves) {
            row(
                    page,
                    curve.name(),
                    shown,
                    percentile -> millis(curve.simulated().percentile(percentile))
                            + " / "
                            + curve.published().get(PublishedElections.PERCENTILES.indexOf(percentile)));
        }
    }

    private static void row(StringBuilder page, String head, List<Integer> values, IntFunction<String> cell) {
        page.append("| ").append(head);
        values.forEach(value -> page.append(" | ").append(cell.apply(value)));
        page.append(" |\n");
    }

    private static void etcd(StringBuilder page) {
        page.append(
                "| round trip | heartbeat / time-out | trials | median, simulated / measured | 90 %, simulated / measured |"
                        + " 90 % of so few trials |\n| --- | --- | --- | --- | --- | --- |\n");
        for (MeasuredElections measured : MeasuredElections.all()) {
            Times simulated = measured.simulated();
            List<Duration> scatter = measured.scatter();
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
                    millis(scatter.get(0)),
                    millis(scatter.get(1))));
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
        page.append("| cut | etcd | Apache Ratis | Raft as in its paper |\n| --- | --- | --- | --- |\n");
        for (NetworkSplit partition : NetworkSplit.of(nodes)) {
            page.append("| ").append(partition.name());
            models.forEach(model -> page.append(" | ").append(words(partition.simulate(model, 1))));
            page.append(" |\n");
        }
    }

    private static String words(NetworkSplit.Outcome outcome) {
        if (outcome.served() == 0) {
            return "**nobody**";
        }
        if (outcome.elections() == 0) {
            return "the leader goes on";
        }
        if (outcome.servedAtEnd()) {
            return String.format(Locale.ROOT, "a new leader after %.1f", outcome.pause())
                    + (outcome.elections() > 1 ? ", " + Amounts.count(outcome.elections(), "election") : "");
        }
        return "**on and off**, " + Amounts.count(outcome.elections(), "election");
    }
}
