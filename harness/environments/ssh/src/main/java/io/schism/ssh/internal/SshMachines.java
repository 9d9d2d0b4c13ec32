package io.schism.ssh.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Parallel connections to all configured hosts. Connecting changes nothing on them. Thread-safe. */
final class SshMachines implements AutoCloseable {
    private final SshClient ssh;
    private final List<String> hosts;
    private final ExecutorService executor = Executors.newCachedThreadPool(DaemonThread.named("schism-ssh"));
    private final Map<String, SshMachine> connected = new ConcurrentHashMap<>();
    private final Map<String, String> failures = new ConcurrentHashMap<>();

    /**
     * Connects to all hosts. Connection failures are reported by {@link #unsupportedReasons}.
     *
     * @param onLoss called with the name of a host whose connection has ended
     */
    SshMachines(SshClient ssh, List<String> hosts, Consumer<String> onLoss) {
        this.ssh = ssh;
        this.hosts = List.copyOf(hosts);
        forEachInParallel(hosts, host -> {
            try {
                connected.put(host, new SshMachine(ssh, host, node(host), () -> onLoss.accept(host)));
            } catch (EnvironmentException | FaultException e) {
                failures.put(host, String.valueOf(e.getMessage()));
            }
        });
    }

    /** Returns the node assigned to a host. */
    private Node node(String host) {
        return new Node("n" + (hosts.indexOf(host) + 1));
    }

    ExecutorService executor() {
        return executor;
    }

    /** Returns the connected hosts, in their configured order. */
    List<SshMachine> all() {
        return hosts.stream()
                .flatMap(host -> Optional.ofNullable(connected.get(host)).stream())
                .toList();
    }

    /** Returns whether the connection to the host succeeded. */
    boolean isConnected(String host) {
        return connected.containsKey(host);
    }

    /** Returns a connected host by name. */
    SshMachine of(String host) {
        return Objects.requireNonNull(connected.get(host), host);
    }

    /** Returns the reasons why the host cannot run a node, each with a hint. Empty if it can. */
    List<String> unsupportedReasons(String host) {
        SshMachine machine = connected.get(host);
        if (machine == null) {
            return List.of(failures.getOrDefault(host, "no connection was attempted"));
        }
        List<String> unsupportedReasons = new ArrayList<>(machine.facts().unsupportedReasons());
        all().stream()
                .takeWhile(other -> other != machine)
                .filter(other -> other.facts().identity().equals(machine.facts().identity()))
                .findFirst()
                .ifPresent(
                        other -> unsupportedReasons.add("same host as " + other.host() + "; list each host only once"));
        return unsupportedReasons;
    }

    /** Runs a step for each item in parallel and waits for all of them. Rethrows the first exception. */
    <T> void forEachInParallel(List<T> items, Consumer<T> step) {
        try {
            CompletableFuture.allOf(items.stream()
                            .map(item -> CompletableFuture.runAsync(() -> step.accept(item), executor))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /**
     * Cleans up all hosts and disconnects.
     *
     * @throws EnvironmentException if a host does not confirm the cleanup
     */
    @Override
    public void close() {
        Map<String, String> errors = new ConcurrentHashMap<>();
        forEachInParallel(all(), machine -> {
            try {
                machine.close();
            } catch (FaultException e) {
                errors.put(machine.host(), String.valueOf(e.getMessage()));
            }
        });
        executor.shutdownNow();
        ssh.close();
        if (!errors.isEmpty()) {
            throw new EnvironmentException("could not confirm the cleanup of "
                    + errors.entrySet().stream()
                            .map(entry -> entry.getKey() + " (" + entry.getValue() + ")")
                            .collect(Collectors.joining(", "))
                    + "; a running host cleans itself up within 10 s. To be sure, run: schism clean --hosts "
                    + String.join(",", errors.keySet()));
        }
    }
}
