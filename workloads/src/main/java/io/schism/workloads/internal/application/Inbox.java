package io.schism.workloads.internal.application;

import io.schism.checkers.spi.Records;
import io.schism.checkers.store.Entry;
import io.schism.workloads.client.ClientLibrary.Listener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects the notifications of one subscription, in the form that
 * {@link io.schism.checkers.internal.application} describes, until an operation records them. Thread-safe.
 */
final class Inbox implements Listener {
    private final long id;
    private final List<Object> heard = new ArrayList<>();
    private @Nullable Long createdNanos;
    private boolean ended;
    private volatile Runnable afterEvents = () -> {};

    Inbox(long id) {
        this.id = id;
    }

    /** Removes and returns the notifications so far. */
    synchronized List<Object> drain() {
        List<Object> drained = List.copyOf(heard);
        heard.clear();
        return drained;
    }

    /** Sets what the listener does after each delivery of events, on the library's thread. */
    void afterEvents(Runnable action) {
        afterEvents = action;
    }

    /** Returns whether a watch has been confirmed since its last error. */
    synchronized boolean isConfirmed() {
        return createdNanos != null;
    }

    synchronized boolean hasEnded() {
        return ended;
    }

    @Override
    public synchronized void created(long revision) {
        createdNanos = System.nanoTime();
        add("created", new Position(revision));
    }

    @Override
    public void events(List<Entry> events) {
        add("events", new Events(events.stream().map(Entry::json).toList()));
        afterEvents.run();
    }

    @Override
    public void progress(long revision) {
        add("progress", new Position(revision));
    }

    @Override
    public void renewed() {
        add("renewed", new Renewal());
    }

    @Override
    public void leader(Entry leader) {
        add("leader", new Leader(List.of(leader.json())));
    }

    @Override
    public synchronized void error(String message) {
        Optional<Long> age = Optional.ofNullable(createdNanos)
                .map(created -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - created));
        createdNanos = null;
        add("error", new Interruption(message, age));
    }

    @Override
    public synchronized void ended(String reason) {
        ended = true;
        add("ended", new Interruption(reason, Optional.empty()));
    }

    private synchronized void add(String type, Record content) {
        heard.add(Records.toJson(new Header(id, type), content));
    }

    private record Header(long id, String type) {}

    private record Position(long revision) {}

    private record Events(List<List<Object>> events) {}

    private record Renewal() {}

    private record Leader(List<List<Object>> entries) {}

    private record Interruption(String message, Optional<Long> streamMillis) {}
}
