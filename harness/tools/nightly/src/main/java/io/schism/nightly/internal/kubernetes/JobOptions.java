package io.schism.nightly.internal.kubernetes;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Specifies where and how the pods of a campaign run. Immutable.
 *
 * @param image the image, which must have the same version of Schism as the caller
 * @param shards the number of pods
 * @param context the kubeconfig context; empty for the current one
 * @param namespace the namespace; empty for that of the context
 * @param privileged whether the pods are privileged, which disk and power faults need
 * @param cpu the CPU request of a pod, as a Kubernetes quantity
 * @param memory the memory request and limit of a pod, as a Kubernetes quantity
 * @param podSpec a YAML file with further fields of the pod spec, such as {@code nodeSelector}
 * @param startTimeout how long a shard may be without a pod that the caller can reach
 * @param budget the time limit of each shard
 * @param night the Job of the CronJob that runs the caller; empty if none does
 */
public record JobOptions(
        String image,
        int shards,
        String context,
        String namespace,
        boolean privileged,
        String cpu,
        String memory,
        Optional<Path> podSpec,
        Duration startTimeout,
        Duration budget,
        Optional<Night> night) {
    /** The Job that runs a scheduled caller, and the node of its pod. */
    public record Night(String job, String uid, String node) {}

    /** Returns the CPU request in whole processors, rounded up. */
    int processors() {
        double request = cpu.endsWith("m") ? Double.parseDouble(cpu.replace("m", "")) / 1000 : Double.parseDouble(cpu);
        return Math.max(1, (int) Math.ceil(request));
    }
}
