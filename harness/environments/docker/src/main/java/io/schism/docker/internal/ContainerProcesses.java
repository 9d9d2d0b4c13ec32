package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.command.WaitContainerResultCallback;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotModifiedException;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.NodeUsage;
import io.schism.api.spi.process.ExitWatch;
import io.schism.base.spi.thread.Deadline;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessExit;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Controls a node by signalling PID 1 of its container. The signals come from outside the PID namespace, so the kernel
 * always delivers them.
 *
 * <p>Thread-safe. Operations on the same node are serialized, because a clock fault may freeze the node briefly.
 */
final class ContainerProcesses implements ProcessControl {
    private static final int GRACE_SECONDS = 10;

    private final DockerClient client;
    private final Function<Node, Sidecar> sidecars;
    private final Owner owner;
    private final Freezer freezer;
    private final HostProcesses host;
    private final Map<Node, ReentrantLock> locks = new ConcurrentHashMap<>();
    private final ExitWatch exits = new ExitWatch(this::withNodeLock, this::termination);

    /** When each node's previous process ended, on the engine's clock. A container's log spans its restarts. */
    private final Map<Node, Instant> previousExits = new ConcurrentHashMap<>();

    /** The host PID of each node that was running when the engine was last asked. */
    private final Map<Node, Long> lastPids = new ConcurrentHashMap<>();

    /** The host PID of each node that {@link #pause} has stopped and {@link #resume} has not continued. */
    private final Map<Node, Long> pausedPids = new ConcurrentHashMap<>();

    /** The steps that depend on who created the containers. Called with the node's lock. */
    interface Owner {
        /** Starts a node that is down, and reapplies its active faults. */
        void restart(Node node);

        /** Called after a node was killed or terminated. */
        default void stopped(Node node) {}

        /** Sends {@code STOP} or {@code CONT} to the other processes of the container whose first has this host PID. */
        default void signalDescendants(Node node, long pid, String signal) {}

        /** Returns whether an exit is the normal end of a job. */
        default boolean completed(ProcessExit exit) {
            return false;
        }

        /** See {@link ProcessControl#policyRestarts}. */
        default boolean policyRestarts(ProcessExit exit) {
            return false;
        }
    }

    ContainerProcesses(
            DockerClient client, Freezer freezer, HostProcesses host, Function<Node, Sidecar> sidecars, Owner owner) {
        this.client = client;
        this.freezer = freezer;
        this.host = host;
        this.sidecars = sidecars;
        this.owner = owner;
    }

