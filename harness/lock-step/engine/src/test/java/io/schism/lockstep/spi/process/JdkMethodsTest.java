package io.schism.lockstep.spi.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.process.JdkMethods.Method;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import shaded.schism.org.objectweb.asm.Type;

/**
 * Fails for each of the {@link JdkMethods} that would escape lock-step. Give such a method a replacement, or add it to
 * the {@link RefusedMethods}. If it neither waits for another thread nor returns the time, exempt it here.
 *
 * <p>A plain build skips this, because the result depends on the JDK's internals, which differ by release and platform.
 */
@Tag("ci")
class JdkMethodsTest {
    /** Methods that the JDK calls in passing. These calls do not count, but a node's own call of one does. */
    private static final Pattern INCIDENTAL = anyOf(
            // They guard the JDK's own data for a moment, or wake a thread.
            "java.util.concurrent.locks.*(Lock.(lock|readLock|writeLock)|LockSupport.unpark)",
            "java.util.concurrent.ConcurrentHashMap\\$TreeBin.*",
            "java.util.concurrent.Phaser.doRegister",
            "java.util.concurrent.ForkJoinPool.(commonQueue|getCommonPoolParallelism)",
            "jdk.internal.(misc.Blocker|vm.ScopedValueContainer).*",
            // They compute in parallel or wait for the collector, and need no thread of the node.
            "java.util.DualPivotQuicksort.*",
            "java.math.BigInteger.(multiply|square)ToomCook3",
            "java.nio.Bits.reserveMemory",
            // They read the time for caches, statistics, logs, certificates and defaults.
            "java.lang.ClassLoader.loadClass",
            "java.net.(InetAddress|HttpCookie).*",
            "java.text.SimpleDateFormat.*",
            "java.util.(Currency|Formatter|ResourceBundle|zip).*",
            "java.util.(Date.normalize|Date.parse|Properties.writeDateComment|Random.<init>)",
            "jdk.internal.(event|logger).*",
            "sun.(security|util.calendar|util.cldr).*");

    /** Public methods that may run as they are. */
    private static final Pattern HARMLESS = anyOf(
            // They share code with a method that waits, but do not wait themselves.
            "java.util.concurrent.Future.(state|resultNow|exceptionNow)",
            "java.util.concurrent.(LinkedTransferQueue|SynchronousQueue).(add|drainTo|offer|poll|tryTransfer)\\((?!.*TimeUnit).*",
            "java.util.concurrent.SubmissionPublisher.offer\\((?!.*TimeUnit).*",
            "java.util.concurrent.ForkJoinPool.getCommonPoolParallelism",
            "java.util.concurrent.ForkJoinTask.(invoke|quietlyInvoke)",
            "java.util.concurrent.ThreadPoolExecutor.setCorePoolSize",
            // They only use an object that is the node's own, or that lock-step has created.
            "java.time.(Clock|InstantSource).(fixed|offset|tick|withZone)",
            "java.util.concurrent.Executors.unconfigurable(Scheduled)?ExecutorService",
            "java.util.concurrent.ExecutorService.(awaitTermination|close)",
            "java.util.concurrent.ForkJoinPool(.managedBlock|\\$ManagedBlocker.block)",
            "java.util.concurrent.locks.Condition.await(Nanos|Until)?",
            // They wait for work that needs no thread of the node, like a call of native code.
            "java.lang.(Process.waitFor|ProcessBuilder.(start|startPipeline)|Runtime.exec)",
            "java.util.Arrays.parallel(Sort|Prefix)",
            // They release the objects of earlier episodes.
            "java.lang.((Runtime|System).runFinalization|ref.Cleaner.create)",
            // They read the time for a cache, a default or a date in a file.
            "java.net.(HttpCookie.(<init>|hasExpired|parse)|InetAddress.getLocalHost)",
            "java.text.SimpleDateFormat.*",
            "java.time.chrono.\\w+.(getDisplayName|getLong|lengthOfYear|plus|range|resolveDate|with)",
            "java.util.(Calendar\\$Builder.build|Currency.getInstance|GregorianCalendar.from|TimeZone.observesDaylightTime)",
            "java.util.zip.(ZipFile.<init>|ZipOutputStream.putNextEntry)");

    private final CallRewriter rewriter =
            new CallRewriter(Object.class, new InstrumentedClasses(List.of()), _ -> Optional.empty());

    private final Map<String, Set<String>> overrides = new HashMap<>();

    private static Pattern anyOf(String... patterns) {
        return Pattern.compile(String.join("|", patterns));
    }

    @Test
    void eachMethodThatBlocksReadsTheTimeOrStartsAThreadIsControlledOrRefused() throws IOException {
        JdkMethods jdk = new JdkMethods();
        Map<Method, String> found = jdk.find((_, callee) -> matches(INCIDENTAL, callee) || isOverridden(callee));

        assertThat(found.keySet().stream().map(Method::qualifiedName))
                .contains(
                        "java.lang.Thread.sleep",
                        "java.lang.Thread.startVirtualThread",
                        "java.lang.Thread$Builder.start",
                        "java.time.LocalDate.now",
                        "java.util.concurrent.CompletableFuture.supplyAsync",
                        "java.util.concurrent.Executors.newVirtualThreadPerTaskExecutor",
                        "java.util.concurrent.ForkJoinPool.close",
                        "java.util.concurrent.locks.StampedLock.writeLock",
                        "java.util.stream.Gatherers.mapConcurrent");
        // The shortest chains of calls come first, and show the cause of the others.
        assertThat(found.keySet().stream()
                        .filter(method -> !rewriter.handles(
                                jdk.isStatic(method), method.owner(), method.name(), method.descriptor()))
                        .filter(method -> !isOverridden(method) && !matches(HARMLESS, method))
                        .map(method -> "\n" + method + ": " + found.get(method)))
                .isEmpty();
    }

    private static boolean matches(Pattern pattern, Method method) {
        return pattern.matcher(method.qualifiedName()).matches()
                || pattern.matcher(method.toString()).matches();
    }

    /** Returns whether the class that lock-step instantiates in place of the method's has an override. */
    private boolean isOverridden(Method method) {
        String substitute = CallRewriter.substitute(method.owner());
        return !substitute.equals(method.owner())
                && overrides
                        .computeIfAbsent(substitute, JdkMethodsTest::declaredMethods)
                        .contains(method.name() + method.descriptor());
    }

    private static Set<String> declaredMethods(String type) {
        try {
            return Stream.of(Class.forName(type.replace('/', '.')).getDeclaredMethods())
                    .map(method -> method.getName() + Type.getMethodDescriptor(method))
                    .collect(Collectors.toSet());
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }
}
