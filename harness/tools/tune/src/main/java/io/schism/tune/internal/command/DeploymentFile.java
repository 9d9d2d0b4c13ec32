package io.schism.tune.internal.command;

import io.schism.base.InputException;
import io.schism.base.spi.input.Durations;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.results.spi.format.TextFormat;
import io.schism.results.spi.spec.TestFile;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.SearchPreferences;
import io.schism.tune.internal.Spike;
import io.schism.tune.internal.command.simulate.SimulateCommand;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The YAML file of {@code schism tune}. Each key stands for the option of the same name, which overrides it. */
final class DeploymentFile {
    static final DeploymentFile NONE = new DeploymentFile(Path.of(""), Map.of());

    /** The keys besides the version, as in {@code docs/reference/schemas/deployment.schema.json}. */
    static final List<String> KEYS = List.of(
            "system",
            "binary",
            "compose",
            "from",
            "data",
            "image",
            "deployment",
            "current",
            "set",
            "nodes",
            "zones",
            "rtt",
            "jitter",
            "loss",
            "disk-delay",
            "fsync-spikes",
            "pause",
            "from-logs",
            "from-metrics",
            "group",
            "leader-fault",
            "max-outage",
            "max-elections",
            "max-write-latency",
            "survive-zone-loss",
            "margin",
            "minimize");

    /** Matches the keys that tell this file from a ConfigMap or from the values of a chart. */
    private static final String DISTINCTIVE_KEYS =
            KEYS.stream().filter(key -> !key.matches("data|image")).collect(Collectors.joining("|"));

    /** The options that override a key of another name. */
    private static final Map<String, String> REPLACED_BY =
            Map.of("zones", "--topology", "rtt", "--topology", "from-metrics", "--from-prometheus");

    private final Path path;

    /** The keys that no option overrides. */
    private final Map<String, InputValue> values;

    private DeploymentFile(Path path, Map<String, InputValue> values) {
        this.path = path;
        this.values = values;
    }

    /** Returns whether an argument names a deployment file, rather than a setting or the configuration of a server. */
    static boolean isNamedBy(String argument) {
        try {
            return TestFile.hasExtension(Path.of(argument))
                    && Pattern.compile("(?m)^(?:\\{\\s*)?\"?(?:" + DISTINCTIVE_KEYS + ")\"?:")
                            .matcher(TextFiles.read(Path.of(argument)))
                            .find();
        } catch (InputException | InvalidPathException unreadable) {
            return false;
        }
    }

    /**
     * Reads a file, and sets the options that the command line omits. Relative paths start in the file's directory.
     *
     * @throws UsageException if it is unreadable or malformed; the message names the file and the line
     */
    static DeploymentFile apply(Path path, CommandSpec command) {
        Predicate<String> given = command.commandLine().getParseResult()::hasMatchedOption;
        Map<String, InputValue> applied = new HashMap<>();
        String text = TextFiles.read(path);
        try {
            InputValue root = TextFormat.DEPLOYMENT.read(InputValue.parse(text));
            if (root.isScalar() || root.isList() || root.members().isEmpty()) {
                throw new UsageException("it is not a deployment file; write one option per line, such as rtt: 70ms");
            }
            root.requireKeysAmong(KEYS);
            root.members().forEach((key, input) -> {
                OptionSpec option = command.findOption("--" + key);
                Object value = convert(key, input, path);
                if (value instanceof Map<?, ?> settings) {
                    Map<Object, Object> merged = new HashMap<>(settings);
                    merged.putAll(option.<Map<?, ?>>getValue());
                    option.setValue(merged);
                    applied.put(key, input);
                } else if (!given.test("--" + key) && !given.test(REPLACED_BY.getOrDefault(key, "--" + key))) {
                    option.setValue(value);
                    applied.put(key, input);
                }
            });
        } catch (InputException e) {
            throw new UsageException(path + ": " + e.getMessage(), e);
        }
        return new DeploymentFile(path, applied);
    }

    /** Returns whether the value of an option comes from this file. */
    boolean sets(String option) {
        return values.containsKey(option.substring("--".length()));
    }

    /** Returns where the value of an option comes from: this file, or else the option itself. */
    String originOf(String option) {
        return sets(option) ? String.valueOf(path) : option;
    }

