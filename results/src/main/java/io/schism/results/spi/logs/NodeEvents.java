package io.schism.results.spi.logs;

import io.schism.results.spi.logs.LogTimes.Growth;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.run.NodeEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Reads the {@linkplain LogFormat#event events} from the node logs of a run. */
public final class NodeEvents {
    /** Lines of one kind within this period are one event, which bounds the events of a noisy log. */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Path file;
    private final long originMicros;
    private final LogFormat format;
    private final List<NodeEvent> events = new ArrayList<>();
    private long lines;

    private NodeEvents(Path file, Instant origin, LogFormat format) {
        this.file = file;
        this.originMicros = LogTimes.micros(origin);
        this.format = format;
    }

    /**
     * Returns the events in {@code nodes/NODE/} of a run directory, in chronological order. A log that cannot be read
     * has no events, so the violations that they would explain remain unexplained.
     *
     * @param origin the wall-clock time at which the run's clock was zero
     */
    public static List<NodeEvent> read(Path run, Instant origin, LogFormat format) {
        return MergedLog.files(run.resolve("nodes"), new ArrayList<>()).stream()
                .flatMap(file -> new NodeEvents(run.relativize(file), origin, format).readFrom(run).stream())
                .sorted(Comparator.comparingLong(NodeEvent::time))
                .toList();
    }

    private List<NodeEvent> readFrom(Path run) {
        try {
            LogReader.forEachLine(run.resolve(file), (line, growth) -> {
                lines++;
                format.event(line).ifPresent(kind -> time(line, growth).ifPresent(time -> add(kind, time)));
            });
            return events;
        } catch (IOException unreadable) {
            return List.of(); // the report's log section names the file
        }
    }

    /** Returns the line's timestamp, moved into the interval in which it was written if the clock was skewed. */
    private Optional<Long> time(String line, Optional<Growth> growth) {
        Optional<Long> stated = format.parseLine(line).timestamp().map(LogTimes::micros);
        return growth.map(when -> Math.max(when.from(), Math.min(stated.orElse(when.to()), when.to())))
                .or(() -> stated)
                .map(micros -> TimeUnit.MICROSECONDS.toNanos(micros - originMicros));
    }

    private void add(NodeEvent.Kind kind, long time) {
        NodeEvent last = events.isEmpty() ? null : events.getLast();
        if (last != null && last.kind() == kind && Math.abs(time - last.time()) < BURST_NANOS) {
            events.set(
                    events.size() - 1, new NodeEvent(last.node(), kind, last.time(), last.count() + 1, last.source()));
        } else {
            events.add(new NodeEvent(file.getName(1).toString(), kind, time, 1, file + ":" + lines));
        }
    }
}
