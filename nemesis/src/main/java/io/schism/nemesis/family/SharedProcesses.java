package io.schism.nemesis.family;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.ContainerControl;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.control.ProcessExit;
import io.schism.nemesis.spi.thread.Uninterrupted;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The nodes' processes, shared by overlapping faults. A fault takes a {@link Hold} to keep a node dead, frozen or
 * paused, in that order of precedence. When a hold is released, the node moves to the state that the remaining holds
 * require. Without holds, healing a kill would wake a node that another fault has paused, and healing one of two
 * overlapping kills would end both.
 *
 * <p>Thread-safe. Each node has an interruptible lock, so a hung start cannot block other threads forever.
 */
public final class SharedProcesses {
    private final ProcessControl processes;
    private final Optional<FreezeControl> freezer;
    private final Map<Node, NodeState> nodes = new ConcurrentHashMap<>();

    private volatile Consumer<Node> beforeStart = node -> {};
    private volatile Consumer<Node> afterKill = node -> {};

    public SharedProcesses(ProcessControl processes, Optional<FreezeControl> freezer) {
        this.processes = processes;
        this.freezer = freezer;
    }

    /** Sets the callbacks for each start and kill. They run under the node's lock. */
    public void observe(Consumer<Node> beforeStart, Consumer<Node> afterKill) {
        this.beforeStart = beforeStart;
        this.afterKill = afterKill;
    }

    /** A fault's requirement that one node stay dead, frozen or paused. It lasts until the hold is closed. */
    public interface Hold extends AutoCloseable {
        /**
         * Releases the hold and moves the node to the state that the remaining holds require. Idempotent; after a
         * failure, the next call retries.
         *
         * @throws FaultException if the node does not reach that state
         */
        @Override
        void close();
    }

    /** Returns why nodes cannot be stopped and started again; empty if they can. */
    public Optional<String> killUnsupportedReason() {
        return processes.killUnsupportedReason();
    }

    /** Returns why nodes cannot be paused; empty if they can. */
    public Optional<String> pauseUnsupportedReason() {
        return processes.pauseUnsupportedReason();
    }

    /** Kills the node with SIGKILL and keeps it dead. */
    public Hold kill(Node node) {
        return hold(node, RequiredState.DEAD, processes::kill);
    }

    /** Stops the node with SIGTERM and keeps it dead. */
    public Hold terminate(Node node) {
        return hold(node, RequiredState.DEAD, processes::terminate);
    }

    /**
     * Stops the node's container as its definition says, replaces it, and keeps the node dead. Closing the hold starts
     * the new container.
     *
     * @param image see {@link ContainerControl#replace}
     */
    public Hold replaceContainer(Node node, ContainerControl containers, Optional<String> image) {
        return hold(node, RequiredState.DEAD, containers::stop, () -> containers.replace(node, image));
    }

    /** Pauses the node with SIGSTOP and keeps it paused. */
    public Hold pause(Node node) {
        return hold(node, RequiredState.PAUSED, processes::kill);
    }

    /** Freezes the node with the cgroup freezer and keeps it frozen. */
    public Hold freeze(Node node) {
        return hold(node, RequiredState.FROZEN, processes::kill);
    }

    /** Kills the node and restarts it immediately, unless another fault holds it dead. */
    public void restart(Node node) {
        whileDead(node, dead -> {});
    }

    /** Kills the node, runs the action while it is down, and restarts it unless another fault holds it dead. */
    public void whileDead(Node node, Consumer<Node> work) {
        of(node).locked(nodeState -> {
            try {
                nodeState.ensureDead(processes::kill);
                work.accept(node);
            } finally {
                // No hold is registered for this kill, so nothing else would restart the node later.
                Uninterrupted.run(() -> nodeState.reconcile(processes::kill));
            }
        });
    }

    /** Restarts a node that may have crashed, for example on a full disk, unless a fault holds it dead. */
    public void restore(Node node) {
        of(node).locked(nodeState -> nodeState.reconcile(processes::kill));
    }

    /** Restarts a node that is dead although no fault holds it dead, and returns whether it was. */
    public boolean restartIfExited(Node node) {
        return settled(node, () -> {
            boolean exited = !heldDead(node) && state(node) == State.DEAD;
            if (exited) {
                restore(node);
            }
            return exited;
        });
    }

    /** Returns whether the node's latest process was started after a {@link System#nanoTime()} during the run. */
    public boolean restartedAfter(Node node, long nanoTime) {
        Long restartedAt = of(node).restartedAt;
        return restartedAt != null && restartedAt > nanoTime;
    }

    /**
     * Runs an action under the node's lock. If the action pauses or resumes the node as a side effect, restores the
     * state that the active holds require.
     */
    public void exclusively(Node node, Runnable work) {
        of(node).locked(nodeState -> {
            State before = processes.state(node);
            try {
                work.run();
            } finally {
                Uninterrupted.run(() -> {
                    // Undo only state changes during the action. A node that had already crashed stays dead.
                    if (processes.state(node) != before) {
                        nodeState.reconcile(processes::kill);
                    }
                });
            }
        });
    }

    /**
     * Runs the reader under the node's lock, so that it cannot observe a transient process state. For example, a frozen
     * node that is restarted runs briefly before it is frozen again.
     */
    public <T> T settled(Node node, Supplier<T> reader) {
        AtomicReference<T> result = new AtomicReference<>();
        of(node).locked(nodeState -> result.set(reader.get()));
        return Objects.requireNonNull(result.get(), "result");
    }

