package io.schism.linux.spi.libc;

import static java.util.Objects.requireNonNull;

import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;

/** Calls functions of Linux's C library. A function runs on the calling thread, and may block. Thread-safe. */
public final class Libc {
    private Libc() {}

    /**
     * Returns an implementation of an interface whose methods are named after functions of the C library, which may be
     * variadic. A method returns an {@code int}, a {@code long} or a string, and has up to six parameters:
     *
     * <ul>
     *   <li>{@code int} and {@code long}
     *   <li>strings and arrays, which are copied for the call; arrays of numbers are then copied back
     *   <li>direct buffers, which are passed from their position without a copy
     * </ul>
     *
     * @throws LinkageError if this is not Linux, the JVM denies native access, or a function does not exist
     */
    public static <T> T bind(Class<T> functions) {
        // Other systems have functions of the same names, but different constants and structures.
        String system = System.getProperty("os.name");
        if (!"Linux".equals(system)) {
            throw new UnsatisfiedLinkError("this needs Linux, not " + system);
        }
        Map<String, NativeFunction> byName = new HashMap<>();
        for (Method method : functions.getMethods()) {
            byName.put(method.getName(), NativeFunction.find(method));
        }
        InvocationHandler handler = (_, method, arguments) ->
                requireNonNull(byName.get(method.getName())).call(arguments == null ? new Object[0] : arguments);
        return functions.cast(Proxy.newProxyInstance(functions.getClassLoader(), new Class<?>[] {functions}, handler));
    }

    /** Returns the {@code errno} of the last function that this thread called. */
    public static int errno() {
        return NativeFunction.errno();
    }

    /** Returns zeroed native memory in the platform's byte order. It is freed once the buffer is unreachable. */
    public static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocateDirect(bytes).order(ByteOrder.nativeOrder());
    }

    /** Returns the address of a direct buffer's position, for structures that contain pointers. */
    public static long address(ByteBuffer direct) {
        return MemorySegment.ofBuffer(direct).address();
    }
}
