package io.schism.tune.internal.input;

import io.schism.base.InputException;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LineSplitter;
import io.schism.base.spi.text.Texts;
import io.schism.core.spi.configuration.Platform;
import io.schism.results.spi.logtext.TimestampParser;
import java.io.BufferedReader;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import shaded.schism.org.apache.commons.io.input.ProxyReader;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.exc.JacksonIOException;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.MappingIterator;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Removes what log collectors wrap around the messages in one file. Envelopes may be nested. Not thread-safe. */
public final class LogEnvelopes {
    private static final int MAX_DEPTH = 6;
    private static final int HEAD_LENGTH = 256;

    /** The fields of journald, Docker, Loki, Grafana and Fluent Bit, in order of preference. */
    private static final List<String> MESSAGE_FIELDS = List.of("MESSAGE", "log", "line", "Line", "message");

    private static final List<String> TIME_FIELDS =
            List.of("__REALTIME_TIMESTAMP", "tsNs", "timestamp", "@timestamp", "time", "Time");
    private static final List<String> ORIGIN_FIELDS =
            List.of("pod", "pod_name", "podName", "_HOSTNAME", "hostname", "host", "node", "instance");

    private static final String TIME =
            "(?<time>\\d{4}-\\d\\d-\\d\\d[T ][\\d:.]++(?:Z|[+-][\\d:]++)?|\\w{3} +\\d\\d? [\\d:.]{8,}+)";

    private static final Pattern LEADING_TIME = Pattern.compile(TIME);

    /** The rest of the prefixes that begin with a time. Each has an origin, which may be empty. */
    private static final List<Envelope> AFTER_TIME = List.of(
            Envelope.of(" (?<origin>)std(?:out|err) [FP] ", Platform.KUBERNETES), // CRI
            Envelope.of(" (?<origin>\\{(?!\")[^}]*+\\}) ++", null), // logcli
            // journalctl, syslog
            Envelope.of(" (?![A-Z]+ )(?<origin>[\\w.-]++) [\\w./@-]++(?:\\[\\d++\\])?: ", Platform.SYSTEMD),
            Envelope.of("(?<origin>)\\s(?=\\{|(?:raft)?\\d{4}[-/])", null)); // kubectl or docker logs --timestamps

    /** The other prefixes. Each has a time and an origin, either of which may be empty. */
    private static final List<Envelope> PREFIXES = List.of(
            Envelope.of("(?<time>)\\[pod/(?<origin>[^/]++)/[^\\]]*+\\] ", Platform.KUBERNETES), // kubectl logs --prefix
            // journalctl -o short-full or -unix
            Envelope.of("(?:\\w{3} " + TIME + " \\S++|\\d{10}\\.\\d++) (?<origin>\\S++) \\S+: ", Platform.SYSTEMD),
            Envelope.of("(?<time>\\d{13})(?<origin>)\\t", null), // Grafana's text export
            Envelope.of("(?<time>)(?<origin>\\p{Alnum}[\\w.:-]{0,252}): (?=\\{|(?:raft)?\\d{4}[-/])", null), // talosctl
            Envelope.of(
                    "(?<time>)(?<origin>\\p{Alnum}[\\w.:-]{0,252}) ++\\| (?=\\{|(?:raft)?\\d{4}[-/])",
                    Platform.COMPOSE),
            // Before a stack trace.
            Envelope.of("(?<time>)(?<origin>\\p{Alpha}[\\w.-]{0,252}[-_]\\d++) ++\\| ", Platform.COMPOSE),
            // stern: an optional namespace, the pod and the container
            Envelope.of(
                    "(?<time>)(?:[a-z][\\w-]*+ )?(?<origin>[a-z][\\w.-]*+) [a-z][\\w-]*+ "
                            + "(?=\\{\"level\"|(?:raft)?\\d{4}[-/]\\d\\d[-/]\\d\\d[T ])",
                    Platform.KUBERNETES));

    /** A prefix, and the platform whose tools write it; null if it shows none. */
    private record Envelope(Pattern pattern, @Nullable Platform platform) {
        static Envelope of(String regex, @Nullable Platform platform) {
            return new Envelope(Pattern.compile(regex), platform);
        }
    }

    private static final Pattern ZAP_RECORD = Pattern.compile("\\{\"level\":\"\\w++\",\"ts\":");
    private static final Pattern DOCUMENT = Pattern.compile("\\s*(?:\\[\\s*\\{|\\{\\s*(?:\\n|\"(?:status|data)\"))");
    private static final Pattern CRI_PART = Pattern.compile("\\S++ std(?:out|err) ([FP]) ");
    private static final Pattern CSV_CELL = Pattern.compile("(?:^|[,;])(?:\"((?:[^\"]++|\"\")*+)\"|([^,;]*+))");

