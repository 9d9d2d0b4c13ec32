package io.schism.core.internal.request;

import io.schism.core.spi.run.LiveCluster;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.ApplicationEvents.Event;
import io.schism.results.spi.logs.MergedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Writes the log of each instance of the user's application, and keeps the latest events for the report. Thread-safe. */
public final class ApplicationLog {
    /** The name under which the test itself logs. */
    public static final String TEST = "test";

    private static final int MAX_EVENTS = 1_000;
    private static final int MAX_EVENT_LENGTH = 200;

    private final LiveCluster cluster;
    private final Deque<Event> events = new ArrayDeque<>();

    ApplicationLog(LiveCluster cluster) {
        this.cluster = cluster;
    }

    /** Appends a line to the log of an instance. */
    public synchronized void output(String instance, String line) {
        Path directory =
                cluster.directory().path().resolve(MergedLog.APPLICATION).resolve(instance);
        Instant now = Objects.requireNonNull(cluster.info().origin()).plusNanos(cluster.nanos());
        try {
            Files.createDirectories(directory);
            Files.write(
                    directory.resolve("output.log"),
                    (now + " " + line + "\n").getBytes(StandardCharsets.UTF_8),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the log in " + directory, e);
        }
    }

    /** Logs a line and puts it on the timeline. */
    public void event(String instance, String text) {
        String label = text.length() > MAX_EVENT_LENGTH ? text.substring(0, MAX_EVENT_LENGTH) + "…" : text;
        add(new Event(instance, label, cluster.nanos(), Optional.empty()));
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