    /** Spells some of the options that come from this file as arguments. */
    List<String> arguments(CommandSpec command, Predicate<String> wanted) {
        List<String> words = new ArrayList<>();
        for (String key : KEYS) {
            String option = "--" + key;
            InputValue input = values.get(key);
            if (input == null || !wanted.test(option)) {
                continue;
            }
            Object value = command.findOption(option).getValue();
            switch (value) {
                case Map<?, ?> settings ->
                    settings.entrySet().forEach(setting -> words.addAll(List.of(option, setting.toString())));
                case List<?> items -> items.forEach(item -> words.addAll(List.of(option, item.toString())));
                case Boolean _ -> words.add(option + "=" + value);
                case String text -> words.addAll(List.of(option, text));
                case Path file -> words.addAll(List.of(option, file.toString()));
                case null, default -> words.addAll(List.of(option, input.text()));
            }
        }
        return words;
    }

    /** Runs code that interprets a key. If the key comes from this file, a usage error gets its line. */
    <T> T interpret(String key, Supplier<T> interpretation) {
        InputValue value = values.get(key);
        if (value == null) {
            return interpretation.get();
        }
        try {
            return value.interpret(interpretation);
        } catch (InputException e) {
            throw new UsageException(path + ": " + e.getMessage(), e);
        }
    }

    private static Object convert(String key, InputValue input, Path file) {
        return switch (key) {
            case "nodes" -> input.number(Integer::valueOf);
            case "max-elections" -> input.number(Double::valueOf);
            case "survive-zone-loss" -> input.isTrue();
            case "jitter", "disk-delay", "pause", "max-outage", "max-write-latency" -> duration(input);
            case "zones" -> input.items().stream().map(InputValue::text).toList();
            case "rtt" -> roundTrips(input);
            case "fsync-spikes" ->
                input.oneOrMore().stream()
                        .map(item -> checked(item, Spike::parse))
                        .toList();
            case "loss" -> checked(input, SimulateCommand::parsePercent);
            case "from-logs", "from-metrics" ->
                input.oneOrMore().stream()
                        .map(item -> file.resolveSibling(item.path()))
                        .toList();
            case "compose", "from" -> file.resolveSibling(input.path());
            case "data" -> file.resolveSibling(input.path()).toString();
            case "current", "binary" -> {
                Path sibling = file.resolveSibling(input.path());
                yield Files.exists(sibling) ? sibling.toString() : input.text();
            }
            case "set" ->
                input.members().entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, setting -> setting.getValue().text()));
            case "leader-fault" -> choice(input, List.of(Way.values()));
            case "minimize" -> choice(input, List.of(SearchPreferences.Objective.values()));
            default -> input.text();
        };
    }

    /** A bare number would be seconds, whereas the configuration of the servers means milliseconds by it. */
    private static Duration duration(InputValue input) {
        return Durations.parse(input.text())
                .filter(time -> !time.isNegative() && !input.text().matches("[\\d.]+"))
                .orElseThrow(() -> input.invalid("must be a duration, such as " + Durations.EXAMPLES));
    }

    private static List<String> roundTrips(InputValue input) {
        if (input.isScalar() || input.isList()) {
            return input.oneOrMore().stream()
                    .map(item -> Durations.format(duration(item)))
                    .toList();
        }
        Map<String, Duration> pairs = new TreeMap<>();
        input.members()
                .forEach((from, links) -> links.members()
                        .forEach((to, time) -> pairs.merge(
                                from.compareTo(to) < 0 ? from + ":" + to : to + ":" + from,
                                duration(time),
                                BinaryOperator.maxBy(Duration::compareTo))));
        return pairs.entrySet().stream()
                .map(pair -> pair.getKey() + "=" + Durations.format(pair.getValue()))
                .toList();
    }

    private static String checked(InputValue input, Function<String, ?> parser) {
        String text = input.text();
        var _ = input.interpret(() -> parser.apply(text));
        return text;
    }

    private static <E extends Enum<E>> E choice(InputValue input, List<E> choices) {
        List<String> ids = choices.stream().map(TuneJson::id).toList();
        if (!ids.contains(input.text())) {
            throw input.invalid("must be one of " + String.join(", ", ids));
        }
        return choices.get(ids.indexOf(input.text()));
    }
}
