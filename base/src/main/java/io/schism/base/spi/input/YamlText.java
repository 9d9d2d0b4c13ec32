package io.schism.base.spi.input;

import io.schism.base.InputException;
import io.schism.base.spi.text.InputLimit;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import shaded.schism.org.yaml.snakeyaml.LoaderOptions;
import shaded.schism.org.yaml.snakeyaml.Yaml;
import shaded.schism.org.yaml.snakeyaml.constructor.SafeConstructor;
import shaded.schism.org.yaml.snakeyaml.error.Mark;
import shaded.schism.org.yaml.snakeyaml.error.MarkedYAMLException;
import shaded.schism.org.yaml.snakeyaml.error.YAMLException;
import shaded.schism.org.yaml.snakeyaml.nodes.MappingNode;
import shaded.schism.org.yaml.snakeyaml.nodes.Node;
import shaded.schism.org.yaml.snakeyaml.nodes.NodeTuple;
import shaded.schism.org.yaml.snakeyaml.nodes.ScalarNode;
import shaded.schism.org.yaml.snakeyaml.nodes.SequenceNode;
import shaded.schism.org.yaml.snakeyaml.nodes.Tag;
import shaded.schism.org.yaml.snakeyaml.reader.ReaderException;

/** Parses a user's YAML within the {@linkplain InputLimit limits}. Each error names its cause and, if known, its line. */
public final class YamlText {
    /** Excludes the brackets of an INI section, a shell's test and a prompt, and a title between dashes. */
    private static final Pattern START = Pattern.compile("---(?!.*--$).*|%YAML.*|\\{.*|-(?: .*)?"
            + "|\\[(?![\\w:. -]+]$|\\[? +[-$!]|[^\\]]*][$#]).*|[\"']?[\\w./+-]+[\"']? *:(?:\\s.*)?");

    /** One in the place of a space that YAML needs, as in text that was copied from a web page. */
    private static final Pattern NO_BREAK_SPACE = Pattern.compile("(?m)^ *+(?:-|[\\w.-]++:)?\\xA0");

    private final Set<Node> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    private long repeated;

    private YamlText() {}

    /** Returns the value of a key in a loaded mapping as text; empty if there is no such mapping or value. */
    public static String text(@Nullable Object node, String key) {
        return node instanceof Map<?, ?> map ? Objects.toString(map.get(key), "") : "";
    }

    /** Returns whether a stripped line can be the first of a mapping or a list. */
    public static boolean canStartWith(String line) {
        return START.matcher(line).matches();
    }

    /**
     * Returns the documents that are not empty as maps, lists and scalars, with the types that YAML gives them.
     *
     * @throws InputException if the text is malformed or exceeds a limit
     */
    public static List<Object> load(String text) {
        LoaderOptions options = options();
        options.setAllowDuplicateKeys(false);
        var constructor = new SafeConstructor(options) {
            Object construct(Node document) {
                return constructDocument(document);
            }
        };
        constructor.setAllowDuplicateKeys(false);
        List<Node> documents = compose(text);
        try {
            return documents.stream().map(constructor::construct).toList();
        } catch (YAMLException e) {
            throw explain(e, text);
        } catch (ClassCastException | IllegalArgumentException e) {
            throw new InputException("invalid YAML: a value does not have the type of its tag; remove the tag", e);
        }
    }

    /**
     * Returns the documents that are not empty as maps, lists, strings and nulls. It ignores tags, so it suits a file
     * of a program that defines its own.
     *
     * @throws InputException if the text is malformed or exceeds a limit
     */
    public static List<@Nullable Object> loadUntyped(String text) {
        return compose(text).stream().<@Nullable Object>map(YamlText::untyped).toList();
    }

    private static @Nullable Object untyped(Node node) {
        if (node instanceof MappingNode mapping) {
            Map<String, @Nullable Object> members = new LinkedHashMap<>();
            for (NodeTuple entry : mapping.getValue()) {
                members.put(String.valueOf(untyped(entry.getKeyNode())), untyped(entry.getValueNode()));
            }
            return members;
        }
        if (node instanceof SequenceNode list) {
            return list.getValue().stream().map(YamlText::untyped).toList();
        }
        return node.getTag().equals(Tag.NULL) ? null : ((ScalarNode) node).getValue();
    }

