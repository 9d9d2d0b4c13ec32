package io.schism.etcd.spi.client;

import io.schism.base.spi.thread.Deadline;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.spi.client.WrongResponseException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.io.etcd.jetcd.api.Event;
import shaded.schism.io.etcd.jetcd.api.WatchCancelRequest;
import shaded.schism.io.etcd.jetcd.api.WatchCreateRequest;
import shaded.schism.io.etcd.jetcd.api.WatchGrpc;
import shaded.schism.io.etcd.jetcd.api.WatchProgressRequest;
import shaded.schism.io.etcd.jetcd.api.WatchRequest;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;
import shaded.schism.io.grpc.stub.ClientCallStreamObserver;

/** A gRPC watch stream to one member that returns etcd's raw responses. Not thread-safe, except for {@link #close}. */
final class GrpcWatchStream implements WatchSource {
    // The numbers of watch_id and fragment in a WatchCreateRequest, and of fragment in a WatchResponse.
    static final int WATCH_ID_FIELD = 7;
    private static final int FRAGMENT_REQUEST_FIELD = 8;
    private static final int FRAGMENT_FIELD = 7;

    private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();
    private final ClientCallStreamObserver<WatchRequest> requests;

    /** Responses that arrived while other watches on this stream were still being created. */
    private final Queue<WatchResponse> buffered = new ArrayDeque<>();

    private @Nullable RuntimeException failure;

    /** The events of the fragments that have arrived so far. Used only by the I/O thread. */
    private final List<Event> fragments = new ArrayList<>();

    /** The revision at which the member confirmed each watch. */
    private final List<Long> createdAt = new ArrayList<>();

    private volatile boolean confirmed;

    /** The number of requested watches that the member has yet to reject. */
    private final AtomicInteger invalidWatches = new AtomicInteger();

    /** The revision of the last progress notification before the confirmation. Used only by the I/O thread. */
    private long earlyProgress;

    /** The watch_id of each watch whose cancellation the member has confirmed. Used only by the I/O thread. */
    private final Set<Long> cancelled = new HashSet<>();

    /** A watch response, or the error that ended the stream. */
    private record Signal(
            @Nullable WatchResponse message, @Nullable RuntimeException end) {}

    private GrpcWatchStream(PinnedChannel channel, Map<String, String> headers) {
        requests = channel.stream(
                WatchGrpc.getWatchMethod(), headers, this::arrived, end -> signals.add(new Signal(null, end)));
    }

    private GrpcWatchStream(PinnedChannel channel, long id, boolean reused) {
        requests = channel.pausedStream(
                WatchGrpc.getWatchMethod(),
                message -> select(message, id, reused),
                end -> signals.add(new Signal(null, end)));
    }

    /**
     * Opens a stream without watches that is not read until {@link #resume}, and then reports only one watch. It fails
     * with a {@link WrongResponseException} if any other watch delivers events after its cancellation.
     *
     * @param reused whether that watch gets the watch_id of an earlier one, which has no events and is cancelled first
     */
    static GrpcWatchStream openPaused(PinnedChannel channel, long id, boolean reused) {
        return new GrpcWatchStream(channel, id, reused);
    }

    private void select(WatchResponse message, long selected, boolean reused) {
        long id = message.getWatchId();
        boolean firstCancellation = message.getCanceled()
                && message.getCompactRevision() == 0
                && id != StoreRpcs.ALL_WATCHES
                && cancelled.add(id);
        if (id != selected && id != StoreRpcs.ALL_WATCHES) {
            if (cancelled.contains(id) && message.getEventsCount() > 0) {
                String problem = "delivered events of watch_id " + id + " after it had confirmed their cancellation";
                signals.add(new Signal(null, new WrongResponseException(problem)));
            }
        } else if (message.getCreated() && !message.getCanceled()) {
            confirmed = !reused || cancelled.contains(id);
        } else if (message.getCreated() && invalidWatches.get() > 0) {
            invalidWatches.decrementAndGet();
        } else if (id == StoreRpcs.ALL_WATCHES && !message.getCanceled() && !confirmed) {
            earlyProgress = message.getHeader().getRevision();
        } else if (earlyProgress > 0
                && message.getEventsCount() > 0
                && message.getEvents(0).getKv().getModRevision() <= earlyProgress) {
            String problem = "reported progress to revision " + earlyProgress
                    + " before it confirmed the watch, and then delivered revision "
                    + message.getEvents(0).getKv().getModRevision();
            signals.add(new Signal(null, new WrongResponseException(problem, "progress-before-confirmation")));
        } else if (!(reused && firstCancellation)) {
            arrived(message);
        }
    }

    void resume() {
        requests.request(Integer.MAX_VALUE);
    }

    /** Creates a watch with the given watch_id, without waiting for the member's confirmation. */
    void create(WatchCreateRequest watch, long id) {
        requests.onNext(WatchRequest.newBuilder()
                .setCreateRequest(watch.toBuilder().mergeUnknownFields(UnknownFields.of(WATCH_ID_FIELD, id)))
                .build());
    }

