package io.schism.harness.commands.simulate;

import io.schism.checkers.Amounts;
import io.schism.harness.commands.console.ExitCode;
import io.schism.harness.commands.console.Subcommand;
import io.schism.harness.commands.console.UsageException;
import io.schism.harness.simulation.ClusterModel;
import io.schism.harness.simulation.Delay;
import io.schism.harness.simulation.Network;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code schism simulate}: what time-outs mean, without a cluster. */
@Command(
        name = "simulate",
        sortOptions = false,
        abbreviateSynopsis = true,
        description = {
            "Simulate leader elections: how long do writes stop when the leader is lost, and which pauses cause no election?",
            "With --fault or --steps it shows one cluster, step by step."
        },
        footer = {
            "",
            "A fault consists of a time, an action, a target and a duration:",
            "  --fault '2s kill leader for 3s'         --fault '2s cut leader from others for 5s'",
            "  --fault '2s pause n2 for 400ms'         --fault '2s cut n1,n2 to n3' (only messages to n3 are lost)",
            "The result is simulated, not measured. docs/simulate.md says how accurate it is."
        })
public final class SimulateCommand extends Subcommand {
    /** Whose elections. */
    enum Elections {
        ETCD,
        RATIS,
        PAPER
    }

    @Option(
            names = "--system",
            paramLabel = "NAME",
            description = "etcd (default); ratis: Apache Ratis; paper: Raft as in its paper.")
    private Elections system = Elections.ETCD;

    @Option(names = "--nodes", paramLabel = "N", description = "How many nodes; 3 by default.")
    private int nodes = 3;

    @Option(
            names = "--heartbeat",
            paramLabel = "TIME",
            description = "Time between two heartbeats; 100ms by default. In the paper it is half of the time-out.")
    private @Nullable Duration heartbeat;

    @Option(
            names = "--election-timeout",
            paramLabel = "TIME",
            description =
                    "The election time-out, as you set it in this system; 1s by default. In the paper each node waits"
                            + " between this time and twice as long.")
    private Duration electionTimeout = Duration.ofSeconds(1);

    @Option(names = "--no-pre-vote", description = "Without pre-vote, which is the default of etcd 3.4.")
    private boolean noPreVote;

    @Option(names = "--rtt", paramLabel = "TIME", description = "Round trip between two nodes; 1ms by default.")
    private Duration roundTrip = Duration.ofMillis(1);

    @Option(
            names = "--jitter",
            paramLabel = "TIME",
            description = "How much longer a round trip takes on average (exponential); none by default.")
    private Duration jitter = Duration.ZERO;

    @Option(
            names = "--loss",
            paramLabel = "PERCENT",
            description = "Share of packets lost, such as 0.1%%; none by default.")
    private String loss = "0%";

    @Option(
            names = "--disk-delay",
            paramLabel = "TIME",
            description = "How long a write to the disk takes on average (exponential); 2ms by default.")
    private Duration diskDelay = Duration.ofMillis(2);

    @Option(
            names = "--pause",
            paramLabel = "TIME",
            description = "Also say how often a pause of the leader of this length causes an election.")
    private @Nullable Duration pause;

    @Option(names = "--trials", paramLabel = "N", description = "How many lost leaders to simulate; 10000 by default.")
    private int trials = 10_000;

    @Option(names = "--seed", paramLabel = "N", description = "The same seed gives the same result; 1 by default.")
    private long seed = 1;

    @Option(names = "--steps", description = "Show the elections of one cluster step by step.")
    private boolean steps;

    @Option(
            names = "--fault",
            paramLabel = "FAULT",
            description = "Show the elections with this fault; may be repeated.")
    private List<String> faults = new ArrayList<>();

    @Option(
            names = "--time-limit",
            paramLabel = "TIME",
            description = "How long to simulate; by default until five election time-outs after the last fault.")
    private @Nullable Duration timeLimit;

    @Option(names = "--page", paramLabel = "FILE", description = "Write the steps and a diagram to this HTML file.")
    private @Nullable Path page;

