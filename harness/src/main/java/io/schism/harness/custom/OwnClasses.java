package io.schism.harness.custom;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A child-first class loader for plug-ins, which may need other library versions than Schism. Schism's own classes are
 * always loaded from the parent.
 */
final class OwnClasses extends URLClassLoader {
    private static final String CLASS = ".class";
    private static final String OURS = "io.schism.";
    private static final String SERVICES = "META-INF/services/";

    private final List<Path> entries;
    /** The class path entries that hold the plug-in's own code, without its libraries. */
    private final List<Path> own;

    private OwnClasses(List<Path> own, List<Path> libraries) {
        super(
                "your-classes",
                Stream.concat(own.stream(), libraries.stream())
                        .map(OwnClasses::url)
                        .toArray(URL[]::new),
                OwnClasses.class.getClassLoader());
        this.own = own;
        this.entries = Stream.concat(own.stream(), libraries.stream()).toList();
    }

    /**
     * Creates a loader from a class path. Each entry is a jar (with its libraries in a sibling {@code lib} directory),
     * a directory of classes, or the {@code target} directory of a Maven project.
     *
     * @throws IllegalArgumentException if an entry does not exist
     */
    static OwnClasses of(String paths) {
        Set<Path> own = new LinkedHashSet<>();
        Set<Path> libraries = new LinkedHashSet<>();
        for (String word : paths.split(File.pathSeparator)) {
            Path path = Path.of(word).toAbsolutePath().normalize();
            if (!Files.exists(path)) {
                throw new IllegalArgumentException(
                        "--plugin (" + word + ") does not exist; specify a jar or a directory of classes");
            }
            if (Files.isRegularFile(path)) {
                own.add(path);
                libraries.addAll(jars(path.resolveSibling("lib")));
                continue;
            }
            List<Path> built = Stream.of("classes", "test-classes")
                    .map(path::resolve)
                    .filter(Files::isDirectory)
                    .toList();
            own.addAll(built.isEmpty() ? List.of(path) : built);
            libraries.addAll(jars(path));
            libraries.addAll(jars(path.resolve("lib")));
            libraries.addAll(jars(path.resolve("dependency")));
        }
        return new OwnClasses(List.copyOf(own), List.copyOf(libraries));
    }

    private static List<Path> jars(Path folder) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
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
            throw new IllegalArgumentException("--plugin (" + path + ") is not a valid class path entry", e);
        }
    }

    /** Returns the full class path, for starting a child JVM. */
    String path() {
        return entries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    /**
     * Returns the plug-in's concrete {@link Cluster} classes that have a no-argument constructor.
     *
     * @throws IllegalArgumentException if there are none and some class failed to load
     */
    List<Class<? extends Cluster>> clusters() {
        List<Class<? extends Cluster>> found = new ArrayList<>();
        List<String> incomplete = new ArrayList<>();
        for (Path entry : own) {
            for (String name : names(entry)) {
                try {
                    Class<?> type = Class.forName(name, false, this);
                    if (Cluster.class.isAssignableFrom(type)
                            && !Modifier.isAbstract(type.getModifiers())
                            && Stream.of(type.getDeclaredConstructors())
                                    .anyMatch(constructor -> constructor.getParameterCount() == 0)) {
                        found.add(type.asSubclass(Cluster.class));
                    }
                } catch (ClassNotFoundException | LinkageError e) {
                    incomplete.add(name + " cannot be loaded (" + e + ")");
                }
            }
        }
        if (found.isEmpty() && !incomplete.isEmpty()) {
            throw new IllegalArgumentException("--plugin contains no usable Cluster class: " + incomplete.get(0)
                    + "; put its dependencies in a lib directory next to it, or run mvn dependency:copy-dependencies");
        }
        return found;
    }

    private static List<String> names(Path entry) {
        try {
            if (Files.isDirectory(entry)) {
                return below(entry);
            }
            try (FileSystem jar = FileSystems.newFileSystem(entry)) {
                return below(jar.getPath("/"));
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "--plugin (" + entry + ") is neither a jar nor a directory of classes", e);
        }
    }

    private static List<String> below(Path root) throws IOException {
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
        if (name.startsWith(OURS)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded == null) {
                try {
                    loaded = getPlatformClassLoader().loadClass(name);
                } catch (ClassNotFoundException notOfJava) {
                    loaded = ownOrShared(name);
                }
            }
            if (resolve) {
                resolveClass(loaded);
            }
            return loaded;
        }
    }

    /**
     * Hides Schism's service providers from a library that the plug-in bundles. They implement Schism's copy of the
     * service interface, which makes SLF4J print warnings.
     */
    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        String service = name.startsWith(SERVICES) ? name.substring(SERVICES.length()) : OURS;
        boolean theirs = !service.startsWith(OURS) && findResource(service.replace('.', '/') + CLASS) != null;
        return theirs ? findResources(name) : super.getResources(name);
    }

    private Class<?> ownOrShared(String name) throws ClassNotFoundException {
        try {
            return findClass(name);
        } catch (ClassNotFoundException notHere) {
            return super.loadClass(name, false);
        }
    }
}
