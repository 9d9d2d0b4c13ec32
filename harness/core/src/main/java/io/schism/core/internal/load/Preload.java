package io.schism.core.internal.load;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.checkers.store.WatchOptions;
import io.schism.nemesis.Polling;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The data that {@code --preload} writes before the history starts. Its keys sort after all keys that workloads use,
 * and {@link #hide} keeps its events from watches of the whole key space. To the checkers, the store therefore starts
 * empty, with a gap in its revisions. Immutable.
 *
 * @param revision the revision of the last write, or 0 if nothing was written
 */
public record Preload(long revision) {
    public static final Preload NONE = new Preload(0);

    /** The timeout of each write. */
    public static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    private static final String PREFIX = "~~preload/";
    private static final int VALUE_BYTES = 32_000;
    private static final int WRITERS = 16;
    private static final int MAX_ATTEMPTS = 10;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /**
     * Writes values that do not compress, and returns when every node has served a write after them.
     *
     * @throws EnvironmentException if a write keeps failing, or the thread is interrupted
     */
    public static Preload write(SessionFactory sessions, long bytes) {
        long keys = (bytes + VALUE_BYTES - 1) / VALUE_BYTES;
        AtomicLong next = new AtomicLong();
        AtomicLong writers = new AtomicLong();
        Callable<Void> writer = () -> {
            try (Session session = sessions.open((int) (writers.getAndIncrement() % sessions.nodes()))) {
                for (long key = next.getAndIncrement(); key < keys; key = next.getAndIncrement()) {
                    put(session, PREFIX + key, value(key), key * VALUE_BYTES);
                }
            }
            return null;
        };
        ExecutorService pool = Executors.newFixedThreadPool(WRITERS, DaemonThread.named("schism-preload"));
        try {
            for (Future<Void> done : pool.invokeAll(Collections.nCopies(WRITERS, writer))) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof EnvironmentException failure
                    ? failure
                    : new EnvironmentException("--preload failed: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("--preload was interrupted", e);
        } finally {
            next.set(keys);
            pool.shutdownNow();
        }
        long revision = 0;
        for (int node = 0; node < sessions.nodes(); node++) {
            try (Session session = sessions.open(node)) {
                revision = put(session, PREFIX + "end", "end", bytes);
            }
        }
        return new Preload(revision);
    }

    private static String value(long key) {
        byte[] random = new byte[VALUE_BYTES / 4 * 3];
        new SplittableRandom(key).nextBytes(random);
        return Base64.getEncoder().encodeToString(random);
    }

    private static long put(Session session, String key, String value, long written) {
        for (int attempt = 1; ; attempt++) {
            try {
                return session.require(KeyValue.class).put(key, value);
            } catch (StoreException e) {
                if (attempt == MAX_ATTEMPTS || !Polling.sleep(RETRY_DELAY)) {
                    throw new EnvironmentException(
                            "--preload failed after about " + Formats.bytes(written) + " (" + e.getMessage()
                                    + "); use a smaller size, or raise the system's storage limit",
                            e);
                }
            }
        }
    }

    /** Returns sessions whose watches do not deliver the preloaded data. */
    public SessionFactory hide(SessionFactory sessions) {
        if (revision == 0) {
            return sessions;
        }
        return new SessionFactory() {
            @Override
            public int nodes() {
                return sessions.nodes();
            }

            @Override
            public Session open(int node) {
                return new HidingSession(sessions.open(node), revision);
            }

            @Override
            public <T> Optional<T> context(int node, Class<T> type) {
                return sessions.context(node, type);
            }
        };
    }

    private record HidingSession(Session session, long revision) implements Session {
        @Override
        public <T> Optional<T> capability(Class<T> type) {
            boolean watches = type == WatchableStore.class || type == FilteredWatchStore.class;
            return session.capability(type)
                    .map(store -> watches ? type.cast(new HidingStore((WatchableStore) store, revision)) : store);
        }

        @Override
        public void close() {
            session.close();
        }
    }

    /** Starts watches after the preload, which spares the nodes from reading it, and drops any of its late writes. */
    private record HidingStore(WatchableStore store, long revision) implements FilteredWatchStore {
        @Override
        public StoreResponse execute(StoreRequest request) {
            return store.execute(request);
        }

        @Override
        public WatchStream watch(long from) {
            return filtered(store.watch(Math.max(from, revision + 1)));
        }

        @Override
        public WatchStream watch(long from, WatchOptions watched) {
            return filtered(((FilteredWatchStore) store).watch(from == 0 ? 0 : Math.max(from, revision + 1), watched));
        }

        private static WatchStream filtered(WatchStream stream) {
            return stream.map(response ->
                    new WatchResponse(response.revision(), visible(response.changes()), visible(response.previous())));
        }

        private static List<Entry> visible(List<Entry> entries) {
            return entries.stream()
                    .filter(entry -> !entry.key().startsWith(PREFIX))
                    .toList();
        }
    }
}
