package io.schism.results.spi.store;

import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonProperty;

/** Assembles faults from their events, as they happen or from the lines of {@code faults.jsonl}. Not thread-safe. */
final class FaultLog {
    private final Map<Long, List<Line>> events = new HashMap<>();
    private final Map<Long, FaultPeriod> faults = new TreeMap<>();

    /** A parsed line. Fields that do not apply to its event are null or empty. */
    record Line(
            long id,
            String event,
            long time,
            String fault,
            String variant,
            String name,
            List<String> targets,
            @Nullable Long at,
            @Nullable Double millis,
            List<String> down,
            List<List<String>> cut,
            @JsonProperty("verified") @Nullable Boolean verified,
            @JsonProperty("message") String message,
            @JsonProperty("measurements") @Nullable Map<String, Object> measurements,
            String problem) {}

    /**
     * Returns the planned faults in order of their ids, or none if the file is missing. Skips any line that a crash
     * has truncated.
     */
    static List<FaultPeriod> read(Path file) {
        FaultLog log = new FaultLog();
        JsonLines.read(file, Line.class).forEach(log::add);
        return log.faults();
    }

    /** Adds an event in the form in which it is stored, so that a run sees the same faults as its readers. */
    public void add(FaultEvent event) {
        Json.read(Json.line(event), Line.class).ifPresent(this::add);
    }

    private void add(Line line) {
        if (line.id != 0) {
            List<Line> lines = events.computeIfAbsent(line.id, id -> new ArrayList<>());
            lines.add(line);
            faults.put(line.id, window(lines));
        }
    }

    /** Returns the faults so far, in order of their ids. */
    public List<FaultPeriod> faults() {
        return List.copyOf(faults.values());
    }

    private static FaultPeriod window(List<Line> lines) {
        Map<String, Line> events = new HashMap<>();
        lines.forEach(line -> events.put(line.event, line));
        // Use the last line for the name and targets: the "planned" line has only a label such as partition@one.
        Line last = lines.get(lines.size() - 1);
        Line begun = events.get("begun");
        Line evidence = events.get("evidence");
        return new FaultPeriod(
                last.id,
                last.fault,
                last.variant,
                last.name,
                new FaultPeriod.Reach(
                        last.targets, begun == null ? List.of() : begun.down, begun == null ? List.of() : begun.cut),
                new FaultPeriod.Timing(
                        field(events.get("planned"), Line::at),
                        field(begun, Line::time),
                        field(events.get("healed"), Line::time),
                        field(begun, Line::millis),
                        last.time),
                new FaultPeriod.MeasuredEffect(
                        field(evidence, Line::verified),
                        evidence == null ? "" : evidence.message,
                        evidence == null || evidence.measurements == null ? Map.of() : evidence.measurements),
                lines.stream()
                        .map(Line::problem)
                        .filter(problem -> !problem.isEmpty())
                        .collect(Collectors.joining("; ")));
    }

    private static <T> @Nullable T field(@Nullable Line line, Function<Line, @Nullable T> member) {
        return line == null ? null : member.apply(line);
    }
}
