package io.schism.lockstep.spi.process;

import io.schism.api.spi.library.JdkLoader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Loads a node's class and all that it uses anew, through a {@link CallRewriter}. The jars stay as they are. The JDK
 * and the types that a node exchanges with Schism are shared. The preempted classes, which are the code under test, run
 * with assertions enabled.
 *
 * <p>Monitors exclude only the strands of one process, so episodes that run in parallel must not share a loader.
 */
public final class RewritingLoader extends ClassLoader implements AutoCloseable {
    /** Matches the names of the classes that a node exchanges with Schism. */
    private static final Pattern SHARED =
            Pattern.compile("io\\.schism\\.(api|base|checkers|nemesis|workloads|results|statemachine"
                    + "|lockstep\\.spi\\.(application|process))\\.|io\\.schism\\.lockstep\\.[A-Z]");

    /**
     * The binding of a native library, which each build loads once and as it is. Copies of the library would share some
     * of their symbols, and crash the JVM after one of them has been unloaded with its class loader.
     */
    private static final String NATIVE_BINDING = "org.rocksdb.";

    private static final Map<Source, Library> LIBRARIES = new ConcurrentHashMap<>();

    /** The process that ran last. It stands for its episode, because a foreign thread does not show its node. */
    volatile @Nullable VirtualProcess lastActive;

    private final ProbeRuntime coverage = new ProbeRuntime();

    private final Library library;
    private final InstrumentedClasses instrumented;
    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

    private record Source(
            Class<?> nodeClass, ClassLoader fallback, List<Path> classPath, InstrumentedClasses instrumented) {}

    /** The class files of a source, each of which is rewritten once for all threads. Thread-safe. */
    private static final class Library {
        final ClassLoader fallback;
        final URLClassLoader preferred;
        final CallRewriter rewriter;
        final Map<String, Optional<byte[]>> rewritten = new ConcurrentHashMap<>();

        Library(Source source) {
            fallback = source.fallback();
            List<URL> urls = new ArrayList<>();
            for (Path entry : source.classPath()) {
                try {
                    urls.add(entry.toUri().toURL());
                } catch (MalformedURLException e) {
                    throw new UncheckedIOException(e);
                }
            }
            preferred = new URLClassLoader(urls.toArray(URL[]::new), null);
            rewriter = new CallRewriter(source.nodeClass(), source.instrumented(), this::classFile);
        }

        @Nullable URL resource(String name) {
            URL url = preferred.findResource(name);
            return url == null ? fallback.getResource(name) : url;
        }

        Class<?> unchanged(String name) throws ClassNotFoundException {
            return (preferred.findResource(name.replace('.', '/') + ".class") == null ? fallback : preferred)
                    .loadClass(name);
        }

        Optional<byte[]> classFile(String internalName) {
            URL url = resource(internalName + ".class");
            if (url == null) {
                return Optional.empty();
            }
            try (InputStream in = url.openStream()) {
                return Optional.of(in.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /**
     * Creates a loader whose classes have not been initialized yet.
     *
     * @param classPath takes precedence over the class path of the node's class
     * @param preempted see {@link io.schism.lockstep.EmbeddedServers#preemptedClasses}
     */
    public RewritingLoader(Class<?> nodeClass, List<Path> classPath, List<String> preempted) {
        this(nodeClass, nodeClass.getClassLoader(), classPath, new InstrumentedClasses(preempted));
    }

    /** Creates a loader that reads class files from another loader than that of the node's class. */
    public RewritingLoader(
            Class<?> nodeClass, ClassLoader fallback, List<Path> classPath, InstrumentedClasses instrumented) {
        super("lock-step", JdkLoader.INSTANCE);
        this.instrumented = instrumented;
        library = LIBRARIES.computeIfAbsent(new Source(nodeClass, fallback, classPath, instrumented), Library::new);
    }

    /** Returns the record of the lines that its classes execute. */
    public ProbeRuntime coverage() {
        return coverage;
    }

    CallRewriter rewriter() {
        return library.rewriter;
    }

    /** Returns a class as it was compiled. */
    Optional<byte[]> classFile(String internalName) {
        return library.classFile(internalName);
    }

    /** Returns the internal names of the classes that any loader of this build has been asked for. */
    Set<String> loadedClasses() {
        return library.rewritten.keySet();
    }

    /** Closes a resource with this loader, because a static field may hold it beyond the end of its process. */
    void own(AutoCloseable resource) {
        resources.push(resource);
    }

    /** Releases what the classes have left outside their processes, which must have been disposed. Idempotent. */
    @Override
    public void close() {
        while (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (Exception e) {
                // The library may have released it already.
            }
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (SHARED.matcher(name).lookingAt()) {
            return RewritingLoader.class.getClassLoader().loadClass(name);
        }
        if (name.startsWith(NATIVE_BINDING)) {
            return library.unchanged(name);
        }
        try {
            byte[] bytes = library.rewritten
                    .computeIfAbsent(
                            name.replace('.', '/'),
                            path -> library.classFile(path).map(library.rewriter::rewrite))
                    .map(rewritten -> coverage.instrument(name.replace('.', '/'), rewritten))
                    .orElseThrow(() -> new ClassNotFoundException(name));
            if (instrumented.isPreempted(name.replace('.', '/'))) {
                setClassAssertionStatus(name, true);
            }
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            // A node that throws an exception at its start has crashed, but this is a limit of ASM.
            throw new LinkageError("cannot rewrite " + name, e);
        }
    }

    @Override
    protected @Nullable URL findResource(String name) {
        return library.resource(name);
    }

    @Override
    protected Enumeration<URL> findResources(String name) throws IOException {
        Enumeration<URL> preferred = library.preferred.findResources(name);
        return preferred.hasMoreElements() ? preferred : library.fallback.getResources(name);
    }
}
