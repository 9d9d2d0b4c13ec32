package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import io.schism.api.spi.image.ImageStore;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import java.io.File;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** A Compose file as {@code docker compose config} prints it, with variables, includes and short forms resolved. */
final class ComposeModel {
    /** The end of a command that only keeps its container alive. */
    private static final Pattern IDLES = Pattern.compile("\\b(sleep (inf\\w*|\\d{3,}|\\d+[hd])|tail -[fF] \\S+)\\s*$");

    private final Path file;
    private final ObjectNode root;

    ComposeModel(Path file, ObjectNode root) {
        this.file = file;
        this.root = root;
        for (JsonNode service : root.path("services")
                .valueStream()
                .flatMap(it -> withHooks(it).stream())
                .toList()) {
            Map<String, String> variables = new HashMap<>();
            service.path("environment").forEachEntry((name, value) -> variables.put(name, value.asString("")));
            for (String key : List.of("entrypoint", "command")) {
                variables.put(key, String.join(" ", words(service, key)));
            }
            variables.replaceAll((name, value) -> value.replace("$$", "$")); // Compose prints them escaped
            Secrets.watch(variables);
        }
        // A service may run the image that another builds. It needs the same build, even if the other is left out.
        for (String builder : services().stream().filter(this::isBuilt).toList()) {
            services().stream()
                    .filter(name -> !isBuilt(name) && taggedImage(name).equals(taggedImage(builder)))
                    .forEach(name -> ((ObjectNode) service(name))
                            .set("build", service(builder).path("build").deepCopy()));
        }
    }

    private String taggedImage(String name) {
        return service(name).path("image").asString(name + " has none").replaceFirst(":latest$", "");
    }

    String json() {
        return root.toPrettyString();
    }

    Path file() {
        return file;
    }

