package io.schism.nemesis.spi.run;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.schism.nemesis.Coverage;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.plan.Durations;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.Plan;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.spi.run.FaultScenario.Step;
import io.schism.nemesis.spi.run.FaultScenario.Template;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses scenarios: JSON objects, of which one with the key {@code scenario} is followed by one for each step. */
final class ScenarioParser {
    private static final JsonMapper JSON =
            JsonMapper.builder().enable(JsonReadFeature.ALLOW_YAML_COMMENTS).build();

    private static final List<String> SCENARIO_KEYS =
            List.of("scenario", "coverage", "repeatFor", "fallbackFor", "notBefore", "optional");
    private static final List<String> STEP_KEYS = List.of(
            "at", "on", "hold", "until", "fault", "variant", "parameters", "optional", "background", "ifMissing");

    /** A multiple of the election timeout with an optional constant, such as {@code 2T+500ms}. */
    private static final Pattern RELATIVE_TIME = Pattern.compile("(\\d{1,6}(?:\\.\\d+)?)T(?:\\+(.+))?");

    /** A range of times, such as {@code 0.2T..1T+50ms}. */
    private static final Pattern RANGE = Pattern.compile("(.+?)\\.\\.(.+)");

    private ScenarioParser() {}

    /**
     * Parses and validates the text of a file.
     *
     * @throws IllegalArgumentException if it is invalid; the message names the file and the line
     */
    static List<FaultScenario> parse(String file, String text, FaultCatalog catalog) throws IOException {
        List<FaultScenario> scenarios = new ArrayList<>();
        int line = 1;
        try (JsonParser parser = JSON.createParser(text)) {
            while (parser.nextToken() != null) {
                line = parser.currentLocation().getLineNr();
                JsonNode object = JSON.readTree(parser);
                if (object.has("scenario")) {
                    scenarios.add(scenario(object));
                } else if (scenarios.isEmpty()) {
                    throw new IllegalArgumentException(
                            "a step precedes its scenario; begin with {\"scenario\": \"NAME\"}");
                } else {
                    FaultScenario current = scenarios.remove(scenarios.size() - 1);
                    Template step = template(object, current.templates().size() + 1, catalog);
                    scenarios.add(current.with(Stream.concat(current.templates().stream(), Stream.of(step))
                            .toList()));
                }
            }
        } catch (JsonProcessingException e) {
            int at = e.getLocation() == null ? line : e.getLocation().getLineNr();
            throw new IllegalArgumentException(file + ":" + at + ": malformed JSON; write one object per step", e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ":" + line + ": " + e.getMessage(), e);
        }
        if (scenarios.isEmpty()
                || scenarios.stream().anyMatch(scenario -> scenario.templates().isEmpty())) {
            throw new IllegalArgumentException(file + " has no scenario, or one without steps; add a fault to each");
        }
        return scenarios;
    }

    private static FaultScenario scenario(JsonNode object) {
        checkKeys(object, SCENARIO_KEYS);
        JsonNode ids = object.path("coverage");
        Set<Coverage> coverage = new HashSet<>();
        (ids.isValueNode() ? List.of(ids) : ids).forEach(id -> coverage.add(condition("coverage", id)));
        return new FaultScenario(
                object.path("scenario").asText(),
                coverage,
                duration("repeatFor").parse(object.path("repeatFor").asText("0s")),
                Optional.ofNullable(object.path("fallbackFor").textValue()),
                duration("notBefore").parse(object.path("notBefore").asText("0s")),
                object.path("optional").asBoolean(),
                List.of());
    }

    private static Template template(JsonNode object, int number, FaultCatalog catalog) {
        checkKeys(object, STEP_KEYS);
        Template template = (timeout, choice) -> new Resolver(timeout, choice).step(object, number);
        for (int i = 0; i < mostAlternatives(object); i++) {
            int index = i;
            PlannedFault fault = template.resolve(Duration.ofSeconds(1), size -> index % size)
                    .fault();
            catalog.check(new Plan(List.of(fault)));
        }
        if (object.has("on") && !object.path("on").has(Trigger.WITHIN.name())) {
            throw new IllegalArgumentException("\"on\" could hold up all later scenarios; add \"within\"");
        }
        return template;
    }

