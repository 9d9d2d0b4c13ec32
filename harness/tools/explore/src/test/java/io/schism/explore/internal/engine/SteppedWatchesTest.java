package io.schism.explore.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.SteppedStore;
import io.schism.checkers.store.StoreRequest;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SteppedWatchesTest {
    @Test
    void theEndOfAnEmulatedWatchDoesNotCountAgainstItsNode() throws IOException {
        Node node = new Node("n1");
        EpisodeLog log = new EpisodeLog();
        StoreHistory history = new StoreHistory(log, () -> 0);
        PolledWatches stream = new PolledWatches();
        SteppedWatches watches = new SteppedWatches(storeWith(stream), history, log);
        watches.expectService(node);
        watches.create(node, new StoreRequest.Changes(1, false));

        stream.poll(node.name(), request -> {
            throw new IOException("the state machine is loading a snapshot");
        });
        history.flush();

        assertThat(watches.takeInterruption(node)).isEmpty();
        assertThat(log.count(Tolerance.ENDED_WATCH)).isOne();
    }

    private static SteppedStore storeWith(SteppedStore.Watches stream) {
        return new SteppedStore() {
            @Override
            public void execute(Node node, long id, StoreRequest request, Listener listener) {
                throw new UnsupportedOperationException();
            }

            @Override
            public Watches watches(Node node) {
                return stream;
            }
        };
    }
}
