package io.schism.linux.spi.limits;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * Tracks the CPU limits of nodes and applies them through the environment's {@link Throttle}. If a node has several
 * limits, the lowest applies. Thread-safe.
 */
public final class CpuLimits implements CpuControl {
    /** The scheduler period to which a {@link #quota} applies, in microseconds. */
    public static final long PERIOD_MICROS = 100_000;

    private static final long MIN_QUOTA_MICROS = 1_000;

    private final Throttle throttle;
    private final Map<Node, List<Limit>> limits = new HashMap<>();

    public CpuLimits(Throttle throttle) {
        this.throttle = throttle;
    }

    /**
     * A mechanism that throttles the CPU of nodes. Only {@link #throttled} and {@link #baselineThrottleCount} may be
     * called concurrently. Methods throw {@link FaultException} on failure.
     */
    public interface Throttle {
        /** Returns why throttling is unsupported here, with a hint, or empty if it is supported. */
        Optional<String> unsupportedReason();

        /** Limits a node to the given number of cores, or removes its limit if {@code cores} is empty. */
        void applyLimit(Node node, OptionalDouble cores);

        /** Returns how many times the node has been throttled so far. */
        long throttled(Node node);

        /**
         * Returns the {@link #throttled} count from which the effect of a new CPU limit is measured. Returns empty if
         * reading the count is so slow that it would delay the fault.
         */
        default OptionalLong baselineThrottleCount(Node node) {
            return OptionalLong.of(throttled(node));
        }
    }

    /** Converts a number of cores to a scheduler quota, in microseconds of CPU time per {@link #PERIOD_MICROS}. */
    public static long quota(double cores) {
        return Math.max(MIN_QUOTA_MICROS, Math.round(cores * PERIOD_MICROS));
    }

    @Override
    public Optional<String> unsupportedReason() {
        return throttle.unsupportedReason();
    }

    @Override
    public synchronized CpuLimit limit(Node node, double cores) {
        Limit limit = new Limit(node, cores, throttle.baselineThrottleCount(node));
        List<Limit> before = limits.getOrDefault(node, List.of());
        List<Limit> after = new ArrayList<>(before);
        after.add(limit);
        try {
            throttle.applyLimit(node, lowest(after));
        } catch (FaultException e) {
            FaultException.rollBack(e, () -> throttle.applyLimit(node, lowest(before)));
            throw e;
        }
        limits.put(node, after);
        return limit;
    }

    /** Reapplies the limits of a node after a restart has cleared them. */
    public synchronized void reapply(Node node) {
        List<Limit> current = limits.getOrDefault(node, List.of());
        if (!current.isEmpty()) {
            throttle.applyLimit(node, lowest(current));
        }
    }

    /** Removes a limit. Idempotent, and can be retried after a failure. */
    private synchronized void lift(Limit limit) {
        List<Limit> remaining = new ArrayList<>(limits.getOrDefault(limit.node, List.of()));
        if (remaining.remove(limit)) {
            throttle.applyLimit(limit.node, lowest(remaining));
            limits.put(limit.node, remaining);
        }
    }

    private static OptionalDouble lowest(List<Limit> limits) {
        return limits.stream().mapToDouble(limit -> limit.cores).min();
    }

    private final class Limit implements CpuLimit {
        private final Node node;
        private final double cores;
        private OptionalLong before;

        Limit(Node node, double cores, OptionalLong before) {
            this.node = node;
            this.cores = cores;
            this.before = before;
        }

        @Override
        public synchronized long throttled() {
            long now = throttle.throttled(node);
            if (before.isEmpty()) {
                before = OptionalLong.of(now);
            }
            // In some environments the counter resets when the node restarts.
            return now >= before.getAsLong() ? now - before.getAsLong() : now;
        }

        @Override
        public void close() {
            lift(this);
        }
    }
}
