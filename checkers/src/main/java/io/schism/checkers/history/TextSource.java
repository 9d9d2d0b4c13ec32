package io.schism.checkers.history;

import io.schism.checkers.history.HistoryReader.OperationSource;
import java.io.IOException;
import java.io.Reader;
import java.util.Optional;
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
            Pattern.compile("(?:^|\\s)(\\S+)\\s+:(invoke|ok|fail|info)\\s+:?([^\\s\"(\\[{]+)(?:\\s+(.*))?$");

    /** Matches the start of an operation line. */
    private static final Pattern MEANT = Pattern.compile("^(\\d+|:\\S+)\\s+:?(\\S+)\\s+:.*");

    private static final Pattern RUN_ENDS = Pattern.compile(
            "jepsen\\.core\\W+(Run complete|Analyzing|Analysis complete)|^\\W*(Analyzing|Not linearizable|Analysis invalid"
                    + "|Everything looks good)|Linearizable prefix|^\\W*:valid\\? ");
    private static final Pattern RUN_BEGINS = Pattern.compile("jepsen\\.core\\W+Running test");
    private static final Pattern WORKER_STARTS = Pattern.compile("Worker \\d+ starting");

    /** The loggers through which Jepsen reports operations as they happen. */
    private static final Pattern LIVE = Pattern.compile("jepsen\\.(util|print)\\b|jepsen (worker|nemesis)");

    private final String name;
    private final Lines in;
    private final EdnParser parser;
    private final OperationFields fields;
    private long line;
    private long position;
    private boolean any;
    private boolean inAnalysis;
    private long quoted;

    TextSource(String name, Reader in, OperationFields fields) {
        this.name = name;
        this.in = new Lines(name, in);
        this.parser = new EdnParser(name, in);
        this.fields = fields;
    }

    @Override
    public Optional<String> dropped() {
        return Optional.empty();
    }

    @Override
    public @Nullable Operation next() throws IOException {
        for (String text = in.next(); text != null; text = in.next()) {
            line = in.number();
            Matcher operation = OPERATION.matcher(text);
            if (!operation.find()) {
                otherLine(text);
            } else if (inAnalysis
                    && !LIVE.matcher(text).region(0, operation.start()).find()) {
                quoted++;
            } else {
                if (inAnalysis) {
                    beginRun();
                }
                any = true;
                return operation(operation);
            }
        }
        if (!any && line > 0) {
            throw new MalformedHistoryException(
                    name
                            + " contains no operations; expected one per line, such as {\"process\": 0, \"type\": \"invoke\", \"f\": \"read\"}");
        }
        return null;
    }

    private void otherLine(String text) {
        if (RUN_BEGINS.matcher(text).find()
                || (inAnalysis && WORKER_STARTS.matcher(text).find())) {
            beginRun();
        } else if (position > 0 && RUN_ENDS.matcher(text).find()) {
            inAnalysis = true;
        } else if (!inAnalysis) {
            Matcher meant = MEANT.matcher(text);
            if (meant.matches()) {
                throw MalformedHistoryException.at(
                        name, line, 1, "type (" + meant.group(2) + ") must be one of :invoke, :ok, :fail, :info");
            }
        }
    }

    private void beginRun() {
        inAnalysis = false;
        position = 0;
    }

    @Override
    public void describe(Assumptions assumptions) {
        if (quoted > 0) {
            assumptions.note("skipped " + quoted + (quoted == 1 ? " line" : " lines")
                    + " in which the log's analysis quotes operations");
        }
    }

    private Operation operation(Matcher found) throws IOException {
        fields.clear();
        String process = found.group(1);
        fields.set("process", process.startsWith(":") ? process.substring(1) : process, null);
        fields.set("type", found.group(2), null);
        fields.set("f", found.group(3).equals("nil") ? null : found.group(3), null);
        if (found.group(4) != null) {
            EdnParser rest = parser.of(found.group(4), line, found.start(4) + 1L);
            fields.set("value", rest.value(), rest.complaint());
            String error = rest.rest();
            fields.set("error", error.isEmpty() ? null : error, null);
        }
        try {
            return fields.operation(position++);
        } catch (MalformedHistoryException e) {
            throw MalformedHistoryException.at(name, line, 1, e.getMessage());
        }
    }
}
