package io.schism.harness.commands.simulate;

import io.schism.checkers.Formats;
import io.schism.harness.commands.console.ExitCode;
import io.schism.harness.commands.console.HelpPosition;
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

/** {@code schism simulate}: estimates the effect of timeouts without starting a cluster. */
@Command(
        name = "simulate",
        sortOptions = false,
        abbreviateSynopsis = true,
        description = {
            "Simulate leader elections to estimate failover time and tolerance of leader pauses.",
            "With --fault or --steps, trace a single cluster step by step."
        },
        footer = {
            "",
            "A fault consists of a time, an action, a target and a duration:",
            "  --fault '2s kill leader for 3s'         --fault '2s partition leader from others for 5s'",
            "  --fault '2s pause n2 for 400ms'         --fault '2s partition n1,n2 to n3' (one-way)",
            "The result is simulated, not measured. docs/how-to/simulate-elections.md describes its accuracy."
        })
@HelpPosition(40)
public final class SimulateCommand extends Subcommand {
    /** The Raft implementation to simulate. */
    enum Implementation {
        ETCD,
        RATIS,
        PAPER
    }

    @Option(
            names = "--system",
            paramLabel = "NAME",
            description = "etcd (default), ratis, or paper (Raft as described in its paper).")
    private Implementation system = Implementation.ETCD;

    @Option(names = "--nodes", paramLabel = "N", description = "Cluster size (default: 3).")
    private int nodes = 3;

    @Option(
            names = "--heartbeat",
            paramLabel = "TIME",
            description = "Heartbeat interval (default: 100ms; half the election timeout for paper).")
    private @Nullable Duration heartbeat;

    @Option(
            names = "--election-timeout",
            paramLabel = "TIME",
            description = "Election timeout as configured in the system (default: 1s). For paper, each node waits "
                    + "between one and two times this value.")
    private Duration electionTimeout = Duration.ofSeconds(1);

    @Option(names = "--no-pre-vote", description = "Disable pre-vote, as etcd 3.4 does by default.")
    private boolean noPreVote;

    @Option(names = "--rtt", paramLabel = "TIME", description = "Round-trip time between nodes (default: 1ms).")
    private Duration roundTrip = Duration.ofMillis(1);

    @Option(
            names = "--jitter",
            paramLabel = "TIME",
            description = "Mean additional round-trip time, exponentially distributed (default: none).")
    private Duration jitter = Duration.ZERO;

    @Option(names = "--loss", paramLabel = "PERCENT", description = "Packet loss, such as 0.1%% (default: none).")
    private String loss = "0%";

    @Option(
            names = "--disk-delay",
            paramLabel = "TIME",
            description = "Mean disk write latency, exponentially distributed (default: 2ms).")
    private Duration diskDelay = Duration.ofMillis(2);

    @Option(
            names = "--pause",
            paramLabel = "TIME",
            description = "Also report how often a leader pause of this length triggers an election.")
    private @Nullable Duration pause;

    @Option(
            names = "--trials",
            paramLabel = "N",
            description = "Number of leader failures to simulate (default: 10000).")
    private int trials = 10_000;

    @Option(names = "--seed", paramLabel = "N", description = "Random seed (default: 1).")
    private long seed = 1;

    @Option(names = "--steps", description = "Trace the elections of one cluster step by step.")
    private boolean steps;

    @Option(names = "--fault", paramLabel = "FAULT", description = "Trace the elections under this fault; repeatable.")
    private List<String> faults = new ArrayList<>();

    @Option(
            names = "--time-limit",
            paramLabel = "TIME",
            description = "Simulated duration (default: until five election timeouts after the last fault).")
    private @Nullable Duration timeLimit;

    @Option(names = "--page", paramLabel = "FILE", description = "Write the steps and a diagram to this HTML file.")
    private @Nullable Path page;

    @Option(names = "--json", description = "Print the result as one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = out();
        ClusterModel model = model();
        boolean tracing = steps || !faults.isEmpty() || page != null;
        if (tracing && pause != null) {
            throw new UsageException(
                    "--pause cannot be used with --steps, --fault or --page; use --fault '2s pause leader for "
                            + pause.toMillis() + "ms'");
        }
        if (!tracing && timeLimit != null) {
            throw new UsageException(
                    "--time-limit needs --steps or --fault; use --trials to set the number of failovers");
        }
        if (tracing) {
            ElectionSteps trace = ElectionSteps.of(model, seed, ScriptedFault.parse(faults, nodes), timeLimit);
            if (page != null) {
                Files.writeString(writable(page), trace.page(conditions()));
            }
            out.print(json ? trace.json(conditions()) : trace.text(conditions()));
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
        if (system == Implementation.PAPER && heartbeat != null) {
            throw new UsageException(
                    "--heartbeat cannot be used with --system paper: the interval is always half of --election-timeout");
        }
        double oneWayJitter = jitter.toNanos() / 2.0;
        Delay oneWay = Delay.atLeast(roundTrip.dividedBy(2), Duration.ofNanos((long) oneWayJitter));
        try {
            return baseModel()
                    .withPreVote(!noPreVote && system != Implementation.PAPER)
                    .withNetwork(Network.uniform(oneWay))
                    .withLoss(parsePercent(loss))
                    .withDisk(Delay.atLeast(Duration.ZERO, diskDelay));
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private ClusterModel baseModel() {
        return switch (system) {
            case ETCD -> ClusterModel.etcd(nodes, heartbeat(), electionTimeout);
            case RATIS -> ClusterModel.ratis(nodes, heartbeat(), electionTimeout);
            case PAPER -> ClusterModel.paper(nodes, electionTimeout, electionTimeout.multipliedBy(2));
        };
    }

    private Duration heartbeat() {
        return heartbeat == null ? Duration.ofMillis(100) : heartbeat;
    }

    /** Parses a percentage, such as {@code 0.1%}, into a fraction. */
    public static double parsePercent(String percent) {
        try {
            return Double.parseDouble(percent.replaceFirst("%$", "")) / 100;
        } catch (NumberFormatException e) {
            throw new UsageException("--loss (" + percent + ") must be a percentage, such as 0.1%");
        }
    }

    private static Path writable(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || !Files.isWritable(directory) || Files.isDirectory(file)) {
            throw new UsageException(
                    "--page (" + file + ") cannot be written; specify a file in an existing directory");
        }
        return file;
    }

    /** Describes the simulated conditions for the first line of the output. */
    private String conditions() {
        String timeouts = system == Implementation.PAPER
                ? "election timeout " + time(electionTimeout) + " to " + time(electionTimeout.multipliedBy(2))
                : "heartbeat " + time(heartbeat()) + ", election timeout " + time(electionTimeout)
                        + (noPreVote ? ", no pre-vote" : "");
        String name =
                switch (system) {
                    case ETCD -> "etcd";
                    case RATIS -> "Apache Ratis";
                    case PAPER -> "Raft as in its paper";
                };
        return "Simulated, not measured: " + name + ", " + nodes + " nodes, " + timeouts + ", round trip "
                + time(roundTrip) + (jitter.isZero() ? "" : " and " + time(jitter) + " of jitter")
                + (parsePercent(loss) == 0 ? "" : ", " + loss.replaceFirst("%$", "") + "% loss") + ", disk write "
                + time(diskDelay) + ", seed " + seed + ".";
    }

    static String time(Duration time) {
        return time.isZero() ? "0 ms" : Formats.duration(time.toNanos()).replaceFirst("\\.0+(?= )", "");
    }
}
