package io.schism.core.spi.configuration;

import static io.schism.base.spi.input.YamlText.text;
import static io.schism.core.spi.configuration.Documents.words;

import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Section.Kind;
import io.schism.core.spi.configuration.Section.Overrides;
import io.schism.core.spi.configuration.Section.Reference;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads what a container gives its process: variables, a command and mounted files. Not thread-safe. */
final class ContainerParser {
    private static final List<String> COMMAND = List.of("entrypoint", "command", "args");

    /** The keys that only place a container: its names, ports and mounts. */
    private static final Pattern STRUCTURE = Pattern.compile(
            "container_name|hostname|domainname|ports|expose|links|extra_hosts|dns\\w*|network_mode|profiles|logging"
                    + "|volumes|volumeMounts|tmpfs|configs|secrets|working_dir|workingDir|user|securityContext"
                    + "|imagePullPolicy|pull_policy|platform|terminationMessage\\w+|tty|stdin\\w*|scale");

    private final ConfigurationParser parser;
    private final CommandParser commands;
    private final ConfigMaps configMaps;
    private final String program;

    ContainerParser(ConfigurationParser parser, CommandParser commands, ConfigMaps configMaps, String program) {
        this.parser = parser;
        this.commands = commands;
        this.configMaps = configMaps;
        this.program = program;
    }

    boolean isOwnImage(String image) {
        return image.matches("(?i)(?:.*[/${-])?" + program + "(?:_image.*|-a\\w+64)?(?:[:@].*)?");
    }

    /** Opens the section of a container, with the variables that a pod gives it. */
    Section open(DeclaredContainer container) {
        Section section = parser.open(container.name(), Kind.OTHER);
        section.image = container.keys().get("image") instanceof String image ? image : "";
        section.container = container.deployed();
        section.replicas = container.replicas();
        section.owner = container.owner();
        section.mounted = container.files();
        ContainerLifecycle.start(command(container), program).ifPresent(section.notRun::add);
        container.keys().forEach((key, value) -> {
            if (ContainerLifecycle.KEYS.matcher(String.valueOf(key)).matches()) {
                ContainerLifecycle.of(String.valueOf(key), value).forEach(section.notRun::add);
            }
        });
        if (!container.pod().isEmpty()) {
            ContainerLifecycle.beside(container.keys(), container.pod()).forEach(section.notRun::add);
            PodEnvironment environment = environment(container);
            environment.missing().forEach(name -> section.refer(name, Overrides.NOTHING));
            if (parser.keepsAllKeys()) {
                environment.missingValues().forEach(name -> section.refer(name, Overrides.NOTHING));
            }
            environment
                    .variables()
                    .forEach(it -> parser.add(section, it.name(), it.value(), Syntax.VARIABLE, it.notation()));
        }
        return section;
    }

    /**
     * Returns the keys that {@link #open} and {@link #start} do not read.
     *
     * @param allKeys whether each key has to be accounted for, so that those that only place the container are left out
     */
    Map<Object, Object> otherKeys(DeclaredContainer container, boolean allKeys) {
        Map<Object, Object> others = new LinkedHashMap<>(container.keys());
        others.keySet().removeAll(COMMAND);
        others.keySet().removeAll(List.of("name", "replicas"));
        others.remove("image", text(others, "image"));
        if (!container.pod().isEmpty()) {
            // A template can stand in the place of a list.
            others.entrySet()
                    .removeIf(each -> each.getValue() instanceof List
                            && String.valueOf(each.getKey()).matches("env|envFrom"));
        }
        if (allKeys) {
            others.keySet()
                    .removeIf(key -> STRUCTURE.matcher(String.valueOf(key)).matches());
            others.replaceAll((key, value) -> switch (String.valueOf(key)) {
                case "deploy" -> without(value, "replicas");
                case "resources" -> without(value, "requests");
                default -> value;
            });
        }
        return others;
    }

    private static Object without(Object node, String key) {
        Map<Object, Object> rest = new LinkedHashMap<>(Documents.at(node));
        rest.remove(key);
        return rest;
    }

