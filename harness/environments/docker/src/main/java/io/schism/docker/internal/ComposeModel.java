package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import io.schism.checkers.UsageException;
import io.schism.linux.spi.image.ImageSpec;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.databind.JsonNode;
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

    private final Path file;
    private final ObjectNode root;

    /** A service whose containers are nodes, and the port on which they serve clients. */
    record NodeService(String name, int port) {
        @Override
        public String toString() {
            return name + ":" + port;
        }
    }

    ComposeModel(Path file, ObjectNode root) {
        this.file = file;
        this.root = root;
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

    /** Returns a service's image. One that the file builds without naming it gets a name that all runs share. */
    String image(String name) {
        return service(name)
                .path("image")
                .asText(ImageSpec.REPOSITORY_PREFIX + "compose:" + DockerCleanup.name(name) + "-"
                        + Integer.toHexString(
                                service(name).path("build").toString().hashCode()));
    }

    /** Returns whether a service has its own namespaces, and is not a job whose completion another awaits. */
    boolean canBeTarget(String name) {
        return !service(name).has("network_mode")
                && !service(name).has("pid")
                && services().stream()
                        .noneMatch(other -> service(other)
                                .path("depends_on")
                                .path(name)
                                .path("condition")
                                .asText()
                                .equals("service_completed_successfully"));
    }

    /**
     * Selects the nodes: those named, or else those in {@code x-schism}, or else the largest group with the same image.
     *
     * @param named each {@code SERVICE} or {@code SERVICE:PORT}
     * @param system the system under test; images that have its name are preferred
     */
    List<NodeService> nodes(List<String> named, String system, OptionalInt defaultPort) {
        JsonNode extension = root.path("x-schism");
        boolean wellFormed = extension.isObject()
                && extension.properties().stream()
                        .allMatch(entry -> Set.of("port", "data").contains(entry.getKey())
                                || (entry.getKey().equals("nodes")
                                        && entry.getValue().isArray()));
        refuseIf(
                !extension.isMissingNode() && !wellFormed,
                "x-schism is malformed; write it as {nodes: [a, b], port: 2379, data: /data}");
        List<String> entries = new ArrayList<>(named);
        if (entries.isEmpty()) {
            extension.path("nodes").forEach(node -> entries.add(node.asText()));
        }
        List<NodeService> nodes = new ArrayList<>();
        for (String entry : entries.isEmpty() ? inferNodes(system) : entries) {
            String[] parts = entry.split(":", 2);
            String name = parts[0];
            refuseIf(
                    !services().contains(name),
                    "there is no service " + name + "; choose from " + String.join(", ", services()));
            refuseIf(
                    nodes.stream().anyMatch(node -> node.name.equals(name)),
                    "service " + name + " is named twice; list each once");
            refuseIf(
                    !canBeTarget(name),
                    "service " + name + " is a job, or sets network_mode or pid; choose other nodes");
            refuseIf(replicas(name) == 0, "service " + name + " has no replicas; scale it up, or choose other nodes");
            String port = parts.length > 1
                    ? parts[1]
                    : extension.has("port") ? extension.path("port").asText() : inferPort(name, defaultPort);
            refuseIf(
                    !port.matches("[1-9]\\d{0,4}") || Integer.parseInt(port) > 65_535,
                    "the port of " + name + " (" + port + ") must be between 1 and 65535");
            nodes.add(new NodeService(name, Integer.parseInt(port)));
        }
        return nodes;
    }

    private List<String> inferNodes(String system) {
        List<String> all = services().stream().filter(this::canBeTarget).toList();
        List<String> matching = all.stream()
                .filter(name -> image(name).matches("(.*/)?" + Pattern.quote(system) + "([:@].*)?"))
                .toList();
        List<List<String>> groups = (matching.isEmpty() ? all : matching)
                .stream()
                        .collect(Collectors.groupingBy(
                                name -> service(name).path(service(name).has("image") ? "image" : "build")))
                        .values()
                        .stream()
                        .sorted(Comparator.comparingInt(this::containers).reversed())
                        .toList();
        refuseIf(
                groups.isEmpty()
                        || (groups.size() > 1
                                && (!matching.isEmpty() || containers(groups.get(0)) == containers(groups.get(1)))),
                "cannot tell which of " + services()
                        + " are the nodes; name them with --compose-nodes or x-schism: {nodes: [a, b]}");
        return groups.get(0);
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
                        words(service.path("entrypoint")),
                        words(service.path("command")),
                        variables,
                        service.path("working_dir").textValue()),
                Optional.ofNullable(root.at("/x-schism/data").textValue()));
    }

    private static @Nullable List<String> words(JsonNode list) {
        return list.isArray() ? list.valueStream().map(JsonNode::asText).toList() : null;
    }

    /** Returns a service that has {@code links}, which name containers instead of network aliases. */
    Optional<String> linkingService() {
        return services().stream().filter(name -> service(name).has("links")).findFirst();
    }

    /**
     * Returns a service whose files a disk at this directory of a node could hide. Nodes may share a volume if each has
     * a directory of its own in it.
     */
    Optional<String> otherUserOf(String name, String directory, Set<String> nodes) {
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
                boolean separate = !other.equals(name) || replicas(name) > 1;
                if (mountsIt && separate && (!nodes.contains(other) || target.equals(Path.of(directory)))) {
                    return Optional.of(other);
                }
            }
        }
        return Optional.empty();
    }

    int containers(List<String> names) {
        return names.stream().mapToInt(this::replicas).sum();
    }

    private String inferPort(String name, OptionalInt defaultPort) {
        Set<String> ports = new TreeSet<>(service(name).path("ports").findValuesAsText("target"));
        if (ports.isEmpty()) {
            service(name).path("expose").forEach(port -> ports.add(port.asText().replace("/tcp", "")));
        }
        String usual = Integer.toString(defaultPort.orElse(0));
        if (defaultPort.isPresent() && (ports.isEmpty() || ports.contains(usual))) {
            return usual;
        }
        refuseIf(
                ports.size() != 1,
                "cannot tell the client port of " + name + "; name it with --compose-nodes " + name
                        + ":PORT or x-schism: {port: PORT}");
        return ports.iterator().next();
    }

    /**
     * Returns a copy that shares nothing with the machine or with another instance of the file: it publishes no ports,
     * has no fixed names, and uses only new volumes and networks. Everything in it has the given labels.
     *
     * @throws UsageException if a service cannot be isolated
     */
    ObjectNode isolated(Map<String, String> labels) {
        ObjectNode copy = root.deepCopy();
        copy.remove("name");
        services().forEach(name -> isolate(name, copy));
        for (String section : List.of("services", "volumes", "networks")) {
            for (var entry : copy.path(section).properties()) {
                ObjectNode resource = copy.withObjectProperty(section).withObjectProperty(entry.getKey());
                refuseIf(
                        resource.path("driver").asText().endsWith("vlan")
                                && !resource.path("ipam").isEmpty(),
                        "network " + entry.getKey()
                                + " has the addresses of a physical network, which its copy would hide from this machine; use a bridge network");
                resource.remove(List.of("name", "external", "driver", "driver_opts"));
                refuseIf(
                        resource.path("enable_ipv6").asBoolean(),
                        "network " + entry.getKey() + " uses IPv6, which faults do not affect; remove enable_ipv6");
                labels.forEach(resource.withObjectProperty("labels")::put);
            }
        }
        return copy;
    }

    private void isolate(String name, ObjectNode project) {
        ObjectNode service = project.withObjectProperty("services").withObjectProperty(name);
        for (String key : List.of("network_mode", "pid", "ipc", "uts", "cgroup", "userns_mode")) {
            String mode = service.path(key).asText();
            refuseIf(
                    !mode.matches("|none|private|shareable|keep-id.*|service:.*"),
                    "service " + name + " has " + key + ": " + mode
                            + ", so faults would reach beyond the test; remove it");
        }
        for (String key : List.of(
                "privileged", "devices", "device_cgroup_rules", "external_links", "provider", "use_api_socket")) {
            refuseIf(
                    service.has(key), "service " + name + " has " + key + ", which reaches beyond the test; remove it");
        }
        for (JsonNode capability : service.path("cap_add")) {
            refuseIf(
                    HOST_CAPABILITY.matcher(capability.asText()).matches(),
                    "service " + name + " has cap_add: " + capability.asText()
                            + ", which reaches beyond the test; remove it");
        }
        for (JsonNode hook : service.path("post_start")) {
            refuseIf(
                    hook.path("privileged").asBoolean(),
                    "service " + name + " has a privileged post_start hook, which reaches beyond the test; remove it");
        }
        service.path("volumes_from")
                .forEach(source -> refuseIf(
                        source.asText().startsWith("container:"),
                        "service " + name + " uses the volumes of " + source.asText() + "; use a named volume"));
        if (service.has("container_name")) { // peers may use it as a host name
            for (var network : service.path("networks").properties()) {
                service.withObjectProperty("networks")
                        .withObjectProperty(network.getKey())
                        .withArrayProperty("aliases")
                        .add(service.path("container_name"));
            }
        }
        // A proxy such as Traefik finds its backends by label, and would send real requests to the copy.
        service.remove(List.of("container_name", "ports", "logging", "labels", "label_file"));
        service.put("image", image(name));
        for (JsonNode mount : service.path("volumes")) {
            if (mount.path("type").asText().equals("bind")) {
                isolateBind(name, (ObjectNode) mount, project);
            }
        }
    }

    /** Makes a file read-only, and replaces a directory that has no content with a scratch volume. */
    private void isolateBind(String name, ObjectNode mount, ObjectNode project) {
        File source = new File(mount.path("source").asText());
        String subject = "service " + name + " mounts " + source;
        refuseIf(
                source.getName().endsWith(".sock") || (source.exists() && !source.isFile() && !source.isDirectory()),
                subject + ", a socket or device that reaches beyond the test; remove it");
        refuseIf(
                ENGINE_SOCKETS.stream()
                        .anyMatch(socket -> socket.startsWith(source.toPath().normalize())),
                subject + ", which contains the engine's socket; remove it");
        if (source.isFile() || mount.path("read_only").asBoolean()) {
            mount.put("read_only", true).withObjectProperty("bind").put("create_host_path", false);
            return;
        }
        String[] content = source.list();
        refuseIf(
                source.exists() && (content == null || content.length > 0),
                subject + " writable, and the test could damage its files; add :ro, or use a named volume");
        String volume = "scratch-" + UUID.nameUUIDFromBytes(source.getPath().getBytes(StandardCharsets.UTF_8));
        project.withObjectProperty("volumes").putObject(volume);
        mount.put("type", "volume").put("source", volume).remove("bind");
    }

    private void refuseIf(boolean condition, String reason) {
        if (condition) {
            throw new UsageException(file + ": " + reason);
        }
    }
}
