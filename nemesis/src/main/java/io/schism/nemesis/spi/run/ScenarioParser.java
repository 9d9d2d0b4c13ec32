package io.schism.nemesis.spi.run;

import io.schism.base.InputException;
import io.schism.base.spi.input.Durations;
import io.schism.base.spi.input.InputValue;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.spi.Coverage;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.plan.FaultNotation;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.nemesis.spi.run.FaultScenario.Step;
import io.schism.nemesis.spi.run.FaultScenario.Template;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Parses a YAML list of scenarios. Each has a plan in {@link FaultNotation}, whose values may be ranges and
 * alternatives.
 */
final class ScenarioParser {
    private static final List<String> SCENARIO_KEYS =
            List.of("scenario", "coverage", "repeat-for", "fallback-for", "not-before", "optional", "plan");
    private static final List<String> STEP_KEYS =
            List.of("at", "fault", "hold", "parameters", "on", "until", "optional", "background", "if-missing");

    /** A multiple of the election timeout with an optional constant, such as {@code 2T+500ms}. */
    private static final Pattern RELATIVE_TIME = Pattern.compile("(\\d{1,6}(?:\\.\\d+)?)T(?:\\+(.+))?");

    /** A range of times, such as {@code 0.2T..1T+50ms}. */
    private static final Pattern RANGE = Pattern.compile("(.+?)\\.\\.(.+)");

    private ScenarioParser() {}

    /**
     * Parses and validates the text of a file.
     *
     * @throws UsageException if it is invalid; the message names the file and the line
     */
    static List<FaultScenario> parse(String file, String text, FaultCatalog catalog) {
        try {
            InputValue root = InputValue.parse(text);
            if (!root.isList() || root.items().isEmpty()) {
                throw root.error("expected a list of scenarios, each starting with '- scenario: NAME'");
            }
            return root.items().stream().map(item -> scenario(item, catalog)).toList();
        } catch (InputException e) {
            throw new UsageException(file + ": " + e.getMessage(), e);
        }
    }

    private static FaultScenario scenario(InputValue scenario, FaultCatalog catalog) {
        scenario.requireKeysAmong(SCENARIO_KEYS);
        List<Template> templates = new ArrayList<>();
        for (InputValue step : scenario.get("plan").items()) {
            templates.add(template(step, templates.size() + 1, catalog));
        }
        if (templates.isEmpty()) {
            throw scenario.get("plan").invalid("has no faults; add one");
        }
        return new FaultScenario(
                scenario.get("scenario").text(),
                scenario.find("coverage").stream()
                        .flatMap(ids -> ids.oneOrMore().stream())
                        .map(ScenarioParser::condition)
                        .collect(Collectors.toSet()),
                scenario.find("repeat-for").map(Durations::read).orElse(Duration.ZERO),
                scenario.find("fallback-for").map(InputValue::text),
                scenario.find("not-before").map(Durations::read).orElse(Duration.ZERO),
                scenario.flag("optional"),
                templates);
    }

    private static Template template(InputValue step, int number, FaultCatalog catalog) {
        step.requireKeysAmong(STEP_KEYS);
        Template template = (timeout, choice) -> new Step(
                FaultNotation.read(step, number, new Resolver(timeout, choice)::resolve),
                step.flag("optional"),
                step.flag("background"),
                step.find("if-missing").map(ScenarioParser::condition));
        for (int i = 0; i < mostAlternatives(step); i++) {
            int index = i;
            PlannedFault fault = template.resolve(Duration.ofSeconds(1), size -> index % size)
                    .fault();
            step.check(() -> catalog.check(new Plan(List.of(fault))));
        }
        step.find("on").filter(on -> on.find(Trigger.WITHIN.name()).isEmpty()).ifPresent(on -> {
            throw on.invalid("could hold up all later scenarios; add within");
        });
        return new Sampled(template, template.sample());
    }

    /** Keeps the sample of a template, which a campaign asks for whenever it chooses a run or writes its report. */
    private record Sampled(Template template, Step sample) implements Template {
        @Override
        public Step resolve(Duration electionTimeout, IntUnaryOperator choice) {
            return template.resolve(electionTimeout, choice);
        }
    }

    private static int mostAlternatives(InputValue value) {
        return value.isScalar() || value.isList()
                ? value.oneOrMore().size()
                : value.members().values().stream()
                        .mapToInt(ScenarioParser::mostAlternatives)
                        .reduce(1, Math::max);
    }

    private static Coverage condition(InputValue id) {
        return Parameter.choice(id.name(), "", "", List.of(Coverage.values()), Coverage::id)
                .parse(id.text());
    }

    /** Chooses among alternatives and within ranges, and converts election timeouts to durations. */
    private record Resolver(Duration electionTimeout, IntUnaryOperator choice) {
        InputValue resolve(InputValue value) {
            InputValue chosen = value.isList() && !value.items().isEmpty()
                    ? value.items().get(choice.applyAsInt(value.items().size()))
                    : value;
            return value.withText(resolveTime(chosen.text()));
        }

        private String resolveTime(String text) {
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
