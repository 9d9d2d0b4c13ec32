package io.schism.harness.commands.tune;

import io.schism.checkers.Formats;
import io.schism.checkers.Verdict;
import io.schism.harness.commands.console.ExitCode;
import io.schism.harness.commands.console.HelpPosition;
import io.schism.harness.commands.console.Interrupts;
import io.schism.harness.commands.console.Subcommand;
import io.schism.harness.commands.console.UsageException;
import io.schism.harness.commands.simulate.TimeoutArguments;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.system.timeouts.TimeoutModel;
import io.schism.harness.system.timeouts.Timeouts;
import io.schism.harness.tuning.Advisor;
import io.schism.harness.tuning.Check;
import io.schism.harness.tuning.ClusterLogs;
import io.schism.harness.tuning.ClusterMetrics;
import io.schism.harness.tuning.Comparison;
import io.schism.harness.tuning.Conditions;
import io.schism.harness.tuning.Goals;
import io.schism.harness.tuning.Recommendation;
import io.schism.harness.tuning.SessionCheck;
import io.schism.harness.tuning.Spike;
import io.schism.harness.tuning.StallProfile;
import io.schism.harness.tuning.Tuning;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code schism tune}: decides whether the heartbeat interval and election timeout should change. */
@Command(
        name = "tune",
        sortOptions = false,
        abbreviateSynopsis = true,
        description = {
            "Decide whether to change the heartbeat interval and election timeout, and to what.",
            "Advice from your logs, metrics or --fsync-spikes is simulated and takes seconds; --confirm tests it on a"
                    + " real cluster. Without such input, tune always measures; run the same command again to resume."
                    + " --check tests a single setting."
        },
        footer = {
            "",
            "  ${sys:schism.launcher:-./schism} tune --from-logs logs/ --from-metrics metrics/",
            "  ${sys:schism.launcher:-./schism} tune --rtt 12ms --fsync-spikes 300ms/10s",
            "  ${sys:schism.launcher:-./schism} tune --check heartbeat=100ms,election-timeout=1s --rtt 40ms --pause 500ms --max-outage 5s",
            "  ${sys:schism.launcher:-./schism} tune --check session-timeout=5s --pause 3s --budget 90s",
            "Exit codes: 0 advice or a valid setting, 1 no setting helps or an invalid setting, 2 unknown. See"
                    + " docs/how-to/tune-timeouts.md."
        })
@HelpPosition(50)
public final class TuneCommand extends Subcommand {
    /** The name of the result file. A search writes this file last, so its presence marks the search as finished. */
    static final String RESULT = "tune.json";

    private static final DateTimeFormatter DIRECTORY_NAME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss");

    private static final String DEFAULT_SYSTEM = "etcd";

    @Option(
            names = "--from-logs",
            paramLabel = "PATH",
            description = "Logs of your nodes: a file, a pipe or a directory. Approves nothing if they contain"
                    + " unexplained elections.")
    private @Nullable Path logs;

    @Option(
            names = "--from-metrics",
            paramLabel = "PATH",
            description =
                    "Saved /metrics pages, or a Prometheus range query as JSON: a file or a directory; repeatable.")
    private List<Path> metrics = new ArrayList<>();

    @Option(
            names = "--fsync-spikes",
            split = ",",
            paramLabel = "LIST",
            description = "Slow fsyncs on each node, as length/mean interval: 300ms/10s,1s-3s/1h.")
    private List<String> spikes = List.of();

    @Option(
            names = "--pause",
            paramLabel = "TIME",
            description = "Longest leader pause, such as a garbage collection, that must not trigger an election "
                    + "(default: 500ms; none with --check or a plugin).")
    private @Nullable Duration pause;

    @Option(
            names = "--current",
            paramLabel = "SETTING",
            description = "The setting in use, as flags, variables, properties or a configuration file (default: as"
                    + " logged, or else the system's default).")
    private @Nullable String current;

    @Option(
            names = "--margin",
            paramLabel = "FACTOR",
            description = "A new setting must tolerate this many times the longest stall (default: 2x).")
    private @Nullable String margin;

    @Option(
            names = "--confirm",
            negatable = true,
            description = "Test the advice on a real cluster (default: only without logs, metrics or spikes).")
    private @Nullable Boolean confirm;

    @Option(
            names = "--format",
            paramLabel = "NAME",
            description = "How to print the new setting: flags (default), env, kubeadm, k3s or talos for etcd.")
    private @Nullable String format;

