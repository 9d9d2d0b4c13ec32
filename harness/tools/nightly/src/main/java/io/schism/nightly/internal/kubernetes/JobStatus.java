package io.schism.nightly.internal.kubernetes;

import io.schism.api.environment.EnvironmentException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;

/** A snapshot of the Job and its pods. Shards are numbered from 1, and the Job's indexes from 0. Not thread-safe. */
final class JobStatus {
    private static final String INDEX_ANNOTATION = "batch.kubernetes.io/job-completion-index";
    private static final Set<String> IMAGE_ERRORS =
            Set.of("ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName");

    /** The exit codes of a usage error and of a missing {@code schism} command, which every pod would repeat. */
    private static final Set<Integer> PERMANENT_ERRORS = Set.of(64, 127, 128);

    /** The state of one shard. */
    sealed interface State {}

    /** A pod of the shard is running on a node that responds, and is not terminating. */
    record Running(String pod) implements State {}

    /** The shard has no running pod, but may get one. */
    record Waiting(Obstacle obstacle, String reason) implements State {}

    /** Kubernetes starts no further pod for the shard. */
    record Ended(String reason) implements State {}

    /** What keeps a shard from running. */
    enum Obstacle {
        /** Nothing: the pod is being created or started. */
        NONE,
        /** The previous pod has ended, and the Job controller delays its replacement by up to ten minutes. */
        BACKOFF,
        /** The node of the pod does not respond, and Kubernetes has not replaced the pod yet. */
        SILENT_NODE,
        /** The cluster has no room at the moment. */
        CAPACITY,
        /** An error that is unlikely to go away, such as a misspelled image name. */
        CONFIGURATION
    }

    private final Kubectl kubectl;
    private final String name;
    private final List<JsonNode> objects;
    private Optional<List<JsonNode>> creationFailures = Optional.empty();

    private JobStatus(Kubectl kubectl, String name, List<JsonNode> objects) {
        this.kubectl = kubectl;
        this.name = name;
        this.objects = objects;
    }

    /** Reads the current status of the Job with this name. */
    static JobStatus of(Kubectl kubectl, String name) {
        JsonNode items = kubectl.list("jobs.batch,pods", "--selector=" + Manifests.JOB_LABEL + "=" + name);
        return new JobStatus(kubectl, name, items.valueStream().toList());
    }

    /** Returns whether the Job or any of its pods still exists. Pods on a silent node stay until it returns. */
    boolean anythingLeft() {
        return !objects.stream().allMatch(JobStatus::isOnSilentNode);
    }

    /** Returns whether the Job exists and can still start pods. */
    boolean active() {
        return job().isPresent() && jobFailure().isEmpty();
    }

    /** Returns whether a pod exists, and Kubernetes neither replaces it nor has lost contact with its node. */
    boolean isHealthy(String pod) {
        return named(pod)
                .filter(found -> !isTerminating(found) && !isOnSilentNode(found))
                .isPresent();
    }

    /** Returns the name of a pod's node if Kubernetes has lost contact with it. */
    Optional<String> silentNodeOf(String pod) {
        return named(pod)
                .filter(JobStatus::isOnSilentNode)
                .map(found -> found.at("/spec/nodeName").asString(""));
    }

    private Optional<JsonNode> named(String pod) {
        return objects.stream()
                .filter(object -> object.at("/metadata/name").asString("").equals(pod))
                .findFirst();
    }

    private static boolean isTerminating(JsonNode object) {
        return !object.at("/metadata/deletionTimestamp").isMissingNode();
    }

    /**
     * The node controller marks the pods of such a node as not ready, while the kubelet's last report on their
     * containers remains. Reading the node itself would need a ClusterRole.
     */
    private static boolean isOnSilentNode(JsonNode pod) {
        return condition(pod, "Ready", "False")
                        .filter(ready -> !ready.path("reason").asString("").equals("ReadinessGatesNotReady"))
                        .isPresent()
                && condition(pod, "ContainersReady", "True").isPresent();
    }

    State of(int shard) {
        String index = Integer.toString(shard - 1);
        List<JsonNode> pods = objects.stream()
                .filter(object -> object.path("kind").asString("").equals("Pod"))
                .filter(pod -> pod.at("/metadata/annotations")
                        .path(INDEX_ANNOTATION)
                        .asString("")
                        .equals(index))
                // A replaced pod that returns must not overwrite the runs of its successor.
                .filter(pod -> !isTerminating(pod))
                .sorted(Comparator.comparing((JsonNode pod) ->
                                pod.at("/metadata/creationTimestamp").asString(""))
                        .reversed())
                .toList();
        Optional<JsonNode> running = inPhase(pods, "Running");
        if (running.isPresent()) {
            String pod = running.get().at("/metadata/name").asString("");
            return silentNodeOf(pod)
                    .<State>map(node -> new Waiting(
                            Obstacle.SILENT_NODE,
                            "node " + node + " does not respond, and pod " + pod
                                    + " was not replaced; check the node, and the tolerations in --pod-spec"))
                    .orElseGet(() -> new Running(pod));
        }
        if (job().isEmpty()) {
            return new Ended("job " + name + " was deleted");
        }
        Optional<String> lastExit = inPhase(pods, "Failed").map(JobStatus::describeExit);
        JsonNode status = job().get().path("status");
        if (contains(status.path("failedIndexes").asString(""), shard - 1)
                || pods.stream().anyMatch(JobStatus::hasPermanentError)) {
            return new Ended(lastExit.orElse("its pods failed too often"));
        }
        if (contains(status.path("completedIndexes").asString(""), shard - 1)) {
            return new Ended("its pod ended before the results were fetched");
        }
        return jobFailure()
                .<State>map(Ended::new)
                .or(() -> inPhase(pods, "Pending").map(JobStatus::whyPending))
                .or(this::whyNotCreated)
                .orElseGet(() -> new Waiting(Obstacle.BACKOFF, lastExit.orElse("job " + name + " has no pod for it")));
    }

