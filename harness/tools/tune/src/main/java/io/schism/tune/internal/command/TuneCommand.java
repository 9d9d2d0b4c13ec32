package io.schism.tune.internal.command;

import io.schism.api.spi.system.PropertiesImport;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Subcommand;
import io.schism.core.spi.configuration.Configuration;
import io.schism.core.spi.configuration.PropertiesFile;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.store.RunStoreException;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.Advisor;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.Evaluator;
import io.schism.tune.internal.MeasuredComparison;
import io.schism.tune.internal.SearchPreferences;
import io.schism.tune.internal.Spike;
import io.schism.tune.internal.TimeoutSetting;
import io.schism.tune.internal.TunedDeployment;
import io.schism.tune.internal.command.simulate.TimeoutArguments;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.ClusterMetrics;
import io.schism.tune.internal.observation.Observations;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code schism tune}: decides whether the heartbeat interval and election timeout should change. */
@Command(
        name = "tune",
        sortOptions = false,
        abbreviateSynopsis = true,
        description = {
            "Diagnose a cluster, and decide whether to change its heartbeat interval and election timeout.",
            "Advice from a FILE, logs, metrics or --fsync-spikes is simulated and takes seconds; --confirm tests it on a"
                    + " real cluster. Without such input, tune always measures; run the same command again to resume."
                    + " --check tests a single setting against the same requirements."
        },
        footer = {
            "",
            "  ${sys:schism.launcher:-./schism} tune examples/three-regions.yaml --check",
            "  ${sys:schism.launcher:-./schism} tune --from-logs logs/ --from-metrics metrics/",
            "  ${sys:schism.launcher:-./schism} tune --from-prometheus http://prometheus:9090 --since 7d",
            "  ${sys:schism.launcher:-./schism} tune --rtt 12ms --fsync-spikes 300ms/10s",
            "  ${sys:schism.launcher:-./schism} tune --check heartbeat=100ms,election-timeout=1s --rtt 40ms --pause 500ms --max-outage 5s",
            "  ${sys:schism.launcher:-./schism} tune --check session-timeout=5s --pause 3s --budget 90s",
            "Exit codes: 0 advice or a valid setting, 1 no setting helps or an invalid setting, 2 unknown. See"
                    + " docs/how-to/tune-timeouts.md."
        })
@HelpPosition(group = HelpPosition.Group.START, value = 30)
public final class TuneCommand extends Subcommand {
    /** The name of the result file. A search writes this file last, so its presence marks the search as finished. */
    static final String RESULT = "tune.json";

    private static final DateTimeFormatter DIRECTORY_NAME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss");

    private static final String DEFAULT_SYSTEM = "etcd";

    /** The longest plausible round trip, about that across a continent. */
    private static final Duration LONG_ROUND_TRIP = Duration.ofMillis(100);