    /** Runs an action while no other thread can signal, freeze or start the node. Reentrant. */
    void withNodeLock(Node node, Runnable action) {
        ReentrantLock lock = locks.computeIfAbsent(node, name -> new ReentrantLock());
        try {
            lock.lockInterruptibly();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while waiting for the lock on " + node, e);
        }
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public State state(Node node) {
        State[] state = {State.DEAD};
        withNodeLock(node, () -> state[0] = state(node, inspect(node)));
        return state[0];
    }

    private State state(Node node, ContainerState state) {
        if (!Boolean.TRUE.equals(state.getRunning())) {
            return State.DEAD;
        }
        if (Boolean.TRUE.equals(state.getPaused())) {
            return State.PAUSED;
        }
        return isStopped(node, state) ? State.PAUSED : State.RUNNING;
    }

    @Override
    public Optional<Long> pid(Node node) {
        return pidOnHost(node).or(() -> pid(inspect(node)));
    }

    /** Returns the last known PID if it is still in {@code /proc}, which is far cheaper than {@code docker inspect}. */
    private Optional<Long> pidOnHost(Node node) {
        return Optional.ofNullable(lastPids.get(node)).filter(pid -> host.exists(pid, sidecars.apply(node)));
    }

    private static Optional<Long> pid(ContainerState state) {
        return Boolean.TRUE.equals(state.getRunning()) ? Optional.ofNullable(state.getPidLong()) : Optional.empty();
    }

    @Override
    public List<ProcessExit> takeExits() {
        return exits.take().stream().filter(exit -> !owner.completed(exit)).toList();
    }

    @Override
    public boolean policyRestarts(ProcessExit exit) {
        return owner.policyRestarts(exit);
    }

    /** Watches for the exit of a container that was just started. */
    void watch(Node node) {
        exits.watch(node);
    }

    private Optional<ExitWatch.Termination> termination(Node node) {
        if (pidOnHost(node).isPresent()) {
            return Optional.empty();
        }
        ContainerState state = inspect(node);
        if (Boolean.TRUE.equals(state.getRunning())) {
            return Optional.empty();
        }
        Long status = state.getExitCodeLong();

        return Optional.of(new ExitWatch.Termination(
                status == null ? null : status.intValue(),
                Boolean.TRUE.equals(state.getOOMKilled()),
                ContainerLogs.since(
                        client,
                        container(node),
                        previousExits.getOrDefault(node, Instant.EPOCH),
                        ExitWatch.LOG_LINES)));
    }

    /** Measures a node; see {@link HostProcesses#usage}. */
    NodeUsage usage(Node node, Optional<String> data) {
        try {
            return pid(node)
                    .map(pid -> host.usage(pid, sidecars.apply(node), data))
                    .orElse(NodeUsage.UNKNOWN);
        } catch (RuntimeException e) {
            return NodeUsage.UNKNOWN; // the container is being replaced, or the engine is gone
        }
    }

    @Override
    public void kill(Node node) {
        withNodeLock(node, () -> signalAndAwaitExit(node, "KILL"));
    }

    @Override
    public void terminate(Node node) {
        withNodeLock(node, () -> {
            wake(node);
            signalAndAwaitExit(node, "TERM");
        });
    }

    /** A frozen or stopped process cannot handle a signal. */
    private void wake(Node node) {
        if (state(node) == State.PAUSED) {
            freezer.thaw(container(node));
            resume(node);
        }
    }

    /** Ends a running node with an action that waits for its exit, which is then no crash. */
    void shutDown(Node node, Runnable action) {
        withNodeLock(node, () -> {
            wake(node);
            exits.release(node);
            if (Boolean.TRUE.equals(inspect(node).getRunning())) {
                action.run();
                owner.stopped(node);
            }
        });
    }

    @Override
    public void start(Node node) {
        withNodeLock(node, () -> startStopped(node));
    }

    private void startStopped(Node node) {
        ContainerState state = inspect(node);
        if (Boolean.TRUE.equals(state.getRunning())) {
            return;
        }
        // Record an unnoticed exit first, because its log is read from the time of the previous exit.
        exits.release(node);
        Optional.ofNullable(state.getFinishedAt()).ifPresent(time -> previousExits.put(node, Instant.parse(time)));
        pausedPids.remove(node);
        try {
            owner.restart(node);
        } catch (NotModifiedException e) {
            return; // already running
        } catch (DockerException e) {
            throw failed("start", node, e);
        } catch (EnvironmentException e) {
            throw new FaultException("could not create a new container for " + node + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void pause(Node node) {
        withNodeLock(node, () -> stop(node));
    }

    private void stop(Node node) {
        ContainerState state = inspect(node);
        stopOrContinue(node, state, "STOP");
        pid(state).ifPresent(pid -> pausedPids.put(node, pid));
        if (Boolean.TRUE.equals(state.getPaused())) {
            return; // the signal is delivered when the container thaws
        }
        Deadline deadline = Deadline.after(Duration.ofSeconds(GRACE_SECONDS));
        while (!isStopped(node, state)) {
            if (deadline.passed()) {
                throw new FaultException(node + " did not stop within " + GRACE_SECONDS + " s of SIGSTOP");
            }
        }
    }

    @Override
    public void resume(Node node) {
        withNodeLock(node, () -> {
            ContainerState state = inspect(node);
            if (state(node, state) == State.PAUSED) {
                stopOrContinue(node, state, "CONT");
            }
            pausedPids.remove(node);
        });
    }

    /** Returns whether {@link #pause} holds the node's process with this PID. A freeze hides that in {@code /proc}. */
    boolean isPaused(Node node, long pid) {
        return Long.valueOf(pid).equals(pausedPids.get(node));
    }

    private void stopOrContinue(Node node, ContainerState state, String signal) {
        Long pid = state.getPidLong();
        if (pid == null || !host.signal(signal, pid, sidecars.apply(node))) {
            signal(node, signal);
        }
        if (pid != null && pid != 0) {
            owner.signalDescendants(node, pid, signal);
        }
    }

    private boolean isStopped(Node node, ContainerState state) {
        Long pid = state.getPidLong();
        return Optional.ofNullable(pid)
                .flatMap(number -> host.isStopped(number, sidecars.apply(node)))
                .orElseGet(() -> isStoppedAccordingToEngine(node, String.valueOf(pid)));
    }

    private boolean isStoppedAccordingToEngine(Node node, String pid) {
        try {
            var top = client.topContainerCmd(container(node))
                    .withPsArgs("-o pid,stat")
                    .exec();
            List<String> titles = Arrays.asList(top.getTitles());
            int state = titles.indexOf("STAT");
            // Other rows may be health checks, which the engine keeps starting.
            String[][] rows = top.getProcesses(); // null while the container exits
            return rows != null
                    && Arrays.stream(rows).anyMatch(row -> row[0].equals(pid) && row[state].startsWith("T"));
        } catch (DockerException e) {
            return false; // the container has just exited
        }
    }

    private void signalAndAwaitExit(Node node, String signal) {
        exits.release(node);
        if (!Boolean.TRUE.equals(inspect(node).getRunning())) {
            return;
        }
        if (!signal(node, signal)) {
            return;
        }
        try (WaitContainerResultCallback exit =
                client.waitContainerCmd(container(node)).exec(new WaitContainerResultCallback())) {
            if (!exit.awaitCompletion(GRACE_SECONDS, TimeUnit.SECONDS)) {
                signal(node, "KILL");
                exit.awaitCompletion(GRACE_SECONDS, TimeUnit.SECONDS);
            }
            owner.stopped(node);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while waiting for " + node + " to exit", e);
        } catch (IOException e) {
            throw new FaultException(
                    "lost the connection to the container engine while waiting for " + node + " to exit", e);
        }
    }

    private boolean signal(Node node, String signal) {
        try {
            client.killContainerCmd(container(node)).withSignal(signal).exec();
            return true;
        } catch (DockerException e) {
            if (!Boolean.TRUE.equals(inspect(node).getRunning())) {
                return false; // already dead
            }
            throw failed("send SIG" + signal + " to", node, e);
        }
    }

    private ContainerState inspect(Node node) {
        String container = container(node);
        if (container.isEmpty()) {
            return new InspectContainerResponse().new ContainerState(); // never started, or being replaced
        }
        try {
            ContainerState state = client.inspectContainerCmd(container).exec().getState();
            pid(state).ifPresentOrElse(pid -> lastPids.put(node, pid), () -> lastPids.remove(node));
            return state;
        } catch (DockerException e) {
            if (!container.equals(container(node))) {
                return inspect(node); // replaced meanwhile
            }
            throw failed("inspect", node, e);
        }
    }

    /** Returns the ID of the image that a started node runs. */
    String imageId(Node node) {
        try {
            return client.inspectContainerCmd(container(node)).exec().getImageId();
        } catch (DockerException e) {
            throw failed("inspect", node, e);
        }
    }

    private String container(Node node) {
        return sidecars.apply(node).container();
    }

    private static FaultException failed(String action, Node node, DockerException e) {
        return new FaultException(
                "could not " + action + " the container of " + node + ": "
                        + String.valueOf(e.getMessage()).strip(),
                e);
    }

    /**
     * Returns a control that freezes nodes with {@code docker pause}.
     *
     * @param unsupportedReason why freezing is unsupported, or empty if it is supported
     */
    FreezeControl freezer(Optional<String> unsupportedReason) {
        return new FreezeControl() {
            @Override
            public Optional<String> unsupportedReason() {
                return unsupportedReason;
            }

            @Override
            public void freeze(Node node) {
                withNodeLock(node, () -> freezer.freeze(container(node)));
            }

            @Override
            public void thaw(Node node) {
                withNodeLock(node, () -> freezer.thaw(container(node)));
            }

            // Returns whether the node is frozen. Takes the node's lock, so that a brief freeze by a clock fault is not
            // reported.
            @Override
            public boolean frozen(Node node) {
                boolean[] frozen = {false};
                withNodeLock(node, () -> frozen[0] = freezer.frozen(container(node)));
                return frozen[0];
            }
        };
    }
}
