package io.schism.harness.environment.ssh;

import io.schism.harness.environment.EnvironmentException;
import io.schism.nemesis.DaemonThread;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Node;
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

/** All machines that were named, connected side by side; nothing is changed there by that. Safe for several threads. */
final class SshMachines implements AutoCloseable {
    private final SshProgram ssh;
    private final List<String> hosts;
    private final ExecutorService parallel = Executors.newCachedThreadPool(DaemonThread.named("schism-ssh"));
    private final Map<String, SshMachine> connected = new ConcurrentHashMap<>();
    private final Map<String, String> failures = new ConcurrentHashMap<>();

    /**
     * Connects; which of them could not be reached is among the {@link #refusals}.
     *
     * @param lost told the host whose connection has ended
     */
    SshMachines(SshProgram ssh, List<String> hosts, Consumer<String> lost) {
        this.ssh = ssh;
        this.hosts = List.copyOf(hosts);
        onEach(hosts, host -> {
            try {
                connected.put(host, new SshMachine(ssh, host, node(host), () -> lost.accept(host)));
            } catch (EnvironmentException | FaultException e) {
                failures.put(host, String.valueOf(e.getMessage()));
            }
        });
    }

    /** The node that lives there. */
    private Node node(String host) {
        return new Node("n" + (hosts.indexOf(host) + 1));
    }

    ExecutorService parallel() {
        return parallel;
    }

    /** Those that could be reached, in the order in which they were named. */
    List<SshMachine> all() {
        return hosts.stream()
                .flatMap(host -> Optional.ofNullable(connected.get(host)).stream())
                .toList();
    }

    /** Whether this one could be reached. */
    boolean reached(String host) {
        return connected.containsKey(host);
    }

    /** One that could be reached. */
    SshMachine of(String host) {
        return Objects.requireNonNull(connected.get(host), host);
    }

    /** Why no node can live on this machine, each with its mend; none when one can. */
    List<String> refusals(String host) {
        SshMachine machine = connected.get(host);
        if (machine == null) {
            return List.of(failures.getOrDefault(host, "it was not asked"));
        }
        List<String> refusals = new ArrayList<>(machine.facts().refusals());
        all().stream()
                .takeWhile(other -> other != machine)
                .filter(other -> other.facts().identity().equals(machine.facts().identity()))
                .findFirst()
                .ifPresent(other -> refusals.add("it is the same machine as " + other.host() + "; name each once"));
        return refusals;
    }

    /** Does something with several machines side by side and waits for all. Throws the first exception. */
    <T> void onEach(List<T> where, Consumer<T> step) {
        try {
            CompletableFuture.allOf(where.stream()
                            .map(each -> CompletableFuture.runAsync(() -> step.accept(each), parallel))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException known ? known : e;
        }
    }

    /**
     * Makes all machines whole again and disconnects.
     *
     * @throws EnvironmentException when one did not say that it is whole
     */
    @Override
    public void close() {
        Map<String, String> left = new ConcurrentHashMap<>();
        onEach(all(), machine -> {
            try {
                machine.close();
            } catch (FaultException e) {
                left.put(machine.host(), String.valueOf(e.getMessage()));
            }
        });
        parallel.shutdownNow();
        ssh.close();
        if (!left.isEmpty()) {
            throw new EnvironmentException("not known to be whole again: " + left
                    + "; a machine that runs makes itself whole within 10 s. To be sure: ./schism clean --hosts "
                    + String.join(",", left.keySet()));
        }
    }
}
