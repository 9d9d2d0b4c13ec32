package io.schism.docker.internal;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ArrayNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Adds Schism's side to an {@linkplain ComposeIsolation#isolated isolated} Compose project. Not thread-safe. */
final class ComposeOverlay {
    /** The settings that belong to a network namespace. */
    static final List<String> OF_NETWORK =
            List.of("networks", "hostname", "domainname", "dns", "dns_opt", "dns_search", "extra_hosts", "mac_address");

    /**
     * Copies a directory, if it exists, so that no power failure undoes it. Syncs during the copy too, because the disk
     * needs memory for every unsynced page.
     */
    private static final String FILL = """
            [ -d "$1" ] || exit 0
            shopt -s globstar dotglob
            cp --archive --sparse=always "$1/." /to &
            while kill -0 $! 2>/dev/null; do sleep 0.2; sync /to/** || true; done
            wait $!
            sync /to/**
            """;

    private final ObjectNode project;
    private final ObjectNode services;
    private final ObjectNode original;

    /** Creates an overlay that changes the given project. */
    ComposeOverlay(ObjectNode project) {
        this.project = project;
        this.services = project.withObjectProperty("services");
        this.original = services.deepCopy();
    }

    /**
     * Makes one replica of a service a service of its own, and returns its name. The first keeps that of the service.
     */
    String separate(String service, int number) {
        String name = number == 1 ? service : service + "-replica-" + number;
        ObjectNode replica = original.withObjectProperty(service).deepCopy();
        replica.remove("scale");
        if (replica.path("deploy") instanceof ObjectNode deploy) {
            deploy.remove("replicas");
        }
        for (var network : replica.path("networks").properties()) {
            replica.withObjectProperty("networks")
                    .withObjectProperty(network.getKey())
                    .withArrayProperty("aliases")
                    .add(service);
        }
        services.set(name, replica);
        return name;
    }

    /** Lets the engine's machine connect to the services. Each must then get a holder that blocks the way back. */
    void addGateways() {
        project.path("networks").forEach(network -> ((ObjectNode) network).remove("driver_opts"));
    }

    /**
     * Mounts a disk in place of whatever the service has at that directory. If that is in a volume, the disk starts with
     * what the earlier jobs have left there, and its hooks and the later jobs see the disk. {@link
     * io.schism.api.spi.storage.DeclaredStorage} keeps it from being more durable than what it replaces.
     *
     * @param earlier the jobs that the service depends on
     */
    void mount(String name, UserContainers.DiskVolume disk, Set<String> earlier, Set<String> later, String image) {
        Path data = Path.of(disk.target());
        services.path(name)
                .path("volumes")
                .valueStream()
                .filter(mount -> data.startsWith(target(mount)))
                .max(Comparator.comparingInt(mount -> target(mount).getNameCount()))
                .filter(mount -> mount.path("type").asString("").equals("volume") && mount.has("source"))
                .ifPresent(mount -> {
                    String volume = mount.path("source").asString("");
                    Path inside = target(mount).relativize(data);
                    // The job that prepares a scratch volume has its name. So may a node, which is no dependency.
                    Stream<String> preparer =
                            Stream.of(volume).filter(services.path(name).path("depends_on")::has);
                    List<String> writers = Stream.concat(earlier.stream(), preparer)
                            .distinct()
                            .filter(job -> ComposeModel.withHooks(services.path(job)).stream()
                                    .anyMatch(container ->
                                            !mounts(container, volume).isEmpty()))
                            .toList();
                    if (!writers.isEmpty()) {
                        VolumeJob fill = new VolumeJob(
                                project, name + "-schism-fill", image, disk.name(), FILL, List.of("/from/" + inside));
                        writers.forEach(fill::after);
                        fill.from("volume", volume).before(name);
                        services.withObjectProperty(name + "-schism-fill")
                                .set("labels", services.path(name).path("labels"));
                    }
                    Stream.concat(
                                    later.stream().flatMap(job -> ComposeModel.withHooks(services.path(job)).stream()),
                                    services.path(name).path("pre_start").valueStream())
                            .forEach(container -> mounts(container, volume)
                                    .forEach(old -> replace(
                                                    (ObjectNode) container,
                                                    new UserContainers.DiskVolume(
                                                            disk.name(),
                                                            target(old)
                                                                    .resolve(inside)
                                                                    .toString()))
                                            .put(
                                                    "read_only",
                                                    old.path("read_only").asBoolean(false))));
                });
        replace(services.withObjectProperty(name), disk);
    }

    private static List<JsonNode> mounts(JsonNode container, String volume) {
        return container
                .path("volumes")
                .valueStream()
                .filter(mount -> mount.path("source").asString("").equals(volume))
                .toList();
    }

    private static Path target(JsonNode mount) {
        return Path.of(mount.path("target").asString(""));
    }

    /** Returns the new mount. */
    private ObjectNode replace(ObjectNode service, UserContainers.DiskVolume disk) {
        ArrayNode mounts = service.withArrayProperty("volumes");
        mounts.removeIf(mount -> target(mount).equals(Path.of(disk.target())));
        ObjectNode added = mounts.addObject()
                .put("type", "volume")
                .put("source", disk.name())
                .put("target", disk.target());
        if (service.path("tmpfs") instanceof ArrayNode inMemory) {
            inMemory.removeIf(
                    mount -> Path.of(mount.asString("").split(":", 2)[0]).equals(Path.of(disk.target())));
        }
        project.withObjectProperty("volumes").putObject(disk.name()).put("external", true);
        return added;
    }

    /** Returns the name of the service that {@link #addHolder} adds for another. */
    static String holderOf(String service) {
        return service + "-schism-holder";
    }

    /** Moves the addresses and names of a service to a new service that holds them, and returns that one's name. */
    String addHolder(String name, String container, String image) {
        ObjectNode service = services.withObjectProperty(name);
        String holderName = holderOf(name);
        ObjectNode holder =
                services.putObject(holderName).put("container_name", container).put("image", image);
        holder.putArray("entrypoint").add("sleep").add("infinity");
        holder.putArray("cap_add").add("NET_ADMIN").add("NET_RAW");
        holder.set("labels", service.path("labels"));
        OF_NETWORK.stream().filter(service::has).forEach(key -> holder.set(key, service.remove(key)));
        for (var setting : List.copyOf(service.path("sysctls").properties())) {
            if (setting.getKey().startsWith("net.")) {
                holder.withObjectProperty("sysctls")
                        .set(
                                setting.getKey(),
                                service.withObjectProperty("sysctls").remove(setting.getKey()));
            }
        }
        service.remove("expose");
        // A service that had joined the node's container could not start again once that has been replaced.
        for (JsonNode other : services) {
            if (other instanceof ObjectNode guest
                    && guest.path("network_mode").asString("").equals("service:" + name)) {
                guest.put("network_mode", "service:" + holderName);
            }
        }
        // Before version 5.6, Compose does not resolve a service's name for a hook. The holders start first anyway.
        service.put("network_mode", service.has("pre_start") ? "container:" + container : "service:" + holderName);
        return holderName;
    }
}
