package io.schism.results.spi.spec;

import io.schism.base.InputException;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.results.spi.format.TextFormat;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import shaded.schism.org.yaml.snakeyaml.DumperOptions;
import shaded.schism.org.yaml.snakeyaml.DumperOptions.FlowStyle;
import shaded.schism.org.yaml.snakeyaml.Yaml;
import shaded.schism.org.yaml.snakeyaml.nodes.CollectionNode;
import shaded.schism.org.yaml.snakeyaml.nodes.MappingNode;
import shaded.schism.org.yaml.snakeyaml.nodes.Node;
import shaded.schism.org.yaml.snakeyaml.nodes.NodeTuple;
import shaded.schism.org.yaml.snakeyaml.nodes.ScalarNode;
import shaded.schism.org.yaml.snakeyaml.nodes.SequenceNode;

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

    private TestFile() {}

    /** Returns whether a file has the extension of a test file. */
    public static boolean hasExtension(Path file) {
        return file.toString().endsWith(".yaml") || file.toString().endsWith(".yml");
    }

    /**
     * Reads a file. Relative paths in it start in its directory.
     *
     * @throws InputException if it is unreadable or malformed; the message names the file and the line
     */
    public static TestSpec read(Path file) {
        return read(file, TestFile::read);
    }

    /**
     * Like {@link #read(Path)}, with a function that converts the content and may check more than
     * {@link #read(InputValue)}.
     */
    public static TestSpec read(Path file, Function<InputValue, TestSpec> reader) {
        String text = TextFiles.read(file);
        try {
            return reader.apply(InputValue.parse(text))
                    .resolvedAgainst(file.toAbsolutePath().resolveSibling(""));
        } catch (InputException e) {
            throw new UsageException(file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Parses the text of a file, and leaves its paths as they are.
     *
     * @throws InputException if it is malformed; the message names the line
     */
    public static TestSpec parse(String text) {
        return read(InputValue.parse(text));
    }

    /**
     * Reads a test that may be part of another file, and leaves its paths as they are.
     *
     * @throws InputException if it is malformed; the message names the line
     */
    public static TestSpec read(InputValue input) {
        if (input.isScalar()
                || input.isList()
                || (input.line() == 0 && input.members().isEmpty())) {
            throw new UsageException("it is not a test file; write one option per line, such as system: ratis");
        }
        InputValue test = TextFormat.TEST.read(input);
        test.requireKeysAmong(TestKey.all().stream().map(TestKey::name).toList());
        return TestSpec.read(test);
    }

    /** Returns the text of a file that is kept: its version, followed by {@link #format}. */
    public static String versioned(TestSpec test) {
        return TextFormat.KEY + ": " + TextFormat.TEST.version() + "\n"
                + (test.equals(TestSpec.EMPTY) ? "" : format(test));
    }

    /**
     * Returns YAML that holds tests, such as a matrix, with {@linkplain Secrets references} in place of their secrets.
     * A text without secrets is returned unchanged.
     *
     * @throws InputException if it is malformed
     */
    public static String sealed(String yaml) {
        Object written = InputValue.parse(yaml).toJson();
        Object sealed = sealed(written);
        return sealed.equals(written) ? yaml : new Yaml(layout()).dump(sealed);
    }

    private static Object sealed(Object json) {
        if (json instanceof List<?> items) {
            return items.stream().map(TestFile::sealed).toList();
        }
        if (!(json instanceof Map<?, ?> members)) {
            return json;
        }
        Map<Object, Object> sealed = new LinkedHashMap<>();
        members.forEach((name, member) -> {
            boolean mayBeSecret = Stream.of(TestKey.SET, TestKey.SET_BOTH, TestKey.CLIENT, TestKey.ARG)
                    .anyMatch(key -> key.name().equals(name));
            Object read = mayBeSecret
                    ? TestSpec.fromMap(Map.of(name, member))
                            .withProgramSealed()
                            .toMap()
                            .get(name)
                    : sealed(member);
            sealed.put(name, read == null ? member : read);
        });
        return sealed;
    }

    /** Returns the text of a file, with the keys in the order of the help and a line for each fault or step. */
    public static String format(TestSpec test) {
        Map<String, Object> ordered = new LinkedHashMap<>();
        TestKey.all().stream()
                .filter(test::has)
                .forEach(key -> ordered.putAll(test.only(key::equals).toMap()));

        Yaml yaml = new Yaml(layout());
        MappingNode root = (MappingNode) yaml.represent(ordered);
        for (NodeTuple entry : root.getValue()) {
            if (entry.getValueNode() instanceof SequenceNode list
                    && !((ScalarNode) entry.getKeyNode()).getValue().equals(TestKey.STEPS.name())) {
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

    private static DumperOptions layout() {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(FlowStyle.BLOCK);
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        options.setDereferenceAliases(true);
        options.setSplitLines(false);
        options.setIndicatorIndent(2);
        options.setIndentWithIndicator(true);
        return options;
    }
}
