package io.schism.core;

import io.schism.api.cluster.ApplicationProcess;
import io.schism.api.cluster.InstanceProgram;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.system.Leadership;
import io.schism.checkers.CheckResult;
import io.schism.checkers.UsageException;
import io.schism.core.internal.request.AccompaniedRun;
import io.schism.core.internal.request.ApplicationLog;
import io.schism.core.spi.instance.JvmProcess;
import io.schism.core.spi.run.LiveCluster;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.PlannedFault;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A cluster that runs while your own code does, and injects faults on request. {@link ClusterTest#start} returns one,
 * and a JUnit test receives one as a parameter.
 *
 * <pre>{@code
 * try (var partition = cluster.isolate(cluster.leader())) {
 *     assertThat(myElection.awaitLeader()).isEqualTo("b");
 * }
 * }</pre>
 *
 * <p>Each method that injects a fault returns once a measurement has verified its effect. If that takes more than 30 s,
 * or the fault cannot be injected, it heals the fault and throws an {@link IllegalStateException}. It throws an {@link
 * UsageException} if a node is unknown or the cluster does not support the fault. Faults may overlap.
 *
 * <p>Nodes are named {@code n1}, {@code n2}, and so on. To inject faults into your application, add an {@link
 * #instance}. Thread-safe.
 */
public final class RunningCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final AccompaniedRun run;
    private final LiveCluster cluster;
    private final Set<Integer> active = ConcurrentHashMap.newKeySet();
    private final Map<String, ApplicationInstance> instances = new HashMap<>();
    private volatile boolean finished;

    /** A fault that lasts until it is closed, or until the run ends. */
    public interface InjectedFault extends AutoCloseable {
        /**
         * Heals the fault, and restarts what it has killed; nodes may not be {@linkplain #awaitReady ready}
         * yet. Idempotent.
         *
         * @throws IllegalStateException if the fault had ended early, or cannot be healed
         */
        @Override
        void close();
    }

    RunningCluster(AccompaniedRun run) {
        this.run = run;
        this.cluster = run.start();
    }

    /** Returns the run beneath this cluster, for Schism's own modules. Its type is not part of the API. */
    public <T> T unwrap(Class<T> type) {
        return type.cast(cluster);
    }

    /** Returns the names of the nodes. */
    public List<String> nodes() {
        return cluster.environment().nodes().stream().map(Node::name).toList();
    }

    /**
     * Returns the {@code host:port} at which clients reach a node. It survives restarts, and {@link #cutClients}
     * applies to it.
     *
     * @throws IllegalStateException if the node's client port is not known
     */
    public String address(String node) {
        InetSocketAddress address = cluster.clientAddress(node);
        return address.getHostString() + ":" + address.getPort();
    }

    /**
     * Returns the leader, and waits up to 30 s for one. Until the others have replaced it, that can be an isolated
     * node.
     *
     * @throws IllegalStateException if there is none
     */
    public String leader() {
        Leadership leadership = Leadership.of(cluster.system());
        return Polling.until(
                        Optional::isPresent,
                        () -> leadership.findsLeader()
                                ? leadership
                                        .leader(cluster.environment(), PROBE_TIMEOUT)
                                        .filter(leader -> leadership.knowsLeader())
                                : cluster.leader(),
                        POLL_INTERVAL,
                        TIMEOUT)
                .orElseThrow(() -> new IllegalStateException("no node reported a leader within " + TIMEOUT.toSeconds()
                        + " s; heal a fault, or implement the cluster's leader()"))
                .name();
    }

    /**
     * Waits until every node serves requests.
     *
     * @throws io.schism.api.environment.EnvironmentException if that takes longer than {@code ready-timeout}, by default 60 s
     */
    public void awaitReady() {
        var _ = Readiness.await(
                cluster.environment(), cluster.system(), cluster.configuration().readyTimeout());
    }

    /** Returns whether the time limit has yet to pass, so that the scheduled faults and the workload still run. */
    public boolean hasTimeLeft() {
        return run.hasTimeLeft();
    }

    /** Partitions a node from the other nodes. Clients still reach it. */
    public InjectedFault isolate(String node) {
        return inject("partition", "one", List.of(node), Map.of());
    }

    /** Partitions the largest minority, such as two nodes of five, from the other nodes. Clients still reach all. */
    public InjectedFault partition(String... minority) {
        int size = nodes().size() / 2;
        if (Set.of(minority).size() != size) {
            throw new UsageException("a partition of " + nodes().size() + " nodes has " + size
                    + " on its smaller side, not " + minority.length + "; use isolate for single nodes");
        }
        return inject("partition", "random-halves", List.of(minority), Map.of());
    }

    /** Partitions a node from all clients that use its {@link #address}. Their requests get no response. */
    public InjectedFault cutClients(String node) {
        InetSocketAddress address = cluster.environment().clientAddress(cluster.member(node));
        // The fault is verified by the traffic that it blocks, and the caller's clients may be idle.
        return inject("partition", "client-node", List.of(node), Map.of(), () -> knock(address));
    }

    private static void knock(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, (int) PROBE_TIMEOUT.toMillis());
        } catch (IOException blocked) {
            // Only the attempt matters.
        }
    }

    /** Delays the traffic between a node and the other nodes by the given time in each direction. */
    public InjectedFault delay(String node, Duration delay) {
        return inject("packet", "delay", List.of(node), Map.of("delay", delay.toMillis() + "ms", "jitter", "0ms"));
    }

    /** Kills nodes with SIGKILL. They restart with their data. */
    public InjectedFault kill(String... nodes) {
        return inject("kill", "one", List.of(nodes), Map.of());
    }

    /** Stops nodes with SIGSTOP. */
    public InjectedFault pause(String... nodes) {
        return inject("pause", "one", List.of(nodes), Map.of());
    }

    /** Sets a node's wall clock forward, or back if the offset is negative. */
    public InjectedFault skewClock(String node, Duration offset) {
        return inject("clock", "bump", List.of(node), Map.of("offset", offset.toMillis() + "ms"));
    }

    /** Kills nodes at the same moment, and discards what they have written but not synced. */
    public InjectedFault cutPower(String... nodes) {
        return inject("power", "one", List.of(nodes), Map.of());
    }

    private InjectedFault inject(String family, String variant, List<String> nodes, Map<String, String> parameters) {
        return inject(family, variant, nodes, parameters, () -> {});
    }

    private InjectedFault inject(
            String family, String variant, List<String> nodes, Map<String, String> parameters, Runnable provoke) {
        if (nodes.isEmpty()) {
            throw new UsageException(family + " has no target; name at least one of " + nodes());
        }
        Map<String, String> all = new HashMap<>(parameters);
        all.put(
                PlannedFault.NODES.name(),
                Node.names(nodes.stream().map(cluster::member).toList()));
        int id = cluster.inject(family, variant, all);
        run.awaitVerified(id, provoke, TIMEOUT);
        active.add(id);
        return () -> heal(id);
    }

    private void heal(int fault) {
        run.heal(fault);
        active.remove(fault);
    }

    /**
     * Adds an instance of your application that runs in this JVM, or anywhere else on this machine.
     *
     * @param name up to 31 lower-case letters, digits and dashes, starting with a letter
     * @throws UsageException if the name is malformed, is {@code test}, or belongs to a node or an instance
     */
    public synchronized ApplicationInstance instance(String name) {
        if (finished) {
            throw new IllegalStateException("the run has ended; start another cluster");
        }
        if (cluster.environment().nodes().contains(new Node(name))
                || instances.containsKey(name)
                || name.equals(ApplicationLog.TEST)) {
            throw new UsageException("instance name (" + name + ") is taken; choose another");
        }
        ApplicationInstance instance = new ApplicationInstance(name, cluster, run.log());
        instances.put(name, instance);
        return instance;
    }

    /**
     * Like {@link #instance(String)}, but starts a process, such as a container, which can also be paused and killed.
     */
    public ApplicationInstance instance(String name, ApplicationProcess process) {
        ApplicationInstance instance = instance(name);
        instance.start(process);
        return instance;
    }

    /**
     * Like {@link #instance(String)}, but starts a JVM that runs a program, and can also be paused and killed. The JVM
     * inherits {@code --add-opens} and {@code --add-exports}, but no system properties.
     *
     * @throws UsageException if the program captures a value that is not serializable
     */
    public ApplicationInstance instance(String name, InstanceProgram program) {
        ClassLoader loader = program.getClass().getClassLoader();
        return instance(name, new JvmProcess(name, program::run, loader, new JvmProcess.Listener() {}));
    }

    /** Returns the time since the start of the run, as its report shows it. */
    public Duration elapsed() {
        return Duration.ofNanos(cluster.nanos());
    }

    /** Adds an event of the test itself to the timeline and the merged log. */
    public void event(String text) {
        run.log().event(ApplicationLog.TEST, text);
    }

    /**
     * Prepares the cluster for another test: removes the instances, heals the faults that were injected on request, and
     * calls {@link #awaitReady}. The nodes keep their data.
     */
    public void reset() {
        closeInstances();
        active.forEach(this::heal);
        awaitReady();
    }

    private synchronized void closeInstances() {
        for (ApplicationInstance instance : instances.values()) {
            // A test that has timed out is interrupted, and its containers must still be healed.
            boolean interrupted = Thread.interrupted();
            try {
                instance.close();
            } catch (RuntimeException e) {
                run.cleanupFailed(e);
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
        instances.clear();
    }

    /** Returns the run directory, which has the node logs and, once the run has ended, {@code report.html}. */
    public Path directory() {
        return cluster.directory().path();
    }

    /**
     * Ends the run now, because your own code has failed. The verdict is invalid, and the report shows the failure with
     * the faults and logs before it.
     */
    public ClusterTest.TestResult fail(Throwable failure) {
        run.fail(failure);
        return finish();
    }

    /**
     * Ends the run with the result of your own checker of the application. It decides the verdict together with the
     * checks of the cluster.
     *
     * @param notes what the verdict leaves out, one sentence each
     */
    public ClusterTest.TestResult finish(CheckResult result, List<String> notes) {
        run.conclude(result, notes);
        return finish();
    }

    /**
     * Waits for the time limit if there are scheduled faults or a workload, heals all faults, stops the cluster, and
     * returns the outcome, whatever the verdict. Idempotent.
     */
    public ClusterTest.TestResult finish() {
        finished = true;
        closeInstances();
        return new ClusterTest.TestResult(run.finish());
    }

    /**
     * Calls {@link #finish}.
     *
     * @throws AssertionError if the verdict is not valid, for example because a node has crashed
     */
    @Override
    public void close() {
        ClusterTest.requireValid(finish());
    }
}
