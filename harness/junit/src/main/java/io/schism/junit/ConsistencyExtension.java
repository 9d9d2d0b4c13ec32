package io.schism.junit;

import io.schism.api.cluster.Cluster;
import io.schism.api.process.ProcessCluster;
import io.schism.api.spi.library.LibraryUse;
import io.schism.api.spi.library.UserLibrary;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.workload.ModelWorkload;
import io.schism.base.spi.input.Durations;
import io.schism.checkers.Verdict;
import io.schism.core.ClusterTest;
import io.schism.core.RunningCluster;
import io.schism.core.spi.plugin.ClusterProvider;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/** Runs a {@link ConsistencyTest} or a {@link FaultTest}. Uses only what both JUnit 5.10 and JUnit 6 offer. */
final class ConsistencyExtension implements InvocationInterceptor, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(ConsistencyExtension.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == RunningCluster.class
                && context.getTestMethod().equals(Optional.of(parameter.getDeclaringExecutable()));
    }

    @Override
    public RunningCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Store store = context.getStore(NAMESPACE);
        Started started = store.get(Started.class, Started.class);
        if (started == null) {
            ClusterTest test = test(context);
            started = new Started(SharedRun.take(context).orElseGet(test::start));
            store.put(Started.class, started);
            started.cluster().event("started " + context.getRequiredTestMethod().getName());
        }
        return started.cluster();
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        Started started = context.getStore(NAMESPACE).get(Started.class, Started.class);
        if (started == null) {
            requireValid(test(context).run(), context);
            invocation.proceed();
            return;
        }
        try {
            invocation.proceed();
        } catch (TestAbortedException skipped) {
            if (isShared(context)) {
                handOver(started.cluster(), context);
            }
            throw skipped;
        } catch (Throwable failure) {
            // The original failure stays on top, because IDEs compare its expected and actual values.
            failure.addSuppressed(
                    new AssertionError(ClusterTest.explanation(started.cluster().fail(failure))));
            throw failure;
        }
        started.cluster().event("passed");
        if (isShared(context)) {
            handOver(started.cluster(), context);
        } else {
            requireValid(started.cluster().finish(), context);
        }
    }

    /** Leaves the run to the next test. If the cluster does not recover, ends the run, whose verdict then says why. */
    private static void handOver(RunningCluster cluster, ExtensionContext context) {
        context.getStore(NAMESPACE).remove(Started.class);
        try {
            cluster.reset();
            SharedRun.keep(cluster, context);
        } catch (RuntimeException notRecovered) {
            cluster.close();
            throw notRecovered; // the verdict is valid, so it does not explain this
        }
    }

    private static boolean isShared(ExtensionContext context) {
        return AnnotationSupport.isAnnotated(clusterField(context.getRequiredTestClass()), SharedCluster.class);
    }

    private static void requireShareable(Field field, ExtensionContext context) {
        if (!Modifier.isStatic(field.getModifiers())) {
            throw new ExtensionConfigurationException(field.getName() + " is a @SharedCluster; make it static");
        }
        if (context.getExecutionMode() == ExecutionMode.CONCURRENT) {
            throw new ExtensionConfigurationException(
                    "the tests of a @SharedCluster must run one at a time; add @Execution(SAME_THREAD) to the class");
        }
        if (AnnotationSupport.findAnnotation(context.getRequiredTestMethod(), FaultTest.class)
                .filter(test -> test.faults().length == 0 && test.set().length == 0 && test.seed() == 0)
                .isEmpty()) {
            throw new ExtensionConfigurationException(
                    "a test of a @SharedCluster must be a @FaultTest without faults, set or seed; move it to another class");
        }
    }

    private static void requireValid(ClusterTest.TestResult outcome, ExtensionContext context) {
        if (outcome.verdict() == Verdict.UNKNOWN
                && consistencyTest(context).filter(ConsistencyTest::skipUnknown).isPresent()) {
            throw new TestAbortedException(ClusterTest.explanation(outcome));
        }
        if (outcome.verdict() != Verdict.VALID) {
            throw new AssertionError(ClusterTest.explanation(outcome));
        }
    }

    private static Optional<ConsistencyTest> consistencyTest(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getRequiredTestMethod(), ConsistencyTest.class)
                .or(() -> AnnotationSupport.findAnnotation(context.getRequiredTestClass(), ConsistencyTest.class));
    }

    /** Returns the test that the annotation configures, and starts its cluster if that is static. */
    private static ClusterTest test(ExtensionContext context) {
        UserLibrary.require("junit", LibraryUse.ANNOTATIONS, ConsistencyExtension.class);
        Field clusterField = clusterField(context.getRequiredTestClass());
        Object system = ReflectionSupport.tryToReadFieldValue(clusterField, context.getRequiredTestInstance())
                .toOptional()
                .orElse(null);
        if (system == null) {
            throw new ExtensionConfigurationException(
                    clusterField + " is null; assign the cluster before the test starts");
        }
        if (system instanceof ClusterTest
                && !isShared(context)
                && (Modifier.isStatic(clusterField.getModifiers())
                        || context.getTestInstanceLifecycle().equals(Optional.of(Lifecycle.PER_CLASS)))) {
            throw new ExtensionConfigurationException(
                    clusterField.getName()
                            + " would carry one test's settings into the next; make it a field of each test's instance, or a @SharedCluster");
        }
        Optional<String> skipReason = unsupportedReason(system);
        if (skipReason.isPresent()) {
            throw new TestAbortedException("skipped: " + skipReason.get());
        }
        ClusterTest test = AnnotationSupport.findAnnotation(context.getRequiredTestMethod(), FaultTest.class)
                .map(own -> test(system, own.faults(), own.timeLimit(), own.set(), own.seed())
                        .workload("none"))
                .orElseGet(
                        () -> test(consistencyTest(context).orElseThrow(), system, context.getRequiredTestInstance()));
        String className = context.getRequiredTestClass().getSimpleName();
        if (isShared(context)) {
            requireShareable(clusterField, context);
            return test.name(className);
        }
        test.name(className + "." + context.getRequiredTestMethod().getName());
        if (system instanceof Cluster cluster && Modifier.isStatic(clusterField.getModifiers())) {
            startStatic(cluster, context.getParent().orElse(context));
            test.running();
        }
        return test;
    }

    private static Optional<String> unsupportedReason(Object system) {
        if (system instanceof Cluster cluster) {
            return cluster.unsupportedReason();
        }
        return system instanceof ProcessCluster processes ? processes.unsupportedReason() : Optional.empty();
    }

    private static ClusterTest testOf(Object system) {
        if (system instanceof ClusterTest test) {
            return test;
        }
        if (system instanceof DatabaseProvider provider) {
            return ClusterTest.ofProvider(provider);
        }
        return system instanceof Database database ? ClusterTest.of(database) : ClusterTest.of((Cluster) system);
    }

    private static ClusterTest test(ConsistencyTest annotation, Object system, Object instance) {
        ClusterTest test = test(
                        system, annotation.faults(), annotation.timeLimit(), annotation.set(), annotation.seed())
                .rate(annotation.rate());
        List<Field> fields = ReflectionSupport.findFields(
                instance.getClass(), field -> field.getType() == ModelWorkload.class, HierarchyTraversalMode.BOTTOM_UP);
        for (Field field : fields) {
            Object value = ReflectionSupport.tryToReadFieldValue(field, instance)
                    .toOptional()
                    .orElse(null);
            if (value instanceof ModelWorkload<?, ?> own && own.name().equals(annotation.workload())) {
                return test.workload(own);
            }
        }
        return annotation.workload().isEmpty() ? test : test.workload(annotation.workload());
    }

    private static ClusterTest test(Object system, String[] faults, String timeLimit, String[] settings, long seed) {
        ClusterTest test = testOf(system)
                .faults(faults)
                .timeLimit(Durations.parse(timeLimit)
                        .orElseThrow(() -> new ExtensionConfigurationException(
                                "timeLimit (" + timeLimit + ") is not a duration; use " + Durations.EXAMPLES)));
        for (String setting : settings) {
            String[] nameAndValue = setting.split("=", 2);
            if (nameAndValue.length < 2) {
                throw new ExtensionConfigurationException("set (" + setting + ") has no value; use NAME=VALUE");
            }
            test.set(nameAndValue[0], nameAndValue[1]);
        }
        return seed == 0 ? test : test.seed(seed);
    }

    private static Field clusterField(Class<?> testClass) {
        List<Field> fields = ReflectionSupport.findFields(
                testClass,
                field -> Stream.of(Cluster.class, Database.class, DatabaseProvider.class)
                        .anyMatch(type -> type.isAssignableFrom(field.getType())),
                HierarchyTraversalMode.BOTTOM_UP);
        if (fields.isEmpty()) {
            fields = ReflectionSupport.findFields(
                    testClass, field -> field.getType() == ClusterTest.class, HierarchyTraversalMode.BOTTOM_UP);
        }
        if (fields.size() != 1) {
            throw new ExtensionConfigurationException(
                    testClass.getSimpleName() + " has " + fields.size()
                            + " fields of type Cluster, Database, DatabaseProvider or ClusterTest; a consistency test needs exactly one");
        }
        fields.get(0).setAccessible(true);
        return fields.get(0);
    }

    /** Starts a static cluster on the first test of the class. JUnit stops it after the last test. */
    private static void startStatic(Cluster cluster, ExtensionContext classContext) {
        Store store = classContext.getStore(NAMESPACE);
        synchronized (cluster) {
            if (store.get(classContext.getRequiredTestClass()) == null) {
                store.put(classContext.getRequiredTestClass(), new StaticCluster(cluster, new AtomicBoolean()));
            }
            ((StaticCluster) Objects.requireNonNull(store.get(classContext.getRequiredTestClass()))).setUp();
        }
    }

    /** A value that JUnit closes with its store. Before 5.13, it ignores {@link AutoCloseable}. */
    @SuppressWarnings("deprecation")
    private interface Resource extends AutoCloseable, Store.CloseableResource {
        @Override
        void close() throws Exception;
    }

    /** The run of one test. JUnit closes it, in case the method was skipped or never called. */
    private record Started(RunningCluster cluster) implements Resource {
        @Override
        public void close() {
            var _ = cluster.finish();
        }
    }

    /** Starts a cluster on construction and stops it on close. */
    private record StaticCluster(Cluster cluster, AtomicBoolean isSetUp) implements Resource {
        private StaticCluster {
            try {
                cluster.start();
            } catch (Exception e) {
                throw new IllegalStateException("the cluster failed to start: " + e, e);
            }
        }

        /** Sets the cluster up unless that is done. A failure is repeated for each test. */
        void setUp() {
            if (!isSetUp.get()) {
                ClusterProvider.setUpWhenReady(cluster);
                isSetUp.set(true);
            }
        }

        @Override
        public void close() throws Exception {
            cluster.stop();
        }
    }
}
