package io.schism.core.spi.configuration;

import static io.schism.base.spi.input.YamlText.text;
import static io.schism.core.spi.configuration.Documents.at;
import static io.schism.core.spi.configuration.Documents.items;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The variables of a container in a pod, as the kubelet computes them. Not thread-safe. */
final class PodEnvironment {
    record Variable(String name, String value, Notation notation) {}

    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([^()]+)\\)");

    private final Map<String, Variable> variables = new LinkedHashMap<>();
    private final List<String> missing = new ArrayList<>();
    private final Set<String> missingValues = new LinkedHashSet<>();
    private final ExpandedText expanded = new ExpandedText();

    /** A later source wins, and {@code env} wins against {@code envFrom}. */
    PodEnvironment(Map<?, ?> container, String namespace, ConfigMaps configMaps) {
        items(container.get("envFrom")).forEach(source -> {
            boolean secret = source.containsKey("secretRef");
            String name = text(at(source, secret ? "secretRef" : "configMapRef"), "name");
            configMaps
                    .data(secret ? "Secret" : "ConfigMap", namespace, name)
                    .ifPresentOrElse(
                            data -> data.forEach(
                                    (key, value) -> set(text(source, "prefix") + key, value, Notation.QUOTED_YAML)),
                            () -> missing.add(name));
        });
        items(container.get("env")).filter(item -> item.containsKey("name")).forEach(item -> {
            Map<?, ?> source = at(item, "valueFrom", "configMapKeyRef");
            String name = text(item, "name");
            if (!item.containsKey("valueFrom")) {
                set(name, expand(text(item, "value")), Notation.NAME_AND_VALUE);
                return;
            }
            Optional<Map<String, String>> data =
                    source.isEmpty() ? Optional.empty() : configMaps.data("ConfigMap", namespace, text(source, "name"));
            if (!source.isEmpty() && data.isEmpty()) {
                missingValues.add("ConfigMap " + text(source, "name"));
            }
            Optional<String> value = data.map(all -> all.get(text(source, "key")));
            if (value.isPresent() || data.isEmpty() || !text(source, "optional").equals("true")) {
                set(name, value.orElse(ConfigMaps.UNKNOWN), Notation.NAME_AND_VALUE);
            }
        });
    }

    Collection<Variable> variables() {
        return variables.values();
    }

    /** Returns the names of the sources that the file lacks. */
    List<String> missing() {
        return missing;
    }

    /** Returns the ConfigMaps that the file lacks, and from which single variables take their values. */
    Set<String> missingValues() {
        return missingValues;
    }

    /** Replaces each {@code $(NAME)} whose value is known so far, and {@code $$} with {@code $}. */
    String expand(String text) {
        return REFERENCE.matcher(text).replaceAll(reference -> {
            String value = reference.group(1) == null
                    ? "$"
                    : Optional.ofNullable(variables.get(reference.group(1)))
                            .map(Variable::value)
                            .filter(known -> !known.equals(ConfigMaps.UNKNOWN))
                            .orElse(reference.group());
            expanded.add(value);
            return Matcher.quoteReplacement(value);
        });
    }

    private void set(String name, String value, Notation notation) {
        // A ConfigMap can hold files beside its variables.
        if (!value.strip().contains("\n") || !name.contains(".")) {
            variables.put(name, new Variable(name, value, notation));
        }
    }
}
