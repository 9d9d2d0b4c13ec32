package io.schism.workloads.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreChecker;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.checkers.store.WatchOptions;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreClientTest {
    private static final Changes POLL = new Changes(2, new WatchOptions(KeyRange.prefix("k"), false, 0));

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 7})
    void takesOnlyBufferedResponsesAfterCollectWindow(int buffered) {
        EndlessWatch store = new EndlessWatch(buffered);
        Changes request = new Changes(1, false);
        Operation invocation = new Operation(0, 0, 0, Operation.Type.INVOKE, request.f(), null, request.json(), null);

        try (StoreClient client = new StoreClient(store, RequestMix.EVERYTHING)) {
            Object response = client.invoke(invocation).value();

            assertThat(StoreResponse.of(request, response).revision()).isEqualTo(1 + buffered);
        }
    }

    @Test
    void doesNotRepairASplitRevision() {
        assertThat(poll(put("k1", "a"), put("k2", "b"))).containsExactly(put("k1", "a"));
    }

    @Test
    void recordsALateEventBesideThePoll() {
        assertThat(response(put("k1", "a"), put("k2", "b")))
                .asInstanceOf(MAP)
                .containsEntry(StoreChecker.LATE, put("k2", "b").json());
        assertThat(response(put("k1", "a"))).asInstanceOf(MAP).doesNotContainKey(StoreChecker.LATE);
    }

    @Test
    void recordsALateEventOfAnUnwatchedKey() {
        assertThat(poll(put("k1", "a"), put("other", "b"))).containsExactly(put("k1", "a"), put("other", "b"));
    }

    @Test
    void recordsALateEventThatContradictsAnEarlierOne() {
        assertThat(poll(put("k1", "a"), put("k1", "b"))).containsExactly(put("k1", "a"), put("k1", "b"));
    }

    @Test
    void marksAFailedRevokeOnlyIfItWentStraightToAMember() {
        Revoke revoke = new Revoke(7);
        Operation invocation = new Operation(0, 0, 0, Operation.Type.INVOKE, revoke.f(), null, revoke.json(), null);

        try (StoreClient direct = new StoreClient(new NoLeases(true), RequestMix.EVERYTHING);
                StoreClient proxied = new StoreClient(new NoLeases(false), RequestMix.EVERYTHING)) {
            Outcome outcome = direct.invoke(invocation);

            assertThat(outcome.type()).isEqualTo(Operation.Type.FAIL);
            assertThat(outcome.value()).asInstanceOf(MAP).containsEntry(StoreChecker.DIRECT, true);
            assertThatThrownBy(() -> proxied.invoke(invocation)).isInstanceOf(StoreException.class);
        }
    }

    private record NoLeases(boolean direct) implements Session, RevisionedStore {
        @Override
        public <T> Optional<T> capability(Class<T> type) {
            return Optional.of(this).filter(type::isInstance).map(type::cast);
        }

        @Override
        public StoreResponse execute(StoreRequest request) {
            throw new StoreException(StoreException.Kind.NOT_FOUND, "no such lease", null);
        }

        @Override
        public void close() {}
    }

    private static Entry put(String key, String value) {
        return new Entry(key, 2, value, 1, 2, 0);
    }

    /** Returns what one poll of the prefix {@code k} records if each event arrives in a response of its own. */
    private static List<Entry> poll(Entry... events) {
        return ((WatchResponse) StoreResponse.of(POLL, response(events))).changes();
    }

    private static Object response(Entry... events) {
        Operation invocation = new Operation(0, 0, 0, Operation.Type.INVOKE, POLL.f(), null, POLL.json(), null);
        ScriptedWatch store = new ScriptedWatch(new ArrayDeque<>(List.of(events)));
        try (StoreClient client = new StoreClient(store, RequestMix.EVERYTHING)) {
            return client.invoke(invocation).value();
        }
    }

    private record ScriptedWatch(Queue<Entry> events)
            implements Session, FilteredWatchStore, WatchableStore.WatchStream {
        @Override
        public <T> Optional<T> capability(Class<T> type) {
            return Optional.of(this).filter(type::isInstance).map(type::cast);
        }

        @Override
        public StoreResponse execute(StoreRequest request) {
            throw new AssertionError("a watch sends no other request");
        }

        @Override
        public WatchStream watch(long from) {
            return this;
        }

        @Override
        public WatchStream watch(long from, WatchOptions watched) {
            return this;
        }

        @Override
        public Optional<WatchResponse> next(Duration timeout) {
            return Optional.ofNullable(events.poll())
                    .map(event -> new WatchResponse(event.modRevision(), List.of(event)));
        }

        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public void close() {}
    }

    /** A store whose watch always has another response, and whose clock advances only while it coalesces. */
    private record EndlessWatch(int buffered) implements Session, WatchableStore {
        @Override
        public <T> Optional<T> capability(Class<T> type) {
            return Optional.of(this).filter(type::isInstance).map(type::cast);
        }

        @Override
        public StoreResponse execute(StoreRequest request) {
            throw new AssertionError("a watch sends no other request");
        }

        @Override
        public WatchStream watch(long from) {
            return new WatchStream() {
                private long revision = from;
                private long now;

                @Override
                public Optional<WatchResponse> next(Duration timeout) {
                    return Optional.of(new WatchResponse(revision++, List.of()));
                }

                @Override
                public int coalesce(Duration period) {
                    now += period.toNanos();
                    return buffered;
                }

                @Override
                public long nanoTime() {
                    return now;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void close() {}
    }
}
