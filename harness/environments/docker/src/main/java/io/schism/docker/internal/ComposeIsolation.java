package io.schism.docker.internal;

import io.schism.checkers.UsageException;
import io.schism.docker.internal.ComposeMounts.Substitute;
import io.schism.docker.internal.owned.OwnedResources;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Keeps an instance of a Compose file apart from this machine and from other instances. */
final class ComposeIsolation {
    private static final List<Path> ENGINE_SOCKETS =
            List.of(Path.of("/run/docker.sock"), Path.of("/var/run/docker.sock"));

    private static final String COPY = "cp --archive /from/. /to";
    private static final String ADOPT_OWNER = "[ -O /to ] || exit 0; chmod a+rwx /to; chown --reference=/from /to";

    private final ComposeModel model;

    ComposeIsolation(ComposeModel model) {
        this.model = model;
    }

    /** Throws {@link UsageException} if the file has a key outside its services that is not understood. */
    void requireUnderstood() {
        List<String> unknown = ComposeKeys.unknownInFile(model.root());
        model.refuseIf(
                !unknown.isEmpty(),
                "Schism cannot isolate " + String.join(", ", unknown)
                        + " from this machine; remove that from the file that you test");
    }

    /** Returns every reason why a service must not be started, each as a predicate such as "has privileged". */
    List<String> obstacles(String name) {
        JsonNode service = model.service(name);
        List<String> obstacles = new ArrayList<>();
        List<String> unknown = ComposeKeys.unknownInService(service);
        unknown.stream()
                .filter(key -> !key.startsWith("pre_start.") || !unknown.contains(key.substring("pre_start.".length())))
                .forEach(key -> obstacles.add("has " + key));
        if (service.path("pre_start").valueStream().anyMatch(hook -> hasOtherNetworks(hook, service))) {
            obstacles.add("has pre_start.networks (a hook must use those of its service)");
        }
        for (File source : mountedPaths(service)) {
            if (source.getName().endsWith(".sock") || (source.exists() && !source.isFile() && !source.isDirectory())) {
                obstacles.add("mounts " + source + " (a socket or device)");
            } else if (ENGINE_SOCKETS.stream()
                    .anyMatch(socket -> socket.startsWith(source.toPath().normalize()))) {
                obstacles.add("mounts " + source + " (which contains the engine's socket)");
            }
        }
        service.path("networks").forEachEntry((key, _) -> {
            JsonNode network = model.root().path("networks").path(key);
            if (network.path("driver").asString("").endsWith("vlan")
                    && !network.path("ipam").isEmpty()) {
                obstacles.add("is on network " + key + " (whose copy would hide a physical network from this machine)");
            }
            if (network.path("enable_ipv6").asBoolean(false)) {
                obstacles.add("is on network " + key + " with enable_ipv6 (faults do not affect IPv6)");
            }
        });
        return obstacles;
    }

    private static boolean hasOtherNetworks(JsonNode hook, JsonNode service) {
        return hook.hasNonNull("networks") && !hook.path("networks").equals(service.path("networks"));
    }

    /** Returns the paths of this machine that a service and its hooks mount, also as secrets and configs. */
    List<File> mountedPaths(JsonNode service) {
        List<File> paths = new ArrayList<>();
        for (JsonNode container : ComposeModel.withHooks(service)) {
            ComposeMounts.binds(container).forEach(mount -> paths.add(ComposeMounts.source(mount)));
            for (String section : List.of("secrets", "configs")) {
                container
                        .path(section)
                        .valueStream()
                        .map(grant -> model.root()
                                .path(section)
                                .path(grant.path("source").asString(""))
                                .path("file"))
                        .filter(file -> file.isString() && !file.stringValue().equals("/dev/null"))
                        .forEach(file -> paths.add(new File(file.stringValue())));
            }
        }
        return paths.stream().distinct().toList();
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
        requireUnderstood();
        ObjectNode copy = model.root().deepCopy();
        // Compose has resolved the includes, and a service that uses a model is left out.
        copy.remove(List.of("name", "include", "models"));
        model.services().forEach(name -> isolate(name, copy, helperImage));
        for (String section : List.of("services", "volumes", "networks")) {
            for (var entry : copy.path(section).properties()) {
                ObjectNode resource = copy.withObjectProperty(section).withObjectProperty(entry.getKey());
                if (!section.equals("volumes") || !ComposeMounts.isInMemory(resource)) {
                    resource.remove(List.of("driver", "driver_opts"));
                }
                resource.remove(List.of("name", "external"));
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
        // Compose prints a hook with all that it inherits. It must inherit from the changed service instead.
        for (JsonNode hook : service.path("pre_start")) {
            Stream.concat(ComposeOverlay.OF_NETWORK.stream(), Stream.of("network_mode", "sysctls", "image"))
                    .filter(key -> hook.path(key).equals(service.path(key)))
                    .forEach(((ObjectNode) hook)::remove);
        }
        if (service.has("container_name")) { // peers may use it as a host name
            for (var network : service.path("networks").properties()) {
                service.withObjectProperty("networks")
                        .withObjectProperty(network.getKey())
                        .withArrayProperty("aliases")
                        .add(service.path("container_name"));
            }
        }
        service.remove(List.of("container_name", "ports", "profiles", "develop", "extends"));
        service.put("image", model.image(name));
        if (service.path("build") instanceof ObjectNode build) {
            build.remove(List.of("tags", "cache_to"));
            OwnedResources.imageLabels(model.image(name)).forEach(build.withObjectProperty("labels")::put);
        }
        ComposeModel.withHooks(service)
                .forEach(container -> isolateContainer(name, (ObjectNode) container, project, helperImage));
    }

    /** Isolates the container of a service, or that of one of its hooks. */
    private void isolateContainer(String name, ObjectNode container, ObjectNode project, String helperImage) {
        // A proxy such as Traefik finds its backends by label, and would send real requests to the copy.
        container.remove(List.of("logging", "labels", "label_file", "annotations"));
        if (!container.path("pull_policy").asString("").equals("never")) {
            container.remove("pull_policy"); // pulling an image that the engine has would move its tag
        }
        for (JsonNode bind : ComposeMounts.binds(container)) {
            ObjectNode mount = (ObjectNode) bind;
            if (!ComposeMounts.isReplaced(mount)) {
                ObjectNode options =
                        mount.put("read_only", true).withObjectProperty("bind").put("create_host_path", false);
                if (options.has("selinux")) {
                    options.put("selinux", "z"); // a private label would lock the user's own containers out
                }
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
        String user = model.service(name).path("user").asString("");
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
