package io.schism.local.internal;

import io.schism.api.spi.process.Signals;
import io.schism.base.spi.process.Shell;
import io.schism.linux.spi.limits.CpuLimits;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.thread.RecurringTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Throttles CPU with SIGSTOP and SIGCONT, which needs no privileges. The process runs for 5 ms and is
 * then stopped long enough to stay within its share even if all its threads run in parallel. The pauses are longer than
 * with a kernel quota, but look the same to clients. Thread-safe.
 */
final class DutyCycles implements CpuLimits.Throttle, AutoCloseable {
    private static final Duration RUN_TIME = Duration.ofMillis(5);

    private final Function<Node, NodeProcess> processes;
    private final Shell shell;
    private final int processors = Runtime.getRuntime().availableProcessors();
    private final Map<Node, Cycle> cycles = new HashMap<>();
    private @Nullable Signals signals;
    private boolean closed;

    DutyCycles(Function<Node, NodeProcess> processes, Shell shell) {
        this.processes = processes;
        this.shell = shell;
    }

    @Override
    public Optional<String> unsupportedReason() {
        return Optional.empty();
    }

    @Override
    public synchronized void applyLimit(Node node, OptionalDouble cores) {
        if (!closed) {
            cycle(node).setLimit(cores);
        }
    }

    @Override
    public synchronized long throttled(Node node) {
        Cycle cycle = cycle(node);
        Optional.ofNullable(cycle.recurring).flatMap(RecurringTask::failure).ifPresent(failure -> {
            throw failure;
        });
        return cycle.stops.get();
    }

    /**
     * Returns how often the node has been stopped for throttling. Unlike {@link #throttled}, does not throw if
     * enforcing an earlier limit has failed, because the new limit may work.
     */
    @Override
    public synchronized OptionalLong baselineThrottleCount(Node node) {
        return OptionalLong.of(cycle(node).stops.get());
    }

    private Cycle cycle(Node node) {
        return cycles.computeIfAbsent(node, name -> new Cycle(processes.apply(name)));
    }

    private Signals signals() {
        Signals open = signals;
        if (open == null) {
            open = new Signals(shell);
            signals = open;
        }
        return open;
    }

    /** Stops throttling all processes. */
    @Override
    public synchronized void close() {
        for (Cycle cycle : cycles.values()) {
            cycle.setLimit(OptionalDouble.empty());
        }
        closed = true;
        if (signals != null) {
            signals.close();
        }
    }

    /** Returns how long to stop a process after each {@link #RUN_TIME} period so that it uses at most {@code cores}. */
    static Duration stopTime(double cores, int processors) {
        double rounds = Math.max(0, processors / cores - 1);
        return Duration.ofNanos(Math.round(RUN_TIME.toNanos() * rounds));
    }

    private final class Cycle {
        private final NodeProcess process;
        private final AtomicLong stops = new AtomicLong();
        private @Nullable RecurringTask recurring;

        Cycle(NodeProcess process) {
            this.process = process;
        }

        void setLimit(OptionalDouble cores) {
            if (recurring != null) {
                recurring.close();
                recurring = null;
            }
            Duration stopTime = cores.isEmpty() ? Duration.ZERO : stopTime(cores.getAsDouble(), processors);
            if (stopTime.isZero()) {
                process.endThrottling(signals());
                return;
            }
            process.stopBriefly(signals());
            recurring = RecurringTask.start("duty cycle of " + process, stopTime, round -> {
                if (round > 0) {
                    process.runBriefly(signals());
                    waitForRunTime();
                }
                if (process.stopBriefly(signals())) {
                    stops.incrementAndGet();
                }
                return true;
            });
        }

        private static void waitForRunTime() {
            if (!Polling.sleep(RUN_TIME)) {
                throw new FaultException("interrupted while a throttled node was running");
            }
        }
    }
}
