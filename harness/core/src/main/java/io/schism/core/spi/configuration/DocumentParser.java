package io.schism.core.spi.configuration;

import static io.schism.base.spi.input.YamlText.text;

import io.schism.api.spi.storage.ComposeVolumes;
import io.schism.api.spi.storage.Medium;
import io.schism.api.spi.storage.Mounts;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.base.InputException;
import io.schism.base.spi.input.YamlText;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.json.JsonStreams;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Section.Kind;
import io.schism.core.spi.configuration.Section.Overrides;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.exc.StreamConstraintsException;

/**
 * Parses YAML and JSON: a server's own file, Compose files, Kubernetes objects, and the values of charts and
 * installers. Not thread-safe.
 */
final class DocumentParser {

    /** The keys that describe no running server. Compose's {@code x-} keys count where an alias uses them. */
    private static final Pattern SKIPPED = Pattern.compile(
            "x-.*|PreviousSpec|metadata|status|initContainers|\\w+Probe|lifecycle|healthcheck|depends_on|labels|networks");

    private static final List<String> COMMAND = List.of("entrypoint", "command", "args");
    private static final Set<String> PROCESS = Set.of("image", "entrypoint", "command", "extends", "build");

    /** The keys of {@code docker inspect} for a container or a service, and their names in a Compose file. */
    private static final Map<String, String> INSPECTED = Map.of(
            "Image", "image",
            "Entrypoint", "entrypoint",
            "Command", "entrypoint",
            "Cmd", "command",
            "Args", "command",
            "Env", "environment");

    private final ConfigurationParser parser;
    private final CommandParser commands;
    private final String program;

    /** The ConfigMaps by name, and the files in them by key. */
    private final Map<String, List<Section>> provided = new HashMap<>();

    /** Returns the mounts of a container in the Compose file or the pod that is being read. */
    private Function<Map<?, ?>, Optional<Mounts>> volumes = _ -> Optional.empty();

    /** Whether the text that is being read is JSON. */
    private boolean json;

    DocumentParser(ConfigurationParser parser, CommandParser commands, String program) {
        this.parser = parser;
        this.commands = commands;
        this.program = program;
    }

    void read(String text, Section section) {
        boolean outer = json;
        json = isJson(text);
        try {
            readDocuments(load(text), section);
        } finally {
            json = outer;
        }
    }

    private static boolean isJson(String text) {
        return text.matches("(?s)[\\s\\[]*+\\{\\s*+\".*");
    }

    private Notation notationOf(Object value) {
        if (value instanceof String) {
            return json ? Notation.QUOTED_JSON : Notation.QUOTED_YAML;
        }
        return json ? Notation.JSON : Notation.YAML;
    }

    /** Reads words that are the items of a list, or else parts of one string. */
    private void asItems(boolean items, Runnable reading) {
        commands.after(items && !json ? "- " : "", reading);
    }

    private void readDocuments(List<Object> documents, Section section) {
        for (int i = 0; i < documents.size(); i++) {
            Optional<Inventory> inventory = Inventory.ofYaml(documents.get(i));
            if (inventory.isPresent()) {
                readHosts(inventory.get());
                continue;
            }
            // Objects with a kind complement each other, whereas other documents are one member's file each.
            boolean separate = i > 0 && text(documents.get(i), "kind").isEmpty();
            walk("", documents.get(i), separate ? parser.open("document " + (i + 1), Kind.KEYS) : section, 1);
        }
    }

    /** Makes a section of each host that runs the system. */
    void readHosts(Inventory inventory) {
        inventory.members(program).forEach((name, variables) -> {
            Section host = parser.open(name, Kind.HOST);
            host.replicas = Inventory.count(name);
            walkMembers("", variables, host, 1);
        });
    }

    /** Replaces the references to ConfigMaps of the same file with their keys, and returns those ConfigMaps. */
    List<Section> resolve(List<Section> sections) {
        List<Section> used = new ArrayList<>();
        for (Section section : sections) {
            for (Section.Reference reference : List.copyOf(section.references)) {
                List<Section> targets = provided.getOrDefault(reference.target().replaceFirst(".*/", ""), List.of());
                if (targets.size() == 1 && !targets.contains(section)) {
                    section.resolve(reference);
                    if (reference.overrides() == Overrides.EVERYTHING) {
                        section.remove(0, any -> true);
                    }
                    parser.count(targets.get(0).entries.size());
                    section.include(targets.get(0));
                    used.addAll(targets);
                }
            }
        }
        return used;
    }