    @Option(names = "--json", description = "The result as one JSON object, for programs.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = out();
        ClusterModel model = model();
        boolean watched = steps || !faults.isEmpty() || page != null;
        if (watched && pause != null) {
            throw new UsageException(
                    "--pause does not go with --steps, --fault and --page; write --fault '2s pause leader for "
                            + pause.toMillis() + "ms'");
        }
        if (!watched && timeLimit != null) {
            throw new UsageException("--time-limit needs --steps or --fault; --trials says how many leaders are lost");
        }
        if (watched) {
            ElectionSteps shown = ElectionSteps.of(model, seed, ScriptedFault.parse(faults, nodes), timeLimit);
            if (page != null) {
                Files.writeString(writable(page), shown.page(conditions()));
            }
            out.print(json ? shown.json(conditions()) : shown.text(conditions()));
        } else {
            if (trials < 1) {
                throw new UsageException("--trials (" + trials + ") must be at least 1");
            }
            ElectionForecast forecast = ElectionForecast.of(model, trials, seed, pause);
            out.print(json ? forecast.json(conditions()) : forecast.text(conditions(), nodes));
        }
        out.flush();
        return ExitCode.VALID.number();
    }

    private ClusterModel model() {
        if (system == Elections.PAPER && heartbeat != null) {
            throw new UsageException(
                    "--heartbeat does not go with --system paper: it is half of the --election-timeout");
        }
        double mostlyMore = jitter.toNanos() / 2.0;
        Delay oneWay = Delay.atLeast(roundTrip.dividedBy(2), Duration.ofNanos((long) mostlyMore));
        try {
            return unadorned()
                    .withPreVote(!noPreVote && system != Elections.PAPER)
                    .withNetwork(Network.alike(oneWay))
                    .withLoss(share(loss))
                    .withDisk(Delay.atLeast(Duration.ZERO, diskDelay));
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private ClusterModel unadorned() {
        return switch (system) {
            case ETCD -> ClusterModel.etcd(nodes, heartbeat(), electionTimeout);
            case RATIS -> ClusterModel.ratis(nodes, heartbeat(), electionTimeout);
            case PAPER -> ClusterModel.paper(nodes, electionTimeout, electionTimeout.multipliedBy(2));
        };
    }

    private Duration heartbeat() {
        return heartbeat == null ? Duration.ofMillis(100) : heartbeat;
    }

    /** From a percentage as users write it, to a number from 0 to 1. */
    public static double share(String percent) {
        try {
            return Double.parseDouble(percent.replaceFirst("%$", "")) / 100;
        } catch (NumberFormatException e) {
            throw new UsageException("--loss (" + percent + ") must be a percentage, such as 0.1%");
        }
    }

    private static Path writable(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || !Files.isWritable(directory) || Files.isDirectory(file)) {
            throw new UsageException("--page (" + file + ") cannot be written; give a file in a folder that is there");
        }
        return file;
    }

    /** What was simulated, in words: the first line of every result. */
    private String conditions() {
        String waits = system == Elections.PAPER
                ? "election time-out " + time(electionTimeout) + " to " + time(electionTimeout.multipliedBy(2))
                : "heartbeat " + time(heartbeat()) + ", election time-out " + time(electionTimeout)
                        + (noPreVote ? ", no pre-vote" : "");
        String name =
                switch (system) {
                    case ETCD -> "etcd";
                    case RATIS -> "Apache Ratis";
                    case PAPER -> "Raft as in its paper";
                };
        return "Simulated, not measured: " + name + ", " + nodes + " nodes, " + waits + ", round trip "
                + time(roundTrip) + (jitter.isZero() ? "" : " and " + time(jitter) + " of jitter")
                + (share(loss) == 0 ? "" : ", " + loss.replaceFirst("%$", "") + " % loss") + ", disk write "
                + time(diskDelay) + ", seed " + seed + ".";
    }

    static String time(Duration time) {
        return time.isZero() ? "0 ms" : Amounts.duration(time.toNanos()).replaceFirst("\\.0+(?= )", "");
    }
}
