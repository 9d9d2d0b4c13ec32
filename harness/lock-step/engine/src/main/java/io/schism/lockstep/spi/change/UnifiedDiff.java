package io.schism.lockstep.spi.change;

import io.schism.checkers.UsageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import shaded.schism.com.github.difflib.patch.AbstractDelta;
import shaded.schism.com.github.difflib.patch.Chunk;
import shaded.schism.com.github.difflib.unifieddiff.UnifiedDiffFile;
import shaded.schism.com.github.difflib.unifieddiff.UnifiedDiffParserException;
import shaded.schism.com.github.difflib.unifieddiff.UnifiedDiffReader;

/** The places that a unified diff changes in Go sources, without tests, comments and closing braces. Immutable. */
public final class UnifiedDiff {
    /** The reader logs each line that it rejects. This reference keeps the level of its logger from being reset. */
    private static final Logger READER_LOG = Logger.getLogger(UnifiedDiffReader.class.getName());

    private static final Pattern NO_CODE = Pattern.compile("[\\s(){},]*(//.*)?", Pattern.DOTALL);
    private static final Pattern OPENS_BLOCK = Pattern.compile(".*[{:]\\s*(//.*)?", Pattern.DOTALL);
    private static final Pattern ENDS_BLOCK = Pattern.compile("\\s*(}|case\\b|default:).*", Pattern.DOTALL);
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

    private UnifiedDiff(Path path, List<UnifiedDiffFile> changedFiles) {
        this.path = path;
        for (UnifiedDiffFile file : changedFiles) {
            String name = Objects.requireNonNullElse(file.getToFile(), "");
            List<Place> places = file.getPatch().getDeltas().stream()
                    .flatMap(hunk -> placesIn(rowsOf(hunk)).stream())
                    .toList();
            if (name.endsWith(".go") && !name.endsWith("_test.go") && !places.isEmpty()) {
                files.computeIfAbsent(name, first -> new ArrayList<>()).addAll(places);
            }
        }
    }

    /**
     * Reads the output of {@code git diff}.
     *
     * @throws UsageException if the file cannot be read, or has another format
     */
    public static UnifiedDiff read(Path file) {
        String malformed =
                "--diff: " + file + " is not a unified diff; write it with git diff --no-color, without --binary";
        READER_LOG.setLevel(Level.OFF);
        try {
            // The reader uses the default charset. One ASCII character for each byte keeps the columns that Go reports.
            byte[] text = Files.readString(file, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.US_ASCII);
            List<UnifiedDiffFile> changedFiles = UnifiedDiffReader.parseUnifiedDiff(new ByteArrayInputStream(text))
                    .getFiles();
            if (changedFiles.isEmpty() && text.length > 0) {
                throw new UsageException(malformed);
            }
            return new UnifiedDiff(file, changedFiles);
        } catch (UnifiedDiffParserException | NumberFormatException e) {
            throw new UsageException(malformed, e);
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

    /** Merges the old and the new lines of a hunk, without blank lines and comments. */
    private static List<Row> rowsOf(AbstractDelta<String> hunk) {
        Chunk<String> before = hunk.getSource();
        Chunk<String> after = hunk.getTarget();
        Set<Integer> deleted = Set.copyOf(before.getChangePosition());
        Set<Integer> added = Set.copyOf(after.getChangePosition());
        List<Row> rows = new ArrayList<>();
        int oldIndex = 0;
        int newIndex = 0;
        while (oldIndex < before.size() || newIndex < after.size()) {
            int number = after.getPosition() + newIndex + 1;
            if (deleted.contains(before.getPosition() + oldIndex + 1)) {
                rows.add(new Row('-', number, before.getLines().get(oldIndex++)));
            } else if (added.contains(number)) {
                rows.add(new Row('+', number, after.getLines().get(newIndex++)));
            } else {
                rows.add(new Row(' ', number, after.getLines().get(newIndex++)));
                oldIndex++;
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

    /**
     * Prefers the end of the previous line, which is in the same block unless it opens or closes one. Since Go 1.27, a
     * block that has statements starts at the first of them, and not at its brace.
     */
    private static Place neighborOf(List<Row> rows, int start, int end) {
        if (start > 0
                && end < rows.size()
                && OPENS_BLOCK.matcher(rows.get(start - 1).text()).matches()
                && !ENDS_BLOCK.matcher(rows.get(end).text()).matches()) {
            return rows.get(end).start();
        } else if (start > 0 && rows.get(start - 1).isCode()) {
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
