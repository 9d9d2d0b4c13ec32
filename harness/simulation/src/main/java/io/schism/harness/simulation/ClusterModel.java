package io.schism.harness.simulation;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The parameters of a simulated cluster. Create one with {@link #etcd}, {@link #ratis} or {@link #paper}, and adjust it
 * with the {@code with…} methods, which return a modified copy. The defaults are a one-way latency of 0.25 ms, a mean
 * disk write time of 1.5 ms, no clock drift and, except for Ratis, identical logs.
 */
public final class ClusterModel {
    /** The limit that lets a set of nodes fit into the bits of an int. */
    private static final int MOST_NODES = 31;

    /** The interval between client writes under load, in nanoseconds. */
    private static final long CLIENT_WRITES = Duration.ofMillis(5).toNanos();

    /**
     * Estimated from the logs of 126 Ratis 3.3.0 elections: 32 started at the node with the shorter log, and by
     * symmetry as many must have started at the node with the longer one.
     */
    private static final double RATIS_DIFFERENT_LOGS = 0.5;

    final Protocol protocol;
    final int nodes;
    final long heartbeat;
    final long shortest;
    final long longest;
    boolean preVote;
    boolean checkQuorum;
    boolean busy;
    double differentLogs;
    Network network = Network.alike(Delay.of(Duration.ofNanos(250_000)));
    double loss;
    Delay disk = Delay.atLeast(Duration.ofNanos(500_000), Duration.ofMillis(1));
    double drift;

    private ClusterModel(Protocol protocol, int nodes, Duration heartbeat, Duration shortest, Duration longest) {
        if (nodes < 2 || nodes > MOST_NODES) {
            throw new IllegalArgumentException("nodes (" + nodes + ") must be 2 to " + MOST_NODES);
        }
        if (heartbeat.isNegative() || heartbeat.isZero()) {
            throw new IllegalArgumentException("the heartbeat (" + heartbeat.toMillis() + " ms) must be positive");
        }
        if (shortest.compareTo(heartbeat) <= 0 || longest.compareTo(shortest) < 0) {
            throw new IllegalArgumentException("the election timeout (" + shortest.toMillis() + " to "
                    + longest.toMillis() + " ms) must be longer than a heartbeat (" + heartbeat.toMillis() + " ms)");
        }
        this.protocol = protocol;
        this.nodes = nodes;
        this.heartbeat = heartbeat.toNanos();
        this.shortest = shortest.toNanos();
        this.longest = longest.toNanos();
    }

    private ClusterModel(ClusterModel other) {
        protocol = other.protocol;
        nodes = other.nodes;
        heartbeat = other.heartbeat;
        shortest = other.shortest;
        longest = other.longest;
        preVote = other.preVote;
        checkQuorum = other.checkQuorum;
        busy = other.busy;
        differentLogs = other.differentLogs;
        network = other.network;
        loss = other.loss;
        disk = other.disk;
        drift = other.drift;
    }

    /**
     * Returns a model of Raft as described in its paper. The election timeout is between {@code shortest} and
     * {@code longest}, and the heartbeat interval is half of {@code shortest}. Pre-vote, CheckQuorum and client load
     * are off.
     */
    public static ClusterModel paper(int nodes, Duration shortest, Duration longest) {
        return new ClusterModel(Protocol.RAFT, nodes, shortest.dividedBy(2), shortest, longest);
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
        Duration longest = electionTimeout.multipliedBy(2).minus(heartbeat);
        return new ClusterModel(Protocol.ETCD, nodes, heartbeat, electionTimeout, longest).asReleased();
    }

    /**
     * Returns a model of Apache Ratis with pre-vote and client load. Followers time out after between two heartbeat
     * intervals and {@code electionTimeout}.
     */
    public static ClusterModel ratis(int nodes, Duration heartbeat, Duration electionTimeout) {
        return new ClusterModel(Protocol.RATIS, nodes, heartbeat, heartbeat.multipliedBy(2), electionTimeout)
                .asReleased()
                .withDifferentLogs(RATIS_DIFFERENT_LOGS);
    }

    private ClusterModel asReleased() {
        return withPreVote(true).withCheckQuorum(true).withClients(true);
    }

    /** Sets whether nodes use pre-vote, which keeps a node that cannot win from disrupting the cluster. */
    public ClusterModel withPreVote(boolean asked) {
        return changed(copy -> copy.preVote = asked);
    }

    /**
     * Sets whether CheckQuorum is on: a leader steps down if it does not hear from a majority, and followers with a
     * live leader ignore candidates. It is always on in etcd and Ratis.
     */
    public ClusterModel withCheckQuorum(boolean checked) {
        return changed(copy -> copy.checkQuorum = checked);
    }

    /** Sets whether clients write continuously. Without clients, followers receive only heartbeats. */
    public ClusterModel withClients(boolean writing) {
        return changed(copy -> copy.busy = writing);
    }

    /**
     * Sets the fraction of leader failures in which the last entry has reached only a bare majority, so that the
     * remaining nodes cannot win the election.
     */
    public ClusterModel withDifferentLogs(double share) {
        if (share != 1) {
            checkShare("different logs", share);
        }
        return changed(copy -> copy.differentLogs = share);
    }

    /** Sets the network latencies. */
    public ClusterModel withNetwork(Network other) {
        return changed(copy -> copy.network = other);
    }

    /** Sets the packet loss rate. TCP retransmits a lost message after 200 ms, and later messages wait for it. */
    public ClusterModel withLoss(double share) {
        checkShare("loss", share);
        return changed(copy -> copy.loss = share);
    }

    /** Sets the duration of the fsync that a node needs before it votes, campaigns or acknowledges an entry. */
    public ClusterModel withDisk(Delay write) {
        return changed(copy -> copy.disk = write);
    }

    /** Sets the maximum clock drift. With 0.01, each node's clock runs up to 1% fast or slow. */
    public ClusterModel withDrift(double share) {
        checkShare("drift", share);
        return changed(copy -> copy.drift = share);
    }

    /** Returns the number of voting nodes. */
    public int nodes() {
        return nodes;
    }

    /** Returns the election timeout as users configure it: the upper bound for Ratis, otherwise the lower bound. */
    public Duration electionTimeout() {
        return Duration.ofNanos(protocol == Protocol.RATIS ? longest : shortest);
    }

    /** Returns the interval between the leader's messages to a follower, in nanoseconds. */
    long timeBetweenMessages() {
        return busy ? Math.min(CLIENT_WRITES, heartbeat) : heartbeat;
    }

    /** Returns the quorum size. */
    int majority() {
        return nodes / 2 + 1;
    }

    private ClusterModel changed(Consumer<ClusterModel> change) {
        ClusterModel copy = new ClusterModel(this);
        change.accept(copy);
        return copy;
    }

    private static void checkShare(String name, double share) {
        if (!(share >= 0 && share < 1)) {
            throw new IllegalArgumentException(name + " (" + share + ") must be at least 0 and below 1");
        }
    }
}
