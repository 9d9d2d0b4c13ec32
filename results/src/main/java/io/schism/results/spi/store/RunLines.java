package io.schism.results.spi.store;

import io.schism.checkers.spi.replica.Observation;
import io.schism.nemesis.spi.crash.CrashPointEntry;
import io.schism.results.spi.format.CrashPointLine;
import io.schism.results.spi.format.IncidentLine;
import io.schism.results.spi.format.ReplicaLine;
import io.schism.results.spi.format.ResourceLine;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.run.Resources;
import java.nio.file.Path;
import java.util.List;

/**
 * The lines of a JSON Lines file of a run, as the values that the program uses. Immutable.
 *
 * @param <T> such a value
 */
public final class RunLines<T> {
    /** The lines of {@code replicas.jsonl}. */
    public static final RunLines<Observation> REPLICAS =
            ofRun(ReplicaLine.FORMAT.as(ReplicaLines::observation, ReplicaLines::of));

    /** The lines of {@code incidents.jsonl}. */
    public static final RunLines<Incident> INCIDENTS =
            ofRun(IncidentLine.FORMAT.as(IncidentLines::incident, IncidentLines::of));

    /** The lines of {@code resources.jsonl}. */
    public static final RunLines<Resources.Sample> RESOURCES = ofRun(ResourceLine.FORMAT.as(
            it -> new Resources.Sample(
                    it.time(), it.node(), it.memoryBytes(), it.openFiles(), it.dataBytes(), it.liveHeapBytes()),
            it -> new ResourceLine(
                    it.time(), it.node(), it.memoryBytes(), it.openFiles(), it.dataBytes(), it.liveHeapBytes())));

    /** The lines of {@code crash-points.jsonl}. Each has a version, because several runs can share the file. */
    public static final RunLines<CrashPointEntry> CRASH_POINTS =
            new RunLines<>(CrashPointLine.FORMAT.as(CrashPointLines::entry, CrashPointLines::of), true);

    private final StoredFormat<T> format;
    private final boolean versioned;

    private RunLines(StoredFormat<T> format, boolean versioned) {
        this.format = format;
        this.versioned = versioned;
    }

    /** Returns lines that the version of {@code run.json} covers. */
    static <T> RunLines<T> ofRun(StoredFormat<T> format) {
        return new RunLines<>(format, false);
    }

    /** Returns the line of a value, for {@link JsonLines} to write. */
    public Object line(T value) {
        return versioned ? format.write(value) : format.members(value);
    }

    /** Reads a file, as {@link JsonLines#read(Path, StoredFormat)} does. */
    public List<T> read(Path file) {
        return JsonLines.read(file, format);
    }

    T parse(String line) {
        return format.read(line);
    }
}
