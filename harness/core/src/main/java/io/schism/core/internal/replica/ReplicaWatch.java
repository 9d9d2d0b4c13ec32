package io.schism.core.internal.replica;

import io.schism.api.environment.Environment;
import io.schism.api.spi.admin.NodePoll;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.ProcessStarting;
import io.schism.api.spi.event.RunEvent.ReplicaObserved;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.spi.replica.Observation;
import io.schism.checkers.spi.replica.Observation.NoResponse;
import io.schism.checkers.spi.replica.Observation.Query;
import io.schism.checkers.spi.replica.Observation.StateHash;
import io.schism.checkers.spi.replica.Observation.Timing;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.spi.client.Replica;
import io.schism.workloads.spi.client.Replica.AppliedState;
import io.schism.workloads.spi.client.Replica.Digest;
import io.schism.workloads.spi.client.Replica.Membership;
import io.schism.workloads.spi.client.Replica.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls the status of every node once per second and compares the replicas at the end of the run. Nodes are polled in
 * parallel, each over its own connection and with a timeout. State hashes are taken only every few seconds, because
 * some systems read all keys to compute one. Publishes each response and failure. Not thread-safe.
 */
public final class ReplicaWatch implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(700);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int ROUNDS_PER_HASH = 5;
    private static final int MAX_ATTEMPTS = 3;

    /** A hash reads the whole store, so a large store gets a longer timeout and is hashed less often. */
    private static final long HASHED_BYTES_PER_MILLI = 50_000;

    private static final long HASHED_BYTES_PER_ROUND = 10_000_000;

    private final List<Node> nodes;
    private final Map<Node, NodeWatch> watches = new LinkedHashMap<>();
    private final long roundsPerHash;
    private final Set<Node> restarted = ConcurrentHashMap.newKeySet();
    private final CountDownLatch stopSignal = new CountDownLatch(1);
    private final Thread sampler = DaemonThread.of("schism-replicas", this::sample);
    private @Nullable Membership lastRecorded;

    private ReplicaWatch(Database system, Environment environment, EventStream events, long storeBytes) {
        Consumer<Observation> sink = observation -> events.publish(new ReplicaObserved(observation));
        this.nodes = environment.nodes();
        this.roundsPerHash = ROUNDS_PER_HASH + storeBytes / HASHED_BYTES_PER_ROUND;
        Duration timeout = REQUEST_TIMEOUT.plusMillis(storeBytes / HASHED_BYTES_PER_MILLI);
        nodes.forEach(node -> watches.put(
                node,
                new NodeWatch(
                        node, system.connect(ClientContext.of(environment, node, timeout)), events::nanos, sink)));
    }

    /**
     * Starts polling.
     *
     * @param storeBytes the size of the data that the store starts with
     * @param afterRestarts whether to also compare the state hashes as soon as a restarted node responds, before later
     *     writes or a snapshot cover what its recovery got wrong
     */
    public static ReplicaWatch start(
            Database system, Environment environment, EventStream events, long storeBytes, boolean afterRestarts) {
        ReplicaWatch watch = new ReplicaWatch(system, environment, events, storeBytes);
        if (afterRestarts) {
            events.subscribeDirect(ProcessStarting.class, event -> watch.restarted.add(event.node()));
        }
        watch.sampler.start();
        return watch;
    }

    /**
     * Stops polling, waits for all nodes to reach the highest revision, and fetches their state hashes at that
     * revision. Does not wait if a node skipped a log entry, because that node will never catch up. Call this after all
     * faults are healed and writes have stopped.
     *
     * @param timeout how long to wait; at least 10 s are always allowed
     * @return the nodes that responded, but stayed behind without applying anything for the whole timeout
     */
    public List<Node> conclude(Duration timeout) {
        stopSampling();
        long highestRevision = highestRevision(round(true));
        Map<Node, NodeStatus> statuses = round(true);
        Map<Node, NodeStatus> before = statuses;
        Deadline end = Deadline.after(timeout.compareTo(CATCH_UP_TIMEOUT) > 0 ? timeout : CATCH_UP_TIMEOUT);
        while (!anyNodeSkippedEntry() && !allAt(highestRevision, statuses) && end.sleepBeforeRetry(POLL_INTERVAL)) {
            statuses = round(true);
        }
        List<Node> stuck = end.passed() ? stuck(highestRevision, before, statuses) : List.of();
        for (int i = 0; i < MAX_ATTEMPTS && !fetchComparableHashes(highestRevision, statuses); i++) {
            statuses = round(true);
        }
        return stuck;
    }

    /** Publishes a node's state hash at a revision, and its members, beside the regular polls. Thread-safe. */
    public static void recordState(Node node, Session session, long revision, EventStream events) {
        NodeWatch watch = new NodeWatch(
                node, session, events::nanos, observation -> events.publish(new ReplicaObserved(observation)));
        watch.copy(revision, false);
        watch.recordMembershipUnless(null);
    }

    /** Returns the nodes that are below a revision and have not advanced between two rounds. */
    static List<Node> stuck(long revision, Map<Node, NodeStatus> before, Map<Node, NodeStatus> after) {
        List<Node> stuck = new ArrayList<>();
        after.forEach((node, last) -> {
            NodeStatus first = before.get(node);
            if (first != null
                    && last.revision() < revision
                    && last.revision() == first.revision()
                    && last.appliedIndex() == first.appliedIndex()) {
                stuck.add(node);
            }
        });
        return stuck;
    }

    private void sample() {
        try {
            for (int rounds = 1; awaitNextRound(); rounds++) {
                Map<Node, NodeStatus> statuses = round(false);
                boolean returned = restarted.removeAll(statuses.keySet());
                if ((returned || rounds % roundsPerHash == 0) && statuses.size() > 1) {
                    long common = statuses.values().stream()
                            .mapToLong(NodeStatus::revision)
                            .min()
                            .orElseThrow();
                    NodePoll.query(
                            List.copyOf(statuses.keySet()), node -> watch(node).copy(common, false));
                }
                statuses.keySet().forEach(this::recordChangedMembership);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Records a node's member list if it differs from the last one that any node reported. Nodes are asked in turn, so
     * that their lists are ordered in time. A stable cluster needs no further linearizable reads.
     */
    private void recordChangedMembership(Node node) {
        watch(node).recordMembershipUnless(lastRecorded).ifPresent(membership -> lastRecorded = membership);
    }

    /** Waits for a period, or until a restarted node responds. Returns false if polling has been stopped. */
    private boolean awaitNextRound() throws InterruptedException {
        Deadline end = Deadline.after(PERIOD);
        while (!stopSignal.await(POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)) {
            if (end.passed()
                    || nodes.stream()
                            .filter(restarted::contains)
                            .anyMatch(node -> watch(node).responds())) {
                return true;
            }
        }
        return false;
    }

    /** Returns the status of each node that responds. */
    private Map<Node, NodeStatus> round(boolean quiescent) {
        return NodePoll.query(nodes, node -> watch(node).standing(quiescent));
    }

    private static long highestRevision(Map<Node, NodeStatus> statuses) {
        return statuses.values().stream().mapToLong(NodeStatus::revision).max().orElse(0);
    }

    private boolean allAt(long revision, Map<Node, NodeStatus> statuses) {
        return statuses.keySet().containsAll(nodes)
                && statuses.values().stream().allMatch(standing -> standing.revision() >= revision);
    }

    /** Checks whether two nodes have the same applied index but different revisions. */
    private boolean anyNodeSkippedEntry() {
        Collection<AppliedState> states =
                NodePoll.query(nodes, node -> watch(node).appliedState()).values();
        return states.stream().distinct().count()
                > states.stream().map(AppliedState::appliedIndex).distinct().count();
    }

    /**
     * Fetches each node's state hash at a revision. Returns true if every node returned a hash and all nodes are
     * compacted to the same revision, which makes the hashes comparable.
     */
    private boolean fetchComparableHashes(long revision, Map<Node, NodeStatus> statuses) {
        Map<Node, Long> bases = NodePoll.query(nodes, node -> {
            NodeStatus standing = statuses.get(node);
            if (standing != null && standing.revision() < revision) {
                watch(node)
                        .recordMissingHash("the node reached only revision " + standing.revision()
                                + ", while another reached " + revision);
                return Optional.empty();
            }
            return watch(node).copy(revision, true);
        });
        return bases.size() == nodes.size()
                && bases.values().stream().distinct().count() == 1;
    }

    private NodeWatch watch(Node node) {
        return Objects.requireNonNull(watches.get(node));
    }

    private void stopSampling() {
        stopSignal.countDown();
        try {
            sampler.join(CATCH_UP_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops polling and closes the connections. */
    @Override
    public void close() {
        stopSampling();
        watches.values().forEach(NodeWatch::close);
    }

    /** Polls one node and records its responses. Not thread-safe. */
    static final class NodeWatch implements AutoCloseable {
        /**
         * The maximum number of attempts to get a consistent node status. A status response is not atomic, so it can
         * show an applied index above the commit index.
         */
        private static final int STATUS_ATTEMPTS = 3;

        private final Node node;
        private final Session session;
        private final Replica replica;
        private final LongSupplier nanos;
        private final Consumer<Observation> sink;

        NodeWatch(Node node, Session session, LongSupplier nanos, Consumer<Observation> sink) {
            this.node = node;
            this.session = session;
            this.replica = session.capability(Replica.class)
                    .orElseThrow(() -> new IllegalArgumentException("the system does not expose replica status"));
            this.nanos = nanos;
            this.sink = sink;
        }

        /** Returns whether the node responds, without recording anything. */
        boolean responds() {
            try {
                replica.status();
                return true;
            } catch (StoreException unresponsive) {
                return false;
            }
        }

        /** Returns the node's status, or empty if it does not respond. */
        Optional<NodeStatus> standing(boolean quiescent) {
            long requestTime = nanos.getAsLong();
            try {
                NodeStatus last = replica.status();
                record(last, requestTime, quiescent);
                for (int i = 1;
                        i < STATUS_ATTEMPTS && last.commitIndex() >= 0 && last.appliedIndex() > last.commitIndex();
                        i++) {
                    requestTime = nanos.getAsLong();
                    last = replica.status();
                    record(last, requestTime, quiescent);
                }
                return Optional.of(last);
            } catch (StoreException unresponsive) {
                recordNoResponse(Query.STATUS, requestTime, quiescent, String.valueOf(unresponsive.getMessage()));
                return Optional.empty();
            }
        }

        /**
         * Records the node's state hash at a revision. Returns the node's compaction revision, where the hashed range
         * starts, or empty if there is no hash.
         */
        Optional<Long> copy(long revision, boolean quiescent) {
            long requestTime = nanos.getAsLong();
            try {
                Optional<Digest> digest = replica.digest(revision);
                if (digest.isPresent()) {
                    Digest copy = digest.get();
                    sink.accept(new StateHash(
                            node.name(), occasion(requestTime, quiescent), copy.revision(), copy.base(), copy.value()));
                    return Optional.of(copy.base());
                }
                recordNoResponse(
                        Query.HASH, requestTime, quiescent, "the node has no state hash for revision " + revision);
            } catch (StoreException unresponsive) {
                recordNoResponse(Query.HASH, requestTime, quiescent, String.valueOf(unresponsive.getMessage()));
            }
            return Optional.empty();
        }

        /** Returns the node's applied index with the matching revision, or empty if unavailable. */
        Optional<AppliedState> appliedState() {
            long requestTime = nanos.getAsLong();
            try {
                Optional<AppliedState> state = replica.appliedState();
                state.ifPresent(found -> sink.accept(new Observation.AppliedRevision(
                        node.name(), occasion(requestTime, true), found.appliedIndex(), found.revision())));
                return state;
            } catch (StoreException unresponsive) {
                return Optional.empty(); // the other requests record that the node is unresponsive
            }
        }

        /** Records and returns the result of a linearizable read of the members, unless the node has the known list. */
        Optional<Membership> recordMembershipUnless(@Nullable Membership known) {
            long requestTime = nanos.getAsLong();
            try {
                Optional<Membership> membership = replica.membership(false)
                        .filter(local -> !local.equals(known))
                        .flatMap(local -> replica.membership(true));
                membership.ifPresent(found -> sink.accept(new Observation.MemberList(
                        node.name(),
                        occasion(requestTime, false),
                        found.voters().stream().sorted().toList(),
                        found.learners().stream().sorted().toList())));
                return membership;
            } catch (StoreException noQuorum) {
                return Optional.empty(); // the next round asks again
            }
        }

        /** Records that no state hash is available. */
        void recordMissingHash(String reason) {
            recordNoResponse(Query.HASH, nanos.getAsLong(), true, reason);
        }

        private void record(NodeStatus standing, long requestTime, boolean quiescent) {
            sink.accept(new Observation.Status(
                    node.name(),
                    occasion(requestTime, quiescent),
                    standing.coherent(),
                    standing.isLeader(),
                    standing.term(),
                    standing.vote().orElse(null),
                    standing.leader().orElse(null),
                    standing.commitIndex(),
                    standing.appliedIndex()));
        }

        private void recordNoResponse(Query question, long requestTime, boolean quiescent, String reason) {
            sink.accept(new NoResponse(node.name(), occasion(requestTime, quiescent), question, reason));
        }

        private Timing occasion(long requestTime, boolean quiescent) {
            return new Timing(requestTime, nanos.getAsLong(), quiescent);
        }

        @Override
        public void close() {
            session.close();
        }
    }
}
