package io.schism.junit;

import io.schism.api.cluster.Cluster;
import io.schism.api.process.ProcessCluster;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Verdict;
import io.schism.core.ClusterTest;
import io.schism.nemesis.schedule.Durations;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
        ConsistencyTest annotation = AnnotationSupport.findAnnotation(method.getExecutable(), ConsistencyTest.class)
                .or(() -> AnnotationSupport.findAnnotation(context.getRequiredTestClass(), ConsistencyTest.class))
                .orElseThrow();
        Field clusterField = clusterField(context.getRequiredTestClass());
        Object system = clusterField.get(method.getTarget().orElse(null));
        if (system == null) {
            throw new ExtensionConfigurationException(
                    clusterField + " is null; assign the cluster before the test starts");
        }
        Optional<String> skipReason = unsupportedReason(system);
        if (skipReason.isPresent()) {
            throw new TestAbortedException("skipped: " + skipReason.get());
        }
        ClusterTest test = test(annotation, system);
        if (system instanceof Cluster cluster && Modifier.isStatic(clusterField.getModifiers())) {
            startShared(cluster, context.getParent().orElse(context));
            test.running();
        }
        ClusterTest.Outcome outcome = test.run();
        if (outcome.result().verdict() == Verdict.UNKNOWN && annotation.skipUnknown()) {
            throw new TestAbortedException(ClusterTest.explanation(outcome));
        }
        if (outcome.result().verdict() != Verdict.VALID) {
            throw new AssertionError(ClusterTest.explanation(outcome));
        }
        invocation.proceed();
    }

    private static Optional<String> unsupportedReason(Object system) {
        if (system instanceof Cluster cluster) {
            return cluster.unsupportedReason();
        }
        return system instanceof ProcessCluster processes ? processes.unsupportedReason() : Optional.empty();
    }

    private static ClusterTest testOf(Object system) {
        if (system instanceof DatabaseProvider provider) {
            return ClusterTest.ofProvider(provider);
        }
        return system instanceof Database database ? ClusterTest.of(database) : ClusterTest.of((Cluster) system);
    }

    private static ClusterTest test(ConsistencyTest annotation, Object system) {
        ClusterTest test = testOf(system)
                .faults(annotation.faults())
                .rate(annotation.rate())
                .timeLimit(Durations.parse(annotation.timeLimit())
                        .orElseThrow(() -> new ExtensionConfigurationException("timeLimit (" + annotation.timeLimit()
                                + ") is not a duration; use " + Durations.EXAMPLES)));
        for (String setting : annotation.set()) {
            String[] nameAndValue = setting.split("=", 2);
            if (nameAndValue.length < 2) {
                throw new ExtensionConfigurationException("set (" + setting + ") has no value; use NAME=VALUE");
            }
            test.set(nameAndValue[0], nameAndValue[1]);
        }
        if (annotation.specification() == Void.class) {
            test.workload(annotation.workload());
        } else {
            test.specification(annotation.specification());
        }
        return annotation.seed() == 0 ? test : test.seed(annotation.seed());
    }

    private static Field clusterField(Class<?> testClass) {
        List<Field> fields = ReflectionSupport.findFields(
                testClass,
                field -> Stream.of(Cluster.class, Database.class, DatabaseProvider.class)
                        .anyMatch(type -> type.isAssignableFrom(field.getType())),
                HierarchyTraversalMode.BOTTOM_UP);
        if (fields.size() != 1) {
            throw new ExtensionConfigurationException(testClass.getSimpleName() + " has " + fields.size()
                    + " fields of type Cluster, Database or DatabaseProvider; a consistency test needs exactly one");
        }
        fields.get(0).setAccessible(true);
        return fields.get(0);
    }

    /** Starts the shared cluster on the first test of the class. JUnit stops it after the last test. */
    private static void startShared(Cluster cluster, ExtensionContext classContext) {
        classContext
                .getStore(NAMESPACE)
                .computeIfAbsent(classContext.getRequiredTestClass(), key -> new SharedCluster(cluster));
    }

    /** Starts a cluster on construction and stops it on close. */
    private record SharedCluster(Cluster cluster) implements AutoCloseable {
        private SharedCluster {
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
