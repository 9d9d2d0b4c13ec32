package io.schism.api.spi.process;

import static io.schism.base.spi.crash.RuntimeMessage.CAUSED_BY;

import io.schism.base.spi.crash.RuntimeMessage;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.SystemFailure;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the log of a process says about its exit. Immutable.
 *
 * @param message the error in one line, without control characters
 * @param frame the innermost function of the stack trace outside the runtime and logging libraries; may be empty
 * @param lines the log around the error
 */
public record CrashReport(Severity severity, String message, String frame, List<String> lines) {
    /** How well the message explains the exit. */
    public enum Severity {
        /** A panic or a fatal log entry, which always ends the process. */
        FATAL,
        /** An error shortly before the exit, which the process may have handled. */
        ERROR,
        /** Merely the last message. */
        NONE
    }

    private static final int MAX_MESSAGES_AFTER_ERROR = 20;

    private static final int LINES_BEFORE = 3;
    private static final int LINES_AFTER = 25;
    private static final int MAX_LINE_LENGTH = 1_000;
    private static final int MAX_MESSAGE_LENGTH = 300;
    private static final int MAX_SIGNATURE_LENGTH = 100;

    /** Finds the fatal levels of zap and logrus. */
    private static final Pattern FATAL_LEVEL = Pattern.compile("\"level\":\"(fatal|panic)\"|\\blevel=(fatal|panic)\\b");

    /** Matches uninformative lines that runtimes print after the error. */
    private static final Pattern NOISE = Pattern.compile(
            "Node\\.js v.*|note: .*|stack backtrace:|goroutine .*|created by .*|exit status \\d+|\\[signal"
                    + " .*|.*\\(0x[0-9a-f?, .x]*\\)|[\\w./*()]+\\(.*\\)|Traceback .*|For more information .*|CallStack"
                    + " .*|\\^+|Caused by: .*|During handling of .*");

