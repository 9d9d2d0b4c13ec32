package io.schism.core.spi.configuration;

import static io.schism.base.spi.input.YamlText.text;
import static io.schism.core.spi.configuration.Documents.at;
import static io.schism.core.spi.configuration.Documents.hasKey;
import static io.schism.core.spi.configuration.Documents.items;
import static io.schism.core.spi.configuration.Documents.join;
import static io.schism.core.spi.configuration.Documents.lastKey;
import static io.schism.core.spi.configuration.Documents.words;

import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Section.Count;
import io.schism.core.spi.configuration.Section.Entry;
import io.schism.core.spi.configuration.Section.Kind;
import io.schism.core.spi.configuration.Section.Owner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses YAML and JSON: a server's own file, Compose files, Kubernetes objects, and the values of charts and
 * installers. The place of a mapping decides what it is. {@link ContainerParser} reads containers. Not thread-safe.
 */
final class DocumentParser {

    /** The keys that describe no running server. Compose's {@code x-} keys count where an alias uses them. */
    private static final Pattern SKIPPED =
            Pattern.compile("x-.*|PreviousSpec|metadata|status|depends_on|labels|networks");

    /** The keys by which a mapping elsewhere than in a pod or a Compose file looks like a container. */
    private static final String PROCESS = "image|entrypoint|command|extends|build";

    /** The keys that a service in Compose's first format has, and the values of a chart have not. */
    private static final String SERVICE = "environment|container_name|entrypoint|extends|build|env_file";

    private static final String REPLICAS = "replicaCount|replicas|size|clusterSize";

    /** The keys of {@code docker inspect} for a container or a service, and their names in a Compose file. */
    private static final Map<String, String> INSPECTED = Map.of(
            "Image", "image",
            "Entrypoint", "entrypoint",
            "Command", "entrypoint",
            "Cmd", "command",
            "Args", "command",
            "Env", "environment",
            "Healthcheck", "healthcheck");

    private final ConfigurationParser parser;
    private final CommandParser commands;
    private final Variables variables;
    private final ContainerParser containers;
    private final ConfigMaps configMaps = new ConfigMaps();
    private final KeyOwners owners;
    private final String program;

    /** The names of the objects that have a template for pods. */
    private final Set<String> templates = new HashSet<>();

    /** Whether all keys matter, and not only the timeouts. */
    private final boolean allKeys;

    /** The innermost object with a kind that is being read. */
    private Map<?, ?> object = Map.of();

    /** Whether the text that is being read is JSON. */
    private boolean json;

    DocumentParser(
            ConfigurationParser parser, CommandParser commands, Variables variables, String program, boolean allKeys) {
        this.parser = parser;
        this.commands = commands;
        this.variables = variables;
        this.program = program;
        this.allKeys = allKeys;
        owners = new KeyOwners(program);
        containers = new ContainerParser(parser, commands, configMaps, program);
    }

    void read(String text, Section section) {
        boolean outer = json;
        Map<?, ?> enclosing = object;
        json = Documents.isJson(text);
        object = Map.of();
        try {
            readDocuments(Documents.load(text), section);
        } finally {
            json = outer;
            object = enclosing;
        }
    }

    /** Makes a section of each host that runs the system. */
    void readHosts(Inventory inventory) {
        inventory
                .clusters(program)
                .forEach((group, hosts) -> hosts.forEach((name, keys) -> {
                    Section host = parser.open(name, Kind.HOST);
                    host.replicas = Inventory.count(name);
                    host.owner = new Owner(group, Count.LISTED, true);
                    walkMembers("", keys, host);
                }));
    }

    /** Adds the keys of the ConfigMaps in the same file to the sections that use them. */
    void resolve(List<Section> sections) {
        for (Section section : List.copyOf(sections)) {
            containers.includeMountedFiles(section);
            for (Section.Reference reference : List.copyOf(section.references)) {
                // The values of a chart can name a ConfigMap that they also define.
                if (section.kind == Kind.VALUES || section.ofChart) {
                    configMaps.data("ConfigMap", "", reference.target()).ifPresent(data -> {
                        section.resolve(reference);
                        data.forEach((key, value) -> parser.add(section, key, value, Syntax.VARIABLE));
                    });
                }
            }
        }
        // Beside a server, a ConfigMap that it does not use is another program's.
        if (sections.stream().noneMatch(section -> section.kind == Kind.SERVER)) {
            configMaps.unused().forEach(this::readConfigMap);
        }
    }

