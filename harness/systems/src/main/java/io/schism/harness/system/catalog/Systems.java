package io.schism.harness.system.catalog;

import io.schism.harness.system.SystemType;
import io.schism.harness.system.etcd.EtcdType;
import io.schism.harness.system.maelstrom.MaelstromType;
import io.schism.harness.system.raft.RaftType;
import io.schism.nemesis.schedule.Aliases;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.catalog.Workloads;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/** The systems that can be tested. A new one of Schism's own is a line here; others are found on the class path by {@link ServiceLoader}. */
public final class Systems {
    private static final List<SystemType> SHIPPED = List.of(
            new RaftType(), // the default
            new EtcdType(),
            new MaelstromType());

    private static volatile List<SystemType> added = List.of();

    private Systems() {}

    /** From now on these can be tested, too: systems of the user's own. */
    public static void add(List<SystemType> own) {
        added = List.copyOf(own);
    }

    /** Those of {@link #add}. */
    public static List<SystemType> added() {
        return added;
    }

    /** The workload of this name, whichever system has it; throws an {@link IllegalArgumentException} of one line when none has. */
    public static SessionWorkload workload(String name) {
        return all().stream()
                .flatMap(type -> type.workloads().stream())
                .filter(workload -> workload.name().equals(name))
                .findFirst()
                .orElseGet(() -> Workloads.named(name));
    }

    /** Those that come with Schism, the default first. */
    public static List<SystemType> shipped() {
        return SHIPPED;
    }

    /** All of them, the shipped ones first. */
    public static List<SystemType> all() {
        return Stream.of(
                        SHIPPED.stream(),
                        added.stream(),
                        ServiceLoader.load(SystemType.class).stream().map(ServiceLoader.Provider::get))
                .flatMap(systems -> systems)
                .toList();
    }

    /** What {@code --system} takes. */
    public static List<String> names() {
        return all().stream().map(SystemType::name).toList();
    }

    /**
     * The one of this name.
     *
     * @throws IllegalArgumentException when there is none, in one line with those that there are
     */
    public static SystemType named(String name) {
        return all().stream()
                .filter(type -> type.name().equals(Aliases.resolve(Aliases.Kind.SYSTEM, name)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "--system " + name + " is not known; it is one of " + String.join(", ", names())));
    }
}
