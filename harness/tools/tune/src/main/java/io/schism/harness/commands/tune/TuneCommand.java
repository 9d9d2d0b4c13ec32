package io.schism.harness.commands.tune;

import io.schism.checkers.Formats;
import io.schism.checkers.Verdict;
import io.schism.harness.commands.console.ExitCode;
import io.schism.harness.commands.console.HelpPosition;
import io.schism.harness.commands.console.Interrupts;
import io.schism.harness.commands.console.Subcommand;
import io.schism.harness.commands.console.UsageException;
import io.schism.harness.commands.simulate.SimulateCommand;
import io.schism.harness.run.RunConfiguration;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.tuning.Check;
import io.schism.harness.tuning.Comparison;
import io.schism.harness.tuning.Conditions;
import io.schism.harness.tuning.Grid;
import io.schism.harness.tuning.Recommendation;
import io.schism.harness.tuning.SessionCheck;
import io.schism.harness.tuning.Timeouts;
import io.schism.harness.tuning.Tuning;
import io.schism.nemesis.schedule.Durations;
import io.schism.results.store.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code schism tune}: chooses the heartbeat interval and election timeout from failovers of a real cluster. */
@Command(
        name = "tune",
        sortOptions = false,
        abbreviateSynopsis = true,
        description = {
            "Find the heartbeat interval and election timeout that minimize failover time without causing"
                    + " spurious elections.",
            "Some settings are measured on a real cluster; the others are simulated. --check tests a "
                    + "single setting. Run the same command again to resume an interrupted search."
        },
        footer = {
            "",
            "  ${sys:schism.launcher:-./schism} tune --system etcd --rtt 20ms --pause 500ms",
            "  ${sys:schism.launcher:-./schism} tune --check heartbeat=100ms,election-timeout=1s --rtt 40ms --pause 500ms --max-outage 5s",
            "  ${sys:schism.launcher:-./schism} tune --check session-timeout=5s --pause 3s --budget 90s",
            "Exit codes: 0 valid setting, 1 invalid setting, 2 unknown. See docs/how-to/tune-timeouts.md."
        })
@HelpPosition(50)
public final class TuneCommand extends Subcommand {
    /** The name of the result file. A search writes this file last, so its presence marks the search as finished. */
    static final String RESULT = "tune.json";

    private static final DateTimeFormatter DIRECTORY_NAME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss");

