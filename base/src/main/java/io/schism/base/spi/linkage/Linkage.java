package io.schism.base.spi.linkage;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.ref.WeakReference;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Stream;

/**
 * Explains a {@link LinkageError} anywhere in a chain of causes. Such an error comes from the class path or from a
 * static initializer, so it says nothing about a node, a file or a state machine: report it as a usage error, or make
 * the verdict unknown.
 *
 * <p>The explanation is one line. It names the jar of the caller and the jar that supplied the class, or says that no
 * jar has the class. For a static initializer, it gives the cause. Thread-safe.
 *
 * @see LinkageLog
 */
public final class Linkage {
    static final String LOG_MESSAGE = "ERROR a class cannot be linked or initialized";

    /** The latest comes first. */
    private static final Deque<WeakReference<ClassLoader>> LOADERS = new ConcurrentLinkedDeque<>();

    private Linkage() {}

    /** Lets {@link #explain(Throwable)} find the jars of a named class loader, on any thread, while it is in use. */
    public static void register(ClassLoader loader) {
        LOADERS.removeIf(reference -> reference.refersTo(null));
        LOADERS.addFirst(new WeakReference<>(loader));
    }

    /** Returns whether a throwable or one of its causes is a linkage error. */
    public static boolean caused(Throwable thrown) {
        return CauseChain.of(thrown).anyMatch(LinkageError.class::isInstance);
    }

    /**
     * Explains the linkage error that caused a throwable; empty if none did. Looks for the jars in the {@linkplain
     * #register registered} loader that the stack trace names, or else in the thread's context class loader.
     */
    public static Optional<String> explain(Throwable thrown) {
        return caused(thrown) ? explain(thrown, loaderOf(thrown)) : Optional.empty();
    }

    /** Like {@link #explain(Throwable)}, for code that a known loader has loaded. */
    public static Optional<String> explain(Throwable thrown, ClassLoader loader) {
        return LinkageExplanation.of(chain(thrown), new ClassOrigins(loader), Optional.empty());
    }

    /** Like {@link #explain(Throwable)}, for an error from loading a class, which the stack trace does not name. */
    public static Optional<String> explainLoading(String className, Throwable thrown, ClassLoader loader) {
        return LinkageExplanation.of(chain(thrown), new ClassOrigins(loader), Optional.of(className));
    }

    /** Returns the explanation of a throwable if there is one, and otherwise its {@link Throwable#toString}. */
    public static String describe(Throwable thrown) {
        return explain(thrown).orElseGet(thrown::toString);
    }

    /** Throws the linkage error that caused a throwable, if any. Call this before treating it as a response. */
    public static void rethrow(Throwable thrown) {
        Optional<Throwable> error =
                CauseChain.of(thrown).filter(LinkageError.class::isInstance).findFirst();
        if (error.isPresent()) {
            throw (LinkageError) error.get();
        }
    }

    /**
     * Writes a throwable to the log of a node if a linkage error caused it, so that {@link LinkageLog} finds it. Call
     * this before the throwable can affect a response.
     */
    public static void log(Throwable thrown, PrintStream log) {
        if (caused(thrown)) {
            StringWriter trace = new StringWriter();
            thrown.printStackTrace(new PrintWriter(trace));
            log.print(LOG_MESSAGE + "\n" + trace);
            log.flush();
        }
    }

    private static List<Thrown> chain(Throwable thrown) {
        return CauseChain.of(thrown).map(Thrown::of).toList();
    }

    private static ClassLoader loaderOf(Throwable thrown) {
        return CauseChain.of(thrown)
                .flatMap(cause -> Stream.of(cause.getStackTrace()))
                .flatMap(Linkage::registeredLoaders)
                .findFirst()
                .or(() -> Optional.ofNullable(Thread.currentThread().getContextClassLoader()))
                .orElseGet(Linkage.class::getClassLoader);
    }

    private static Stream<ClassLoader> registeredLoaders(StackTraceElement frame) {
        return LOADERS.stream()
                .flatMap(reference -> Stream.ofNullable(reference.get()))
                .filter(loader -> loader.getName().equals(frame.getClassLoaderName()))
                .filter(loader -> new ClassOrigins(loader).has(frame.getClassName()));
    }
}
