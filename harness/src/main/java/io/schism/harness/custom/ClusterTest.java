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
 * One test of your own system.
 *
 * <pre>{@code
 * ClusterTest.of(new MyCluster())
 *         .workload("register")
 *         .faults("kill", "partition")
 *         .timeLimit(Duration.ofSeconds(20))
 *         .verify();
 * }</pre>
 *
 * <p>By default: workload {@code register}, no faults, 10 s, 4 processes a node, 100 operations a second, a new seed each time, runs kept in
 * {@code target/schism}. Used by one thread.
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

    /** A test of this cluster, which is started for it and stopped after it. */
    public static ClusterTest of(Cluster cluster) {
        return new ClusterTest(cluster);
    }

    /**
     * What clients do and what the system promises: {@code register}, {@code set}, {@code counter}, {@code append}, {@code wr}, {@code unique-ids} or {@code fencing}.
     * {@link ClusterClient} says what each asks of a client.
     *
     * @throws IllegalArgumentException for any other name
     */
    public ClusterTest workload(String name) {
        this.specification = Specification.named(name);
        return this;
    }

    /**
     * Judges the system by an ordinary class: every answer must be one that an object of this class could give, were all calls made one after the other.
     * Its public methods are the operations. Their arguments may be {@code long}, {@code int}, {@code boolean} or {@code String}; the class needs a constructor
     * without arguments, {@code equals} and {@code hashCode}. Each key is an object of its own.
     *
     * @throws IllegalArgumentException when the class cannot be used, in one line that says why
     */
    public ClusterTest specification(Class<?> sequential) {
        this.specification = Specification.of(sequential);
        return this;
    }

    /**
     * Which faults to inject: for a {@link ProcessCluster} any of {@code ./schism test --faults}, otherwise {@code kill}, {@code pause} and {@code partition}, as
     * far as the cluster has the methods for them.
     *
     * @throws IllegalArgumentException for any other, and when the cluster lacks a method, in one line that names it
     */
    public ClusterTest faults(String... names) {
        options.faults(CustomFaults.checked(cluster, List.of(names)));
        return this;
    }

    /** Gives one of the {@link ProcessCluster#settings} another value. The run refuses a name that is not among them. */
    public ClusterTest set(String name, String value) {
        settings.put(name, value);
        return this;
    }

    /** Mean time between the beginnings of two faults. */
    public ClusterTest faultInterval(Duration interval) {
        options.faultInterval(interval);
        return this;
    }

    /** How long clients go on. */
    public ClusterTest timeLimit(Duration limit) {
        this.timeLimit = limit;
        return this;
    }

    /** Operations a second of all clients together; 0 for as fast as it goes. */
    public ClusterTest rate(double perSecond) {
        options.rate(perSecond);
        return this;
    }

    /** Where chance comes from. An equal seed gives equal operations and faults; their timing still varies. */
    public ClusterTest seed(long value) {
        this.seed = value;
        return this;
    }

    /** Where runs are kept, each with its history and report. */
    public ClusterTest runs(Path directory) {
        options.runs(directory);
        return this;
    }

    /** The cluster runs already, and is neither started nor stopped. */
    public ClusterTest running() {
        this.runs = true;
        return this;
    }

    /** Runs the test and returns what came of it. */
    public RunOutcome run() {
        // A cluster that goes on running has the keys of earlier runs, perhaps of the same seed.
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
     * Runs the test.
     *
     * @throws AssertionError when the system broke its promise, with the counterexample; also when nobody can say whether it did
     */
    public RunOutcome verify() {
        RunOutcome outcome = run();
        if (outcome.result().verdict() != Verdict.VALID) {
            throw new AssertionError(explanation(outcome));
        }
        return outcome;
    }

    /** The verdict with its counterexample, the seed and the path of the report, as a message of several lines. Of a run without one, all there is to say. */
    public static String explanation(RunOutcome outcome) {
        return ConsoleSummary.ofFailure(
                outcome.record(), outcome.directory().toAbsolutePath().toString());
    }
}
