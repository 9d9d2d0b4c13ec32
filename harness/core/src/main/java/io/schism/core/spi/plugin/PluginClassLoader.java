package io.schism.core.spi.plugin;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.linkage.Linkage;
import io.schism.checkers.UsageException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ProviderNotFoundException;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A child-first class loader for plug-ins, which may need other library versions than Schism. Schism's own classes are
 * loaded from the parent. The adapter of a library that the plug-in bundles is defined again by this loader, because it
 * exchanges that library's types with the plug-in. Adapters declare themselves in {@value #ADAPTERS}.
 */
final class PluginClassLoader extends URLClassLoader {
    private static final String CLASS = ".class";
    private static final String SCHISM_PACKAGE = "io.schism.";
    private static final String SERVICES = "META-INF/services/";

    private static final String ADAPTERS = "META-INF/schism/adapters.properties";

    private final List<String> relinkedPackages = new ArrayList<>();

    /** The class path entries that hold the plug-in's own code, without its libraries. */
    private final List<Path> pluginEntries;

    /** The class path as the user gave it. */
    final String path;

    private final List<String> loadErrors = new ArrayList<>();

    private PluginClassLoader(String path, List<Path> pluginEntries, List<Path> libraries) {
        super(
                "your-classes",
                Stream.concat(pluginEntries.stream(), libraries.stream())
                        .map(PluginClassLoader::url)
                        .toArray(URL[]::new),
                PluginClassLoader.class.getClassLoader());
        this.path = path;
        this.pluginEntries = pluginEntries;
        getParent().resources(ADAPTERS).forEach(this::addAdapters);
    }

