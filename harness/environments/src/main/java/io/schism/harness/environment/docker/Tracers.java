package io.schism.harness.environment.docker;

import com.github.dockerjava.api.DockerClient;
import io.schism.harness.clock.TargetProcess;
import io.schism.harness.clock.VdsoProbe;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.docker.pod.ExecSession;
import io.schism.harness.environment.docker.pod.Pod;
import io.schism.harness.environment.machine.MachineShell;
import io.schism.harness.environment.machine.ShellProcess;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Manages the tracer containers through which clock faults read and write the memory of nodes. A tracer is created on
 * first use, and again after each restart of its node, because a PID namespace dies with its PID 1. Thread-safe.
 */
final class Tracers {
    private final DockerClient client;
    private final ContainerFactory factory;
    private final Freezer freezer;
    private final HostProcesses host;
    private final Function<Node, Pod> pods;
    private final Map<Node, Tracer> tracers = new ConcurrentHashMap<>();
    private Optional<String> refusal = Optional.empty();
    private boolean probed;

    Tracers(
            DockerClient client,
            ContainerFactory factory,
            Freezer freezer,
            HostProcesses host,
            Function<Node, Pod> pods) {
        this.client = client;
        this.factory = factory;
        this.freezer = freezer;
        this.host = host;
        this.pods = pods;
    }

    /**
     * Returns why tracers cannot access process memory here, or empty if they can. Probes the node's sidecar once and
     * caches the result.
     */
    synchronized Optional<String> refusal(Node node) {
        if (!probed) {
            refusal = probe(node);
            probed = true;
        }
        return refusal;
    }

    private Optional<String> probe(Node node) {
        String side = pods.apply(node).side();
        try (Tracer tracer = new Tracer(factory.tracer(node + "-probe", side), 0)) {
            return VdsoProbe.refusal(new TracedProcess(pods.apply(node).in(side), 0, tracer.shell, freezer, host));
        } catch (EnvironmentException | FaultException e) {
            return Optional.of("a container with SYS_PTRACE cannot access the memory of a node (" + e.getMessage()
                    + "); use an engine that grants SYS_PTRACE, or disable clock faults");
        }
    }

    /** Returns a handle to the node's process. A changed {@code pid} indicates a restart and replaces the tracer. */
    TargetProcess into(Node node, long pid) {
        String container = pods.apply(node).container();
        Tracer tracer = tracers.compute(node, (name, known) -> {
            if (known != null && known.pid == pid) {
                return known;
            }
            if (known != null) {
                known.close();
            }
            return new Tracer(factory.tracer(node.name(), container), pid);
        });
        return new TracedProcess(pods.apply(node), pid, tracer.shell, freezer, host);
    }

    /** Closes the shells. The containers are removed later, with the rest of the run. */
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
            this.shell = new MachineShell(new ExecSession(
                    client, container, "the tracer container for clock faults", () -> {}, MachineShell.program()));
        }

        @Override
        public void close() {
            shell.close();
            OneShotContainers.discard(client, container);
        }
    }

    /**
     * PID 1 of a container, as seen from a tracer in the same PID namespace. Its memory is {@code /proc/1/mem}.
     *
     * <p>PID 1 ignores SIGSTOP from its own namespace, so it must be stopped from outside: with a signal if it is
     * visible on this host (1 to 2 ms), otherwise with {@code docker pause} (about 30 ms).
     */
    private static final class TracedProcess extends ShellProcess {
        private static final long STOPS_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(5);

        private final Pod pod;
        private final long pid;
        private final Freezer freezer;
        private final HostProcesses host;

        /**
         * @param pod identifies the container of the process
         * @param pid the PID on the engine's host
         */
        TracedProcess(Pod pod, long pid, MachineShell shell, Freezer freezer, HostProcesses host) {
            super(shell, 1);
            this.pod = pod;
            this.pid = pid;
            this.freezer = freezer;
            this.host = host;
        }

        @Override
        public Stopped stop() throws IOException {
            Optional<Boolean> before = freezer.frozen(pod.container()) ? Optional.empty() : host.stopped(pid, pod);
            if (before.isPresent()) {
                if (before.get()) {
                    return stoppedUntil(() -> {});
                }
                if (host.signal("STOP", pid, pod)) {
                    Stopped stopped = stoppedUntil(() -> host.signal("CONT", pid, pod));
                    awaitStopped(stopped);
                    return stopped;
                }
            }
            boolean frozenByUs = freezer.freeze(pod.container());
            return stoppedUntil(() -> {
                if (frozenByUs) {
                    freezer.thaw(pod.container());
                }
            });
        }

        private void awaitStopped(Stopped stopped) throws IOException {
            long deadline = System.nanoTime() + STOPS_WITHIN_NANOS;
            while (!host.stopped(pid, pod).orElse(true)) { // if the process has exited, the next memory read fails
                if (System.nanoTime() > deadline) {
                    stopped.close();
                    throw new IOException(this + " did not stop within 5 s of SIGSTOP");
                }
                Thread.onSpinWait();
            }
        }

        @Override
        public String toString() {
            return "container " + pod.container();
        }
    }
}
