package io.schism.core;

import io.schism.api.application.Application;
import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Killable;
import io.schism.api.cluster.Partitionable;
import io.schism.api.cluster.Pausable;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.process.ProcessCluster;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.spi.system.Credentialed;
import io.schism.api.system.ContractReport;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.workload.ModelWorkload;
import io.schism.base.InputException;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.ConsoleText;
import io.schism.checkers.CheckResult;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.internal.request.AccompaniedRun;
import io.schism.core.internal.request.NoWorkload;
import io.schism.core.spi.doctor.Doctor;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.ClusterProvider;
import io.schism.core.spi.plugin.PlainProvider;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.PassedTest;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.results.spi.report.ConsoleSummary;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Status;
import io.schism.workloads.SessionWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Configures and runs one test of a built-in system, a {@link ProcessCluster}, any other {@link Database}, or a
 * {@link Cluster}.
 *
 * <pre>{@code
 * ClusterTest.of(new MyCluster())
 *         .workload("register")
 *         .faults("kill", "partition")
 *         .timeLimit(Duration.ofSeconds(20))
 *         .verify();
 * }</pre>
 *
 * <p>The defaults are the system's first workload, no faults, a time limit of 10 s, 4 processes per node, 100
 * operations per second, a random seed, and run directories under {@code target/schism}. Not thread-safe.
 */
public final class ClusterTest {
    private static final int SEEDS = 1_000_000;

    private DatabaseProvider system;
    private final RunOptions options = RunConfiguration.builder()
            .runs(Path.of("target", "schism"))
            .rate(100)
            .faults("none");
    private final Map<String, String> settings = new LinkedHashMap<>();
    /** Creates the workload for a key prefix. */
    private Function<String, SessionWorkload> workloads;

    private Optional<ModelWorkload<?, ?>> ownWorkload = Optional.empty();

    private Duration timeLimit = Duration.ofSeconds(10);
    private long seed = 1L + new Random().nextInt(SEEDS);

    private ClusterTest(DatabaseProvider system) {
        this.system = system;
        this.workloads = workloadsOf(
                system, SystemWorkloads.of(system).workloads().get(0).name());
    }

    /** Creates a test that starts the cluster before the run and stops it afterwards. */
    public static ClusterTest of(Cluster cluster) {
        if (!(cluster instanceof OwnEnvironment.OfSystem containers)) {
            return new ClusterTest(ClusterProvider.of(cluster, false));
        }
        ClusterTest test = of(containers.system());
        test.options.containers(containers).image(containers.image()).nodes(cluster.nodes());
        return test;
    }

    /**
     * Creates a test of a built-in system, such as {@code etcd} or {@code ratis}.
     *
     * @throws UsageException if the system's module is not on the class path
     */
    public static ClusterTest of(String system) {
        return new ClusterTest(builtIn(system));
    }

    /**
     * Returns a built-in system, such as {@code etcd}, for the field of a {@code @FaultTest} or a
     * {@code @ConsistencyTest}. Its nodes are local processes of its default binary.
     *
     * @throws UsageException if the system's module is not on the class path
     */
    public static DatabaseProvider builtIn(String system) {
        return Plugins.installed()
                .findSystem(system)
                .orElseThrow(() -> new UsageException("system (" + system + ") is not on the class path; add its"
                        + " module, such as io.schism:schism-" + system + ", to the test's dependencies"));
    }

    /** Creates a test whose nodes Schism starts as local processes. */
    public static ClusterTest of(Database database) {
        return ofProvider(database instanceof DatabaseProvider provider ? provider : PlainProvider.of(() -> database));
    }

    /**
     * Creates a test of your own state machine. Each node is a JVM with the test's class path, and the workload
     * consists of the application's commands and queries. A known bug of the Raft library does not fail the test.
     *
     * @throws UsageException if the application has no command
     */
    public static ClusterTest of(Application<?> application) {
        return ofProvider(application.system());
    }

    /** Creates a test of the provider's system, whose nodes Schism starts as local processes. */
    public static ClusterTest ofProvider(DatabaseProvider provider) {
        return new ClusterTest(provider);
    }

    private static Function<String, SessionWorkload> workloadsOf(DatabaseProvider system, String name) {
        SessionWorkload workload =
                name.equals(NoWorkload.NAME) ? new NoWorkload() : SystemWorkloads.named(system, name);
        return prefix -> ClientWorkloads.withPrefix(workload, prefix);
    }

    /**
     * Selects the workload. {@link ClusterClient} lists those that every client can run; others need the matching
     * {@linkplain Database#capabilities capabilities}. With {@code none}, only your own code sends requests; see
     * {@link #start}.
     *
     * @throws UsageException if the name is unknown
     */
    public ClusterTest workload(String name) {
        this.workloads = workloadsOf(system, name);
        this.ownWorkload = Optional.empty();
        return this;
    }

