package io.schism.docker.internal.owned;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import io.schism.base.spi.file.Owner;
import io.schism.nemesis.FaultException;
import io.schism.results.spi.store.OwnedRun;
import io.schism.results.spi.store.RunLock;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;

/**
 * The only code that removes a container, a network, a volume or an image. Each removal demands the labels that Schism
 * set when it created the resource; a name proves nothing. Thread-safe.
 */
public final class OwnedResources {
    /** The label whose value names the run that a container, network or volume belongs to. */
    public static final String RUN_LABEL = "io.schism.run";

    /** Ends the name in that label, if a tag follows that distinguishes runs of the same name. */
    public static final String TAG_SEPARATOR = "_";

    /** The label whose value is the {@link Owner}. Any other value stands for an unknown owner. */
    public static final String OWNER_LABEL = "io.schism.harness";

    /** The label whose value is the run's directory, in which the run holds its {@link RunLock}. */
    public static final String DIRECTORY_LABEL = "io.schism.directory";

    /** The label of an image. Its value is the image's reference, because derived images and other tags share it. */
    private static final String IMAGE_LABEL = "io.schism.image";

    private static final String PROJECT_LABEL = "com.docker.compose.project";
    private static final String HOOK_LABEL = "com.docker.compose.hook";

    private final DockerClient client;

    public OwnedResources(DockerClient client) {
        this.client = client;
    }

    /** The kinds of resource, in the order in which they can be removed. */
    public enum Kind {
        CONTAINER,
        NETWORK,
        VOLUME
    }

    /** A resource that Schism created. Only {@link #list} makes one. */
    public static final class Resource {
        private final Kind kind;
        private final String id;
        private final String name;
        private final Map<String, String> labels;

        private Resource(Kind kind, String id, String name, @Nullable Map<String, String> labels) {
            this.kind = kind;
            this.id = id;
            this.name = name;
            this.labels = orNone(labels);
        }

        public Kind kind() {
            return kind;
        }

        public String name() {
            return name;
        }

        public Optional<String> label(String key) {
            return Optional.ofNullable(labels.get(key));
        }

        /** Returns the name of its run, without the tag. */
        public String run() {
            return label(RUN_LABEL).orElseThrow().split(TAG_SEPARATOR, 2)[0];
        }

        /** Returns whether this process created the resource. */
        public boolean isOwn() {
            return OwnedResources.isOwn(labels);
        }

        /** Returns whether its run is live or, if the run's directory cannot be seen from here, its process. */
        public Owner.State state() {
            return directory()
                    .map(RunLock::stateOf)
                    .orElseGet(() -> owner().map(Owner::state).orElse(Owner.State.UNKNOWN));
        }

        private Optional<Owner> owner() {
            return label(OWNER_LABEL).flatMap(Owner::parse);
        }

        /** Returns its run's directory, unless that path leads to something else here. */
        private Optional<Path> directory() {
            try {
                return label(DIRECTORY_LABEL)
                        .map(Path::of)
                        .filter(run -> owner().isPresent() && owner().equals(OwnedRun.ownerOf(run)));
            } catch (InvalidPathException foreign) {
                return Optional.empty();
            }
        }

        /**
         * Returns whether the resource may be removed by anyone but its run: the run has ended, or was named and is not
         * known to be live. A process may name what it has created outside any run.
         */
        public boolean isRemovable(boolean named) {
            return state().isGone(named) || (named && isOwn() && directory().isEmpty());
        }
    }

    /** Returns the labels for a container, network or volume that this process creates for a run. */
    public static Map<String, String> labels(String run) {
        return Map.of(RUN_LABEL, run, OWNER_LABEL, Owner.current().toString());
    }

    /** Returns the labels for an image that Schism builds. */
    public static Map<String, String> imageLabels(String reference) {
        return Map.of(IMAGE_LABEL, reference);
    }

    /**
     * Returns the resources of a run, or of all runs, whichever process created them. A name without a tag selects
     * every run of that name.
     */
    public List<Resource> list(Optional<String> run) {
        List<String> filter = List.of(RUN_LABEL);
        List<Resource> found = new ArrayList<>();
        client.listContainersCmd().withShowAll(true).withLabelFilter(filter).exec().stream()
                .filter(it -> belongsTo(run, it.getLabels()) && !inheritsLabels(it))
                .forEach(it -> found.add(
                        new Resource(Kind.CONTAINER, it.getId(), String.join(",", it.getNames()), it.getLabels())));
        client.listNetworksCmd().withFilter("label", filter).exec().stream()
                .filter(it -> belongsTo(run, it.getLabels()))
                .forEach(it -> found.add(new Resource(Kind.NETWORK, it.getId(), it.getName(), it.getLabels())));
        Optional.ofNullable(client.listVolumesCmd()
                        .withFilter("label", filter)
                        .exec()
                        .getVolumes())
                .orElse(List.of())
                .stream()
                .filter(it -> belongsTo(run, it.getLabels()))
                .forEach(it -> found.add(new Resource(Kind.VOLUME, it.getName(), it.getName(), it.getLabels())));
        found.addAll(0, unlabelledHooks(found));
        return found;
    }

