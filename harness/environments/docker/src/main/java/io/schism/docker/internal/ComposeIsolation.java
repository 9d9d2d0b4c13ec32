package io.schism.docker.internal;

import io.schism.docker.internal.ComposeMounts.Substitute;
import io.schism.docker.internal.owned.OwnedResources;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import shaded.schism.com.fasterxml.jackson.databind.JsonNode;
import shaded.schism.com.fasterxml.jackson.databind.node.ObjectNode;

/** Keeps an instance of a Compose file apart from this machine and from other instances. */
final class ComposeIsolation {
    /**
     * Capabilities that act on the machine. With SYS_TIME, an NTP client could answer a clock fault by setting its
     * clock.
     */
    private static final Pattern HOST_CAPABILITY =
            Pattern.compile("(?i)(CAP_)?(ALL|SYS_(ADMIN|BOOT|MODULE|RAWIO|TIME))");

    private static final List<Path> ENGINE_SOCKETS =
            List.of(Path.of("/run/docker.sock"), Path.of("/var/run/docker.sock"));

    private static final String COPY = "cp --archive /from/. /to";
    private static final String ADOPT_OWNER = "[ -O /to ] || exit 0; chmod a+rwx /to; chown --reference=/from /to";

    private final ComposeModel model;

    ComposeIsolation(ComposeModel model) {
        this.model = model;
    }

    /** Returns every reason why a service must not be started, each as a predicate such as "has privileged". */
    List<String> obstacles(String name) {
        JsonNode service = model.service(name);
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
        ComposeModel.words(service, "cap_add").stream()
                .filter(HOST_CAPABILITY.asMatchPredicate())
                .forEach(capability -> obstacles.add("has cap_add: " + capability));
        if (service.path("post_start")
                .valueStream()
                .anyMatch(hook -> hook.path("privileged").asBoolean())) {
            obstacles.add("has a privileged post_start hook");
        }
        ComposeModel.words(service, "volumes_from").stream()
                .filter(source -> source.startsWith("container:"))
                .forEach(source -> obstacles.add("uses the volumes of " + source));
        for (JsonNode mount : ComposeMounts.binds(service)) {
            File source = ComposeMounts.source(mount);
            if (source.getName().endsWith(".sock") || (source.exists() && !source.isFile() && !source.isDirectory())) {
                obstacles.add("mounts " + source + " (a socket or device)");
            } else if (ENGINE_SOCKETS.stream()
                    .anyMatch(socket -> socket.startsWith(source.toPath().normalize()))) {
                obstacles.add("mounts " + source + " (which contains the engine's socket)");
            }
        }
        service.path("networks").forEachEntry((key, unused) -> {
            JsonNode network = model.root().path("networks").path(key);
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

    /**
     * Returns a copy that shares nothing with the machine or with another instance of the file: it publishes no ports,
     * has no fixed names, writes none of the user's image tags, and uses only new volumes and networks. A network leads
     * nowhere else unless it sets {@code internal: false}. Everything in the copy has the given labels.
     *
     * @param helperImage the image that copies directories into volumes
     * @throws IllegalStateException if a service has {@link #obstacles}
     */
    ObjectNode isolated(Map<String, String> labels, String helperImage) {
        ObjectNode copy = model.root().deepCopy();
        copy.remove("name");
        model.services().forEach(name -> isolate(name, copy, helperImage));
        for (String section : List.of("services", "volumes", "networks")) {
            for (var entry : copy.path(section).properties()) {
                ObjectNode resource = copy.withObjectProperty(section).withObjectProperty(entry.getKey());
                resource.remove(List.of("name", "external", "driver", "driver_opts"));
                // Compose would substitute variables.
                labels.forEach(
                        (key, value) -> resource.withObjectProperty("labels").put(key, value.replace("$", "$$")));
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
        return model.root().path("networks").valueStream().anyMatch(ComposeIsolation::isClosed);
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
        service.put("image", model.image(name));
        if (!service.path("pull_policy").asText().equals("never")) {
            service.remove("pull_policy"); // pulling an image that the engine has would move its tag
        }
        if (service.path("build") instanceof ObjectNode build) {
            build.remove(List.of("tags", "cache_to"));
            OwnedResources.imageLabels(model.image(name)).forEach(build.withObjectProperty("labels")::put);
        }
        for (JsonNode bind : ComposeMounts.binds(service)) {
            ObjectNode mount = (ObjectNode) bind;
            if (!ComposeMounts.isReplaced(mount)) {
                mount.put("read_only", true).withObjectProperty("bind").put("create_host_path", false);
                continue;
            }
            File source = ComposeMounts.source(mount);
            String volume = "scratch-" + UUID.nameUUIDFromBytes(source.getPath().getBytes(StandardCharsets.UTF_8));
            project.withObjectProperty("volumes").putObject(volume);
            mount.put("type", "volume").put("source", volume).remove("bind");
            prepare(project, name, source, volume, helperImage);
        }
    }

    /**
     * Adds a job, named after the volume that replaces a directory, which gives it the directory's files. An empty
     * volume only needs an owner, unless its image has supplied one: the service's user, or else the directory's.
     */
    private void prepare(ObjectNode project, String name, File source, String volume, String image) {
        String user = model.service(name).path("user").asText();
        boolean copied = Substitute.of(source) == Substitute.COPY;
        if (!copied && user.matches("[1-9]\\d*(:\\d+)?")) {
            new VolumeJob(project, volume, image, volume, "chown \"$1\" /to", List.of(user)).before(name);
        } else if (source.isDirectory()) {
            new VolumeJob(project, volume, image, volume, copied ? COPY : ADOPT_OWNER, List.of())
                    .from("bind", source.getPath())
                    .before(name);
        }
    }
}
