package io.schism.harness.custom;

import io.schism.harness.disk.DataFiles;
import io.schism.harness.environment.Environment;
import io.schism.harness.environment.LaunchSpec;
import io.schism.harness.environment.NodeConfig;
import io.schism.harness.system.CompositeSession;
import io.schism.nemesis.target.AdminControl;
import io.schism.nemesis.target.MembershipControl;
import io.schism.nemesis.target.Node;
import io.schism.workloads.client.Replica;
import io.schism.workloads.client.Session;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Runs a {@link ProcessCluster} in the local environment, which provides its faults. */
final class ProcessSystem implements ClusterSystem {
    private final String name;
    private final ProcessCluster cluster;
    private final LoggedRoles roles;
    private final Set<Node> joining = ConcurrentHashMap.newKeySet();
    private final Map<Environment, ProcessOperator> operators = new ConcurrentHashMap<>();

    ProcessSystem(String name, ProcessCluster cluster) {
        this.name = name;
        this.cluster = cluster;
        this.roles = new LoggedRoles(cluster.roles());
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Cluster cluster() {
        return cluster;
    }

    @Override
    public int peerPorts() {
        return cluster.peerPorts();
    }

    @Override
    public DataFiles dataFiles() {
        return new DataFiles(cluster.logFiles(), cluster.snapshotFiles());
    }

    @Override
    public LaunchSpec launch(NodeConfig site, List<NodeConfig> all) {
        List<ProcessNode> nodes = all.stream().map(this::process).toList();
        ProcessNode node = process(site);
        roles.onStart(site.node());
        return new LaunchSpec(cluster.commandLine(node, nodes), cluster.environment(node));
    }

    private ProcessNode process(NodeConfig site) {
        return ProcessNode.of(site, joining.contains(site.node()));
    }

    /**
     * Checks the node's health. Also attaches the environment to the {@link ProcessCluster}, because the health check
     * is a run's first call to this system.
     */
    @Override
    public boolean healthy(Environment environment, Node node, Duration deadline) {
        cluster.attach(environment);
        return ClusterSystem.super.healthy(environment, node, deadline);
    }

    @Override
    public Optional<Node> leader(Environment environment, Duration deadline) {
        return leader(environment, environment.nodes(), deadline)
                .or(() -> knowsLeader() ? Optional.empty() : firstReady(environment, deadline));
    }

    private Optional<Node> leader(Environment environment, List<Node> nodes, Duration deadline) {
        return reportedLeader(nodes, deadline).or(() -> roles.leader(environment, nodes));
    }

    @Override
    public boolean knowsLeader() {
        return !roles.isEmpty()
                || CustomNodes.tryCall(cluster::leader, Duration.ofSeconds(1))
                        .flatMap(leader -> leader)
                        .isPresent();
    }

    @Override
    public Optional<RoleChange> parseRoleChange(String logLine) {
        return roles.parse(logLine);
    }

    @Override
    public Optional<MembershipControl> membership(Environment environment) {
        return Optional.of(operator(environment).membership());
    }

    @Override
    public Optional<AdminControl> admin(Environment environment) {
        return Optional.of(operator(environment));
    }

    private ProcessOperator operator(Environment environment) {
        return operators.computeIfAbsent(
                environment,
                runEnvironment -> new ProcessOperator(
                        cluster,
                        nodes -> leader(runEnvironment, nodes, Duration.ofSeconds(1)),
                        joining,
                        runEnvironment));
    }

    @Override
    public Set<Class<?>> capabilities() {
        return CustomFaults.unsupportedReason(cluster, false, "stateHash").isPresent()
                ? ClusterSystem.super.capabilities()
                : Set.of(ClusterClient.class, Replica.class);
    }

    @Override
    public Session inspect(Environment environment, Node node, Duration callDeadline) {
        return new CompositeSession(() -> {}, new NodeReplica(node, callDeadline));
    }

    /** Reads a replica's state through {@link ProcessCluster#stateHash}. */
    private final class NodeReplica implements Replica {
        private final Node node;
        private final Duration deadline;

        NodeReplica(Node node, Duration deadline) {
            this.node = node;
            this.deadline = deadline;
        }

        private ProcessCluster.StateHash stateHash() {
            return CustomNodes.call(() -> cluster.stateHash(node.name()), deadline);
        }

        @Override
        public NodeStatus status() {
            return NodeStatus.ofRevision(node.name(), stateHash().logIndex());
        }

        @Override
        public Optional<Digest> digest(long logIndex) {
            ProcessCluster.StateHash state = stateHash();
            return state.logIndex() == logIndex ? Optional.of(new Digest(logIndex, 0, state.hash())) : Optional.empty();
        }
    }
}
