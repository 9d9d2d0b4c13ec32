package io.schism.core.spi.plugin;

import io.schism.api.cluster.Adapter;
import io.schism.api.cluster.Cluster;
import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.spi.client.ClientProgramProvider;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.api.workload.ModelWorkload;
import io.schism.base.InputException;
import io.schism.base.spi.input.Spelling;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import io.schism.nemesis.catalog.FaultProvider;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.spi.catalog.Workloads;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registry of the plug-ins that one class loader provides: systems, environments, faults and any other service
 * listed in {@code META-INF/services}. Thread-safe. The command line creates one registry and passes it to everything
 * that looks up a plug-in by name.
 */
public final class Plugins {
    private static final Plugins INSTALLED = new Plugins(Plugins.class.getClassLoader(), List.of(), List.of());

    private final ClassLoader loader;
    private final List<DatabaseProvider> unlisted;
    private final List<ModelWorkload<?, ?>> userWorkloads;
    private @Nullable Providers providers;

    private record Providers(
            List<DatabaseProvider> systems, List<DatabaseProvider> userSystems, List<FaultProvider> faults) {}

    private Plugins(ClassLoader loader, List<DatabaseProvider> unlisted, List<ModelWorkload<?, ?>> userWorkloads) {
        this.loader = loader;
        this.unlisted = List.copyOf(unlisted);
        this.userWorkloads = List.copyOf(userWorkloads);
    }

    /** Loads the providers on first use. That opens every jar, which a command such as {@code check} rarely needs. */
    private synchronized Providers providers() {
        if (providers == null) {
            providers = loadProviders();
        }
        return providers;
    }

    private Providers loadProviders() {
        List<DatabaseProvider> listed = services(DatabaseProvider.class);
        List<DatabaseProvider> userSystems = Stream.concat(
                        unlisted.stream().filter(system -> listed.stream().noneMatch(system.getClass()::isInstance)),
                        listed.stream().filter(Plugins::isFromUser))
                .toList();
        // The order of a class path is arbitrary, but help and reference pages must be stable.
        Stream<DatabaseProvider> installed = listed.stream()
                .filter(system -> !isFromUser(system))
                .sorted(Comparator.comparing((DatabaseProvider system) ->
                                !TestDefaults.of(system).isDefaultSystem())
                        .thenComparing(DatabaseProvider::name));
        List<DatabaseProvider> systems =
                Stream.concat(installed, userSystems.stream()).toList();
        Set<String> names = new HashSet<>();
        for (DatabaseProvider system : systems) {
            if (!names.add(system.name())) {
                throw new UsageException("two systems have the name " + system.name()
                        + (system instanceof ApplicationProvider
                                ? "; give each application its own with named(...)"
                                : "; rename your class or override name()"));
            }
        }
        systems.forEach(system -> Secrets.mark(system.secretSettings()));
        return new Providers(systems, userSystems, services(FaultProvider.class));
    }

    /** Returns the plug-ins on Schism's own class path. */
    public static Plugins installed() {
        return INSTALLED;
    }

    /**
     * Loads the plug-ins that a class loader and its parents provide.
     *
     * @param unlisted further systems, which have no entry in {@code META-INF/services}
     * @throws UsageException if two systems have the same name
     * @throws java.util.ServiceConfigurationError if a listed class cannot be instantiated
     */
    public static Plugins load(ClassLoader loader, List<DatabaseProvider> unlisted) {
        return load(loader, unlisted, List.of());
    }

    static Plugins load(ClassLoader loader, List<DatabaseProvider> unlisted, List<ModelWorkload<?, ?>> workloads) {
        List<ModelWorkload<?, ?>> undeclared = workloads.stream()
                .filter(own -> unlisted.stream().noneMatch(system -> declares(system, own)))
                .toList();
        Plugins plugins = new Plugins(loader, unlisted, undeclared);
        plugins.providers();
        for (ModelWorkload<?, ?> own : undeclared) {
            if (plugins.workloads().stream()
                            .filter(other -> other.name().equals(own.name()))
                            .count()
                    > 1) {
                throw new UsageException("two workloads have the name " + own.name() + "; rename yours");
            }
        }
        return plugins;
    }

    /** A workload that an adapter declares belongs to that system, even if a static field holds it. */
    private static boolean declares(DatabaseProvider system, ModelWorkload<?, ?> workload) {
        Object declarer = system instanceof ClusterProvider provider ? provider.cluster() : system;
        return declarer instanceof Adapter adapter
                && adapter.supportedWorkloads().ownWorkload(workload.name()).equals(Optional.of(workload));
    }