    /** The options that a search for a stated pause replaces. */
    private static final Pattern OF_STALLS =
            Pattern.compile("--(?:from-.*|group|since|selector|fsync-spikes|pause|confirm|current|deployment|system)");

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "A YAML file with the deployment and its requirements. Options override its keys.")
    private @Nullable Path file;

    private DeploymentFile keys = DeploymentFile.NONE;

    @Mixin
    private InputOptions input = new InputOptions();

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
                    + "(default: none). With logs, it accounts for unexplained elections.")
    private @Nullable Duration pause;

    @Option(
            names = "--current",
            paramLabel = "SETTING",
            description =
                    "The setting in use: 100ms/1s, flags, variables, properties or a configuration file (default: as"
                            + " your data shows). For kraft, a fetch timeout or a properties file; for a system from --plugin, an election timeout.")
    private @Nullable String current;

    @Option(
            names = "--margin",
            paramLabel = "FACTOR",
            description = "Prefer a setting that tolerates this many times the longest stall (default: 2x).")
    private @Nullable String margin;

    @Option(
            names = "--minimize",
            paramLabel = "GOAL",
            description = "downtime (default), or elections even below --max-elections.")
    private SearchPreferences.Objective objective = SearchPreferences.Objective.DOWNTIME;

    @Option(
            names = "--confirm",
            negatable = true,
            description = "Test the advice on a real cluster (default: only without a FILE, logs, metrics or spikes).")
    private @Nullable Boolean confirm;

    @Option(
            names = {"--deployment", "--format"},
            paramLabel = "NAME",
            description =
                    "Whose defaults and keys to use, such as env, kubeadm, k3s, rke2, openshift, ozone-om or alluxio"
                            + " (default: as your data shows).")
    private @Nullable String format;

    @Option(
            names = "--system",
            paramLabel = "NAME",
            description = "etcd (default, unless the logs are another system's), ratis, kraft, or one from --plugin.")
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
            arity = "0..1",
            paramLabel = "SETTING",
            description =
                    "Test the current setting, or this one, spelled as for --current. For etcd, session-timeout=5s"
                            + " tests the TTL of client leases; --pause then also applies to clients.")
    private @Nullable String check;

    @Option(
            names = "--try",
            paramLabel = "LIST",
            description = "Compare only these settings, such as 250ms/2500ms,500ms/5s. For a system from --plugin, list"
                    + " election timeouts, such as 1s,4s; for kraft, fetch timeouts.")
    private @Nullable String candidates;

    @Mixin
    private LimitOptions limits = new LimitOptions();

    @Option(names = "--budget", paramLabel = "TIME", description = "Time limit for measurements (default: 10m).")
    private Duration budget = Duration.ofMinutes(10);

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Random seed of the plan and the simulation (default: 1).")
    private long seed = 1;

    @Option(names = "--runs", paramLabel = "DIR", description = "Write the results to DIR/tune/TIME (default: ./runs).")
    private Path runs = Path.of("runs");

    @Option(
            names = "--verbose",
            description = "Also print each member's data, all simulated settings and the assumptions.")
    private boolean verbose;

    @Option(names = "--json", description = "Print the result as one JSON object.")
    private boolean json;

    @Spec
    void addClusterOptions(CommandSpec command) {
        ClusterOptions.addTo(command);
    }

    @Override
    public Integer call() throws IOException {
        if (budget.isZero()) {
            throw new UsageException("--budget (0s) must be longer than zero, such as 4m");
        }
        if (file == null && check != null && DeploymentFile.isNamedBy(check)) {
            file = Path.of(check);
            check = "";
        }
        if (file != null) {
            keys = DeploymentFile.apply(file, spec);
        }
        cluster.read(spec);
        adoptProperties();
        return execute(progress());
    }

    /** Turns a file of properties in {@code --current} or {@code --from} into the system and its settings. */
    private void adoptProperties() {
        Optional<String> stated = Optional.ofNullable(current).filter(text -> new File(text).isFile());
        stated.or(cluster::from).ifPresent(path -> {
            Optional<DatabaseProvider> named = Optional.ofNullable(system)
                    .map(name -> keys.interpret("system", () -> plugins().system(name)));
            named.filter(PropertiesImport.class::isInstance)
                    .or(() -> Optional.of(Path.of(path))
                            .filter(Files::isRegularFile)
                            .flatMap(it -> PropertiesFile.systemOf(
                                    TextFiles.read(it), plugins().systems())))
                    .ifPresent(owner -> {
                        system = named.orElse(owner).name();
                        cluster.adoptProperties(path, system, plugins(), progress());
                        current = stated.isPresent() ? null : current;
                    });
        });
    }

    private int execute(PrintWriter progress) throws IOException {
        Map<String, TimeoutModel> systems = Conditions.tunableSystems(plugins());
        List<ClusterLogs> groups = input.readLogs(systems);
        if (groups.size() > 1) {
            rejectOptions("needs one Raft group; add --group", "--check");
            return print(HealthReport.ofGroups(groups, verbose));
        }
        Optional<ClusterLogs> log = groups.stream().findFirst();
        String name = Optional.ofNullable(system)
                // For a session timeout, the logs describe the pauses of clients, which can be any software.
                .or(() -> log.map(ClusterLogs::system)
                        .filter(logged -> check == null || !check.contains("session-timeout")))
                .or(() -> systemsOfDeployment(systems).findFirst())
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
        TimeoutModel model = systems.get(
                keys.interpret("system", () -> plugins().system(name)).name());
        if (model == null && input.hasMetrics()) {
            throw new UsageException("metrics of " + name + " are not supported; use --from-logs or --pause");
        }
        Observations observed = new Observations(
                log,
                Optional.ofNullable(model).filter(any -> input.hasMetrics()).map(input::readMetrics),
                cluster.nodes());
        ClusterDiagnosis diagnosis = new ClusterDiagnosis(observed);
        if (!observed.isEmpty()
                && (check == null
                        || Health.of(observed).worst().isPresent()
                        || !DataScope.of(observed).gaps().isEmpty())) {
            // The simulation takes seconds, so do not let this answer wait for it.
            Health.of(observed).lines().forEach(progress::println);
            progress.println();
            progress.flush();
        }
        if ((check == null || check.isEmpty())
                && !observed.isEmpty()
                && cluster.nodes()
                        .or(observed::clusterSize)
                        .filter(List.of(1, 2)::contains)
                        .isPresent()) {
            rejectOptions(
                    "needs a cluster of at least three members; omit it, or plan one with --nodes 3",
                    "--check",
                    "--max-outage",
                    "--max-elections",
                    "--max-write-latency",
                    "--survive-zone-loss",
                    "--fsync-spikes");
            return print(HealthReport.withoutFailover(diagnosis));
        }
        GivenSettings given = model == null ? GivenSettings.NONE : readSettings(model, name, observed);
        Optional<Integer> members = size(observed, given).shown().filter(size -> size >= 3 && size <= 9);
        Conditions conditions = cluster.measured(cluster.conditions(
                plugins(), keys, name, observed.metrics().flatMap(ClusterMetrics::roundTrip), members));

        Path directory = runs.resolve("tune")
                .resolve(LocalDateTime.now(ZoneId.systemDefault()).format(DIRECTORY_NAME));
        if (conditions.isPlugin()) {
            return compare(conditions, diagnosis, directory);
        }
        Instant started = Instant.now();
        TuneRequest.Response response = request(conditions, observed, given).run(directory, progress);
        TuneReport report = response.report();
        var _ = Thread.interrupted(); // an interrupt has ended the lease trials early; their result is still written
        Optional<RunStoreException> failure = response.store(started);
        Optional<Path> page =
                Optional.of(response.directory().resolve(TuneReport.PAGE)).filter(_ -> failure.isEmpty());
        int exitCode = print(report.verdict(), json ? report.json() : report.text(verbose, page));
        if (failure.isPresent() && report.verdict() != Verdict.INVALID) {
            throw failure.get();
        }
        failure.ifPresent(e -> err().println("schism: " + e.getMessage()));
        return exitCode;
    }

    private int compare(Conditions conditions, ClusterDiagnosis diagnosis, Path directory) {
        rejectOptions(
                "needs a simulation model, which " + conditions.system() + " lacks; omit it",
                "--check",
                "--minimize",
                "--confirm",
                "--deployment",
                "--fsync-spikes",
                "--max-elections",
                "--max-write-latency",
                "--survive-zone-loss");
        TimeoutSetting setting = keys.interpret("current", () -> TuneComparison.current(conditions, current));
        MeasuredComparison comparison = new MeasuredComparison(
                evaluator(conditions, setting.timeouts(), diagnosis.observed(), limits.limits(Optional.empty(), false)),
                keys.interpret("margin", () -> SearchPreferences.parseMargin(margin)));
        List<TimeoutSetting> settings = TuneComparison.settings(comparison, setting, candidates);
        diagnosis.input().forEach(progress()::println);
        diagnosis.sentences().forEach(progress()::println);
        TuneComparison result = TuneComparison.run(comparison, settings, budget, directory, progress());
        return print(result.outcome().verdict(), json ? result.json() : result.text());
    }

    private GivenSettings readSettings(TimeoutModel model, String name, Observations observed) {
        Optional<DeploymentProfile> known = keys.interpret("deployment", () -> deployment(model))
                .or(() -> observed.logs()
                        .filter(logs -> logs.system().equals(name))
                        .flatMap(ClusterLogs::deployment));
        Optional<Configuration> configured =
                current == null ? cluster.configuration(plugins(), name, model, known) : Optional.empty();
        return GivenSettings.read(current, configured, check, known, model, keys, progress());
    }

    /** Merges the options, the file, the servers' configuration and the observations. */
    private TuneRequest request(Conditions conditions, Observations observed, GivenSettings given) {
        TimeoutModel model = conditions.timeouts();
        boolean foreignLogs = observed.logs()
                .filter(logs -> !logs.system().equals(conditions.system()))
                .isPresent();
        if (foreignLogs && given.session().isEmpty()) {
            throw new UsageException("--from-logs names no logs of " + conditions.system() + "; omit --system");
        }
        Optional<Timeouts> other = given.checked().map(Configuration::timeouts);
        CurrentSetting setting = CurrentSetting.find(
                        given.current(),
                        cluster.file().filter(any -> current == null).orElseGet(() -> keys.originOf("--current")),
                        given.deployment(),
                        foreignLogs ? Observations.NONE : observed,
                        model)
                .namedBy(other);
        ServerConfiguration servers = ServerConfiguration.of(given.configurations(), conditions);
        boolean onlySession = given.session().isPresent() && other.isEmpty() && file == null && spikes.isEmpty();
        Evaluator evaluator = evaluator(
                servers.conditions(),
                setting.timeouts(),
                observed,
                keys.interpret("max-elections", () -> limits.limits(given.session(), onlySession)));
        if (evaluator.deployment().limits().zoneLoss()) {
            cluster.requireZones();
        }
        List<Timeouts> choices = TimeoutArguments.choices(candidates, model, setting.deployment());
        SearchPreferences preferences = keys.interpret(
                "margin",
                () -> new SearchPreferences(
                        SearchPreferences.parseMargin(margin), objective, choices, setting.deployment()));
        return new TuneRequest(
                new Advisor(evaluator, preferences),
                setting,
                Optional.ofNullable(check).map(any -> other.orElse(setting.timeouts())),
                Objects.requireNonNullElse(confirm, file == null && !input.isGiven() && spikes.isEmpty()),
                budget,
                seed,
                this::isGiven,
                servers.ignored(),
                size(observed, given).source(conditions.nodes()),
                assumptions(evaluator.deployment(), size(observed, given)),
                commandWithoutStalls(conditions, setting));
    }

    private List<Assumption> assumptions(TunedDeployment deployment, ClusterSize size) {
        int nodes = deployment.conditions().nodes();
        Duration roundTrip = deployment.conditions().roundTrip();
        List<Assumption> assumptions = new ArrayList<>();
        if (size.isAssumed(nodes)) {
            List<Evaluator> larger = size.alternatives(nodes).stream()
                    .map(other -> alternative(deployment, other, roundTrip))
                    .toList();
            assumptions.add(new Assumption("the size of the cluster", "--nodes", larger));
        }
        if (roundTrip.isZero() && Stream.of("--rtt", "--topology").noneMatch(this::isGiven)) {
            assumptions.add(new Assumption(
                    "the round trip", "--rtt", List.of(alternative(deployment, nodes, LONG_ROUND_TRIP))));
        }
        return assumptions;
    }

    private Evaluator alternative(TunedDeployment base, int nodes, Duration roundTrip) {
        Conditions conditions = cluster.conditions(
                plugins(), keys, base.conditions().system(), Optional.of(roundTrip), Optional.of(nodes));
        return evaluator(conditions, base.current(), base.stalls().observed(), base.limits());
    }

    private ClusterSize size(Observations observed, GivenSettings given) {
        boolean inOptions =
                Stream.of("--nodes", "--zones", "--topology", "--hosts").anyMatch(this::isGiven);
        return new ClusterSize(observed, given.members(), inOptions);
    }

    private Evaluator evaluator(
            Conditions conditions, Timeouts setting, Observations observed, TunedDeployment.Limits required) {
        return new Evaluator(
                TunedDeployment.of(
                        conditions,
                        setting,
                        observed,
                        Optional.ofNullable(pause),
                        spikes(),
                        leaderFault(conditions),
                        required),
                seed);
    }

    /** Returns a command line for the same cluster that needs no logs or metrics. The caller adds {@code --pause}. */
    private String commandWithoutStalls(Conditions conditions, CurrentSetting setting) {
        List<String> words =
                new ArrayList<>(List.of("schism", "tune", "--no-confirm", "--system", conditions.system()));
        words.addAll(List.of("--deployment", setting.deployment().id()));
        if (!setting.assumed()) {
            words.addAll(List.of("--current", TimeoutArguments.spell(setting.timeouts(), conditions.timeouts())));
        }
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptionsSet()) {
            if (!OF_STALLS.matcher(option.longestName()).matches()) {
                option.originalStringValues()
                        .forEach(value -> words.addAll(
                                option.typeInfo().isBoolean()
                                        ? List.of(option.longestName())
                                        : List.of(option.longestName(), value)));
            }
        }
        words.addAll(keys.arguments(spec, OF_STALLS.asMatchPredicate().negate()));
        if (Collections.disjoint(words, List.of("--nodes", "--zones", "--topology")) && conditions.nodes() != 3) {
            words.addAll(List.of("--nodes", String.valueOf(conditions.nodes())));
        }
        if (input.hasMetrics() && Collections.disjoint(words, List.of("--rtt", "--topology", "--hosts"))) {
            words.addAll(List.of("--rtt", conditions.meanRoundTrip().toMillis() + "ms"));
        }
        return CommandLine.of(words);
    }

    /** Returns the systems that know the value of {@code --deployment}, the default one first. */
    private Stream<String> systemsOfDeployment(Map<String, TimeoutModel> systems) {
        return systems.entrySet().stream()
                .filter(each -> each.getValue().deployments().stream()
                        .anyMatch(known -> known.id().equals(format)))
                .map(Map.Entry::getKey)
                .sorted(Comparator.comparing(name -> !name.equals(DEFAULT_SYSTEM)));
    }

    private Optional<DeploymentProfile> deployment(TimeoutModel model) {
        List<String> ids =
                model.deployments().stream().map(DeploymentProfile::id).toList();
        if (format != null && !ids.contains(format)) {
            throw new UsageException("--deployment (" + format + ") must be one of " + String.join(", ", ids) + " for "
                    + model.displayName() + "; see --system");
        }
        return Optional.ofNullable(format).map(id -> model.deployments().get(ids.indexOf(id)));
    }

    private List<Spike> spikes() {
        return spikes.stream().map(Spike::parse).toList();
    }

    private Way leaderFault(Conditions conditions) {
        return way == null ? conditions.defaultLeaderFault() : way;
    }

    /** Throws a usage error, which consists of the option and the reason, if any of the options was given. */
    private void rejectOptions(String reason, String... options) {
        for (String option : options) {
            if (isGiven(option)) {
                throw new UsageException(option + " " + reason);
            }
        }
    }

    private boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option) || keys.sets(option);
    }

    private int print(HealthReport report) {
        return print(report.verdict(), json ? report.json() : report.text());
    }

    /** Prints the result and returns its exit code. */
    private int print(Verdict verdict, String result) {
        if (json) {
            printDocument(result.stripTrailing());
        } else {
            result.stripTrailing().lines().forEach(out()::println);
        }
        return ExitCode.of(verdict).number();
    }

    private PrintWriter progress() {
        return json ? err() : out();
    }
}