    /** Selects a workload of your own operations, generators and model. */
    public ClusterTest workload(ModelWorkload<?, ?> own) {
        this.workloads = own::withKeyPrefix;
        this.ownWorkload = Optional.of(own);
        return this;
    }

    /**
     * Selects the faults to inject. A {@link Database} supports everything that {@code ./schism test --faults} accepts.
     * A {@link Cluster} supports {@code kill}, {@code pause} and {@code partition} if it is {@link Killable},
     * {@link Pausable} or {@link Partitionable}.
     *
     * @throws UsageException if a {@link Cluster} does not support a fault
     */
    public ClusterTest faults(String... names) {
        if (system instanceof ClusterProvider cluster) {
            options.faults(cluster.faults(List.of(names)));
        } else {
            options.faults(names.length == 0 ? "none" : String.join(",", names));
        }
        return this;
    }

    /**
     * Selects where Schism starts the nodes: {@code local}, the default, or {@code docker}, which needs
     * {@code io.schism:schism-docker} on the class path. The run rejects unknown names.
     */
    public ClusterTest environment(String name) {
        options.environment(name);
        return this;
    }

    /** Sets the number of nodes that Schism starts. The default depends on the system. */
    public ClusterTest nodes(int count) {
        options.nodes(count);
        return this;
    }

    /** Selects the release or build to test, like {@code --binary}: a version such as {@code 3.7}, or a path. */
    public ClusterTest binary(String versionOrPath) {
        options.program(versionOrPath);
        return this;
    }

    /** Selects the container image of the nodes, like {@code --image}. By default, Schism builds one. */
    public ClusterTest image(String reference) {
        options.image(reference);
        return this;
    }

    /**
     * Sets an option of {@code schism test} that describes the cluster, such as {@code compose}, {@code from}, {@code
     * data} or {@code ready-timeout}. A relative path starts in the working directory.
     *
     * @param name the option without its dashes
     * @throws UsageException if there is no such option, or the value is malformed
     */
    public ClusterTest option(String name, String value) {
        List<TestKey<?>> keys = TestKey.all().stream()
                .filter(key -> key.section() == TestKey.Section.CLUSTER && !key.is(TestKey.Trait.HIDDEN))
                .filter(key ->
                        !List.of(TestKey.SYSTEM, TestKey.SET, TestKey.CLIENT).contains(key))
                .toList();
        TestKey<?> option = TestKey.named(name)
                .filter(keys::contains)
                .orElseThrow(() ->
                        new UsageException("option (" + name + ") does not describe a cluster; use one of " + keys));
        try {
            options.with(TestSpec.ofArguments(Map.of(option, List.of(value))));
        } catch (InputException e) {
            throw new UsageException(String.valueOf(e.getMessage()), e);
        }
        return this;
    }

    /**
     * Gives the credentials of your own containers, in place of the environment variables that {@code schism test}
     * reads. For etcd, these are {@code ETCDCTL_CACERT}, {@code ETCDCTL_CERT}, {@code ETCDCTL_KEY}, {@code ETCDCTL_USER}
     * and {@code ETCDCTL_PASSWORD}. They are not stored.
     *
     * @throws UsageException if the system reads no such variable
     */
    public ClusterTest credentials(Map<String, String> variables) {
        if (!(system instanceof Credentialed reader)) {
            throw new UsageException(system.name() + " reads no credentials from variables; give them to its client");
        }
        Secrets.watch(variables);
        system = reader.withCredentials(variables);
        return this;
    }

    /** Overrides one of the system's settings. The run rejects unknown names. */
    public ClusterTest set(String name, String value) {
        settings.put(name, value);
        return this;
    }

    /** Sets the mean time between the starts of two consecutive faults. */
    public ClusterTest faultInterval(Duration interval) {
        options.faultInterval(interval);
        return this;
    }

    /** Sets how long clients issue operations. */
    public ClusterTest timeLimit(Duration limit) {
        this.timeLimit = limit;
        return this;
    }

    /** Sets how long a client waits for a response. The default is 1 s for most systems and workloads. */
    public ClusterTest callTimeout(Duration timeout) {
        options.callTimeout(timeout);
        return this;
    }

    /** Sets the total rate of all clients in operations per second; 0 means no limit. */
    public ClusterTest rate(double perSecond) {
        options.rate(perSecond);
        return this;
    }

    /** Sets the random seed. The same seed generates the same operations and faults, but their timing varies. */
    public ClusterTest seed(long value) {
        this.seed = value;
        return this;
    }

    /** Sets the directory that stores the history and report of each run. */
    public ClusterTest runs(Path directory) {
        options.runs(directory);
        return this;
    }

    /** Names the test in its report. Without a workload, this also names the directory of its runs. */
    public ClusterTest name(String name) {
        options.testName(name);
        return this;
    }

    /** Declares that a {@link Cluster} is already running, so the test does not start, set up or stop it. */
    public ClusterTest running() {
        if (system instanceof ClusterProvider cluster) {
            system = ClusterProvider.of(cluster.cluster(), true);
        }
        return this;
    }