    /** Returns the documents that are not empty. They have no cycles, so they can be traversed recursively. */
    static List<Node> compose(String text) {
        List<Node> documents = new ArrayList<>();
        try {
            new Yaml(options()).composeAll(new StringReader(text)).forEach(documents::add);
        } catch (YAMLException e) {
            Matcher space = NO_BREAK_SPACE.matcher(text);
            if (space.find()) {
                throw new InputException(
                        prefix(lineAt(text, space.start())) + "invalid YAML: replace the no-break space with a space",
                        e);
            }
            requireNoTitle(text);
            throw explain(e, text);
        }
        documents.removeIf(root -> root.getTag().equals(Tag.NULL));
        if (documents.size() > 1 && !(documents.get(0) instanceof MappingNode)) {
            requireNoTitle(text);
        }
        YamlText expansion = new YamlText();
        documents.forEach(root -> expansion.visit(root, 0));
        return documents;
    }

    private static LoaderOptions options() {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(InputLimit.FILE_LENGTH.value());
        options.setNestingDepthLimit(InputLimit.NESTING.value());
        options.setMaxAliasesForCollections(Integer.MAX_VALUE); // visit limits what they stand for
        return options;
    }

    private void visit(Node node, int depth) {
        if (depth > InputLimit.NESTING.value()) {
            throw tooDeep();
        }
        if (!visited.add(node)) {
            repeated += 2L * depth // its indentation, were it written out
                    + (node instanceof ScalarNode scalar ? scalar.getValue().length() : 0);
            if (repeated > InputLimit.ALIASED_LENGTH.value()) {
                throw InputLimit.ALIASED_LENGTH.exceededBy("the text that aliases repeat", "use fewer aliases");
            }
        }
        if (node instanceof SequenceNode list) {
            list.getValue().forEach(item -> visit(item, depth + 1));
        } else if (node instanceof MappingNode mapping) {
            for (NodeTuple entry : mapping.getValue()) {
                visit(entry.getKeyNode(), depth + 1);
                visit(entry.getValueNode(), depth + 1);
            }
        }
    }

    /** A title, a prompt or a code fence makes the parser fail at a later line, which is correct. */
    private static void requireNoTitle(String text) {
        int number = 0;
        for (String line : (Iterable<String>) text.lines().map(String::strip)::iterator) {
            number++;
            if (canStartWith(line) || line.chars().anyMatch(c -> Character.isISOControl(c) && c != '\t')) {
                return;
            }
            if (!line.isEmpty() && !line.startsWith("#")) {
                throw new InputException(
                        "line " + number
                                + ": invalid YAML: expected 'key: value' or '- item'; remove a title, a prompt or a code fence");
            }
        }
    }

    private static InputException explain(RuntimeException e, String text) {
        if (e instanceof MarkedYAMLException marked) {
            // The parser notices a missing colon only at the next token.
            Mark mark = "while scanning a simple key".equals(marked.getContext())
                    ? marked.getContextMark()
                    : marked.getProblemMark();
            return new InputException(prefix(lineOf(mark)) + "invalid YAML: " + marked.getProblem(), e);
        }
        if (e instanceof ReaderException reader) {
            int line = lineAt(text, text.indexOf(reader.getCodePoint()));
            return new InputException(
                    "line %d: YAML does not allow the character U+%04X; save the file as plain text in UTF-8"
                            .formatted(line, reader.getCodePoint()),
                    e);
        }
        return String.valueOf(e.getMessage()).startsWith("Nesting Depth")
                ? tooDeep()
                : new InputException("invalid YAML: " + e.getMessage(), e);
    }

    private static InputException tooDeep() {
        return InputLimit.NESTING.exceededBy("the nesting", "check that it is the right file");
    }

    private static int lineAt(String text, int index) {
        return (int) text.substring(0, index + 1).lines().count();
    }

    static int lineOf(@Nullable Mark mark) {
        return mark == null ? 0 : mark.getLine() + 1;
    }

    static String prefix(int line) {
        return line == 0 ? "" : "line " + line + ": ";
    }
}
