package io.schism.lockstep.spi.engine.cluster;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.DetailMap;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse;
import io.schism.lockstep.SteppedStore;
import io.schism.lockstep.spi.engine.log.ClientFacts;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** The history of a {@code store} episode, and the violations that only lock-step can see. Not thread-safe. */
public final class StoreHistory {
    private final EpisodeLog log;
    private final LongSupplier clock;
    private final List<Operation> operations = new ArrayList<>();
    private final NavigableMap<Long, Long> readings = new TreeMap<>();
    private final List<Exchange> exchanges = new ArrayList<>();
    private final List<Arrival> arrivals = new ArrayList<>();
    private final List<Evidence> violations = new ArrayList<>();
    private final Map<String, Long> cases = new TreeMap<>();
    private int processes;

    /** A request, or a poll of a watch, that has succeeded. */
    public record Exchange(StoreRequest request, StoreResponse response) {}

    private record Arrival(int process, Runnable handler) {}

    /**
     * Creates an empty history. The clock returns the time since the start in nanoseconds, or 0 if it is not shared.
     */
    StoreHistory(EpisodeLog log, LongSupplier clock) {
        this.log = log;
        this.clock = clock;
    }

    int newProcess() {
        return ++processes;
    }

    /** Returns a listener whose calls wait for {@link #flush}. */
    SteppedStore.Listener listener(int process, Consumer<StoreResponse> received, Consumer<StoreException> failed) {
        return listener(process, received, (response, revision) -> {}, failed);
    }

    /** Returns such a listener that also passes on the header revisions of a watch. */
    SteppedStore.Listener listener(
            int process,
            Consumer<StoreResponse> received,
            ObjLongConsumer<StoreResponse> header,
            Consumer<StoreException> failed) {
        return new SteppedStore.Listener() {
            @Override
            public void received(StoreResponse response) {
                arrivals.add(new Arrival(process, () -> received.accept(response)));
            }

            @Override
            public void received(StoreResponse response, long headerRevision) {
                received(response);
                arrivals.add(new Arrival(process, () -> header.accept(response, headerRevision)));
            }

            @Override
            public void failed(StoreException error) {
                arrivals.add(new Arrival(process, () -> failed.accept(error)));
            }

            @Override
            public void progressWithheld() {
                log.tolerate(Tolerance.WITHHELD);
            }
        };
    }

    /** Handles what has arrived, in an order that does not depend on which of a node's threads was first. */
    void flush() {
        arrivals.sort(Comparator.comparingInt(Arrival::process));
        arrivals.forEach(arrival -> arrival.handler().run());
        arrivals.clear();
    }

    void invoked(int process, Node node, StoreRequest request) {
        operations.add(new Operation(
                0, now(), process, Operation.Type.INVOKE, request.f(), null, request.json(), null, node.name()));
    }

    void succeeded(int process, Node node, StoreRequest request, StoreResponse response) {
        exchanges.add(new Exchange(request, response));
        completed(process, node, request, Outcome.ok(response.json()));
    }

    void completed(int process, Node node, StoreRequest request, Outcome outcome) {
        operations.add(new Operation(
                0,
                now(),
                process,
                outcome.type(),
                request.f(),
                null,
                Objects.requireNonNullElseGet(outcome.value(), request::json),
                outcome.error(),
                node.name(),
                outcome.errorKind()));
    }

    /** Forgets the error of a request that is retried, because all its attempts are one operation. */
    void reopen(int process) {
        operations.removeIf(operation -> operation.process() == process && operation.type() != Operation.Type.INVOKE);
    }

    private long now() {
        long time = log.now();
        readings.put(time, clock.getAsLong());
        return time;
    }

    /** Counts a case in which a guarantee was checked. */
    void checked(String guarantee) {
        cases.merge(guarantee, 1L, Long::sum);
    }

    void violated(Anomaly anomaly, Node node, String message) {
        violated(anomaly, node, message, Map.of());
    }

    /** Reports that two attempts at the request of a process have returned different responses. */
    void appliedTwice(int process, Node node, String message) {
        violated(Anomaly.WRITE_APPLIED_TWICE, node, message, DetailMap.of(new ClientFacts.Retried(process)));
    }

    private void violated(Anomaly anomaly, Node node, String message, Map<String, @Nullable Object> details) {
        violations.add(new Evidence(anomaly, message, message, List.of(), details, null)
                .withNodes(List.of(node.name()))
                .withTime(log.now()));
    }

    public List<Exchange> exchanges() {
        return Collections.unmodifiableList(exchanges);
    }

    public History history() {
        return SteppedClients.numbered(operations);
    }

    /** Returns the reading of the shared clock at the time of each operation. */
    public NavigableMap<Long, Long> readings() {
        return Collections.unmodifiableNavigableMap(readings);
    }

    public List<Evidence> violations() {
        return Collections.unmodifiableList(violations);
    }

    /** Returns how often each guarantee was {@linkplain #checked checked}. */
    public Map<String, Long> cases() {
        return Collections.unmodifiableMap(cases);
    }
}
