package io.schism.results.spi.store;

import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.format.FaultLine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Assembles faults from their events, as they happen or from the lines of {@code faults.jsonl}. Not thread-safe. */
final class FaultLog {
    private final Map<Long, List<FaultLine>> events = new HashMap<>();
    private final Map<Long, FaultPeriod> faults = new TreeMap<>();

    /**
     * Returns the planned faults in order of their ids, or none if the file is missing. Skips any line that a crash
     * has truncated.
     */
    static List<FaultPeriod> read(Path file) {
        FaultLog log = new FaultLog();
        JsonLines.read(file, FaultLine.FORMAT).forEach(log::add);
        return log.faults();
    }

    /** Adds an event in the form in which it is stored, so that a run sees the same faults as its readers. */
    public void add(FaultEvent event) {
        add(FaultLines.of(event));
    }

    private void add(FaultLine line) {
        if (line.id() != 0 && !line.fault().equals(ApplicationEvents.FAULT_FAMILY)) {
            List<FaultLine> lines = events.computeIfAbsent(line.id(), id -> new ArrayList<>());
            lines.add(line);
            faults.put(line.id(), window(lines));
        }
    }

    /** Returns the faults so far, in order of their ids. */
    public List<FaultPeriod> faults() {
        return List.copyOf(faults.values());
    }

    private static FaultPeriod window(List<FaultLine> lines) {
        Map<String, FaultLine> events = new HashMap<>();
        lines.forEach(line -> events.put(line.event(), line));
        // Use the last line for the name and targets: the "planned" line has only a label such as partition@one.
        FaultLine last = lines.getLast();
        FaultLine begun = events.get("begun");
        FaultLine evidence = events.get("evidence");
        return new FaultPeriod(
                last.id(),
                last.fault(),
                last.variant(),
                StoredEffects.read(last.effects(), last.fault(), last.variant()),
                last.name(),
                new FaultPeriod.Reach(
                        last.targets(),
                        begun == null ? List.of() : begun.down(),
                        begun == null ? List.of() : begun.cut()),
                new FaultPeriod.Timing(
                        field(events.get("planned"), FaultLine::at),
                        field(begun, FaultLine::time),
                        field(events.get("healed"), FaultLine::time),
                        field(begun, FaultLine::millis),
                        last.time()),
                new FaultPeriod.MeasuredEffect(
                        field(evidence, FaultLine::verified),
                        Objects.requireNonNullElse(field(evidence, FaultLine::message), ""),
                        Objects.requireNonNullElse(field(evidence, FaultLine::measurements), Map.of())),
                lines.stream()
                        .map(FaultLine::problem)
                        .filter(problem -> !problem.isEmpty())
                        .collect(Collectors.joining("; ")));
    }

    private static <T> @Nullable T field(@Nullable FaultLine line, Function<FaultLine, @Nullable T> member) {
        return line == null ? null : member.apply(line);
    }
}
