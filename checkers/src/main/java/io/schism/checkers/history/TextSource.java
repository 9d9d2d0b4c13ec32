package io.schism.checkers.history;

import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.history.HistoryReader.OperationSource;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads operations from lines of text: process, type, f, value and an optional error, separated by tabs or spaces. This
 * is Jepsen's {@code history.txt} and, after the logger's prefix, its log. Other lines are skipped.
 *
 * <p>In a log, a run ends where its analysis begins, and the operations that the analysis quotes are skipped. The index
 * restarts at 0 with each further run.
 */
final class TextSource implements OperationSource {
    private static final Pattern OPERATION =
            Pattern.compile("(?:^|\\s)(\\S++)\\s++:(invoke|ok|fail|info)\\s++:?([^\\s\"(\\[{]+)(?:\\s+(.*))?$");

    /** Matches the start of an operation line. */
    private static final Pattern OPERATION_PREFIX = Pattern.compile("^(\\d+|:\\S+)\\s+:?(\\S+)\\s+:.*");

    /** Matches an operation line that lacks its process, its type or its function. */
    private static final Pattern INCOMPLETE = Pattern.compile(":(invoke|ok|fail|info)\\t.*|\\d+\\t:\\S+\\t.*");

    private static final Pattern RUN_ENDS = Pattern.compile(
            "jepsen\\.core\\W+(Run complete|Analyzing|Analysis complete)|^\\W*(Analyzing|Not linearizable|Analysis invalid"
                    + "|Everything looks good)|Linearizable prefix|^\\W*:valid\\? ");
    private static final Pattern RUN_BEGINS = Pattern.compile("jepsen\\.core\\W+Running test");
    private static final Pattern WORKER_STARTS = Pattern.compile("Worker \\d+ starting");

    /** The loggers through which Jepsen reports operations as they happen. */
    private static final Pattern LIVE_LOGGER = Pattern.compile("jepsen\\.(util|print)\\b|jepsen (worker|nemesis)");

    /** Matches a line of a history in another format. */
    private static final Pattern OTHER_FORMAT = Pattern.compile("\\{\\s*+[\":]|^\\s*+\\{\\s*+$|^[rw]\\(\\s*+-?\\d");

    private final String name;
    private final Lines in;
    private final EdnParser parser;
    private final OperationFields fields;
    private long line;
    private long nextIndex;
    private boolean foundOperation;
    private boolean inAnalysis;
    private long quotedLines;

    /** The error for the first line that is not blank, in case a history in another format follows it. */
    private @Nullable MalformedHistoryException strayText;

    private boolean otherFormat;

    TextSource(String name, Reader in, OperationFields fields) {
        this.name = name;
        this.in = new Lines(name, in);
        this.parser = new EdnParser(name, in);
        this.fields = fields;
    }

    @Override
    public @Nullable Operation next() throws IOException {
        for (String text = in.next(); text != null; text = in.next()) {
            line = in.number();
            Matcher operation = OPERATION.matcher(text);
            if (!operation.find(earliestOperation(text))) {
                otherLine(text);
            } else if (inAnalysis
                    && !LIVE_LOGGER.matcher(text).region(0, operation.start()).find()) {
                quotedLines++;
            } else {
                if (inAnalysis) {
                    beginRun();
                }
                foundOperation = true;
                return operation(operation);
            }
        }
        if (!foundOperation && otherFormat && strayText != null) {
            throw strayText;
        }
        if (!foundOperation && line > 0) {
            throw new MalformedHistoryException(name
                    + " contains no operations; expected one per line, such as {\"process\": 0, \"type\": \"invoke\", \"f\": \"read\"}"
                    + Format.READABLE);
        }
        return null;
    }

    /** Returns an offset before which {@link #OPERATION} cannot match: that of the space before the first process. */
    private static int earliestOperation(String text) {
        int at = text.indexOf(':');
        while (at >= 0 && (at == 0 || text.charAt(at - 1) > ' ')) {
            at = text.indexOf(':', at + 1);
        }
        if (at < 0) {
            return text.length();
        }
        do {
            at--;
        } while (at > 0 && isSpace(text.charAt(at)));
        while (at > 0 && !isSpace(text.charAt(at))) {
            at--;
        }
        return at;
    }

    /** Returns whether {@code \s} matches the character. */
    private static boolean isSpace(char character) {
        return character == ' ' || (character >= '\t' && character <= '\r');
    }

    private void otherLine(String text) {
        if (!foundOperation && !text.isBlank()) {
            otherFormat = otherFormat || OTHER_FORMAT.matcher(text).find();
            if (strayText == null) {
                strayText = MalformedHistoryException.at(name, line, 1, MalformedHistoryException.strayText(text));
            }
        }
        if (RUN_BEGINS.matcher(text).find()
                || (inAnalysis && WORKER_STARTS.matcher(text).find())) {
            beginRun();
        } else if (nextIndex > 0 && RUN_ENDS.matcher(text).find()) {
            inAnalysis = true;
        } else if (!inAnalysis) {
            Matcher prefix = OPERATION_PREFIX.matcher(text);
            if (prefix.matches()) {
                throw MalformedHistoryException.at(
                        name, line, 1, "type (" + prefix.group(2) + ") must be one of :invoke, :ok, :fail, :info");
            } else if (INCOMPLETE.matcher(text).matches()) {
                throw MalformedHistoryException.at(
                        name, line, 1, "the operation is incomplete; it needs a process, a type and an f");
            }
        }
    }

    private void beginRun() {
        inAnalysis = false;
        nextIndex = 0;
    }

    @Override
    public void describe(Assumptions assumptions) {
        if (quotedLines > 0) {
            assumptions.note("Skipped " + quotedLines + (quotedLines == 1 ? " line" : " lines")
                    + " in which the log's analysis quotes operations");
        }
    }

    private Operation operation(Matcher match) throws IOException {
        fields.clear();
        String process = match.group(1);
        fields.set("process", process.startsWith(":") ? process.substring(1) : process, null);
        fields.set("type", match.group(2), null);
        fields.set("f", match.group(3).equals("nil") ? null : match.group(3), null);
        if (match.group(4) != null) {
            EdnParser rest = parser.of(match.group(4), line, match.start(4) + 1L);
            Object value = rest.value();
            String problem = rest.problem();
            // A log may hold any bytes, but values that were replaced cannot be compared.
            boolean replaced = match.group(4).indexOf('\uFFFD') >= 0
                    && String.valueOf(value).indexOf('\uFFFD') >= 0;
            fields.set("value", value, replaced ? TextFiles.undecodable("the line", StandardCharsets.UTF_8) : problem);
            String error = rest.rest();
            fields.set("error", error.isEmpty() ? null : error, null);
        }
        try {
            return fields.operation(nextIndex++);
        } catch (MalformedHistoryException e) {
            throw MalformedHistoryException.at(name, line, 1, e.getMessage());
        }
    }
}
