package io.schism.tune.internal.input;

import io.schism.base.InputException;
import io.schism.base.spi.text.TextFiles;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CodingErrorAction;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import shaded.schism.com.fasterxml.jackson.core.JsonProcessingException;
import shaded.schism.com.fasterxml.jackson.databind.JsonNode;
import shaded.schism.com.fasterxml.jackson.databind.MappingIterator;
import shaded.schism.com.fasterxml.jackson.databind.ObjectMapper;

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
            Pattern.compile("([a-zA-Z_:][\\w:]*+)(?:\\s*+\\{(.*)\\})?\\s+(\\S+)(?:\\s+(\\S+))?\\s*");
    private static final Pattern LABEL = Pattern.compile("(\\w++)\\s*+=\\s*+\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    /**
     * One time series.
     *
     * @param page the file of its page; empty for a range query
     * @param values the samples, by seconds since the epoch; never empty
     */
    public record Series(
            Optional<Path> page, String name, Map<String, String> labels, NavigableMap<Double, Double> values) {}

    private record Sample(String name, Map<String, String> labels, double value, OptionalDouble millis) {}

    private MetricsFile() {}

    /**
     * Reads all series of a file or pipe.
     *
     * @throws IOException if the file cannot be read, is empty, or is in neither format; the message names it
     */
    public static List<Series> read(Path path) throws IOException {
        StringWriter content = new StringWriter();
        try (InputStream bytes = new FileInputStream(path.toFile());
                Reader reader = TextFiles.open(bytes, path.toString(), CodingErrorAction.REPLACE)) {
            reader.transferTo(content);
        } catch (InputException e) {
            throw new IOException(e.getMessage(), e);
        } catch (IOException e) {
            throw new IOException(path + " cannot be read (" + e.getMessage() + ")", e);
        }
        String text = content.toString().strip();
        if (text.isEmpty()) {
            throw new IOException(path + " is empty; save the output of curl http://MEMBER:PORT/metrics");
        }
        List<Series> series = text.startsWith("{") ? range(path.toString(), text) : page(path, text);
        if (series.isEmpty()) {
            throw new IOException(path + " has no series; check the query and its time range");
        }
        return series;
    }

    private static List<Series> page(Path path, String text) throws IOException {
        List<Sample> samples = new ArrayList<>();
        Map<List<Object>, Double> seen = new HashMap<>();
        int number = 0;
        for (String line : (Iterable<String>) text.lines()::iterator) {
            number++;
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            Matcher found = SAMPLE.matcher(line);
            OptionalDouble value = found.matches() ? number(found.group(3)) : OptionalDouble.empty();
            if (value.isEmpty()) {
                throw new IOException(path + ":" + number
                        + " is not a Prometheus sample; save a complete /metrics page, or a range query as JSON");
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
            samples.add(sample);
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
                .filter(sample -> Double.isFinite(sample.value))
                .map(sample -> new Series(
                        Optional.of(path),
                        sample.name,
                        sample.labels,
                        new TreeMap<>(Map.of(sample.millis.orElse(savedAt * 1e3) / 1e3, sample.value))))
                .toList();
    }

    /** Parses one response, or several that were concatenated. */
    static List<Series> range(String source, String text) throws IOException {
        List<Series> series = new ArrayList<>();
        try (MappingIterator<JsonNode> responses =
                new ObjectMapper().readerFor(JsonNode.class).readValues(text)) {
            for (JsonNode response : responses.readAll()) {
                if (!response.at("/data/resultType").asText().equals("matrix")) {
                    throw new IOException(source + " is not the result of a range query; use /api/v1/query_range");
                }
                for (JsonNode result : response.at("/data/result")) {
                    series.add(series(source, result));
                }
            }
        } catch (JsonProcessingException e) {
            throw new IOException(source + " is not valid JSON; save the complete response of /api/v1/query_range", e);
        }
        series.removeIf(each -> each.values.isEmpty());
        return series;
    }

    private static Series series(String source, JsonNode result) throws IOException {
        Map<String, String> labels = new TreeMap<>();
        for (Map.Entry<String, JsonNode> label : result.path("metric").properties()) {
            labels.put(label.getKey(), label.getValue().asText());
        }
        String name = labels.remove("__name__");
        if (name == null) {
            throw new IOException(
                    source + " has series without a name; query the raw counters, without rate() or sum()");
        }
        NavigableMap<Double, Double> values = new TreeMap<>();
        for (JsonNode point : result.path("values")) {
            number(point.path(1).asText()).stream()
                    .filter(Double::isFinite)
                    .forEach(value -> values.put(point.path(0).asDouble(), value));
        }
        return new Series(Optional.empty(), name, labels, values);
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
