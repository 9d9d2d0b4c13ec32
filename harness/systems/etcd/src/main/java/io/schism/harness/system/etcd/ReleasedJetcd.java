package io.schism.harness.system.etcd;

import io.schism.harness.environment.EnvironmentException;
import io.schism.workloads.client.SessionFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Loads the released jetcd 0.8.2 client, which retries writes that may already have been applied. An isolated class
 * loader keeps its gRPC, Netty and protobuf versions apart from the harness's. Only the interfaces in
 * {@code io.schism.workloads.client} and their request and response types are shared.
 */
final class ReleasedJetcd {
    private static final String ENTRY = "io.schism.jetcd.JetcdStores";
    private static final String REPAIR = "use the release archive, or run mvn package in a clone";
    private static final List<String> SHARED = List.of("io.schism.workloads.client.", "io.schism.checkers.replay.");

    /**
     * Silences Netty's stack traces for connections that close while opening. The strong reference keeps the logger,
     * and its level, from being garbage collected.
     */
    private static final Logger NETTY = Logger.getLogger("io.netty");

    private ReleasedJetcd() {}

    /**
     * Returns a factory for clients that are configured with all members as endpoints.
     *
     * @param timeout timeout of each call
     * @param retries whether to keep jetcd's default retries
     * @throws EnvironmentException if the jetcd module has not been built
     */
    static SessionFactory stores(List<InetSocketAddress> members, Duration timeout, boolean retries) {
        List<String> endpoints = members.stream()
                .map(member -> "http://" + member.getHostString() + ":" + member.getPort())
                .toList();
        try {
            return loader().loadClass(ENTRY)
                    .asSubclass(SessionFactory.class)
                    .getConstructor(List.class, Duration.class, boolean.class)
                    .newInstance(endpoints, timeout, retries);
        } catch (ReflectiveOperationException e) {
            throw new EnvironmentException("jetcd 0.8.2 cannot be loaded (" + e + "); " + REPAIR, e);
        }
    }

    /**
     * Checks that the client can be loaded, so that a run fails before it starts rather than in every client.
     *
     * @throws EnvironmentException if the jetcd module has not been built
     */
    static void requireInstalled() {
        var unused = jars();
    }

    /** Returns a class loader that sees only jetcd, the platform classes and the shared interfaces. */
    static ClassLoader loader() {
        // Keep Vert.x from creating a directory in /tmp, which a killed run would leave behind.
        System.setProperty("vertx.disableFileCPResolving", "true");
        System.setProperty("vertx.disableFileCaching", "true");
        NETTY.setLevel(Level.SEVERE);
        return new URLClassLoader("jetcd-0.8.2", jars().toArray(new URL[0]), new SharedApiClassLoader());
    }

    /**
     * Finds jetcd in {@code lib/jetcd} of the release archive, or in {@code systems/jetcd/target} of a clone by searching
     * upwards from this class's own location.
     */
    private static List<URL> jars() {
        Path location = codeLocation();
        try {
            Path bundled = location.resolveSibling("jetcd");
            if (Files.isDirectory(bundled)) {
                return jarsIn(bundled);
            }
            for (Path directory = location; directory != null; directory = directory.getParent()) {
                Path target = directory.resolve("systems/jetcd/target");
                if (Files.isDirectory(target.resolve("lib"))) {
                    List<URL> jars = jarsIn(target.resolve("lib"));
                    jars.add(0, target.resolve("classes").toUri().toURL());
                    return jars;
                }
            }
        } catch (IOException e) {
            throw new EnvironmentException("the jars of jetcd 0.8.2 cannot be read (" + e + "); " + REPAIR, e);
        }
        throw new EnvironmentException("jetcd 0.8.2 is not installed next to " + location + "; " + REPAIR);
    }

    private static List<URL> jarsIn(Path directory) throws IOException {
        List<URL> jars = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.jar")) {
            for (Path file : files) {
                jars.add(file.toUri().toURL());
            }
        }
        return jars;
    }

    private static Path codeLocation() {
        try {
            return Path.of(ReleasedJetcd.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("the location of the harness classes is not a valid URI", e);
        }
    }

    /** Parent class loader that exposes only the platform classes and the shared interfaces. */
    private static final class SharedApiClassLoader extends ClassLoader {
        SharedApiClassLoader() {
            super("ports", ClassLoader.getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (SHARED.stream().anyMatch(name::startsWith)) {
                return Class.forName(name, false, ReleasedJetcd.class.getClassLoader());
            }
            throw new ClassNotFoundException(name);
        }
    }
}
