package io.schism.base.spi.input;

import static io.schism.base.spi.input.YamlText.lineOf;
import static io.schism.base.spi.input.YamlText.prefix;

import io.schism.base.InputException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import shaded.schism.org.yaml.snakeyaml.error.Mark;
import shaded.schism.org.yaml.snakeyaml.nodes.MappingNode;
import shaded.schism.org.yaml.snakeyaml.nodes.Node;
import shaded.schism.org.yaml.snakeyaml.nodes.NodeTuple;
import shaded.schism.org.yaml.snakeyaml.nodes.ScalarNode;
import shaded.schism.org.yaml.snakeyaml.nodes.SequenceNode;
import shaded.schism.org.yaml.snakeyaml.nodes.Tag;

/**
 * A value from a YAML file, a command line or stored JSON, before it has a type: a scalar, a list or a mapping. Scalars
 * stay text, so that YAML turns neither {@code 3.10} into 3.1 nor {@code off} into false. Parsing constructs no objects
 * from tags. Immutable.
 *
 * <p>A method that meets a value of the wrong shape throws an {@link InputException}, whose message names the
 * key and, for YAML, the line.
 */
public final class InputValue {
    private final String key;
    private final int line;
    private final int lastLine;

    /** A string, or a list or a map of further input values. */
    private final Object content;

    private InputValue(String key, int line, int lastLine, Object content) {
        this.key = key;
        this.line = line;
        this.lastLine = lastLine;
        this.content = content;
    }

    /** Wraps a JSON value, which errors call {@code name}. Members that are null are left out. */
    public static InputValue of(String name, @Nullable Object json) {
        if (json instanceof List<?> items) {
            return new InputValue(
                    name, 0, 0, items.stream().map(item -> of(name, item)).toList());
        }
        if (json instanceof Map<?, ?> object) {
            Map<String, InputValue> members = new LinkedHashMap<>();
            object.forEach((key, member) -> {
                if (member != null) {
                    members.put(String.valueOf(key), of(String.valueOf(key), member));
                }
            });
            return new InputValue(name, 0, 0, members);
        }
        return new InputValue(name, 0, 0, String.valueOf(json));
    }

    /** Parses one YAML document. An empty one is an empty mapping without a line. */
    public static InputValue parse(String yaml) {
        List<InputValue> documents = parseAll(yaml);
        if (documents.size() > 1) {
            throw documents.get(1).invalid("must be one YAML document; remove the '---' before this line");
        }
        return documents.isEmpty() ? of("the file", Map.of()) : documents.get(0);
    }

    /** Parses a stream of YAML documents, and returns those that are not empty. */
    public static List<InputValue> parseAll(String yaml) {
        return YamlText.compose(yaml).stream()
                .map(root -> convert("the file", root, root))
                .toList();
    }

    /** Converts a node. Errors refer to the line of {@code start}. */
    private static InputValue convert(String key, Node start, Node node) {
        int line = lineOf(start.getStartMark());
        if (node instanceof SequenceNode sequence) {
            List<InputValue> items = sequence.getValue().stream()
                    .map(item -> convert("an entry of " + key, item, item))
                    .toList();
            return new InputValue(key, line, lastLineOf(items, line), items);
        }
        if (node instanceof MappingNode mapping) {
            Map<String, InputValue> members = new LinkedHashMap<>();
            for (NodeTuple entry : mapping.getValue()) {
                String member =
                        convert("a key", entry.getKeyNode(), entry.getKeyNode()).text();
                InputValue value = convert(member, entry.getKeyNode(), entry.getValueNode());
                if (members.put(member, value) != null) {
                    throw value.invalid("is set twice; remove one");
                }
            }
            return new InputValue(key, line, lastLineOf(members.values(), line), members);
        }
        if (node.getTag().equals(Tag.NULL)) {
            throw new InputException(prefix(line) + key + " has no value; set one or remove the key");
        }
        Mark end = node.getEndMark(); // that of a block scalar follows its line break
        return new InputValue(key, line, lineOf(end) - (end.getColumn() == 0 ? 1 : 0), ((ScalarNode) node).getValue());
    }

    private static int lastLineOf(Collection<InputValue> values, int first) {
        return values.stream().mapToInt(InputValue::lastLine).reduce(first, Math::max);
    }

