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

/** Loads user-defined systems for the {@code --plugin} option. */
public final class OwnSystems {
    private OwnSystems() {}

    /**
     * Registers a plug-in's clusters, and the systems and faults in its {@code META-INF/services}, with all commands. A
     * cluster class {@code MyStore} gets the name {@code my-store}.
     *
     * @param path jars or class directories, separated as in a class path
     * @throws IllegalArgumentException if the plug-in provides nothing or a class cannot be instantiated
     */
    public static void install(String path) {
        PluginClassLoader classes = PluginClassLoader.of(path);
        try {
            List<SystemType> systems = systemsIn(classes);
            if (loadServices(FaultProvider.class, classes).isEmpty() && systems.isEmpty()) {
                throw new IllegalArgumentException(
                        "--plugin (" + path
                                + ") contains no Cluster class; add a public subclass of ProcessCluster with a no-argument constructor");
            }
            Systems.add(systems);
            FaultCatalog.findProvidersIn(classes);
        } catch (ServiceConfigurationError e) {
            throw new IllegalArgumentException(
                    "--plugin (" + path + "): " + e.getMessage() + "; check its META-INF/services", e);
        }
    }

    static List<SystemType> systemsIn(PluginClassLoader classes) {
        return Stream.concat(
                        classes.clusters().stream().map(OwnSystems::instantiate).map(OwnSystems::system),
                        loadServices(SystemType.class, classes).stream())
                .toList();
    }

    private static <T> List<T> loadServices(Class<T> service, PluginClassLoader classes) {
        return ServiceLoader.load(service, classes).stream()
                .filter(provider -> classes.equals(provider.type().getClassLoader()))
                .map(ServiceLoader.Provider::get)
                .toList();
    }

    private static SystemType system(Cluster cluster) {
        // A long-running cluster still holds the keys of earlier runs.
        String prefix = "run" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX) + "-";
        return new CustomType(systemName(cluster.getClass()), cluster, workloads(prefix), false);
    }

    /** Returns the workloads available to user-defined systems, using keys with the given prefix. */
    public static List<SessionWorkload> workloads(String prefix) {
        return Specification.NAMES.stream()
                .map(name -> Specification.named(name).workload(prefix))
                .toList();
    }

    /** Converts a class name such as {@code MyStore} to {@code my-store}. */
    static String systemName(Class<?> type) {
        return type.getSimpleName().replaceAll("([a-z0-9])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT);
    }

    private static Cluster instantiate(Class<? extends Cluster> type) {
        try {
            Constructor<? extends Cluster> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(type.getName() + " cannot be instantiated: " + e.getCause(), e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(type.getName() + " cannot be instantiated: " + e, e);
        }
    }
}
