package io.schism.lockstep.spi.engine.cluster;

import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.embedded.ApplicationServers;
import io.schism.lockstep.spi.engine.embedded.ClassLoading;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.nemesis.control.Node;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The read-only view of a cluster, which is always current. The methods that change its parts are package-private, so
 * other packages must go through the {@link SteppedCluster}. Only the log is open to all. Not thread-safe.
 */
public final class ClusterState {
    private final LockStep.Servers servers;
    private final Set<LockStep.Guarantee> guarantees;
    private final ClusterShape shape;
    private final List<Node> voters;
    private final EpisodeLog log;
    private final NodeRoster roster = new NodeRoster();
    private final HeldMessages messages = new HeldMessages();
    private final SteppedClients clients;
    private final ApiCalls calls;
    private final AcknowledgedMembers membership;
    private final Optional<StoreClients> store;
    private final Optional<ApplicationClients> application;
    private final RetriedWrites retries;
    private final MemberTransitions transitions;

    ClusterState(
            LockStep.Servers servers,
            ClusterShape shape,
            ClassLoading loading,
            LockStep.Driver driver,
            EpisodeLog log) {
        this.servers = servers;
        this.shape = shape;
        this.log = log;
        guarantees = servers.guarantees();
        voters = ClusterShape.nodes(shape.voters());
        clients = new SteppedClients(log);
        calls = new ApiCalls(log);
        membership = new AcknowledgedMembers(servers, voters, roster, clients, log);
        store = shape.kind().store()
                ? Optional.of(new StoreClients(
                        roster,
                        membership,
                        log,
                        driver.store().orElseThrow(),
                        servers.storeSupport().orElseThrow()))
                : Optional.empty();
        application = servers instanceof ApplicationServers running
                ? Optional.of(new ApplicationClients(running.application(), loading.isolates(running), log))
                : Optional.empty();
        retries = new RetriedWrites(servers, roster, clients, store, application, log);
        transitions = new MemberTransitions(roster, clients, retries, membership);
    }

    public LockStep.Servers servers() {
        return servers;
    }

    public Set<LockStep.Guarantee> guarantees() {
        return guarantees;
    }

    public ClusterShape shape() {
        return shape;
    }

    /** Returns the initial voters. */
    public List<Node> voters() {
        return voters;
    }

    public EpisodeLog log() {
        return log;
    }

    public HeldMessages messages() {
        return messages;
    }

    public SteppedClients clients() {
        return clients;
    }

    public ApiCalls calls() {
        return calls;
    }

    public AcknowledgedMembers membership() {
        return membership;
    }

    public Optional<StoreClients> store() {
        return store;
    }

    public Optional<ApplicationClients> application() {
        return application;
    }

    public RetriedWrites retries() {
        return retries;
    }

    public MemberTransitions transitions() {
        return transitions;
    }

    /** Returns the nodes that are or were members, or whose addition has been requested. */
    public Collection<SteppedNode> nodes() {
        return roster.all();
    }

    /** Returns the running nodes, in the order in which they were added. */
    public List<SteppedNode> running() {
        return nodes().stream().filter(SteppedNode::running).toList();
    }

    /** Returns the running nodes, or all nodes if none is running. */
    public List<SteppedNode> runningOrAll() {
        return running().isEmpty() ? List.copyOf(nodes()) : running();
    }

    /** Returns the reading of the shared clock in nanoseconds, which is that of the furthest node; 0 without one. */
    public long elapsed() {
        return roster.elapsed();
    }

    NodeRoster roster() {
        return roster;
    }

    /** Returns the names of the nodes that meet a condition. */
    public List<Node> namesOf(Predicate<SteppedNode> condition) {
        return nodes().stream().filter(condition).map(SteppedNode::name).toList();
    }

    public Optional<SteppedNode> find(Node node) {
        return roster.find(node);
    }

    /** Returns a node that is known to be one of the {@link #nodes}. */
    public SteppedNode node(Node node) {
        return roster.get(node);
    }
}
