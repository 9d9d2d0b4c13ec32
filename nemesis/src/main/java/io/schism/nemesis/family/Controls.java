package io.schism.nemesis.family;

import io.schism.base.spi.input.Durations;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The controls through which the faults of one run act on the cluster: interfaces such as {@link NetworkControl}, which
 * the environment or the system under test implements (also called ports). Also holds the process and clock state that
 * overlapping faults share. Created once per run. Thread-safe.
 */
public final class Controls {
    /** The usual time to wait for a leader. After that, a fault that targets a role is skipped. */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(2);

    /** Leaves time to choose the targets before the nemesis gives up on the fault. */
    private static final Duration LONGEST_LEADER_TIMEOUT = Duration.ofSeconds(20);

    /**
     * The wait of a replayed fault, which had a leader. Its cluster may need a restart and several elections first.
     */
    private static final Duration RECORDED_LEADER_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final ClusterView cluster;
    private final Map<Class<?>, Object> ports;
    private final SharedProcesses processes;
    private final Optional<SharedClocks> clocks;
    private final NodeRenaming renaming = new NodeRenaming();
    private final Hazards hazards = new Hazards();
    private final SharedBuilds builds = new SharedBuilds();
    private final Semaphore additions = new Semaphore(1, true);
    /** The faults whose {@link PlannedFault#LEADER} has been applied. A fault may ask for its nodes several times. */
    private final Set<Integer> renamedFor = ConcurrentHashMap.newKeySet();
    /** The leader by which a fault has chosen its targets, by fault ID, until the fault is injected. */
    private final Map<Integer, Node> assumedLeaders = new ConcurrentHashMap<>();

    /** The nodes that a fault has chosen, by fault ID, until the fault is injected. */
    private final Map<Integer, List<Node>> choices = new ConcurrentHashMap<>();

    private Controls(Builder builder) {
        cluster = builder.cluster;
        ports = Map.copyOf(builder.ports);
        processes = new SharedProcesses(builder.processes, port(FreezeControl.class));
        clocks = port(ClockControl.class).map(control -> new SharedClocks(control, processes, System::nanoTime));
    }

    /**
     * Returns a builder with the cluster view, process control and network control, which every environment provides.
     */
    public static Builder builder(ClusterView cluster, ProcessControl processes, NetworkControl network) {
        return new Builder(cluster, processes).add(NetworkControl.class, network);
    }

    /** Returns the view of the cluster's members and leader. */
    public ClusterView cluster() {
        return cluster;
    }

    /** Returns all members, sorted by name. */
    public List<Node> nodes() {
        return cluster.nodes();
    }

    /** Returns the network control. */
    public NetworkControl network() {
        return get(Control.LINKS);
    }

    /** Returns the nodes' processes, shared by overlapping faults. */
    public SharedProcesses processes() {
        return processes;
    }

    /** Returns which build the nodes run. */
    public SharedBuilds sharedBuilds() {
        return builds;
    }

    /** Returns the periods in which nodes may stop because of a fault. */
    public Hazards hazards() {
        return hazards;
    }

