package io.schism.ssh.internal;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.Provisioning;
import io.schism.api.spi.admin.LatencyProbe.Latencies;
import io.schism.api.spi.storage.DeclaredStorage;
import io.schism.api.system.NodeRequirements;
import io.schism.linux.spi.limits.CpuLimits;
import io.schism.linux.spi.network.SshNetwork;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.spi.thread.RecurringTask;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Runs one node on each of the user's hosts, over SSH. No host is changed until all of them have passed the preflight
 * checks. A reaper process on each host cleans up when the run ends, even if the harness crashes. Thread-safe.
 */
public final class SshEnvironment implements Environment, DeclaredStorage.Owner {
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);
    private static final int SAMPLES = 30;

    private final SshMachines machines;
    private final List<Node> nodes;
    private final RecurringTask heartbeats;
    private final SshNetwork network;
    private final RootDirectories roots;
    private final SshQuotas quotas;
    private final CpuLimits cpu;
    private final SshProcesses processes;
    private final SshProvisioning provisioning;
    private final DeclaredStorage storage = new DeclaredStorage(this::erase);
    private final NodeLogs logs;
    private final AtomicBoolean closed = new AtomicBoolean();
    /** Completes with the reason if a host is permanently lost. Cancelled when the run ends. */
    private final CompletableFuture<String> lost = new CompletableFuture<>();

    private SshEnvironment(SshClient ssh, SshOptions options) {
        machines = new SshMachines(ssh, options.hosts(), host -> lost.complete("lost the connection to " + host));
        heartbeats = RecurringTask.start("ssh heartbeat", HEARTBEAT_INTERVAL, round -> {
            machines.all().forEach(SshMachine::sendHeartbeat);
            return true;
        });
        try {
            requireUsableHosts(options.hosts());
            nodes = machines.all().stream()
                    .limit(options.nodes())
                    .map(SshMachine::node)
                    .toList();
            machines.forEachInParallel(machines.all(), machine -> machine.acquire(options.run()));
            network = new SshNetwork(nodes, this::machine, SshMachine.PROBE_PORT, machines.executor());
            requireOpenPorts();
            logs = new NodeLogs(machines.all(), options.logs());
        } catch (RuntimeException e) {
            FaultException.rollBack(e, this::release);
            throw e;
        }
        roots = new RootDirectories(options.imageSpecs(), options.progress());
        quotas = new SshQuotas(machines.all(), this::machine, options.run());
        cpu = new CpuLimits(quotas);
        processes = new SshProcesses(
                this::machine, this::nodeConfig, nodeConfigs(), roots, options.monotonicUnsupportedReason());
        provisioning = new SshProvisioning(
                this::machine,
                this::nodeConfig,
                machines.all().stream().map(SshMachine::node).skip(nodes.size()).toList(),
                processes,
                program ->
                        machines.forEachInParallel(machines.all(), machine -> roots.ensureUploaded(machine, program)));
    }

    /**
     * Acquires the hosts for a run, without starting the nodes.
     *
     * @throws EnvironmentException if a host is unreachable or fails a preflight check; no host is changed in that case
     */
    public static SshEnvironment create(SshOptions options) {
        return create(SshClient.ofThisMachine(), options);
    }

    /** Creates an environment with a custom SSH client, for tests. */
    static SshEnvironment create(SshClient ssh, SshOptions options) {
        return new SshEnvironment(ssh, options);
    }

    private void requireUsableHosts(List<String> hosts) {
        List<String> reasons = new ArrayList<>();
        hosts.forEach(host -> machines.unsupportedReasons(host).forEach(reason -> reasons.add(host + ": " + reason)));
        if (!reasons.isEmpty()) {
            throw new EnvironmentException(String.join(System.lineSeparator(), reasons));
        }
    }

    private void requireOpenPorts() {
        Map<String, List<String>> problems = PortCheck.problems(machines, machines.all());
        for (SshMachine machine : machines.all()) {
            List<String> messages = problems.getOrDefault(machine.host(), List.of());
            if (!messages.isEmpty()) {
                throw new EnvironmentException(machine.host() + ": " + messages.get(0));
            }
        }
    }

    /**
     * Measures network and disk latency. Requires at least two nodes.
     *
     * @throws EnvironmentException if a measurement fails
     */
    public Latencies measure() {
        List<LongSummaryStatistics> pairs = new ArrayList<>();
        long sync = 0;
        try {
            for (Node from : nodes) {
                sync = Math.max(sync, Long.parseLong(machine(from).run("sync_time", SAMPLES)));
                for (Node to : nodes.subList(0, nodes.indexOf(from))) {
                    pairs.add(machine(from)
                            .run("round_trips", machine(to).address(), SshMachine.PROBE_PORT, SAMPLES)
                            .lines()
                            .mapToLong(Long::parseLong)
                            .summaryStatistics());
                }
            }
        } catch (FaultException e) {
            throw new EnvironmentException("could not measure the latency of the hosts: " + e.getMessage(), e);
        }
        LongSummaryStatistics slowest =
                Collections.max(pairs, Comparator.comparingDouble(LongSummaryStatistics::getAverage));
        return new Latencies(
                Duration.of(slowest.getMin(), ChronoUnit.MICROS),
                Duration.of(Math.round(slowest.getAverage()) - slowest.getMin(), ChronoUnit.MICROS),
                Duration.of(sync, ChronoUnit.MICROS));
    }

    private SshMachine machine(Node node) {
        return machines.all().stream()
                .filter(machine -> machine.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new FaultException("no host is assigned to " + node));
    }

    private NodeConfig nodeConfig(Node node) {
        String address = machine(node).address();
        return new NodeConfig(
                node,
                address,
                SshMachine.PEER_PORT,
                SshMachine.CLIENT_PORT,
                address,
                "/data",
                "/tmp",
                OptionalInt.empty(),
                List.of());
    }

    @Override
    public String name() {
        return "ssh";
    }

    @Override
    public List<Node> nodes() {
        return nodes;
    }

    @Override
    public List<NodeConfig> nodeConfigs() {
        return nodes.stream().map(this::nodeConfig).toList();
    }

    @Override
    public void prepare(Set<Control<?>> requiredControls) {
        if (Stream.of(Control.LINKS, Control.PACKETS, Control.SINGLE_PACKETS).anyMatch(requiredControls::contains)) {
            machines.forEachInParallel(nodes, network::prepare);
        }
        if (requiredControls.contains(Control.CPU)) {
            machines.forEachInParallel(machines.all(), quotas::createGroup);
        }
    }

    @Override
    public void start(Launcher launcher) {
        int peerPorts = NodeRequirements.of(launcher).tcpPeerPorts();
        if (peerPorts > 1) {
            // Traffic on the other ports would escape network faults.
            throw new EnvironmentException("--env ssh supports one peer port per node, but the system needs "
                    + peerPorts + "; use --env local or docker");
        }
        processes.launcher(launcher);
        try {
            machines.forEachInParallel(nodes, processes::prepare);
            for (Node node : nodes) {
                if (!node.equals(nodes.get(0))
                        && !Polling.sleep(NodeRequirements.of(launcher).startInterval())) {
                    throw new EnvironmentException("interrupted while starting the nodes");
                }
                processes.start(node);
            }
        } catch (FaultException e) {
            throw new EnvironmentException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public InetSocketAddress clientAddress(Node node) {
        return new InetSocketAddress(machine(node).address(), SshMachine.CLIENT_PORT);
    }

    @Override
    public ProcessControl processes() {
        return processes;
    }

    @Override
    public NetworkControl network() {
        return network;
    }

    @Override
    public Optional<ClockControl> clocks() {
        return Optional.of(processes.clocks());
    }

    @Override
    public Optional<CpuControl> cpu() {
        return Optional.of(cpu);
    }

    @Override
    public DeclaredStorage storage() {
        return storage;
    }

    private boolean erase(Node node) {
        return !machine(node).run("erase").isBlank();
    }

    @Override
    public Optional<Provisioning> provisioning() {
        return Optional.of(provisioning);
    }

    @Override
    public Optional<String> lossReason() {
        return lost.isDone() && !lost.isCancelled() ? Optional.of(lost.join()) : Optional.empty();
    }

    @Override
    public void onLoss(Runnable listener) {
        var _ = lost.thenRun(listener);
    }

    @Override
    public Optional<Path> liveLog(Node node) {
        return Optional.of(logs.file(node));
    }

    @Override
    public String logTail(Node node, int lines) {
        return machine(node).run("log_tail", lines);
    }

    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        lost.cancel(false);
        processes.shutdown();
        roots.close();
        try {
            logs.close();
        } finally {
            release();
        }
    }

    private void release() {
        lost.cancel(false);
        heartbeats.close();
        machines.close();
    }
}
