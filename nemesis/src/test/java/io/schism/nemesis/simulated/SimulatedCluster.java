package io.schism.nemesis.simulated;

import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.ContainerControl;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.MemoryControl;
import io.schism.nemesis.control.MessageControl;
import io.schism.nemesis.control.NameControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.control.SettingsControl;
import io.schism.nemesis.control.SnapshotControl;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.family.Controls;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An in-memory cluster of nodes n1, n2, … that supports every fault. If the designated leader is not running, the first
 * running node leads.
 */
public final class SimulatedCluster implements ClusterView {
    /** A service beside the nodes. */
    public static final Node DATABASE = new Node("database");

    private final SettingsControl settings = new SimulatedSettings();
    private final List<Node> nodes;
    private final SimulatedProcesses processes;
    private final SimulatedNetwork network;
    private final SimulatedFreezer freezer = new SimulatedFreezer();
    private final SimulatedClocks clocks = new SimulatedClocks();
    private final SimulatedMessages messages = new SimulatedMessages();
    private final SimulatedUpgrades upgrades = new SimulatedUpgrades();
    private final SimulatedContainers containers;
    private final SimulatedNames names;
    private final SimulatedResources resources;
    private final SimulatedDisks disks;
    private final SimulatedOperator operator;
    private volatile Node leader;
    private volatile Optional<String> lost = Optional.empty();

    public SimulatedCluster(int size) {
        nodes = IntStream.rangeClosed(1, size).mapToObj(i -> new Node("n" + i)).toList();
        leader = nodes.get(0);
        processes = new SimulatedProcesses(
                Stream.concat(nodes.stream(), Stream.of(DATABASE)).toList());
        network = new SimulatedNetwork(nodes, processes);
        containers = new SimulatedContainers(nodes, processes);
        names = new SimulatedNames(nodes);
        resources = new SimulatedResources(processes);
        disks = new SimulatedDisks(processes);
        operator = new SimulatedOperator(this);
    }

    @Override
    public List<Node> nodes() {
        return nodes;
    }

    @Override
    public Optional<Node> leader() {
        if (runs(leader)) {
            return Optional.of(leader);
        }
        return nodes.stream().filter(this::runs).findFirst();
    }

    @Override
    public Optional<Boolean> healthy(Node node) {
        return Optional.of(runs(node) && operator.member(node) && !disks.damaged(node) && upgrades.serves(node));
    }

    @Override
    public Optional<String> lost() {
        return lost;
    }

    /** Marks the whole cluster as permanently lost. */
    public void lose(String reason) {
        lost = Optional.of(reason);
    }

    public void lead(Node node) {
        leader = node;
    }

    /** Returns a node by its one-based number. */
    public Node node(int number) {
        return nodes.get(number - 1);
    }

    public SimulatedProcesses processes() {
        return processes;
    }

    public SimulatedUpgrades upgrades() {
        return upgrades;
    }

    public SimulatedContainers containers() {
        return containers;
    }

    public SimulatedNetwork network() {
        return network;
    }

    public SimulatedNames names() {
        return names;
    }

    public SimulatedMessages messages() {
        return messages;
    }

    public SimulatedDisks disks() {
        return disks;
    }

    public SimulatedOperator operator() {
        return operator;
    }

    /** Returns only the process and network controls. */
    public Controls controls() {
        return Controls.builder(this, processes, network).build();
    }

    /** Returns all controls. */
    public Controls allControls() {
        return allControlsBuilder().build();
    }

    public SettingsControl settings() {
        return settings;
    }

    /** Returns a builder that has all controls, to which a test can add its own. */
    public Controls.Builder allControlsBuilder() {
        return Controls.builder(this, processes, network)
                .add(MessageControl.class, messages)
                .add(FreezeControl.class, freezer)
                .add(ContainerControl.class, containers)
                .add(NameControl.class, names)
                .add(ClockControl.class, clocks)
                .add(CpuControl.class, resources.cpu())
                .add(MemoryControl.class, resources.memory())
                .add(DiskControl.class, disks)
                .add(MembershipControl.class, operator)
                .add(AdminControl.class, operator)
                .add(UpgradeControl.class, upgrades)
                .add(SnapshotControl.class, operator)
                .add(SettingsControl.class, settings)
                .add(ClusterView.Services.class, new ClusterView.Services(List.of(DATABASE)));
    }

    /** Returns the controls in {@code required}, plus the process and network controls. */
    public Controls controls(Set<Control<?>> required) {
        Controls.Builder builder = Controls.builder(this, processes, network);
        required.forEach(control -> addControl(builder, control));
        return builder.build();
    }

    private <P> void addControl(Controls.Builder builder, Control<P> control) {
        builder.add(control.port(), allControls().find(control));
    }

    /** Returns whether all nodes, links, clocks and disks are healthy and the membership is unchanged. */
    public boolean healthy() {
        return network.clean()
                && names.clean()
                && messages.clean()
                && clocks.noneSkewed()
                && resources.free()
                && disks.healthy()
                && operator.hasInitialMembers()
                && nodes.stream().allMatch(node -> runs(node) && !freezer.frozen(node));
    }

    private boolean runs(Node node) {
        return processes.state(node) == State.RUNNING;
    }
}
