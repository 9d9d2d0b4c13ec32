package io.schism.harness.custom;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.system.Settings;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.SystemType;
import io.schism.harness.system.TestedSystem;
import io.schism.nemesis.schedule.Parameter;
import io.schism.workloads.SessionWorkload;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Adapts a user-defined cluster to {@link SystemType}.
 *
 * @param alreadyRunning whether the cluster is already running and must be neither started nor stopped
 */
record CustomType(String name, Cluster cluster, List<SessionWorkload> workloads, boolean alreadyRunning)
        implements SystemType {
    /** Creates a system type that is named after the cluster's class. */
    static CustomType of(Cluster cluster, List<SessionWorkload> workloads, boolean alreadyRunning) {
        String name = cluster.getClass().getSimpleName();
        return new CustomType(name.isEmpty() ? "your cluster" : name, cluster, workloads, alreadyRunning);
    }

    @Override
    public String summary() {
        return "A user-defined system.";
    }

    @Override
    public List<Parameter<?>> settings() {
        Map<String, String> defaults = cluster instanceof ProcessCluster processes ? processes.settings() : Map.of();
        return new TreeMap<>(defaults)
                .entrySet().stream()
                        .<Parameter<?>>map(
                                each -> Parameter.text(each.getKey(), each.getValue(), "A setting of " + name + "."))
                        .toList();
    }

    /**
     * Limits nightly campaigns to the first workload, because the user's client may not support the other workloads'
     * operations.
     */
    @Override
    public List<SessionWorkload> nightlyWorkloads() {
        return workloads.subList(0, 1);
    }

    @Override
    public int defaultNodeCount() {
        return cluster.nodes();
    }

    @Override
    public boolean startsOwnNodes() {
        return !(cluster instanceof ProcessCluster);
    }

    @Override
    public Optional<String> unsupportedReason(String program) {
        return Optional.of(name + " starts its own binary and would ignore " + program + "; omit the option");
    }

    @Override
    public String defaultFaults() {
        return cluster instanceof ProcessCluster ? SystemType.super.defaultFaults() : CustomFaults.supported(cluster);
    }

    @Override
    public TestedSystem create(SystemOptions options) {
        cluster.unsupportedReason().ifPresent(reason -> {
            throw new EnvironmentException(name + " cannot run here: " + reason);
        });
        Settings settings = Settings.of(settings(), options.settings());
        if (cluster instanceof ProcessCluster processes) {
            CustomFaults.rejectIgnoredOverrides(processes);
            processes.set(settings.all());
            return new ProcessSystem(name, processes);
        }
        return new CustomSystem(name, cluster, alreadyRunning);
    }
}