    /**
     * A message as the system wrote it.
     *
     * @param origin the host or pod that an envelope names, or an empty string
     * @param time the message's own timestamp, or else that of its innermost envelope
     * @param number its line in the file, or its position in a JSON document, starting at 1
     * @param guessedYear whether the time may be off by whole years
     * @param line the line with its envelopes
     * @param platform what its outermost telling envelope shows of the cluster
     */
    public record Message(
            String origin,
            Optional<Instant> time,
            String text,
            long number,
            boolean guessedYear,
            String line,
            Optional<Platform> platform) {}

    private final TimestampParser times = new TimestampParser();
    private final Matcher leadingTime = LEADING_TIME.matcher("");
    private final List<Matcher> afterTime = matchers(AFTER_TIME);
    private final List<Matcher> prefixes = matchers(PREFIXES);
    private final Matcher zapRecord = ZAP_RECORD.matcher("");
    private final Matcher part = CRI_PART.matcher("");
    private final StringBuilder partial = new StringBuilder();
    private final Predicate<String> wanted;
    private final Consumer<Message> consumer;
    private List<String> columns = List.of();
    private long number;
    private String raw = "";
    private @Nullable Platform platform;

    private LogEnvelopes(Predicate<String> wanted, Consumer<Message> consumer) {
        this.wanted = wanted;
        this.consumer = consumer;
    }

    /**
     * Passes each message of a file or pipe to the consumer. A line without a known envelope is passed unchanged.
     *
     * @param wanted selects the plain lines that are worth unwrapping
     * @throws IOException if the file cannot be read to its end; the message names it
     */
    public static void read(String file, InputStream content, Predicate<String> wanted, Consumer<Message> consumer)
            throws IOException {
        LogEnvelopes envelopes = new LogEnvelopes(wanted, consumer);
        try (BufferedReader text = InputFiles.text(content, file)) {
            char[] head = new char[HEAD_LENGTH];
            text.mark(HEAD_LENGTH);
            int length = Math.max(0, text.read(head));
            text.reset();
            if (DOCUMENT.matcher(new String(head, 0, length)).lookingAt()) {
                envelopes.documents(file, text);
            } else {
                LineSplitter.split(withLineFeeds(text), InputLimit.LOG_LINE_LENGTH.value(), envelopes::line);
                envelopes.unwrap("", "", envelopes.partial.toString(), 0);
            }
        } catch (JacksonException e) {
            throw new IOException(file + " is not valid JSON; save the complete export", e);
        } catch (InputException e) {
            throw new IOException(e.getMessage(), e);
        } catch (IOException e) {
            throw new IOException(file + " cannot be read (" + e.getMessage() + ")", e);
        }
    }

    /** Makes a carriage return that text follows end its line, because a system reads one message in each line. */
    private static Reader withLineFeeds(BufferedReader text) {
        return new FilterReader(text) {
            @Override
            public int read(char[] buffer, int offset, int length) throws IOException {
                int count = text.read(buffer, offset, length);
                text.mark(1);
                int next = text.read();
                text.reset();
                for (int i = offset + count - 1; i >= offset; i--) {
                    char current = buffer[i];
                    if (current == '\r' && next != '\r' && next != '\n') {
                        buffer[i] = '\n';
                    }
                    next = current;
                }
                return count;
            }
        };
    }