    /** Finds the message and the error of a structured log entry, in JSON or logfmt. */
    private static final Pattern FIELD = Pattern.compile("\\b(?:msg|error)(?:\":|=)\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    /** Matches a stack frame of Java or Node.js, or else of Go, and captures the function. */
    private static final Pattern FRAME = Pattern.compile("\\s+at ([^\\s(]+) ?\\(.*|(\\S+\\.\\S+)\\([^()]*\\)");

    private static final Pattern LIBRARY = Pattern.compile(
            "^(runtime|internal|sync|log|java|jdk|sun)[./]|uber\\.org/zap|logrus|capnslog|klog|Logger|Preconditions");

    /** Finds what differs between occurrences: quoted and bracketed values, paths, and words with a digit. */
    private static final Pattern VARIABLE =
            Pattern.compile("\"[^\"]*\"|\\[[^]]*]|\\{.*|[\\w.-]*/[\\w./-]+|[\\w.-]*\\d[\\w.µ-]*");

    public CrashReport {
        lines = List.copyOf(lines);
    }

    /** Finds the last fatal error, or else a recent error, or else the last message. Empty if there is no message. */
    public static Optional<CrashReport> in(List<String> log) {
        // A secret is recognized only in a whole line, so it is masked before the lines are cut.
        return unmasked(List.of(Secrets.blankProse(String.join("\n", log)).split("\n", -1)));
    }

    /** Like {@link #in}, but leaves secrets in place. It serves to find a cause, and is never printed or stored. */
    public static Optional<CrashReport> unmasked(List<String> log) {
        List<String> lines =
                log.stream().map(line -> Texts.fit(line, MAX_LINE_LENGTH)).toList();
        int error = -1;
        int last = -1;
        int messages = 0;
        for (int i = lines.size() - 1; i >= 0; i--) {
            String line = lines.get(i).stripTrailing();
            // Stack frames are indented; the error message is not.
            if (line.isEmpty() || Character.isWhitespace(line.charAt(0))) {
                continue;
            }
            if (isFatal(line)) {
                return Optional.of(at(i, Severity.FATAL, lines));
            }
            if (error >= 0 || messages > MAX_MESSAGES_AFTER_ERROR) {
                continue;
            }
            if (RuntimeMessage.ERROR.matches(line)) {
                error = i;
            } else if (!NOISE.matcher(line).matches()) {
                last = Math.max(last, i);
                messages++;
            }
        }
        if (error >= 0) {
            return Optional.of(at(error, Severity.ERROR, lines));
        }
        return last < 0 ? Optional.empty() : Optional.of(at(last, Severity.NONE, lines));
    }

    /** Returns a colon and the panic or the error that ends a log, without secrets; empty if there is none. */
    public static String clause(String log) {
        return in(log.lines().toList())
                .filter(crash -> crash.severity != Severity.NONE)
                .map(crash -> ": " + crash.message
                        + crash.rootCause().map(cause -> ", caused by " + cause).orElse(""))
                .orElse("");
    }

    /** This sees every line of a log, so it avoids searching most of them with a regular expression. */
    private static boolean isFatal(String line) {
        return RuntimeMessage.FATAL.matches(line)
                || ((line.contains("fatal") || line.contains("panic"))
                        && FATAL_LEVEL.matcher(line).find());
    }

    /** Returns whether a line of a log is the one in which a language runtime names an error or an exception. */
    public static boolean namesError(String line) {
        return RuntimeMessage.ERROR.matches(Texts.fit(line, MAX_LINE_LENGTH).stripTrailing());
    }

    private static CrashReport at(int index, Severity severity, List<String> log) {
        String line = withContinuation(log.get(index).strip(), log, index);
        String fields =
                FIELD.matcher(line).results().map(field -> field.group(1)).collect(Collectors.joining(": "));
        String message = fields.isEmpty() ? line : fields;
        int end = Math.min(log.size(), index + LINES_AFTER);
        // The root cause of a Java exception can follow any number of frames.
        Stream<String> causes = log.stream()
                .skip(end)
                .filter(later -> later.startsWith(CAUSED_BY))
                .limit(LINES_AFTER);
        List<String> lines = Stream.concat(log.subList(Math.max(0, index - LINES_BEFORE), end).stream(), causes)
                .map(Texts::blankControls)
                .toList();
        return new CrashReport(
                severity,
                Texts.blankControls(Texts.fit(message, MAX_MESSAGE_LENGTH)),
                frame(log.subList(index + 1, end)),
                lines);
    }

    private static String frame(List<String> trace) {
        return trace.stream()
                .map(FRAME::matcher)
                .filter(Matcher::matches)
                .map(frame -> frame.group(1) == null ? frame.group(2) : frame.group(1))
                .filter(function -> !LIBRARY.matcher(function).find())
                .findFirst()
                // Module paths and the numbers of closures change between releases.
                .map(function -> Texts.blankControls(function.replaceAll(".*/|[(*)]|\\.func[\\d.]+|\\$\\d+", "")))
                .orElse("");
    }

    /**
     * Returns what all occurrences of this error share: the message and its root cause without values, and the
     * function.
     */
    public String signature() {
        // Java wraps many different errors in one message, such as "failed to open the log".
        String cause =
                rootCause().map(text -> ", caused by " + withoutValues(text)).orElse("");
        return new SystemFailure.Signature(withoutValues(message) + cause, frame).toString();
    }

    /** Returns the innermost cause of a Java exception, if it has one. */
    private Optional<String> rootCause() {
        return lines.stream()
                .dropWhile(line -> !namesError(line))
                .filter(line -> line.startsWith(CAUSED_BY))
                .map(line -> line.substring(CAUSED_BY.length()))
                .reduce((outer, inner) -> inner);
    }

    /** Returns the start of an error message, with an underscore for each value that differs between occurrences. */
    public static String withoutValues(String message) {
        String text = VARIABLE.matcher(message).replaceAll("_").replaceAll("_(?:[ :,]*+_)++", "_");
        return Texts.fit(text, MAX_SIGNATURE_LENGTH);
    }

    /** Returns a log line without secrets or control characters, and cut to a readable length. */
    public static String printable(String line) {
        return Texts.blankControls(Texts.fit(Secrets.blankProse(line), MAX_LINE_LENGTH));
    }

    /**
     * Appends the following line to a Rust panic or a C++ {@code terminate} line, because those runtimes print the
     * error message on a line of its own.
     */
    private static String withContinuation(String text, List<String> lines, int index) {
        return RuntimeMessage.continuesBelow(text) && index + 1 < lines.size()
                ? text + " " + lines.get(index + 1).strip()
                : text;
    }
}
