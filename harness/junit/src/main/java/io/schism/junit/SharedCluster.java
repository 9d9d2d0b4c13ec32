package io.schism.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks the static field of a cluster that all {@link FaultTest}s of a class share, in one run with one report.
 *
 * <p>After each test, the cluster is {@linkplain io.schism.core.RunningCluster#reset reset}; its data remains. A test
 * that fails ends the run, and the next one starts another. What only the end of the run shows, such as a broken rule
 * of Raft, fails the class. The tests must run one at a time, and cannot have scheduled faults, settings or a seed.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
@ExtendWith(SharedRun.class)
@Order(Integer.MAX_VALUE) // so that the run ends before another extension stops the nodes
public @interface SharedCluster {}
