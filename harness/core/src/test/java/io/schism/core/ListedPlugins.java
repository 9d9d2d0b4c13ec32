package io.schism.core;

import io.schism.core.spi.plugin.Plugins;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Lists test classes as services, without making them visible to other tests. */
final class ListedPlugins {
    private ListedPlugins() {}

    static Plugins of(Path directory, Class<?> service, Class<?>... implementations) throws IOException {
        Path services = Files.createDirectories(directory.resolve("META-INF/services"));
        Files.write(
                services.resolve(service.getName()),
                Stream.of(implementations).map(Class::getName).toList());
        URL[] path = {directory.toUri().toURL()};
        return Plugins.load(new URLClassLoader(path, ListedPlugins.class.getClassLoader()), List.of());
    }
}