    private static List<Object> load(String text) {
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

    private void walk(String path, @Nullable Object node, Section section, int replicas) {
        int earlier = section.entries.size();
        if (node instanceof Map<?, ?> map) {
            platformOf(map).ifPresent(parser::runsOn);
            var outer = volumes;
            volumes = volumesOf(map).orElse(outer);
            try {
                walkMap(path, map, section, replicas);
            } finally {
                volumes = outer;
            }
        } else if (node instanceof List<?> list && isCarrier(path) && areScalars(list)) {
            parser.add(section, lastKey(path), "", Syntax.KEY); // the key can reveal the deployment
            asItems(
                    true,
                    () -> commands.readFlags(
                            parser.carriesForeignFlags(lastKey(path)) ? List.of() : words(list), section));
        } else if (node instanceof List<?> list
                && areScalars(list)
                && list.stream().anyMatch(item -> item.toString().matches("--[\\w.-]+"))) {
            asItems(true, () -> commands.run(words(list), section)); // the value of a flag is the next item
        } else if (node instanceof List<?> list) {
            if (lastKey(path).matches("nodes|etcdClusters")) {
                requireAlike(lastKey(path), list);
            }
            list.forEach(item -> walk(path, item, section, replicas));
        } else if (node != null) {
            parser.add(section, isCarrier(path) ? lastKey(path) : path, node.toString(), Syntax.KEY, notationOf(node));
        } else if (ConfigurationParser.TIMEOUT.matcher(path).find()) {
            parser.add(section, path, "$" + path, Syntax.KEY); // Compose takes it from the shell
        }
        ConfigurationParser.syntaxIn(lastKey(path)).ifPresent(syntax -> section.declare(earlier, syntax));
    }

    private static boolean isCompose(Map<?, ?> object) {
        // RKE's file, which lists nodes, has services of another kind.
        return object.get("services") instanceof Map && !object.containsKey("nodes");
    }

    private static Optional<Platform> platformOf(Map<?, ?> object) {
        if (isCompose(object)) {
            return Optional.of(Platform.COMPOSE);
        }
        if (object.get("Config") instanceof Map<?, ?> container && container.containsKey("Image")) {
            return Optional.of(Platform.DOCKER);
        }
        return Optional.of(Platform.KUBERNETES).filter(_ -> object.get("containers") instanceof List);
    }

    /** Returns what reads the mounts of the containers in a Compose file or a Kubernetes object. */
    private static Optional<Function<Map<?, ?>, Optional<Mounts>>> volumesOf(Map<?, ?> object) {
        if (isCompose(object) && object.get("services") instanceof Map<?, ?> services) {
            ComposeVolumes compose = new ComposeVolumes(object, _ -> false);
            return Optional.of(
                    service -> services.containsValue(service) ? Optional.of(compose.of(service)) : Optional.empty());
        }
        return PodVolumes.of(object).map(pod -> pod::mounts);
    }

    /** Returns the container of a service or a pod. One without an image is only a patch for another. */
    private DeployedContainer container(Map<?, ?> map) {
        return volumes.apply(map)
                .filter(_ -> map.get("image") instanceof String || map.containsKey("build"))
                .map(mounts -> mounts.otherwise() == Medium.POD_CONTAINER
                        ? new DeployedContainer(
                                mounts, words(map.get("command")), words(map.get("args")), text(map, "workingDir"))
                        : new DeployedContainer(
                                mounts,
                                words(map.get("entrypoint")),
                                words(map.get("command")),
                                text(map, "working_dir")))
                .orElse(DeployedContainer.UNKNOWN);
    }

    /** Throws if only some entries of an installer's list of machines or clusters override a timeout. */
    private static void requireAlike(String key, List<?> list) {
        List<Boolean> overrides = list.stream()
                .filter(item -> !text(item, "role").equals("worker")
                        && !text(item, "controlPlane").equals("false"))
                .map(item -> ConfigurationParser.TIMEOUT
                        .matcher(String.valueOf(item))
                        .find())
                .toList();
        // kubeadm gives the ClusterConfiguration of the first machine to those that join it.
        if (overrides.contains(true)
                && overrides.contains(false)
                && !(overrides.get(0) && String.valueOf(list.get(0)).contains("kind: ClusterConfiguration"))) {
            throw new UsageException("sets a timeout for only some of its " + key);
        }
    }

    private static boolean areScalars(List<?> list) {
        return list.stream().allMatch(item -> item instanceof String || item instanceof Number);
    }

    private void walkMap(String path, Map<?, ?> map, Section section, int replicas) {
        String key = lastKey(path);
        if (map.keySet().stream().anyMatch(Map.class::isInstance)) {
            parser.add(section, path, "{{ … }}", Syntax.KEY);
        } else if (map.get("name") instanceof String name
                && (map.containsKey("value") || map.containsKey("valueFrom"))) {
            parser.add(
                    section,
                    name,
                    Objects.toString(map.get("value"), valueFrom(map)),
                    Syntax.KEY,
                    Notation.NAME_AND_VALUE);
        } else if (map.containsKey("op") && map.get("path") instanceof String target) { // a JSON patch
            walk(target.replaceFirst("^/", "").replace('/', '.'), map.get("value"), section, replicas);
        } else if ("ConfigMap".equals(map.get("kind")) && map.get("data") instanceof Map<?, ?> data) {
            readConfigMap(text(map.get("metadata"), "name"), data);
        } else if (map.get("Config") instanceof Map<?, ?> container && container.containsKey("Image")) {
            readInspected(text(map, "Name").replaceFirst("^/", ""), container, replicas);
        } else if (map.containsKey("Image") && (map.containsKey("Cmd") || key.equals("ContainerSpec"))) {
            readInspected("", map, replicas);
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

    private void readInspected(String name, Map<?, ?> container, int replicas) {
        Map<String, Object> service = new HashMap<>();
        INSPECTED.forEach((inspected, key) ->
                Optional.ofNullable(container.get(inspected)).ifPresent(value -> service.put(key, value)));
        readProcess(name.isEmpty() ? "a container" : name, false, service, replicas);
    }

    private void readConfigMap(String name, Map<?, ?> data) {
        Section variables = provide(name);
        data.forEach((key, value) -> {
            String text = String.valueOf(value);
            parser.add(
                    text.strip().contains("\n") ? provide(String.valueOf(key)) : variables,
                    String.valueOf(key),
                    text,
                    Syntax.VARIABLE,
                    notationOf(text));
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
        section.image = image instanceof String text ? text : chartImage(image);
        section.container = container(map);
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
        section.launch = repository.isEmpty() ? "" : repository + command;
        boolean listed = COMMAND.stream().anyMatch(key -> map.get(key) instanceof List);
        boolean own = ownImage || name.matches(program + "[-_]?\\d*");
        if (own && Boolean.FALSE.equals(map.get("enabled"))) {
            section.refer("another cluster, because " + name + " is not enabled", Overrides.EVERYTHING);
        }
        if (own && (command.isEmpty() || command.get(0).matches("(?s)[-$].*"))) {
            // The chart that includes another one can have its own defaults for it.
            section.kind = chart && !(topLevel && ownImage) ? Kind.VALUES : Kind.SERVER;
            section.ofChart = chart && topLevel;
            asItems(listed, () -> commands.readFlags(command, section));
        } else {
            if (own && command.getLast().matches("\\S*\\.sh")) {
                section.kind = Kind.SERVER;
            }
            asItems(listed, () -> commands.run(command, section));
        }
    }

    /** Returns the image in the values of a chart; empty if they leave a part of it to the chart. */
    private static String chartImage(@Nullable Object image) {
        String registry = text(image, "registry");
        return text(image, "repository").isEmpty() || text(image, "tag").isEmpty()
                ? ""
                : (registry.isEmpty() ? "" : registry + "/") + text(image, "repository") + ":" + text(image, "tag");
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

    private static int count(@Nullable Object node, int fallback) {
        return node instanceof Integer number ? number : fallback;
    }
}
