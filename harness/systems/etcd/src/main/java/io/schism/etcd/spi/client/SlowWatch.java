package io.schism.etcd.spi.client;

import io.schism.grpc.spi.PinnedChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import shaded.schism.io.etcd.jetcd.api.WatchCreateRequest;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;

/**
 * A watch whose client does not read the stream for a while. Rival watches of the same keys fill the stream's buffers,
 * so that the member must hold events back, and deliver them later without a gap. The rivals' events are discarded.
 *
 * <p>Late in the pause, half of the rivals are cancelled, and every second watch is only then created, on a stream that
 * is already full and with the watch_id of a cancelled watch. The other rivals are cancelled soon after the pause. Not
 * thread-safe, except for {@link #close}.
 */
final class SlowWatch implements WatchSource {
    private static final int WATCHES = 16;
    private static final int WINDOW_BYTES = 16_384;
    private static final long RIVALRY_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final PinnedChannel channel;
    private final GrpcWatchStream stream;
    private final WatchCreateRequest watch;
    private final long id;
    private final boolean late;
    private final long pauseNanos;
    private final long start = System.nanoTime();
    private Stage stage = Stage.FILLING;

    private enum Stage {
        FILLING,
        FULL,
        READING,
        ALONE
    }

    /** Opens the stream on a connection of its own, so that the pause blocks no other client. */
    SlowWatch(PinnedChannel shared, WatchCreateRequest watch, Duration pause) {
        this.channel = shared.withWindow(WINDOW_BYTES);
        this.watch = watch;
        this.id = 1 + pause.toMillis() / 2 % WATCHES;
        this.late = pause.toMillis() % 2 == 0;
        this.pauseNanos = pause.toNanos();
        this.stream = GrpcWatchStream.openPaused(channel, id, late);
        for (long each = 1; each <= WATCHES; each++) {
            stream.create(each == id && late ? predecessor(watch) : watch, each);
        }
    }

    /**
     * Returns the idle watch whose watch_id is reused. Its prev_kv differs, and must not carry over. It is
     * idle because etcd would pass its events on; see {@code docs/found/etcd-reused-watch-id.md}.
     */
    private static WatchCreateRequest predecessor(WatchCreateRequest watch) {
        return WatchCreateRequest.newBuilder()
                .setKey(Bytes.of("idle"))
                .setPrevKv(!watch.getPrevKv())
                .build();
    }

    @Override
    public Optional<WatchResponse> next(Duration timeout) {
        long elapsed = System.nanoTime() - start;
        if (stage == Stage.FILLING && elapsed >= pauseNanos * 2 / 3) {
            stage = Stage.FULL;
            cancelRivals(0);
            if (late) {
                stream.cancel(id);
                stream.create(watch, id);
            }
        } else if (stage == Stage.FULL && elapsed >= pauseNanos) {
            stage = Stage.READING;
            stream.resume();
        } else if (stage == Stage.READING && elapsed >= pauseNanos + RIVALRY_NANOS) {
            stage = Stage.ALONE;
            cancelRivals(1);
        }
        return stream.next(timeout);
    }

    private void cancelRivals(int parity) {
        for (long each = 1; each <= WATCHES; each++) {
            if (each != id && each % 2 == parity) {
                stream.cancel(each);
            }
        }
    }

    @Override
    public int available() {
        return stream.available();
    }

    @Override
    public void requestProgress() {
        stream.requestProgress();
    }

    @Override
    public void close() {
        stream.close();
        channel.close();
    }
}