    /**
     * Before version 5.6, Compose gives a hook's container only labels of its own, and keeps the container if the hook
     * fails. It belongs to the run that has the networks and volumes of its project, whose name is random. A container
     * is no such proof, because it may have the project's label from its image.
     */
    private List<Resource> unlabelledHooks(List<Resource> labelled) {
        Map<String, Resource> projects = new HashMap<>();
        labelled.stream()
                .filter(resource -> resource.kind != Kind.CONTAINER)
                .forEach(resource -> resource.label(PROJECT_LABEL).ifPresent(name -> projects.put(name, resource)));
        List<Resource> hooks = new ArrayList<>();
        projects.forEach((project, proof) -> client
                .listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(List.of(PROJECT_LABEL + "=" + project, HOOK_LABEL))
                .exec()
                .stream()
                .filter(it -> !orNone(it.getLabels()).containsKey(RUN_LABEL))
                .forEach(it -> hooks.add(
                        new Resource(Kind.CONTAINER, it.getId(), String.join(",", it.getNames()), proof.labels))));
        return hooks;
    }

    private static boolean belongsTo(Optional<String> run, @Nullable Map<String, String> labels) {
        String id = orNone(labels).get(RUN_LABEL);
        return id != null
                && run.map(wanted -> id.equals(wanted) || id.startsWith(wanted + TAG_SEPARATOR))
                        .orElse(true);
    }

    /** Returns whether the user has started a container from an image that they committed from one of Schism's. */
    private boolean inheritsLabels(Container container) {
        Map<String, String> own = orNone(container.getLabels());
        if (isOwn(own)) {
            return false;
        }
        Map<String, String> inherited = labelsOfImage(container.getImageId());
        return List.of(RUN_LABEL, OWNER_LABEL).stream()
                .allMatch(key -> Objects.equals(own.get(key), inherited.get(key)));
    }

    /**
     * Removes a resource, unless it is gone. A container's anonymous volumes go with it.
     *
     * @param named whether the resource's run was asked for by name
     * @throws IllegalArgumentException unless the resource is this process's or {@linkplain Resource#isRemovable
     *     removable}
     */
    public void remove(Resource resource, boolean named) {
        if (!resource.isOwn() && !resource.isRemovable(named)) {
            throw new IllegalArgumentException(resource.name + " may be in use");
        }
        ignoreIfMissing(() -> {
            switch (resource.kind) {
                case CONTAINER -> removeContainer(resource.id);
                case NETWORK -> client.removeNetworkCmd(resource.id).exec();
                case VOLUME -> client.removeVolumeCmd(resource.id).exec();
            }
        });
    }

    /**
     * Removes a container, given by name or ID, unless it is gone.
     *
     * @throws FaultException if this process did not create it, or if the engine refuses
     */
    public void removeOwnContainer(String container) {
        try {
            ignoreIfMissing(() -> {
                InspectContainerResponse found =
                        client.inspectContainerCmd(container).exec();
                requireOwn(container, found.getConfig().getLabels());
                removeContainer(found.getId());
            });
        } catch (DockerException e) {
            throw new FaultException("could not remove container " + container + ": " + e.getMessage(), e);
        }
    }

    /**
     * Stops and removes a container that this process has labelled and started through Testcontainers.
     *
     * @throws FaultException if it lacks the labels
     */
    public static void stop(GenericContainer<?> container) {
        requireOwn(String.valueOf(container.getContainerId()), container.getLabels());
        container.stop();
    }

    /** Removes an image's tag, and the image if it has no other. Returns false unless Schism built it with that tag. */
    public boolean removeImage(String reference) {
        boolean built = reference.equals(labelsOfImage(reference).get(IMAGE_LABEL));
        if (built) {
            client.removeImageCmd(reference).exec();
        }
        return built;
    }

    private Map<String, String> labelsOfImage(String image) {
        try {
            var config = client.inspectImageCmd(image).exec().getConfig();
            return config == null ? Map.of() : orNone(config.getLabels());
        } catch (NotFoundException removed) {
            return Map.of();
        }
    }

    private void removeContainer(String id) {
        client.removeContainerCmd(id).withForce(true).withRemoveVolumes(true).exec();
    }

    private static void requireOwn(String container, @Nullable Map<String, String> labels) {
        if (!isOwn(orNone(labels))) {
            throw new FaultException("container " + container + " is not this run's; rename or remove it");
        }
    }

    private static boolean isOwn(Map<String, String> labels) {
        return Owner.current().toString().equals(labels.get(OWNER_LABEL));
    }

    private static Map<String, String> orNone(@Nullable Map<String, String> labels) {
        return labels == null ? Map.of() : labels;
    }

    private static void ignoreIfMissing(Runnable removal) {
        try {
            removal.run();
        } catch (NotFoundException removed) {
            return; // removed concurrently
        } catch (DockerException e) {
            if (!String.valueOf(e.getMessage()).contains("already in progress")) {
                throw e;
            }
        }
    }
}
