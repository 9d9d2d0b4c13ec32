package io.schism.docker.internal;

import io.schism.api.spi.image.ImageStore.NodeOptions;
import io.schism.api.spi.system.ComposeServers;
import io.schism.api.spi.system.ConfigurationImport;
import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.StructuralSettings;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.timeouts.Tunable;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * The variables and flags that all nodes of a Compose file share, and that a trial can do without. One that differs
 * among the nodes, or names a service, an address or a secret, makes the cluster what it is.
 *
 * @param nodes the services that are nodes
 */
record SharedOptions(ComposeModel model, Collection<String> nodes, DatabaseProvider system) {
    NodeOptions list() {
        Set<Path> files = new LinkedHashSet<>();
        collectFiles(model.file().toAbsolutePath().normalize(), files);
        Stream.of(model.file().resolveSibling(".env"))
                .filter(Files::isRegularFile)
                .forEach(files::add);
        return new NodeOptions(removable(), List.copyOf(files));
    }

    /**
     * Returns a copy of the model whose nodes lack some options. The ids may come from a recording, so they can remove
     * only what {@link #list} has.
     *
     * @param ids items of the key {@code without}; those that no node has are ignored
     */
    ComposeModel without(List<String> ids) {
        List<Assignment> removed = nodes.stream()
                .flatMap(node -> options(node).stream())
                .filter(option -> ids.contains(NodeOptions.id(option)))
                .toList();
        if (removed.isEmpty()) {
            return model;
        }
        List<Assignment> removable = removable();
        ObjectNode root = model.root().deepCopy();
        for (Assignment option : removed) {
            model.refuseIf(
                    !removable.contains(option),
                    "the nodes cannot run without " + option.name() + "; remove it from the test's key without");
            for (String node : nodes) {
                JsonNode service = root.path("services").path(node);
                if (option.syntax() == Syntax.FLAG) {
                    ServiceFlags.remove(service, option.name());
                } else if (service.path("environment") instanceof ObjectNode variables) {
                    variables.remove(option.name());
                }
            }
        }
        return new ComposeModel(model.file(), root);
    }

    private List<Assignment> removable() {
        Pattern names = serviceNames();
        List<List<Assignment>> all = nodes.stream().map(this::options).toList();
        return all.getFirst().stream()
                .distinct()
                // A repeated flag would go as a whole.
                .filter(option -> all.stream()
                        .allMatch(ofNode -> ofNode.stream()
                                .filter(other -> NodeOptions.id(other).equals(NodeOptions.id(option)))
                                .collect(Collectors.toSet())
                                .equals(Set.of(option))))
                .filter(option -> !StructuralSettings.include(option.name(), option.value())
                        && !names.matcher(option.value()).find()
                        && !involvesScript(option)
                        && isSettingOfSystem(option))
                .toList();
    }

    private List<Assignment> options(String node) {
        List<Assignment> options = new ArrayList<>();
        new TreeMap<>(model.variables(node)).forEach((name, value) -> {
            if (!value.isEmpty()) {
                options.add(new Assignment(name, value, Syntax.VARIABLE, true));
            }
        });
        ServiceFlags.of(model.service(node))
                .forEach(flag -> options.add(new Assignment(flag.name(), flag.value(), Syntax.FLAG, true)));
        return options;
    }

    private Pattern serviceNames() {
        return Pattern.compile(model.services().stream()
                .flatMap(name -> Stream.of(
                        name,
                        model.service(name).path("hostname").asString(name),
                        model.service(name).path("container_name").asString(name)))
                .map(Pattern::quote)
                .collect(Collectors.joining("|", "(?<![\\w-])(", ")(?![\\w-])")));
    }

    /** A script may give each node another value, and needs its variables, unless one only adds flags. */
    private boolean involvesScript(Assignment option) {
        Pattern use = Pattern.compile("\\$\\{?" + Pattern.quote(option.name()) + "\\b");
        return option.value().matches("(?s).*[$`].*")
                || (!option.value().startsWith("-")
                        && nodes.stream()
                                .anyMatch(node ->
                                        use.matcher(model.commandLine(node)).find()));
    }

    /** Asks what the system knows about its keys, if anything. */
    private boolean isSettingOfSystem(Assignment option) {
        if (system instanceof Tunable tunable && tunable.timeoutModel() instanceof ConfigurationImport reader) {
            return reader.isSetting(option);
        }
        Map<String, String> all = model.variables(nodes.iterator().next());
        Map<String, String> rest = new TreeMap<>(all);
        rest.remove(option.name());
        return membership(all).equals(membership(rest));
    }

    private Optional<List<Object>> membership(Map<String, String> variables) {
        return system instanceof ComposeServers reader
                ? reader.serverOf(variables)
                        .map(it -> List.of(it.cluster(), it.clusterSize(), it.port(), it.unsupportedReason()))
                : Optional.empty();
    }

    /** Adds a Compose file, and the files that it includes, extends or takes variables from. */
    private static void collectFiles(Path file, Set<Path> files) {
        if (!files.add(file)) {
            return;
        }
        JsonNode written = ComposeCommand.asWritten(file);
        referenced(file, written, "env_file").forEach(files::add);
        Stream.of("extends", "include")
                .flatMap(key -> referenced(file, written, key))
                .forEach(other -> collectFiles(other, files));
    }

    private static Stream<Path> referenced(Path file, JsonNode written, String key) {
        return written.findValues(key).stream()
                .flatMap(SharedOptions::scalars)
                .flatMap(name -> beside(file, name).stream())
                .filter(Files::isRegularFile);
    }

    private static Stream<String> scalars(JsonNode node) {
        return node.isString()
                ? Stream.of(node.asString(""))
                : node.valueStream().flatMap(SharedOptions::scalars);
    }

    private static Optional<Path> beside(Path file, String name) {
        try {
            return Optional.of(file.resolveSibling(name).normalize());
        } catch (InvalidPathException noFile) {
            return Optional.empty();
        }
    }
}
