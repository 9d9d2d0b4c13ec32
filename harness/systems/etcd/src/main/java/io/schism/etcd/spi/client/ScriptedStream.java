package io.schism.etcd.spi.client;

import io.schism.checkers.store.StreamStep;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import shaded.schism.io.etcd.jetcd.api.WatchCreateRequest;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;

/**
 * A watch that a script of {@link StreamStep}s opens. It gets the first watch_id that the member assigns, and the
 * events of the other watches are discarded. Not thread-safe, except for {@link #close}.
 */
final class ScriptedStream implements WatchSource {

    private static final long ASSIGNED_ID = 0;
    private static final int WINDOW_BYTES = 16_384;
    private static final int IDLE_BATCH = 24;

    /** Longer than the interval at which etcd catches watches up. */
    private static final Duration WAIT = Duration.ofMillis(150);

    private static final WatchCreateRequest IDLE =
            WatchCreateRequest.newBuilder().setKey(Bytes.of("idle")).build();

    private final PinnedChannel channel;
    private final GrpcWatchStream stream;
    private long lastId = 1;

    /** Runs the script on a connection of its own, so that an unread stream blocks no other client. */
    ScriptedStream(PinnedChannel shared, WatchCreateRequest watch, List<StreamStep> script) {
        channel = shared.withWindow(WINDOW_BYTES);
        stream = GrpcWatchStream.openPaused(channel, ASSIGNED_ID, false);
        // Periodic notifications would cover for progress requests that the member ignores.
        WatchCreateRequest silent = watch.toBuilder().setProgressNotify(false).build();
        try {
            var _ = EtcdMembers.status(channel); // connects, so that no step waits in the client
            script.forEach(step -> perform(step, silent));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void perform(StreamStep step, WatchCreateRequest watch) {
        switch (step) {
            case WATCH -> stream.create(watch, ASSIGNED_ID);
            case READ -> {
                stream.resume();
                stream.awaitConfirmation(channel.timeout());
            }
            case DUPLICATE -> stream.create(watch, ++lastId);
            case FILL ->
                List.of(StreamStep.DUPLICATE, StreamStep.DUPLICATE, StreamStep.WAIT)
                        .forEach(part -> perform(part, watch));
            case IDLE -> {
                for (int i = 0; i < IDLE_BATCH; i++) {
                    stream.create(IDLE, ++lastId);
                }
            }
            case EMPTY_RANGE ->
                stream.createInvalid(IDLE.toBuilder().setRangeEnd(IDLE.getKey()).build(), ++lastId);
            case TAKEN_ID -> {
                stream.create(IDLE, ++lastId);
                stream.createInvalid(watch, lastId);
            }
            case CANCEL -> stream.cancel(lastId);
            case PROGRESS -> stream.sendProgressRequest();
            case WAIT -> Polling.sleep(WAIT);
        }
    }

    @Override
    public Optional<WatchResponse> next(Duration timeout) {
        return stream.next(timeout);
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
