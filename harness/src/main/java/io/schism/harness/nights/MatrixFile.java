package io.schism.harness.nights;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.schism.harness.nights.Matrix.WrongValue;
import io.schism.nemesis.schedule.Aliases;
import io.schism.results.night.NightFolder;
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
    static Matrix read(Path file) {
        String text;
        try {
            text = Files.readString(file);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "--matrix " + file + " cannot be read; check the path and its permissions", e);
        }
        MatrixFile read = new MatrixFile(file, text, Map.of());
        try {
            read = lines(file, text);
            Matrix matrix = YAML.readValue(text, Matrix.class);
            return matrix == null ? Matrix.ALL : matrix.in(read);
        } catch (UnrecognizedPropertyException e) {
            throw read.wrong(
                    part(e),
                    "'" + e.getPropertyName() + "' is not a known key; expected one of "
                            + e.getKnownPropertyIds().stream()
                                    .map(String::valueOf)
                                    .sorted()
                                    .collect(Collectors.joining(", ")));
        } catch (JsonMappingException e) {
            Throwable cause = e.getCause();
            throw cause instanceof WrongValue wrong
                    ? read.wrong(part(e) + wrong.part, String.valueOf(wrong.getMessage()))
                    : read.wrong(part(e), cause != null ? String.valueOf(cause.getMessage()) : belongs(part(e)));
        } catch (JsonProcessingException e) {
            JsonLocation place = e.getLocation();
            // The message quotes the file over several lines, which are indented.
            String why = e.getOriginalMessage()
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith(" "))
                    .collect(Collectors.joining(": "));
            throw new IllegalArgumentException(
                    file + (place == null ? "" : ", line " + place.getLineNr()) + ": " + why, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // unreachable: the text is in memory
        }
    }

    /** Returns {@code first} or its first sibling directory that is unused or holds a campaign of this matrix. */
    static NightFolder folder(NightFolder first, Matrix matrix) {
        NightFolder folder = first;
        for (int number = 2; !holds(folder, matrix); number++) {
            folder = first.another(number);
        }
        return folder;
    }

    /** Returns whether the directory holds a campaign of this matrix, or no runs. */
    private static boolean holds(NightFolder folder, Matrix matrix) {
        return of(folder).asksTheSame(matrix) || folder.runs().isEmpty();
    }

    /** Returns the matrix of the campaign in this directory. */
    static Matrix of(NightFolder folder) {
        Path copy = folder.path().resolve(COPY);
        return Files.exists(copy) ? read(copy) : Matrix.ALL;
    }

    /** Copies the file into the campaign's directory. */
    void write(NightFolder folder) {
        if (!text.isEmpty()) {
            folder.write(COPY, text);
        }
    }

    /** Returns the JSON pointer of the error, such as {@code /targets/0/weight}. */
    private static String part(JsonMappingException e) {
        return e.getPath().stream()
                .map(step -> "/" + (step.getFieldName() == null ? step.getIndex() : step.getFieldName()))
                .collect(Collectors.joining());
    }

    private static String belongs(String part) {
        String name = part.replaceAll("(/\\d+)?$", "").replaceAll(".*/", "");
        return switch (name) {
            case "targets" -> "targets must be a list such as [{system: ratis}, {system: etcd, version: \"3.5\"}]";
            case "workloads", "faults", "accept" -> name + " must be a list of names, such as [a, b]";
            case "set" -> "set must be a map of settings, such as {read: default}";
            case "limits" -> "limits must be a map such as {p99: 2s, outage: 15s, errors: 1%}";
            case "weight" -> "weight must be a whole number";
            case "" -> "the file must have keys such as targets, workloads and faults";
            default -> name + " must be a single value";
        };
    }

    private static MatrixFile lines(Path file, String text) throws IOException {
        Map<String, Integer> lines = new HashMap<>();
        try (JsonParser parser = YAML.createParser(text)) {
            while (parser.nextToken() != null) {
                String part = parser.getParsingContext()
                        .pathAsPointer()
                        .toString()
                        .replaceFirst("^/" + Aliases.CAMPAIGN_TARGETS_KEY + "(?=/|$)", "/targets");
                lines.putIfAbsent(part, parser.currentTokenLocation().getLineNr());
                if (parser.currentToken() == JsonToken.VALUE_NULL) {
                    throw new MatrixFile(file, text, lines)
                            .wrong(
                                    part,
                                    part.substring(part.lastIndexOf('/') + 1)
                                            + " has no value; set one or remove the key");
                }
            }
        }
        return new MatrixFile(file, text, lines);
    }

    /** Returns an exception that names the line of a value, or of its nearest ancestor if the value is absent. */
    IllegalArgumentException wrong(String part, String why) {
        String known = part;
        while (!known.isEmpty() && !lines.containsKey(known)) {
            known = known.substring(0, known.lastIndexOf('/'));
        }
        return new IllegalArgumentException(path + ", line " + lines.getOrDefault(known, 1) + ": " + why);
    }
}
