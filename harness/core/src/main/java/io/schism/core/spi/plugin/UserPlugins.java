package io.schism.core.spi.plugin;

import io.schism.api.cluster.Cluster;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.UsageException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.ServiceConfigurationError;

/** Loads the user's own classes for the {@code --plugin} option. */
final class UserPlugins {
    private UserPlugins() {}

    /** Implements {@link Plugins#withUsers}. */
    static Plugins load(String path) {
        PluginClassLoader classes = PluginClassLoader.of(path);
        try {
            Plugins plugins = Plugins.load(
                    classes,
                    classes.instantiable(UserPlugins::isSystem).stream()
                            .map(UserPlugins::provider)
                            .toList());
            if (plugins.userSystems().isEmpty() && !classes.listsServices()) {
                throw new UsageException("--plugin (" + path + ") contains no system; add a public class with"
                        + " a no-argument constructor that extends ProcessCluster or implements Database");
            }
            var unused = plugins.faults(); // rejects duplicate names
            return plugins;
        } catch (ServiceConfigurationError e) {
            throw new UsageException("--plugin (" + path + "): " + e.getMessage() + "; check its META-INF/services", e);
        }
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

    private static <T> T instantiate(Class<T> type) {
        try {
            Constructor<T> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        } catch (InvocationTargetException e) {
            throw new UsageException(type.getName() + " cannot be instantiated: " + e.getCause(), e);
        } catch (ReflectiveOperationException e) {
            throw new UsageException(type.getName() + " cannot be instantiated: " + e, e);
        }
    }
}
