package io.schism.lockstep.spi.engine.cluster;

import io.schism.api.spi.process.CrashReport;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.OperationJson;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreChecker;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.lockstep.SteppedStore;
import io.schism.lockstep.SteppedStore.Watches;
import io.schism.lockstep.spi.engine.embedded.PolledWatches;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The watches of an episode. Those of the schedule share one stream per node. Each node also has an observer: a watch
 * of all keys on a stream of its own, from which the checker builds its log. Each response is a poll in the history.
 * Not thread-safe.
 */
public final class SteppedWatches {
    private final SteppedStore store;
    private final StoreHistory history;
    private final EpisodeLog log;
    private final Map<Node, Watches> streams = new HashMap<>();
    private final Map<Node, Watch> observers = new HashMap<>();
    private final List<Watch> open = new ArrayList<>();

    /** The revision of the latest event that each node has delivered since its start. */
    private final Map<Node, Long> latestEvents = new HashMap<>();

    /** The highest revision that each node has named in a header since its start, where that exceeded the events. */
    private final Map<Node, Long> announced = new HashMap<>();

    /** The nodes that have shown since their start that they serve watches, which a learner does not. */
    private final Set<Node> serving = new HashSet<>();

    /** For each node in {@link #serving}, the errors that have ended its watches in its current reaction. */
    private final Map<Node, List<StoreException>> interruptions = new HashMap<>();

    private long delivered;

    /** The requested removal of a node, which may have failed. */
    interface Removal {
        /** Returns whether the node has learned of its removal and is shutting down. */
        boolean hasTakenEffect() throws IOException;
    }

    /** One watch. */
    public final class Watch {
        private final int process = history.newProcess();
        private final Node node;
        private final Changes request;
        private final boolean observer;
        private final Watches stream;

        /** The first revision that it covers; 0 until the node has chosen one. */
        private long start;

        /** The first revision that it has not covered. */
        private long next;

        /** Whether it has reported progress since the last request for that. */
        private boolean notified;

        /** A revision that its node had applied before the watch was requested. */
        private final long appliedBefore;

        private final long asked = log.time();
        private boolean compacted;

        private Watch(Node node, Changes request, boolean observer, Watches stream) {
            this.node = node;
            this.request = request;
            this.observer = observer;
            this.stream = stream;
            appliedBefore = latestEvents.getOrDefault(node, 0L);
            start = request.from();
            next = start;
        }

        public Changes request() {
            return request;
        }

        public boolean observer() {
            return observer;
        }

        public long start() {
            return start;
        }

        public long next() {
            return next;
        }

        public boolean notified() {
            return notified;
        }

        private void received(StoreResponse response) {
            List<Entry> events = ((WatchResponse) response).changes();
            serving.add(node);
            if (start == 0) {
                start = response.revision() + 1;
                next = start;
                return;
            } else if (request.from() == 0 && next == start && !events.isEmpty()) {
                // A write can fall between the creation of the watch and its confirmation. The checker rejects the
                // events of earlier writes, because they precede the start of the poll.
                next = Math.min(next, Math.max(appliedBefore + 1, events.get(0).modRevision()));
                if (next < start) {
                    log.tolerate(Tolerance.EARLY_WATCH);
                }
            }
            events.forEach(event -> latestEvents.merge(node, event.modRevision(), Math::max));
            notified |= events.isEmpty();
            // How a server batches events, and how often Schism polls, is a matter of timing.
            events.forEach(event -> observe("", Map.of("event", event.json())));
            if (events.isEmpty() && !(stream instanceof PolledWatches)) {
                observe("", Map.of("progress", response.revision()));
            }
            react(
                    events.isEmpty()
                            ? "reports progress to revision " + response.revision()
                            : "delivers revisions "
                                    + events.stream()
                                            .map(Entry::modRevision)
                                            .distinct()
                                            .toList());
            if (!events.isEmpty() || response.revision() >= next) {
                history.succeeded(process, node, poll(), response);
                if (request.watched() == null && next <= delivered + 1) {
                    delivered = Math.max(delivered, response.revision());
                }
                next = Math.max(next, response.revision() + 1);
            }
        }

        private void checkHeader(StoreResponse response, long revision) {
            if (revision < response.revision()) {
                reportHeader(node, revision, "one of them had revision " + response.revision());
            } else if (revision > response.revision()) {
                announced.merge(node, revision, Math::max);
            }
        }

        private void failed(StoreException error) {
            boolean wasOpen = open.remove(this);
            compacted = error.kind() == StoreException.Kind.COMPACTED;
            if (wasOpen && !compacted) {
                // A polled watch is Schism's own, so its end says nothing about the system.
                if (serving.contains(node) && !(stream instanceof PolledWatches)) {
                    interruptions
                            .computeIfAbsent(node, first -> new ArrayList<>())
                            .add(error);
                } else {
                    log.tolerate(Tolerance.ENDED_WATCH);
                }
            }
            observe(error.kind().name(), Map.of());
            react(compacted ? "is compacted" : "ends");
            Changes poll = poll();
            Map<String, Object> value = new LinkedHashMap<>(poll.json());
            if (error.compactRevision() > 0) {
                value.put(StoreChecker.COMPACT_REVISION, error.compactRevision());
            }
            history.completed(process, node, poll, Outcome.of(error, true).withValue(value));
        }

