package io.schism.lockstep.spi.change;

import io.schism.checkers.UsageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The places that a unified diff changes in Go sources, without tests, comments and closing braces. Immutable. */
public final class UnifiedDiff {
    private static final Pattern HUNK = Pattern.compile("@@ -\\d+(?:,(\\d{1,9}))? \\+(\\d{1,9})(?:,(\\d{1,9}))? @@");
    private static final Pattern NO_CODE = Pattern.compile("[\\s(){},]*(//.*)?", Pattern.DOTALL);
    private static final Pattern INDENT = Pattern.compile("^[\\s}]*");

    private final Path path;
    private final Map<String, List<Place>> files = new TreeMap<>();

    /** A position in the new version of a file. Lines and columns count from 1, and columns are bytes. */
    record Place(int line, int column) implements Comparable<Place> {
        @Override
        public int compareTo(Place other) {
            return line == other.line ? Integer.compare(column, other.column) : Integer.compare(line, other.line);
        }
    }

    /** A line of a hunk. A deleted one has the number of the line that now follows it. */
    private record Row(char sign, int number, String text) {
        boolean isCode() {
            return !NO_CODE.matcher(text).matches();
        }

        Place start() {
            return new Place(
                    number,
                    text.length() - INDENT.matcher(text).replaceFirst("").length() + 1);
        }

        Place end() {
            return new Place(number, text.replaceFirst("\\s+//.*", "").length() + 1);
        }
    }

    private UnifiedDiff(Path path, List<String> lines) {
        this.path = path;
        String file = "";
        Iterator<String> rest = lines.iterator();
        while (rest.hasNext()) {
            String line = rest.next();
            Matcher hunk = HUNK.matcher(line);
            if (line.startsWith("+++ ")) {
                file = line.replaceFirst("^\\+{3} (b/)?", "").replaceFirst("\t.*", "");
            } else if (hunk.lookingAt()) {
                List<Row> rows = readHunk(hunk, rest);
                List<Place> places = placesIn(rows);
                if (file.endsWith(".go") && !file.endsWith("_test.go") && !places.isEmpty()) {
                    files.computeIfAbsent(file, first -> new ArrayList<>()).addAll(places);
                }
            }
        }
    }

    /**
     * Reads the output of {@code git diff}.
     *
     * @throws UsageException if the file cannot be read, or has another format
     */
    public static UnifiedDiff read(Path file) {
        try {
            // One character for each byte gives the columns that Go reports.
            List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
            if (!lines.isEmpty()
                    && lines.stream().noneMatch(line -> line.startsWith("+++ ") || line.startsWith("diff --git "))) {
                throw new UsageException(
                        "--diff: " + file + " is not a unified diff; write it with git diff --no-color");
            }
            return new UnifiedDiff(file, lines);
        } catch (IOException e) {
            throw new UsageException("--diff: cannot read " + file + "; write it with git diff", e);
        }
    }

    /** Returns the file that it was read from. */
    public Path path() {
        return path;
    }

    /** Returns the start of each added line and a place next to each deletion, by the path of the file. */
    Map<String, List<Place>> files() {
        return Collections.unmodifiableMap(files);
    }

    private static List<Row> readHunk(Matcher header, Iterator<String> rest) {
        int oldLines = Integer.parseInt(Objects.requireNonNullElse(header.group(1), "1"));
        int newLines = Integer.parseInt(Objects.requireNonNullElse(header.group(3), "1"));
        // An empty range names the line before it.
        int number = Integer.parseInt(header.group(2)) + (newLines == 0 ? 1 : 0);
        int end = number + newLines;
        List<Row> rows = new ArrayList<>();
        while ((oldLines > 0 || number < end) && rest.hasNext()) {
            String line = rest.next();
            Row row = line.isEmpty() ? new Row(' ', number, "") : new Row(line.charAt(0), number, line.substring(1));
            if (row.sign() != '\\') {
                oldLines -= row.sign() == '+' ? 0 : 1;
                number += row.sign() == '-' ? 0 : 1;
                rows.add(row);
            }
        }
        rows.removeIf(row -> row.text().isBlank() || row.text().strip().startsWith("//"));
        return rows;
    }

    private static List<Place> placesIn(List<Row> rows) {
        List<Place> places = new ArrayList<>();
        int start = 0;
        while (start < rows.size()) {
            List<Row> edit = rows.subList(start, rows.size()).stream()
                    .takeWhile(row -> row.sign() != ' ')
                    .toList();
            List<Place> added = edit.stream()
                    .filter(row -> row.sign() == '+' && row.isCode())
                    .map(Row::start)
                    .toList();
            places.addAll(added);
            if (added.isEmpty() && !edit.isEmpty()) {
                places.add(neighborOf(rows, start, start + edit.size()));
            }
            start += edit.size() + 1;
        }
        return places;
    }

    /** Prefers the end of the previous line, which is in the same block unless it closes one. */
    private static Place neighborOf(List<Row> rows, int start, int end) {
        if (start > 0 && rows.get(start - 1).isCode()) {
            return rows.get(start - 1).end();
        } else if (rows.get(start).start().column() == 1) {
            // The function after a deleted declaration has nothing to do with it, and no block has line 0.
            return new Place(0, 0);
        }
        return end < rows.size()
                ? rows.get(end).start()
                : new Place(rows.get(start).number(), 1);
    }
}
