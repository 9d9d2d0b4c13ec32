package io.schism.lockstep.spi.engine.embedded;

import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.lockstep.SteppedStore;
import io.schism.statemachine.Transport;
import io.schism.statemachine.spi.StateMachineClient;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.WatchableStore;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Watches of an embedded node. They read its state machine while the node is idle, and so do not disturb it. Not
 * thread-safe.
 */
public final class PolledWatches implements SteppedStore.Watches {
    private final Map<Long, Watch> open = new TreeMap<>();

    private record Watch(long next, SteppedStore.Listener listener) {}

    @Override
    public void create(long id, Changes watch, SteppedStore.Listener listener) {
        open.put(id, new Watch(watch.from(), listener));
    }

    @Override
    public void cancel(long id) {
        open.remove(id);
    }

    @Override
    public void close() {
        open.clear();
    }

    /** Does nothing, because each poll reports its progress. */
    @Override
    public void requestProgress() {}

    /** Delivers what the state machine has applied since the last call. */
    public void poll(String node, Transport localReads) {
        new TreeMap<>(open).forEach((id, watch) -> {
            try (StateMachineClient client = new StateMachineClient(node, localReads);
                    var stream = client.require(WatchableStore.class).watch(watch.next())) {
                stream.next(Duration.ZERO).ifPresent(response -> {
                    open.put(id, new Watch(response.revision() + 1, watch.listener()));
                    watch.listener().received(response);
                });
            } catch (StoreException e) {
                open.remove(id);
                watch.listener().failed(e);
            }
        });
    }
}