    boolean hasListedCommand(DeclaredContainer container) {
        return COMMAND.stream().anyMatch(key -> container.keys().get(key) instanceof List);
    }

    /** Reads the command of a container, whose variables are in its section. */
    void start(DeclaredContainer container, Section section) {
        List<String> command = command(container);
        section.launch = section.image.isEmpty() ? "" : section.image + command;
        boolean own = isOwnImage(section.image) || container.name().matches(program + "[-_]?\\d*");
        if (own && (command.isEmpty() || command.getFirst().matches("(?s)[-$].*"))) {
            section.kind = Kind.SERVER;
            commands.readFlags(command, section);
            return;
        }
        Optional<String> script = command.stream()
                .takeWhile(word -> !word.startsWith("--") && !word.matches("(?:\\S*/)?" + program))
                .flatMap(word -> section.mounted.content(word.strip().replaceFirst("^exec ", "")).stream())
                .findFirst();
        int replicas = section.replicas;
        if (script.isPresent()) {
            commands.readScript(script.get(), section);
        } else {
            commands.run(command, section);
        }
        // A start of the program takes the replicas with it.
        if (own && section.replicas == replicas && command.getLast().matches("\\S*\\.sh")) {
            section.kind = Kind.SERVER;
            if (script.isPresent()) {
                section.refer(command.getLast(), Overrides.NOTHING); // it starts the server in a way that is not read
            }
        }
    }

    /** Reads the command in the values of a chart, which stay the one section of its servers. */
    void readCommand(List<String> command, Section values) {
        if (command.getFirst().matches("(?:\\S*/)?" + program)) {
            commands.readFlags(command.subList(1, command.size()), values);
        } else {
            commands.run(command, values);
        }
    }

    private List<String> command(DeclaredContainer container) {
        List<String> words = COMMAND.stream()
                .flatMap(key -> words(container.keys().get(key)).stream())
                .toList();
        return container.pod().isEmpty()
                ? words
                : words.stream().map(environment(container)::expand).toList();
    }

    private PodEnvironment environment(DeclaredContainer container) {
        return new PodEnvironment(container.keys(), container.namespace(), configMaps);
    }

    /** Replaces the references to mounted files with their keys, or else with their paths on the host. */
    void includeMountedFiles(Section section) {
        if (section.kind == Kind.SERVER
                && section.references.stream().noneMatch(it -> it.overrides() == Overrides.EVERYTHING)) {
            defaultFile(section.mounted).ifPresent(path -> section.refer(path, Overrides.EVERYTHING));
        }
        Set<Reference> seen = new HashSet<>();
        // A file of variables can name the server's own file.
        for (int i = 0; i < section.references.size(); i++) {
            Reference reference = section.references.get(i);
            Optional<String> content = section.mounted
                    .content(reference.target())
                    .filter(_ -> reference.overrides() != Overrides.NOTHING && section.kind == Kind.SERVER);
            if (content.isPresent() && seen.add(reference)) {
                section.resolve(reference);
                include(reference, content.get(), section);
                i = -1;
            }
        }
        section.references.replaceAll(
                it -> new Reference(section.mounted.onHost(it.target()), it.overrides(), it.datastore()));
    }

    /** Returns the file that some images read although no flag names it, if a mount may supply it. */
    private Optional<String> defaultFile(MountedFiles mounted) {
        String directory = "/opt/\\w+/" + program + "/conf";
        return mounted.paths()
                .filter(path -> path.matches(directory + "(?:/" + program + "[\\w.]*\\.ya?ml)?"))
                .map(path -> path.matches(directory) ? path + "/" + program + ".yaml" : path)
                .findFirst();
    }

    private void include(Reference reference, String content, Section section) {
        Section file = new Section(section.name, Kind.KEYS);
        try {
            parser.read(content, file);
        } catch (InputException e) {
            throw new UsageException("mounts " + reference.target() + ", which " + e.getMessage(), e);
        }
        if (reference.overrides() == Overrides.EVERYTHING) {
            section.supersede(program);
        }
        section.include(file);
    }
}
