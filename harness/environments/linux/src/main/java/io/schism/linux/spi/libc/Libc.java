package io.schism.linux.spi.libc;

import io.schism.api.spi.library.JdkLoader;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;

/**
 * Calls functions of the C library through <a href="https://github.com/java-native-access/jna">JNA</a>. Thread-safe.
 *
 * <p>JNA cannot be relocated like Schism's other libraries, because its native code refers to its classes by name. This
 * module's jar therefore holds it in a {@linkplain #JNA_DIRECTORY directory} that only a private class loader reads, so
 * a user's project can have any other version.
 */
public final class Libc {
    /** The resource directory that holds the classes and the native libraries of JNA. */
    public static final String JNA_DIRECTORY = "META-INF/schism/jna/";

    private static final String NATIVE_CLASS_FILE = "com/sun/jna/Native.class";
    private static final String TEMPORARY_DIRECTORY = "jna.tmpdir";

    private Libc() {}

    /**
     * Returns an implementation of an interface whose methods are named after functions of the C library. Parameters
     * can be numbers, strings, arrays of either, and direct buffers, which are passed from their position.
     *
     * @throws LinkageError if JNA has no native library for this platform, or cannot extract it to the temporary
     *     directory
     */
    public static <T> T bind(Class<T> functions) {
        try {
            InvocationHandler handler = Jna.LOADED.handler.newInstance("c", functions, Map.of());
            return functions.cast(
                    Proxy.newProxyInstance(functions.getClassLoader(), new Class<?>[] {functions}, handler));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot load the C library: " + e.getCause(), e);
        }
    }

    /** Returns the {@code errno} of the last function that this thread called. */
    public static int errno() {
        try {
            return (int) Jna.LOADED.lastError.invokeExact();
        } catch (Throwable e) {
            throw new LinkageError("cannot read errno", e);
        }
    }

    /** Returns zeroed native memory in the platform's byte order. It is freed once the buffer is unreachable. */
    public static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocateDirect(bytes).order(ByteOrder.nativeOrder());
    }

    /** Returns the address of a direct buffer's position, for structures that contain pointers. */
    public static long address(ByteBuffer direct) {
        return bind(Memory.class).memset(direct, 0, 0);
    }

    private interface Memory {
        /** Returns its first argument. */
        long memset(ByteBuffer bytes, int value, long length);
    }

    private record Jna(Constructor<? extends InvocationHandler> handler, MethodHandle lastError) {
        static final Jna LOADED = load();

        private static Jna load() {
            // By default, JNA extracts its native library below the home directory, and leaves directories there.
            boolean unset =
                    System.getProperties().putIfAbsent(TEMPORARY_DIRECTORY, System.getProperty("java.io.tmpdir"))
                            == null;
            try {
                ClassLoader loader = new URLClassLoader("jna", new URL[] {root()}, JdkLoader.INSTANCE);
                // Reflection would resolve every method, and some need java.desktop, which the images of helpers lack.
                MethodHandle lastError = MethodHandles.publicLookup()
                        .findStatic(
                                Class.forName("com.sun.jna.Native", true, loader),
                                "getLastError",
                                MethodType.methodType(int.class));
                return new Jna(
                        loader.loadClass("com.sun.jna.Library$Handler")
                                .asSubclass(InvocationHandler.class)
                                .getConstructor(String.class, Class.class, Map.class),
                        lastError);
            } catch (IOException | ReflectiveOperationException e) {
                throw new LinkageError("the jar of schism-linux is incomplete; build or download it again", e);
            } finally {
                if (unset) {
                    System.clearProperty(TEMPORARY_DIRECTORY);
                }
            }
        }

        private static URL root() throws IOException {
            URL file = Libc.class.getResource("/" + JNA_DIRECTORY + NATIVE_CLASS_FILE);
            if (file == null) {
                throw new FileNotFoundException(JNA_DIRECTORY + NATIVE_CLASS_FILE);
            }
            String location = file.toString();
            return URI.create(location.substring(0, location.length() - NATIVE_CLASS_FILE.length()))
                    .toURL();
        }
    }
}
