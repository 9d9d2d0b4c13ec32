package io.schism.tune.internal.configuration;

import io.schism.checkers.UsageException;
import io.schism.tune.internal.configuration.Section.Kind;
import io.schism.tune.internal.configuration.Section.Overrides;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.databind.ObjectMapper;
import shaded.schism.org.yaml.snakeyaml.LoaderOptions;
import shaded.schism.org.yaml.snakeyaml.Yaml;
import shaded.schism.org.yaml.snakeyaml.constructor.SafeConstructor;
import shaded.schism.org.yaml.snakeyaml.error.MarkedYAMLException;
import shaded.schism.org.yaml.snakeyaml.error.YAMLException;

/**
 * Parses YAML and JSON: a server's own file, Compose files, Kubernetes objects, and the values of charts and
 * installers. Not thread-safe.
 */
final class DocumentParser {
    /** The keys that describe no running server. Compose's {@code x-} keys count where an alias uses them. */
    private static final Pattern SKIPPED = Pattern.compile(
            "x-.*|metadata|status|initContainers|\\w+Probe|lifecycle|healthcheck|depends_on|labels|networks");

    private static final List<String> COMMAND = List.of("entrypoint", "command", "args");
    private static final Set<String> PROCESS = Set.of("image", "entrypoint", "command", "extends", "build");

    /** Aliases can make a short document endless. */
    private static final int MAX_VALUES = 200_000;

    private static final int MAX_DEPTH = 100;

    private final ConfigurationParser parser;
    private final CommandParser commands;
    private final String program;

    /** The ConfigMaps by name, and the files in them by key. */
    private final Map<String, List<Section>> provided = new HashMap<>();

    private int values;
    private int depth;

    DocumentParser(ConfigurationParser parser, CommandParser commands, String program) {
        this.parser = parser;
        this.commands = commands;
        this.program = program;
    }

    void read(String text, Section section) {
        List<Object> documents = load(text);
        for (int i = 0; i < documents.size(); i++) {
            // Objects with a kind complement each other, whereas other documents are one member's file each.
            boolean separate = i > 0 && text(documents.get(i), "kind").isEmpty();
            walk("", documents.get(i), separate ? parser.open("document " + (i + 1), Kind.KEYS) : section, 1);
        }
    }

    /** Replaces the references to ConfigMaps of the same file with their keys, and returns those ConfigMaps. */
    List<Section> resolve(List<Section> sections) {
        List<Section> used = new ArrayList<>();
        for (Section section : sections) {
            for (Section.Reference reference : List.copyOf(section.references)) {
                List<Section> targets = provided.getOrDefault(reference.target().replaceFirst(".*/", ""), List.of());
                if (targets.size() == 1 && !targets.contains(section)) {
                    section.references.remove(reference);
                    if (reference.overrides() == Overrides.EVERYTHING) {
                        section.entries.clear();
                    }
                    section.include(targets.get(0));
                    used.addAll(targets);
                }
            }
        }
        return used;
    }

    private static List<Object> load(String text) {
        List<Object> documents = new ArrayList<>();
        try {
            if (text.matches("(?s)\\s*\\{\\s*\".*")) { // YAML forbids the tabs that JSON allows
                documents.addAll(new ObjectMapper()
                        .readerFor(Object.class)
                        .readValues(text)
                        .readAll());
            } else {
                LoaderOptions options = new LoaderOptions();
                options.setAllowDuplicateKeys(false);
                options.setMaxAliasesForCollections(MAX_VALUES);
                new Yaml(new SafeConstructor(options)).loadAll(text).forEach(documents::add);
            }
            return documents;
        } catch (MarkedYAMLException e) {
            throw new UsageException(
                    "is not plain YAML in line " + (e.getProblemMark().getLine() + 1) + " (" + e.getProblem() + ")", e);
        } catch (YAMLException | IOException | NumberFormatException e) {
            throw new UsageException("is not valid YAML or JSON", e);
        }
    }

    private void walk(String path, @Nullable Object node, Section section, int replicas) {
        if (++values > MAX_VALUES || ++depth > MAX_DEPTH) {
            throw new UsageException("is too large once its aliases are expanded");
        }
        if (node instanceof Map<?, ?> map) {
            walkMap(path, map, section, replicas);
        } else if (node instanceof List<?> list
                && isCarrier(path)
                && list.stream().allMatch(String.class::isInstance)) {
            parser.add(section, lastKey(path), "", false); // the key can reveal the deployment
            commands.readFlags(words(list), section);
        } else if (node instanceof List<?> list) {
            list.forEach(item -> walk(path, item, section, replicas));
        } else if (node != null) {
            parser.add(section, isCarrier(path) ? lastKey(path) : path, node.toString(), false);
        } else if (ConfigurationParser.TIMEOUT.matcher(path).find()) {
            parser.add(section, path, "$" + path, false); // Compose takes it from the shell
        }
        depth--;
    }

