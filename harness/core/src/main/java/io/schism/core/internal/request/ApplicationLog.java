package io.schism.core.internal.request;

import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Texts;
import io.schism.core.spi.run.LiveCluster;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.ApplicationEvents.Event;
import io.schism.results.spi.logs.MergedLog;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Writes the log of each instance of the user's application, and keeps the latest events for the report. Thread-safe.
 */
public final class ApplicationLog {
    /** The name under which the test itself logs. */
    public static final String TEST = "test";

    private static final int MAX_EVENTS = 1_000;
    private static final int MAX_EVENT_LENGTH = 200;

    private final Path directory;
    private final Instant origin;
    private final LongSupplier clock;
    private final Map<String, OutputStream> files = new HashMap<>();
    private final Deque<Event> events = new ArrayDeque<>();
    private boolean closed;

    /** Creates the logs of a run whose clock counts nanoseconds from {@code origin}. */
    ApplicationLog(Path runDirectory, Instant origin, LongSupplier clock) {
        directory = runDirectory.resolve(MergedLog.APPLICATION);
        this.origin = origin;
        this.clock = clock;
    }

    static ApplicationLog of(LiveCluster cluster) {
        return new ApplicationLog(
                cluster.directory().path(),
                Objects.requireNonNull(cluster.info().origin()),
                cluster::nanos);
    }

    /** Appends a line to the log of an instance. */
    public synchronized void output(String instance, String line) {
        Instant now = origin.plusNanos(clock.getAsLong());
        try {
            fileOf(instance).write((now + " " + Secrets.blankProse(line) + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the log in " + directory.resolve(instance), e);
        }
        if (closed) {
            close();
        }
    }

    private OutputStream fileOf(String instance) throws IOException {
        OutputStream file = files.get(instance);
        if (file == null) {
            Path path = Files.createDirectories(directory.resolve(instance)).resolve("output.log");
            // Not a channel, which the interrupt of one thread would close for all.
            file = new FileOutputStream(path.toFile(), true);
            files.put(instance, file);
        }
        return file;
    }

    /** Closes the files. A later line is still written, but leaves no file open. Idempotent. */
    synchronized void close() {
        closed = true;
        try {
            for (OutputStream file : files.values()) {
                file.close();
            }
            files.clear();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close the logs in " + directory, e);
        }
    }

    /** Logs a line and puts it on the timeline. */
    public void event(String instance, String text) {
        event(instance, text, clock.getAsLong());
    }

    /** Like {@link #event(String, String)}, with the time on the timeline. */
    public void event(String instance, String text, long nanos) {
        String label = Texts.truncate(text, MAX_EVENT_LENGTH);
        add(new Event(instance, label, nanos, Optional.empty()));
        output(instance, text);
    }

    /** Puts an event on the timeline. Faults are never displaced. */
    public synchronized void add(Event event) {
        if (events.size() >= MAX_EVENTS) {
            events.stream().filter(old -> !old.isFault()).findFirst().ifPresent(events::remove);
        }
        events.add(event);
    }

    synchronized ApplicationEvents events() {
        return new ApplicationEvents(List.copyOf(events));
    }
}