    private Optional<JsonNode> job() {
        return objects.stream()
                .filter(object -> object.path("kind").asString("").equals("Job"))
                .filter(job -> !isTerminating(job))
                .findFirst();
    }

    private Optional<String> jobFailure() {
        return job().flatMap(job -> condition(job, "Failed", "True"))
                .map(failed ->
                        "job " + name + " failed: " + failed.path("message").asString(""));
    }

    private static State whyPending(JsonNode pod) {
        String podName = pod.at("/metadata/name").asString("");
        JsonNode waiting = pod.at("/status/containerStatuses/0/state/waiting");
        String reason = waiting.path("reason").asString("Pending");
        String message = waiting.path("message").asString(reason);
        if (IMAGE_ERRORS.contains(reason)) {
            return new Waiting(
                    Obstacle.CONFIGURATION,
                    "cannot pull image " + pod.at("/spec/containers/0/image").asString("") + " (" + message
                            + "); check --image, or add imagePullSecrets with --pod-spec");
        }
        if (reason.startsWith("CreateContainer")) {
            return new Waiting(
                    Obstacle.CONFIGURATION, "cannot create the container of pod " + podName + ": " + message);
        }
        return condition(pod, "PodScheduled", "False")
                .map(unscheduled -> new Waiting(
                        Obstacle.CAPACITY,
                        "pod " + podName + " is Pending ("
                                + firstSentence(unscheduled.path("message").asString(""))
                                + "); lower --shards, --pod-cpu or --pod-memory, or add nodes"))
                .orElseGet(() -> new Waiting(
                        Obstacle.NONE,
                        "pod " + podName + " is still Pending (" + message + "); see kubectl describe pod " + podName));
    }

    /** Drops the scheduler's remarks on preemption. */
    private static String firstSentence(String message) {
        return message.split("\\. |\\.$", 2)[0];
    }

    /** Returns why the API server rejects the Job's pods, which only the Job's events tell. */
    private Optional<State> whyNotCreated() {
        if (creationFailures.isEmpty()) {
            List<JsonNode> events = new ArrayList<>();
            try {
                kubectl.list("events", "--field-selector=reason=FailedCreate,involvedObject.name=" + name)
                        .forEach(events::add);
            } catch (EnvironmentException forbidden) {
                // Events only improve the message, so the permission to list them is optional.
            }
            creationFailures = Optional.of(events);
        }
        return creationFailures.get().stream()
                .max(Comparator.comparing(event -> event.path("lastTimestamp").asString("")))
                .map(event -> event.path("message").asString("").replaceFirst("^.*? is forbidden: ", ""))
                .map(message -> message.contains("violates PodSecurity")
                        ? new Waiting(
                                Obstacle.CONFIGURATION,
                                "the pod " + message.split("\": ", 2)[0]
                                        + "\"; omit --privileged, or choose a --namespace that allows it")
                        : new Waiting(Obstacle.CAPACITY, "cannot create a pod: " + message));
    }

    private static String describeExit(JsonNode pod) {
        JsonNode exit = pod.at("/status/containerStatuses/0/state/terminated");
        String reason = pod.at("/status/reason").asString(exit.path("reason").asString("Error"));
        String message = pod.at("/status/message").asString(exit.path("message").asString(""));
        String hint = reason.equals("OOMKilled") ? "; raise --pod-memory" : "";
        return "pod " + pod.at("/metadata/name").asString("") + " failed with " + reason
                + Kubectl.lastLine(message).map(line -> " (" + line + ")").orElse("")
                + (hasPermanentError(pod) ? "; --image must have the schism command of this version" : hint);
    }

    private static boolean hasPermanentError(JsonNode pod) {
        return PERMANENT_ERRORS.contains(
                pod.at("/status/containerStatuses/0/state/terminated/exitCode").asInt(0));
    }

    private static Optional<JsonNode> inPhase(List<JsonNode> pods, String phase) {
        return pods.stream()
                .filter(pod -> pod.at("/status/phase").asString("").equals(phase))
                .findFirst();
    }

    private static Optional<JsonNode> condition(JsonNode object, String type, String status) {
        return object.at("/status/conditions")
                .valueStream()
                .filter(condition -> condition.path("type").asString("").equals(type)
                        && condition.path("status").asString("").equals(status))
                .findFirst();
    }

    /** Returns whether a list such as {@code 1,3-5} contains the index. */
    private static boolean contains(String indexes, int index) {
        return Stream.of(indexes.split(","))
                .filter(range -> !range.isEmpty())
                .map(range -> range.split("-"))
                .anyMatch(
                        ends -> Integer.parseInt(ends[0]) <= index && index <= Integer.parseInt(ends[ends.length - 1]));
    }
}
