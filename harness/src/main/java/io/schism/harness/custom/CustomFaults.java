package io.schism.harness.custom;

import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.schedule.FaultLabel;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which faults a cluster can have, told from the methods that it implements. */
final class CustomFaults {
    /** By fault, the methods of {@link Cluster} that it calls and that prove it. */
    private static final Map<String, List<String>> METHODS = Map.of(
            "kill", List.of("kill", "restart", "ready"),
            "pause", List.of("pause", "resume", "ready"),
            "partition", List.of("cut", "mend", "lost"));

    private CustomFaults() {}

    /**
     * The faults as {@code --faults} takes them.
     *
     * @throws IllegalArgumentException when one cannot be had, in one line with the mend
     */
    static String checked(Cluster cluster, List<String> names) {
        if (cluster instanceof ProcessCluster) {
            return names.isEmpty() ? "none" : String.join(",", names); // the local environment has them all
        }
        List<String> chosen = new ArrayList<>();
        for (String name : names) {
            List<String> methods = METHODS.get(name);
            if (methods == null) {
                throw new IllegalArgumentException(
                        "fault (" + name + ") is not supported for your own cluster; choose kill, pause or partition");
            }
            List<String> missing = methods.stream()
                    .filter(method -> !implemented(cluster, method))
                    .toList();
            if (!missing.isEmpty()) {
                throw new IllegalArgumentException("fault " + name + " needs "
                        + cluster.getClass().getSimpleName() + " to implement " + String.join(" and ", missing)
                        + "; see Cluster");
            }
            chosen.addAll(name.equals("partition") ? betweenNodes() : List.of(name));
        }
        return chosen.isEmpty() ? "none" : String.join(",", chosen);
    }

    /** All faults for which the cluster has the methods, as {@code --faults} takes them. */
    static String possible(Cluster cluster) {
        return checked(
                cluster,
                METHODS.entrySet().stream()
                        .filter(fault -> fault.getValue().stream().allMatch(method -> implemented(cluster, method)))
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList());
    }

    /**
     * Which of these methods the cluster lacks, as a reason to leave a fault out; empty when it has them all.
     *
     * @param leader whether the cluster must say who leads, too
     */
    static Optional<String> missing(ProcessCluster cluster, boolean leader, String... methods) {
        List<String> missing = new ArrayList<>(List.of(methods));
        missing.removeIf(method -> implemented(cluster, method));
        if (leader && cluster.roles().isEmpty() && !implemented(cluster, "leader")) {
            missing.add("roles");
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("it needs " + cluster.getClass().getSimpleName() + " to implement "
                        + String.join(" and ", missing) + "; see ProcessCluster");
    }

    /**
     * Checks that the cluster overrides none of the fault methods of {@link Cluster}, which are never called for processes.
     *
     * @throws IllegalArgumentException if it does
     */
    static void refuseIgnoredOverrides(ProcessCluster cluster) {
        List<String> ignored = Arrays.stream(Cluster.class.getMethods())
                .filter(method -> !method.getName().equals("ready"))
                .filter(method -> METHODS.values().stream().anyMatch(names -> names.contains(method.getName())))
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

    private static boolean overrides(Cluster cluster, Method method) {
        return Arrays.stream(cluster.getClass().getMethods())
                .anyMatch(each -> each.getName().equals(method.getName())
                        && Arrays.equals(each.getParameterTypes(), method.getParameterTypes())
                        && each.getDeclaringClass() != Cluster.class);
    }

    private static boolean implemented(Cluster cluster, String method) {
        return Arrays.stream(cluster.getClass().getMethods())
                .anyMatch(each -> each.getName().equals(method)
                        && each.getDeclaringClass() != Cluster.class
                        && each.getDeclaringClass() != ProcessCluster.class);
    }

    /** All shapes but those that cut clients off: nobody but the clients themselves could do that here. */
    private static List<String> betweenNodes() {
        return FaultCatalog.standard().family("partition").variants().stream()
                .map(variant -> variant.name())
                .filter(shape -> !shape.contains("client"))
                .map(shape -> FaultLabel.of("partition", shape))
                .toList();
    }
}
