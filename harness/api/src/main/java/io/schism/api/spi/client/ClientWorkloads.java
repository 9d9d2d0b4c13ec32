package io.schism.api.spi.client;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.system.SystemWorkloads;
import io.schism.base.spi.input.Spelling;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.nemesis.plan.Parameter;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.Workload;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.spi.catalog.Workloads;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The workloads of a user's system, whether a Java adapter or a client program describes it.
 *
 * @param capabilities the interfaces of its client
 * @param guarantees what it declares
 */
public record ClientWorkloads(Set<Class<?>> capabilities, Guarantees guarantees) implements SystemWorkloads {
    /** The setting that overrides the declared guarantee. */
    public static final Parameter<String> CONSISTENCY = Parameter.text(
            "consistency",
            "",
            "the guarantee to check instead of the declared one, such as `eventual` or `read-committed`");

    private static final String DEFAULT = "register";

    /** The built-in workloads that any user-defined system can run. */
    private static final List<String> NAMES = List.of(
            "register", "set", "counter", "append", "wr", NamedWorkload.BANK, "unique-ids", FencingWorkload.NAME);

    /**
     * Returns the workloads that need only a {@link ClusterClient}.
     *
     * @param prefix the prefix of every key
     */
    public static List<SessionWorkload> operations(String prefix) {
        return NAMES.stream().map(name -> operation(name, prefix)).toList();
    }

    /**
     * Returns the declared workloads. Without any, returns one workload per name, starting with those that the
     * capabilities support; the others are included so that selecting one reports the missing capability. A workload
     * that uses a typed capability takes precedence over one that uses {@link ClusterClient}.
     *
     * @throws UsageException if a declared workload or guarantee is not available
     */
    @Override
    public List<SessionWorkload> workloads() {
        List<SessionWorkload> typed =
                Workloads.all().stream().map(GuaranteedWorkload::of).toList();
        Map<String, SessionWorkload> byName = new LinkedHashMap<>();
        Stream.concat(typed.stream(), operations(newPrefix()).stream())
                .filter(this::supports)
                .forEach(workload -> byName.putIfAbsent(workload.name(), workload));
        if (!guarantees.workloads().isEmpty()) {
            return guarantees.workloads().stream()
                    .map(name -> declared(name, byName))
                    .toList();
        }
        typed.forEach(workload -> byName.putIfAbsent(workload.name(), workload));
        return List.copyOf(byName.values());
    }

    private SessionWorkload declared(String name, Map<String, SessionWorkload> supported) {
        SessionWorkload workload = guarantees
                .ownWorkload(name)
                .map(own -> own.withKeyPrefix(newPrefix()))
                .orElse(supported.get(name));
        if (workload == null) {
            throw new UsageException("the declared workload (" + name + ") is not one that this client can run"
                    + Spelling.hint(name, supported.keySet()));
        }
        var _ = checkerOptions(workload, Map.of());
        return workload;
    }

    /**
     * Returns the declared workloads. Without any, a {@link ClusterClient} is assumed to support only {@code register},
     * and {@code store} is omitted if there are no watches, because it is then never valid.
     */
    @Override
    public List<SessionWorkload> nightlyWorkloads() {
        if (!guarantees.workloads().isEmpty()) {
            return workloads();
        }
        return workloads().stream()
                .filter(this::supports)
                .filter(workload -> !workload.description().lesson())
                .filter(workload -> !workload.name().equals("store") || capabilities.contains(WatchableStore.class))
                .filter(workload -> workload.name().equals(DEFAULT) || !usesOperations(workload))
                .toList();
    }

    /**
     * Returns the guarantee that {@link #CONSISTENCY} names, or else the declared one.
     *
     * @throws UsageException if it does not apply to the workload
     */
    @Override
    public CheckerOptions checkerOptions(Workload workload, Map<String, String> settings) {
        Optional<String> guarantee = Optional.ofNullable(settings.get(CONSISTENCY.name()))
                .filter(name -> !name.isEmpty())
                .or(() -> guarantees.guarantee(workload.name()));
        CheckerOptions options =
                CheckerOptions.ofDefaults().withConsistency(guarantee.stream().toList());
        if (guarantee.isPresent()) {
            if (!workload.checkerOptions().contains(CheckerOptions.Name.CONSISTENCY)) {
                throw new UsageException(
                        "workload (" + workload.name() + ") has no choice of guarantees; omit " + guarantee.get());
            }
            var _ = workload.checkers(options);
        }
        return options;
    }

    /** Returns a key prefix for a run that starts now. A long-running cluster still holds the keys of earlier runs. */
    public static String newPrefix() {
        return "schism-" + UUID.randomUUID().toString().substring(0, 8) + "-";
    }

    /** Returns whether a workload is one of the {@link #operations}. */
    public static boolean usesOperations(SessionWorkload workload) {
        return workload.requiredCapabilities().contains(ClusterClient.class) && NAMES.contains(workload.name());
    }

    private boolean supports(SessionWorkload workload) {
        return capabilities.containsAll(workload.requiredCapabilities());
    }

    /**
     * Returns a copy of the workload with another key prefix if it is one of {@link #operations}, and otherwise the
     * workload itself.
     *
     * @param prefix the prefix of every key
     */
    public static SessionWorkload withPrefix(SessionWorkload workload, String prefix) {
        return usesOperations(workload) ? operation(workload.name(), prefix) : workload;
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
                : new NamedWorkload(GuaranteedWorkload.of(Workloads.named(name)), prefix);
    }
}
