package io.schism.api.spi.client;

import io.schism.api.cluster.ClusterClient;
import io.schism.checkers.UsageException;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.spi.catalog.Workloads;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Selects the workloads of a user's system from the capabilities of its client. */
public final class ClientWorkloads {
    private static final String DEFAULT = "register";

    /** The built-in workloads that any user-defined system can run. */
    private static final List<String> NAMES =
            List.of("register", "set", "counter", "append", "wr", "unique-ids", FencingWorkload.NAME);

    private ClientWorkloads() {}

    /**
     * Returns the workloads that need only a {@link ClusterClient}.
     *
     * @param prefix the prefix of every key
     */
    public static List<SessionWorkload> operations(String prefix) {
        return NAMES.stream().map(name -> operation(name, prefix)).toList();
    }

    /**
     * Returns one workload per name, starting with those that the capabilities support. A workload that uses a typed
     * capability takes precedence over one that uses {@link ClusterClient}. Unsupported workloads are included so that
     * selecting one reports the missing capability.
     */
    public static List<SessionWorkload> of(Set<Class<?>> capabilities) {
        String prefix = newPrefix();
        Map<String, SessionWorkload> byName = new LinkedHashMap<>();
        Stream.of(
                        supported(Workloads.all(), capabilities),
                        supported(operations(prefix), capabilities),
                        Workloads.all())
                .flatMap(List::stream)
                .forEach(workload -> byName.putIfAbsent(workload.name(), workload));
        return List.copyOf(byName.values());
    }

    /**
     * Returns the workloads that a campaign runs by default. A {@link ClusterClient} does not declare its operations,
     * so it is assumed to support only {@code register}. Without watches, {@code store} is never valid, so it is
     * omitted.
     */
    public static List<SessionWorkload> nightly(Set<Class<?>> capabilities) {
        List<SessionWorkload> all = supported(of(capabilities), capabilities);
        return all.stream()
                .filter(workload -> !workload.description().lesson())
                .filter(workload -> !workload.name().equals("store") || capabilities.contains(WatchableStore.class))
                .filter(workload -> workload.name().equals(DEFAULT) || !usesOperations(workload))
                .toList();
    }

    /** Returns a key prefix for a run that starts now. A long-running cluster still holds the keys of earlier runs. */
    public static String newPrefix() {
        return "run" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX) + "-";
    }

    public static boolean usesOperations(SessionWorkload workload) {
        return workload.requiredCapabilities().contains(ClusterClient.class);
    }

    private static List<SessionWorkload> supported(List<SessionWorkload> workloads, Set<Class<?>> capabilities) {
        return workloads.stream()
                .filter(workload -> capabilities.containsAll(workload.requiredCapabilities()))
                .toList();
    }

    /**
     * Returns a copy of the workload with another key prefix if it is one of {@link #operations}, and otherwise the
     * workload itself.
     *
     * @param prefix the prefix of every key
     */
    public static SessionWorkload withPrefix(SessionWorkload workload, String prefix) {
        return usesOperations(workload) && NAMES.contains(workload.name())
                ? operation(workload.name(), prefix)
                : workload;
    }

    /**
     * Returns one of the {@link #operations}.
     *
     * @throws UsageException if none has this name
     */
    public static SessionWorkload operation(String name, String prefix) {
        if (!NAMES.contains(name)) {
            throw new UsageException("workload (" + name + ") is not available for user-defined clusters; use one of "
                    + String.join(", ", NAMES) + ", or write a ModelWorkload");
        }
        return name.equals(FencingWorkload.NAME)
                ? new FencingWorkload(prefix)
                : new NamedWorkload(Workloads.named(name), prefix);
    }
}
