package io.schism.junit;

import io.schism.harness.custom.Cluster;
import io.schism.harness.custom.ClusterTest;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests a cluster of your own under load and faults. On a method, it makes that method a test; on a class, it holds for each method with {@link Test}. The
 * cluster is a field of type {@link Cluster}: a static one is started once and shared by the tests of the class, any other is started for each test. What
 * the method itself does comes afterwards, when the system has kept its promise.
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
 * <p>A broken promise fails the test, and the message is the counterexample. So does a run that nobody can judge, with its reason: it never passes.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
@Test
@ExtendWith(ConsistencyExtension.class)
public @interface ConsistencyTest {
    /** What clients do; see {@link ClusterTest#workload}. */
    String workload() default "register";

    /** A sequential class to judge by, in place of a workload; see {@link ClusterTest#specification}. */
    Class<?> specification() default Void.class;

    /** Which faults to inject; see {@link ClusterTest#faults}. */
    String[] faults() default {};

    /** Settings of the cluster, each as {@code NAME=VALUE}; see {@link ClusterTest#set}. */
    String[] set() default {};

    /** How long clients go on: {@code 500ms}, {@code 20s}, {@code 5m}. */
    String timeLimit() default "10s";

    /** Operations a second of all clients together; 0 for as fast as it goes. */
    double rate() default 100;

    /** Where chance comes from; 0 draws a new seed each time. The message of a failure names it. */
    long seed() default 0;

    /** Whether a run that nobody can judge is skipped instead of failed. */
    boolean skipUnknown() default false;
}
