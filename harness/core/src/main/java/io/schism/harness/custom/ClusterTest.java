package io.schism.harness.custom;

import io.schism.checkers.Verdict;
import io.schism.harness.run.RunConfiguration;
import io.schism.harness.run.RunOptions;
import io.schism.harness.run.RunOutcome;
import io.schism.harness.run.TestRun;
import io.schism.results.report.ConsoleSummary;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

/**
 * Configures and runs one test of a user-defined {@link Cluster}.
 *
 * <pre>{@code
 * ClusterTest.of(new MyCluster())
 *         .workload("register")
 *         .faults("kill", "partition")
 *         .timeLimit(Duration.ofSeconds(20))
 *         .verify();
 * }</pre>
 *
 * <p>The defaults are the {@code register} workload, no faults, a time limit of 10 s, 4 processes per node, 100
 * operations per second, a random seed, and run directories under {@code target/schism}. Not thread-safe.
 */
public final class ClusterTest {
    private static final int SEEDS = 1_000_000;

    private final Cluster cluster;
    private final RunOptions options = RunConfiguration.builder()
            .runs(Path.of("target", "schism"))
            .rate(100)
            .faults("none");
    private final Map<String, String> settings = new LinkedHashMap<>();
    private Specification specification = Specification.named("register");
    private Duration timeLimit = Duration.ofSeconds(10);
    private long seed = 1L + new Random().nextInt(SEEDS);
    private boolean runs;

    private ClusterTest(Cluster cluster) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
    }

    /** Creates a test that starts the cluster before the run and stops it afterwards. */
    public static ClusterTest of(Cluster cluster) {
        return new ClusterTest(cluster);
    }

    /**
     * Selects the workload: {@code register}, {@code set}, {@code counter}, {@code append}, {@code wr},
     * {@code unique-ids} or {@code fencing}. {@link ClusterClient} lists the operations of each.
     *
     * @throws IllegalArgumentException for any other name
     */
    public ClusterTest workload(String name) {
        this.specification = Specification.named(name);
        return this;
    }

    /**
     * Checks linearizability against a plain Java class that serves as the sequential specification. Each key is a
     * separate instance.
     *
     * <p>The public methods of the class are the operations. Their parameters may be {@code long}, {@code int},
     * {@code boolean} or {@code String}. The class needs a no-argument constructor, {@code equals} and
     * {@code hashCode}.
     *
     * @throws IllegalArgumentException if the class does not meet these requirements
     */
    public ClusterTest specification(Class<?> sequential) {
        this.specification = Specification.of(sequential);
        return this;
    }

    /**
     * Selects the faults to inject. A {@link ProcessCluster} supports everything that {@code ./schism test --faults}
     * accepts. Other clusters support {@code kill}, {@code pause} and {@code partition} if they implement the required
     * methods.
     *
     * @throws IllegalArgumentException if a fault is unsupported or a required method is not implemented
     */
    public ClusterTest faults(String... names) {
        options.faults(CustomFaults.validate(cluster, List.of(names)));
        return this;
    }

    /** Overrides one of the {@link ProcessCluster#settings}. The run rejects unknown names. */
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

    /** Declares that the cluster is already running, so the test neither starts nor stops it. */
    public ClusterTest running() {
        this.runs = true;
        return this;
    }

    /** Runs the test and returns its outcome, whatever the verdict. */
    public RunOutcome run() {
        // A long-running cluster still holds the keys of earlier runs, which may have used the same seed.
        String prefix = "run" + seed + "." + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX) + "-";
        CustomType system = CustomType.of(cluster, List.of(specification.workload(prefix)), runs);
        return new TestRun(
                        options.system(system)
                                .settings(settings)
                                .nodes(cluster.nodes())
                                .timeLimit(timeLimit)
                                .seed(seed)
                                .build(),
                        line -> {})
                .execute();
    }

    /**
     * Runs the test and asserts that the verdict is valid.
     *
     * @throws AssertionError if the verdict is invalid (the message contains the counterexample) or unknown
     */
    public RunOutcome verify() {
        RunOutcome outcome = run();
        if (outcome.result().verdict() != Verdict.VALID) {
            throw new AssertionError(explanation(outcome));
        }
        return outcome;
    }

    /**
     * Returns a multi-line summary of the outcome: the verdict, any counterexample, the seed and the path of the
     * report.
     */
    public static String explanation(RunOutcome outcome) {
        return ConsoleSummary.ofFailure(
                outcome.record(), outcome.directory().toAbsolutePath().toString());
    }
}
