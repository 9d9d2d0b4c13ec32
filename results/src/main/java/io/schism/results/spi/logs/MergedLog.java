package io.schism.results.spi.logs;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.text.Formats;
import io.schism.results.spi.logtext.LogFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The logs of all nodes of a run, merged on the run's clock. Of long logs it holds only windows around the moments of
 * interest, so its size and the memory needed to read it are bounded. Immutable.
 */
public final class MergedLog {
    /** Matches the names of log files, including rotated ones. */
    public static final Pattern FILE_NAME = Pattern.compile(".*\\.(log|out|err)(\\.\\d+)?");

    /** The directory of a run that has a directory of logs for each instance of the user's application. */
    public static final String APPLICATION = "application";

    /** A log without lines. */
    public static final MergedLog EMPTY = new MergedLog(List.of(), Map.of(), List.of(), LogFormat.TEXT);

    private static final Pattern WORD = Pattern.compile("[\\w-]{4,}");

    /**
     * A time around which log lines matter.
     *
     * @param nanos nanoseconds since the start of the run
     * @param weight the width of its window relative to the others, above 0 and at most 1
     */
    public record Moment(long nanos, double weight) {}

    private record Source(String node, String path, long lines, List<LogEntry> entries) {}

    private record Row(int source, LogEntry entry, long omittedBefore) {}

    private final List<Source> sources;
    private final Map<String, String> nodeByMemberId;
    private final List<String> problems;
    private final LogFormat format;

    private MergedLog(
            List<Source> sources, Map<String, String> nodeByMemberId, List<String> problems, LogFormat format) {
        this.sources = sources;
        this.nodeByMemberId = nodeByMemberId;
        this.problems = problems;
        this.format = format;
    }

    /**
     * Reads the logs of a run's nodes and application. A file that cannot be read is named in {@link #extent}.
     *
     * @param origin the wall-clock time at which the run's clock was zero
     * @param maxBytes the size that the entries may take in a page
     */
    public static MergedLog read(Path run, Instant origin, LogFormat format, List<Moment> moments, long maxBytes) {
        List<String> problems = new ArrayList<>();
        List<Source> sources = new ArrayList<>();
        Map<String, String> nodeByMemberId = new HashMap<>();
        List<Path> files = new ArrayList<>(files(run.resolve("nodes"), problems));
        files.addAll(files(run.resolve(APPLICATION), problems));
        // Each file has its own share, so that a noisy node cannot displace the others. Small files go first, and pass
        // on what they do not need.
        long remaining = maxBytes;
        for (Path file : files.stream()
                .sorted(Comparator.comparingLong(log -> log.toFile().length()))
                .toList()) {
            Selection selection = new Selection(moments, Math.max(0, remaining) / (files.size() - sources.size()));
            LogReader reader = new LogReader(format, LogTimes.micros(origin), selection);
            Path relative = run.relativize(file);
            try {
                reader.read(file);
            } catch (IOException e) {
                problems.add(relative + " could not be read: " + e + ".");
            }
            String node = relative.getName(1).toString();
            reader.memberIds().forEach(id -> nodeByMemberId.put(id, node));
            List<LogEntry> entries = selection.entries();
            remaining -= entries.stream().mapToLong(LogEntry::bytes).sum();
            sources.add(new Source(node, relative.toString().replace('\\', '/'), reader.lines(), entries));
        }
        sources.sort(Comparator.comparing(Source::path));
        return new MergedLog(sources, nodeByMemberId, problems, format);
    }

    /** Returns the log files in the subdirectories of a directory. */
    public static List<Path> files(Path parent, List<String> problems) {
        return list(parent, problems).stream()
                .flatMap(node -> list(node, problems).stream())
                .filter(file ->
                        FILE_NAME.matcher(String.valueOf(file.getFileName())).matches()
                                && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                .toList();
    }

    private static List<Path> list(Path directory, List<String> problems) {
        try {
            return DirectoryTree.entries(directory);
        } catch (IOException | UncheckedIOException e) {
            problems.add(directory.getFileName() + " could not be listed: " + e + ".");
            return List.of();
        }
    }

    /** Returns whether there is no entry. */
    public boolean empty() {
        return sources.stream().allMatch(source -> source.entries().isEmpty());
    }

    /** Returns the format in which the logs were read. */
    public LogFormat format() {
        return format;
    }

    /** Returns the name of the node for each member ID that the logs state. */
    public Map<String, String> nodeByMemberId() {
        return Map.copyOf(nodeByMemberId);
    }

    /**
     * Returns up to 30 formatted entries around a time, in order and with their member IDs.
     *
     * @param nanos nanoseconds since the start of the run
     * @param terms entries that contain one of these are preferred
     */
    public List<String> excerpt(long nanos, Collection<String> terms) {
        LogExcerpt excerpt = new LogExcerpt(nanos / 1_000, terms);
        sources.forEach(source -> source.entries().forEach(entry -> excerpt.offer(source.node(), entry)));
        return excerpt.lines();
    }

    /** Returns sentences that say which lines are missing, or an empty string if none is. */
    public String extent() {
        long all = sources.stream().mapToLong(Source::lines).sum();
        long shown = sources.stream()
                .flatMap(source -> source.entries().stream())
                .mapToLong(LogEntry::lines)
                .sum();
        List<String> sentences = new ArrayList<>(problems);
        if (shown < all) {
            sentences.add(0, "This page holds " + Formats.count(shown) + " of " + Formats.count(all, "line") + ".");
        }
        sources.stream()
                .filter(source -> source.lines() > 0 && source.entries().isEmpty())
                .forEach(source -> sentences.add("None is from " + source.path() + "."));
        return String.join(" ", sentences);
    }

    /**
     * Returns the data for {@code logs.js}. An entry is an array of its time in microseconds, the index of its file,
     * its level, its line number, the number of lines omitted before it, its skew in microseconds, its text, and a
     * number that repeats of its message share.
     */
    public Data json() {
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < sources.size(); i++) {
            long next = 1;
            for (LogEntry entry : sources.get(i).entries()) {
                rows.add(new Row(i, entry, entry.line() - next));
                next = entry.line() + entry.lines();
            }
        }
        rows.sort(Comparator.comparingLong(row -> row.entry().time()));
        Map<String, Integer> templates = new HashMap<>();
        return new Data(
                sources.stream()
                        .map(source -> Map.of("node", source.node(), "path", source.path()))
                        .toList(),
                new TreeMap<>(nodeByMemberId),
                rows.stream().map(row -> json(row, templates)).toList());
    }

    private List<Object> json(Row row, Map<String, Integer> templates) {
        LogEntry entry = row.entry();
        return List.of(
                entry.time(),
                row.source(),
                entry.level().ordinal(),
                entry.line(),
                row.omittedBefore(),
                Math.abs(entry.skew()) < LogEntry.MIN_SKEW ? 0 : entry.skew(),
                withNodeNames(entry.text()),
                templates.computeIfAbsent(entry.template(), _ -> templates.size()));
    }

    private String withNodeNames(String text) {
        return nodeByMemberId.isEmpty()
                ? text
                : WORD.matcher(text)
                        .replaceAll(word ->
                                Matcher.quoteReplacement(nodeByMemberId.getOrDefault(word.group(), word.group())));
    }

    /** The data for {@code logs.js}; see {@link #json}. */
    public record Data(List<Map<String, String>> files, Map<String, String> members, List<List<Object>> entries) {}
}
