package io.schism.etcd.internal.jetcd;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.library.JdkLoader;
import io.schism.api.system.ClientContext;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.etcd.internal.security.ContainerTls;
import io.schism.etcd.internal.security.UserAccess;
import io.schism.etcd.spi.settings.EtcdSettings.Client;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.Transactions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * Loads a release of jetcd, together with the adapter that all releases share. An isolated class loader keeps its gRPC,
 * Netty and protobuf versions apart from the harness's. Only the interfaces in
 * {@code io.schism.workloads.client} and their request and response types are shared. Thread-safe.
 */
public final class ReleasedJetcd {
    private static final String ENTRY = "io.schism.jetcd.internal.JetcdStores";
    private static final String ADAPTER = "jetcd";
    private static final String LATEST = "jetcd-latest";

    private static final String REPAIR = "use the release archive, or run mvn package in a clone";
    private static final List<String> SHARED = List.of("io.schism.workloads.client.", "io.schism.checkers.store.");

    /**
     * Silences Netty's stack traces for connections that close while opening. The strong reference keeps the logger,
     * and its level, from being garbage collected.
     */
    private static final Logger NETTY = Logger.getLogger("io.netty");

    private static final String UNUSED_KEY = "warm-up";
    private static final Duration WARM_UP_TIMEOUT = Duration.ofSeconds(20);

    private final Client client;
    private final ClassLoader loader;
    private final Optional<UserAccess> user;
    private final UUID namespace = UUID.randomUUID();
    private final Map<Duration, SessionFactory> factories = new ConcurrentHashMap<>();

    /**
     * Finds the release, so that a run without it fails before it starts rather than in every client.
     *
     * @param user the credentials for members that the user has configured
     * @throws EnvironmentException if the jetcd modules have not been built, or the release has not been fetched
     */
    public ReleasedJetcd(Client client, Optional<UserAccess> user) {
        this.user = user;
        this.client = client;
        this.loader = loader(client);
    }

    public String version() {
        return client.release;
    }

    /** Opens a session for a workload. */
    public Session connect(ClientContext context) {
        Environment environment = context.environment();
        return stores(members(environment), context.timeout())
                .open(environment.nodes().indexOf(context.node()));
    }

    private static List<InetSocketAddress> members(Environment environment) {
        return environment.nodes().stream().map(environment::clientAddress).toList();
    }

    /**
     * Returns the factory for clients that have all members as endpoints.
     *
     * @param members the members, which count only in the first call with this timeout
     * @param timeout timeout of each call
     */
    public SessionFactory stores(List<InetSocketAddress> members, Duration timeout) {
        return factories.computeIfAbsent(timeout, key -> newFactory(members, timeout));
    }

    private SessionFactory newFactory(List<InetSocketAddress> members, Duration timeout) {
        Optional<ContainerTls> tls = user.flatMap(access -> access.tls(members.get(0)));
        List<String> endpoints = members.stream()
                .map(member ->
                        (tls.isPresent() ? "https://" : "http://") + member.getHostString() + ":" + member.getPort())
                .toList();
        try {
            return loader.loadClass(ENTRY)
                    .asSubclass(SessionFactory.class)
                    .getConstructor(
                            List.class, Duration.class, boolean.class, Optional.class, Optional.class, String.class)
                    .newInstance(
                            endpoints,
                            timeout,
                            client != Client.NOT_RETRYING,
                            tls.map(own -> Map.entry(own.trustManager(), own.keyManager())),
                            user.flatMap(access -> access.password(members.get(0))),
                            user.flatMap(UserAccess::prefix)
                                    .map(prefix -> prefix + namespace + "/")
                                    .orElse(""));
        } catch (ReflectiveOperationException e) {
            throw new EnvironmentException("jetcd " + client.release + " cannot be loaded (" + e + "); " + REPAIR, e);
        }
    }

    /** Loads most of jetcd's classes, which takes seconds on a busy machine, with a read. */
    public void warmUp(Environment environment) {
        try (Session session = newFactory(members(environment), WARM_UP_TIMEOUT).open(0)) {
            var _ = session.require(Transactions.class).run(Txn.of(new Get(UNUSED_KEY)));
        } catch (StoreException e) {
            // The workload records the error if it persists.
        }
    }

    /** Returns a class loader that sees only jetcd, the platform classes and the shared interfaces. */
    static ClassLoader loader(Client client) {
        // Keep Vert.x from creating a directory in /tmp, which a killed run would leave behind.
        System.setProperty("vertx.disableFileCPResolving", "true");
        System.setProperty("vertx.disableFileCaching", "true");
        NETTY.setLevel(Level.SEVERE);
        return new URLClassLoader(
                "jetcd-" + client.release, jars(client).toArray(new URL[0]), new SharedApiClassLoader());
    }

    /**
     * Finds the adapter and the newest release in {@code lib} of the release archive, or in {@code systems} of a clone
     * by searching upwards from this class's own location. The older release must have been fetched.
     */
    private static List<URL> jars(Client client) {
        Path location = codeLocation();
        try {
            if (Files.isDirectory(location.resolveSibling(LATEST))) {
                return classPath(client, jarsIn(location.resolveSibling(ADAPTER)), location.resolveSibling(LATEST));
            }
            for (Path directory = location; directory != null; directory = directory.getParent()) {
                Path systems = directory.resolve("systems");
                Path latest = systems.resolve(LATEST + "/target/lib");
                if (Files.isDirectory(latest)) {
                    return classPath(client, List.of(systems.resolve(ADAPTER + "/target/classes")), latest);
                }
            }
        } catch (IOException e) {
            throw new EnvironmentException(
                    "the jars of jetcd " + client.release + " cannot be read (" + e + "); " + REPAIR, e);
        }
        throw new EnvironmentException("the adapter for jetcd is not installed next to " + location + "; " + REPAIR);
    }

    private static List<URL> classPath(Client client, List<Path> adapter, Path latest) throws IOException {
        List<Path> files = new ArrayList<>(adapter);
        files.addAll(client == Client.JETCD ? jarsIn(latest) : new JetcdFetcher().classPath());
        List<URL> urls = new ArrayList<>();
        for (Path file : files) {
            urls.add(file.toUri().toURL());
        }
        return urls;
    }

    private static List<Path> jarsIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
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
            super("ports", JdkLoader.INSTANCE);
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
