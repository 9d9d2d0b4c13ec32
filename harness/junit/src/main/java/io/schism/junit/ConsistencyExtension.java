package io.schism.junit;

import io.schism.checkers.Verdict;
import io.schism.harness.custom.Cluster;
import io.schism.harness.custom.ClusterTest;
import io.schism.harness.run.RunOutcome;
import io.schism.nemesis.schedule.Durations;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/** Runs the consistency test that a {@link ConsistencyTest} annotation configures, then the test method's body. */
final class ConsistencyExtension implements InvocationInterceptor {
    private static final Namespace NAMESPACE = Namespace.create(ConsistencyExtension.class);

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        ConsistencyTest asked = AnnotationSupport.findAnnotation(method.getExecutable(), ConsistencyTest.class)
                .or(() -> AnnotationSupport.findAnnotation(context.getRequiredTestClass(), ConsistencyTest.class))
                .orElseThrow();
        Field field = field(context.getRequiredTestClass());
        Cluster cluster = (Cluster) field.get(method.getTarget().orElse(null));
        if (cluster == null) {
            throw new ExtensionConfigurationException(field + " is null; assign the cluster before the test starts");
        }
        Optional<String> missing = cluster.missing();
        if (missing.isPresent()) {
            throw new TestAbortedException("skipped: " + missing.get());
        }
        ClusterTest test = test(asked, cluster);
        if (Modifier.isStatic(field.getModifiers())) {
            share(cluster, context.getParent().orElse(context));
            test.running();
        }
        RunOutcome outcome = test.run();
        if (outcome.result().verdict() == Verdict.UNKNOWN && asked.skipUnknown()) {
            throw new TestAbortedException(ClusterTest.explanation(outcome));
        }
        if (outcome.result().verdict() != Verdict.VALID) {
            throw new AssertionError(ClusterTest.explanation(outcome));
        }
        invocation.proceed();
    }

    private static ClusterTest test(ConsistencyTest asked, Cluster cluster) {
        ClusterTest test = ClusterTest.of(cluster)
                .faults(asked.faults())
                .rate(asked.rate())
                .timeLimit(Durations.parse(asked.timeLimit())
                        .orElseThrow(() -> new ExtensionConfigurationException(
                                "timeLimit (" + asked.timeLimit() + ") is not a duration; use " + Durations.EXAMPLES)));
        for (String setting : asked.set()) {
            String[] sides = setting.split("=", 2);
            if (sides.length < 2) {
                throw new ExtensionConfigurationException("set (" + setting + ") has no value; use NAME=VALUE");
            }
            test.set(sides[0], sides[1]);
        }
        if (asked.specification() == Void.class) {
            test.workload(asked.workload());
        } else {
            test.specification(asked.specification());
        }
        return asked.seed() == 0 ? test : test.seed(asked.seed());
    }

    private static Field field(Class<?> testClass) {
        List<Field> fields = ReflectionSupport.findFields(
                testClass, field -> Cluster.class.isAssignableFrom(field.getType()), HierarchyTraversalMode.BOTTOM_UP);
        if (fields.size() != 1) {
            throw new ExtensionConfigurationException(testClass.getSimpleName() + " has " + fields.size()
                    + " fields of type Cluster; a consistency test needs exactly one");
        }
        fields.get(0).setAccessible(true);
        return fields.get(0);
    }

    /** Starts the shared cluster on the first test of the class. JUnit stops it after the last test. */
    private static void share(Cluster cluster, ExtensionContext ofClass) {
        ofClass.getStore(NAMESPACE).computeIfAbsent(ofClass.getRequiredTestClass(), key -> new Shared(cluster));
    }

    /** Starts a cluster on construction and stops it on close. */
    private record Shared(Cluster cluster) implements AutoCloseable {
        private Shared {
            try {
                cluster.start();
            } catch (Exception e) {
                throw new IllegalStateException("the cluster failed to start: " + e, e);
            }
        }

        @Override
        public void close() throws Exception {
            cluster.stop();
        }
    }
}
