package io.schism.core.spi.configuration;

import io.schism.base.InputException;
import io.schism.base.spi.input.YamlText;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.json.JsonStreams;
import io.schism.checkers.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.exc.StreamConstraintsException;

/** Loads YAML and JSON as maps, lists and scalars, and navigates them. */
final class Documents {

    private Documents() {}

    static boolean isJson(String text) {
        return text.matches("(?s)[\\s\\[]*+\\{\\s*+\".*");
    }

    /**
     * Returns the documents of a text.
     *
     * @throws UsageException if it is malformed; the message continues a sentence about the file
     */
    static List<Object> load(String text) {
        try {
            if (!isJson(text)) {
                return YamlText.load(text);
            }
            // YAML forbids the tabs that JSON allows.
            List<Object> documents = new ArrayList<>();
            try (JsonParser values = JsonStreams.parser(text)) {
                while (values.nextToken() != null) {
                    documents.add(Json.plainMapper().readValue(values, Object.class));
                }
            }
            return documents;
        } catch (InputException e) {
            throw new UsageException("cannot be parsed (" + e.getMessage() + ")", e);
        } catch (StreamConstraintsException e) {
            throw new UsageException("cannot be parsed (" + e.getOriginalMessage() + ")", e);
        } catch (JacksonException e) {
            throw new UsageException(
                    "is not valid JSON in line " + e.getLocation().getLineNr(), e);
        }
    }

    /** Returns the mapping at a path; an empty one if there is none. */
    static Map<?, ?> at(@Nullable Object root, String... keys) {
        Object node = root;
        for (String key : keys) {
            node = node instanceof Map<?, ?> map ? map.get(key) : null;
        }
        return node instanceof Map<?, ?> map ? map : Map.of();
    }

    /** Returns the items of a list as mappings; none if it is no list. */
    static Stream<Map<?, ?>> items(@Nullable Object list) {
        return list instanceof List<?> all ? all.stream().map(Documents::at) : Stream.empty();
    }

    /** Returns a node and all mappings below it. */
    static Stream<Map<?, ?>> mappings(@Nullable Object node) {
        return switch (node) {
            case Map<?, ?> map ->
                Stream.concat(Stream.of(map), map.values().stream().flatMap(Documents::mappings));
            case List<?> list -> list.stream().flatMap(Documents::mappings);
            case null, default -> Stream.empty();
        };
    }

    /** Returns whether a mapping has a key that matches. */
    static boolean hasKey(Map<?, ?> map, String regex) {
        return map.keySet().stream().anyMatch(key -> String.valueOf(key).matches(regex));
    }

    /** Returns the words of a command, which is a list or one line. */
    static List<String> words(@Nullable Object command) {
        if (command instanceof List<?> list) {
            return list.stream()
                    .map(String::valueOf)
                    .flatMap(word -> (word.matches("--\\S+ .*") ? ShellWords.words(word) : List.of(word)).stream())
                    .toList();
        }
        return command instanceof String line ? ShellWords.words(line) : List.of();
    }

    /** Returns the last key of a path with dots. */
    static String lastKey(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    static String join(String path, @Nullable Object key) {
        return path.isEmpty() ? String.valueOf(key) : path + "." + key;
    }
}
