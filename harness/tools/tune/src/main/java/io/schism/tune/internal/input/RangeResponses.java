package io.schism.tune.internal.input;

import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.Texts;
import io.schism.tune.internal.input.MetricsFile.Series;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.JsonToken;
import shaded.schism.tools.jackson.core.ObjectReadContext;
import shaded.schism.tools.jackson.core.StreamReadConstraints;
import shaded.schism.tools.jackson.core.exc.JacksonIOException;
import shaded.schism.tools.jackson.core.exc.StreamConstraintsException;
import shaded.schism.tools.jackson.core.json.JsonFactory;

/**
 * Collects the JSON responses to range queries (prometheus.io/docs/prometheus/latest/querying/api). Parses them as
 * streams, so that only the wanted series take memory. Not thread-safe.
 */
final class RangeResponses {
    private static final int MAX_QUOTED_LENGTH = 300;
    private static final int MAX_WARNINGS = 10;
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(InputLimit.METRICS_LINE_LENGTH.value())
                    .maxNameLength(InputLimit.METRICS_LINE_LENGTH.value())
                    .maxNestingDepth(InputLimit.NESTING.value())
                    .maxNumberLength(InputLimit.NUMBER_LENGTH.value())
                    .build())
            .build();

    private final String source;
    private final Predicate<String> wanted;
    private final UnaryOperator<String> mask;
    private final Set<String> warnings = new LinkedHashSet<>();
    private long samples;
    private boolean foundSeries;

    /**
     * Starts a collection.
     *
     * @param source the file or server, for messages
     * @param wanted selects the metrics to keep, by name
     * @param mask removes secrets from what the server says
     */
    RangeResponses(String source, Predicate<String> wanted, UnaryOperator<String> mask) {
        this.source = source;
        this.wanted = wanted;
        this.mask = mask;
    }

    /** Returns what the server has said against the completeness of its responses. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns whether any response had a series, wanted or not. */
    boolean foundSeries() {
        return foundSeries;
    }

    /** Returns the warnings as an addition to an error message; empty if there are none. */
    String describeWarnings() {
        return warnings.isEmpty() ? "" : " (the server warned: " + String.join("; ", warnings) + ")";
    }

    /** Returns the wanted series of one response, or of several that were concatenated. */
    List<Series> read(Reader text) throws IOException {
        List<Series> series = new ArrayList<>();
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), text)) {
            while (json.nextToken() != null) {
                response(json, series);
            }
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (StreamConstraintsException e) {
            String limit = e.getOriginalMessage().replaceFirst(", from `.*`", "");
            throw new IOException(source + " exceeds a limit (" + limit + "); check that it holds metrics", e);
        } catch (JacksonException e) {
            throw new IOException(source + " is not valid JSON; save the complete response of /api/v1/query_range", e);
        }
        return series;
    }

    /** Returns the reason in the body of a failed request: the error in a JSON response, or else its start. */
    String reason(String body) {
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), body)) {
            if (json.nextToken() == JsonToken.START_OBJECT) {
                while (nextField(json)) {
                    if (json.currentName().equals("error")) {
                        return quote(text(json));
                    }
                    json.skipChildren();
                }
            }
            return quote(body);
        } catch (JacksonException notJson) {
            return quote(body);
        }
    }

    private void response(JsonParser json, List<Series> series) throws IOException {
        String type = "";
        require(json, JsonToken.START_OBJECT);
        while (nextField(json)) {
            switch (json.currentName()) {
                case "error" -> {
                    if (!text(json).isEmpty()) {
                        throw new IOException(source + " reports an error (" + quote(text(json)) + "); query again");
                    }
                }
                case "warnings" -> {
                    if (!json.isExpectedStartArrayToken()) {
                        warn(text(json));
                    } else {
                        while (json.nextToken() != JsonToken.END_ARRAY) {
                            warn(json.currentToken().isScalarValue() ? text(json) : "a warning without a text");
                            json.skipChildren();
                        }
                    }
                }
                case "isPartial" -> warn(json.getValueAsBoolean() ? "the response is partial" : ""); // VictoriaMetrics
                case "data" -> type = json.isExpectedStartObjectToken() ? data(json, series) : text(json);
                default -> json.skipChildren();
            }
        }
        if (!type.equals("matrix")) {
            throw notARange();
        }
    }

    /** Adds the series of a result, and returns its type. */
    private String data(JsonParser json, List<Series> series) throws IOException {
        String type = "";
        while (nextField(json)) {
            if (json.currentName().equals("resultType")) {
                type = text(json);
            } else if (json.currentName().equals("result") && json.isExpectedStartArrayToken()) {
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    series(json).ifPresent(series::add);
                }
            }
            json.skipChildren();
        }
        return type;
    }

    private Optional<Series> series(JsonParser json) throws IOException {
        Map<String, String> labels = new TreeMap<>();
        NavigableMap<Double, Double> values = new TreeMap<>();
        require(json, JsonToken.START_OBJECT);
        while (nextField(json)) {
            if (json.currentName().equals("metric")) {
                require(json, JsonToken.START_OBJECT);
                while (nextField(json)) {
                    labels.put(json.currentName(), text(json));
                }
            } else if (json.currentName().equals("value")) {
                throw notARange();
            } else if (json.currentName().equals("values") && json.isExpectedStartArrayToken()) {
                foundSeries = true;
                if (!labels.containsKey("__name__") || wanted.test(labels.get("__name__"))) {
                    points(json, values);
                }
            }
            json.skipChildren();
        }
        String name = labels.remove("__name__");
        if (name == null) {
            throw new IOException(
                    source + " has series without a name; query the raw counters, without rate() or sum()");
        }
        return Optional.of(new Series(Optional.empty(), name, labels, values))
                .filter(any -> wanted.test(name) && !values.isEmpty());
    }

    private void points(JsonParser json, Map<Double, Double> values) throws IOException {
        while (json.nextToken() != JsonToken.END_ARRAY) {
            require(json, JsonToken.START_ARRAY);
            double time = nextNumber(json);
            double value = nextNumber(json);
            json.nextToken();
            require(json, JsonToken.END_ARRAY);
            MetricsFile.requireFewSamples(source, ++samples);
            if (Double.isFinite(time) && Double.isFinite(value)) {
                values.put(time, value);
            }
        }
    }

    private double nextNumber(JsonParser json) throws IOException {
        json.nextToken();
        String text = text(json);
        return MetricsFile.number(text)
                .orElseThrow(() -> new IOException(source + " has a sample that is not a number (" + quote(text)
                        + "); save the response unchanged"));
    }

    /** Moves to the value of an object's next field, and returns whether there is one. */
    private static boolean nextField(JsonParser json) {
        return json.nextName() != null && json.nextToken() != null;
    }

    /** Returns the current value, which is empty if it is null, a list or an object. */
    private static String text(JsonParser json) {
        json.skipChildren();
        return json.getValueAsString("");
    }

    private void require(JsonParser json, JsonToken token) throws IOException {
        if (json.currentToken() != token) {
            throw notARange();
        }
    }

    private IOException notARange() {
        return new IOException(source + " is not the result of a range query; use /api/v1/query_range");
    }

    private void warn(String warning) {
        if (!warning.isEmpty() && warnings.size() < MAX_WARNINGS) {
            warnings.add(quote(warning));
        }
    }

    private String quote(String text) {
        return Texts.truncate(Texts.oneLine(mask.apply(text)).strip(), MAX_QUOTED_LENGTH);
    }
}