    /** Returns the value of {@code --plugin} that loads these plug-ins; empty if all are installed. */
    public Optional<String> path() {
        return pathOf(loader);
    }

    /** Returns the value of {@code --plugin} that a class loader was created from, if any. */
    public static Optional<String> pathOf(ClassLoader loader) {
        return loader instanceof PluginClassLoader user ? Optional.of(user.path) : Optional.empty();
    }

    /** Returns the class loader that provides the plug-ins and their resources. */
    public ClassLoader classLoader() {
        return loader;
    }

    /** Returns a new instance of every implementation of a service, in class path order. */
    public <T> List<T> services(Class<T> service) {
        return ServiceLoader.load(service, loader).stream()
                .map(provider -> installed(service, provider).get())
                .toList();
    }

    /** A built-in system keeps its own library, even if its adapter is also linked against that of a plug-in. */
    private <T> ServiceLoader.Provider<T> installed(Class<T> service, ServiceLoader.Provider<T> provider) {
        String name = provider.type().getName();
        if (!(loader instanceof PluginClassLoader plugin) || !plugin.relinks(name)) {
            return provider;
        }
        return ServiceLoader.load(service, loader.getParent()).stream()
                .filter(own -> own.type().getName().equals(name))
                .findFirst()
                .orElse(provider);
    }

    /**
     * Returns the built-in faults and those of every {@link FaultProvider}.
     *
     * @throws UsageException if two faults have the same name
     */
    public FaultCatalog faults() {
        return FaultCatalog.standardWith(providers().faults);
    }

    /** Returns the environments, ordered by {@link Placement} and name. The first one is the default. */
    public List<EnvironmentProvider> environments() {
        return services(EnvironmentProvider.class).stream()
                .sorted(Comparator.comparing(EnvironmentProvider::placement).thenComparing(EnvironmentProvider::name))
                .toList();
    }

    /**
     * Returns the environment that {@code --hosts} implies.
     *
     * @throws UsageException if no installed environment runs nodes on hosts
     */
    public EnvironmentProvider environmentForHosts() {
        return environmentFor(Placement.HOSTS, "runs nodes on other hosts; omit --hosts");
    }

    /**
     * Returns the environment that {@code --endpoints} implies.
     *
     * @throws UsageException if no installed environment tests a running cluster
     */
    public EnvironmentProvider environmentForEndpoints() {
        return environmentFor(Placement.ENDPOINTS, "tests a running cluster; omit --endpoints");
    }

    /**
     * Returns the environment that {@code --compose} implies.
     *
     * @throws UsageException if no installed environment runs containers
     */
    public EnvironmentProvider environmentForContainers() {
        return environmentFor(Placement.CONTAINERS, "runs containers; omit --compose");
    }

    private EnvironmentProvider environmentFor(Placement placement, String purpose) {
        return environments().stream()
                .filter(provider -> provider.placement() == placement)
                .findFirst()
                .orElseThrow(() -> new UsageException("no installed environment " + purpose));
    }

    /**
     * Returns the environment to use when {@code --env} is omitted.
     *
     * @throws UsageException if there is no environment
     */
    public EnvironmentProvider defaultEnvironment() {
        return environments().stream()
                .filter(provider -> provider.placement() != Placement.ENDPOINTS)
                .findFirst()
                .orElseThrow(Plugins::noEnvironment);
    }

    /**
     * Returns the environment with the given name.
     *
     * @throws UsageException if there is none; the message lists the installed environments
     */
    public EnvironmentProvider environment(String name) {
        List<EnvironmentProvider> all = environments();
        return all.stream()
                .filter(provider -> provider.name().equals(name))
                .findFirst()
                .orElseThrow(() -> all.isEmpty()
                        ? noEnvironment()
                        : new UsageException("--env (" + name + ") is unknown or not installed; use "
                                + all.stream()
                                        .map(EnvironmentProvider::name)
                                        .collect(Collectors.joining(", "))
                                        .replaceFirst(", (?=[^,]*$)", " or ")));
    }

    /** Returns all systems: the default, the other installed ones by name, and then the {@link #userSystems}. */
    public List<DatabaseProvider> systems() {
        return providers().systems;
    }

    /** Returns the systems that are not on Schism's own class path, such as those of {@code --plugin}. */
    public List<DatabaseProvider> userSystems() {
        return providers().userSystems;
    }

    /** Returns the names of the {@link #systems}. */
    public List<String> systemNames() {
        return systems().stream().map(DatabaseProvider::name).toList();
    }

