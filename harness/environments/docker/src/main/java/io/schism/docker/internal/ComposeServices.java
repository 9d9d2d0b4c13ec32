package io.schism.docker.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.input.Durations;
import io.schism.docker.internal.ComposeCommand.Action;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * Creates single containers of a running Compose project again. Compose does that, so a new container gets all that
 * the file declares, and the defaults of its own image. Thread-safe, provided that each node has one operation at a
 * time.
 */
public final class ComposeServices {
    /** Ends the name of every other holder of a node, because a holder starts while its predecessor runs. */
    private static final String ALTERNATE = "-2";

    private final ComposeCommand compose;
    private final Map<Node, String> names;
    private final Set<String> jobs;

    /** Guarded by this, as is {@link #holders}. */
    private final ObjectNode project;

    private final Map<Node, String> holders = new HashMap<>();

    /**
     * Takes over a project in which each of the given services has a {@linkplain ComposeOverlay#addHolder holder}.
     *
     * @param names the service of each node
     * @param jobs the services that end by themselves
     */
    ComposeServices(ComposeCommand compose, ObjectNode project, Map<Node, String> names, Set<String> jobs) {
        this.compose = compose;
        this.project = project.deepCopy();
        this.names = Map.copyOf(names);
        this.jobs = Set.copyOf(jobs);
        names.forEach((node, name) -> holders.put(node, ComposeOverlay.holderOf(name)));
    }

    private String name(Node node) {
        return Objects.requireNonNull(names.get(node));
    }

    private ObjectNode service(String name) {
        return project.withObjectProperty("services").withObjectProperty(name);
    }

    private JsonNode networks(Node node) {
        return service(ComposeOverlay.holderOf(name(node))).path("networks");
    }

    synchronized Duration gracePeriod(Node node) {
        return Durations.parse(service(name(node)).path("stop_grace_period").asString(""))
                .orElse(ContainerReplacement.DEFAULT_GRACE_PERIOD);
    }

    /** Returns whether a node has only static addresses, or shares them with a service that keeps running. */
    synchronized boolean hasFixedAddress(Node node) {
        return networks(node)
                        .valueStream()
                        .allMatch(network -> network.hasNonNull("ipv4_address") || network.hasNonNull("ipv6_address"))
                || project.path("services")
                        .propertyStream()
                        .filter(other -> !jobs.contains(other.getKey())
                                && !other.getKey().equals(name(node)))
                        .anyMatch(other -> other.getValue()
                                .path("network_mode")
                                .asString("")
                                .equals("service:" + ComposeOverlay.holderOf(name(node))));
    }

    /** Returns the host names of a node on the networks that it shares with a peer, that of its service first. */
    synchronized List<String> names(Node node, Node peer) {
        return networks(node)
                .propertyStream()
                .filter(network -> networks(peer).has(network.getKey()))
                .flatMap(network -> network.getValue().path("aliases").valueStream().toList().reversed().stream())
                .map(alias -> alias.asString(""))
                .filter(alias -> alias.matches("[\\w.-]+"))
                .distinct()
                .toList();
    }

    /** Stops a node if it has {@code pre_stop} hooks, which only Compose runs. Returns the error, if there is one. */
    Optional<String> stopIfHooked(Node node) {
        return has(node, "pre_stop")
                ? run(Action.STOP, name(node), gracePeriod(node).plus(ContainerReplacement.WORK_TIMEOUT.dividedBy(2)))
                : Optional.empty();
    }

    /**
     * Starts a node's new container if only Compose can, which then runs its hooks and copies inline configs and secrets
     * into it. Returns the error, if there is one.
     */
    Optional<String> startIfComposeMust(Node node) {
        return has(node, "pre_start", "post_start", "configs", "secrets")
                ? run(Action.UP_ALONE, name(node), ContainerReplacement.WORK_TIMEOUT)
                : Optional.empty();
    }

    private synchronized boolean has(Node node, String... keys) {
        return Stream.of(keys).anyMatch(key -> !service(name(node)).path(key).isEmpty());
    }

    /** Starts another holder with a node's names, and returns its ID. The caller must then remove the previous one. */
    String startHolder(Node node) {
        String next = defineNextHolder(node);
        String id = launch(Action.UP_ALONE, next);
        synchronized (this) {
            holders.put(node, next);
        }
        return id;
    }

    private synchronized String defineNextHolder(Node node) {
        String first = ComposeOverlay.holderOf(name(node));
        if (!first.equals(holders.get(node))) {
            return first;
        }
        ObjectNode copy = service(first).deepCopy();
        copy.put(
                "container_name",
                copy.path("container_name")
                        .asString("")
                        .replaceFirst(DockerCleanup.SIDECAR_SUFFIX + "$", ALTERNATE + DockerCleanup.SIDECAR_SUFFIX));
        project.withObjectProperty("services").set(first + ALTERNATE, copy);
        return first + ALTERNATE;
    }

    /** Makes the later containers of a node use another image. */
    synchronized void useImage(Node node, String image) {
        service(name(node)).put("image", image).remove("build");
    }

    /** Creates the container of a node that has none in the namespace of a holder, and returns its ID. */
    String create(Node node, String holder) {
        synchronized (this) {
            service(name(node)).put("network_mode", "container:" + holder);
        }
        return launch(Action.CREATE_ALONE, name(node));
    }

    private String launch(Action action, String service) {
        run(action, service, ContainerReplacement.WORK_TIMEOUT).ifPresent(error -> {
            throw new EnvironmentException(error);
        });
        return compose.container(service);
    }

    private Optional<String> run(Action action, String service, Duration timeout) {
        ObjectNode copy;
        synchronized (this) {
            copy = project.deepCopy();
        }
        return compose.run(copy, timeout, action, List.of(service));
    }
}
