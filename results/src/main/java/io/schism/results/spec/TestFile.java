package io.schism.results.spec;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.CollectionNode;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads and writes a {@link TestSpec} as YAML. Reading constructs no objects from tags and runs nothing. Thread-safe.
 *
 * <pre>{@code
 * system: ratis
 * nodes: 3
 * set: {read: stale}
 * plan:
 *   - {at: 1s, fault: partition@leader, hold: 5s}
 * }</pre>
 */
public final class TestFile {

    /** The name of the test file in a run directory. */
    public static final String NAME = "test.yaml";

    private static final int MAX_BYTES = 16 << 20;

    private TestFile() {}

    /** Returns whether a file has the extension of a test file. */
    public static boolean hasExtension(Path file) {
        return file.toString().endsWith(".yaml") || file.toString().endsWith(".yml");
    }

    /**
     * Reads a file. Relative paths in it start in its directory.
     *
     * @throws IllegalArgumentException if it is unreadable or malformed; the message names the file and the line
     */
    public static TestSpec read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_BYTES + 1);
            if (content.length > MAX_BYTES) {
                throw new IllegalArgumentException("it is too large for a test file; check the path");
            }
            return parse(new String(content, StandardCharsets.UTF_8))
                    .resolvedAgainst(file.toAbsolutePath().resolveSibling(""));
        } catch (IOException e) {
            throw new IllegalArgumentException(file + " is not a readable test file; check the path", e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Parses the text of a file, and leaves its paths as they are.
     *
     * @throws IllegalArgumentException if it is malformed; the message names the line
     */
    public static TestSpec parse(String text) {
        if (!(compose(text) instanceof MappingNode root)) {
            throw new IllegalArgumentException(
                    "it is not a test file; write one option per line, such as system: ratis");
        }
        InputValue input = input("the test", root, root);
        input.requireKeysAmong(TestKey.all().stream().map(TestKey::name).toList());
        return TestSpec.read(input);
    }

    private static @Nullable Node compose(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(0); // they can form cycles
        options.setCodePointLimit(MAX_BYTES);
        try {
            return new Yaml(options).compose(new StringReader(text));
        } catch (MarkedYAMLException e) {
            throw new IllegalArgumentException(line(e.getProblemMark()) + "invalid YAML: " + e.getProblem(), e);
        } catch (YAMLException e) {
            throw new IllegalArgumentException("unsupported YAML: " + e.getMessage(), e);
        }
    }

    /** Converts a node. Errors refer to the line of {@code start}. */
    private static InputValue input(String key, Node start, Node node) {
        String name = line(start.getStartMark()) + key;
        if (node instanceof SequenceNode sequence) {
            return new InputValue(
                    name,
                    sequence.getValue().stream()
                            .map(item -> input("an entry of " + key, item, item))
                            .toList());
        }
        if (node instanceof MappingNode mapping) {
            Map<String, InputValue> members = new LinkedHashMap<>();
            for (NodeTuple entry : mapping.getValue()) {
                String member =
                        input("a key", entry.getKeyNode(), entry.getKeyNode()).text();
                InputValue value = input(member, entry.getKeyNode(), entry.getValueNode());
                if (members.put(member, value) != null) {
                    throw value.invalid("is set twice; remove one");
                }
            }
            return new InputValue(name, members);
        }
        if (node.getTag().equals(Tag.NULL)) {
            throw new IllegalArgumentException(name + " has no value; set one or remove the key");
        }
        return new InputValue(name, ((ScalarNode) node).getValue());
    }

    private static String line(@Nullable Mark mark) {
        return mark == null ? "" : "line " + (mark.getLine() + 1) + ": ";
    }

    /** Returns the text of a file, with the keys in the order of the help and a line for each fault. */
    public static String format(TestSpec test) {
        Map<String, Object> ordered = new LinkedHashMap<>();
        TestKey.all().stream()
                .filter(test::has)
                .forEach(key -> ordered.putAll(test.only(key::equals).toMap()));

        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(FlowStyle.BLOCK);
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        options.setDereferenceAliases(true);
        options.setSplitLines(false);
        options.setIndicatorIndent(2);
        options.setIndentWithIndicator(true);
        Yaml yaml = new Yaml(options);
        MappingNode root = (MappingNode) yaml.represent(ordered);
        for (NodeTuple entry : root.getValue()) {
            if (entry.getValueNode() instanceof SequenceNode list) {
                for (Node item : list.getValue()) {
                    CollectionNode<?> oneLine = item instanceof MappingNode fault ? fault : list;
                    oneLine.setFlowStyle(FlowStyle.FLOW);
                }
            }
        }
        StringWriter text = new StringWriter();
        yaml.serialize(root, text);
        return text.toString();
    }
}
