package io.schism.junit;

import io.schism.api.cluster.Cluster;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.workload.ModelWorkload;
import io.schism.core.ClusterTest;
import io.schism.core.RunningCluster;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs a consistency test against your own cluster, under load and faults. On a method, this annotation declares a
 * test. On a class, it applies to every method annotated with {@link Test}.
 *
 * <p>The test class must have exactly one field that is a {@link Database} (such as a {@code ProcessCluster}), a
 * {@link DatabaseProvider} or a {@link Cluster}, or else a {@link ClusterTest}, which can name a Compose file, an image
 * or credentials. The annotation sets the faults, the time limit and the rate. Each test starts new nodes, except that a {@code Cluster} in a static
 * field is started once and shared by all tests of the class. A method with a {@link RunningCluster} parameter runs
 * beside the workload and its faults, like a {@link FaultTest}. Any other method runs afterwards, and only if the
 * verdict is valid.
 *
 * <pre>{@code
 * class MyStoreTest {
 *     static final Cluster CLUSTER = new MyCluster();
 *
 *     @ConsistencyTest(workload = "register", faults = {"kill", "partition"}, timeLimit = "20s")
 *     void isLinearizable() {}
 * }
 * }</pre>
 *
 * <p>An invalid verdict fails the test with the counterexample as its message. An unknown verdict never passes: it
 * fails the test with the reason, unless {@link #skipUnknown} is set.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
@Test
@ExtendWith(ConsistencyExtension.class)
public @interface ConsistencyTest {
    /**
     * Name of the workload to run: a {@link ModelWorkload} in a field of the test class, or one that
     * {@link ClusterTest#workload(String)} accepts. By default, the system's first workload.
     */
    String workload() default "";

    /** Faults to inject; see {@link ClusterTest#faults}. */
    String[] faults() default {};

    /** Cluster settings, each in the form {@code NAME=VALUE}; see {@link ClusterTest#set}. */
    String[] set() default {};

    /** Duration of the workload, e.g. {@code 500ms}, {@code 20s} or {@code 5m}. */
    String timeLimit() default "10s";

    /** Total operations per second across all clients, or 0 for no limit. */
    double rate() default 100;

    /** Random seed, or 0 to pick a new seed for each run. Failure messages include the seed. */
    long seed() default 0;

    /** Skips the test instead of failing it when the verdict is unknown. */
    boolean skipUnknown() default false;
}
