package io.schism.harness.run.replica;

import io.schism.checkers.Checker;
import io.schism.checkers.replica.Observation;
import io.schism.checkers.replica.Observation.Copy;
import io.schism.checkers.replica.Observation.Occasion;
import io.schism.checkers.replica.Observation.Question;
import io.schism.checkers.replica.Observation.Silence;
import io.schism.checkers.replica.ReplicaConsistency;
import io.schism.harness.environment.Environment;
import io.schism.harness.system.NodePoll;
import io.schism.harness.system.TestedSystem;
import io.schism.nemesis.DaemonThread;
import io.schism.nemesis.Polling;
import io.schism.nemesis.target.Node;
import io.schism.results.store.JsonLines;
import io.schism.workloads.client.Replica;
import io.schism.workloads.client.Replica.Digest;
import io.schism.workloads.client.Replica.Place;
import io.schism.workloads.client.Replica.Standing;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Polls the status of every node once per second and compares the replicas at the end of the run. Nodes are polled in
 * parallel, each over its own connection and with a timeout. State hashes are taken only every few seconds, because
 * etcd reads all keys to compute one. Responses and failures are written to a file immediately. Not thread-safe.
 */
public final class ReplicaWatch implements AutoCloseable {
    private static final Duration DEADLINE = Duration.ofMillis(700);
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final long PERIOD_MS = 1000;
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);
    private static final int ROUNDS_PER_DIGEST = 5;
    private static final int MOST_TRIES = 3;

    private final List<Node> nodes;
    private final Map<Node, NodeWatch> watches = new LinkedHashMap<>();
    private final JsonLines log;
    private final List<Observation> observations = new ArrayList<>();
    private final CountDownLatch over = new CountDownLatch(1);
    private final Thread sampler = DaemonThread.of("schism-replicas", this::sample);

    private ReplicaWatch(TestedSystem system, Environment environment, LongSupplier nanos, JsonLines log) {
        this.nodes = environment.nodes();
        this.log = log;
        nodes.forEach(node ->
                watches.put(node, new NodeWatch(node, system.look(environment, node, DEADLINE), nanos, this::note)));
    }

    /**
     * Starts polling.
     *
     * @param nanos supplies the nanoseconds since the start of the run
     * @param file the file that stores the responses
     */
    public static ReplicaWatch start(TestedSystem system, Environment environment, LongSupplier nanos, Path file) {
        ReplicaWatch watch = new ReplicaWatch(system, environment, nanos, new JsonLines(file));
        watch.sampler.start();
        return watch;
    }

    /**
     * Stops polling, waits for all nodes to reach the highest revision, and fetches their state hashes at that
     * revision. Does not wait for a node that skipped a change, because it will never catch up. Call this after all
     * faults are healed and writes have stopped.
     */
    public void conclude() {
        stopSampling();
        long furthest = furthest(round(true));
        Map<Node, Standing> standings = round(true);
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!oneSkipped()
                && !allAt(furthest, standings)
                && System.nanoTime() < end
                && Polling.sleep(BETWEEN_LOOKS)) {
            standings = round(true);
        }
        for (int i = 0; i < MOST_TRIES && !compared(furthest, standings); i++) {
            standings = round(true);
        }
    }

    /** Returns a checker for the observations so far. */
    public Checker checker() {
        synchronized (observations) {
            return new ReplicaConsistency(observations);
        }
    }

    private void sample() {
        try {
            for (int rounds = 1; !over.await(PERIOD_MS, TimeUnit.MILLISECONDS); rounds++) {
                Map<Node, Standing> standings = round(false);
                if (rounds % ROUNDS_PER_DIGEST == 0 && standings.size() > 1) {
                    long common = standings.values().stream()
                            .mapToLong(Standing::position)
                            .min()
                            .orElseThrow();
                    NodePoll.ask(
                            List.copyOf(standings.keySet()), node -> watch(node).copy(common, false));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the status of each node that responds. */
    private Map<Node, Standing> round(boolean atRest) {
        return NodePoll.ask(nodes, node -> watch(node).standing(atRest));
    }

    private static long furthest(Map<Node, Standing> standings) {
        return standings.values().stream().mapToLong(Standing::position).max().orElse(0);
    }

    private boolean allAt(long position, Map<Node, Standing> standings) {
        return standings.keySet().containsAll(nodes)
                && standings.values().stream().allMatch(standing -> standing.position() >= position);
    }

    /** Checks whether two nodes have the same applied index but different revisions. */
    private boolean oneSkipped() {
        Collection<Place> places =
                NodePoll.ask(nodes, node -> watch(node).place()).values();
        return places.stream().distinct().count()
                > places.stream().map(Place::appliedIndex).distinct().count();
    }

    /** Fetches the state hashes at a revision. Returns true if every node returned one and they are comparable. */
    private boolean compared(long position, Map<Node, Standing> standings) {
        Map<Node, Long> bases = NodePoll.ask(nodes, node -> {
            Standing standing = standings.get(node);
            if (standing != null && standing.position() < position) {
                watch(node)
                        .noCopy("the node reached only revision " + standing.position() + ", while another reached "
                                + position);
                return Optional.empty();
            }
            return watch(node).copy(position, true);
        });
        return bases.size() == nodes.size()
                && bases.values().stream().distinct().count() == 1;
    }

    private NodeWatch watch(Node node) {
        return Objects.requireNonNull(watches.get(node));
    }

    private void note(Observation observation) {
        synchronized (observations) {
            observations.add(observation);
        }
        log.append(observation); // on a full disk this throws, and the node counts as unresponsive
    }

    private void stopSampling() {
        over.countDown();
        try {
            sampler.join(PATIENCE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops polling and closes the connections and the file. */
    @Override
    public void close() {
        stopSampling();
        watches.values().forEach(NodeWatch::close);
        try {
            log.close();
        } catch (UncheckedIOException e) {
            return; // every line was flushed when it was written
        }
    }

    /** Polls one node and records its responses. Not thread-safe. */
    static final class NodeWatch implements AutoCloseable {
        /** The attempts while the applied index exceeds the commit index, since a status response is not atomic. */
        private static final int ANSWERS_IN_A_ROW = 3;

        private final Node node;
        private final Session session;
        private final Replica replica;
        private final LongSupplier nanos;
        private final Consumer<Observation> notes;

        NodeWatch(Node node, Session session, LongSupplier nanos, Consumer<Observation> notes) {
            this.node = node;
            this.session = session;
            this.replica = session.ability(Replica.class)
                    .orElseThrow(() -> new IllegalArgumentException("the system does not expose replica status"));
            this.nanos = nanos;
            this.notes = notes;
        }

        /** Returns the node's status, or empty if it does not respond. */
        Optional<Standing> standing(boolean atRest) {
            long asked = nanos.getAsLong();
            try {
                Standing last = replica.standing();
                note(last, asked, atRest);
                for (int i = 1;
                        i < ANSWERS_IN_A_ROW && last.commitIndex() >= 0 && last.appliedIndex() > last.commitIndex();
                        i++) {
                    asked = nanos.getAsLong();
                    last = replica.standing();
                    note(last, asked, atRest);
                }
                return Optional.of(last);
            } catch (StoreException silent) {
                silence(Question.STANDING, asked, atRest, String.valueOf(silent.getMessage()));
                return Optional.empty();
            }
        }

        /** Records the state hash at a revision and returns its base revision, or empty if there is no hash. */
        Optional<Long> copy(long position, boolean atRest) {
            long asked = nanos.getAsLong();
            try {
                Optional<Digest> digest = replica.digest(position);
                if (digest.isPresent()) {
                    Digest copy = digest.get();
                    notes.accept(
                            new Copy(node.name(), occasion(asked, atRest), copy.position(), copy.base(), copy.value()));
                    return Optional.of(copy.base());
                }
                silence(Question.COPY, asked, atRest, "the node has no state hash for revision " + position);
            } catch (StoreException silent) {
                silence(Question.COPY, asked, atRest, String.valueOf(silent.getMessage()));
            }
            return Optional.empty();
        }

        /** Returns the node's applied index with the matching revision, or empty if unavailable. */
        Optional<Place> place() {
            long asked = nanos.getAsLong();
            try {
                Optional<Place> place = replica.place();
                place.ifPresent(found -> notes.accept(new Observation.Place(
                        node.name(), occasion(asked, true), found.appliedIndex(), found.position())));
                return place;
            } catch (StoreException silent) {
                return Optional.empty(); // the other requests record that the node is unresponsive
            }
        }

        /** Records that no state hash is available. */
        void noCopy(String why) {
            silence(Question.COPY, nanos.getAsLong(), true, why);
        }

        private void note(Standing standing, long asked, boolean atRest) {
            notes.accept(new Observation.Standing(
                    node.name(),
                    occasion(asked, atRest),
                    standing.coherent(),
                    standing.leads(),
                    standing.term(),
                    standing.vote().orElse(null),
                    standing.leader().orElse(null),
                    standing.commitIndex(),
                    standing.appliedIndex()));
        }

        private void silence(Question question, long asked, boolean atRest, String why) {
            notes.accept(new Silence(node.name(), occasion(asked, atRest), question, why));
        }

        private Occasion occasion(long asked, boolean atRest) {
            return new Occasion(asked, nanos.getAsLong(), atRest);
        }

        @Override
        public void close() {
            session.close();
        }
    }
}
