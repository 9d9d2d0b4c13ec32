package io.schism.junit;

import io.schism.core.ClusterTest;
import io.schism.core.RunningCluster;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Declares a test of your own application against a cluster that fails. The method receives a {@link RunningCluster},
 * which injects faults on request. Schism sends no requests of its own; for that, use {@link ConsistencyTest}, which
 * also describes the field that must hold the cluster.
 *
 * <pre>{@code
 * @FaultTest
 * void electsAnotherLeader(RunningCluster cluster) {
 *     try (var partition = cluster.isolate(cluster.leader())) {
 *         assertThat(myElection.awaitLeader()).isEqualTo("b");
 *     }
 * }
 * }</pre>
 *
 * <p>The test also fails if a node crashes or the cluster does not recover. A failure names the report, which shows the
 * faults and the nodes' logs.
 *
 * @see SharedCluster
 * @see io.schism.core.ApplicationInstance
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Test
@ExtendWith(ConsistencyExtension.class)
public @interface FaultTest {
    /**
     * Faults that the nemesis injects until the time limit, while the method runs; see {@link ClusterTest#faults} and
     * {@link RunningCluster#hasTimeLeft}.
     */
    String[] faults() default {};

    /** How long the nemesis injects the {@link #faults}, such as {@code 20s}. It does not limit the method. */
    String timeLimit() default "10s";

    /** Cluster settings, each in the form {@code NAME=VALUE}; see {@link ClusterTest#set}. */
    String[] set() default {};

    /** Random seed, or 0 to pick a new seed for each run. Failure messages include the seed. */
    long seed() default 0;
}