    /** The outcome of a test. Immutable. */
    public static final class TestResult {
        private final RunOutcome run;

        TestResult(RunOutcome run) {
            this.run = run;
        }

        /** Returns the run directory, which has the history, the node logs and {@code report.html}. */
        public Path directory() {
            return run.directory();
        }

        /** Returns the verdict that decides the test. A known bug of an application's Raft library does not count. */
        public Verdict verdict() {
            return run.result().verdict();
        }

        /** Returns the combined result of the checkers, including the violations that the verdict accepts. */
        public CheckResult result() {
            return run.combined();
        }

        RunRecord record() {
            return run.record();
        }
    }

    /** Runs the test and returns its outcome, whatever the verdict. */
    public TestResult run() {
        RunConfiguration configuration = linked(this::configuration);
        if (configuration.selectedWorkload() instanceof NoWorkload) {
            throw new UsageException(
                    "workload (none) checks nothing by itself; choose another, or run your own code with start()");
        }
        return new TestResult(linked(() -> new TestRun(configuration, line -> {}).execute()));
    }

    /**
     * Starts the test in the background, and returns once the cluster is ready. Your own code then runs beside the
     * workload and the scheduled faults, and can inject faults itself. Close the cluster to get the verdict.
     *
     * @throws EnvironmentException if the cluster does not start
     */
    public RunningCluster start() {
        return linked(() -> new RunningCluster(new AccompaniedRun(configuration())));
    }

    /** Runs a step that calls the user's adapter, and explains a linkage error that nothing has explained yet. */
    private static <T> T linked(Supplier<T> step) {
        try {
            return step.get();
        } catch (RuntimeException | LinkageError e) {
            if (Linkage.caused(e) && !(e instanceof InputException || e instanceof EnvironmentException)) {
                throw new EnvironmentException(Linkage.describe(e), e);
            }
            throw e;
        }
    }

    private RunConfiguration configuration() {
        // A long-running cluster still holds the keys of earlier runs, which may have used the same seed.
        String prefix = "run" + seed + "." + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX) + "-";
        SessionWorkload workload = workloads.apply(prefix);
        if (system instanceof ClusterProvider cluster
                && cluster.alreadyRunning()
                && !(workload instanceof NoWorkload)
                && !ownWorkload
                        .map(ModelWorkload::hasIndependentKeys)
                        .orElse(ClientWorkloads.usesOperations(workload))) {
            throw new UsageException("workload (" + workload.name()
                    + ") needs an empty cluster; start the cluster for each test instead of sharing it");
        }
        return options.system(system)
                .settings(settings)
                .workload(workload)
                .timeLimit(timeLimit)
                .seed(seed)
                .build();
    }

    /**
     * Runs the test and asserts that the verdict is valid. Then prints any notes and accepted failures to standard
     * output.
     *
     * @throws AssertionError if the verdict is invalid (the message contains the counterexample) or unknown
     */
    public TestResult verify() {
        TestResult outcome = run();
        requireValid(outcome);
        return outcome;
    }

    static void requireValid(TestResult outcome) {
        Result result = outcome.run.result();
        if (outcome.verdict() != Verdict.VALID) {
            throw new AssertionError(explanation(outcome));
        }
        PassedTest.print(
                outcome.record(),
                result,
                result.passing().stream().map(Finding::describe).toList(),
                outcome.directory());
    }

    /**
     * Checks the adapter instead of the system: starts a cluster and asserts that it meets the
     * {@link io.schism.api.spi.contract.Contract}. Only the settings and the workload apply.
     *
     * @throws AssertionError if a check fails; the message says what is wrong and how to fix it
     */
    public ContractReport verifyContract() {
        List<String> progress = new ArrayList<>();
        ContractReport report = Doctor.checkContract(
                options.system(system)
                        .settings(settings)
                        .workload(workloads.apply("contract-"))
                        .build(),
                progress::add,
                result -> {});
        if (!report.passed()) {
            throw new AssertionError(
                    Secrets.mask(system.name() + " does not meet the contract\n" + report + "\n" + progress.getLast()));
        }
        return report;
    }

    /**
     * Returns a multi-line summary of the outcome: the verdict, any counterexample, the seed and the path of the
     * report.
     */
    public static String explanation(TestResult outcome) {
        Result result = outcome.run.result();
        String summary = ConsoleSummary.ofFailure(
                outcome.record(), result, outcome.directory().toAbsolutePath().toString());
        if (result.decided().stream().allMatch(finding -> finding.status() == Status.NEW)) {
            return Secrets.mask(summary);
        }
        return Secrets.mask(Stream.concat(result.rejected().stream(), result.passing().stream())
                .map(finding -> ConsoleText.line(Secrets.mask(finding.describe())) + "\n")
                .collect(Collectors.joining("", summary + "\n", "")));
    }
}