    /** Returns how errors refer to this value, such as {@code --nodes} or {@code line 3: nodes}. */
    public String name() {
        return prefix(line) + key;
    }

    /** Returns the line on which it starts, counted from 1; 0 if it is not from YAML. */
    public int line() {
        return line;
    }

    /** Returns the line on which its last scalar ends. */
    public int lastLine() {
        return lastLine;
    }

    /** Returns the content as strings, lists and maps. */
    public Object toJson() {
        if (content instanceof Map) {
            Map<String, Object> json = new LinkedHashMap<>();
            members().forEach((name, member) -> json.put(name, member.toJson()));
            return json;
        }
        return isScalar() ? content : items().stream().map(InputValue::toJson).toList();
    }

    public boolean isScalar() {
        return content instanceof String;
    }

    public boolean isList() {
        return content instanceof List;
    }

    /** Returns a scalar as it is written, without quotes. */
    public String text() {
        if (content instanceof String text) {
            return text;
        }
        throw invalid("must be a single value");
    }

    /** Returns a scalar with other text, which errors attribute to this value. */
    public InputValue withText(String text) {
        return new InputValue(key, line, lastLine, text);
    }

    /** Parses a scalar with a method such as {@link Integer#valueOf(String)}. */
    public <T extends Number> T number(Function<String, T> parser) {
        try {
            return parser.apply(text());
        } catch (NumberFormatException e) {
            throw invalid("is not a valid number");
        }
    }

    /** Parses a path, which need not exist. */
    public Path path() {
        try {
            return Path.of(text());
        } catch (InvalidPathException e) {
            throw invalid("is not a valid path: " + e.getReason());
        }
    }

    /** Parses {@code true} or {@code false}, in any case. */
    public boolean isTrue() {
        return switch (text().toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw invalid("must be true or false");
        };
    }

    /** Returns the items of a list. */
    public List<InputValue> items() {
        if (content instanceof List<?> items) {
            return items.stream().map(InputValue.class::cast).toList();
        }
        throw invalid("must be a list, such as [a, b]");
    }

    /** Returns the items of a list, or else this value alone. */
    public List<InputValue> oneOrMore() {
        return isList() ? items() : List.of(this);
    }

    /** Returns a copy of the members of a mapping, in their order. */
    public Map<String, InputValue> members() {
        if (!(content instanceof Map<?, ?> map)) {
            throw invalid("must be a mapping, such as {key: value}");
        }
        Map<String, InputValue> members = new LinkedHashMap<>();
        map.forEach((name, member) -> members.put((String) name, (InputValue) member));
        return members;
    }

    /** Returns an optional member of a mapping. */
    public Optional<InputValue> find(String name) {
        return Optional.ofNullable(members().get(name));
    }

    /** Returns a required member of a mapping. */
    public InputValue get(String name) {
        return find(name).orElseThrow(() -> invalid("has no " + name + "; add it"));
    }

    /** Returns whether a mapping has a member that is {@code true}. */
    public boolean flag(String name) {
        return find(name).filter(InputValue::isTrue).isPresent();
    }

    /** Returns a mapping without some members. */
    public InputValue without(Collection<String> names) {
        Map<String, InputValue> members = members();
        members.keySet().removeAll(names);
        return new InputValue(key, line, lastLine, members);
    }

    /** Rejects a mapping that has any other key, and suggests the nearest known one. */
    public void requireKeysAmong(Collection<String> known) {
        members().forEach((name, member) -> {
            if (!known.contains(name)) {
                throw member.error(name + " is not a known key" + Spelling.hint(name, known));
            }
        });
    }

    /** Runs code that interprets this value, and adds the line to an {@link InputException} that it throws. */
    public <T> T interpret(Supplier<T> interpretation) {
        try {
            return interpretation.get();
        } catch (InputException e) {
            throw new InputException(prefix(line) + e.getMessage(), e);
        }
    }

    /** Like {@link #interpret}, for code without a result. */
    public void check(Runnable check) {
        var _ = interpret(() -> {
            check.run();
            return this;
        });
    }

    /** Returns an exception that names this value, followed by a problem such as {@code must be positive}. */
    public InputException invalid(String problem) {
        return error(key + (isScalar() ? " (" + text().replaceAll("\\R", " ") + ") " : " ") + problem);
    }

    /** Returns an exception that adds only the line to a message. */
    public InputException error(String message) {
        return new InputException(prefix(line) + message);
    }
}