    private void addAdapters(URL resource) {
        Properties adapters = new Properties();
        try (InputStream in = resource.openStream()) {
            adapters.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (String libraryClass : adapters.stringPropertyNames()) {
            if (findResource(libraryClass.replace('.', '/') + CLASS) != null) {
                relinkedPackages.addAll(
                        List.of(adapters.getProperty(libraryClass).split(" ")));
            }
        }
    }

    /** Returns whether a class belongs to the adapter of a library that the plug-in bundles. */
    boolean relinks(String className) {
        return relinkedPackages.stream().anyMatch(name -> className.startsWith(name + "."));
    }

    /**
     * Creates a loader from a class path; see {@link #resolve}.
     *
     * @throws UsageException if an entry does not exist or is the root of a Maven project
     */
    static PluginClassLoader of(String paths) {
        Plugins.ClassPath classPath = resolve(paths);
        PluginClassLoader loader = new PluginClassLoader(paths, classPath.code(), classPath.libraries());
        Linkage.register(loader);
        return loader;
    }

    /**
     * Resolves a class path. Each entry is a jar (with its libraries in a sibling {@code lib} directory), a directory
     * of classes, or the {@code target} directory of a Maven project.
     */
    static Plugins.ClassPath resolve(String paths) {
        Set<Path> pluginEntries = new LinkedHashSet<>();
        Set<Path> libraries = new LinkedHashSet<>();
        for (String entry : paths.split(File.pathSeparator)) {
            Path path = InputValue.of("--plugin", entry).path().toAbsolutePath().normalize();
            if (!Files.exists(path)) {
                throw new UsageException(
                        "--plugin (" + entry + ") does not exist; specify a jar or a directory of classes");
            }
            if (Files.isRegularFile(path)) {
                pluginEntries.add(path);
                libraries.addAll(jars(path.resolveSibling("lib")));
                continue;
            }
            if (Files.isRegularFile(path.resolve("pom.xml"))) {
                throw new UsageException("--plugin (" + entry + ") is a Maven project; build it and specify "
                        + Path.of(entry, "target"));
            }
            List<Path> classDirectories = Stream.of("classes", "test-classes")
                    .map(path::resolve)
                    .filter(Files::isDirectory)
                    .toList();
            pluginEntries.addAll(classDirectories.isEmpty() ? List.of(path) : classDirectories);
            libraries.addAll(jars(path));
            libraries.addAll(jars(path.resolve("lib")));
            libraries.addAll(jars(path.resolve("dependency")));
        }
        return new Plugins.ClassPath(List.copyOf(pluginEntries), List.copyOf(libraries));
    }

    private static List<Path> jars(Path directory) {
        try {
            return DirectoryTree.entries(directory).stream()
                    .filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static URL url(Path path) {
        try {
            return path.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new UsageException("--plugin (" + path + ") is not a valid class path entry", e);
        }
    }

    /** Returns the plug-in's concrete classes that match the filter and have a no-argument constructor. */
    List<Class<?>> instantiable(Predicate<Class<?>> filter) {
        return classes(type -> filter.test(type) && isInstantiable(type));
    }

    private static boolean isInstantiable(Class<?> type) {
        return !Modifier.isAbstract(type.getModifiers())
                && Stream.of(type.getDeclaredConstructors())
                        .anyMatch(constructor -> constructor.getParameterCount() == 0);
    }

    /** Returns the plug-in's fields of a type that are static, or belong to a class with a no-argument constructor. */
    List<Field> fields(Class<?> type) {
        return classes(owner -> !fields(owner, type).isEmpty()).stream()
                .flatMap(owner -> fields(owner, type).stream())
                .toList();
    }

    private static List<Field> fields(Class<?> owner, Class<?> type) {
        return Stream.of(owner.getDeclaredFields())
                .filter(field ->
                        field.getType() == type && (Modifier.isStatic(field.getModifiers()) || isInstantiable(owner)))
                .toList();
    }

    private List<Class<?>> classes(Predicate<Class<?>> filter) {
        List<Class<?>> found = new ArrayList<>();
        for (Path entry : pluginEntries) {
            for (String name : read(entry, PluginClassLoader::classNamesUnder)) {
                try {
                    Class<?> type = Class.forName(name, false, this);
                    if (filter.test(type)) {
                        found.add(type);
                    }
                } catch (ClassNotFoundException | LinkageError | SecurityException e) {
                    loadErrors.add(
                            Linkage.explainLoading(name, e, this).orElse(name + " cannot be loaded (" + e + ")"));
                }
            }
        }
        return found;
    }

    /** Describes the first class that a search has skipped because it failed to load. */
    Optional<String> loadError() {
        return loadErrors.stream().findFirst();
    }

    /** Returns whether the plug-in's own code has a {@code META-INF/services} directory. */
    boolean listsServices() {
        return pluginEntries.stream().anyMatch(entry -> read(entry, root -> Files.isDirectory(root.resolve(SERVICES))));
    }

    private interface RootReader<T> {
        T read(Path root) throws IOException;
    }

    /** Reads the root directory of a class directory or jar. */
    private static <T> T read(Path entry, RootReader<T> reader) {
        try {
            if (Files.isDirectory(entry)) {
                return reader.read(entry);
            }
            try (FileSystem jar = FileSystems.newFileSystem(entry)) {
                return reader.read(jar.getPath("/"));
            }
        } catch (IOException | ProviderNotFoundException e) {
            throw new UsageException("--plugin (" + entry + ") is neither a jar nor a directory of classes", e);
        }
    }

    private static List<String> classNamesUnder(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.map(file -> root.relativize(file).toString())
                    .filter(file -> file.endsWith(CLASS)
                            && !file.startsWith("META-INF")
                            && !file.endsWith("module-info" + CLASS))
                    .map(file -> file.substring(0, file.length() - CLASS.length())
                            .replace('/', '.')
                            .replace('\\', '.'))
                    .sorted()
                    .toList();
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.startsWith(SCHISM_PACKAGE) && !relinks(name)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded == null) {
                try {
                    loaded = getPlatformClassLoader().loadClass(name);
                } catch (ClassNotFoundException notInPlatform) {
                    loaded = relinks(name) ? relink(name) : loadChildFirst(name);
                }
            }
            if (resolve) {
                resolveClass(loaded);
            }
            return loaded;
        }
    }

    /** Searches in the order of {@link #loadClass}, because lock-step reads the plug-in's classes as resources. */
    @Override
    public @Nullable URL getResource(String name) {
        boolean parentFirst = name.startsWith(SCHISM_PACKAGE.replace('.', '/'))
                || getPlatformClassLoader().getResource(name) != null;
        URL own = parentFirst ? null : findResource(name);
        return own == null ? super.getResource(name) : own;
    }

    /**
     * Hides Schism's service providers from a library that the plug-in bundles. Those providers implement Schism's copy
     * of the service interface rather than the plug-in's, which makes SLF4J print warnings.
     */
    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        String service = name.startsWith(SERVICES) ? name.substring(SERVICES.length()) : SCHISM_PACKAGE;
        boolean bundled =
                !service.startsWith(SCHISM_PACKAGE) && findResource(service.replace('.', '/') + CLASS) != null;
        return bundled ? findResources(name) : super.getResources(name);
    }

    private Class<?> relink(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + CLASS)) {
            if (in == null) {
                return findClass(name);
            }
            byte[] code = in.readAllBytes();
            return defineClass(
                    name, code, 0, code.length, getParent().loadClass(name).getProtectionDomain());
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private Class<?> loadChildFirst(String name) throws ClassNotFoundException {
        try {
            return findClass(name);
        } catch (ClassNotFoundException notInPlugin) {
            return super.loadClass(name, false);
        }
    }
}
