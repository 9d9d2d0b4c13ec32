package io.schism.nightly.internal.campaign;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.InjectableValues;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.campaign.Matrix.InvalidValueException;
import io.schism.nightly.internal.report.CampaignDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A {@code nightly.yaml} with the line number of each value, for error messages. Immutable.
 *
 * @param lines the line numbers by JSON pointer, such as {@code /targets/0/set/read}
 */
record MatrixFile(Path path, String text, Map<String, Integer> lines) {
    /** The placeholder for a campaign without a matrix file. */
    static final MatrixFile NONE = new MatrixFile(Path.of("nightly.yaml"), "", Map.of());

    /** Stands for the file of a matrix that {@link #withTarget} has made. */
    private static final Path COMMAND_LINE = Path.of("");

    private static final String COPY = "nightly.yaml";

    private static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .build();

    MatrixFile {
        lines = Map.copyOf(lines);
    }

    /**
     * Reads a matrix.
     *
     * @throws IllegalArgumentException if the file is unreadable or invalid; the message names the line
     */
    static Matrix read(Plugins plugins, Path file) {
        String text;
        try {
            text = Files.readString(file);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "--matrix " + file + " cannot be read; check the path and its permissions", e);
        }
        return parse(plugins, file, text);
    }

    /**
     * Returns a copy of a matrix in which the command line has set keys of the only target, or has added that target.
     *
     * @throws IllegalArgumentException if the matrix has several targets, or a value is invalid
     */
    static Matrix withTarget(Matrix matrix, Map<String, String> keys) {
        if (matrix.targets().size() > 1) {
            throw new IllegalArgumentException("--system, --binary and --target-name select one target, but "
                    + matrix.file().path + " has several; remove all but one");
        }
        try {
            ObjectNode root =
                    YAML.readTree(matrix.file().text) instanceof ObjectNode given ? given : YAML.createObjectNode();
            keys.forEach(root.withObject("/targets/0")::put);
            return parse(matrix.plugins(), COMMAND_LINE, YAML.writeValueAsString(root));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("the matrix has been parsed before", e);
        }
    }

    private static Matrix parse(Plugins plugins, Path file, String text) {
        MatrixFile read = new MatrixFile(file, text, Map.of());
        try {
            read = lines(file, text);
            Matrix matrix = reader(plugins).readValue(text);
            return matrix == null ? Matrix.all(plugins) : matrix.in(read);
        } catch (UnrecognizedPropertyException e) {
            throw read.invalid(
                    pointer(e),
                    "'" + e.getPropertyName() + "' is not a known key; expected one of "
                            + e.getKnownPropertyIds().stream()
                                    .map(String::valueOf)
                                    .sorted()
                                    .collect(Collectors.joining(", ")));
        } catch (JsonMappingException e) {
            Throwable cause = e.getCause();
            throw cause instanceof InvalidValueException invalid
                    ? read.invalid(pointer(e) + invalid.pointer, String.valueOf(invalid.getMessage()))
                    : read.invalid(
                            pointer(e),
                            cause != null ? String.valueOf(cause.getMessage()) : expectedFormat(pointer(e)));
        } catch (JsonProcessingException e) {
            throw malformed(file, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // unreachable: the text is in memory
        }
    }

    /** Returns a one-line exception for a YAML syntax error. */
    static IllegalArgumentException malformed(Path file, JsonProcessingException e) {
        JsonLocation location = e.getLocation();
        // The YAML parser's message quotes the file in indented lines. Drop those lines.
        String reason = e.getOriginalMessage()
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith(" "))
                .collect(Collectors.joining(": "));
        return new IllegalArgumentException(
                file + (location == null ? "" : ", line " + location.getLineNr()) + ": " + reason, e);
    }

    /** Returns the parser of a matrix whose names are looked up in the given registry. */
    static ObjectReader reader(Plugins plugins) {
        return YAML.readerFor(Matrix.class).with(new InjectableValues.Std().addValue(Plugins.class, plugins));
    }

    /** Returns the matrix of the campaign in this directory. */
    static Matrix of(Plugins plugins, CampaignDirectory directory) {
        Path copy = directory.path().resolve(COPY);
        return Files.exists(copy) ? read(plugins, copy) : Matrix.all(plugins);
    }

    /** Copies the file into the campaign's directory. */
    void write(CampaignDirectory directory) {
        if (!text.isEmpty()) {
            directory.write(COPY, text);
        }
    }

    /** Returns the JSON pointer of the error, such as {@code /targets/0/weight}. */
    private static String pointer(JsonMappingException e) {
        return e.getPath().stream()
                .map(step -> "/" + (step.getFieldName() == null ? step.getIndex() : step.getFieldName()))
                .collect(Collectors.joining());
    }

    private static String expectedFormat(String pointer) {
        String name = pointer.replaceAll("(/\\d+)?$", "").replaceAll(".*/", "");
        return switch (name) {
            case "targets" -> "targets must be a list such as [{system: ratis}, {system: etcd, version: \"3.5\"}]";
            case "workloads", "faults", "waive" -> name + " must be a list of names, such as [a, b]";
            case "set" -> "set must be a map of settings, such as {read: default}";
            case "limits" -> "limits must be a map such as {p99: 2s, outage: 15s, errors: 1%}";
            case "explore" -> "explore must be true or false";
            case "weight", "nodes" -> name + " must be a whole number";
            case "" -> "the file must have keys such as targets, workloads and faults";
            default -> name + " must be a single value";
        };
    }

    private static MatrixFile lines(Path file, String text) throws IOException {
        Map<String, Integer> lines = new HashMap<>();
        try (JsonParser parser = YAML.createParser(text)) {
            boolean ended = false;
            while (parser.nextToken() != null) {
                if (ended) {
                    throw new IllegalArgumentException(
                            file + ", line " + parser.currentTokenLocation().getLineNr()
                                    + ": a matrix must be one YAML document; remove the '---' before this line");
                }
                ended = parser.getParsingContext().inRoot();
                String pointer = parser.getParsingContext().pathAsPointer().toString();
                lines.putIfAbsent(pointer, parser.currentTokenLocation().getLineNr());
                if (parser.currentToken() == JsonToken.VALUE_NULL) {
                    throw new MatrixFile(file, text, lines)
                            .invalid(
                                    pointer,
                                    pointer.substring(pointer.lastIndexOf('/') + 1)
                                            + " has no value; set one or remove the key");
                }
            }
        }
        return new MatrixFile(file, text, lines);
    }

    /** Returns an exception that names the line of a value, or of its nearest ancestor if the value is absent. */
    IllegalArgumentException invalid(String pointer, String reason) {
        if (path.equals(COMMAND_LINE)) {
            return new IllegalArgumentException(reason);
        }
        String ancestor = pointer;
        while (!ancestor.isEmpty() && !lines.containsKey(ancestor)) {
            ancestor = ancestor.substring(0, ancestor.lastIndexOf('/'));
        }
        return new IllegalArgumentException(path + ", line " + lines.getOrDefault(ancestor, 1) + ": " + reason);
    }
}
