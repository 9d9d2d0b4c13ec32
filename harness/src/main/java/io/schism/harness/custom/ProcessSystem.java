package io.schism.harness.custom;

import io.schism.harness.disk.DataFiles;
import io.schism.harness.environment.Environment;
import io.schism.harness.environment.Launch;
import io.schism.harness.environment.Site;
import io.schism.harness.system.AbilitySession;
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
    public Launch launch(Site site, List<Site> all) {
        List<ProcessNode> nodes = all.stream().map(this::process).toList();
        ProcessNode node = process(site);
        roles.starts(site.node());
        return new Launch(cluster.commandLine(node, nodes), cluster.environment(node));
    }

    private ProcessNode process(Site site) {
        return ProcessNode.of(site, joining.contains(site.node()));
    }

    /** Also passes the environment to the cluster, because the health check is the first call of each run. */
    @Override
    public boolean healthy(Environment environment, Node node, Duration deadline) {
        cluster.runsIn(environment);
        return ClusterSystem.super.healthy(environment, node, deadline);
    }

    @Override
    public Optional<Node> leader(Environment environment, Duration deadline) {
        return leader(environment, environment.nodes(), deadline)
                .or(() -> knowsLeader() ? Optional.empty() : firstReady(environment, deadline));
    }

    private Optional<Node> leader(Environment environment, List<Node> nodes, Duration deadline) {
        return named(nodes, deadline).or(() -> roles.leader(environment, nodes));
    }

    @Override
    public boolean knowsLeader() {
        return !roles.none()
                || CustomNodes.answer(cluster::leader, Duration.ofSeconds(1))
                        .flatMap(leader -> leader)
                        .isPresent();
    }

    @Override
    public Optional<RoleTaken> roleTaken(String logLine) {
        return roles.in(logLine);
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
                where -> new ProcessOperator(
                        cluster, nodes -> leader(where, nodes, Duration.ofSeconds(1)), joining, where));
    }

    @Override
    public Set<Class<?>> abilities() {
        return CustomFaults.missing(cluster, false, "copy").isPresent()
                ? ClusterSystem.super.abilities()
                : Set.of(ClusterClient.class, Replica.class);
    }

    @Override
    public Session look(Environment environment, Node node, Duration callDeadline) {
        return new AbilitySession(() -> {}, new CopyOfNode(node, callDeadline));
    }

    /** Reads a replica's state through {@link ProcessCluster#copy}. */
    private final class CopyOfNode implements Replica {
        private final Node node;
        private final Duration deadline;

        CopyOfNode(Node node, Duration deadline) {
            this.node = node;
            this.deadline = deadline;
        }

        private ProcessCluster.Copy copy() {
            return CustomNodes.ask(() -> cluster.copy(node.name()), deadline);
        }

        @Override
        public Standing standing() {
            return Standing.ofCopy(node.name(), copy().position());
        }

        @Override
        public Optional<Digest> digest(long position) {
            ProcessCluster.Copy copy = copy();
            return copy.position() == position ? Optional.of(new Digest(position, 0, copy.digest())) : Optional.empty();
        }
    }
}
