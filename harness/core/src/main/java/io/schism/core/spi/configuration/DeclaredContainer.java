package io.schism.core.spi.configuration;

import static io.schism.base.spi.input.YamlText.text;
import static io.schism.core.spi.configuration.Documents.at;

import io.schism.api.spi.storage.ComposeVolumes;
import io.schism.core.spi.configuration.Section.Count;
import io.schism.core.spi.configuration.Section.Owner;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A container, with what the Kubernetes object or the Compose file around it says about it.
 *
 * @param keys the container's own keys
 * @param pod the specification of its pod; empty if it is in none
 */
record DeclaredContainer(
        String name,
        Map<?, ?> keys,
        Map<?, ?> pod,
        String namespace,
        Owner owner,
        int replicas,
        DeployedContainer deployed,
        MountedFiles files) {

    /** Returns a container of a pod. The object is that of the pod or of its template; empty in an excerpt. */
    static DeclaredContainer inPod(Map<?, ?> keys, Map<?, ?> pod, Map<?, ?> object, ConfigMaps configMaps) {
        String name = text(keys, "name");
        String kind = text(object, "kind");
        String namespace = text(at(object, "metadata"), "namespace");
        Map<?, ?> spec = at(object, "spec");
        // One without an image is only a patch for another.
        boolean complete = keys.get("image") instanceof String;
        Optional<Integer> replicas = spec.containsKey("replicas")
                ? number(spec.get("replicas"))
                : Optional.of(1).filter(_ -> complete && PodVolumes.SCHEDULED.contains(kind));
        long alike = Documents.items(pod.get("containers"))
                .filter(other -> text(other, "image").equals(text(keys, "image")))
                .count();
        String owner = (controllerOf(object).orElse(nameOf(object)) + (alike > 1 ? " " + name : "")).strip();
        return new DeclaredContainer(
                name.isEmpty() ? "containers" : name,
                keys,
                pod,
                namespace,
                new Owner(owner, replicas.isPresent() ? Count.STATED : Count.UNKNOWN, false),
                replicas.orElse(1),
                PodVolumes.of(object)
                        .flatMap(volumes -> volumes.mounts(keys))
                        .filter(_ -> complete)
                        .map(mounts -> new DeployedContainer(
                                mounts, words(keys, "command"), words(keys, "args"), text(keys, "workingDir")))
                        .orElse(DeployedContainer.UNKNOWN),
                MountedFiles.ofPod(keys, pod, namespace, configMaps));
    }

    /** Returns a service of a Compose file. */
    static DeclaredContainer inCompose(String name, Map<?, ?> keys, Map<?, ?> file) {
        boolean complete = keys.get("image") instanceof String || keys.containsKey("build");
        Object stated =
                at(keys, "deploy").containsKey("replicas") ? at(keys, "deploy").get("replicas") : keys.get("scale");
        Count unstated =
                complete && stated == null && !text(keys.get("deploy"), "mode").equals("global")
                        ? Count.LISTED
                        : Count.UNKNOWN;
        // Each service of one replica can be one of several members, as one without that key can.
        Optional<Integer> replicas = number(stated);
        Count count =
                replicas.map(number -> number > 1 ? Count.STATED : Count.LISTED).orElse(unstated);
        return new DeclaredContainer(
                name,
                keys,
                Map.of(),
                "",
                new Owner(name, count, false),
                replicas.orElse(1),
                complete
                        ? new DeployedContainer(
                                new ComposeVolumes(file, _ -> false).of(keys),
                                words(keys, "entrypoint"),
                                words(keys, "command"),
                                text(keys, "working_dir"))
                        : DeployedContainer.UNKNOWN,
                MountedFiles.ofService(keys, file));
    }

    /** Returns a container about which nothing else is known. */
    static DeclaredContainer alone(String name, Map<?, ?> keys) {
        return new DeclaredContainer(
                name,
                keys,
                Map.of(),
                "",
                Owner.NONE,
                number(keys.get("replicas")).orElse(1),
                DeployedContainer.UNKNOWN,
                MountedFiles.ofService(keys, Map.of()));
    }

    /** Returns a name such as {@code StatefulSet prod/etcd}; empty for an object that has none. */
    static String nameOf(Map<?, ?> object) {
        String name = text(object.get("metadata"), "name");
        return name(text(object, "kind"), name.isEmpty() ? text(object, "clusterName") : name, object);
    }

    /** Returns the name of the object from whose template another one was made. */
    static Optional<String> controllerOf(Map<?, ?> object) {
        return Documents.items(at(object, "metadata").get("ownerReferences"))
                .filter(owner -> text(owner, "kind").matches("\\w+Set|Deployment"))
                .map(owner -> name(text(owner, "kind"), text(owner, "name"), object))
                .findFirst();
    }

    private static String name(String kind, String name, Map<?, ?> neighbor) {
        String namespace = text(neighbor.get("metadata"), "namespace");
        return name.isEmpty() ? "" : kind + " " + (namespace.isEmpty() ? "" : namespace + "/") + name;
    }

    /** Returns a count, which may be quoted or have a default; empty if the file leaves it to a variable. */
    static Optional<Integer> number(@Nullable Object node) {
        return Optional.of(Section.withDefaults(String.valueOf(node)))
                .filter(text -> text.matches("\\d{1,4}"))
                .map(Integer::valueOf);
    }

    private static List<String> words(Map<?, ?> keys, String key) {
        return Documents.words(keys.get(key));
    }
}
