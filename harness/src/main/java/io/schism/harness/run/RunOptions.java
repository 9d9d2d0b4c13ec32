package io.schism.harness.run;

import io.schism.harness.system.SystemType;
import io.schism.harness.system.catalog.Systems;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.run.Aiming;
import io.schism.nemesis.schedule.Aliases;
import io.schism.nemesis.schedule.Parameter;
import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.schedule.Target;
import io.schism.workloads.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of a run, each with its name, its default and its help: filled by the command line, or by the methods below. {@link #build}
 * checks them. Used by one thread.
 */
public final class RunOptions {
    @Option(
            names = "--system",
            paramLabel = "NAME",
            completionCandidates = SystemNames.class,
            description = "What is tested; ${DEFAULT-VALUE} by default: ${COMPLETION-CANDIDATES}.")
    private String system = Systems.shipped().get(0).name();

    @Option(
            names = "--env",
            paramLabel = "NAME",
            description = "local: processes (default); docker: containers; ssh: the machines of --hosts.")
    private String environment = "local";

    @Option(
            names = "--hosts",
            split = ",",
            paramLabel = "LIST",
            description = "The machines of --env ssh, as your ssh knows them. See docs/environments.md.")
    private List<String> hosts = List.of();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "How many nodes; 5 by default, and with --env ssh one for each machine.")
    private @Nullable Integer nodes;

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            completionCandidates = WorkloadNames.class,
            description = "What clients do; register by default: ${COMPLETION-CANDIDATES}.")
    private @Nullable String workload;

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            completionCandidates = FaultNames.class,
            description =
                    "none, targeted, all, all,-corrupt-file, or some of these, each with :variant and @target; partition,kill,pause by"
                            + " default, aimed for the workload store, and none for maelstrom: ${COMPLETION-CANDIDATES}."
                            + " See docs/reference/faults.md.")
    private @Nullable String faults;

    @Option(
            names = "--optional-faults",
            description =
                    "If a fault of --faults never happens, say why and judge the run without it. By default such a"
                            + " run is unknown.")
    private boolean optionalFaults;

    @Option(
            names = "--intensity",
            paramLabel = "NAME",
            completionCandidates = ProfileNames.class,
            description = "How many and how severe faults; ${DEFAULT-VALUE} by default: ${COMPLETION-CANDIDATES}.")
    private String profile = Profile.NIGHTLY.word();

    @Option(
            names = "--targets",
            split = ",",
            paramLabel = "LIST",
            completionCandidates = TargetNames.class,
            description = "Which nodes faults hit, instead of those of the profile: ${COMPLETION-CANDIDATES}.")
    private List<String> targets = List.of();

    @Option(
            names = "--fault-interval",
            paramLabel = "TIME",
            description = "Mean time between two faults, instead of that of the profile.")
    private @Nullable Duration faultInterval;

    @Option(names = "--keep-quorum", description = "Never hit a majority of the nodes at the same time.")
    private boolean keepQuorum;

    @Option(
            names = "--plan",
            paramLabel = "FILE",
            description = "Inject exactly these faults: the faults.jsonl of an earlier run, a file of your own (see"
                    + " docs/reference/faults.md), or builtin:NAME, a plan that bugs --list NAME shows.")
    private @Nullable Path plan;

    @Option(
            names = "--time-limit",
            paramLabel = "TIME",
            description = "How long clients send requests; 30s by default.")
    private Duration timeLimit = Duration.ofSeconds(30);

    @Option(
            names = "--rate",
            paramLabel = "N",
            description =
                    "Operations per second in total, 0 for as many as possible; 400 by default, 100 for maelstrom, and"
                            + " 0 for the workload store.")
    private @Nullable Double rate;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "Clients at the same time, such as 10, or 2n for two per node; 4n by default, 2n for"
                    + " maelstrom, and 32n for the workload store (128n with etcd).")
    private @Nullable String concurrency;

    @Option(
            names = "--ops-per-key",
            paramLabel = "N",
            description = "About how many operations use a key before the next key.")
    private @Nullable Integer operationsPerKey;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of the random numbers; a new one for each run by default.")
    private @Nullable Long seed;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            completionCandidates = SettingNames.class,
            description = "A setting of the system, such as read=default: ${COMPLETION-CANDIDATES}."
                    + " docs/reference/systems.md says what they mean.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--binary",
            paramLabel = "PATH",
            description =
                    "The program of the nodes. For maelstrom your own; for etcd a path, a name, or a version such as"
                            + " 3.5 (see doctor), etcd by default.")
    private @Nullable String program;

    @Option(
            names = "--arg",
            paramLabel = "TEXT",
            description = "An argument for your own program; give one --arg for each.")
    private List<String> arguments = List.of();

    @Option(
            names = "--image",
            paramLabel = "NAME",
            description =
                    "Image of the nodes; by default built from this machine, or etcd's published image if no etcd is"
                            + " installed.")
    private @Nullable String image;

    @Option(
            names = "--call-timeout",
            paramLabel = "TIME",
            description =
                    "Deadline of every client call; 1s by default, 4s for the workload store, and 5s for maelstrom (1s for its lin-kv).")
    private @Nullable Duration callTimeout;

    @Option(
            names = "--ready-timeout",
            paramLabel = "TIME",
            description = "How long the cluster may take to start, and to recover; 60s by default.")
    private Duration readyTimeout = Duration.ofSeconds(60);

    @Option(names = "--check-budget", paramLabel = "TIME", description = "Time for each checker; 60s by default.")
    private Duration checkBudget = Duration.ofSeconds(60);

    @Option(names = "--runs", paramLabel = "DIR", description = "Where runs are kept; ./runs by default.")
    private Path runs = Path.of("runs");

    @Option(names = "--keep-data", description = "Keep the nodes' data in the run's directory.")
    private boolean keepData;

    private @Nullable SystemType ownSystem;
    private List<String> commandLine = List.of();

    /**
     * The configuration.
     *
     * @throws IllegalArgumentException for a value that is not allowed, in one line with the mend
     */
    public RunConfiguration build() {
        SystemType type = ownSystem == null ? Systems.named(system) : ownSystem;
        int count = nodes != null ? nodes : hosts.isEmpty() ? type.usualNodes() : hosts.size();
        Workload doing = workload == null ? type.workloads().get(0) : type.workload(workload);
        boolean aimed = aimed(doing);
        return new RunConfiguration(
                type,
                environment,
                hosts,
                count,
                doing.name(),
                aimed ? Aiming.WORD : Objects.requireNonNullElseGet(faults, type::usualFaults),
                optionalFaults || faults == null,
                Profile.parse(profile),
                targets.stream().map(Target::parse).collect(Collectors.toSet()),
                Optional.ofNullable(faultInterval),
                keepQuorum,
                Optional.ofNullable(plan),
                timeLimit,
                rate == null ? doing.usualRate() : rate,
                concurrency == null ? type.usualProcesses(doing) * count : processes(concurrency, count),
                operationsPerKey(),
                seed == null ? 0 : seed,
                allSettings(aimed ? type.frequentSnapshots() : Map.of()),
                Optional.ofNullable(program),
                Optional.ofNullable(image),
                callTimeout == null ? type.usualCallTimeout(doing, settings) : callTimeout,
                readyTimeout,
                checkBudget,
                runs,
                keepData,
                commandLine);
    }

    /** {@code 7}, or {@code 3n} for three a node. */
    private static int processes(String number, int nodes) {
        try {
            return number.endsWith("n")
                    ? Math.multiplyExact(Integer.parseInt(number.substring(0, number.length() - 1)), nodes)
                    : Integer.parseInt(number);
        } catch (NumberFormatException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "--concurrency (" + number + ") must be a number such as 10, or 2n for two per node", e);
        }
    }

    /** Aimed faults are the default of some workloads, unless an option says how faults are to be drawn. */
    private boolean aimed(Workload doing) {
        boolean drawn =
                !profile.equals(Profile.NIGHTLY.word()) || !targets.isEmpty() || faultInterval != null || keepQuorum;
        if (Aiming.WORD.equals(faults) && drawn) {
            throw new IllegalArgumentException(
                    "--faults targeted chooses targets and times itself; leave --intensity, --targets,"
                            + " --fault-interval and --keep-quorum out");
        }
        return plan == null && (faults == null ? doing.usuallyAimed() && !drawn : faults.equals(Aiming.WORD));
    }

    /** Defaults of this run and arguments become settings, so that whatever repeats the run repeats them, too. */
    private Map<String, String> allSettings(Map<String, String> defaults) {
        Map<String, String> all = new LinkedHashMap<>(settings);
        new TreeMap<>(defaults).forEach(all::putIfAbsent);
        if (!arguments.isEmpty()) {
            all.put("args", String.join("\n", arguments));
        }
        return all;
    }

    private int operationsPerKey() {
        if (operationsPerKey == null) {
            return 0;
        }
        if (operationsPerKey < 1) {
            throw new IllegalArgumentException("--ops-per-key (" + operationsPerKey + ") must be at least 1");
        }
        return operationsPerKey;
    }

    public RunOptions system(String name) {
        this.system = name;
        return this;
    }

    /** A system that is in no catalog. */
    public RunOptions system(SystemType type) {
        this.ownSystem = type;
        return this;
    }

    public RunOptions environment(String name) {
        this.environment = name;
        return this;
    }

    public RunOptions hosts(List<String> names) {
        this.hosts = names;
        return this;
    }

    public RunOptions nodes(int number) {
        this.nodes = number;
        return this;
    }

    public RunOptions workload(String name) {
        this.workload = name;
        return this;
    }

    public RunOptions faults(String list) {
        this.faults = Aliases.faults(list);
        return this;
    }

    public RunOptions optionalFaults() {
        this.optionalFaults = true;
        return this;
    }

    public RunOptions faultInterval(Duration interval) {
        this.faultInterval = interval;
        return this;
    }

    public RunOptions plan(Path file) {
        this.plan = file;
        return this;
    }

    public RunOptions timeLimit(Duration limit) {
        this.timeLimit = limit;
        return this;
    }

    /** Sets how long to wait for the cluster to become ready, at the start and after the last fault. */
    public RunOptions readyTimeout(Duration timeout) {
        this.readyTimeout = timeout;
        return this;
    }

    public RunOptions rate(double perSecond) {
        this.rate = perSecond;
        return this;
    }

    public RunOptions seed(long number) {
        this.seed = number;
        return this;
    }

    public RunOptions settings(Map<String, String> values) {
        this.settings = values;
        return this;
    }

    public RunOptions program(String name) {
        this.program = name;
        return this;
    }

    public RunOptions image(String reference) {
        this.image = reference;
        return this;
    }

    public RunOptions callTimeout(Duration deadline) {
        this.callTimeout = deadline;
        return this;
    }

    public RunOptions runs(Path folder) {
        this.runs = folder;
        return this;
    }

    public RunOptions concurrency(int processes) {
        return concurrency(Integer.toString(processes));
    }

    /** {@code 7}, or {@code 3n} for three a node. */
    public RunOptions concurrency(String processes) {
        this.concurrency = processes;
        return this;
    }

    /** Program and arguments that repeat the run. */
    public RunOptions commandLine(List<String> words) {
        this.commandLine = words;
        return this;
    }

    /** Only those that ship with Schism, so that the help is the same everywhere. */
    private static final class SystemNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Systems.shipped().stream().map(SystemType::name).iterator();
        }
    }

    private static final class WorkloadNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Systems.shipped().stream()
                    .flatMap(type -> type.workloads().stream())
                    .map(Workload::name)
                    .distinct()
                    .iterator();
        }
    }

    private static final class FaultNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return FaultCatalog.standard().families().stream()
                    .map(FaultFamily::name)
                    .iterator();
        }
    }

    private static final class ProfileNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Arrays.stream(Profile.values())
                    .map(profile -> profile.word() + " (a fault every "
                            + profile.interval().toSeconds() + " s)")
                    .iterator();
        }
    }

    private static final class TargetNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Arrays.stream(Target.values()).map(Target::word).iterator();
        }
    }

    private static final class SettingNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Systems.shipped().stream().map(SettingNames::of).iterator();
        }

        private static String of(SystemType system) {
            return "for " + system.name() + " "
                    + system.settings().stream().map(Parameter::name).collect(Collectors.joining(", "));
        }
    }
}
