package io.schism.maelstromcli.internal.command;

import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.RunSeries;
import io.schism.cli.spi.console.ServeCommand;
import io.schism.cli.spi.console.Subcommand;
import io.schism.core.spi.options.RunOptions;
import io.schism.results.spi.report.CommandLine;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code schism maelstrom}: a drop-in replacement for Maelstrom's command line. */
@Command(
        name = "maelstrom",
        preprocessor = MaelstromCommand.LastValueWins.class,
        description = {
            "Test your own nodes using Maelstrom's command line, as in Gossip Glomers.",
            "For example: ${sys:schism.launcher:-./schism} maelstrom test -w echo --bin ./echo.py"
        },
        subcommands = {MaelstromCommand.Test.class, RaftLabCommand.class, ServeCommand.class},
        footer = {"", "Exit codes: 0 valid, 1 invalid, 2 unknown, 64 usage error, 70 harness error."})
@HelpPosition(group = HelpPosition.Group.OWN_SYSTEM, value = 130)
public final class MaelstromCommand extends Subcommand {
    static final String MAPPING_HELP = "Your names for Raft's messages and fields, if they are not recognized.";

    @Override
    public Integer call() {
        throw new ParameterException(spec.commandLine(), "no command given; use test, raft or serve");
    }

    /** Lets a repeated option replace its value, as in Maelstrom, so that scripts can append to their defaults. */
    static final class LastValueWins implements IParameterPreprocessor {
        @Override
        public boolean preprocess(
                Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
            command.subcommands().values().forEach(subcommand -> subcommand.setOverwrittenOptionsAllowed(true));
            return false;
        }
    }

    /** {@code schism maelstrom test}: runs a test. Option names and defaults match Maelstrom's. */
    @Command(
            name = "test",
            abbreviateSynopsis = true,
            sortOptions = false,
            description = {
                "Start the nodes, run a workload, and check the history. Arguments after -- are passed to "
                        + "your program.",
                "The options are Maelstrom's; schism test --system maelstrom supports more faults."
            })
    static final class Test extends Subcommand {
        /** Default cluster size. */
        private static final int DEFAULT_NODES = 5;