    /** Requests a watch that the member must reject, without any effect on the others. */
    void createInvalid(WatchCreateRequest watch, long id) {
        invalidWatches.incrementAndGet();
        create(watch, id);
    }

    /** Blocks until the member has confirmed the reported watch. */
    void awaitConfirmation(Duration timeout) {
        Deadline end = Deadline.after(timeout);
        while (!confirmed) {
            if (end.passed() || Thread.currentThread().isInterrupted()) {
                throw notCreated(timeout);
            }
            receive(Duration.ofMillis(5)).ifPresent(buffered::add);
        }
    }

    private static StoreException notCreated(Duration timeout) {
        return new StoreException(Kind.TIMEOUT, "watch was not created within " + timeout.toMillis() + " ms", null);
    }

    void cancel(long id) {
        requests.onNext(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
    }

    /** Returns a watch whose large responses the member may split into fragments, which this class joins again. */
    static WatchCreateRequest fragmented(WatchCreateRequest watch) {
        return watch.toBuilder()
                .mergeUnknownFields(UnknownFields.of(FRAGMENT_REQUEST_FIELD, 1))
                .build();
    }

    private void arrived(WatchResponse message) {
        if (UnknownFields.isTrue(message, FRAGMENT_FIELD)) {
            fragments.addAll(message.getEventsList());
        } else if (fragments.isEmpty()) {
            signals.add(new Signal(message, null));
        } else {
            fragments.addAll(message.getEventsList());
            signals.add(new Signal(
                    message.toBuilder().clearEvents().addAllEvents(fragments).build(), null));
            fragments.clear();
        }
    }

    /** Returns the revision at which the member confirmed a watch, by its index in the list given to {@link #open}. */
    long createdAt(int watch) {
        return createdAt.get(watch);
    }

    /** Opens watches that the member cancels after about three election timeouts without a leader. */
    static GrpcWatchStream openRequiringLeader(PinnedChannel channel, List<WatchCreateRequest> watches) {
        return open(channel, Map.of("hasleader", "true"), watches);
    }

    /** Opens watches on one stream, and blocks until the member confirms them. Their responses are interleaved. */
    static GrpcWatchStream open(PinnedChannel channel, List<WatchCreateRequest> watches) {
        return open(channel, Map.of(), watches);
    }

    private static GrpcWatchStream open(
            PinnedChannel channel, Map<String, String> headers, List<WatchCreateRequest> watches) {
        GrpcWatchStream stream = new GrpcWatchStream(channel, headers);
        try {
            watches.forEach(watch -> stream.requests.onNext(
                    WatchRequest.newBuilder().setCreateRequest(watch).build()));
            stream.awaitCreated(watches.size(), channel.timeout());
            return stream;
        } catch (StoreException e) {
            stream.close();
            throw e;
        }
    }

    /**
     * Builds the request that creates a watch.
     *
     * @param key the first key
     * @param end the exclusive {@code range_end}
     * @param from the {@code start_revision}
     * @param previous whether events include {@code prev_kv}
     */
    static WatchCreateRequest watch(ByteString key, ByteString end, long from, boolean previous) {
        if (from < 1) {
            throw new IllegalArgumentException("revision (" + from
                    + ") must be at least 1; 0 would start at the current revision and skip earlier events");
        }
        return WatchCreateRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(end)
                .setStartRevision(from)
                .setPrevKv(previous)
                .setProgressNotify(true)
                .build();
    }

    private void awaitCreated(int watches, Duration timeout) {
        Deadline end = Deadline.after(timeout);
        for (int created = 0; created < watches; ) {
            WatchResponse message = receive(end.remaining()).orElseThrow(() -> notCreated(timeout));
            if (message.getCreated()) {
                created++;
                createdAt.add(message.getHeader().getRevision());
            } else {
                buffered.add(message);
            }
        }
        confirmed = true;
    }

    @Override
    public Optional<WatchResponse> next(Duration timeout) {
        return buffered.isEmpty() ? receive(timeout) : Optional.of(buffered.remove());
    }

    @Override
    public int available() {
        return buffered.size() + signals.size();
    }

    private Optional<WatchResponse> receive(Duration timeout) {
        if (failure != null) {
            throw failure;
        }
        Signal signal;
        try {
            signal = signals.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
        if (signal == null) {
            return Optional.empty();
        }
        WatchResponse message = signal.message();
        if (signal.end() != null) {
            failure = signal.end();
        } else if (message != null && message.getCanceled()) {
            failure = EtcdErrors.ofCanceledWatch(message);
        }
        if (failure != null) {
            throw failure;
        }
        return Optional.ofNullable(message);
    }

    /** Does nothing until the watch is confirmed, which avoids the known bug etcd-early-progress. */
    @Override
    public void requestProgress() {
        if (confirmed) {
            sendProgressRequest();
        }
    }

    void sendProgressRequest() {
        requests.onNext(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
    }

    @Override
    public void close() {
        requests.cancel("closed by the client", null);
    }
}
