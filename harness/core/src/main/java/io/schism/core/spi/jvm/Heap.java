package io.schism.core.spi.jvm;

import io.schism.base.spi.linkage.CauseChain;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Optional;

/** Detects heap exhaustion in the harness and describes it for the user. Thread-safe. */
public final class Heap {
    private static final long MEGABYTE = 1 << 20;

    /** The old generation: eden and survivor spaces do not support usage thresholds. Listing the pools is slow. */
    private static final class OldPools {
        static final List<MemoryPoolMXBean> ALL = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
                .toList();
    }

    private Heap() {}

    /** Returns a one-line message with a hint if a full heap caused {@code thrown}, and empty otherwise. */
    public static Optional<String> exhaustion(Throwable thrown) {
        // OutOfMemoryError also reports a lack of threads or direct buffers, which a larger heap does not fix.
        return CauseChain.of(thrown)
                .filter(OutOfMemoryError.class::isInstance)
                .map(error -> String.valueOf(error.getMessage()))
                .filter(message -> message.startsWith("Java heap space") || message.startsWith("GC overhead limit"))
                .findFirst()
                .map(message -> describe("is full"));
    }

    /**
     * Returns a message with the size of the heap, the given state (such as "is full"), and how to enlarge the heap.
     */
    public static String describe(String state) {
        long megabytes = Runtime.getRuntime().maxMemory() / MEGABYTE;
        return "the Java heap of " + megabytes + " MB " + state
                + "; raise the limit, for example with SCHISM_JAVA_OPTS=-Xmx" + (2 * megabytes / 1024 + 1) + "g";
    }

    /** Returns whether live objects fill two thirds of the old generation. The rest is needed to check the history. */
    public static boolean nearlyFull() {
        if (!nearlyFullAfterLastCollection()) {
            return false;
        }
        // The last collection may have been partial, or may date from an earlier run in this JVM.
        System.gc();
        return nearlyFullAfterLastCollection();
    }

    private static boolean nearlyFullAfterLastCollection() {
        for (MemoryPoolMXBean pool : OldPools.ALL) {
            MemoryUsage usage = pool.getCollectionUsage();
            if (usage != null && usage.getMax() > 0 && usage.getUsed() > usage.getMax() / 3 * 2) {
                return true;
            }
        }
        return false;
    }
}
