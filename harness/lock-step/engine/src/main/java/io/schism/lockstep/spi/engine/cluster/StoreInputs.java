package io.schism.lockstep.spi.engine.cluster;

import io.schism.checkers.Anomaly;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.lockstep.spi.engine.cluster.SteppedWatches.Watch;
import io.schism.lockstep.spi.engine.cluster.StoreClients.Call;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** The requests and watches that clients send to the store of a {@link SteppedCluster}, and the notes of its audit. */
public final class StoreInputs {
    private final NodeProcesses processes;
    private final StoreClients store;
    private final SteppedWatches watches;

    StoreInputs(NodeProcesses processes, StoreClients store) {
        this.processes = processes;
        this.store = store;
        watches = store.watches();
    }

    public Call execute(SteppedNode node, StoreRequest request) throws IOException {
        Call call = store.newCall(request);
        processes.prompt(node, () -> store.attempt(call, node.name()));
        return call;
    }

    /** Sends an earlier write again, and returns false if there is none that the node must recognize. */
    public boolean retry(SteppedNode node, StoreRequest request) throws IOException {
        Optional<Call> earlier = store.retriable(node, request);
        if (earlier.isPresent()) {
            processes.prompt(node, () -> store.attempt(earlier.get(), node.name()));
        }
        return earlier.isPresent();
    }

    public void watch(SteppedNode node, Changes request) throws IOException {
        processes.prompt(node, () -> watches.create(node.name(), request));
    }

    public void requestProgress(SteppedNode node) throws IOException {
        processes.prompt(node, () -> watches.requestProgress(node.name()));
    }

    public void cancel(SteppedNode node, Watch watch) throws IOException {
        processes.prompt(node, () -> watches.cancel(watch));
    }

    /** Cancels the oldest watch of the schedule at a node, or closes the stream of them all. */
    public void cancelScheduled(SteppedNode node, boolean wholeStream) throws IOException {
        processes.prompt(node, () -> {
            if (wholeStream) {
                watches.closeStream(node.name());
            } else if (store.watchesAt(node.name())) {
                // Catching up with the shared clock may have ended the last watch.
                watches.cancel(watches.scheduledAt(node.name()).get(0));
            }
        });
    }

    /** Asks a node for its hash up to a revision, which is checked when it arrives. */
    public void requestHash(SteppedNode node, long revision) throws IOException {
        processes.prompt(node, () -> store.requestHash(node.name(), revision));
    }

    /** See {@link SteppedWatches#forgetEndedObservers}. */
    public void forgetEndedObservers() {
        watches.forgetEndedObservers();
    }

    /** See {@link SteppedWatches#expectService}. */
    public void expectService(Node node) {
        watches.expectService(node);
    }

    /** See {@link SteppedWatches#headerCheck}. */
    public LongConsumer headerCheck(Node node) {
        return watches.headerCheck(node);
    }

    /** See {@link StoreClients#takeRejectedReads}. */
    public List<StoreRequest> takeRejectedReads() {
        return store.takeRejectedReads();
    }

    /** See {@link StoreHistory#checked}. */
    public void checked(String guarantee) {
        store.history().checked(guarantee);
    }

    public void violated(Anomaly anomaly, Node node, String message) {
        store.history().violated(anomaly, node, message);
    }
}
