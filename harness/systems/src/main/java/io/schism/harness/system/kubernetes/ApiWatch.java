package io.schism.harness.system.kubernetes;

import io.schism.workloads.client.Ranges;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.Watches;
import io.schism.workloads.client.Watches.Batch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A watch that resumes like those of Kubernetes clients: the server ends each request after a timeout, and the next
 * request continues from the last delivered revision. The server sends a bookmark (a progress notification) shortly
 * before the timeout, so a short timeout yields many bookmarks.
 */
final class ApiWatch implements Watches.Watch {
    private static final int SECONDS = 3;

    private final ApiCalls calls;
    /** All events up to this revision have been delivered. */
    private long revision;

    private volatile Part part;

    ApiWatch(ApiCalls calls, long revision) {
        this.calls = calls;
        this.revision = revision;
        this.part = new Part(calls, after(revision));
    }

    @Override
    public Optional<Batch> next(Duration within) {
        Part current = part;
        String line = current.next(within);
        if (line != null) {
            Batch batch = ApiObject.told(line);
            revision = Math.max(revision, batch.revision());
            return Optional.of(batch);
        }
        if (current.ended) {
            part = new Part(calls, after(revision));
        }
        return Optional.empty();
    }

    private static String after(long revision) {
        return "resourceVersion=" + revision;
    }

    /**
     * Performs a streaming list. The server sends all objects, then concurrent changes, and then a bookmark that marks
     * the list as complete at its revision.
     */
    static Ranges.View list(ApiCalls calls) {
        Part part = new Part(calls, "sendInitialEvents=true&resourceVersionMatch=NotOlderThan");
        Map<String, Ranges.Entry> objects = new TreeMap<>();
        try {
            long end = System.nanoTime() + calls.deadline().toNanos();
            for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
                String line = part.next(Duration.ofNanos(left));
                if (line == null) {
                    break;
                }
                Batch batch = ApiObject.told(line);
                if (batch.progress()) {
                    return new Ranges.View(batch.revision(), List.copyOf(objects.values()));
                }
                for (Watches.Event event : batch.events()) {
                    event.value()
                            .ifPresentOrElse(
                                    value -> objects.put(event.key(), new Ranges.Entry(event.key(), 0, value)),
                                    () -> objects.remove(event.key()));
                }
            }
            throw new StoreException(
                    Kind.TIMEOUT,
                    "the list did not complete within " + calls.deadline().toMillis() + " ms",
                    null);
        } finally {
            part.answer.cancel(true);
        }
    }

    /** Does nothing, because API servers do not support progress requests. */
    @Override
    public void requestProgress() {}

    @Override
    public void close() {
        part.answer.cancel(true);
    }

    /** One HTTP watch request and the lines received from it. */
    private static final class Part implements Flow.Subscriber<String> {
        private static final String END = "";

        private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        private final CompletableFuture<?> answer;
        private final long latest;
        private volatile @Nullable Throwable broken;
        private boolean ended;

        /** Starts the request; {@code from} holds the query parameters that select the starting point. */
        Part(ApiCalls calls, String from) {
            latest = System.nanoTime()
                    + Duration.ofSeconds(SECONDS).plus(calls.deadline()).toNanos();
            answer = calls.stream(
                    ApiObject.PATH + "?watch=1&allowWatchBookmarks=true&timeoutSeconds=" + SECONDS + "&" + from, this);
            var unused = answer.whenComplete((none, failure) -> {
                if (failure != null) {
                    onError(failure);
                }
            });
        }

        /**
         * Returns the next line, or null if none arrives within the timeout or the server has ended the watch normally.
         *
         * @throws StoreException if the watch fails or outlives its server-side timeout
         */
        @Nullable String next(Duration within) {
            String line;
            try {
                line = lines.poll(within.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return null;
            }
            if (line == null && System.nanoTime() > latest) {
                throw new StoreException(
                        Kind.TIMEOUT, "the watch received no data and outlived its server-side timeout", null);
            }
            if (line == null || !line.equals(END)) {
                return line;
            }
            ended = true;
            Throwable cause = broken;
            if (cause != null) {
                throw ApiCalls.broken(cause.getCause() == null ? cause : cause.getCause());
            }
            return null;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(String line) {
            if (!line.isEmpty()) {
                lines.add(line);
            }
        }

        @Override
        public void onError(Throwable failure) {
            broken = failure;
            lines.add(END);
        }

        @Override
        public void onComplete() {
            lines.add(END);
        }
    }
}
