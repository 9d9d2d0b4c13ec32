package io.schism.core.spi.plugin;

import io.schism.api.application.Application;
import io.schism.api.cluster.Cluster;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.workload.ModelWorkload;
import io.schism.base.spi.linkage.Linkage;
import io.schism.checkers.UsageException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.stream.Stream;

/** Loads the user's own classes for the {@code --plugin} option. */
final class UserPlugins {
    private static final String ADD_DEPENDENCIES =
            " (a plug-in's libraries go in a lib directory next to it, or come from mvn dependency:copy-dependencies)";

    private UserPlugins() {}

    /** Implements {@link Plugins#withUsers}. */
    static Plugins load(String path) {
        PluginClassLoader classes = PluginClassLoader.of(path);
        try {
            List<DatabaseProvider> systems = Stream.concat(
                            classes.instantiable(UserPlugins::isSystem).stream().map(UserPlugins::provider),
                            applications(classes).stream())
                    .toList();
            List<ModelWorkload<?, ?>> workloads = new ArrayList<>();
            values(classes, ModelWorkload.class).forEach(workloads::add);
            Optional<String> loadError = classes.loadError();
            if (systems.isEmpty() && workloads.isEmpty() && loadError.isPresent()) {
                throw new UsageException(
                        "--plugin contains no usable system or workload: " + loadError.get() + ADD_DEPENDENCIES);
            }
            Plugins plugins = Plugins.load(classes, systems, workloads);
            if (plugins.userSystems().isEmpty() && workloads.isEmpty() && !classes.listsServices()) {

                throw new UsageException(
                        "--plugin (" + path + ") contains no system or workload; add a public class with"
                                + " a no-argument constructor that extends ProcessCluster or implements Database,"
                                + " or a field of type Application or ModelWorkload");
            }
            var _ = plugins.faults(); // rejects duplicate names
            return plugins;
        } catch (ServiceConfigurationError | LinkageError e) {
            String problem = Linkage.explain(e, classes)
                    .orElseGet(() -> e.getMessage()
                            + (e.getCause() == null ? "; check its META-INF/services" : ": " + e.getCause()));
            throw new UsageException("--plugin (" + path + "): " + problem, e);
        }
    }

    /** An application without commands is only the common base of others. */
    private static List<DatabaseProvider> applications(PluginClassLoader classes) {
        List<DatabaseProvider> systems = new ArrayList<>();
        for (Application<?> application : values(classes, Application.class)) {
            if (!application.commandNames().isEmpty()) {
                systems.add(application.system());
            }
        }
        return systems;
    }

    /** A database that is not public belongs to a provider, and must not become a second system. */
    private static boolean isSystem(Class<?> type) {
        if (type.isAnonymousClass()) {
            return false; // it has no name for --system
        }
        return DatabaseProvider.class.isAssignableFrom(type)
                || Cluster.class.isAssignableFrom(type)
                || (Database.class.isAssignableFrom(type) && Modifier.isPublic(type.getModifiers()));
    }

    private static DatabaseProvider provider(Class<?> type) {
        if (DatabaseProvider.class.isAssignableFrom(type)) {
            return instantiate(type.asSubclass(DatabaseProvider.class));
        }
        return Database.class.isAssignableFrom(type)
                ? PlainProvider.of(() -> instantiate(type.asSubclass(Database.class)))
                : new ClusterProvider(Database.nameOf(type), instantiate(type.asSubclass(Cluster.class)), false);
    }

    /** Returns the distinct values of the plug-in's fields of a type. */
    private static <T> List<T> values(PluginClassLoader classes, Class<T> type) {
        return classes.fields(type).stream()
                .flatMap(field -> valueOf(field).stream())
                .map(type::cast)
                .distinct()
                .toList();
    }

    private static Optional<Object> valueOf(Field field) {
        String name = field.getDeclaringClass().getName() + "." + field.getName();
        try {
            field.setAccessible(true);
            return Optional.ofNullable(
                    field.get(Modifier.isStatic(field.getModifiers()) ? null : instantiate(field.getDeclaringClass())));
        } catch (IllegalAccessException | LinkageError e) {
            throw new UsageException(name + " cannot be read: " + describe(e, field.getDeclaringClass()), e);
        }
    }

    private static <T> T instantiate(Class<T> type) {
        try {
            Constructor<T> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new UsageException(type.getName() + " cannot be instantiated: " + describe(e, type), e);
        }
    }

    private static String describe(Throwable failure, Class<?> type) {
        return Linkage.explain(failure, type.getClassLoader())
                .orElseGet(() ->
                        String.valueOf(failure instanceof InvocationTargetException ? failure.getCause() : failure));
    }
}
