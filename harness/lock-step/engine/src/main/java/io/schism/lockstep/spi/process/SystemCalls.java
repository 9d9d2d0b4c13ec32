package io.schism.lockstep.spi.process;

import java.io.File;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import javax.management.MBeanServer;
import javax.management.ObjectInstance;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * The random numbers, properties and output of a {@link VirtualProcess}. Public only because rewritten classes call it.
 */
public final class SystemCalls {
    private SystemCalls() {}

    private static VirtualProcess process() {
        return Strand.require().process;
    }

    /** Returns the last argument of an interceptor. */
    public static @Nullable Object node() {
        return process().node();
    }

    /** Returns the argument for a constructor of {@link Random} that had none. */
    public static long seed() {
        return generator().nextLong();
    }

    @Replaces(Math.class)
    public static double random() {
        return generator().nextDouble();
    }

    @Replaces
    public static int nextInt(ThreadLocalRandom unseeded) {
        return generator().nextInt();
    }

    @Replaces
    public static int nextInt(ThreadLocalRandom unseeded, int bound) {
        return generator().nextInt(bound);
    }

    @Replaces
    public static int nextInt(ThreadLocalRandom unseeded, int origin, int bound) {
        return generator().nextInt(origin, bound);
    }

    @Replaces
    public static long nextLong(ThreadLocalRandom unseeded) {
        return generator().nextLong();
    }

    @Replaces
    public static long nextLong(ThreadLocalRandom unseeded, long bound) {
        return generator().nextLong(bound);
    }

    @Replaces
    public static long nextLong(ThreadLocalRandom unseeded, long origin, long bound) {
        return generator().nextLong(origin, bound);
    }

    @Replaces
    public static double nextDouble(ThreadLocalRandom unseeded) {
        return generator().nextDouble();
    }

    /**
     * Returns numbers that depend only on the clock and the calling thread's turn. A sequence would depend on earlier
     * episodes, because a class that draws from it is initialized only once, and removing a step would change all later
     * timeouts.
     */
    private static RandomGenerator generator() {
        return new SplittableRandom(process().now + Strand.require().draws++);
    }

    @Replaces(System.class)
    public static @Nullable String getProperty(String key) {
        return getProperty(key, null);
    }

    @Replaces(System.class)
    public static @Nullable String getProperty(String key, @Nullable String fallback) {
        String shared = System.getProperty(key, fallback);
        return Strand.current() == null ? shared : process().properties.getOrDefault(key, shared);
    }

    @Replaces(System.class)
    public static @Nullable String setProperty(String key, String value) {
        return process().properties.put(key, value);
    }

    /** Returns the value of {@link System#out} and {@link System#err}. Output of other threads is discarded. */
    public static PrintStream output() {
        return Strand.current() == null
                ? new PrintStream(OutputStream.nullOutputStream())
                : process().log();
    }

    @Replaces(System.class)
    public static void exit(int status) {
        process().exit(status);
    }

    @Replaces
    public static void exit(Runtime runtime, int status) {
        exit(status);
    }

    @Replaces
    public static void halt(Runtime runtime, int status) {
        exit(status);
    }

    /** Does nothing, because a node only ever crashes. */
    @Replaces
    public static void addShutdownHook(Runtime runtime, Thread hook) {}

    /** Does nothing, because the handler would also get the exceptions of Schism. */
    @Replaces(Thread.class)
    public static void setDefaultUncaughtExceptionHandler(Thread.UncaughtExceptionHandler handler) {}

    /** Registers nothing, because the name would outlive the node and keep it in memory. */
    @Replaces
    public static ObjectInstance registerMBean(MBeanServer server, Object bean, ObjectName name) {
        return new ObjectInstance(name, bean.getClass().getName());
    }

    @Replaces
    public static void unregisterMBean(MBeanServer server, ObjectName name) {}

    /** Deletes the file with the class loader, because each loader extracts its own copy of a native library. */
    @Replaces
    public static void deleteOnExit(File file) {
        process().loader.own(() -> Files.deleteIfExists(file.toPath()));
    }
}
