package io.schism.core.spi.plugin;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.Killable;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.cluster.Partitionable;
import io.schism.api.cluster.Pausable;
import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.spi.client.ClientSetUp;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.spi.client.UserCalls;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.Leadership;
import io.schism.api.system.Lifecycle;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.Workload;
import io.schism.workloads.client.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Provides a {@link Cluster}: its nodes are the environment, and its client is all that remains of the database.
 *
 * @param alreadyRunning whether the cluster is already running and must be neither started, set up nor stopped
 */
public record ClusterProvider(String name, Cluster cluster, boolean alreadyRunning)
        implements DatabaseProvider, OwnEnvironment, TestDefaults, SystemWorkloads {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(1);

    /** The interface that each fault requires. */
    private static final Map<String, Class<?>> FAULTS =
            Map.of("kill", Killable.class, "pause", Pausable.class, "partition", Partitionable.class);

    /** Returns a provider that has the simple name of the cluster's class. */
    public static ClusterProvider of(Cluster cluster, boolean alreadyRunning) {
        String name = cluster.getClass().getSimpleName();
        return new ClusterProvider(name.isEmpty() ? "your cluster" : name, cluster, alreadyRunning);
    }

    /**
     * Runs the set-up step, if there is one, of a cluster that was started for several runs.
     *
     * @throws UsageException if the step fails
     */
    public static void setUpWhenReady(Cluster cluster) {
        if (!overrides(cluster, "setUp")) {
            return;
        }
        List<Node> nodes = IntStream.rangeClosed(1, cluster.nodes())
                .mapToObj(number -> new Node("n" + number))
                .toList();
        ClientSetUp.Step whenReady = node -> {
            for (Node other : nodes) {
                if (!UserCalls.tryCall(() -> cluster.ready(other.name()), LEADER_TIMEOUT)
                        .orElse(false)) {
                    throw new NotAppliedException(other + " is not ready");
                }
            }
            setUpAt(cluster, cluster.leader().orElse(node));
        };
        ClientSetUp.run(whenReady, nodes, nodes.get(0), TestSpec.EMPTY.get(TestKey.READY_TIMEOUT));
    }

    private static void setUpAt(Cluster cluster, String node) throws Exception {
        UserCalls.useLoaderOf(cluster);
        cluster.setUp(node);
    }

    private static boolean overrides(Cluster cluster, String name) {
        return Stream.of(cluster.getClass().getMethods())
                .anyMatch(method -> method.getName().equals(name)
                        && !method.getDeclaringClass().isAssignableFrom(Cluster.class));
    }

    /** Describes a missing optional interface, as in {@code requires MyStore to implement Killable}. */
    static String requires(Object system, Class<?> capability) {
        return "requires " + system.getClass().getSimpleName() + " to implement " + capability.getSimpleName();
    }

    @Override
    public Environment createEnvironment(EnvironmentRequest request) {
        return cluster instanceof OwnEnvironment own
                ? own.createEnvironment(request)
                : new ClusterEnvironment(cluster, alreadyRunning);
    }

    @Override
    public Database create(SystemOptions options) {
        cluster.unsupportedReason().ifPresent(reason -> {
            throw new EnvironmentException(name + " cannot run here: " + reason);
        });
        var _ = Settings.of(parameters(), options.settings()); // rejects an unknown --set
        return cluster instanceof ElectionTimeout stated ? new TimedClients(stated) : new Clients();
    }

    @Override
    public List<SessionWorkload> workloads() {
        return clientWorkloads().workloads();
    }

    @Override
    public List<SessionWorkload> nightlyWorkloads() {
        return clientWorkloads().nightlyWorkloads();
    }

    @Override
    public CheckerOptions checkerOptions(Workload workload, Map<String, String> settings) {
        return clientWorkloads().checkerOptions(workload, settings);
    }

    private ClientWorkloads clientWorkloads() {
        return new ClientWorkloads(cluster.capabilities(), cluster.supportedWorkloads());
    }

    @Override
    public List<Parameter<?>> parameters() {
        return List.of(ClientWorkloads.CONSISTENCY);
    }

    @Override
    public int defaultNodeCount() {
        return cluster.nodes();
    }

    @Override
    public String defaultFaults() {
        return faults(FAULTS.keySet().stream().filter(this::supports).sorted().toList());
    }

    /**
     * Validates fault names and returns them in the syntax of {@code --faults}.
     *
     * @throws UsageException if the cluster does not support one of the faults
     */
    public String faults(List<String> names) {
        if (cluster instanceof OwnEnvironment && !names.isEmpty()) {
            return String.join(",", names); // its environment rejects what it cannot inject
        }
        List<String> labels = new ArrayList<>();
        for (String fault : names) {
            Class<?> required = FAULTS.get(fault);
            if (required == null) {
                throw new UsageException("fault (" + fault + ") is not supported by the Cluster interface;"
                        + " use kill, pause or partition, or extend ProcessCluster");
            }
            if (!supports(fault)) {
                throw new UsageException("fault " + fault + " " + requires(cluster, required));
            }
            labels.addAll(fault.equals("partition") ? nodePartitions() : List.of(fault));
        }
        return labels.isEmpty() ? "none" : String.join(",", labels);
    }

    private boolean supports(String fault) {
        return cluster instanceof OwnEnvironment
                || Objects.requireNonNull(FAULTS.get(fault)).isInstance(cluster);
    }

    /** Returns the partitions that cut only links between nodes, because the harness cannot cut a client's links. */
    private static List<String> nodePartitions() {
        return FaultCatalog.standard().family("partition").variants().stream()
                .map(variant -> variant.name())
                .filter(shape -> !shape.contains("client"))
                .map(shape -> FaultLabel.of("partition", shape))
                .toList();
    }

    /** The database of a cluster that states its election timeout. */
    private final class TimedClients extends Clients implements ElectionTimeout {
        private final ElectionTimeout stated;

        TimedClients(ElectionTimeout stated) {
            this.stated = stated;
        }

        @Override
        public Duration electionTimeout() {
            return stated.electionTimeout();
        }
    }

    private class Clients implements Database, Leadership, Lifecycle {
        private volatile boolean asked;
        private volatile boolean reported;

        @Override
        public String name() {
            return name;
        }

        @Override
        public Map<String, String> description() {
            Map<String, String> description = new LinkedHashMap<>(Database.super.description());
            description.put("version", cluster.softwareVersion());
            return description;
        }

        /** Returns an empty command, because {@link ClusterEnvironment} starts the nodes without one. */
        @Override
        public LaunchSpec launch(NodeConfig node, List<NodeConfig> all) {
            return new LaunchSpec(List.of(), Map.of());
        }

        @Override
        public boolean ready(ClientContext context) {
            return UserCalls.call(() -> cluster.ready(context.node().name()), context.timeout());
        }

        @Override
        public void setUp(Environment environment, Node leader, Duration timeout) {
            if (!alreadyRunning) {
                ClientSetUp.run(node -> setUpAt(cluster, node), environment.nodes(), leader, timeout);
            }
        }

        @Override
        public Session connect(ClientContext context) {
            return UserCalls.session(cluster.client(), context, List.of());
        }

        @Override
        public Set<Class<?>> capabilities() {
            return cluster.capabilities();
        }

        @Override
        public Optional<Node> leader(Environment environment, Duration timeout) {
            Optional<Node> leader = reportedLeader(timeout).filter(environment.nodes()::contains);
            if (leader.isPresent()) {
                reported = true;
            }
            asked = true;
            return reported ? leader : Leadership.firstReadyNode(this).leader(environment, timeout);
        }

        /** Until the nodes run, only its class shows whether a cluster can name its leader. */
        @Override
        public boolean findsLeader() {
            return asked ? reported : overrides(cluster, "leader");
        }

        @Override
        public boolean knowsLeader() {
            return reportedLeader(LEADER_TIMEOUT).isPresent();
        }

        private Optional<Node> reportedLeader(Duration timeout) {
            return UserCalls.tryCall(cluster::leader, timeout)
                    .flatMap(leader -> leader)
                    .map(Node::new);
        }
    }
}
