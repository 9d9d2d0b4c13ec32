package io.schism.core.internal.logs;

import io.schism.base.spi.crash.CrashParser;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.results.spi.logs.MergedLog;
import io.schism.results.spi.logtext.LogFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reports the uncaught exceptions and panics in the node logs of a run as notes. The notes do not change the verdict,
 * because a process can survive an uncaught exception. {@link io.schism.core.internal.supervisor.Supervisor} reports
 * exits.
 */
public final class NodeLogScan {
    private static final int MAX_NOTES = 5;
    private static final int MAX_LINE_BYTES = 2_000;
    private static final int MAX_QUOTE_LENGTH = 300;
    /** Matches numbers and memory addresses, which differ between occurrences of the same failure. */
    private static final Pattern NUMBER = Pattern.compile("\\d\\p{XDigit}*+");

    private final Map<String, Failure> failures = new LinkedHashMap<>();
    private final List<String> unreadable = new ArrayList<>();
    private long omitted;

    /** All occurrences of one failure, with the text and location of the first. */
    private static final class Failure {
        final String text;
        final String location;
        final Set<String> nodes = new LinkedHashSet<>();
        long count;

        Failure(String text, String location) {
            this.text = text;
            this.location = location;
        }

        String describe() {
            return "uncaught exception or panic on " + String.join(", ", nodes)
                    + (count > 1 ? " (" + Formats.count(count) + " times)" : "") + ": " + text + " (" + location + ")";
        }
    }

    private NodeLogScan() {}

    /** Returns one note for each distinct failure in the logs under {@code nodes/NODE/} of a run directory. */
    public static List<String> notes(Path run) {
        NodeLogScan scan = new NodeLogScan();
        for (Path node : scan.list(run.resolve("nodes"))) {
            for (Path file : scan.list(node)) {
                if (MergedLog.FILE_NAME.matcher(file.getFileName().toString()).matches() && Files.isRegularFile(file)) {
                    scan.read(node.getFileName().toString(), file, run.relativize(file));
                }
            }
        }
        List<String> notes = new ArrayList<>();
        scan.failures.values().forEach(failure -> notes.add(failure.describe()));
        if (scan.omitted > 0) {
            notes.add("uncaught exceptions or panics not listed here: " + Formats.count(scan.omitted)
                    + "; see the logs under nodes/");
        }
        notes.addAll(scan.unreadable);
        return notes;
    }

    private List<Path> list(Path directory) {
        try {
            return DirectoryTree.entries(directory);
        } catch (IOException | UncheckedIOException e) {
            unreadable.add(directory + " was not searched for uncaught exceptions: " + e);
            return List.of();
        }
    }

    private void read(String node, Path file, Path name) {
        CrashParser parser = new CrashParser((text, line) -> add(node, text, name + ":" + line));
        try {
            LogFile.forEachLine(file, MAX_LINE_BYTES, (line, number, end) -> parser.accept(line, number));
        } catch (IOException e) {
            unreadable.add(name + " was not searched for uncaught exceptions: " + e);
        }
        parser.finish();
    }

    private void add(String node, String text, String location) {
        String quote = Texts.blankControls(Texts.truncate(text, MAX_QUOTE_LENGTH));
        String key = NUMBER.matcher(quote).replaceAll("0");
        Failure failure = failures.get(key);
        if (failure == null) {
            if (failures.size() == MAX_NOTES) {
                omitted++;
                return;
            }
            failure = new Failure(quote, location);
            failures.put(key, failure);
        }
        failure.nodes.add(node);
        failure.count++;
    }
}