    /**
     * Returns the system to test when {@code --system} is omitted: the user's application, if there is one.
     *
     * @throws UsageException if there is no system, or several applications
     */
    public DatabaseProvider defaultSystem() {
        List<DatabaseProvider> applications = userSystems().stream()
                .filter(ApplicationProvider.class::isInstance)
                .toList();
        if (applications.size() > 1) {
            throw new UsageException("--plugin has several applications; add --system "
                    + applications.stream().map(DatabaseProvider::name).collect(Collectors.joining(" or ")));
        }
        return Stream.concat(applications.stream(), systems().stream())
                .findFirst()
                .orElseThrow(Plugins::noSystem);
    }

    /**
     * Returns the system that {@code --client} implies.
     *
     * @throws UsageException if no installed system runs client programs
     */
    public DatabaseProvider systemForClientPrograms() {
        return systems().stream()
                .filter(ClientProgramProvider.class::isInstance)
                .findFirst()
                .orElseThrow(() -> new UsageException("no installed system runs client programs; omit --client"));
    }

    /** Returns the system with the given name. */
    public Optional<DatabaseProvider> findSystem(String name) {
        return systems().stream().filter(system -> system.name().equals(name)).findFirst();
    }

    /**
     * Returns the system with the given name.
     *
     * @throws UsageException if there is none; the message lists the known systems
     */
    public DatabaseProvider system(String name) {
        return findSystem(name)
                .orElseThrow(() -> systems().isEmpty()
                        ? noSystem()
                        : new UsageException(
                                "--system " + name + " is not known" + Spelling.hint(name, systemNames())));
    }

    /** Returns the built-in workloads, followed by those of each system and of the user. Names can repeat. */
    public List<SessionWorkload> workloads() {
        return withUserWorkloads(Stream.concat(
                Workloads.all().stream(),
                systems().stream().flatMap(system -> SystemWorkloads.of(system).workloads().stream())));
    }

    /** Returns the workloads that {@code --workload} accepts for a system: its own, and then the user's. */
    public List<SessionWorkload> workloads(DatabaseProvider system) {
        return withUserWorkloads(SystemWorkloads.of(system).workloads().stream());
    }

    /** Like {@link #workloads(DatabaseProvider)}, under the given {@code --set} values. May run a client program. */
    public List<SessionWorkload> workloads(DatabaseProvider system, Map<String, String> settings) {
        return withUserWorkloads(SystemWorkloads.of(system).withSettings(settings).workloads().stream());
    }

    /** Returns the workloads of {@code --plugin}, which belong to no system. */
    public List<SessionWorkload> userWorkloads() {
        String prefix = ClientWorkloads.newPrefix();
        return userWorkloads.stream().map(own -> own.withKeyPrefix(prefix)).toList();
    }

    private List<SessionWorkload> withUserWorkloads(Stream<SessionWorkload> others) {
        return Stream.concat(others, userWorkloads().stream()).toList();
    }

    /**
     * Returns the workload with the given name for a system.
     *
     * @throws UsageException if there is none
     */
    public SessionWorkload workload(DatabaseProvider system, String name) {
        return SystemWorkloads.named(system, workloads(system), name);
    }

    /**
     * Returns the first of the {@link #workloads} with the given name.
     *
     * @throws UsageException if there is none
     */
    public SessionWorkload workload(String name) {
        return workloads().stream()
                .filter(workload -> workload.name().equals(name))
                .findFirst()
                .orElseGet(() -> Workloads.named(name));
    }

    private static boolean isFromUser(DatabaseProvider system) {
        return !Objects.equals(system.getClass().getClassLoader(), Plugins.class.getClassLoader());
    }

    private static InputException noEnvironment() {
        return new UsageException("no environment is installed; add io.schism:schism-local to the class path");
    }

    private static InputException noSystem() {
        return new UsageException("no system is installed; load one with --plugin PATH");
    }

    /**
     * Returns the installed plug-ins together with those on the given path. A {@link DatabaseProvider}, a public
     * {@link Database} or a {@link Cluster} with a no-argument constructor is found without an entry in
     * {@code META-INF/services}, and so is an application or a {@link ModelWorkload} in a field.
     *
     * @param path jars or class directories, separated as in a class path
     * @throws UsageException if the path provides nothing or a class cannot be instantiated
     */
    public static Plugins withUsers(String path) {
        return UserPlugins.load(path);
    }

    /**
     * Returns the files that {@link #withUsers} would use.
     *
     * @throws UsageException if an entry of the path does not exist or is the root of a Maven project
     */
    public static ClassPath classPath(String path) {
        return PluginClassLoader.resolve(path);
    }

    /**
     * The files of a plug-in, in class path order.
     *
     * @param code the jars and class directories that hold the plug-in itself
     * @param libraries the jars that it depends on
     */
    public record ClassPath(List<Path> code, List<Path> libraries) {}
}