    private void readConfigMap(Map<?, ?> configMap) {
        Section values = parser.open(ConfigMaps.name(configMap), Kind.KEYS);
        values.owner = new Owner(DeclaredContainer.nameOf(configMap), Count.UNKNOWN, false);
        ConfigMaps.data(configMap).forEach((key, text) -> {
            if (text.strip().contains("\n")) {
                parser.add(parser.open(key, Kind.KEYS), key, text, Syntax.KEY);
            } else {
                parser.add(values, key, text, Syntax.VARIABLE, notationOf(text));
            }
        });
    }

    private void readDocuments(List<Object> documents, Section section) {
        documents.forEach(configMaps::collect);
        Documents.mappings(documents)
                .filter(each -> !at(each, "spec", "template").isEmpty())
                .map(DeclaredContainer::nameOf)
                .forEach(templates::add);
        for (int i = 0; i < documents.size(); i++) {
            Optional<Inventory> inventory = Inventory.ofYaml(documents.get(i));
            if (inventory.isPresent()) {
                readHosts(inventory.get());
                continue;
            }
            // Objects with a kind complement each other, whereas other documents are one member's file each.
            boolean separate = i > 0 && text(documents.get(i), "kind").isEmpty();
            Section target = separate ? parser.open("document " + (i + 1), Kind.KEYS) : section;
            if (documents.get(i) instanceof Map<?, ?> map && isServersOwnFile(map)) {
                map.forEach((key, value) -> walkOwn(String.valueOf(key), value, target));
            } else if (documents.get(i) instanceof Map<?, ?> map && !holdsValues(target) && areValues(map)) {
                readValues("", map);
            } else {
                walk("", documents.get(i), target);
            }
        }
    }

    private boolean isServersOwnFile(Map<?, ?> map) {
        return allKeys
                && map.keySet().stream()
                        .map(String::valueOf)
                        .anyMatch(key -> key.contains("-") && ServerKeys.ETCD.identifies(key));
    }

    /** Returns whether a document is the values of a chart. Users write only those that differ from its defaults. */
    private boolean areValues(Map<?, ?> map) {
        if (hasKey(map, "kind|services|containers|Config|Image|op")) {
            return false;
        }
        return hasKey(map, "replicaCount")
                || (map.containsKey("image") && !isContainer(map))
                || (allKeys
                        && !hasKey(map, SERVICE + "|command|" + program + "[-_].*")
                        && (hasKey(map, "extra(?:Args|Flags|Env\\w*)")
                                || map.keySet().stream()
                                        .anyMatch(key -> ServerKeys.ETCD.identifiesInCamelCase(String.valueOf(key)))));
    }

