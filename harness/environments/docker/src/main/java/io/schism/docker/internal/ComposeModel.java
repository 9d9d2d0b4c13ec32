package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.linux.spi.image.ImageSpec;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import shaded.schism.com.fasterxml.jackson.databind.JsonNode;
import shaded.schism.com.fasterxml.jackson.databind.node.ArrayNode;
import shaded.schism.com.fasterxml.jackson.databind.node.ObjectNode;

/** A Compose file as {@code docker compose config} prints it, with variables, includes and short forms resolved. */
final class ComposeModel {
    /**
     * Capabilities that act on the machine. With SYS_TIME, an NTP client could answer a clock fault by setting its
     * clock.
     */
    private static final Pattern HOST_CAPABILITY =
            Pattern.compile("(?i)(CAP_)?(ALL|SYS_(ADMIN|BOOT|MODULE|RAWIO|TIME))");

    private static final List<Path> ENGINE_SOCKETS =
            List.of(Path.of("/run/docker.sock"), Path.of("/var/run/docker.sock"));

    /** The largest directory that is copied. Configuration is smaller, and the data of an earlier start larger. */
    private static final long MAX_COPIED_BYTES = 50_000_000;

    private static final int MAX_COPIED_FILES = 10_000;

    /** The end of a command that only keeps its container alive. */
    private static final Pattern IDLES = Pattern.compile("\\b(sleep (inf\\w*|\\d{3,}|\\d+[hd])|tail -[fF] \\S+)\\s*$");

    private final Path file;
    private final ObjectNode root;

