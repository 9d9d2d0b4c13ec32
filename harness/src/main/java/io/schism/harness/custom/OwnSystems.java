package io.schism.harness.custom;

import io.schism.harness.system.SystemType;
import io.schism.harness.system.catalog.Systems;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.catalog.FaultProvider;
import io.schism.workloads.SessionWorkload;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Locale;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/** Systems of the user's own for the command line. */
public final class OwnSystems {
    private OwnSystems() {}

    /**
     * Makes what a jar or a folder of classes brings known to all commands: its clusters, and the systems and faults that it names in
     * {@code META-INF/services}. A cluster {@code MyStore} is called {@code my-store}.
     *
     * @param path several are separated as in a class path
     * @throws IllegalArgumentException when it brings nothing, or something cannot be made, in one line with the mend
     */
    public static void install(String path) {
        OwnClasses classes = OwnClasses.of(path);
        try {
            List<SystemType> systems = in(classes);
            if (provided(FaultProvider.class, classes).isEmpty() && systems.isEmpty()) {
                throw new IllegalArgumentException(
                        "--plugin (" + path
                                + ") has no cluster; write a public class that extends ProcessCluster and has a constructor without arguments");
            }
            Systems.add(systems);
            FaultCatalog.findProvidersIn(classes);
        } catch (ServiceConfigurationError e) {
            throw new IllegalArgumentException(
                    "--plugin (" + path + "): " + e.getMessage() + "; correct its META-INF/services", e);
        }
    }

    static List<SystemType> in(OwnClasses classes) {
        return Stream.concat(
                        classes.clusters().stream().map(OwnSystems::made).map(OwnSystems::system),
                        provided(SystemType.class, classes).stream())
                .toList();
    }

    private static <T> List<T> provided(Class<T> service, OwnClasses classes) {
        return ServiceLoader.load(service, classes).stream()
                .filter(provider -> classes.equals(provider.type().getClassLoader()))
                .map(ServiceLoader.Provider::get)
                .toList();
    }

    private static SystemType system(Cluster cluster) {
        // A cluster that goes on running has the keys of earlier runs.
        String prefix = "run" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX) + "-";
        return new CustomType(word(cluster.getClass()), cluster, workloads(prefix), false);
    }

    /** The workloads of such systems, for keys that begin with this prefix. */
    public static List<SessionWorkload> workloads(String prefix) {
        return Specification.NAMES.stream()
                .map(name -> Specification.named(name).workload(prefix))
                .toList();
    }

    /** {@code MyStore} is {@code my-store}. */
    static String word(Class<?> type) {
        return type.getSimpleName().replaceAll("([a-z0-9])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT);
    }

    private static Cluster made(Class<? extends Cluster> type) {
        try {
            Constructor<? extends Cluster> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(type.getName() + " cannot be made: " + e.getCause(), e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(type.getName() + " cannot be made: " + e, e);
        }
    }
}
