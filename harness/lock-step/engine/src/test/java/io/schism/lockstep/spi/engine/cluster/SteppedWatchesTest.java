package io.schism.lockstep.spi.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.lockstep.SteppedStore;
import io.schism.lockstep.SteppedStore.Watches;
import io.schism.lockstep.spi.engine.checks.FactFinder;
import io.schism.lockstep.spi.engine.checks.StoreResults;
import io.schism.lockstep.spi.engine.embedded.PolledWatches;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.workspace.DiskTap;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SteppedWatchesTest {
    private final SteppedNode node =
            new SteppedNode(new DiskTap(new Node("n1"), Pattern.compile("log")), Path.of("n1.log"), Duration.ZERO);
    private final EpisodeLog log = new EpisodeLog(false);
    private final StoreHistory history = new StoreHistory(log, () -> 0);
    private boolean removed;

    @Test
    void theEndOfAnEmulatedWatchDoesNotCountAgainstItsNode() throws IOException {
        PolledWatches stream = new PolledWatches();
        SteppedWatches watches = watchOn(stream);

        stream.poll(node.name().name(), request -> {
            throw new IOException("the state machine is loading a snapshot");
        });

        assertThat(audit(watches)).isEqualTo(Verdict.VALID);
        assertThat(log.count(Tolerance.ENDED_WATCH)).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "impaired, VALID, 1",
        "removed, VALID, 1",
        "leaving, INVALID, 0",
        "terminating, VALID, 1",
        "healthy, INVALID, 0"
    })
    void aNodeMayEndAWatchOnlyAfterACause(String state, Verdict verdict, long tolerated) throws IOException {

        removed = state.equals("removed");
        switch (state) {
            case "impaired" -> node.output().impair();
            case "removed", "leaving" -> node.requestRemoval();
            case "terminating" -> {
                node.launched(new ControlledProcess.Native(null, () -> 0));
                node.beginShutdown();
            }
            default -> {}
        }

        assertThat(audit(watchOn(rejectedWatches()))).isEqualTo(verdict);
        assertThat(log.count(Tolerance.ENDED_WATCH)).isEqualTo(tolerated);
    }

    @Test
    void aNodeThatExitsMayEndItsWatchesInThatReaction() throws IOException {
        SteppedWatches watches = watchOn(rejectedWatches());
        history.flush();

        watches.abandon(node.name());

        assertThat(audit(watches)).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource({"4, INVALID", "5, VALID", "7, VALID", "8, INVALID"})
    void aHeaderLiesBetweenItsEventsAndALaterRead(long header, Verdict verdict) throws IOException {
        WatchResponse events = new WatchResponse(5, List.of(Entry.deletion("k00", 5)));
        SteppedWatches watches = watchOn(new ScriptedWatches(listener -> listener.received(events, header)));
        history.flush();

        watches.headerCheck(node.name()).accept(7);

        assertThat(audit(watches)).isEqualTo(verdict);
    }

    private SteppedWatches watchOn(SteppedStore.Watches stream) throws IOException {
        SteppedWatches watches = new SteppedWatches(storeWith(stream), history, log);
        watches.expectService(node.name());
        watches.create(node.name(), new StoreRequest.Changes(1, false));
        return watches;
    }

    private Verdict audit(SteppedWatches watches) throws IOException {
        history.flush();
        watches.checkInterruptions(node, () -> removed);
        return new StoreResults(history, new FactFinder(log.facts()))
                .results()
                .get(1)
                .verdict();
    }

    private static SteppedStore.Watches rejectedWatches() {
        return new ScriptedWatches(
                listener -> listener.failed(new StoreException(StoreException.Kind.UNAVAILABLE, "stopped", null)));
    }

    private record ScriptedWatches(Consumer<SteppedStore.Listener> script) implements SteppedStore.Watches {
        @Override
        public void create(long id, StoreRequest.Changes watch, SteppedStore.Listener listener) {
            script.accept(listener);
        }

        @Override
        public void cancel(long id) {}

        @Override
        public void close() {}

        @Override
        public void requestProgress() {}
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