    private static final Duration DEFAULT_PAUSE = Duration.ofMillis(500);
    /**
     * The default of Apache Ratis's {@code raft.server.close.threshold}: a server shuts down after a longer JVM pause.
     */
    private static final Duration RATIS_CLOSE_THRESHOLD = Duration.ofSeconds(60);
    /** etcd's default timeouts. */
    private static final Timeouts ETCD_DEFAULTS = new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1));

    @Option(
            names = "--system",
            paramLabel = "NAME",
            description = "etcd (default), ratis (Apache Ratis), or your own (see --try).")
    private String system = "etcd";

    @Option(
            names = "--binary",
            paramLabel = "PATH",
            description = "etcd binary: a path, a name on the PATH, or a version such as 3.5 (default: etcd).")
    private @Nullable String binary;

    @Option(
            names = "--env",
            paramLabel = "NAME",
            description = "Where nodes run: local (processes, default), or ssh (the --hosts, with their real network "
                    + "and disks).")
    private String environment = "local";

    @Option(
            names = "--hosts",
            split = ",",
            paramLabel = "LIST",
            description = "SSH hosts for --env ssh. See docs/how-to/use-containers-and-ssh.md.")
    private List<String> hosts = List.of();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Cluster size (default: 3; one node per host with --env ssh).")
    private @Nullable Integer nodes;

    @Option(names = "--rtt", paramLabel = "TIME", description = "Round-trip time between nodes (default: none).")
    private Duration roundTrip = Duration.ZERO;

    @Option(names = "--jitter", paramLabel = "TIME", description = "Mean additional round-trip time (default: none).")
    private Duration jitter = Duration.ZERO;

    @Option(
            names = "--loss",
            paramLabel = "PERCENT",
            description = "Packet loss between nodes, such as 0.1%%. Only simulated unless root and nft are available.")
    private String loss = "0%";

    @Option(
            names = "--disk-delay",
            paramLabel = "TIME",
            description = "Additional fsync latency of your disk compared with this one. Only simulated unless FUSE is "
                    + "available.")
    private Duration diskDelay = Duration.ZERO;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Other system settings, as for schism test. The client history is checked.")
    private Map<String, String> settings = Map.of();

    @Option(
            names = "--pause",
            paramLabel = "TIME",
            description = "Longest leader pause, such as a garbage collection, that must not trigger an election "
                    + "(default: 500ms; none with --check or a plugin).")
    private @Nullable Duration pause;

    @Option(
            names = "--from-logs",
            paramLabel = "PATH",
            description =
                    "Use the longest pause in the logs of your nodes (a file, pipe or directory) as --pause. Approves nothing"
                            + " if the logs contain unexplained elections.")
    private @Nullable Path logs;

    @Option(
            names = "--leader-fault",
            paramLabel = "FAULT",
            description = "How to fail the leader: kill (default for etcd), partition, or pause (default for ratis, "
                    + "whose nodes start slowly).")
    private @Nullable Way way;

    @Option(
            names = "--check",
            paramLabel = "SETTING",
            description = "Test this setting: heartbeat=100ms,election-timeout=1s. For etcd, session-timeout=5s tests "
                    + "the TTL of client leases; --pause then also applies to clients.")
    private @Nullable String check;

    @Option(
            names = "--try",
            paramLabel = "NAME=LIST",
            description = "For a system from --plugin: measure each of these values of a setting, such as "
                    + "election-ms=500,1000,2000.")
    private @Nullable String candidates;

    @Option(
            names = "--max-outage",
            paramLabel = "TIME",
            description = "With --check or a plugin: the highest acceptable p90 failover time.")
    private @Nullable Duration maxOutage;

    @Option(names = "--budget", paramLabel = "TIME", description = "Time limit for measurements (default: 10m).")
    private Duration budget = Duration.ofMinutes(10);

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Random seed of the plan and the simulation (default: 1).")
    private long seed = 1;

    @Option(names = "--runs", paramLabel = "DIR", description = "Write the results to DIR/tune/TIME (default: ./runs).")
    private Path runs = Path.of("runs");

    @Option(names = "--json", description = "Print the result as one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = out();
        PrintWriter err = err();

        if (budget.isZero()) {
            throw new UsageException("--budget (0s) must be longer than zero, such as 4m");
        }
        if (logs != null && pause != null) {
            throw new UsageException("--pause and --from-logs are mutually exclusive; omit one");
        }
        Conditions conditions = conditions();
        Path directory = runs.resolve("tune")
                .resolve(LocalDateTime.now(ZoneId.systemDefault()).format(DIRECTORY_NAME));
        Optional<LogSummary> log = Optional.ofNullable(logs).map(path -> LogSummary.read(path, json ? err : out));
        Optional<String> objection = log.flatMap(LogSummary::objection);
        Duration requiredPause = log.isPresent() ? log.get().pause() : pause;
        Way leaderFault = way == null ? conditions.defaultLeaderFault() : way;
        Duration pauseOrZero = requiredPause == null ? Duration.ZERO : requiredPause;
        if (conditions.isPlugin()) {
            if (check != null) {
                throw new UsageException("--check supports only etcd and ratis; use --set or --try for " + system);
            }
            if (objection.isPresent()) {
                return reportWithoutMeasuring(Verdict.UNKNOWN, objection.get(), out);
            }
            return new TuneComparison(
                            new Comparison(leaderFault, pauseOrZero, Optional.ofNullable(maxOutage), seed),
                            TuneComparison.settings(conditions, candidates),
                            budget,
                            directory,
                            machineNote(conditions))
                    .run(json ? err : out, out, json);
        }
        if (candidates != null) {
            throw new UsageException(
                    "--try needs a system from --plugin; for " + system + ", omit it to search, or use --check");
        }
        if (check == null) {
            if (maxOutage != null) {
                throw new UsageException("--max-outage needs --check; a search always minimizes the failover time");
            }
            Duration pauseToTolerate = requiredPause == null ? DEFAULT_PAUSE : requiredPause;
            Optional<String> intolerable = intolerable(conditions, pauseToTolerate, leaderFault, log);
            if (intolerable.isPresent()) {
                return reportWithoutMeasuring(Verdict.INVALID, intolerable.get(), out);
            }
            if (objection.isPresent()) {
                return reportWithoutMeasuring(Verdict.UNKNOWN, objection.get(), out);
            }
            TunePlan plan = new TunePlan(
                    conditions,
                    conditions.software(conditions.defaultTimeouts()),
                    pauseToTolerate,
                    leaderFault,
                    budget,
                    seed);
            return tune(plan, directory, json ? err : out, out);
        }
        CheckArgument argument = parseCheck(check);
        if (argument.session().isPresent()) {
            if (maxOutage != null) {
                throw new UsageException("--max-outage cannot be used with session-timeout; run two separate checks");
            }
            SessionCheck leases =
                    session(conditions, argument.timeouts(), argument.session().get(), pauseOrZero);
            if (objection.isPresent() && leases.staticProblems().isEmpty()) {
                return reportWithoutMeasuring(Verdict.UNKNOWN, objection.get(), out);
            }
            return new TuneSessionCheck(leases, leaderFault, budget, seed, directory, machineNote(conditions))
                    .run(json ? err : out, out, json);
        }
        Check outages = new Check(conditions, argument.timeouts(), pauseOrZero, Optional.ofNullable(maxOutage));
        if (objection.isPresent() && outages.staticProblems().isEmpty()) {
            // The logs from --from-logs rule out a valid verdict, so skip the measurement. The simulation can still
            // show that the timeouts are invalid.
            return outages.simulatedPauseProblem(leaderFault, seed)
                    .map(problem -> reportWithoutMeasuring(Verdict.INVALID, problem, out))
                    .orElseGet(() -> reportWithoutMeasuring(Verdict.UNKNOWN, objection.get(), out));
        }
        return new TuneCheck(outages, leaderFault, budget, seed, directory, machineNote(conditions))
                .run(json ? err : out, out, json);
    }

    private Conditions conditions() throws IOException {
        if (!List.of("local", "ssh").contains(environment)) {
            throw new UsageException("--env (" + environment + ") must be local or ssh");
        }
        for (String option : List.of("--rtt", "--jitter", "--loss", "--disk-delay")) {
            if (environment.equals("ssh") && spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new UsageException(
                        option + " has no effect with --env ssh (the hosts' real latencies are used); omit it");
            }
        }
        try {
            int count = nodes != null ? nodes : Math.max(3, hosts.size());
            RunConfiguration.checkHosts(plugins(), plugins().environment(environment), hosts, count);
            Conditions requested = new Conditions(
                    system,
                    count,
                    roundTrip,
                    jitter,
                    SimulateCommand.parsePercent(loss),
                    diskDelay,
                    settings,
                    Optional.ofNullable(binary),
                    Optional.empty(),
                    plugins());
            if (!settings.isEmpty()) {
                var unused = requested.create(Map.of()); // rejects unknown settings
            }
            return hosts.isEmpty() ? requested : requested.measuredOn(hosts);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private static SessionCheck session(
            Conditions conditions, Timeouts timeouts, Duration session, Duration requiredPause) {
        try {
            return new SessionCheck(conditions, timeouts, session, requiredPause);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private int tune(TunePlan plan, Path newDirectory, PrintWriter progress, PrintWriter out) throws IOException {
        Optional<Path> interrupted = plan.unfinished(runs.resolve("tune"));
        interrupted.ifPresent(before -> progress.println("resuming " + before + "; delete it to start again"));
        Path directory = interrupted.orElse(newDirectory);
        String machine = machineNote(plan.conditions());
        plan.save(directory);
        Tuning tuning = new Tuning(plan.conditions(), plan.pause(), plan.way(), budget, directory, seed, line -> {
            progress.println(line);
            progress.flush();
        });
        Recommendation recommendation;
        try (Interrupts interrupts = Interrupts.handledBy(Thread.currentThread()::interrupt)) {
            recommendation = tuning.run();
        }
        TuneReport report = new TuneReport(recommendation, plan.way(), plan.software(), machine);
        Path page = directory.resolve("tune.html");
        Files.writeString(page, report.page());
        Files.writeString(directory.resolve(RESULT), report.json());
        out.print(json ? report.json() : "\n" + report.text() + "\npage    " + page + "\n");
        out.flush();
        return ExitCode.of(recommendation.verdict()).number();
    }

    private static String machineNote(Conditions conditions) {
        return conditions.machines().isEmpty()
                ? loadWarning()
                : String.format(
                        Locale.ROOT,
                        "Measured on %s before the nodes started: mean round trip %.2f ms (slowest pair), fsync"
                                + " %.2f ms (slowest disk). No latency was added.",
                        conditions.location(),
                        TuneJson.millis(conditions.roundTrip().plus(conditions.jitter())),
                        TuneJson.millis(conditions.sync()));
    }

    /** Returns a warning if the load average may distort the measurement, otherwise an empty string. */
    private static String loadWarning() {
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        int processors = Runtime.getRuntime().availableProcessors();
        return load < processors
                ? ""
                : String.format(
                        Locale.ROOT,
                        "This machine was already busy (load %.0f on %s), so failovers may take longer and"
                                + " shorter pauses may cause elections.",
                        load,
                        Formats.count(processors, "processor"));
    }

    /**
     * Returns why no candidate timeouts tolerate the leader pause without an election, which makes a search pointless;
     * empty if some may.
     */
    private Optional<String> intolerable(
            Conditions conditions, Duration pauseToTolerate, Way leaderFault, Optional<LogSummary> log) {
        return Grid.exceededPauseLimit(conditions, pauseToTolerate, leaderFault, seed)
                .map(limit -> "No setting in the search range tolerates a pause of " + Timeouts.format(pauseToTolerate)
                        + "; the limit is " + Timeouts.format(limit) + " (simulated)."
                        + (conditions.system().equals("ratis") && pauseToTolerate.compareTo(RATIS_CLOSE_THRESHOLD) > 0
                                ? " By default, Apache Ratis also shuts down after a pause of more than 60 s."
                                : "")
                        + log.flatMap(summary -> summary.longestPauseWithin(limit))
                                .map(next -> " Accept an election for such a pause, and tune for the longest logged one"
                                        + " within the limit, " + Timeouts.format(next) + ": --pause " + next.toMillis()
                                        + "ms")
                                .orElse(" Accept an election for such a pause, and set a shorter --pause."));
    }

    /** Reports a verdict that needed no measurement and returns its exit code. */
    private int reportWithoutMeasuring(Verdict verdict, String reason, PrintWriter out) {
        out.println(
                json
                        ? Json.line(new TreeMap<>(Map.of("verdict", verdict.id(), "findings", List.of(reason))))
                        : "\n" + verdict.id().toUpperCase(Locale.ROOT) + "  " + reason);
        out.flush();
        return ExitCode.of(verdict).number();
    }

    /**
     * The parsed value of {@code --check}.
     *
     * @param session the session timeout; if present, it is checked instead of the heartbeat and election timeout
     */
    record CheckArgument(Timeouts timeouts, Optional<Duration> session) {}

    /** Parses {@code heartbeat=100ms,election-timeout=1s} or {@code session-timeout=5s}, or all three. */
    static CheckArgument parseCheck(String text) {
        Map<String, Duration> values = new LinkedHashMap<>();
        for (String part : text.split(",")) {
            String[] sides = part.strip().split("=", 2);
            Optional<Duration> time = sides.length == 2 ? Durations.parse(sides[1]) : Optional.empty();
            if (time.isEmpty() || time.get().isNegative() || time.get().isZero()) {
                throw malformedCheck(text);
            }
            if (time.get().toNanosPart() % 1_000_000 != 0) {
                throw new UsageException("--check (" + text + "): " + sides[0] + " must be whole milliseconds");
            }
            values.put(sides[0], time.get());
        }
        Optional<Duration> session = Optional.ofNullable(values.remove("session-timeout"));
        if (session.isPresent() && values.isEmpty()) {
            return new CheckArgument(ETCD_DEFAULTS, session);
        }
        Duration heartbeat = values.remove("heartbeat");
        Duration election = values.remove("election-timeout");
        if (heartbeat == null || election == null || !values.isEmpty()) {
            throw malformedCheck(text);
        }
        return new CheckArgument(new Timeouts(heartbeat, election), session);
    }

    private static UsageException malformedCheck(String text) {
        return new UsageException(
                "--check (" + text + ") must look like heartbeat=100ms,election-timeout=1s or session-timeout=5s");
    }
}