    private static int mostAlternatives(JsonNode node) {
        int most = node.isArray() ? node.size() : 1;
        for (JsonNode child : node) {
            most = Math.max(most, mostAlternatives(child));
        }
        return most;
    }

    private static void checkKeys(JsonNode object, List<String> known) {
        if (!object.isObject()) {
            throw new IllegalArgumentException("this is not a JSON object; write one object per step");
        }
        object.fieldNames().forEachRemaining(key -> {
            if (!known.contains(key)) {
                throw new IllegalArgumentException(
                        "key (" + key + ") is not known; use one of " + String.join(", ", known));
            }
        });
    }

    private static Coverage condition(String key, JsonNode id) {
        return Parameter.choice(key, "", "", List.of(Coverage.values()), Coverage::id)
                .parse(id.asText());
    }

    private static Parameter<Duration> duration(String key) {
        return Parameter.duration(key, "0s", "");
    }

    /** Chooses among alternatives and within ranges, and converts election timeouts to durations. */
    private record Resolver(Duration electionTimeout, IntUnaryOperator choice) {
        Step step(JsonNode object, int number) {
            PlannedFault fault = new PlannedFault(
                    number,
                    time(object, "at"),
                    time(object, "hold"),
                    object.path("fault").asText(),
                    object.path("variant").asText(),
                    0,
                    fields(object, "parameters").orElse(Map.of()),
                    fields(object, "on").map(Trigger::of),
                    fields(object, "until").map(Trigger::of));
            return new Step(
                    fault,
                    object.path("optional").asBoolean(),
                    object.path("background").asBoolean(),
                    Optional.ofNullable(object.get("ifMissing")).map(id -> condition("ifMissing", id)));
        }

        private Duration time(JsonNode object, String key) {
            return object.has(key) ? duration(key).parse(value(object.path(key))) : Duration.ZERO;
        }

        private Optional<Map<String, String>> fields(JsonNode parent, String key) {
            JsonNode object = parent.path(key);
            if (object.isMissingNode()) {
                return Optional.empty();
            }
            if (!object.isObject() || object.path("event").isArray()) {
                throw new IllegalArgumentException("\"" + key + "\" must be an object, with at most one event");
            }
            Map<String, String> fields = new TreeMap<>();
            object.properties().forEach(field -> fields.put(field.getKey(), value(field.getValue())));
            return Optional.of(fields);
        }

        private String value(JsonNode node) {
            String text =
                    (node.isArray() && !node.isEmpty() ? node.path(choice.applyAsInt(node.size())) : node).asText();
            Matcher range = RANGE.matcher(text);
            if (range.matches()) {
                return parseTime(range.group(1))
                        .flatMap(one -> parseTime(range.group(2)).map(other -> between(one, other)))
                        .map(Durations::format)
                        .orElse(text);
            }
            return RELATIVE_TIME.matcher(text).matches()
                    ? parseTime(text).map(Durations::format).orElse(text)
                    : text;
        }

        /** Which bound is the lower one may depend on the election timeout. */
        private Duration between(Duration one, Duration other) {
            long spread = Math.min(one.minus(other).abs().toMillis(), Integer.MAX_VALUE - 1);
            return Collections.min(List.of(one, other)).plusMillis(choice.applyAsInt((int) spread + 1));
        }

        private Optional<Duration> parseTime(String text) {
            Matcher relative = RELATIVE_TIME.matcher(text);
            if (!relative.matches()) {
                return Durations.parse(text);
            }
            long millis = (long) Math.ceil(Double.parseDouble(relative.group(1)) * electionTimeout.toMillis());
            return Durations.parse(relative.group(2) == null ? "0s" : relative.group(2))
                    .map(constant -> constant.plusMillis(millis));
        }
    }
}