    /**
     * Adds a member while no other fault is adding one. A cluster takes seconds to accept each, so the additions of
     * overlapping faults would otherwise queue up until they time out.
     *
     * @param patience how long to wait for the other additions
     * @throws FaultSkippedException if they have not ended by then
     */
    public <T> T addAlone(Duration patience, Supplier<T> addition) {
        try {
            if (!additions.tryAcquire(patience.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new FaultSkippedException("another member is being added");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultSkippedException("it was interrupted while another member was being added");
        }
        try {
            return addition.get();
        } finally {
            additions.release();
        }
    }

    /** Returns the nodes' clocks, shared by overlapping faults. Requires {@link Control#CLOCKS}. */
    public SharedClocks clocks() {
        return clocks.orElseThrow();
    }

    /** Returns the implementation of a control, or empty if none is provided. */
    public <P> Optional<P> find(Control<P> control) {
        return port(control.port());
    }

    /** Returns the implementation of a control that the calling fault has declared as required. */
    public <P> P get(Control<P> control) {
        return find(control).orElseThrow(() -> new IllegalStateException("no port provides " + control.description()));
    }

    private <P> Optional<P> port(Class<P> type) {
        return Optional.ofNullable(ports.get(type)).map(type::cast);
    }

    /**
     * Chooses the nodes for a target such as {@code leader} or {@code minority}, using the current cluster state.
     *
     * @throws FaultSkippedException if the target is a role, and no leader is known
     */
    public List<Node> draw(Target target, PlannedFault planned, Random random) {
        return target.draw(nodes(), () -> leaderFor(planned), random);
    }

    /**
     * Returns the {@link #leader} for a fault that is aimed at a role.
     *
     * @throws FaultSkippedException if no leader is known
     */
    public Node leaderFor(PlannedFault planned) {
        Node leader = leader().orElseThrow(() -> new FaultSkippedException(
                "it is aimed at a role, but no leader was known for " + Durations.format(leaderTimeout())));
        cluster.rolesUnsupportedReason().ifPresent(reason -> {
            throw new FaultSkippedException(reason); // that leader is only a stand-in
        });
        assumedLeaders.put(planned.id(), leader);
        return leader;
    }

    /** Returns whether a fault has chosen its targets by {@link #leaderFor}. */
    public boolean assumesLeader(PlannedFault planned) {
        return assumedLeaders.containsKey(planned.id());
    }

    /** Returns and forgets what {@link #leaderFor} has last returned for a fault; empty if it is aimed at no role. */
    public Optional<Node> takeAssumedLeader(PlannedFault planned) {
        return Optional.ofNullable(assumedLeaders.remove(planned.id()));
    }

    /**
     * Returns the nodes that the plan names for this fault, in the plan's order, or an empty list. Applies
     * {@link PlannedFault#LEADER}.
     *
     * @throws FaultException if a named node does not exist
     */
    public List<Node> namedNodes(PlannedFault planned) {
        String names = planned.get(PlannedFault.NODES);
        if (names.isEmpty()) {
            return List.of();
        }
        followLeader(planned);
        return Stream.of(names.split(","))
                .map(this::member)
                .map(renaming::actual)
                .toList();
    }

    /** Waits for a leader and applies {@link PlannedFault#LEADER}, if the fault has it. Idempotent. */
    public void followLeader(PlannedFault planned) {
        String plannedLeader = planned.get(PlannedFault.LEADER);
        if (!plannedLeader.isEmpty() && renamedFor.add(planned.id())) {
            Polling.until(
                            Optional::isPresent,
                            cluster::leader,
                            POLL_INTERVAL,
                            RECORDED_LEADER_TIMEOUT.multipliedBy(cluster.timeScale()))
                    .ifPresent(leader -> renaming.assign(member(plannedLeader), leader));
        }
    }

    /** Returns the name that the plan has for a node. It differs from the node's own after {@link #followLeader}. */
    public String plannedName(Node node) {
        return renaming.planned(node).name();
    }

    /** Records the value of {@link PlannedFault#NODES} with which a replay would choose the same nodes for a fault. */
    public void recordChoice(PlannedFault planned, List<Node> nodes) {
        choices.put(planned.id(), List.copyOf(nodes));
    }

    /**
     * Returns and forgets what {@link #recordChoice} has last received for a fault; empty if it has chosen no nodes.
     */
    public List<Node> takeChoice(PlannedFault planned) {
        return Objects.requireNonNullElse(choices.remove(planned.id()), List.of());
    }

    private Node member(String name) {
        return nodes().stream()
                .filter(node -> node.name().equals(name.strip()))
                .findFirst()
                .orElseThrow(() -> new FaultException("the plan names " + name.strip()
                        + ", which is not in the cluster; use one of " + Node.names(nodes())));
    }

    /**
     * Returns the current leader, or empty if there is none. Waits up to the {@link #leaderTimeout}, because a previous
     * fault may have triggered an election.
     */
    public Optional<Node> leader() {
        return Polling.until(Optional::isPresent, cluster::leader, POLL_INTERVAL, leaderTimeout());
    }

    /**
     * Returns how long a fault waits for a leader: the longest of 2 s times the {@link ClusterView#timeScale}, two
     * election timeouts and twice the {@link ClusterView#firstFailover}, but at most 20 s.
     */
    public Duration leaderTimeout() {
        Duration needed = Collections.max(List.of(
                LEADER_TIMEOUT.multipliedBy(cluster.timeScale()),
                cluster.electionTimeout().orElse(Duration.ZERO).multipliedBy(2),
                cluster.firstFailover().orElse(Duration.ZERO).multipliedBy(2).truncatedTo(ChronoUnit.SECONDS)));
        return Collections.min(List.of(needed, LONGEST_LEADER_TIMEOUT));
    }

    /** Collects the implementations of the controls. Not thread-safe. */
    public static final class Builder {
        private final ClusterView cluster;
        private final ProcessControl processes;
        private final Map<Class<?>, Object> ports = new HashMap<>();

        private Builder(ClusterView cluster, ProcessControl processes) {
            this.cluster = cluster;
            this.processes = processes;
        }

        /** Registers the implementation of a control interface. */
        public <P> Builder add(Class<P> type, P port) {
            ports.put(type, port);
            return this;
        }

        /** Registers the implementation of a control interface, if one is present. */
        public <P> Builder add(Class<P> type, Optional<? extends P> port) {
            port.ifPresent(present -> ports.put(type, present));
            return this;
        }

        /** Removes the implementation of a control interface, so that its faults are unavailable. */
        public Builder remove(Class<?> type) {
            ports.remove(type);
            return this;
        }

        public Controls build() {
            return new Controls(this);
        }
    }
}