        private Changes poll() {
            Changes poll = new Changes(next, next == request.from(), 0, 0, request.watched());
            history.invoked(process, node, poll);
            return poll;
        }

        private void observe(String status, Map<String, Object> item) {
            if (!observer) {
                log.received(asked, "watch", status, OperationJson.text(item));
            }
        }

        private void react(String reaction) {
            if (!observer) {
                log.reacted("watch " + reaction);
            }
        }
    }

    SteppedWatches(SteppedStore store, StoreHistory history, EpisodeLog log) {
        this.store = store;
        this.history = history;
        this.log = log;
    }

    /** Returns the revision up to which the checker's log has no gap. */
    long delivered() {
        return delivered;
    }

    /** Returns the open watches of a node, oldest first. */
    public List<Watch> at(Node node) {
        return open.stream().filter(watch -> watch.node.equals(node)).toList();
    }

    /** Like {@link #at}, without the observer. */
    public List<Watch> scheduledAt(Node node) {
        return at(node).stream().filter(watch -> !watch.observer).toList();
    }

    /**
     * Opens an observer at a node that has started, or whose observer was compacted, and returns whether it did.
     *
     * @param compacted the highest revision that may have been compacted
     */
    boolean observe(Node node, long compacted) throws IOException {
        Watch last = observers.get(node);
        if (last != null && !(last.compacted && last.next <= delivered)) {
            return false;
        }
        // After a restart, it repeats all events that the node has recovered.
        Watch observer = new Watch(
                node, new Changes((last == null ? compacted : delivered) + 1, false), true, store.watches(node));
        observers.put(node, observer);
        create(observer);
        return true;
    }

    /** Lets {@link #observe} try again where it was rejected, as by a learner that may have been promoted since. */
    void forgetEndedObservers() {
        observers.values().retainAll(open);
    }

    /** Notes that a node has served a request that a learner rejects, so that it must accept watches too. */
    void expectService(Node node) {
        serving.add(node);
    }

    /**
     * Requires that a node, which is still running after a reaction, has ended no watch in it. The checker accepts any
     * error, because a client of a real cluster can lose its connection.
     */
    void checkInterruptions(SteppedNode node, Removal removal) throws IOException {
        List<StoreException> errors = interruptions.remove(node.name());
        if (errors == null) {
            return;
        }
        if (node.impaired()
                || node.life() instanceof NodeState.Terminating
                || (node.removalRequested() && removal.hasTakenEffect())) {
            errors.forEach(error -> log.tolerate(Tolerance.ENDED_WATCH));
        } else {
            String error = CrashReport.printable(String.valueOf(errors.get(0).getMessage()));
            history.violated(
                    Anomaly.of("watch-cancelled-wrongly"),
                    node.name(),
                    "Watch cancelled wrongly: " + node.name() + " ended a watch with \"" + error
                            + "\", although it kept running as a member");
        }
    }

    /** Returns a check for the revision of a later read: it must not be below the headers that the node has sent. */
    LongConsumer headerCheck(Node node) {
        long header = announced.getOrDefault(node, 0L);
        return read -> {
            if (read < header) {
                reportHeader(node, header, "then returned revision " + read + " to a read");
            }
        };
    }

    private void reportHeader(Node node, long header, String conflict) {
        history.violated(
                Anomaly.of("wrong-watch-header"),
                node,
                "Wrong watch header: " + node + " delivered events with header revision " + header + ", but "
                        + conflict);
    }

    void create(Node node, Changes request) throws IOException {
        create(new Watch(node, request, false, stream(node)));
    }

    private void create(Watch watch) throws IOException {
        open.add(watch);
        watch.stream.create(
                watch.process,
                watch.request,
                history.listener(watch.process, watch::received, watch::checkHeader, watch::failed));
    }

    void cancel(Watch watch) throws IOException {
        open.remove(watch);
        watch.stream.cancel(watch.process);
    }

    /** Ends the scheduled watches of a node. Its next watch opens a new stream. */
    void closeStream(Node node) throws IOException {
        open.removeAll(scheduledAt(node));
        stream(node).close();
        streams.remove(node);
    }

    void requestProgress(Node node) throws IOException {
        at(node).forEach(watch -> watch.notified = false);
        stream(node).requestProgress();
    }

    /** Asks a node for its hash up to a revision, if it has an observer. */
    void requestHash(Node node, long revision, Consumer<SteppedStore.Hash> listener) throws IOException {
        for (Watch watch : at(node)) {
            if (watch.observer) {
                watch.stream.requestHash(watch.process, revision, listener);
            }
        }
    }

    private Watches stream(Node node) {
        return streams.computeIfAbsent(node, store::watches);
    }

    /** Ends the watches of a node that has stopped. */
    void abandon(Node node) {
        open.removeAll(at(node));
        streams.remove(node);
        observers.remove(node);
        latestEvents.remove(node);
        announced.remove(node);
        serving.remove(node);
        interruptions.remove(node);
    }
}