    List<String> services() {
        return root.path("services").properties().stream()
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Returns the whole file, which the caller must not change. */
    ObjectNode root() {
        return root;
    }

    /** Returns a service's part of the file, which the caller must not change. */
    JsonNode service(String name) {
        return root.path("services").path(name);
    }

    /** Returns a service, followed by its hooks that run in containers of their own. */
    static List<JsonNode> withHooks(JsonNode service) {
        return Stream.concat(Stream.of(service), service.path("pre_start").valueStream())
                .toList();
    }

    /** Returns a copy in which some services run another image. */
    ComposeModel withImage(Collection<String> names, String image) {
        ObjectNode changed = root.deepCopy();
        names.forEach(name -> changed.withObjectProperty("services")
                .withObjectProperty(name)
                .put("image", image)
                .remove(List.of("build", "pull_policy")));
        return new ComposeModel(file, changed);
    }

    int replicas(String name) {
        return service(name)
                .path("scale")
                .asInt(service(name).at("/deploy/replicas").asInt(1));
    }

    boolean isBuilt(String name) {
        return service(name).has("build");
    }

    /** Returns a service's image. One that the file builds gets a tag of Schism's, which all runs share. */
    String image(String name) {
        return isBuilt(name)
                ? ImageStore.COMPOSE_BUILD + DockerCleanup.name(name) + "-"
                        + Integer.toHexString(
                                service(name).path("build").toString().hashCode())
                : service(name).path("image").asString("");
    }

    /** Returns the images that the hooks of a service name, and those that it mounts. */
    List<String> furtherImages(String name) {
        return withHooks(service(name)).stream()
                .flatMap(container -> Stream.concat(
                        Stream.of(container.path("image")),
                        container
                                .path("volumes")
                                .valueStream()
                                .filter(mount -> mount.path("type").asString("").equals("image"))
                                .map(mount -> mount.path("source"))))
                .filter(image -> image.isString() && !image.equals(service(name).path("image")))
                .map(JsonNode::stringValue)
                .toList();
    }

    boolean hasOwnNetworks(String name) {
        return !service(name).has("network_mode");
    }

    /** Returns whether a service has its own namespaces, and is not a job whose completion another awaits. */
    boolean canBeTarget(String name) {
        return hasOwnNetworks(name)
                && !service(name).has("pid")
                && waitingFor(name, "service_completed_successfully").isEmpty();
    }

    /** Returns whether the file leaves it open that a service ends by itself. Only a trial start can tell. */
    boolean mayBeJob(String name) {
        JsonNode service = service(name);
        return replicas(name) > 0
                && !service.path("restart").asString("").matches("always|unless-stopped")
                && !service.at("/deploy/restart_policy/condition").asString("").equals("any")
                && declaredPorts(name).isEmpty()
                && !IDLES.matcher(commandLine(name)).find();
    }

    /**
     * Returns whether a service may set a system up even if it never ends, because it restarts or idles afterwards. Such
     * a service has no ports, and names the system or its tools.
     */
    boolean mayConfigure(String name, String system) {
        String command = commandLine(name);
        boolean onlyIdles = IDLES.matcher(command).find() && !command.strip().matches("(?s).*[;&\\n].*");
        return replicas(name) > 0
                && declaredPorts(name).isEmpty()
                && !onlyIdles
                && Stream.of(name, repository(name), command).anyMatch(text -> text.contains(system));
    }

    /** Returns whether the file says that a service ends by itself. */
    boolean isDeclaredJob(String name) {
        return service(name).path("restart").asString("").equals("no")
                || !waitingFor(name, "service_completed_successfully").isEmpty();
    }

    /** Returns the services that start only when a service meets a condition of {@code depends_on}. */
    List<String> waitingFor(String name, String condition) {
        return services().stream()
                .filter(other -> service(other)
                        .path("depends_on")
                        .path(name)
                        .path("condition")
                        .asString("")
                        .equals(condition))
                .toList();
    }

    /** Returns the given services and all that they require, directly or not. */
    Set<String> withDependencies(Collection<String> names) {
        Set<String> all = new TreeSet<>(names);
        for (String name : names) {
            service(name).path("depends_on").forEachEntry((other, dependency) -> {
                if (dependency.path("required").asBoolean(true) && !all.contains(other)) {
                    all.addAll(withDependencies(List.of(other)));
                }
            });
        }
        return all;
    }

    /** Returns a copy without some services and their networks. Those that require them must be among them. */
    ComposeModel without(Collection<String> names) {
        ObjectNode copy = root.deepCopy();
        for (JsonNode service : copy.withObjectProperty("services").remove(names)) {
            if (service.path("depends_on") instanceof ObjectNode dependencies) {
                dependencies.remove(names);
            }
        }
        if (copy.path("networks") instanceof ObjectNode networks) {
            networks.retain(copy.path("services")
                    .valueStream()
                    .flatMap(service -> service.path("networks").propertyStream())
                    .map(Map.Entry::getKey)
                    .toList());
        }
        return new ComposeModel(file, copy);
    }

    List<String> profiles(String name) {
        return words(service(name), "profiles");
    }

    /**
     * Returns the nodes that the user has named, or else those in {@code x-schism}, with their ports if given.
     *
     * @param option each {@code SERVICE} or {@code SERVICE:PORT}
     */
    Map<String, OptionalInt> namedNodes(List<String> option) {
        JsonNode extension = root.path("x-schism");
        boolean wellFormed = extension.isObject()
                && extension.properties().stream()
                        .allMatch(entry -> Set.of("port", "data").contains(entry.getKey())
                                || (entry.getKey().equals("nodes")
                                        && entry.getValue().isArray()));
        refuseIf(
                !extension.isMissingNode() && !wellFormed,
                "x-schism is malformed; write it as {nodes: [a, b], port: 2379, data: /data}");
        Map<String, OptionalInt> nodes = new LinkedHashMap<>();
        for (String entry : option.isEmpty() ? words(extension, "nodes") : option) {
            String[] parts = entry.split(":", 2);
            refuseIf(nodes.containsKey(parts[0]), "service " + parts[0] + " is named twice; list each once");
            nodes.put(parts[0], parts.length > 1 ? port(parts[0], parts[1]) : OptionalInt.empty());
        }
        return nodes;
    }

    /** Throws {@link UsageException} unless a service exists and its containers can be nodes. */
    void requireTarget(String name) {
        refuseIf(
                !services().contains(name),
                "there is no service " + name + "; choose from " + String.join(", ", services()));
        refuseIf(!canBeTarget(name), "service " + name + " is a job, or sets network_mode or pid; choose other nodes");
        refuseIf(replicas(name) == 0, "service " + name + " has no replicas; scale it up, or choose other nodes");
    }

    /** Returns the client port in {@code x-schism}. */
    OptionalInt clientPort() {
        JsonNode port = root.at("/x-schism/port");
        return port.isMissingNode() ? OptionalInt.empty() : port("x-schism", port.asString(""));
    }

    private OptionalInt port(String owner, String text) {
        refuseIf(
                !text.matches("[1-9]\\d{0,4}") || Integer.parseInt(text) > 65_535,
                "the port of " + owner + " (" + text + ") must be between 1 and 65535");
        return OptionalInt.of(Integer.parseInt(text));
    }

    /** Returns the container ports that a service publishes, or else exposes, in ascending order. */
    List<Integer> declaredPorts(String name) {
        List<String> published = textsBelow(service(name).path("ports"), "target");
        return (published.isEmpty() ? words(service(name), "expose") : published)
                .stream()
                        .map(port -> port.replace("/tcp", ""))
                        .filter(port -> port.matches("\\d{1,5}"))
                        .map(Integer::valueOf)
                        .distinct()
                        .sorted()
                        .toList();
    }

    /** Returns the services whose command starts a program with the system's name, or whose image has that name. */
    List<String> namedAfter(String system) {
        Pattern starts = Pattern.compile("(^|-c |[;&\\n] *|exec )(\\S*/)?" + Pattern.quote(system) + "(\\s|$)");
        Predicate<String> hasImage = name -> repository(name).matches("(.*/)?" + Pattern.quote(system));
        List<String> running = services().stream()
                .filter(name -> starts.matcher(commandLine(name)).find()
                        || (hasImage.test(name) && program(name).isEmpty()))
                .toList();
        return running.isEmpty() ? services().stream().filter(hasImage).toList() : running;
    }

    /** Returns a service's image without its tag, or else what the image is built from. */
    String repository(String name) {
        return service(name).has("image")
                ? service(name).path("image").asString("").replaceFirst("(:[^/@]*)?(@.*)?$", "")
                : service(name).path("build").toString();
    }

    /** Returns the program that the file starts in a service, or an empty string if it leaves that to the image. */
    String program(String name) {
        String first = commandLine(name).split(" ", 2)[0];
        return first.matches("[a-zA-Z./][\\w./-]*") ? first : "";
    }

    /** Returns the entrypoint and the command that the file gives a service. */
    String commandLine(String name) {
        return Stream.of("entrypoint", "command")
                .flatMap(key -> words(service(name), key).stream())
                .collect(Collectors.joining(" "));
    }

    /** Returns the environment variables that the file gives a service. */
    Map<String, String> variables(String name) {
        Map<String, String> variables = new HashMap<>();
        service(name).path("environment").forEachEntry((key, value) -> variables.put(key, value.asString("")));
        return variables;
    }

    /** Returns how the containers of a service are started. The engine must have its image. */
    NodeDefinition definition(DockerClient client, String name) {
        JsonNode service = service(name);
        return NodeDefinition.of(
                client,
                image(name),
                new NodeDefinition.Overrides(
                        service.hasNonNull("entrypoint") ? words(service, "entrypoint") : null,
                        service.hasNonNull("command") ? words(service, "command") : null,
                        variables(name),
                        service.path("working_dir").stringValue(null)),
                namedData());
    }

    /** Returns the data directory in {@code x-schism}. */
    Optional<String> namedData() {
        return Optional.ofNullable(root.at("/x-schism/data").stringValue(null));
    }

    static List<String> words(JsonNode parent, String key) {
        return parent.path(key).valueStream().map(word -> word.asString("")).toList();
    }

    /** Returns the values that a key has at any depth. A list or a mapping is an empty text. */
    static List<String> textsBelow(JsonNode parent, String key) {
        return parent.findValues(key).stream().map(value -> value.asString("")).toList();
    }

    /** Returns a service that has {@code links}, which name containers instead of network aliases. */
    Optional<String> linkingService() {
        return services().stream().filter(name -> service(name).has("links")).findFirst();
    }

    int containers(Collection<String> names) {
        return names.stream().mapToInt(this::replicas).sum();
    }

    /** Returns the files of a service's {@code env_file}, unless Compose has put their content into the model. */
    List<File> variableFiles(String name) {
        return service(name)
                .path("env_file")
                .valueStream()
                .map(ComposeModel::variableFile)
                .toList();
    }

    private static File variableFile(JsonNode entry) {
        return new File(entry.path("path").asString(entry.asString("")));
    }

    /** Returns the files that a service requires with {@code env_file}, but that do not exist. */
    List<String> missingVariableFiles(String name) {
        return service(name)
                .path("env_file")
                .valueStream()
                .filter(entry -> entry.path("required").asBoolean(true))
                .map(ComposeModel::variableFile)
                .filter(file -> !file.exists())
                .map(File::getPath)
                .toList();
    }

    /** Throws a {@link UsageException} about the file if the condition holds. */
    void refuseIf(boolean condition, String reason) {
        if (condition) {
            throw new UsageException(file + ": " + reason);
        }
    }
}
