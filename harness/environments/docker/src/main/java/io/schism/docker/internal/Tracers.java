package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.file.ResourceText;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.linux.spi.clock.Seize;
import io.schism.linux.spi.clock.TargetProcess;
import io.schism.linux.spi.clock.VdsoClocks;
import io.schism.linux.spi.machine.MachineShell;
import io.schism.linux.spi.machine.ShellProcess;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Manages the tracer containers through which clock faults read and write the memory of nodes. A tracer is created on
 * first use, and again after each restart of its node, because a PID namespace dies with its PID 1. Thread-safe.
 */
final class Tracers {
    private final DockerClient client;
    private final Helpers helpers;
    private final boolean wrapped;
    private final Freezer freezer;
    private final HostProcesses host;
    private final Function<Node, Sidecar> sidecars;
    private final Map<Node, Tracer> tracers = new ConcurrentHashMap<>();
    private Optional<String> unsupportedReason = Optional.empty();
    private boolean probed;

    /** Creates no tracer yet. If {@code wrapped}, PID 1 of a node may be an init program or a script. */
    Tracers(
            DockerClient client,
            Helpers helpers,
            boolean wrapped,
            Freezer freezer,
            HostProcesses host,
            Function<Node, Sidecar> sidecars) {
        this.client = client;
        this.helpers = helpers;
        this.wrapped = wrapped;
        this.freezer = freezer;
        this.host = host;
        this.sidecars = sidecars;
    }

    /**
     * Returns why tracers cannot access process memory here, or empty if they can. Probes the node's sidecar once and
     * caches the result.
     */
    synchronized Optional<String> unsupportedReason(Node node) {
        if (!probed) {
            unsupportedReason = probe(node);
            probed = true;
        }
        return unsupportedReason;
    }

    private Optional<String> probe(Node node) {
        String sidecarId = sidecars.apply(node).sidecarId();
        try (Tracer tracer = new Tracer(helpers.tracer(node + "-probe", sidecarId), 0)) {
            return VdsoClocks.probe(new TracedProcess(
                    sidecars.apply(node).withContainer(sidecarId), 0, 1, tracer.shell, freezer, host, () -> false));
        } catch (EnvironmentException | FaultException e) {
            return Optional.of("a container with SYS_PTRACE cannot access the memory of a node (" + e.getMessage()
                    + "); use an engine that grants SYS_PTRACE, or disable clock faults");
        }
    }

    /**
     * Returns a handle to the node's process. A changed {@code pid} indicates a restart and replaces the tracer.
     *
     * @param paused whether the process has been sent SIGSTOP, and no SIGCONT since
     */
    TargetProcess attach(Node node, long pid, BooleanSupplier paused) {
        Tracer tracer = tracer(node, pid);
        return new TracedProcess(
                sidecars.apply(node), pid, wrapped ? tracer.serverPid() : 1, tracer.shell, freezer, host, paused);
    }

    /** Signals the descendants of a node's PID 1, which the engine does not reach. */
    void signalDescendants(Node node, long pid, String signal) {
        tracer(node, pid).shell.run("signal_all " + signal);
    }

    /** Runs a shell command beside the processes of a node, and returns its output. */
    String run(Node node, long pid, String command) {
        return tracer(node, pid).shell.run(command);
    }

    static String functions() {
        return ResourceText.read(Tracers.class, "tracer.sh");
    }

    private Tracer tracer(Node node, long pid) {
        String container = sidecars.apply(node).container();
        return tracers.compute(node, (name, existing) -> {
            if (existing != null && existing.pid == pid) {
                return existing;
            }
            if (existing != null) {
                existing.close();
            }
            return new Tracer(helpers.tracer(node.name(), container), pid);
        });
    }

    /** Closes the tracers' shells. The tracer containers are removed later, with the run's other containers. */
    void close() {
        tracers.values().forEach(tracer -> tracer.shell.close());
    }

    private final class Tracer implements AutoCloseable {
        private final String container;
        private final long pid;
        private final MachineShell shell;

        Tracer(String container, long pid) {
            this.container = container;
            this.pid = pid;
            this.shell = helpers.shell(container, "a tracer container", () -> {}, "reset_clock; signal_all CONT");
            shell.run(functions());
        }

        /** Returns the PID of the server inside the container. Searches again only if that process is gone. */
        long serverPid() {
            return Long.parseLong(shell.run("if [ -d /proc/${server:-none} ]; then echo $server; else server_pid; fi"));
        }

        @Override
        public void close() {
            shell.close();
            new OwnedResources(client).removeOwnContainer(container);
        }
    }

    /**
     * The server in a container, as seen from a tracer in the same PID namespace.
     *
     * <p>PID 1 ignores SIGSTOP from its own namespace, so it must be stopped from outside: with a signal if it is
     * visible on this host (1 to 2 ms), otherwise with {@code docker pause} (about 30 ms). A process that a
     * signal has stopped must not be frozen as well, because {@link Seize} would block.
     */
    private static final class TracedProcess extends ShellProcess {
        private final Sidecar sidecar;
        private final long pid;
        private final Freezer freezer;
        private final HostProcesses host;
        private final BooleanSupplier paused;

        /**
         * Creates a handle for a process in a node's container.
         *
         * @param sidecar identifies the container of the process
         * @param pid the PID of the container's first process on the engine's host
         * @param innerPid the PID of the process inside the container
         */
        TracedProcess(
                Sidecar sidecar,
                long pid,
                long innerPid,
                MachineShell shell,
                Freezer freezer,
                HostProcesses host,
                BooleanSupplier paused) {
            super(shell, innerPid, Helpers.TRACER_DIRECTORY);
            this.paused = paused;
            this.sidecar = sidecar;
            this.pid = pid;
            this.freezer = freezer;
            this.host = host;
        }

        @Override
        public void writeIfAbandoned(long address, byte[] bytes) throws IOException {
            run("reset_clock() { " + writeCommand(address, bytes) + "; }");
        }

        /** Compares the clocks unless the process is visible here, because the engine may run on another kernel. */
        @Override
        public long monotonicClockOffset() throws IOException {
            if (host.isStopped(pid, sidecar).isPresent()) {
                return 0;
            }
            double seconds = Double.parseDouble(run("read -r uptime _ </proc/uptime; echo $uptime"));
            return Math.round(seconds * 1e9) - System.nanoTime();
        }

        @Override
        public Stopped stop() throws IOException {
            String container = sidecar.container();
            boolean frozen = freezer.frozen(container);
            if (paused.getAsBoolean() || (!frozen && isStopped())) {
                if (frozen) {
                    freezer.thaw(container);
                }
                return onceStopped(() -> {
                    try {
                        var _ = awaitStopped();
                    } finally {
                        if (frozen) {
                            freezer.freeze(container);
                        }
                    }
                });
            }
            if (!frozen && host.signal("STOP", pid, sidecar)) {
                return onceStopped(() -> host.signal("CONT", pid, sidecar));
            }
            boolean frozenByUs = freezer.freeze(container);
            return stoppedUntil(() -> {
                if (frozenByUs) {
                    freezer.thaw(container);
                }
            });
        }

        private Stopped onceStopped(Closeable release) throws IOException {
            try {
                if (!awaitStopped()) {
                    throw new IOException(this + " did not stop after SIGSTOP");
                }
                return stoppedUntil(release);
            } catch (IOException e) {
                release.close();
                throw e;
            }
        }

        @Override
        public String toString() {
            return "container " + sidecar.container();
        }
    }
}
