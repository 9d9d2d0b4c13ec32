package io.schism.roles;

import io.schism.api.spi.jvm.ObjectLine;
import io.schism.checkers.UsageException;
import io.schism.core.ClusterTest;
import io.schism.core.RunningCluster;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Configures and runs the test of a role that {@link Etcd} has created.
 *
 * <p>A round injects each kind of fault once, and waits for the instances to recover from each. The test ends at its
 * first violation. By default, it runs one round with three instances and three local members of etcd, and starts no
 * fault that would end after 150 s. Not thread-safe.
 */
public final class RoleTest {
    private static final int SEEDS = 1_000_000;
    private static final int MAX_INSTANCES = 9;

    private final Role role;
    private final ClassLoader loader;
    private Optional<ClusterTest> etcd = Optional.empty();
    private int instances = 3;
    private int rounds = 1;
    private Duration timeLimit = Duration.ofSeconds(150);
    private Duration grace = Duration.ofSeconds(2);
    private Optional<Duration> recoveryTimeout = Optional.empty();
    private long seed = new SplittableRandom().nextInt(1, SEEDS);

    RoleTest(Role role, Object lambda) {
        this.role = role;
        this.loader = lambda.getClass().getClassLoader();
    }

    /**
     * Selects the cluster, such as {@code ClusterTest.of("etcd").binary("3.6").environment("docker")}. If it has TLS or
     * users, each instance's JVM has {@linkplain io.schism.core.ApplicationInstance#variables etcdctl's variables}. Its
     * {@code ready-timeout} also limits the start of an instance. Its workload, faults, name and seed are replaced.
     */
    public RoleTest on(ClusterTest cluster) {
        etcd = Optional.of(cluster);
        return this;
    }

    /**
     * Sets the number of instances.
     *
     * @throws UsageException unless it is from 2 to 9
     */
    public RoleTest instances(int count) {
        if (count < 2 || count > MAX_INSTANCES) {
            throw new UsageException("instances (" + count + ") must be from 2 to " + MAX_INSTANCES);
        }
        instances = count;
        return this;
    }

    /**
     * Sets how often each kind of fault is injected, as far as the time limit allows.
     *
     * @throws UsageException unless it is positive
     */
    public RoleTest rounds(int count) {
        if (count < 1) {
            throw new UsageException("rounds (" + count + ") must be at least 1");
        }
        rounds = count;
        return this;
    }

    /** Sets the time by which the last fault must be healed. The result names the faults that did not fit. */
    public RoleTest timeLimit(Duration limit) {
        timeLimit = limit;
        return this;
    }

    /**
     * Sets how long a leader may keep working, and a holder may remain unaware, after its lease has ended. The default
     * is 2 s. Time for which its JVM was paused or starved does not count.
     *
     * @throws UsageException if it is negative
     */
    public RoleTest grace(Duration period) {
        if (period.isNegative()) {
            throw new UsageException("grace (" + period + ") must not be negative");
        }
        grace = period;
        return this;
    }

    /**
     * Sets how long the instances may take to recover from a fault. The default allows for gRPC's reconnection backoff:
     * the duration of the fault plus twice the TTL, and at least 30 s.
     */
    public RoleTest recoveryTimeout(Duration timeout) {
        recoveryTimeout = Optional.of(timeout);
        return this;
    }

    /** Sets the seed, which selects the order, targets and durations of the faults. */
    public RoleTest seed(long value) {
        seed = value;
        return this;
    }

    /**
     * Runs the test and returns its outcome, whatever the verdict.
     *
     * @throws UsageException if a lambda captures a value that is not serializable
     */
    public ClusterTest.TestResult run() {
        return execute().finish();
    }

    /**
     * Runs the test, asserts that the verdict is valid, and prints what was checked to standard output.
     *
     * @throws AssertionError if the verdict is invalid, with the events that led to the violation, or unknown
     */
    public ClusterTest.TestResult verify() {
        try (RunningCluster finished = execute()) {
            return finished.finish();
        }
    }

    private RunningCluster execute() {
        var _ = ObjectLine.encode(new InstanceAgent.Main(role)); // fails before a cluster starts
        RunningCluster cluster = etcd.orElseGet(() -> ClusterTest.of("etcd").nodes(3))
                .workload("none")
                .faults()
                .name(role.name())
                .seed(seed)
                .start();
        try {
            new RoleRun(
                            role,
                            loader,
                            new RoleRun.Options(instances, rounds, timeLimit, grace, recoveryTimeout, seed),
                            cluster)
                    .execute();
        } finally {
            var unusedResult = cluster.finish();
        }
        return cluster;
    }
}