    /** Returns whether a whole document is an excerpt with one container. */
    private static boolean isContainer(Map<?, ?> map) {
        return hasKey(map, "name|" + SERVICE) || !words(map.get("command")).isEmpty();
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

    private void walk(String path, @Nullable Object node, Section section) {
        String key = lastKey(path);
        if (allKeys && isOfAnotherProgram(path, section)) {
            flatten(path, node, section);
            return;
        }
        int earlier = section.entries.size();
        if (node instanceof Map<?, ?> map) {
            Map<?, ?> enclosing = object;
            object = map.get("kind") instanceof String ? map : object;
            try {
                walkMap(path, map, section);
            } finally {
                object = enclosing;
            }
        } else if (node instanceof List<?> list && isCarrier(path) && areScalars(list)) {
            parser.add(section, key, "", Syntax.KEY); // the key can reveal the deployment
            asItems(true, () -> commands.readFlags(passedOn(key, words(list)), section));
        } else if (node instanceof List<?> list
                && areScalars(list)
                && list.stream().anyMatch(item -> item.toString().matches("--[\\w.-]+"))) {
            asItems(true, () -> commands.run(words(list), section)); // the value of a flag is the next item
        } else if (node instanceof List<?> list && key.matches("(?i)" + program + "_?clusters")) {
            items(list).forEach(cluster -> readValues(path, cluster));
        } else if (node instanceof List<?> list) {
            if (key.equals("nodes")) {
                requireAlike(list);
            }
            list.forEach(item -> walk(path, item, section));
        } else if (node instanceof String line && isCarrier(path) && line.matches("[\\w-]+: .*\\n")) {
            read(line, section); // a file of one line
        } else if (allKeys && holdsValues(section) && "".equals(node)) {
            // A chart takes an empty value for none.
        } else if (node != null) {
            parser.add(section, isCarrier(path) ? key : path, node.toString(), Syntax.KEY, notationOf(node));
        } else if (ConfigurationParser.TIMEOUT.matcher(path).find()) {
            parser.add(section, path, "$" + path, Syntax.KEY); // Compose takes it from the shell
        }
        ConfigurationParser.syntaxIn(key).ifPresent(syntax -> section.declare(earlier, syntax));
        if (allKeys && isProse(path, node) && section.entries.size() > earlier + 1) {
            section.remove(earlier, Entry::flag); // those of a command that an installer runs
        }
    }

    private boolean isProse(String path, @Nullable Object node) {
        return (node instanceof String || (node instanceof List<?> list && areScalars(list)))
                && !path.isEmpty()
                && !isCarrier(path)
                && !owners.namesProgram(path)
                && !String.valueOf(node).matches("(?s)(?:.*\\W)?" + program + "(?:-arg|:).*");
    }

    /** Gives a placeholder to each variable that Compose takes from the shell. */
    private List<String> passedOn(String carrier, List<String> words) {
        return allKeys && carrier.equals("environment")
                ? words.stream()
                        .map(word -> word.matches("\\w+") ? word + "=$" + word : word)
                        .toList()
                : words;
    }

    /** Returns whether all keys of a section are meant for the system's chart or installer. */
    private static boolean holdsValues(Section section) {
        return section.kind == Kind.VALUES || (section.ofChart && section.exclusive);
    }

    private boolean isOfAnotherProgram(String path, Section section) {
        return owners.carriesForAnother(path, holdsValues(section) ? "" : text(object, "kind"))
                || (holdsValues(section) && !owners.staysWithServer(KeyOwners.parent(path)));
    }

    /** Adds a key of the server's own file, in which no key means anything to the parser. */
    private void walkOwn(String key, @Nullable Object value, Section section) {
        if (key.endsWith("-options") || !(isCarrier(key) || value instanceof Map || value instanceof List)) {
            walk(key, value, section);
        } else {
            flatten(key, value, section);
        }
    }

    /** Adds the scalars of a tree under their paths, so that none is taken for a flag or a variable. */
    private void flatten(String path, @Nullable Object node, Section section) {
        if (node instanceof Map<?, ?> map && map.get("name") instanceof String name && hasKey(map, "value(?:From)?")) {
            flatten(qualified(path, name), Objects.toString(map.get("value"), ConfigMaps.UNKNOWN), section);
        } else if (node instanceof Map<?, ?> map) {
            map.forEach((key, value) -> flatten(qualified(path, String.valueOf(key)), value, section));
        } else if (node instanceof List<?> list) {
            list.forEach(item -> flatten(path, item, section));
        } else if (node != null && !isCarrier(path) && node.toString().matches("[^\\s{-]\\S*")) {
            parser.add(section, path, node.toString(), Syntax.KEY); // it can name a file or a datastore
        } else if (node != null && !node.equals("")) {
            parser.count(1);
            section.entries.add(new Entry(path, node.toString(), Syntax.KEY));
        }
    }

    /** A property in a carrier, such as {@code raft.server.rpc.timeout.min}, says itself whose it is. */
    private static String qualified(String path, String key) {
        return isCarrier(path) && key.contains(".") ? key : join(path, key);
    }

    /** Throws if only some of an installer's machines override a timeout. */
    private static void requireAlike(List<?> nodes) {
        List<Boolean> overrides = nodes.stream()
                .filter(item -> !text(item, "role").equals("worker")
                        && !text(item, "controlPlane").equals("false"))
                .map(item -> ConfigurationParser.TIMEOUT
                        .matcher(String.valueOf(item))
                        .find())
                .toList();
        // kubeadm gives the ClusterConfiguration of the first machine to those that join it.
        if (overrides.contains(true)
                && overrides.contains(false)
                && !(overrides.get(0) && String.valueOf(nodes.get(0)).contains("kind: ClusterConfiguration"))) {
            throw new UsageException("sets a timeout for only some of its nodes; give all the same setting");
        }
    }

    private static boolean areScalars(List<?> list) {
        return list.stream().allMatch(item -> item instanceof String || item instanceof Number);
    }

    private void walkMap(String path, Map<?, ?> map, Section section) {
        String key = lastKey(path);
        if (map.keySet().stream().anyMatch(Map.class::isInstance)) {
            parser.add(section, path, "{{ … }}", Syntax.KEY);
        } else if (map.get("name") instanceof String name && hasKey(map, "value(?:From)?")) {
            String value = Objects.toString(map.get("value"), map.containsKey("value") ? "" : ConfigMaps.UNKNOWN);
            parser.add(section, name, value, Syntax.KEY, Notation.NAME_AND_VALUE);
        } else if (map.containsKey("op") && map.get("path") instanceof String target) { // a JSON patch
            walk("", nested(target, map.get("value")), section);
        } else if (ConfigMaps.isOne(map) || runsNoServer(map)) {
            // A ConfigMap is read where it is used.
        } else if (holdsValues(section)) {
            walkValues(path, map, section);
        } else if (map.get("Config") instanceof Map<?, ?> container && container.containsKey("Image")) {
            parser.runsOn(Platform.DOCKER);
            readInspected(text(map, "Name").replaceFirst("^/", ""), container);
        } else if (map.containsKey("Image") && (map.containsKey("Cmd") || key.equals("ContainerSpec"))) {
            readInspected("", map);
        } else if (map.get("containers") instanceof List<?> list) {
            parser.runsOn(Platform.KUBERNETES);
            items(list).forEach(each -> readContainer(DeclaredContainer.inPod(each, map, object, configMaps)));
            if (!allKeys) {
                walkMembers(path, without(map, "containers"), section); // its volumes can reveal the deployment
            }
        } else if (isCompose(map)) {
            parser.runsOn(Platform.COMPOSE);
            readCompose(path, map, section);
        } else if (owners.isOwnKind(text(map, "kind"))) {
            readValues(path, without(map, "apiVersion|kind|metadata|status"));
        } else if ((key.equals(program) && !hasKey(map, SERVICE)) || (isRelease(path) && areValues(map))) {
            readValues(path, map);
        } else if (key.equals(program)
                || path.matches("services\\.[^.]+|(?:.*\\.)?hosts\\.[^.]+")
                || (hasKey(map, PROCESS) && !map.containsKey("kind") && (!path.isEmpty() || isContainer(map)))) {
            readContainer(DeclaredContainer.alone(map.get("name") instanceof String name ? name : key, map));
        } else {
            walkMembers(isCarrier(path) ? "" : path, map, section);
        }
    }

    /** Returns whether a path leads to the values of a chart in an object that installs it. */
    private boolean isRelease(String path) {
        return lastKey(path).startsWith("values") && owners.staysWithServer(path);
    }

    /** Returns whether an object is a job, a chart's hook, or made from a template in the same file. */
    private boolean runsNoServer(Map<?, ?> map) {
        return text(map, "kind").endsWith("Job")
                || DeclaredContainer.controllerOf(map)
                        .filter(templates::contains)
                        .isPresent()
                || (text(map, "kind").equals("Pod")
                        && at(map, "metadata", "annotations").containsKey("helm.sh/hook"));
    }

    /** Returns the document that a JSON patch adds to an empty one. */
    private static @Nullable Object nested(String pointer, @Nullable Object value) {
        Object node = value;
        for (String key : List.of(pointer.split("/", -1)).reversed()) {
            if (node != null && key.matches("-|\\d+")) {
                node = List.of(node);
            } else if (node != null && !key.isEmpty()) {
                node = Map.of(key, node);
            }
        }
        return node;
    }

    private void readCompose(String path, Map<?, ?> written, Section section) {
        Map<?, ?> file = parser.beside()
                .<Map<?, ?>>map(
                        files -> new ComposeFile(written, files, program, containers::isOwnImage).resolve(allKeys))
                .orElse(written);
        at(file, "services")
                .forEach((name, service) -> variables.leaveToHost(
                        ComposeFile.variablesInCommand(at(service)),
                        () -> readContainer(DeclaredContainer.inCompose(String.valueOf(name), at(service), file))));
        walkMembers(path, without(file, "services|configs"), section);
    }

    private static boolean isCompose(Map<?, ?> map) {
        // The services of an installer's file have no image, or stand beside its nodes.
        return map.get("services") instanceof Map<?, ?> services
                && !map.containsKey("nodes")
                && services.values().stream().noneMatch(service -> hasKey(at(service), "extra_(?:args|env|binds)"));
    }

    private void walkMembers(String path, Map<?, ?> map, Section section) {
        map.forEach((key, value) -> {
            String name = String.valueOf(key);
            if (ContainerLifecycle.KEYS.matcher(name).matches()) {
                if (holdsValues(section)) {
                    ContainerLifecycle.of(name, value).forEach(section.notRun::add);
                }
            } else if (!SKIPPED.matcher(name).matches() || (allKeys && holdsValues(section))) {
                walk(join(path, key), value, section);
            }
        });
    }

    private void readInspected(String name, Map<?, ?> container) {
        Map<String, Object> service = new HashMap<>();
        INSPECTED.forEach((inspected, key) ->
                Optional.ofNullable(container.get(inspected)).ifPresent(value -> service.put(key, value)));
        readContainer(DeclaredContainer.alone(name.isEmpty() ? "a container" : name, service));
    }

    private void readContainer(DeclaredContainer container) {
        Map<?, ?> enclosing = object;
        object = Map.of();
        try {
            Section section = containers.open(container);
            Map<Object, Object> others = containers.otherKeys(container, allKeys);
            if (allKeys && others.get("environment") instanceof Map<?, ?> environment) {
                Map<Object, Object> named = new LinkedHashMap<>();
                environment.forEach((name, value) -> named.put(name, value == null ? "$" + name : value));
                others.put("environment", named);
            }
            walkMembers("", others, section);
            asItems(containers.hasListedCommand(container), () -> containers.start(container, section));
        } finally {
            object = enclosing;
        }
    }

    /** Reads the values of a chart, or the part of an installer's file or an operator's object that is the system's. */
    private void readValues(String path, Map<?, ?> map) {
        boolean ofChart = !owners.namesProgram(lastKey(path)) && !owners.isOwnKind(text(object, "kind"));
        boolean ownImage = containers.isOwnImage(repository(map.get("image")));
        String name = lastKey(path).equals(program) ? program : ofChart ? "the top level" : path;
        // The chart that includes another one can have its own defaults for it.
        Section section = parser.open(name, !ofChart ? Kind.VALUES : ownImage ? Kind.SERVER : Kind.KEYS);
        section.ofChart = ofChart;
        section.exclusive = ownImage || Documents.mappings(map).noneMatch(each -> each.get(program) instanceof Map);
        section.replicas = ofChart ? 1 : 0;
        String enclosing = DeclaredContainer.nameOf(object);
        boolean listed = lastKey(path).matches("(?i).*clusters");
        section.owner = listed
                ? new Owner((enclosing + " " + text(map, "name")).strip(), Count.UNKNOWN, true)
                : new Owner(enclosing.isEmpty() ? path : enclosing, Count.UNKNOWN, !enclosing.isEmpty());
        if (!ofChart && Boolean.FALSE.equals(map.get("enabled"))) {
            section.referToDatastore(name);
        }
        walkValues("", without(map, listed ? "name" : "name|enabled"), section);
    }

    private void walkValues(String path, Map<?, ?> map, Section section) {
        if (!owners.staysWithServer(path) || isCarrier(path)) {
            walkMembers(isCarrier(path) ? "" : path, map, section);
            return;
        }
        Map<Object, Object> others = new LinkedHashMap<>(map);
        for (Map.Entry<?, ?> each : map.entrySet()) {
            String key = String.valueOf(each.getKey());
            Optional<Integer> count = each.getValue() instanceof List<?> members
                    ? Optional.of(members.size()).filter(_ -> key.matches("(?i)(?:" + program + ")?members"))
                    : DeclaredContainer.number(each.getValue()).filter(_ -> key.matches(REPLICAS));
            if (count.isPresent()) {
                section.replicas = count.get();
                section.owner = new Owner(section.owner.name(), Count.STATED, true);
                others.remove(each.getKey());
            }
        }
        takeImage(others, section);
        List<String> command = new ArrayList<>(words(others.remove("command")));
        if (!command.isEmpty()) {
            command.addAll(words(others.remove("args")));
        }
        walkMembers(path, others, section);
        if (!command.isEmpty()) {
            ContainerLifecycle.start(command, program).ifPresent(section.notRun::add);
            asItems(true, () -> containers.readCommand(command, section));
        }
    }

    /** Moves the image out of the values, if they name all of it. Its tag alone stays, and is the version. */
    private void takeImage(Map<Object, Object> values, Section section) {
        Object image = values.get("image");
        String registry = text(image, "registry");
        String repository = values.containsKey("imageRepository")
                ? text(values, "imageRepository") + "/" + program
                : (registry.isEmpty() || repository(image).isEmpty() ? "" : registry + "/") + repository(image);
        String tag = text(image, "tag") + text(values, "imageTag");
        if (image instanceof String whole && tag.isEmpty()) {
            section.image = whole;
            values.remove("image");
        } else if (!repository.isEmpty() && !tag.isEmpty()) {
            section.image = repository + ":" + tag;
            values.keySet().removeAll(List.of("imageRepository", "imageTag"));
            values.put("image", without(at(image), "registry|repository|tag|pull\\w+"));
        }
    }

    private static String repository(@Nullable Object image) {
        return image instanceof String whole ? whole : text(image, "repository");
    }

    private static Map<Object, Object> without(Map<?, ?> map, String keys) {
        Map<Object, Object> rest = new LinkedHashMap<>(map);
        rest.keySet().removeIf(key -> String.valueOf(key).matches(keys));
        return rest;
    }

    private static boolean isCarrier(String path) {
        return ConfigurationParser.CARRIER.matcher(lastKey(path)).matches();
    }
}
