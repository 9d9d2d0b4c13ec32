package io.schism.harness.system.catalog;

import io.schism.harness.system.Spelling;
import io.schism.harness.system.SystemType;
import io.schism.harness.system.etcd.EtcdType;
import io.schism.harness.system.maelstrom.MaelstromType;
import io.schism.harness.system.ratis.RatisType;
import io.schism.nemesis.schedule.Aliases;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.catalog.Workloads;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * Registry of the systems that can be tested. Built-in systems are listed here; others are discovered with
 * {@link ServiceLoader}.
 */
public final class Systems {
    private static final List<SystemType> BUILT_IN = List.of(
            new RatisType(), // the default
            new EtcdType(),
            new MaelstromType());

    private static volatile List<SystemType> added = List.of();

    private Systems() {}

    /** Registers the user's own systems, replacing any registered earlier. */
    public static void add(List<SystemType> customSystems) {
        added = List.copyOf(customSystems);
    }

    /** Returns the systems registered with {@link #add}. */
    public static List<SystemType> added() {
        return added;
    }

    /**
     * Returns the workload with the given name from any system.
     *
     * @throws IllegalArgumentException if no system has it
     */
    public static SessionWorkload workload(String name) {
        return all().stream()
                .flatMap(type -> type.workloads().stream())
                .filter(workload -> workload.name().equals(name))
                .findFirst()
                .orElseGet(() -> Workloads.named(name));
    }

    /** Returns the built-in systems, starting with the default. */
    public static List<SystemType> builtIn() {
        return BUILT_IN;
    }

    /** Returns all systems, starting with the built-in ones. */
    public static List<SystemType> all() {
        return Stream.of(
                        BUILT_IN.stream(),
                        added.stream(),
                        ServiceLoader.load(SystemType.class).stream().map(ServiceLoader.Provider::get))
                .flatMap(systems -> systems)
                .toList();
    }

    /** Returns the names that {@code --system} accepts. */
    public static List<String> names() {
        return all().stream().map(SystemType::name).toList();
    }

    /**
     * Returns the system with the given name or alias.
     *
     * @throws IllegalArgumentException if there is none; the message lists the known systems
     */
    public static SystemType named(String name) {
        return all().stream()
                .filter(type -> type.name().equals(Aliases.resolve(Aliases.Kind.SYSTEM, name)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "--system " + name + " is not known" + Spelling.hint(name, names())));
    }
}