    ComposeModel(Path file, ObjectNode root) {
        this.file = file;
        this.root = root;
        for (JsonNode service : root.path("services")) {
            Map<String, String> variables = new HashMap<>();
            service.path("environment").forEachEntry((name, value) -> variables.put(name, value.asText("")));
            for (String key : List.of("entrypoint", "command")) {
                variables.put(
                        key,
                        service.path(key).valueStream().map(JsonNode::asText).collect(Collectors.joining(" ")));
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
        return service(name).path("image").asText(name + " has none").replaceFirst(":latest$", "");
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

    private JsonNode service(String name) {
        return root.path("services").path(name);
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
                ? ImageSpec.REPOSITORY_PREFIX + "compose:" + DockerCleanup.name(name) + "-"
                        + Integer.toHexString(
                                service(name).path("build").toString().hashCode())
                : service(name).path("image").asText();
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
                && !service.path("restart").asText().matches("always|unless-stopped")
                && !service.at("/deploy/restart_policy/condition").asText().equals("any")
                && declaredPorts(name).isEmpty()
                && !IDLES.matcher(commandLine(name)).find();
    }

    /** Returns the services that start only when a service meets a condition of {@code depends_on}. */
    List<String> waitingFor(String name, String condition) {
        return services().stream()
                .filter(other -> service(other)
                        .path("depends_on")
                        .path(name)
                        .path("condition")
                        .asText()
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
        return port.isMissingNode() ? OptionalInt.empty() : port("x-schism", port.asText());
    }

    private OptionalInt port(String owner, String text) {
        refuseIf(
                !text.matches("[1-9]\\d{0,4}") || Integer.parseInt(text) > 65_535,
                "the port of " + owner + " (" + text + ") must be between 1 and 65535");
        return OptionalInt.of(Integer.parseInt(text));
    }

    /** Returns the container ports that a service publishes, or else exposes, in ascending order. */
    List<Integer> declaredPorts(String name) {
        List<String> published = service(name).path("ports").findValuesAsText("target");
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
                ? service(name).path("image").asText().replaceFirst("(:[^/@]*)?(@.*)?$", "")
                : service(name).path("build").toString();
    }

    /** Returns the program that the file starts in a service, or an empty string if it leaves that to the image. */
    String program(String name) {
        String first = commandLine(name).split(" ", 2)[0];
        return first.matches("[a-zA-Z./][\\w./-]*") ? first : "";
    }

    private String commandLine(String name) {
        return Stream.of("entrypoint", "command")
                .flatMap(key -> words(service(name), key).stream())
                .collect(Collectors.joining(" "));
    }

    /** Returns how the containers of a service are started. The engine must have its image. */
    NodeDefinition definition(DockerClient client, String name) {
        JsonNode service = service(name);
        Map<String, String> variables = new HashMap<>();
        service.path("environment").forEachEntry((key, value) -> variables.put(key, value.asText("")));
        return NodeDefinition.of(
                client,
                image(name),
                new NodeDefinition.Overrides(
                        service.hasNonNull("entrypoint") ? words(service, "entrypoint") : null,
                        service.hasNonNull("command") ? words(service, "command") : null,
                        variables,
                        service.path("working_dir").textValue()),
                namedData());
    }

    /** Returns the data directory in {@code x-schism}. */
    Optional<String> namedData() {
        return Optional.ofNullable(root.at("/x-schism/data").textValue());
    }

    private static List<String> words(JsonNode parent, String key) {
        return parent.path(key).valueStream().map(JsonNode::asText).toList();
    }

    /** Returns a service that has {@code links}, which name containers instead of network aliases. */
    Optional<String> linkingService() {
        return services().stream().filter(name -> service(name).has("links")).findFirst();
    }

    /**
     * Returns a service whose files a disk at this directory of a node could hide. Nodes may share a volume if each has
     * a directory of its own in it. Jobs do not count; see {@link ComposeOverlay#mount}.
     */
    Optional<String> otherUserOf(String name, String directory, Set<String> nodes, Set<String> jobs) {
        JsonNode lender = service(name).at("/volumes_from/0");
        if (lender.isTextual()) {
            return Optional.of(lender.asText().split(":", 2)[0]);
        }
        for (JsonNode mount : service(name).path("volumes")) {
            Path target = Path.of(mount.path("target").asText());
            if (!mount.has("source") || !Path.of(directory).startsWith(target)) {
                continue;
            }
            for (String other : services()) {
                boolean mountsIt = service(other)
                        .path("volumes")
                        .findValuesAsText("source")
                        .contains(mount.path("source").asText());
                boolean separate = other.equals(name) ? replicas(name) > 1 : !jobs.contains(other);
                if (mountsIt && separate && (!nodes.contains(other) || target.equals(Path.of(directory)))) {
                    return Optional.of(other);
                }
            }
        }
        return Optional.empty();
    }

    int containers(Collection<String> names) {
        return names.stream().mapToInt(this::replicas).sum();
    }

    /** Returns every reason why a service must not be started, each as a predicate such as "has privileged". */
    List<String> obstacles(String name) {
        JsonNode service = service(name);
        List<String> obstacles = new ArrayList<>();
        for (String key : List.of("network_mode", "pid", "ipc", "uts", "cgroup", "userns_mode")) {
            String mode = service.path(key).asText();
            if (!mode.matches("|none|private|shareable|keep-id.*|service:.*")) {
                obstacles.add("has " + key + ": " + mode);
            }
        }
        Stream.of("privileged", "devices", "device_cgroup_rules", "external_links", "provider", "use_api_socket")
                .filter(service::has)
                .forEach(key -> obstacles.add("has " + key));
        words(service, "cap_add").stream()
                .filter(HOST_CAPABILITY.asMatchPredicate())
                .forEach(capability -> obstacles.add("has cap_add: " + capability));
        if (service.path("post_start")
                .valueStream()
                .anyMatch(hook -> hook.path("privileged").asBoolean())) {
            obstacles.add("has a privileged post_start hook");
        }
        words(service, "volumes_from").stream()
                .filter(source -> source.startsWith("container:"))
                .forEach(source -> obstacles.add("uses the volumes of " + source));
        for (JsonNode mount : binds(service)) {
            File source = source(mount);
            if (source.getName().endsWith(".sock") || (source.exists() && !source.isFile() && !source.isDirectory())) {
                obstacles.add("mounts " + source + " (a socket or device)");
            } else if (ENGINE_SOCKETS.stream()
                    .anyMatch(socket -> socket.startsWith(source.toPath().normalize()))) {
                obstacles.add("mounts " + source + " (which contains the engine's socket)");
            }
        }
        service.path("networks").forEachEntry((key, unused) -> {
            JsonNode network = root.path("networks").path(key);
            if (network.path("driver").asText().endsWith("vlan")
                    && !network.path("ipam").isEmpty()) {
                obstacles.add("is on network " + key + " (whose copy would hide a physical network from this machine)");
            }
            if (network.path("enable_ipv6").asBoolean()) {
                obstacles.add("is on network " + key + " with enable_ipv6 (faults do not affect IPv6)");
            }
        });
        return obstacles;
    }

    /** Returns the files that a service requires with {@code env_file}, but that do not exist. */
    List<String> missingVariableFiles(String name) {
        return service(name)
                .path("env_file")
                .valueStream()
                .filter(entry -> entry.path("required").asBoolean(true))
                .map(entry -> entry.path("path").asText(entry.asText()))
                .filter(path -> !new File(path).exists())
                .toList();
    }

    /** Returns the subnets that the file assigns to its networks. */
    List<String> subnets() {
        return root.path("networks").findValuesAsText("subnet");
    }

    private static List<JsonNode> binds(JsonNode service) {
        return service.path("volumes")
                .valueStream()
                .filter(mount -> mount.path("type").asText().equals("bind"))
                .toList();
    }

    private static File source(JsonNode mount) {
        return new File(mount.path("source").asText());
    }

    /** What a service gets in place of a directory that it mounts writable. */
    enum Substitute {
        /** The directory has no files. */
        EMPTY,
        COPY,
        /** The directory is too large or cannot be read, so the service gets an empty one. */
        NOT_COPIED;

        static Substitute of(File directory) {
            if (!directory.exists()) {
                return EMPTY;
            }
            try (Stream<Path> tree = Files.walk(directory.toPath().toRealPath())) {
                List<File> files =
                        tree.limit(MAX_COPIED_FILES).map(Path::toFile).toList();
                if (files.size() == MAX_COPIED_FILES
                        || files.stream().mapToLong(File::length).sum() > MAX_COPIED_BYTES) {
                    return NOT_COPIED;
                }
                // A placeholder only keeps the directory in Git.
                return files.stream().skip(1).allMatch(file -> file.getName().matches("\\.(git)?keep|\\.gitignore"))
                        ? EMPTY
                        : COPY;
            } catch (IOException | UncheckedIOException unreadable) {
                return NOT_COPIED;
            }
        }
    }

    /** Returns the targets of the writable bind mounts of a service that get a given substitute. */
    List<String> mounts(String name, Substitute substitute) {
        return binds(service(name)).stream()
                .filter(mount -> isReplaced(mount) && Substitute.of(source(mount)) == substitute)
                .map(mount -> mount.path("target").asText())
                .toList();
    }

    /** Returns whether a directory of a service starts with copied files. It may lie inside a mount. */
    boolean hasCopiedFiles(String name, String directory) {
        Path path = Path.of(directory);
        return binds(service(name)).stream().filter(ComposeModel::isReplaced).anyMatch(mount -> {
            Path target = Path.of(mount.path("target").asText());
            return path.startsWith(target)
                    && Substitute.of(source(mount)) == Substitute.COPY
                    && Substitute.of(new File(
                                    source(mount), target.relativize(path).toString()))
                            == Substitute.COPY;
        });
    }

    /** Returns whether a file of a service starts as a copy of a mounted one. */
    boolean isCopiedFile(String name, String file) {
        Path path = Path.of(file);
        return binds(service(name)).stream().filter(ComposeModel::isReplaced).anyMatch(mount -> {
            Path target = Path.of(mount.path("target").asText());
            return path.startsWith(target)
                    && new File(source(mount), target.relativize(path).toString()).isFile()
                    && Substitute.of(source(mount)) == Substitute.COPY;
        });
    }

    private static boolean isReplaced(JsonNode bind) {
        return !source(bind).isFile() && !bind.path("read_only").asBoolean();
    }

    /**
     * Returns a copy that shares nothing with the machine or with another instance of the file: it publishes no ports,
     * has no fixed names, writes none of the user's image tags, and uses only new volumes and networks. A network leads
     * nowhere else unless it sets {@code internal: false}. Everything in the copy has the given labels.
     *
     * @param helperImage the image that copies directories into volumes
     * @throws IllegalStateException if a service has {@link #obstacles}
     */
    ObjectNode isolated(Map<String, String> labels, String helperImage) {
        ObjectNode copy = root.deepCopy();
        copy.remove("name");
        services().forEach(name -> isolate(name, copy, helperImage));
        for (String section : List.of("services", "volumes", "networks")) {
            for (var entry : copy.path(section).properties()) {
                ObjectNode resource = copy.withObjectProperty(section).withObjectProperty(entry.getKey());
                resource.remove(List.of("name", "external", "driver", "driver_opts"));
                labels.forEach(resource.withObjectProperty("labels")::put);
            }
        }
        for (JsonNode network : copy.path("networks")) {
            if (isClosed(network)) {
                ((ObjectNode) network)
                        .put("internal", true)
                        .putObject("driver_opts")
                        .put(Egress.NO_GATEWAY, "true");
            }
        }
        return copy;
    }

    /** Returns whether a network of the {@linkplain #isolated isolated} copy leads nowhere else. */
    boolean hasClosedNetwork() {
        return root.path("networks").valueStream().anyMatch(ComposeModel::isClosed);
    }

    private static boolean isClosed(JsonNode network) {
        return network.path("internal").asBoolean(true);
    }

    private void isolate(String name, ObjectNode project, String helperImage) {
        if (!obstacles(name).isEmpty()) {
            throw new IllegalStateException("service " + name + " must be left out: " + obstacles(name));
        }
        ObjectNode service = project.withObjectProperty("services").withObjectProperty(name);
        if (service.has("container_name")) { // peers may use it as a host name
            for (var network : service.path("networks").properties()) {
                service.withObjectProperty("networks")
                        .withObjectProperty(network.getKey())
                        .withArrayProperty("aliases")
                        .add(service.path("container_name"));
            }
        }
        // A proxy such as Traefik finds its backends by label, and would send real requests to the copy.
        service.remove(List.of("container_name", "ports", "logging", "labels", "label_file", "profiles"));
        service.put("image", image(name));
        if (!service.path("pull_policy").asText().equals("never")) {
            service.remove("pull_policy"); // pulling an image that the engine has would move its tag
        }
        if (service.path("build") instanceof ObjectNode build) {
            build.remove(List.of("tags", "cache_to"));
            OwnedResources.imageLabels(image(name)).forEach(build.withObjectProperty("labels")::put);
        }
        for (JsonNode bind : binds(service)) {
            ObjectNode mount = (ObjectNode) bind;
            if (!isReplaced(mount)) {
                mount.put("read_only", true).withObjectProperty("bind").put("create_host_path", false);
                continue;
            }
            File source = source(mount);
            String volume = "scratch-" + UUID.nameUUIDFromBytes(source.getPath().getBytes(StandardCharsets.UTF_8));
            project.withObjectProperty("volumes").putObject(volume);
            mount.put("type", "volume").put("source", volume).remove("bind");
            if (Substitute.of(source) == Substitute.COPY) {
                addCopier(project, source, volume, helperImage);
                service.withObjectProperty("depends_on")
                        .putObject(volume)
                        .put("condition", "service_completed_successfully");
            }
        }
    }

    /** Adds a job, named after a volume, that copies a directory into that volume. */
    private static void addCopier(ObjectNode project, File source, String volume, String image) {
        ObjectNode job = project.withObjectProperty("services").putObject(volume);
        job.put("image", image).put("network_mode", "none").putArray("cap_drop").add("MKNOD");
        job.putArray("entrypoint").add("cp").add("--archive").add("/from/.").add("/to");
        ArrayNode mounts = job.putArray("volumes");
        mounts.addObject()
                .put("type", "bind")
                .put("source", source.getPath())
                .put("target", "/from")
                .put("read_only", true);
        mounts.addObject().put("type", "volume").put("source", volume).put("target", "/to");
    }

    /** Throws a {@link UsageException} about the file if the condition holds. */
    void refuseIf(boolean condition, String reason) {
        if (condition) {
            throw new UsageException(file + ": " + reason);
        }
    }
}
