package io.schism.harness.custom;

import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.schedule.FaultLabel;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Derives the faults that a cluster supports from the methods that it implements. */
final class CustomFaults {
    /** The {@link Cluster} methods that inject, heal and verify each fault. */
    private static final Map<String, List<String>> METHODS = Map.of(
            "kill", List.of("kill", "restart", "ready"),
            "pause", List.of("pause", "resume", "ready"),
            "partition", List.of("cut", "heal", "droppedMessages"));

    /**
     * Maps each deprecated method that enables a feature to its current name. Existing plug-ins still override the
     * deprecated methods.
     */
    private static final Map<String, String> ALIASES =
            Map.of("mend", "heal", "lost", "droppedMessages", "copy", "stateHash");

    private CustomFaults() {}

    /**
     * Validates fault names and returns them in the syntax of {@code --faults}.
     *
     * @throws IllegalArgumentException if the cluster does not support one of the faults
     */
    static String validate(Cluster cluster, List<String> names) {
        if (cluster instanceof ProcessCluster) {
            return names.isEmpty() ? "none" : String.join(",", names); // the local environment supports every fault
        }
        List<String> labels = new ArrayList<>();
        for (String name : names) {
            List<String> methods = METHODS.get(name);
            if (methods == null) {
                throw new IllegalArgumentException(
                        "fault (" + name
                                + ") is not supported by the Cluster interface; use kill, pause or partition, or extend ProcessCluster");
            }
            List<String> missing = methods.stream()
                    .filter(method -> !isImplemented(cluster, method))
                    .toList();
            if (!missing.isEmpty()) {
                throw new IllegalArgumentException("fault " + name + " requires "
                        + cluster.getClass().getSimpleName() + " to implement " + enumerate(missing)
                        + "; see Cluster");
            }
            labels.addAll(name.equals("partition") ? nodePartitions() : List.of(name));
        }
        return labels.isEmpty() ? "none" : String.join(",", labels);
    }

    /** Returns all faults that the cluster supports, in the syntax of {@code --faults}. */
    static String supported(Cluster cluster) {
        return validate(
                cluster,
                METHODS.entrySet().stream()
                        .filter(fault -> fault.getValue().stream().allMatch(method -> isImplemented(cluster, method)))
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList());
    }

    /**
     * Returns the reason to skip a fault that needs these methods, or empty if the cluster implements them all.
     *
     * @param leader whether the fault also needs the cluster to report its leader
     */
    static Optional<String> unsupportedReason(ProcessCluster cluster, boolean leader, String... methods) {
        List<String> missing = new ArrayList<>(List.of(methods));
        missing.removeIf(method -> isImplemented(cluster, method));
        if (leader && cluster.roles().isEmpty() && !isImplemented(cluster, "leader")) {
            missing.add("roles");
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("requires " + cluster.getClass().getSimpleName() + " to implement " + enumerate(missing)
                        + "; see ProcessCluster");
    }

    /**
     * Checks that the cluster overrides none of the fault methods of {@link Cluster}, which are never called on a
     * {@link ProcessCluster}.
     *
     * @throws IllegalArgumentException if the cluster overrides such a method
     */
    static void rejectIgnoredOverrides(ProcessCluster cluster) {
        List<String> ignored = Arrays.stream(Cluster.class.getMethods())
                .filter(method -> !method.getName().equals("ready"))
                .filter(method -> METHODS.values().stream().anyMatch(names -> names.contains(canonicalName(method))))
                .filter(method -> overrides(cluster, method))
                .map(Method::getName)
                .sorted()
                .toList();
        if (!ignored.isEmpty()) {
            throw new IllegalArgumentException(cluster.getClass().getSimpleName() + " overrides "
                    + String.join(", ", ignored) + ", but Schism injects the faults of a ProcessCluster itself;"
                    + " remove the overrides, or implement Cluster instead");
        }
    }

    /** Joins method names as in {@code cut(), heal() and droppedMessages()}. */
    private static String enumerate(List<String> methods) {
        int last = methods.size() - 1;
        return (last == 0 ? "" : String.join("(), ", methods.subList(0, last)) + "() and ") + methods.get(last) + "()";
    }

    private static boolean overrides(Cluster cluster, Method method) {
        return Arrays.stream(cluster.getClass().getMethods())
                .anyMatch(each -> each.getName().equals(method.getName())
                        && Arrays.equals(each.getParameterTypes(), method.getParameterTypes())
                        && each.getDeclaringClass() != Cluster.class
                        && each.getDeclaringClass() != ProcessCluster.class);
    }

    /**
     * Checks whether the cluster overrides a method under its current or deprecated name. An overload with other
     * parameters does not count.
     */
    private static boolean isImplemented(Cluster cluster, String name) {
        return Arrays.stream(ProcessCluster.class.getMethods()) // includes the methods of Cluster
                .anyMatch(method -> canonicalName(method).equals(name) && overrides(cluster, method));
    }

    private static String canonicalName(Method method) {
        return ALIASES.getOrDefault(method.getName(), method.getName());
    }

    /**
     * Returns the partition variants that cut only links between nodes, because the harness cannot cut a user-defined
     * client's connections.
     */
    private static List<String> nodePartitions() {
        return FaultCatalog.standard().family("partition").variants().stream()
                .map(variant -> variant.name())
                .filter(shape -> !shape.contains("client"))
                .map(shape -> FaultLabel.of("partition", shape))
                .toList();
    }
}
