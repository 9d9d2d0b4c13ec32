package io.schism.linux.spi.libc;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One function of the C library.
 *
 * <p>On 64-bit Linux, the first six integers or pointers of a call each take a register, whether or not the function is
 * variadic, and a function ignores those that it does not declare. One signature therefore serves all functions. That
 * shortens the start of every helper process, because the JVM generates code for each signature.
 */
@SuppressWarnings("restricted")
record NativeFunction(MemorySegment address, Class<?> returnType) {
    private static final int REGISTERS = 6;

    /** The encoding of file names, which are most of the strings. */
    private static final Charset ENCODING =
            Charset.forName(System.getProperty("native.encoding"), StandardCharsets.UTF_8);

    private static final MethodHandle CALL = Linker.nativeLinker()
            .downcallHandle(
                    FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                    Linker.Option.firstVariadicArg(1),
                    Linker.Option.captureCallState("errno"));

    /** Saved as the function returns, before the JVM can overwrite it. On Linux, the state holds only {@code errno}. */
    private static final ThreadLocal<MemorySegment> STATE =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(Linker.Option.captureStateLayout()));

    /** Returns the function that a method is named after. */
    static NativeFunction find(Method method) {
        if (method.getParameterCount() > REGISTERS) {
            throw new IllegalArgumentException(method + " has more than " + REGISTERS + " parameters");
        }
        MemorySegment address = Linker.nativeLinker()
                .defaultLookup()
                .find(method.getName())
                .orElseThrow(() -> new UnsatisfiedLinkError("the C library has no function " + method.getName()));
        return new NativeFunction(address, method.getReturnType());
    }

    static int errno() {
        return STATE.get().get(JAVA_INT, 0);
    }

    Object call(@Nullable Object[] arguments) throws Throwable {
        try (Arena arena = Arena.ofConfined()) {
            long[] words = new long[REGISTERS];
            for (int i = 0; i < arguments.length; i++) {
                words[i] = toWord(arguments[i], arena);
            }
            long result = (long)
                    CALL.invokeExact(address, STATE.get(), words[0], words[1], words[2], words[3], words[4], words[5]);
            for (int i = 0; i < arguments.length; i++) {
                copyBack(words[i], arguments[i]);
            }
            return fromWord(result);
        } finally {
            // The collector must not free a direct buffer while the function blocks.
            Reference.reachabilityFence(arguments);
        }
    }

    private static long toWord(@Nullable Object argument, Arena arena) {
        return switch (argument) {
            case null -> 0;
            case Integer number -> number;
            case Long number -> number;
            case ByteBuffer buffer
            when buffer.isDirect() -> MemorySegment.ofBuffer(buffer).address();
            case byte[] bytes -> arena.allocateFrom(JAVA_BYTE, bytes).address();
            case int[] ints -> arena.allocateFrom(JAVA_INT, ints).address();
            case long[] longs -> arena.allocateFrom(JAVA_LONG, longs).address();
            case String text -> toWord((text + '\0').getBytes(ENCODING), arena);
            case String[] texts -> {
                long[] pointers = new long[texts.length + 1]; // ends with a null pointer
                for (int i = 0; i < texts.length; i++) {
                    pointers[i] = toWord(texts[i], arena);
                }
                yield toWord(pointers, arena);
            }
            default -> throw new IllegalArgumentException("cannot pass a " + argument.getClass() + " to the C library");
        };
    }

    private static void copyBack(long pointer, @Nullable Object argument) {
        MemorySegment array = switch (argument) {
            case byte[] bytes -> MemorySegment.ofArray(bytes);
            case int[] ints -> MemorySegment.ofArray(ints);
            case long[] longs -> MemorySegment.ofArray(longs);
            case null, default -> null;
        };
        if (array != null) {
            array.copyFrom(MemorySegment.ofAddress(pointer).reinterpret(array.byteSize()));
        }
    }

    private Object fromWord(long word) {
        if (returnType == String.class) {
            return MemorySegment.ofAddress(word).reinterpret(Long.MAX_VALUE).getString(0);
        }
        if (returnType == int.class) {
            return (int) word; // the upper half of the register is undefined
        }
        return word;
    }
}