        @Option(
                names = "--bin",
                required = true,
                paramLabel = "FILE",
                description = "Your program; each node is one process.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private Path program;

        @Option(
                names = {"-w", "--workload"},
                paramLabel = "NAME",
                description = "Client workload (default: lin-kv).")
        private String workload = "lin-kv";

        @Option(names = "--node-count", paramLabel = "N", description = "Cluster size (default: 5).")
        private @Nullable Integer nodeCount;

        @Option(names = "--time-limit", paramLabel = "SECONDS", description = "Duration of the workload (default: 60).")
        private BigDecimal timeLimit = BigDecimal.valueOf(60);

        @Option(names = "--rate", paramLabel = "N", description = "Total requests per second (default: 5).")
        private double rate = 5;

        @Option(
                names = "--concurrency",
                paramLabel = "N",
                description = "Concurrent clients, such as 10, or 2n for two per node (default: 1n).")
        private String concurrency = "1n";

        @Option(
                names = "--nemesis",
                paramLabel = "FAULTS",
                description = "Comma-separated faults: partition, kill, pause (default: none).")
        private String faults = "";

        @Option(
                names = "--nemesis-interval",
                paramLabel = "SECONDS",
                description = "Mean time between faults (default: 10).")
        private BigDecimal interval = BigDecimal.TEN;

        @Option(
                names = "--availability",
                paramLabel = "SHARE",
                description = "Fraction of requests that must succeed: total, or a number from 0 to 1.")
        private @Nullable String availability;

        @Option(
                names = "--consistency-models",
                paramLabel = "MODELS",
                description = "Comma-separated consistency models for transactions (default: strict-serializable).")
        private String models = "strict-serializable";

        @Option(names = "--latency", paramLabel = "MILLIS", description = "Mean latency between nodes (default: 0).")
        private long latency;

        @Option(
                names = "--latency-dist",
                paramLabel = "TYPE",
                description = "Latency distribution: constant (default), uniform or exponential.")
        private String distribution = "constant";

        @Option(
                names = "--topology",
                paramLabel = "NAME",
                description = "Broadcast topology: line, grid (default), tree, tree2, tree3, tree4 or total.")
        private String topology = "grid";

        @Option(
                names = "--key-count",
                paramLabel = "N",
                description = "Number of keys that transactions use at a time (default: 6).")
        private @Nullable Integer keys;

        @Option(
                names = "--max-txn-length",
                paramLabel = "N",
                description = "Maximum number of operations per transaction (default: 4).")
        private int maxTxnLength = 4;

        @Option(
                names = "--max-writes-per-key",
                paramLabel = "N",
                description = "Maximum number of writes per key (default: 16).")
        private int maxWritesPerKey = 16;

        @Option(names = "--log-stderr", description = "Show what nodes write to standard error.")
        private boolean logStderr;

        @Option(names = "--log-net-send", description = "Show messages when they are sent.")
        private boolean logSent;

        @Option(names = "--log-net-recv", description = "Show messages when they arrive.")
        private boolean logReceived;

        @Option(
                names = "--test-count",
                paramLabel = "N",
                description = "Run up to N times; stop at the first invalid run.")
        private int count = 1;

        @Option(names = "--mapping", paramLabel = "FILE", description = MAPPING_HELP)
        private @Nullable Path mapping;

        @Option(names = "--seed", paramLabel = "N", description = "Random seed (not an option in Maelstrom).")
        private @Nullable Long seed;

        @Option(
                names = {"-n", "--node"},
                hidden = true,
                description = "Node name; only the number of names is used.")
        private List<String> node = List.of();

        @Option(names = "--nodes", hidden = true, description = "Node names; only the number of names is used.")
        private String nodes = "";

        /** SSH options that Maelstrom inherits from Jepsen. Accepted and ignored. */
        @Option(
                names = {"--username", "--password", "--ssh-private-key", "--nodes-file"},
                hidden = true,
                description = "No effect.")
        private @Nullable String ignoredSshOption;

        @Option(
                names = {
                    "--no-ssh",
                    "--strict-host-key-checking",
                    "--no-strict-host-key-checking",
                    "--leave-db-running",
                    "--logging-json"
                },
                hidden = true,
                description = "No effect.")
        private boolean ignoredJepsenFlag;

        @Parameters(paramLabel = "ARGUMENT", description = "Arguments of your program, after --.")
        private List<String> arguments = List.of();

        @Override
        public Integer call() {
            List<String> command = new ArrayList<>(List.of(CommandLine.launcher()));
            command.addAll(spec.root().commandLine().getParseResult().originalArgs());
            if (ignoredSshOption != null || ignoredJepsenFlag) {
                err().println("schism: options for remote machines have no effect here");
            }
            return new RunSeries(out(), err(), false, count).execute(options(), command, configuration -> {});
        }

        private RunOptions options() {
            int number = nodeCount != null
                    ? nodeCount
                    : Math.max(node.size(), nodes.isEmpty() ? 0 : nodes.split(",", -1).length);
            RunOptions options = new RunOptions()
                    .plugins(plugins())
                    .system("maelstrom")
                    .program(program.getParent() == null ? "./" + program : program.toString())
                    .workload(workload)
                    .nodes(number == 0 ? DEFAULT_NODES : number)
                    .timeLimit(seconds(timeLimit))
                    .rate(rate)
                    .concurrency(concurrency)
                    .settings(changedSettings());
            if (!faults.isEmpty()) {
                options.faults(faults);
            }
            return seed == null
                    ? options.faultInterval(seconds(interval))
                    : options.faultInterval(seconds(interval)).seed(seed);
        }

        /** Leaves out the defaults, which would clutter the headers of the summary and the report. */
        private Map<String, String> changedSettings() {
            Map<String, String> settings = settings();
            plugins()
                    .system("maelstrom")
                    .parameters()
                    .forEach(known -> settings.remove(known.name(), known.defaultValue()));
            return settings;
        }

        private Map<String, String> settings() {
            Map<String, String> settings = new LinkedHashMap<>();
            settings.put("latency", latency + "ms");
            settings.put("latency-dist", distribution);
            settings.put("topology", topology);
            settings.put("consistency", models.replace(" ", ""));
            settings.put("availability", percent());
            settings.put("max-txn-length", Integer.toString(maxTxnLength));
            settings.put("max-writes-per-key", Integer.toString(maxWritesPerKey));
            if (keys != null) {
                settings.put("key-count", keys.toString());
            }
            if (mapping != null) {
                settings.put("mapping", mapping.toString());
            }
            settings.put("log-stderr", logStderr ? "on" : "off");
            settings.put("log-net-send", logSent ? "on" : "off");
            settings.put("log-net-recv", logReceived ? "on" : "off");
            settings.put("args", String.join("\n", arguments));
            return settings;
        }

        /** Returns {@code --availability} as the percentage that {@code --set availability} expects. */
        private String percent() {
            if (availability == null) {
                return "0";
            }
            try {
                return availability.equals("total")
                        ? "100"
                        : new BigDecimal(availability).movePointRight(2).toPlainString();
            } catch (NumberFormatException e) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--availability (" + availability + ") must be total, or a number from 0 to 1",
                        e);
            }
        }

        private static Duration seconds(BigDecimal seconds) {
            return Duration.ofMillis(seconds.movePointRight(3).longValue());
        }
    }
}
