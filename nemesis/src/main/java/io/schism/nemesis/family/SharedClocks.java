package io.schism.nemesis.family;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClockControl.Skew;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.thread.Uninterrupted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The nodes' clocks, shared by overlapping faults. {@link ClockControl} supports one skew per node, so this class sums
 * the skews of all faults. When a fault starts or ends, the others keep their accumulated drift. Thread-safe.
 *
 * <p>Changing a clock briefly stops and resumes the process, which would wake a paused node. Changes therefore run
 * under the node's lock in {@link SharedProcesses}, which restores the process state.
 */
public final class SharedClocks {
    private final ClockControl clocks;
    private final SharedProcesses processes;
    private final LongSupplier nanos;
    private final Map<Node, List<Hold>> holds = new ConcurrentHashMap<>();

    /** Creates the shared clocks. {@code nanos} is an unskewed nanosecond clock with any origin. */
    public SharedClocks(ClockControl clocks, SharedProcesses processes, LongSupplier nanos) {
        this.clocks = clocks;
        this.processes = processes;
        this.nanos = nanos;
    }

    /** Adds a skew to the node's clocks until the returned {@link Hold} is closed. */
    public Hold hold(Node node, Skew wall, Skew monotonic) {
        Hold hold = new Hold(node, wall, monotonic);
        processes.exclusively(node, () -> {
            List<Hold> all = holds.computeIfAbsent(node, ignored -> new CopyOnWriteArrayList<>());
            all.add(hold);
            try {
                apply(node, all);
            } catch (RuntimeException e) {
                all.remove(hold);
                FaultException.rollBack(e, () -> Uninterrupted.run(() -> apply(node, all)));
                throw e;
            }
        });
        return hold;
    }

    private void apply(Node node, List<Hold> all) {
        if (all.isEmpty()) {
            clocks.reset(node);
            return;
        }
        long now = nanos.getAsLong();
        clocks.skew(
                node,
                sum(all.stream().map(hold -> hold.wallAt(now)).toList()),
                sum(all.stream().map(hold -> hold.monotonicAt(now)).toList()));
    }

    private static Skew sum(List<Skew> skews) {
        Duration offset = Duration.ZERO;
        double drift = 0;
        for (Skew skew : skews) {
            offset = offset.plus(skew.offset());
            drift += skew.drift();
        }
        return new Skew(offset, drift);
    }

    private static Skew afterDrift(Skew skew, long elapsed) {
        return new Skew(skew.offset().plusNanos(Math.round(elapsed * skew.drift())), skew.drift());
    }

    /** One fault's contribution to the skew of one node. */
    public final class Hold implements AutoCloseable {
        private final Node node;
        private final Skew monotonic;
        private final long startNanos = nanos.getAsLong();
        private volatile Skew wall;
        private volatile long since = nanos.getAsLong();

        private Hold(Node node, Skew wall, Skew monotonic) {
            this.node = node;
            this.wall = wall;
            this.monotonic = monotonic;
        }

        /** Replaces this hold's wall-clock skew. */
        public void change(Skew skew) {
            processes.exclusively(node, () -> {
                wall = skew;
                since = nanos.getAsLong();
                List<Hold> all = holds.getOrDefault(node, List.of());
                if (all.contains(this)) {
                    apply(node, all);
                }
            });
        }

        /** Returns the wall-clock offset that this hold is expected to contribute, including drift so far. */
        private Duration wallShare() {
            return wallAt(nanos.getAsLong()).offset();
        }

        /** Returns the monotonic-clock offset that this hold is expected to contribute, including drift so far. */
        private Duration monotonicShare() {
            return monotonicAt(nanos.getAsLong()).offset();
        }

        /** Returns the node's measured wall-clock offset minus the offset that other faults contribute. */
        public Duration measuredWallOffset() {
            return clocks.offset(node)
                    .minus(others().map(hold -> hold.wallShare()).reduce(Duration.ZERO, Duration::plus));
        }

        /** Returns the node's measured monotonic-clock offset minus the offset that other faults contribute. */
        public Duration measuredMonotonicOffset() {
            return clocks.monotonicOffset(node)
                    .minus(others().map(hold -> hold.monotonicShare()).reduce(Duration.ZERO, Duration::plus));
        }

        /** Removes this hold's skew. Idempotent; after a failure, the next call retries. */
        @Override
        public void close() {
            processes.exclusively(node, () -> {
                List<Hold> all = holds.getOrDefault(node, List.of());
                if (!all.contains(this)) {
                    return;
                }
                List<Hold> remaining = new ArrayList<>(all);
                remaining.remove(this);
                apply(node, remaining);
                all.remove(this);
            });
        }

        private Stream<Hold> others() {
            return holds.getOrDefault(node, List.of()).stream().filter(hold -> hold != this);
        }

        private Skew wallAt(long now) {
            return afterDrift(wall, now - since);
        }

        private Skew monotonicAt(long now) {
            return afterDrift(monotonic, now - startNanos);
        }
    }
}