    private void walkMap(String path, Map<?, ?> map, Section section, int replicas) {
        String key = lastKey(path);
        if (map.keySet().stream().anyMatch(Map.class::isInstance)) {
            parser.add(section, path, "{{ … }}", false);
        } else if (map.get("name") instanceof String name
                && (map.containsKey("value") || map.containsKey("valueFrom"))) {
            parser.add(section, name, Objects.toString(map.get("value"), valueFrom(map)), false);
        } else if (map.containsKey("op") && map.get("path") instanceof String target) { // a JSON patch
            walk(target.replaceFirst("^/", "").replace('/', '.'), map.get("value"), section, replicas);
        } else if ("ConfigMap".equals(map.get("kind")) && map.get("data") instanceof Map<?, ?> data) {
            readConfigMap(text(map.get("metadata"), "name"), data);
        } else if (key.equals(program)
                || (path.isEmpty() && map.containsKey("replicaCount"))
                || path.matches("services\\.[^.]+|(?:.*\\.)?hosts\\.[^.]+")
                || map.keySet().stream().anyMatch(each -> PROCESS.contains(String.valueOf(each)))) {
            readProcess(map.get("name") instanceof String name ? name : key, path.isEmpty(), map, replicas);
        } else if (!String.valueOf(map.get("kind")).endsWith("Job")) {
            walkMembers(isCarrier(path) ? "" : path, map, section, count(map.get("replicas"), replicas));
        }
    }

    private void walkMembers(String path, Map<?, ?> map, Section section, int replicas) {
        map.forEach((key, value) -> {
            if (!SKIPPED.matcher(String.valueOf(key)).matches()) {
                walk(path.isEmpty() ? String.valueOf(key) : path + "." + key, value, section, replicas);
            }
        });
    }

    private void readConfigMap(String name, Map<?, ?> data) {
        Section variables = provide(name);
        data.forEach((key, value) -> {
            String text = String.valueOf(value);
            parser.add(
                    text.strip().contains("\n") ? provide(String.valueOf(key)) : variables,
                    String.valueOf(key),
                    text,
                    false);
        });
    }

    private Section provide(String name) {
        Section section = parser.open(name, Kind.KEYS);
        provided.computeIfAbsent(name, any -> new ArrayList<>()).add(section);
        return section;
    }

    /** Returns a value from a ConfigMap that came earlier in the file, or else a placeholder. */
    private String valueFrom(Map<?, ?> variable) {
        Object source = variable.get("valueFrom") instanceof Map<?, ?> from ? from.get("configMapKeyRef") : null;
        return provided.getOrDefault(text(source, "name"), List.of()).stream()
                .flatMap(configMap -> configMap.value(text(source, "key")).stream())
                .findFirst()
                .orElse("$(valueFrom)");
    }

    /** Reads a container, a Compose service, or the values of a chart. */
    private void readProcess(String name, boolean topLevel, Map<?, ?> map, int replicas) {
        Object image = map.get("image");
        boolean chart = !(image instanceof String) && !map.containsKey("extends") && !map.containsKey("build");
        String repository = image instanceof String text ? text : text(image, "repository");
        boolean ownImage = repository.matches("(?i)(?:.*[/${-])?" + program + "(?:_image.*|-a\\w+64)?(?:[:@].*)?");
        Section section = parser.open(name.isEmpty() ? "the top level" : name, topLevel ? Kind.KEYS : Kind.OTHER);
        section.replicas = count(map.get("replicaCount"), count(map.get("replicas"), replicas));
        if (map.get("deploy") instanceof Map<?, ?> deploy) {
            section.replicas = count(deploy.get("replicas"), section.replicas);
        }

        Map<Object, Object> others = new LinkedHashMap<>(map);
        others.keySet().removeAll(COMMAND);
        others.keySet().removeAll(List.of("name", "image", "replicas", "replicaCount"));
        walkMembers("", others, section, 1);
        // Some images read a mounted configuration file by default, without a flag that names it.
        Pattern.compile("/opt/\\w+/" + program + "/conf\\b")
                .matcher(map.get("volumes") + " " + map.get("volumeMounts"))
                .results()
                .forEach(mount -> section.refer("a file that is mounted in " + mount.group(), Overrides.EVERYTHING));

        List<String> command =
                COMMAND.stream().flatMap(key -> words(map.get(key)).stream()).toList();
        boolean own = ownImage || name.matches(program + "[-_]?\\d*");
        if (own && Boolean.FALSE.equals(map.get("enabled"))) {
            section.refer("another cluster, because " + name + " is not enabled", Overrides.EVERYTHING);
        }
        if (own && (command.isEmpty() || command.get(0).matches("(?s)[-$].*"))) {
            // The chart that includes another one can have its own defaults for it.
            section.kind = chart && !(topLevel && ownImage) ? Kind.VALUES : Kind.SERVER;
            commands.readFlags(command, section);
        } else {
            if (own && command.get(command.size() - 1).matches("\\S*\\.sh")) {
                section.kind = Kind.SERVER;
            }
            commands.run(command, section);
        }
    }

    private static List<String> words(@Nullable Object command) {
        if (command instanceof List<?> list) {
            return list.stream()
                    .map(String::valueOf)
                    .flatMap(word -> (word.matches("--\\S+ .*") ? ShellWords.words(word) : List.of(word)).stream())
                    .toList();
        }
        return command instanceof String line ? ShellWords.words(line) : List.of();
    }

    private static boolean isCarrier(String path) {
        return ConfigurationParser.CARRIER.matcher(lastKey(path)).matches();
    }

    private static String lastKey(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    private static String text(@Nullable Object node, String key) {
        return node instanceof Map<?, ?> map ? Objects.toString(map.get(key), "") : "";
    }

    private static int count(@Nullable Object node, int fallback) {
        return node instanceof Integer number ? number : fallback;
    }
}
