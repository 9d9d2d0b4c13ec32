package io.schism.base.spi.linkage;

import io.schism.base.spi.linkage.Thrown.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the first linkage error in the log of a JVM, line by line. Not thread-safe.
 *
 * <p>Libraries probe for optional classes and native code, and log the failure as a warning or below. Therefore, an
 * error counts only if it was uncaught or logged as an error. A missing method or field also counts in a warning or
 * without a level. An error is <em>handled</em> unless it was uncaught or {@link Linkage#log} wrote it, and the caller
 * may tolerate handled errors.
 */
public final class LinkageLog {
    private static final int MAX_LINE_LENGTH = 2_000;
    private static final int MAX_TRACE_LINES = 1_000;
    private static final String CAUSED_BY = "Caused by: ";

    private static final String MISMATCHES = "NoSuchMethod|NoSuchField|AbstractMethod|IncompatibleClassChange";
    private static final Pattern LINKAGE_ERROR = Pattern.compile("java\\.lang\\.(?:(" + MISMATCHES
            + ")|Linkage|NoClassDefFound|ExceptionInInitializer|UnsupportedClassVersion|ClassFormat|ClassCircularity"
            + "|Verify|IllegalAccess|Instantiation|UnsatisfiedLink|BootstrapMethod)Error\\b");

    private static final Pattern LEVEL = Pattern.compile("(?<error>^Exception in thread |^Error: |"
            + level("ERROR|FATAL|SEVERE") + ")|(?<verbose>" + level("INFO|DEBUG|TRACE|FINE[RST]*") + ")|"
            + level("WARN(?:ING)?"));
    private static final List<String> UNHANDLED = List.of("Exception in thread ", "Error: ", Linkage.LOG_MESSAGE);

    private static final Pattern THROWABLE = Pattern.compile(
            "(?:Exception in thread \".*?\" |" + CAUSED_BY + ")?((?:[\\w$]++\\.)++[\\w$]++)(?:: (.*))?");
    private static final Pattern FRAME =
            Pattern.compile("\\s++at (?:[^\\s(]*/)?([^\\s(/]+)\\.([^\\s(.]+)\\((.*?)\\).*");

    /** The current log entry with its stack trace. It no longer changes once it has a linkage error and has ended. */
    private final List<String> entry = new ArrayList<>();

    private final Predicate<String> tolerated;
    private boolean found;
    private boolean ended;

    /**
     * Creates a reader.
     *
     * @param tolerated decides whether to ignore a handled error, given its class and message
     */
    public LinkageLog(Predicate<String> tolerated) {
        this.tolerated = tolerated;
    }

    /** Reads the lines of a log. */
    public static LinkageLog of(List<String> lines) {
        return of(lines, error -> false);
    }

    /** Reads the lines of a log, and ignores the handled errors that are {@linkplain #LinkageLog tolerated}. */
    public static LinkageLog of(List<String> lines, Predicate<String> tolerated) {
        LinkageLog log = new LinkageLog(tolerated);
        lines.forEach(log::accept);
        return log;
    }

    /** Matches levels in upper case, and in any case in a field such as {@code level=debug} or {@code [debug]}. */
    private static String level(String names) {
        return "\\b(?:%1$s)\\b|(?i:level\\W{1,4}(?:%1$s)\\b|\\[(?:%1$s) *])".formatted(names);
    }

    static boolean isLinkageError(String type) {
        return LINKAGE_ERROR.matcher(type).matches();
    }

    /** Reads the next line. */
    public void accept(String fullLine) {
        String line = fullLine.substring(0, Math.min(fullLine.length(), MAX_LINE_LENGTH));
        if (!continuesEntry(line)) {
            ended = found;
            if (!found) {
                entry.clear();
            }
        }
        if (!ended && (entry.size() < MAX_TRACE_LINES || line.startsWith(CAUSED_BY))) {
            entry.add(line);
            found = found || (counts(line) && !isTolerated(line));
        }
    }

    /** A stack trace follows its message, after a blank line in some formats. */
    private boolean continuesEntry(String line) {
        return line.isEmpty()
                || Character.isWhitespace(line.charAt(0))
                || line.startsWith(CAUSED_BY)
                || (!line.startsWith("Exception in thread ")
                        && THROWABLE.matcher(line).matches()
                        && entry.stream().skip(1).allMatch(String::isEmpty));
    }

    private boolean counts(String line) {
        if (!line.contains("java.lang.") || line.contains("Suppressed: ") || line.contains("\t" + CAUSED_BY)) {
            return false;
        }
        Matcher error = LINKAGE_ERROR.matcher(line);
        if (!error.find()) {
            return false;
        }
        Matcher level = LEVEL.matcher(entry.get(0));
        boolean mismatch = error.group(1) != null;
        return level.find() ? level.group("error") != null || (mismatch && level.group("verbose") == null) : mismatch;
    }

    private boolean isTolerated(String line) {
        Matcher error = LINKAGE_ERROR.matcher(line);
        return UNHANDLED.stream().noneMatch(entry.get(0)::startsWith)
                && error.find()
                && tolerated.test(line.substring(error.start()));
    }

    /** Returns whether the lines so far have a linkage error. Its stack trace may still follow. */
    public boolean found() {
        return found;
    }

    /**
     * Explains the error as {@link Linkage} does; empty if there is none.
     *
     * @param classPath has the resources of the JVM that wrote the log
     */
    public Optional<String> explain(ClassLoader classPath) {
        return found ? LinkageExplanation.of(chain(), new ClassOrigins(classPath), Optional.empty()) : Optional.empty();
    }

    private List<Thrown> chain() {
        List<Thrown> chain = new ArrayList<>();
        for (int i = 0; i < entry.size(); i++) {
            Matcher thrown = THROWABLE.matcher(entry.get(i));
            Matcher inMessage = LINKAGE_ERROR.matcher(entry.get(i));
            if (thrown.matches()) {
                chain.add(thrown(
                        thrown.group(1), Optional.ofNullable(thrown.group(2)).orElse(""), i));
            }
            // A logger may print only the text of an error, or of the exception that wraps it.
            if (counts(entry.get(i)) && chain.stream().noneMatch(Thrown::linkage) && inMessage.find()) {
                String message = entry.get(i).substring(inMessage.end()).replaceFirst("^: ", "");
                chain.add(thrown(inMessage.group(), message, i));
            }
        }
        return chain;
    }

    private Thrown thrown(String type, String message, int line) {
        List<Frame> frames = entry.stream()
                .skip(line + 1L)
                .map(FRAME::matcher)
                .takeWhile(Matcher::matches)
                .map(frame -> new Frame(frame.group(1), frame.group(2), frame.group(3)))
                .toList();
        return new Thrown(type, message, frames, isLinkageError(type));
    }
}
