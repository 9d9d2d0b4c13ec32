package io.schism.core.internal.supervisor;

import io.schism.api.environment.Environment;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.process.ExitWatch;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessExit;
import io.schism.nemesis.family.Controls;
import io.schism.workloads.client.Session;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Three simulated nodes that exit, hang and leave the cluster when a test says so. */
class ScriptedCluster implements Environment, ProcessControl, NetworkControl, Database, ClusterView, MembershipControl {
    static final Node N1 = new Node("n1");
    static final Node N2 = new Node("n2");

    final Set<Node> hung = ConcurrentHashMap.newKeySet();

    /** The number of probes that {@link #N2} fails before it serves again. */
    final AtomicInteger slowProbes = new AtomicInteger();

    /** Runs during the last of those. */
    volatile Runnable onLastSlowProbe = () -> {};

    final Set<Node> removed = ConcurrentHashMap.newKeySet();
    final Set<Node> unstartable = ConcurrentHashMap.newKeySet();
    final Set<Node> withRestartPolicy = ConcurrentHashMap.newKeySet();
    final Controls controls = Controls.builder(this, this, this)
            .add(MembershipControl.class, this)
            .build();

    private final Map<Node, ExitWatch.Termination> dead = new ConcurrentHashMap<>();
    private final ExitWatch exits =
            new ExitWatch((node, action) -> action.run(), node -> Optional.ofNullable(dead.get(node)));

    ScriptedCluster() {
        nodes().forEach(exits::watch);
    }

    void exit(Node node, Integer status, boolean oomKilled, String log) {
        dead.put(node, new ExitWatch.Termination(status, oomKilled, log.lines().toList()));
    }

    void panic(Node node) {
        exit(node, 2, false, "panic: entry 7 is missing");
    }

    @Override
    public void start(Node node) {
        exits.release(node);
        dead.remove(node);
        hung.remove(node);
        exits.watch(node);
        if (unstartable.contains(node)) {
            panic(node);
        }
    }

    @Override
    public void start(Launcher launcher) {}

    @Override
    public void kill(Node node) {
        exits.release(node);
        exit(node, 137, false, "");
    }

    @Override
    public void terminate(Node node) {
        kill(node);
    }

    @Override
    public List<ProcessExit> takeExits() {
        return exits.take();
    }

    @Override
    public boolean policyRestarts(ProcessExit exit) {
        return withRestartPolicy.contains(exit.node());
    }

    @Override
    public State state(Node node) {
        return dead.containsKey(node) ? State.DEAD : State.RUNNING;
    }

    @Override
    public boolean ready(ClientContext context) {
        Node node = context.node();
        boolean slow = node.equals(N2) && slowProbes.getAndDecrement() > 0;
        if (slow && slowProbes.get() == 0) {
            onLastSlowProbe.run();
        }
        return !slow && !dead.containsKey(node) && !hung.contains(node) && !removed.contains(node);
    }

    @Override
    public List<Node> nodes() {
        return List.of(N1, N2, new Node("n3"));
    }

    @Override
    public List<Node> members() {
        return nodes().stream().filter(node -> !removed.contains(node)).toList();
    }

    @Override
    public void remove(Node node) {
        removed.add(node);
    }

    @Override
    public long readmit(Node node) {
        removed.remove(node);
        return 0;
    }

    @Override
    public String name() {
        return "scripted";
    }

    @Override
    public String logTail(Node node, int lines) {
        return "waiting";
    }

    @Override
    public Optional<Node> leader() {
        return Optional.of(N1);
    }

    @Override
    public ProcessControl processes() {
        return this;
    }

    @Override
    public NetworkControl network() {
        return this;
    }

    @Override
    public InetSocketAddress clientAddress(Node node) {
        return InetSocketAddress.createUnresolved(node.name(), 0);
    }

    @Override
    public List<NodeConfig> nodeConfigs() {
        return List.of();
    }

    @Override
    public Optional<ClockControl> clocks() {
        return Optional.empty();
    }

    @Override
    public Optional<Long> pid(Node node) {
        return Optional.empty();
    }

    @Override
    public Optional<String> unsupportedReason() {
        return Optional.empty();
    }

    @Override
    public Optional<String> unsupportedReason(LinkImpairment impairment) {
        return Optional.of("there is no network");
    }

    @Override
    public Set<Class<?>> capabilities() {
        return Set.of();
    }

    @Override
    public Map<Node, List<Node>> views() {
        return Map.of();
    }

    @Override
    public long discard(Node node) {
        return 0;
    }

    @Override
    public void pause(Node node) {}

    @Override
    public void resume(Node node) {}

    @Override
    public void removeAdded(Node node) {}

    @Override
    public void close() {}

    @Override
    public Node grow() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Session connect(ClientContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public LaunchSpec launch(NodeConfig node, List<NodeConfig> all) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> links) {
        throw new UnsupportedOperationException();
    }
}