    @Option(
            names = "--system",
            paramLabel = "NAME",
            description = "etcd (default, unless the logs are another system's), ratis, or your own (see --try).")
    private @Nullable String system;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = "--leader-fault",
            paramLabel = "FAULT",
            description = "How to fail the leader: kill (default for etcd), partition, pause (default for ratis), "
                    + "or terminate (as in a rolling restart).")
    private @Nullable Way way;

    @Option(
            names = "--check",
            paramLabel = "SETTING",
            description =
                    "Test this setting: heartbeat=100ms,election-timeout=1s, or spelled as for --current. For etcd, session-timeout=5s tests "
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
            description = "The highest acceptable p90 failover time (default: 15s; none with --check or a plugin).")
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
        if (Stream.of(logs != null || !metrics.isEmpty(), pause != null, !spikes.isEmpty())
                        .filter(given -> given)
                        .count()
                > 1) {
            throw new UsageException(
                    "--pause, --fsync-spikes, and --from-logs or --from-metrics are mutually exclusive;"
                            + " describe the stalls in one way");
        }
        try {
            return execute(json ? err : out, out);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private int execute(PrintWriter progress, PrintWriter out) throws IOException {
        Map<String, TimeoutModel> systems = Conditions.tunableSystems(plugins());
        Optional<ClusterLogs> log = Optional.ofNullable(logs).map(path -> Diagnosis.readLogs(path, systems, err()));
        String name = Optional.ofNullable(system)

                // For a session timeout, the logs describe the pauses of clients, which can be any software.
                .or(() -> log.flatMap(ClusterLogs::system)
                        .filter(logged -> check == null || !check.contains("session-timeout")))
                .orElse(DEFAULT_SYSTEM);
        if (cluster.overSsh()) {
            rejectOptions(
                    "has no effect with --env ssh (the hosts' real latencies are used); omit it",
                    "--rtt",
                    "--zones",
                    "--topology",
                    "--jitter",
                    "--loss",
                    "--disk-delay");
        }
        Conditions base = cluster.conditions(plugins(), name, Optional.empty(), Optional.empty());
        Diagnosis diagnosis = new Diagnosis(
                log,
                metrics.isEmpty() ? Optional.empty() : Optional.of(Diagnosis.readMetrics(metrics, base.timeouts())));
        Conditions local = cluster.conditions(
                plugins(),
                name,
                diagnosis.metrics().flatMap(ClusterMetrics::roundTrip),
                diagnosis.members().filter(members -> members == 5 || members == 7));
        Conditions conditions = cluster.measured(local);
        StallProfile stalls = !diagnosis.isEmpty()
                ? StallProfile.observed(diagnosis.logs(), diagnosis.metrics(), conditions.nodes())
                : !spikes.isEmpty()
                        ? conditions.stallsOf(spikes())
                        : StallProfile.ofPause(Objects.requireNonNullElse(
                                pause, check == null && !conditions.isPlugin() ? Goals.ASSUMED_STALL : Duration.ZERO));
        Path directory = runs.resolve("tune")
                .resolve(LocalDateTime.now(ZoneId.systemDefault()).format(DIRECTORY_NAME));
        if (check == null && !conditions.isPlugin()) {
            rejectOptions("needs a system from --plugin; omit it to get advice, or use --check", "--try");
            return advise(conditions, diagnosis, stalls, directory, progress, out);
        }
        rejectOptions(
                "applies only to advice, not to --check or --try; omit it",
                "--current",
                "--margin",
                "--confirm",
                "--format");
        diagnosis.sentences().forEach(progress::println);
        Optional<String> objection =
                diagnosis.objection(Optional.empty()).map(reason -> "No setting can be approved: " + reason);
        // Logs round stalls, so require slightly more.
        Duration longest = diagnosis.isEmpty() || stalls.longest().isZero()
                ? stalls.longest()
                : Duration.ofMillis(stalls.longest().toMillis() + 1);
        return conditions.isPlugin()
                ? compare(conditions, longest, objection, directory, progress, out)
                : check(conditions, longest, objection, directory, progress, out);
    }

    private int compare(
            Conditions conditions,
            Duration stall,
            Optional<String> objection,
            Path directory,
            PrintWriter progress,
            PrintWriter out) {
        rejectOptions(
                "needs a system that implements Tunable; use --set or --try for " + conditions.system(), "--check");
        if (objection.isPresent()) {
            return reportWithoutMeasuring(Verdict.UNKNOWN, objection.get(), out);
        }
        return new TuneComparison(
                        new Comparison(leaderFault(conditions), stall, Optional.ofNullable(maxOutage), seed),
                        TuneComparison.settings(conditions, candidates),
                        budget,
                        directory,
                        machineNote(conditions))
                .run(progress, out, json);
    }

    private int check(
            Conditions conditions,
            Duration stall,
            Optional<String> objection,
            Path directory,
            PrintWriter progress,
            PrintWriter out) {
        rejectOptions("needs a system from --plugin; omit it", "--try");
        TimeoutArguments.Checked argument =
                TimeoutArguments.check(Objects.requireNonNull(check), conditions.timeouts());
        Timeouts timeouts = argument.timeouts().orElse(conditions.defaultTimeouts());
        Way leaderFault = leaderFault(conditions);
        if (argument.session().isPresent()) {
            rejectOptions(
                    "cannot be used with session-timeout; run two separate checks", "--max-outage", "--fsync-spikes");
            SessionCheck leases =
                    new SessionCheck(conditions, timeouts, argument.session().get(), stall);
            if (objection.isPresent() && leases.staticProblems().isEmpty()) {
                return reportWithoutMeasuring(Verdict.UNKNOWN, objection.get(), out);
            }
            return new TuneSessionCheck(leases, leaderFault, budget, seed, directory, machineNote(conditions))
                    .run(progress, out, json);
        }
        if (!spikes.isEmpty()) {
            rejectOptions(
                    "cannot be checked together with --fsync-spikes; run two separate checks",
                    "--max-outage",
                    "--leader-fault",
                    "--disk-delay");
            return new TuneSpikeCheck(conditions, timeouts, spikes(), budget, seed, directory, machineNote(conditions))
                    .run(progress, out, json);
        }
        Check outages = new Check(conditions, timeouts, stall, Optional.ofNullable(maxOutage));
        if (objection.isPresent() && outages.staticProblems().isEmpty()) {
            // The logs from --from-logs rule out a valid verdict, so skip the measurement. The simulation can still
            // show that the timeouts are invalid.
            return outages.simulatedPauseProblem(leaderFault, seed)
                    .map(problem -> reportWithoutMeasuring(Verdict.INVALID, problem, out))
                    .orElseGet(() -> reportWithoutMeasuring(Verdict.UNKNOWN, objection.get(), out));
        }
        return new TuneCheck(outages, leaderFault, budget, seed, directory, machineNote(conditions))
                .run(progress, out, json);
    }

    private int advise(
            Conditions conditions,
            Diagnosis diagnosis,
            StallProfile stalls,
            Path newDirectory,
            PrintWriter progress,
            PrintWriter out)
            throws IOException {
        TimeoutModel model = conditions.timeouts();
        List<String> formats = model.configuration(model.defaults()).stream()
                .map(TimeoutModel.Snippet::id)
                .toList();
        if (format != null && !formats.contains(format)) {
            throw new UsageException("--format (" + format + ") must be one of " + String.join(", ", formats));
        }
        Goals goals = new Goals(
                Optional.ofNullable(current)
                        .map(text -> TimeoutArguments.timeouts("--current", text, model))
                        .or(() -> diagnosis
                                .logs()
                                .filter(log -> log.system().equals(Optional.of(conditions.system())))
                                .flatMap(ClusterLogs::timeouts))
                        .orElse(model.defaults()),
                stalls,
                pause != null,
                margin(),
                Objects.requireNonNullElse(maxOutage, Goals.DEFAULT_MAX_OUTAGE));
        Way leaderFault = leaderFault(conditions);
        Path directory = newDirectory;
        TuneReport report;
        if (Objects.requireNonNullElse(confirm, diagnosis.isEmpty() && spikes.isEmpty())) {
            Conditions real =
                    stalls.disk() && conditions.diskDelay().isZero() ? conditions.withFsyncStalls() : conditions;
            TunePlan plan = new TunePlan(real, real.software(goals.current()), goals, leaderFault, budget, seed);
            Optional<Path> interrupted = plan.unfinished(runs.resolve("tune"));
            interrupted.ifPresent(before -> progress.println("resuming " + before + "; delete it to start again"));
            directory = interrupted.orElse(newDirectory);
            String machine = machineNote(real);
            plan.save(directory);
            Tuning tuning = new Tuning(real, goals, leaderFault, budget, directory, seed, line -> {
                progress.println(line);
                progress.flush();
            });
            try (Interrupts interrupts = Interrupts.handledBy(Thread.currentThread()::interrupt)) {
                report = new TuneReport(tuning.run(), diagnosis, leaderFault, plan.software(), machine);
            }
            progress.println();
        } else {
            Advisor advisor = new Advisor(conditions, goals, leaderFault, conditions.sync(), seed);
            report = new TuneReport(
                    Recommendation.simulated(conditions, advisor), diagnosis, leaderFault, model.displayName(), "");
        }
        Path page = Files.createDirectories(directory).resolve("tune.html");
        Files.writeString(page, report.page());
        Files.writeString(directory.resolve(RESULT), report.json());
        out.print(json ? report.json() : report.text(Optional.ofNullable(format)) + "\npage    " + page + "\n");
        out.flush();
        return ExitCode.of(report.verdict()).number();
    }

    private List<Spike> spikes() {
        return spikes.stream().map(Spike::parse).toList();
    }

    private Way leaderFault(Conditions conditions) {
        return way == null ? conditions.defaultLeaderFault() : way;
    }

    private double margin() {
        if (margin != null && !margin.matches("\\d{1,3}(\\.\\d+)?x?")) {
            throw new UsageException("--margin (" + margin + ") must be a factor, such as 1.5x");
        }
        return margin == null ? Goals.DEFAULT_MARGIN : Double.parseDouble(margin.replace("x", ""));
    }

    /** Throws a usage error, which consists of the option and the reason, if any of the options was given. */
    private void rejectOptions(String reason, String... options) {
        for (String option : options) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new UsageException(option + " " + reason);
            }
        }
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

    /** Reports a verdict that needed no measurement and returns its exit code. */
    private int reportWithoutMeasuring(Verdict verdict, String reason, PrintWriter out) {
        out.println(
                json
                        ? Json.line(new TreeMap<>(Map.of("verdict", verdict.id(), "findings", List.of(reason))))
                        : "\n" + verdict.id().toUpperCase(Locale.ROOT) + "  " + reason);
        out.flush();
        return ExitCode.of(verdict).number();
    }
}
