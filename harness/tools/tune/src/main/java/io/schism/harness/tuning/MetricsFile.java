package io.schism.harness.tuning;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.schism.checkers.history.MalformedHistoryException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The samples in one file: a page in the Prometheus text exposition format, or the JSON response to a range query. See
 * prometheus.io/docs/instrumenting/exposition_formats and prometheus.io/docs/prometheus/latest/querying/api.
 *
 * @param series the wanted series
 * @param page whether the file is a page, which has one value per series
 * @param names the number of distinct metric names in the file, wanted or not
 */
record MetricsFile(Path path, List<Series> series, boolean page, int names) {
    private static final Pattern SAMPLE =
            Pattern.compile("([a-zA-Z_:][\\w:]*+)(?:\\s*+\\{(.*)\\})?\\s+(\\S+)(?:\\s+\\S+)?\\s*");
    private static final Pattern LABEL = Pattern.compile("(\\w++)\\s*+=\\s*+\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    /**
     * One time series.
     *
     * @param times seconds since the epoch; empty on a page
     */
    record Series(String name, Map<String, String> labels, List<Double> times, List<Double> values) {
        /** Returns a counter's value on a page, or its increase over a range. A decrease is a restart from zero. */
        double increase() {
            double increase = times.isEmpty() ? values.get(0) : 0;
            for (int i = 1; i < values.size(); i++) {
                double step = values.get(i) - values.get(i - 1);
                increase += step < 0 ? values.get(i) : step;
            }
            return increase;
        }
    }

    /**
     * Reads the series whose name passes the filter.
     *
     * @throws IOException if the file cannot be read, is empty, or is in neither format; the message names it
     */
    static MetricsFile read(Path path, Predicate<String> wanted) throws IOException {
        String text;
        try (InputStream bytes = LogFiles.open(path)) {
            text = new String(bytes.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException | MalformedHistoryException e) {
            throw new IOException(path + " cannot be read (" + e.getMessage() + ")", e);
        }
        if (text.isEmpty()) {
            throw new IOException(path + " is empty; save the output of curl http://MEMBER:PORT/metrics");
        }
        return text.startsWith("{") ? range(path, text, wanted) : page(path, text, wanted);
    }

    private static MetricsFile page(Path path, String text, Predicate<String> wanted) throws IOException {
        List<Series> series = new ArrayList<>();
        Set<String> names = new HashSet<>();
        int number = 0;
        for (String line : (Iterable<String>) text.lines()::iterator) {
            number++;
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            Matcher sample = SAMPLE.matcher(line);
            OptionalDouble value = sample.matches() ? number(sample.group(3)) : OptionalDouble.empty();
            if (value.isEmpty()) {
                throw new IOException(path + ":" + number
                        + " is not a Prometheus sample; save a complete /metrics page, or a range query as JSON");
            }
            names.add(sample.group(1));
            if (wanted.test(sample.group(1)) && Double.isFinite(value.getAsDouble())) {
                Map<String, String> labels = new TreeMap<>();
                LABEL.matcher(Objects.requireNonNullElse(sample.group(2), ""))
                        .results()
                        .forEach(label -> labels.put(label.group(1), label.group(2)));
                series.add(new Series(sample.group(1), labels, List.of(), List.of(value.getAsDouble())));
            }
        }
        return new MetricsFile(path, series, true, names.size());
    }

    private static MetricsFile range(Path path, String text, Predicate<String> wanted) throws IOException {
        JsonNode response;
        try {
            response = new ObjectMapper().readTree(text);
        } catch (JsonProcessingException e) {
            throw new IOException(path + " is not valid JSON; save the complete response of /api/v1/query_range", e);
        }
        if (!response.at("/data/resultType").asText().equals("matrix")) {
            throw new IOException(path + " is not the result of a range query; use /api/v1/query_range");
        }
        List<Series> series = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (JsonNode result : response.at("/data/result")) {
            Map<String, String> labels = new TreeMap<>();
            result.path("metric")
                    .properties()
                    .forEach(
                            label -> labels.put(label.getKey(), label.getValue().asText()));
            String name = labels.remove("__name__");
            if (name == null) {
                throw new IOException(
                        path + " has series without a name; query the raw counters, without rate() or sum()");
            }
            names.add(name);
            List<Double> times = new ArrayList<>();
            List<Double> values = new ArrayList<>();
            for (JsonNode point : result.path("values")) {
                OptionalDouble value = number(point.path(1).asText());
                if (value.isPresent() && Double.isFinite(value.getAsDouble())) {
                    times.add(point.path(0).asDouble());
                    values.add(value.getAsDouble());
                }
            }
            if (wanted.test(name) && !values.isEmpty()) {
                series.add(new Series(name, labels, times, values));
            }
        }
        if (names.isEmpty()) {
            throw new IOException(path + " has no series; check the query and its time range");
        }
        return new MetricsFile(path, series, false, names.size());
    }

    /** Parses a number as Prometheus writes it, including {@code +Inf}. */
    static OptionalDouble number(String text) {
        try {
            return OptionalDouble.of(Double.parseDouble(text.replaceFirst("Inf$", "Infinity")));
        } catch (NumberFormatException notANumber) {
            return OptionalDouble.empty();
        }
    }
}