    /** Reads JSON documents, or the elements of an array. Each is held in memory, so its size has a limit. */
    private void documents(String file, Reader text) throws IOException {
        AtomicLong length = new AtomicLong();
        Reader limited = new ProxyReader(text) {
            @Override
            protected void afterRead(int count) {
                if (length.addAndGet(count) > InputLimit.RESPONSE_SIZE.value()) {
                    throw InputLimit.RESPONSE_SIZE.exceededBy(
                            "a JSON document in " + file, "export the log as lines, or in several files");
                }
            }
        };
        try {
            MappingIterator<JsonNode> documents =
                    Json.plainMapper().readerFor(JsonNode.class).readValues(limited);
            while (documents.hasNextValue()) {
                document(documents.nextValue());
                length.set(0);
            }
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
    }

    /** Unwraps a response of Loki, or one element of an exported array. */
    private void document(JsonNode document) {
        if (!document.at("/data/resultType").asString("").equals("streams")) {
            line(document.toString());
            return;
        }
        for (JsonNode stream : document.at("/data/result")) {
            String origin = field(stream.path("stream"), ORIGIN_FIELDS);
            for (JsonNode entry : stream.path("values")) {
                number++;
                unwrap(origin, entry.path(0).asString(""), entry.path(1).asString(""), 0);
            }
        }
    }

    private void line(String colored) {
        String line = Texts.withoutColors(colored);
        if (line.indexOf('\u00a0') >= 0) { // a browser copies spaces as no-break ones
            line = line.replace('\u00a0', ' ');
        }
        raw = line;
        number++;
        if (line.startsWith(" std", line.indexOf(' ')) && part.reset(line).lookingAt()) {
            partial.append(partial.isEmpty() ? line : line.substring(part.end()));
            if (part.group(1).equals("F") || partial.length() > InputLimit.LOG_LINE_LENGTH.value()) {
                unwrap("", "", partial.toString(), 0);
                partial.setLength(0);
            }
        } else if (!columns.isEmpty() && !line.isBlank()) {
            ObjectNode row = Json.plainMapper().createObjectNode();
            List<String> cells = cells(line);
            for (int i = 0; i < Math.min(cells.size(), columns.size()); i++) {
                row.set(
                        columns.get(i),
                        columns.get(i).equals("labels") ? json(cells.get(i)) : row.stringNode(cells.get(i)));
            }
            unwrap("", "", cells.size() == columns.size() ? row.toString() : line, 0);
        } else if (number <= 2 && !line.contains("{") && !Collections.disjoint(cells(line), MESSAGE_FIELDS)) {
            columns = cells(line); // an export for Excel names its separator first
        } else if (wanted.test(line)) {
            unwrap("", "", line, 0);
        }
    }

    private void unwrap(String origin, String time, String colored, int depth) {
        if (depth == 0) {
            platform = null;
        }
        String text = Texts.withoutColors(colored); // an envelope may have escaped the codes
        // Most lines are zap's own records, which need not be searched for an envelope.
        boolean wrapped = depth < MAX_DEPTH && !zapRecord.reset(text).lookingAt();
        if (wrapped && text.startsWith("{")) {
            JsonNode parsed = json(text);
            JsonNode record = parsed.has("_source") ? parsed.get("_source") : parsed; // a hit of Elasticsearch
            Optional<JsonNode> inner = MESSAGE_FIELDS.stream()
                    .map(record::path)
                    .filter(JsonNode::isString)
                    .findFirst();
            if (inner.isPresent() && !record.has("ts")) {
                unwrap(
                        or(field(record, ORIGIN_FIELDS), origin),
                        or(field(record, TIME_FIELDS), time),
                        inner.get().stringValue(),
                        depth + 1);
                return;
            }
        }
        Prefix prefix = wrapped ? prefix(text) : null;
        if (prefix != null) {
            platform = platform == null ? prefix.platform : platform;
            String named = prefix.origin.startsWith("{")
                    ? field(Json.plainMapper().valueToTree(MetricsFile.labels(prefix.origin)), ORIGIN_FIELDS)
                    : prefix.origin;
            unwrap(or(origin, named), or(prefix.time, time), text.substring(prefix.end), depth + 1);
            return;
        }
        if (!text.isBlank()) {
            consumer.accept(new Message(
                    origin,
                    times.parse(text).or(() -> times.parse(time)),
                    text.stripTrailing(),
                    number,
                    times.guessedYear(),
                    raw,
                    Optional.ofNullable(platform)));
        }
    }

    private record Prefix(
            String origin, String time, int end, @Nullable Platform platform) {}

    private @Nullable Prefix prefix(String text) {
        if (leadingTime.reset(text).lookingAt()) {
            for (int i = 0; i < afterTime.size(); i++) {
                Matcher rest = afterTime.get(i);
                if (rest.reset(text).region(leadingTime.end(), text.length()).lookingAt()) {
                    return new Prefix(
                            rest.group("origin"), leadingTime.group(), rest.end(), AFTER_TIME.get(i).platform);
                }
            }
        }
        for (int i = 0; i < prefixes.size(); i++) {
            Matcher prefix = prefixes.get(i);
            if (prefix.reset(text).lookingAt()) {
                return new Prefix(
                        prefix.group("origin"),
                        Objects.toString(prefix.group("time"), ""),
                        prefix.end(),
                        PREFIXES.get(i).platform);
            }
        }
        return null;
    }

    private static List<Matcher> matchers(List<Envelope> envelopes) {
        return envelopes.stream().map(envelope -> envelope.pattern.matcher("")).toList();
    }

    private static List<String> cells(String line) {
        return CSV_CELL.matcher(line.strip())
                .results()
                .map(cell ->
                        cell.group(1) == null ? cell.group(2) : cell.group(1).replace("\"\"", "\""))
                .toList();
    }

    private static JsonNode json(String text) {
        try {
            return Json.plainMapper().readTree(text);
        } catch (JacksonException notJson) {
            return Json.plainMapper().nullNode();
        }
    }

    private static String field(JsonNode record, List<String> names) {
        for (String name : names) {
            JsonNode value = record.findPath(name);
            // The Elastic Common Schema nests the name of a host or pod.
            String text = (value.isObject() ? value.path("name") : value).asString("");
            if (!text.isEmpty()) {
                return text;
            }
        }
        return "";
    }

    private static String or(String preferred, String fallback) {
        return preferred.isEmpty() ? fallback : preferred;
    }
}
