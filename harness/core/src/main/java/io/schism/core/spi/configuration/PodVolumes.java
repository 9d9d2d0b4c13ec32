package io.schism.core.spi.configuration;

import static io.schism.base.spi.input.YamlText.text;
import static io.schism.core.spi.configuration.Documents.at;
import static io.schism.core.spi.configuration.Documents.items;

import io.schism.api.spi.storage.Medium;
import io.schism.api.spi.storage.Mounts;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads the mounts of the containers in a Kubernetes object.
 *
 * @param object the pod, or the object that has its template
 * @param pod the specification of the pod
 */
record PodVolumes(Map<?, ?> object, Map<?, ?> pod) {
    /** The objects whose new pod the scheduler places anew. That of a static pod or a DaemonSet stays on its machine. */
    static final Set<String> SCHEDULED = Set.of("StatefulSet", "Deployment", "ReplicaSet");

    /** The labels that many machines share, so that selecting by them pins no pod. */
    private static final String COMMON_LABEL =
            "(beta\\.)?kubernetes\\.io/(os|arch)|topology\\.kubernetes\\.io/.*|node\\.kubernetes\\.io/instance-type";

    /** Returns the volumes of an object; empty if it runs no pods. */
    static Optional<PodVolumes> of(Map<?, ?> object) {
        String kind = text(object, "kind");
        if (kind.equals("Pod")) {
            return Optional.of(new PodVolumes(object, at(object, "spec")));
        }
        return SCHEDULED.contains(kind) || kind.equals("DaemonSet")
                ? Optional.of(new PodVolumes(object, at(object, "spec", "template", "spec")))
                : Optional.empty();
    }

    /** Returns the mounts of a container; empty if it is not one of the pod's. */
    Optional<Mounts> mounts(Map<?, ?> container) {
        if (items(pod.get("containers")).noneMatch(container::equals)) {
            return Optional.empty();
        }
        if (!(container.getOrDefault("volumeMounts", null) instanceof List<?>)
                && container.containsKey("volumeMounts")) {
            return Optional.of(Mounts.UNKNOWN);
        }
        Map<Path, Medium> byTarget = new LinkedHashMap<>();
        for (Map<?, ?> mount : items(container.get("volumeMounts")).toList()) {
            String target = text(mount, "mountPath");
            if (!target.matches("/[^\0]*")
                    || Section.PLACEHOLDER.matcher(target).find()) {
                return Optional.of(Mounts.UNKNOWN);
            }
            if (!text(mount, "readOnly").equals("true")) {
                medium(text(mount, "name")).ifPresent(medium -> byTarget.put(Mounts.target(target), medium));
            }
        }
        return Optional.of(new Mounts(byTarget, Medium.POD_CONTAINER));
    }

    /** Returns the medium of a volume; empty if it can hold no data. */
    private Optional<Medium> medium(String name) {
        // A claim template takes the place of a volume with its name.
        if (items(at(object, "spec").get("volumeClaimTemplates"))
                .anyMatch(claim -> text(at(claim, "metadata"), "name").equals(name))) {
            return Optional.of(Medium.VOLUME);
        }
        return items(pod.get("volumes"))
                .filter(volume -> text(volume, "name").equals(name))
                .findFirst()
                .map(this::medium)
                .orElse(Optional.of(Medium.VOLUME));
    }

    private Optional<Medium> medium(Map<?, ?> volume) {
        if (Stream.of("configMap", "secret", "projected", "downwardAPI", "image")
                .anyMatch(volume::containsKey)) {
            return Optional.empty();
        }
        if (isEmptyDir(volume)) {
            return Optional.of(text(at(volume, "emptyDir"), "medium").isEmpty() ? Medium.EMPTY_DIR : Medium.POD_MEMORY);
        }
        if (volume.containsKey("hostPath")) {
            String path = text(at(volume, "hostPath"), "path");
            Medium medium = path.matches("/[^\0]*") ? Medium.ofHostPath(path) : Medium.VOLUME;
            return Optional.of(medium == Medium.VOLUME && mayMove() ? Medium.UNPINNED_HOST_PATH : medium);
        }
        return Optional.of(volume.containsKey("ephemeral") ? Medium.EPHEMERAL_VOLUME : Medium.VOLUME);
    }

    /** Returns whether a new pod can run anywhere. A label of the user's own may well select one machine for each. */
    private boolean mayMove() {
        Map<?, ?> required = at(pod, "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution");
        Stream<String> ofAffinity = items(required.get("nodeSelectorTerms"))
                .flatMap(term -> Stream.concat(items(term.get("matchExpressions")), items(term.get("matchFields"))))
                .map(expression -> text(expression, "key"));
        Stream<String> ofSelector = at(pod, "nodeSelector").keySet().stream().map(String::valueOf);
        return SCHEDULED.contains(text(object, "kind"))
                && !pod.containsKey("nodeName")
                && Stream.concat(ofAffinity, ofSelector).allMatch(label -> label.matches(COMMON_LABEL));
    }

    /** A volume without a source is an emptyDir. */
    static boolean isEmptyDir(Map<?, ?> volume) {
        return volume.containsKey("emptyDir") || volume.size() == 1;
    }
}
