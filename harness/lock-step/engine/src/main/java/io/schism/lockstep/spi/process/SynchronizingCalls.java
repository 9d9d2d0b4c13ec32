package io.schism.lockstep.spi.process;

import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes the methods of the JDK with which threads synchronize. */
public final class SynchronizingCalls {
    private static final Pattern CONCURRENT_TYPES =
            Pattern.compile("java/util/concurrent/(?!TimeUnit|ThreadLocalRandom|\\w*Exception).*");
    private static final Set<String> MONITOR_METHODS = Set.of("wait", "notify", "notifyAll");

    private SynchronizingCalls() {}

    /**
     * Returns whether a method belongs to {@code java.util.concurrent} or to a monitor.
     *
     * @param owner the internal name of its class
     */
    public static boolean includes(String owner, String method) {
        return CONCURRENT_TYPES.matcher(owner).matches() || MONITOR_METHODS.contains(method);
    }
}
