package io.schism.tune.internal.input;

import io.schism.base.InputException;
import io.schism.base.spi.text.InputLimit;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.LineNumberReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a page in the Prometheus text exposition format, or JSON responses to range queries. See
 * prometheus.io/docs/instrumenting/exposition_formats and prometheus.io/docs/prometheus/latest/querying/api.
 */
public final class MetricsFile {
    /** The gauge that tells the lifetimes of a target's processes apart. */
    public static final String START_TIME = "process_start_time_seconds";

    /** A page has no timestamp, but the Go runtime collects garbage at least every two minutes. */
    private static final String LAST_GC_TIME = "go_memstats_last_gc_time_seconds";

    /** The time by which a page may be dated too early. */
    public static final Duration PAGE_TIME_ERROR = Duration.ofSeconds(130);

    private static final Pattern SAMPLE =
            Pattern.compile("([a-zA-Z_:][\\w:]*+)(?:\\s*+\\{(.*)\\})?\\s++(\\S++)(?:\\s++(\\S++))?\\s*+");
    private static final Pattern LABEL = Pattern.compile("(?<!\\w)(\\w++)\\s*+=\\s*+\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    /**
     * One time series.
     *
     * @param page the file of its page; empty for a range query
     * @param values the samples, by seconds since the epoch; never empty
     */
    public record Series(
            Optional<Path> page, String name, Map<String, String> labels, NavigableMap<Double, Double> values) {}

    /**
     * The wanted series of a file or server.
     *
     * @param warnings what the server said against their completeness
     */
    public record Metrics(List<Series> series, List<String> warnings) {}

    private record Sample(String name, Map<String, String> labels, double value, OptionalDouble millis) {}

    private MetricsFile() {}

    /**
     * Reads a file or pipe.
     *
     * @param wanted selects the metrics to keep, by name
     * @throws IOException if the file cannot be read, is empty, or is in neither format; the message names it
     */
    public static Metrics read(Path path, Predicate<String> wanted) throws IOException {
        try (InputStream bytes = new FileInputStream(path.toFile());
                LineNumberReader text = new LineNumberReader(InputFiles.text(bytes, path.toString()))) {
            int first = skipComments(path, text);
            if (first < 0) {
                throw new IOException(path + " is empty; save the output of curl http://MEMBER:PORT/metrics");
            }
            if (first != '{') {
                return new Metrics(page(path, text, wanted), List.of());
            }
            RangeResponses responses = new RangeResponses(path.toString(), wanted, UnaryOperator.identity());
            List<Series> series = responses.read(text);
            if (!responses.foundSeries()) {
                throw new IOException(path + " has no series" + responses.describeWarnings()
                        + "; check the query and its time range");
            }
            return new Metrics(series, responses.warnings());
        } catch (FileNotFoundException e) {
            throw new IOException(path + " cannot be read (" + e.getMessage() + ")", e);
        } catch (InputException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Skips white space and comments. Returns the next character without consuming it, or -1 at the end. */
    private static int skipComments(Path path, LineNumberReader text) throws IOException {
        while (true) {
            text.mark(2);
            int next = text.read();
            if (next == '#') {
                restOfLine(path, text);
            } else if (!Character.isWhitespace(next)) {
                text.reset();
                return next;
            }
        }
    }

    private static String restOfLine(Path path, LineNumberReader text) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = text.read(); next >= 0 && next != '\n'; next = text.read()) {
            if (line.length() == InputLimit.METRICS_LINE_LENGTH.value()) {
                throw InputLimit.METRICS_LINE_LENGTH.exceededBy(
                        "line " + (text.getLineNumber() + 1) + " of " + path, "check that it is a /metrics page");
            }
            line.append((char) next);
        }
        return line.toString();
    }

    static void requireFewSamples(String source, long count) throws IOException {
        if (count > InputLimit.METRICS_SAMPLES.value()) {
            throw new IOException(InputLimit.METRICS_SAMPLES.exceededBy(source)
                    + "; select one cluster, or query with a longer step");
        }
    }

    private static List<Series> page(Path path, LineNumberReader text, Predicate<String> wanted) throws IOException {
        List<Sample> samples = new ArrayList<>();
        Map<List<Object>, Double> seen = new HashMap<>();
        while (skipComments(path, text) >= 0) {
            int number = text.getLineNumber() + 1;
            String line = restOfLine(path, text);
            Matcher found = SAMPLE.matcher(line);
            OptionalDouble value = found.matches() ? number(found.group(3)) : OptionalDouble.empty();
            if (value.isEmpty()) {
                throw InputFiles.blameEncoding(path.toString(), line)
                        .orElseGet(() -> new IOException(path + ":" + number + " is not a Prometheus sample; remove"
                                + " that line if it is a title or a prompt, or save a complete /metrics page, or a"
                                + " range query as JSON"));
            }
            if (!wanted.test(found.group(1)) && !found.group(1).equals(LAST_GC_TIME)) {
                continue;
            }
            Sample sample = new Sample(
                    found.group(1),
                    labels(Objects.requireNonNullElse(found.group(2), "")),
                    value.getAsDouble(),
                    number(Objects.requireNonNullElse(found.group(4), "")));
            Double earlier = seen.put(List.of(sample.name, sample.labels, sample.millis), sample.value);
            if (earlier != null && !earlier.equals(sample.value)) {
                throw new IOException(path + ":" + number + " repeats a series; save each page in its own file");
            }
            if (earlier == null) {
                samples.add(sample);
                requireFewSamples(path.toString(), samples.size());
            }
        }
        // Copying a file changes its modification time, so trust that only if the page agrees with it.
        double modifiedAt = Files.getLastModifiedTime(path).toMillis() / 1e3;
        double collectedAt = samples.stream()
                .filter(sample -> sample.name.equals(LAST_GC_TIME) && sample.value > 0)
                .mapToDouble(Sample::value)
                .max()
                .orElse(modifiedAt);
        boolean plausible = modifiedAt >= collectedAt - 1 && modifiedAt <= collectedAt + PAGE_TIME_ERROR.toSeconds();
        double savedAt = plausible ? modifiedAt : collectedAt;
        return samples.stream()
                .filter(sample -> wanted.test(sample.name) && Double.isFinite(sample.value))
                .map(sample -> new Series(
                        Optional.of(path),
                        sample.name,
                        sample.labels,
                        new TreeMap<>(Map.of(sample.millis.orElse(savedAt * 1e3) / 1e3, sample.value))))
                .toList();
    }

    static Map<String, String> labels(String text) {
        Map<String, String> labels = new TreeMap<>();
        LABEL.matcher(text).results().forEach(label -> labels.put(label.group(1), label.group(2)));
        return labels;
    }

    /** Parses a number as Prometheus writes it, including {@code +Inf}. */
    public static OptionalDouble number(String text) {
        try {
            return OptionalDouble.of(Double.parseDouble(text.endsWith("Inf") ? text + "inity" : text));
        } catch (NumberFormatException notANumber) {
            return OptionalDouble.empty();
        }
    }
}
