package io.schism.etcd.internal.external;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.checkers.store.WatchOptions;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.WatchableStore.WatchStream;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SharedHistoryTest {
    private static final WatchResponse WITHOUT_PREVIOUS = new WatchResponse(7, List.of(Entry.deletion("k", 7)));

    @Test
    void endsAWatchWhosePreviousValueWasCompacted() {
        assertThatThrownBy(() -> next(7)).isInstanceOf(StoreException.class).hasMessage("compacted");
    }

    @Test
    void leavesAnyOtherMissingPreviousValueToTheChecker() {
        assertThat(next(6)).contains(WITHOUT_PREVIOUS);
    }

    private static Optional<WatchResponse> next(long compacted) {
        return new SharedHistory(new Store(compacted))
                .watch(7, new WatchOptions(KeyRange.one("k"), true, 0))
                .next(Duration.ZERO);
    }

    private record Store(long compacted) implements FilteredWatchStore, WatchStream {
        @Override
        public StoreResponse execute(StoreRequest request) {
            if (((Get) request).at() < compacted) {
                throw new StoreException(StoreException.Kind.COMPACTED, "compacted", null);
            }
            return new StoreResponse.EmptyResponse(7);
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
            return Optional.of(WITHOUT_PREVIOUS);
        }

        @Override
        public void close() {}
    }
}
