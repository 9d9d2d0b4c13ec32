package io.schism.linux.spi.clock;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Skews the clocks of each node's process by patching its vDSO. A restarted process has an unpatched vDSO, so the
 * environment calls {@link #started(Node)} to reapply the active skew. Kernel timers and direct system calls are not
 * affected. Thread-safe.
 */
public final class VdsoClocks implements ClockControl {
    private final Function<Node, Optional<TargetProcess>> processes;
    private final BiConsumer<Node, Runnable> withNodeLock;
    private final Supplier<Optional<String>> refusal;
    private final Optional<String> monotonicRefusal;
    private final Map<Node, State> states = new ConcurrentHashMap<>();
    private final Map<Node, SkewedProcess> preparedProcesses = new ConcurrentHashMap<>();

    /**
     * Creates the clock control for the processes of an environment.
     *
     * @param processes returns the current process of a node, or empty if the node is down
     * @param withNodeLock runs an action while no other thread can signal or start the node's process; must be
     *     reentrant
     * @param refusal returns why this machine does not support clock faults, or empty; called lazily; see
     *     {@link VdsoProbe}
     * @param monotonicRefusal why the monotonic clock of the system under test must not be skewed, or empty
     */
    public VdsoClocks(
            Function<Node, Optional<TargetProcess>> processes,
            BiConsumer<Node, Runnable> withNodeLock,
            Supplier<Optional<String>> refusal,
            Optional<String> monotonicRefusal) {
        this.processes = processes;
        this.withNodeLock = withNodeLock;
        this.refusal = refusal;
        this.monotonicRefusal = monotonicRefusal;
    }

    @Override
    public Optional<String> unsupportedReason() {
        return refusal.get();
    }

    @Override
    public Optional<String> monotonicUnsupportedReason() {
        return monotonicRefusal;
    }

    @Override
    public void skew(Node node, Skew wall, Skew monotonic) {
        withNodeLock.accept(node, () -> {
            State state = states.computeIfAbsent(node, name -> new State());
            state.wall = wall;
            state.monotonic = monotonic;
            apply(node, state);
        });
    }

    @Override
    public void reset(Node node) {
        withNodeLock.accept(node, () -> restore(node));
    }

    private void restore(Node node) {
        State state = states.get(node);
        SkewedProcess skewed = state == null ? null : state.process;
        if (skewed != null && processes.apply(node).isPresent()) {
            wrapFailure(node, "reset the clock of", () -> {
                try {
                    skewed.restore();
                } catch (IOException e) {
                    if (!isReplaced(node, skewed)) {
                        throw e;
                    }
                }
            });
        }
        // Remove the state only after the reset has succeeded, so that a failed reset can be retried.
        states.remove(node);
    }

    @Override
    public synchronized Duration offset(Node node) {
        return readBack(node, SkewedProcess::offset);
    }

    @Override
    public synchronized Duration monotonicOffset(Node node) {
        return readBack(node, SkewedProcess::monotonicOffset);
    }

    /** Reads the vDSO of a node's process in advance, so that a later skew is applied faster. */
    public void prepare(Node node) {
        withNodeLock.accept(node, () -> {
            Optional<TargetProcess> process = processes.apply(node);
            if (process.isPresent()) {
                wrapFailure(
                        node, "read the memory of", () -> preparedProcesses.put(node, SkewedProcess.of(process.get())));
            }
        });
    }

    /** Applies the active skew, if any, to the node's new process. Drift restarts from zero. */
    public void started(Node node) {
        withNodeLock.accept(node, () -> {
            preparedProcesses.remove(node);
            State state = states.get(node);
            if (state != null) {
                state.process = null;
                apply(node, state);
            }
        });
    }

    private Duration readBack(Node node, OffsetReader reading) {
        State state = states.get(node);
        if (state == null || state.process == null) {
            return Duration.ZERO;
        }
        SkewedProcess skewed = state.process;
        Duration[] result = {Duration.ZERO};
        wrapFailure(node, "read back the clock of", () -> {
            try {
                result[0] = reading.of(skewed);
            } catch (IOException e) {
                if (!isReplaced(node, skewed)) {
                    throw e;
                }
                withNodeLock.accept(node, () -> {
                    if (skewed.equals(state.process) && state.equals(states.get(node))) {
                        started(node);
                    }
                });
                result[0] = readBack(node, reading);
            }
        });
        return result[0];
    }

    private void apply(Node node, State state) {
        Optional<TargetProcess> process = processes.apply(node);
        if (process.isEmpty()) {
            state.process = null;
            return; // started() applies the skew
        }
        wrapFailure(node, "skew the clock of", () -> {
            SkewedProcess known = state.process;
            try {
                SkewedProcess skewed = known;
                if (skewed == null) {
                    SkewedProcess prepared = preparedProcesses.remove(node);
                    skewed = prepared != null && prepared.isProgramOf(process.get())
                            ? prepared
                            : SkewedProcess.of(process.get());
                    state.process = skewed;
                }
                skewed.skew(state.wall, state.monotonic);
            } catch (IOException e) {
                if (processes.apply(node).isEmpty()) {
                    state.process = null; // the process has just died, for example from the OOM killer
                } else if (known != null && isReplaced(node, known)) {
                    state.process = null;
                    apply(node, state);
                } else {
                    throw e;
                }
            }
        });
    }

    /** Returns whether a node has outlived a process, such as a temporary server that its start script has run. */
    private boolean isReplaced(Node node, SkewedProcess old) throws IOException {
        Optional<TargetProcess> process = processes.apply(node);
        return process.isPresent() && !old.isProgramOf(process.get());
    }

    private static void wrapFailure(Node node, String action, Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new FaultException("could not " + action + " " + node + ": " + e.getMessage(), e);
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    @FunctionalInterface
    private interface OffsetReader {
        Duration of(SkewedProcess process) throws IOException;
    }

    private static final class State {
        private Skew wall = Skew.NONE;
        private Skew monotonic = Skew.NONE;
        private @Nullable SkewedProcess process;
    }

    /** Returns why the clocks of local processes cannot be skewed, with a hint, or empty if they can. Takes 50 ms. */
    public static Optional<String> probe() {
        return VdsoProbe.unsupportedReason();
    }

    /** Returns why the clock of a process cannot be skewed, with a hint, or empty if it can. Restores its time. */
    public static Optional<String> probe(TargetProcess process) {
        return VdsoProbe.unsupportedReason(process);
    }
}