    /** See {@link ProcessControl#policyRestarts}. */
    public boolean policyRestarts(ProcessExit exit) {
        return processes.policyRestarts(exit);
    }

    /** Returns whether any fault holds the node dead. */
    public boolean heldDead(Node node) {
        return of(node).requires(RequiredState.DEAD);
    }

    /** Returns the process state, read from the operating system. */
    public State state(Node node) {
        return processes.state(node);
    }

    /** Returns the process ID, or empty if the node is dead. */
    public Optional<Long> pid(Node node) {
        return processes.pid(node);
    }

    /** Returns whether the node is dead, paused or frozen. */
    public boolean stopped(Node node) {
        return state(node) != State.RUNNING || frozen(node);
    }

    /** Returns whether the kernel reports the node as frozen. */
    public boolean frozen(Node node) {
        return freezer.map(control -> control.frozen(node)).orElse(false);
    }

    private Hold hold(Node node, RequiredState required, Consumer<Node> killer) {
        return hold(node, required, killer, () -> {});
    }

    /** Takes a hold and runs an action under the same lock. If either fails, the hold is released. */
    private Hold hold(Node node, RequiredState required, Consumer<Node> killer, Runnable onceHeld) {
        NodeState shared = of(node);
        shared.locked(nodeState -> {
            nodeState.add(required, 1);
            try {
                nodeState.reconcile(killer);
                onceHeld.run();
            } catch (RuntimeException e) {
                nodeState.add(required, -1);
                nodeState.reconcileAfter(e);
                throw e;
            }
        });
        AtomicBoolean released = new AtomicBoolean();
        AtomicBoolean settled = new AtomicBoolean();
        return () -> shared.locked(nodeState -> {
            if (released.compareAndSet(false, true)) {
                nodeState.add(required, -1);
            }
            if (!settled.get()) {
                nodeState.reconcile(processes::kill);
                settled.set(true);
            }
        });
    }

    private NodeState of(Node node) {
        return nodes.computeIfAbsent(node, NodeState::new);
    }

    private enum RequiredState {
        DEAD,
        FROZEN,
        PAUSED
    }

    private final class NodeState {
        private final Node node;
        private final ReentrantLock lock = new ReentrantLock();
        private final Map<RequiredState, Integer> holders = new EnumMap<>(RequiredState.class);
        private boolean mayBeFrozen;
        private volatile @Nullable Long restartedAt;

        NodeState(Node node) {
            this.node = node;
        }

        void locked(Consumer<NodeState> work) {
            try {
                lock.lockInterruptibly();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new FaultException("interrupted while waiting for another fault to release " + node, e);
            }
            try {
                work.accept(this);
            } finally {
                lock.unlock();
            }
        }

        void add(RequiredState required, int change) {
            holders.merge(required, change, Integer::sum);
        }

        boolean requires(RequiredState required) {
            return holders.getOrDefault(required, 0) > 0;
        }

        void reconcile(Consumer<Node> killer) {
            if (requires(RequiredState.DEAD)) {
                ensureDead(killer);
                return;
            }
            if (requires(RequiredState.FROZEN) && frozen(node) && processes.state(node) != State.DEAD) {
                // A frozen process cannot be paused or resumed, so the other holds are applied when it thaws.
                return;
            }
            thaw();
            ensureAlive();
            if (requires(RequiredState.FROZEN)) {
                mayBeFrozen = true;
                freezer.orElseThrow(() -> new FaultException("there is no freezer for " + node))
                        .freeze(node);
            }
        }

        void ensureDead(Consumer<Node> killer) {
            thaw();
            if (processes.state(node) != State.DEAD) {
                killer.accept(node);
                afterKill.accept(node);
            }
            expect(State.DEAD);
        }

        void reconcileAfter(RuntimeException failure) {
            FaultException.rollBack(failure, () -> Uninterrupted.run(() -> reconcile(processes::kill)));
        }

        private void ensureAlive() {
            State actual = processes.state(node);
            if (actual == State.DEAD) {
                beforeStart.accept(node);
                restartedAt = System.nanoTime();
                processes.start(node);
                actual = processes.state(node);
            }
            if (requires(RequiredState.PAUSED)) {
                if (actual == State.RUNNING) {
                    processes.pause(node);
                }
                expect(State.PAUSED);
                return;
            }
            if (actual == State.PAUSED) {
                processes.resume(node);
                actual = processes.state(node);
            }
            checkState(State.RUNNING, actual);
        }

        /**
         * Thaws the node if a fault froze it, without checking the freezer's state first. The kernel reports a cgroup
         * as not frozen while it is still freezing or after its process has died, yet a new process in that cgroup
         * would freeze on start.
         */
        private void thaw() {
            if (mayBeFrozen) {
                freezer.ifPresent(control -> control.thaw(node));
                mayBeFrozen = false;
            }
        }

        private void expect(State expectedState) {
            checkState(expectedState, processes.state(node));
        }

        private void checkState(State expectedState, State actual) {
            if (actual != expectedState) {
                throw new FaultException("node " + node + " should be " + expectedState + " but is " + actual
                        + "; see its log in the run directory");
            }
        }
    }
}
