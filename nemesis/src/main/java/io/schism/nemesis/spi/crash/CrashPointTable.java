package io.schism.nemesis.spi.crash;

import io.schism.base.spi.text.Formats;
import io.schism.nemesis.spi.crash.CrashPointEntry.Attempt;
import io.schism.nemesis.spi.crash.CrashPointEntry.CrashOutcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The crash points of a run with the outcome of each attempt, as the model of a section of the report. */
public record CrashPointTable(List<Row> rows) {
    public static final CrashPointTable EMPTY = new CrashPointTable(List.of());

    /** A crash point, with one cell for each {@link CrashMode}. */
    public record Row(String step, String situation, boolean hit, List<Cell> cells) {}

    /** The outcomes of one mode in words, and whether one deserves attention. */
    public record Cell(String text, boolean suspect) {}

    /**
     * Builds the table.
     *
     * @param earlier the IDs of the faults that began before the first violation; the last crash among them is marked
     */
    public static CrashPointTable of(List<CrashPointEntry> entries, Set<Long> earlier) {
        int suspect = attempts(entries)
                .map(Attempt::fault)
                .filter(id -> earlier.contains((long) id))
                .reduce(0, Math::max);
        Map<CrashPoint, List<CrashPointEntry>> byPoint = new TreeMap<>(Comparator.comparing(CrashPoint::situation)
                .thenComparing(point -> point.step().pattern())
                .thenComparing(point -> point.step().describe()));
        entries.forEach(entry -> byPoint.computeIfAbsent(entry.point(), point -> new ArrayList<>())
                .add(entry));
        List<Row> rows = new ArrayList<>();
        byPoint.forEach((point, own) -> rows.add(new Row(
                point.step().describe(),
                point.situation().id(),
                attempts(own).anyMatch(attempt -> attempt.outcome() != CrashOutcome.MISSED),
                Stream.of(CrashMode.values())
                        .map(mode -> mode.appliesTo(point.step())
                                ? cell(
                                        attempts(own)
                                                .filter(attempt -> attempt.mode() == mode)
                                                .toList(),
                                        suspect)
                                : new Cell("n/a", false))
                        .toList())));
        return new CrashPointTable(rows);
    }

    private static Stream<Attempt> attempts(List<CrashPointEntry> entries) {
        return entries.stream().map(CrashPointEntry::attempt).filter(Objects::nonNull);
    }

    private static Cell cell(List<Attempt> attempts, int suspect) {
        Map<String, Integer> counts = new TreeMap<>();
        for (Attempt attempt : attempts) {
            String outcome = switch (attempt.outcome()) {
                case MISSED -> "not reached";
                case RECOVERED -> "recovered";
                case NOT_RECOVERED -> attempt.node() + " was still down when the faults ended";
            };
            counts.merge(
                    outcome
                            + (attempt.fault() == suspect
                                    ? "; fault " + suspect + ", the last before the violation"
                                    : ""),
                    1,
                    Integer::sum);
        }
        return new Cell(
                counts.entrySet().stream()
                        .map(count -> (count.getValue() > 1 ? count.getValue() + " × " : "") + count.getKey())
                        .collect(Collectors.joining(", ")),
                attempts.stream()
                        .anyMatch(attempt ->
                                attempt.fault() == suspect || attempt.outcome() == CrashOutcome.NOT_RECOVERED));
    }

    /** Returns how many of the discovered points were hit, in one line. */
    public String describe() {
        List<Row> hit = rows.stream().filter(Row::hit).toList();
        return "hit " + hit.size() + " of " + Formats.count(rows.size(), "crash point") + ", and "
                + hit.stream().map(Row::step).distinct().count() + " of their "
                + Formats.count(rows.stream().map(Row::step).distinct().count(), "distinct step");
    }

    boolean any() {
        return !rows.isEmpty();
    }

    List<String> modes() {
        return Stream.of(CrashMode.values()).map(CrashMode::label).toList();
    }
}
