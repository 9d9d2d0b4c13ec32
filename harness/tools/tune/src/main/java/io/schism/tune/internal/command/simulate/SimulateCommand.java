package io.schism.tune.internal.command.simulate;

import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Subcommand;
import io.schism.simulation.ClusterModel;
import io.schism.simulation.Delay;
import io.schism.simulation.FailoverStatistics;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.Topology;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
@HelpPosition(group = HelpPosition.Group.EXPERIMENT, value = 110)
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
    private @Nullable Integer nodes;

    @Option(
            names = "--heartbeat",
            split = ",",
            paramLabel = "TIME",
            description = "Heartbeat interval (default: 100ms; half the election timeout for paper). For ratis, half of"
                    + " rpc.timeout.min.")
    private List<Duration> heartbeats = List.of();

    @Option(
            names = "--election-timeout",
            split = ",",
            paramLabel = "TIME",
            description =
                    "Election timeout (default: 1s); rpc.timeout.max for ratis. For paper, each node waits "
                            + "between one and two times this value. Both options take one value per node, as during a rollout; the last value applies to the remaining nodes.")
    private List<Duration> electionTimeouts = List.of();

    @Option(
            names = "--timeouts",
            paramLabel = "SETTING",
            description = "Both timeouts in the system's own spelling, such as rpc.timeout.min=5s,rpc.timeout.max=6s,"
                    + " or a configuration file.")
    private @Nullable String spelledTimeouts;

    @Option(
            names = "--leader-fault",
            paramLabel = "FAULT",
            description =
                    "How the leader fails: kill (default), partition, pause, or terminate (as in a rolling restart).")
    private FailoverStatistics.Way way = FailoverStatistics.Way.KILL;

    @Option(names = "--no-pre-vote", description = "Disable pre-vote, as etcd 3.4 does by default.")
    private boolean noPreVote;

    @Mixin
    private TopologyOptions topologyOptions = new TopologyOptions();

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
        Topology topology = topologyOptions.resolve(nodes, 3, Duration.ofMillis(1));
        List<Timeouts> timeouts = timeouts(topology.nodes());
        ClusterModel model;
        try {
            model = model(topology, timeouts);
        } catch (IllegalArgumentException rejected) {
            // The simulation depends only on the JDK, so it cannot throw a UsageException itself.
            throw new UsageException(String.valueOf(rejected.getMessage()), rejected);
        }
        String conditions = conditions(topology, timeouts);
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
            ElectionSteps trace = ElectionSteps.of(model, seed, ScriptedFault.parse(faults, model.nodes()), timeLimit);
            if (page != null) {
                Files.writeString(writable(page), trace.page(conditions));
            }
            out.print(json ? trace.json(conditions) : trace.text(conditions));
        } else {
            if (trials < 1) {
                throw new UsageException("--trials (" + trials + ") must be at least 1");
            }
            ElectionForecast forecast = ElectionForecast.of(model, topology, way, trials, seed, pause);
            out.print(json ? forecast.json(conditions) : forecast.text(conditions, model.nodes()));
        }
        out.flush();
        return ExitCode.VALID.number();
    }

    /** Returns the timeouts of each node. */
    private List<Timeouts> timeouts(int size) {
        if (system == Implementation.PAPER && !(heartbeats.isEmpty() && spelledTimeouts == null)) {
            throw new UsageException("--heartbeat and --timeouts cannot be used with --system paper: the interval is"
                    + " always half of --election-timeout");
        }
        if (Math.max(heartbeats.size(), electionTimeouts.size()) > size) {
            throw new UsageException("there are more timeouts than the " + size + " nodes; omit some, or set --nodes");
        }
        if (spelledTimeouts != null) {
            if (!(heartbeats.isEmpty() && electionTimeouts.isEmpty())) {
                throw new UsageException("--timeouts replaces --heartbeat and --election-timeout; omit them");
            }
            String name = system.name().toLowerCase(Locale.ROOT);
            TimeoutModel spelling = Optional.ofNullable(
                            Conditions.tunableSystems(plugins()).get(name))
                    .orElseThrow(() -> new UsageException(
                            "--timeouts needs the " + name + " plug-in; use --heartbeat and --election-timeout"));
            return Collections.nCopies(
                    Math.max(1, size), TimeoutArguments.timeouts("--timeouts", spelledTimeouts, spelling));
        }
        return IntStream.range(0, Math.max(1, size))
                .mapToObj(node -> new Timeouts(
                        valueOf(node, heartbeats, Duration.ofMillis(100)),
                        valueOf(node, electionTimeouts, Duration.ofSeconds(1))))
                .toList();
    }

    private static Duration valueOf(int node, List<Duration> values, Duration defaultValue) {
        return values.isEmpty() ? defaultValue : values.get(Math.min(node, values.size() - 1));
    }

    private ClusterModel model(Topology topology, List<Timeouts> timeouts) {
        ClusterModel model = topology.applyTo(
                        baseModel(topology.nodes(), timeouts.get(0)),
                        roundTrip -> Delay.atLeast(roundTrip.dividedBy(2), jitter.dividedBy(2)))
                .withPreVote(!noPreVote && system != Implementation.PAPER)
                .withLoss(parsePercent(loss))
                .withDisk(Delay.atLeast(Duration.ZERO, diskDelay));
        for (int node = 1; node < timeouts.size(); node++) {
            if (!timeouts.get(node).equals(timeouts.get(0))) {
                model = model.withTimeoutsOf(node, baseModel(topology.nodes(), timeouts.get(node)))
                        .withLeaders(
                                IntStream.range(0, topology.nodes()).boxed().toList());
            }
        }
        return model;
    }

    private ClusterModel baseModel(int size, Timeouts timeouts) {
        return switch (system) {
            case ETCD -> ClusterModel.etcd(size, timeouts.heartbeat(), timeouts.election());
            case RATIS -> ClusterModel.ratis(size, timeouts.heartbeat(), timeouts.election());
            case PAPER ->
                ClusterModel.paper(
                        size, timeouts.election(), timeouts.election().multipliedBy(2));
        };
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
    private String conditions(Topology topology, List<Timeouts> byNode) {
        String timeouts = (byNode.stream().distinct().count() == 1
                        ? describe(byNode.get(0))
                        : IntStream.range(0, byNode.size())
                                .mapToObj(node -> "n" + (node + 1) + " (" + describe(byNode.get(node)) + ")")
                                .collect(Collectors.joining(", ")))
                + (noPreVote && system != Implementation.PAPER ? ", no pre-vote" : "");
        String name = switch (system) {
            case ETCD -> "etcd";
            case RATIS -> "Apache Ratis";
            case PAPER -> "Raft as in its paper";
        };
        return "Simulated, not measured: " + name + ", " + topology.nodes() + " nodes, " + timeouts + ", "
                + (topology.isUniform() ? "round trip " + time(topology.longestRoundTrip()) : topology)
                + (jitter.isZero() ? "" : " and " + time(jitter) + " of jitter")
                + (parsePercent(loss) == 0 ? "" : ", " + loss.replaceFirst("%$", "") + "% loss") + ", disk write "
                + time(diskDelay) + ", seed " + seed + ".";
    }

    private String describe(Timeouts timeouts) {
        return switch (system) {
            case ETCD -> "heartbeat " + time(timeouts.heartbeat()) + ", election timeout " + time(timeouts.election());
            case RATIS ->
                "rpc.timeout.min " + time(timeouts.heartbeat().multipliedBy(2)) + ", rpc.timeout.max "
                        + time(timeouts.election());
            case PAPER ->
                "election timeout " + time(timeouts.election()) + " to "
                        + time(timeouts.election().multipliedBy(2));
        };
    }

    static String time(Duration time) {
        return time.isZero() ? "0 ms" : Formats.duration(time.toNanos()).replaceFirst("\\.0+(?= )", "");
    }
}
