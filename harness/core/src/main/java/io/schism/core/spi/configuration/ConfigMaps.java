package io.schism.core.spi.configuration;

import static io.schism.base.spi.input.YamlText.text;
import static io.schism.core.spi.configuration.Documents.at;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The ConfigMaps and Secrets of a file, wherever they stand in it. Not thread-safe. */
final class ConfigMaps {
    /** Stands for a value that only the running pod has. No value of a Secret is ever read, so none can be printed. */
    static final String UNKNOWN = "$(valueFrom)";

    private final List<Map<?, ?>> objects = new ArrayList<>();
    private final Set<Map<?, ?>> used = Collections.newSetFromMap(new IdentityHashMap<>());

    static boolean isOne(Map<?, ?> object) {
        return text(object, "kind").matches("ConfigMap|Secret");
    }

    void collect(@Nullable Object document) {
        // A reference to an object has a kind too.
        Documents.mappings(document)
                .filter(object -> isOne(object) && Documents.hasKey(object, "metadata|data|stringData"))
                .forEach(objects::add);
    }

    /**
     * Returns the data of an object; empty unless the file has exactly one with this name.
     *
     * @param namespace that of the pod; an object without one fits any
     */
    Optional<Map<String, String>> data(String kind, String namespace, String name) {
        List<Map<?, ?>> found = objects.stream()
                .filter(object ->
                        text(object, "kind").equals(kind) && name(object).equals(name))
                .filter(object -> namespace.isEmpty()
                        || List.of("", namespace).contains(text(at(object, "metadata"), "namespace")))
                .toList();
        used.addAll(found);
        List<Map<String, String>> data =
                found.stream().map(ConfigMaps::data).distinct().toList();
        return data.size() == 1 ? Optional.of(data.getFirst()) : Optional.empty();
    }

    static Map<String, String> data(Map<?, ?> object) {
        boolean secret = text(object, "kind").equals("Secret");
        Map<String, String> data = new LinkedHashMap<>();
        for (String part : List.of("data", "stringData")) {
            at(object, part)
                    .forEach((key, value) ->
                            data.put(String.valueOf(key), secret ? UNKNOWN : Objects.toString(value, "")));
        }
        return data;
    }

    /** Returns the ConfigMaps that nothing has asked for. */
    List<Map<?, ?>> unused() {
        return objects.stream()
                .filter(object -> text(object, "kind").equals("ConfigMap") && !used.contains(object))
                .toList();
    }

    static String name(Map<?, ?> object) {
        return text(at(object, "metadata"), "name");
    }
}
