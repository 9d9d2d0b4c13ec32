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
 * Side containers that read and write the memory of nodes, for clock faults. Each node gets one when it is first needed, and a new one after each
 * restart, because a process namespace ends with its first process. Safe for several threads.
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

    /** Why memory cannot be reached like this here, or empty when it can; found out once, on the side container of a node. */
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
            return Optional.of("a side container with SYS_PTRACE cannot reach the memory of a node (" + e.getMessage()
                    + "); use an engine that grants it, or leave clock faults out");
        }
    }

    /** The node's process; {@code pid} tells it from an earlier one. */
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

    /** Ends the shells; the containers go with the run. */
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
                    client, container, "the container for clock faults", () -> {}, MachineShell.program()));
        }

        @Override
        public void close() {
            shell.close();
            OneShotContainers.discard(client, container);
        }
    }

    /**
     * The first process of a container, seen from a side container in its process namespace. Its memory is {@code /proc/1/mem}. It must be stopped
     * from outside, because it ignores SIGSTOP from its own namespace: by a signal where it is visible on this machine, which takes a millisecond
     * or two, else by the engine's freezer, which takes thirty.
     */
    private static final class TracedProcess extends ShellProcess {
        private static final long STOPS_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(5);

        private final Pod pod;
        private final long pid;
        private final Freezer freezer;
        private final HostProcesses host;

        /**
         * @param pod whose container it is in
         * @param pid the process as the engine's machine numbers it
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
            while (!host.stopped(pid, pod).orElse(true)) { // if it has ended, reading its memory fails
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
