package io.schism.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * The parameters of a simulated cluster. Create one with {@link #etcd}, {@link #ratis} or {@link #paper}, and adjust it
 * with the {@code with…} methods, which return a modified copy. The defaults are a one-way latency of 0.25 ms, a mean
 * disk write time of 1.5 ms and no clock drift. Except for Ratis, all followers have identical logs when the leader
 * fails.
 */
public final class ClusterModel {
    /** The largest cluster size for which a set of nodes fits into the bits of an int. */
    public static final int MAX_NODES = 31;

    /** The interval between client writes under load, in nanoseconds. */
    private static final long CLIENT_WRITE_INTERVAL = Duration.ofMillis(5).toNanos();

    /**
     * The fraction of Ratis leader failures after which the followers' logs differ. Estimated from 126 Ratis 3.3.0
     * elections: 32 started at the follower with the shorter log, and by symmetry as many must have started at the
     * follower with the longer log. They differ because a leader sends to each follower from a thread of its own. If
     * the one behind times out first, it cannot win, and withholds its vote until its round ends.
     */
    private static final double RATIS_DIFFERENT_LOGS = 0.5;

    private static final int SYNC_SAMPLES = 100_000;

    final Protocol protocol;
    final int nodes;
    long heartbeat;
    long minTimeout;
    long maxTimeout;
    boolean preVote;
    boolean checkQuorum;
    boolean busy;
    double differentLogs;
    Network network = Network.uniform(Delay.of(Duration.ofNanos(250_000)));
    double loss;
    Delay disk = Delay.atLeast(Duration.ofNanos(500_000), Duration.ofMillis(1));
    double drift;

    /** The nodes that lead at the start of successive trials. */
    List<Integer> leaders = List.of(0);

    /** The models whose timeouts individual nodes use instead of this model's. */
    private Map<Integer, ClusterModel> nodeTimeouts = Map.of();

    private ClusterModel(Protocol protocol, int nodes, Duration heartbeat, Duration minTimeout, Duration maxTimeout) {
        if (nodes < 2 || nodes > MAX_NODES) {
            throw new IllegalArgumentException("nodes (" + nodes + ") must be 2 to " + MAX_NODES);
        }
        if (heartbeat.isNegative() || heartbeat.isZero()) {
            throw new IllegalArgumentException("the heartbeat (" + heartbeat.toMillis() + " ms) must be positive");
        }
        if (minTimeout.compareTo(heartbeat) <= 0 || maxTimeout.compareTo(minTimeout) < 0) {
            throw new IllegalArgumentException("the election timeout (" + minTimeout.toMillis() + " to "
                    + maxTimeout.toMillis() + " ms) must be longer than a heartbeat (" + heartbeat.toMillis() + " ms)");
        }
        this.protocol = protocol;
        this.nodes = nodes;
        this.heartbeat = heartbeat.toNanos();
        this.minTimeout = minTimeout.toNanos();
        this.maxTimeout = maxTimeout.toNanos();
    }

    private ClusterModel(ClusterModel other) {
        protocol = other.protocol;
        nodes = other.nodes;
        heartbeat = other.heartbeat;
        minTimeout = other.minTimeout;
        maxTimeout = other.maxTimeout;
        preVote = other.preVote;
        checkQuorum = other.checkQuorum;
        busy = other.busy;
        differentLogs = other.differentLogs;
        network = other.network;
        loss = other.loss;
        disk = other.disk;
        drift = other.drift;
        leaders = other.leaders;
        nodeTimeouts = other.nodeTimeouts;
    }

    /**
     * Returns a model of Raft as described in its paper. The election timeout is between {@code minTimeout} and
     * {@code maxTimeout}, and the heartbeat interval is half of {@code minTimeout}. Pre-vote, CheckQuorum and client
     * load are off.
     */
    public static ClusterModel paper(int nodes, Duration minTimeout, Duration maxTimeout) {
        return new ClusterModel(Protocol.RAFT, nodes, minTimeout.dividedBy(2), minTimeout, maxTimeout);
    }

    /**
     * Returns a model of etcd with the given {@code --heartbeat-interval} and {@code --election-timeout}, with pre-vote
     * and client load.
     */
    public static ClusterModel etcd(int nodes, Duration heartbeat, Duration electionTimeout) {
        if (electionTimeout.compareTo(heartbeat.multipliedBy(5)) < 0) {
            throw new IllegalArgumentException(
                    "the election timeout (" + electionTimeout.toMillis() + " ms) must be at least five heartbeats ("
                            + heartbeat.toMillis() + " ms each); etcd requires this");
        }
        Duration maxTimeout = electionTimeout.multipliedBy(2).minus(heartbeat);
        return new ClusterModel(Protocol.ETCD, nodes, heartbeat, electionTimeout, maxTimeout).withProductionDefaults();
    }

    /**
     * Returns a model of Apache Ratis with pre-vote and client load. A follower's timeout is random, with two heartbeat
     * intervals as the minimum and {@code electionTimeout} as the maximum.
     */
    public static ClusterModel ratis(int nodes, Duration heartbeat, Duration electionTimeout) {
        return new ClusterModel(Protocol.RATIS, nodes, heartbeat, heartbeat.multipliedBy(2), electionTimeout)
                .withProductionDefaults()
                .withDifferentLogs(RATIS_DIFFERENT_LOGS);
    }

    private ClusterModel withProductionDefaults() {
        return withPreVote(true).withCheckQuorum(true).withClients(true);
    }

    /** Sets whether nodes use pre-vote, which keeps a node that cannot win from disrupting the cluster. */
    public ClusterModel withPreVote(boolean enabled) {
        return copyWith(copy -> copy.preVote = enabled);
    }

    /**
     * Sets whether CheckQuorum is on: a leader steps down if it does not hear from a majority, and followers with a
     * live leader ignore candidates. It is always on in etcd and Ratis.
     */
    public ClusterModel withCheckQuorum(boolean enabled) {
        return copyWith(copy -> copy.checkQuorum = enabled);
    }

    /** Sets whether clients write continuously. Without clients, followers receive only heartbeats. */
    public ClusterModel withClients(boolean enabled) {
        return copyWith(copy -> copy.busy = enabled);
    }

    /**
     * Sets the fraction of leader failures in which the leader's last entry has reached only a bare majority. The nodes
     * that lack the entry cannot win the election.
     */
    public ClusterModel withDifferentLogs(double fraction) {
        if (fraction != 1) {
            checkFraction("different logs", fraction);
        }
        return copyWith(copy -> copy.differentLogs = fraction);
    }

    /** Sets the network latencies. */
    public ClusterModel withNetwork(Network other) {
        return copyWith(copy -> copy.network = other);
    }

    /** Sets the packet loss rate. TCP retransmits a lost message after 200 ms, and later messages wait for it. */
    public ClusterModel withLoss(double fraction) {
        checkFraction("loss", fraction);
        return copyWith(copy -> copy.loss = fraction);
    }

    /**
     * Sets the duration of the fsync that a node needs before it votes, campaigns or acknowledges an entry. If
     * {@linkplain Protocol#stallsOnSync the protocol stalls on an fsync}, a slow one also delays heartbeats.
     */
    public ClusterModel withDisk(Delay write) {
        return copyWith(copy -> copy.disk = write);
    }

    /** Sets the maximum clock drift. With 0.01, each node's clock runs up to 1% fast or slow. */
    public ClusterModel withDrift(double fraction) {
        checkFraction("drift", fraction);
        return copyWith(copy -> copy.drift = fraction);
    }

    /**
     * Gives one node the heartbeat interval and election timeout of another model, as during a rollout of new timeouts.
     *
     * @throws IllegalArgumentException if there is no such node, or the other model simulates another protocol
     */
    public ClusterModel withTimeoutsOf(int node, ClusterModel other) {
        checkNode(node);
        if (other.protocol != protocol) {
            throw new IllegalArgumentException("all nodes must run " + protocol.displayName());
        }
        Map<Integer, ClusterModel> all = new HashMap<>(nodeTimeouts);
        all.put(node, other);
        return copyWith(copy -> copy.nodeTimeouts = Map.copyOf(all));
    }

    /**
     * Sets the nodes that take turns as the initial leader of a trial. The default, node 0, is representative only if
     * all nodes and links are alike.
     *
     * @throws IllegalArgumentException if the list is empty or names a node that does not exist
     */
    public ClusterModel withLeaders(List<Integer> initialLeaders) {
        if (initialLeaders.isEmpty()) {
            throw new IllegalArgumentException("at least one node must be able to lead");
        }
        initialLeaders.forEach(this::checkNode);
        return copyWith(copy -> copy.leaders = List.copyOf(initialLeaders));
    }

    /** Returns the Raft implementation that this model simulates. */
    public Protocol protocol() {
        return protocol;
    }

    /** Returns the fraction of fsyncs that take longer than the given time, estimated from a fixed sample. */
    public double syncsLongerThan(Duration time) {
        SplittableRandom random = new SplittableRandom(0);
        long longer = LongStream.generate(() -> disk.sample(random))
                .limit(SYNC_SAMPLES)
                .filter(sync -> sync > time.toNanos())
                .count();
        return (double) longer / SYNC_SAMPLES;
    }

    /** Returns this model with the timeouts of the given node. */
    ClusterModel at(int node) {
        ClusterModel own = nodeTimeouts.get(node);
        return own == null
                ? this
                : copyWith(copy -> {
                    copy.heartbeat = own.heartbeat;
                    copy.minTimeout = own.minTimeout;
                    copy.maxTimeout = own.maxTimeout;
                });
    }

    /** Returns whether all nodes have the same timeouts. */
    boolean hasUniformTimeouts() {
        return nodeTimeouts.isEmpty();
    }

    /** Returns the longest time that any node waits before it campaigns, in nanoseconds. */
    long longestTimeout() {
        return nodeTimeouts.values().stream().mapToLong(own -> own.maxTimeout).reduce(maxTimeout, Math::max);
    }

    /** Returns the initial leader of the trial with the given number. */
    int leaderOfTrial(int trial) {
        return leaders.get(trial % leaders.size());
    }

    private void checkNode(int node) {
        if (node < 0 || node >= nodes) {
            throw new IllegalArgumentException("node (" + node + ") must be 0 to " + (nodes - 1));
        }
    }

    /** Returns the number of voting nodes. */
    public int nodes() {
        return nodes;
    }

    /** Returns the election timeout as users configure it: the upper bound for Ratis, otherwise the lower bound. */
    public Duration electionTimeout() {
        return Duration.ofNanos(protocol == Protocol.RATIS ? maxTimeout : minTimeout);
    }

    /** Returns the interval between the leader's messages to a follower, in nanoseconds. */
    long timeBetweenMessages() {
        return busy ? Math.min(CLIENT_WRITE_INTERVAL, heartbeat) : heartbeat;
    }

    /** Returns the quorum size. */
    int majority() {
        return nodes / 2 + 1;
    }

    private ClusterModel copyWith(Consumer<ClusterModel> change) {
        ClusterModel copy = new ClusterModel(this);
        change.accept(copy);
        return copy;
    }

    private static void checkFraction(String name, double fraction) {
        if (!(fraction >= 0 && fraction < 1)) {
            throw new IllegalArgumentException(name + " (" + fraction + ") must be at least 0 and below 1");
        }
    }
}
