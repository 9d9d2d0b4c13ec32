package io.schism.lockstep.spi.change;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The coverage counters in the memory of a Go program. Go writes them to a file only at a regular exit, but nodes are
 * killed.
 *
 * @param address the virtual address of the first counter
 * @param length their size in bytes
 */
record GoCounters(long address, int length) {
    /** The counters of a function follow their number, the id of its package, and its own id. */
    private static final int HEADER_WORDS = 3;

    /** A function, by the index of its package in the {@link GoMetadata} and its index in that package. */
    record FunctionId(int packageIndex, int index) {}

    /** Returns the counters of a program, even a stripped one; empty if it has none, or is position-independent. */
    static Optional<GoCounters> locate(Path program) throws IOException {
        return GoExecutable.open(program)
                .flatMap(GoExecutable::moduleData)
                .map(words -> words.slice(GoExecutable.COUNTERS, 2))
                .map(bounds -> new GoCounters(bounds.get(0), (int) (bounds.get(1) - bounds.get(0))))
                .filter(counters -> counters.length() > 0);
    }

    /** Passes on the counters of each function that has been called. The memory of the others is still zero. */
    static void decode(byte[] memory, BiConsumer<FunctionId, IntBuffer> receiver) {
        IntBuffer words = ByteBuffer.wrap(memory).order(ByteOrder.LITTLE_ENDIAN).asIntBuffer();
        int at = 0;
        while (at + HEADER_WORDS < words.limit()) {
            int count = words.get(at);
            if (count > 0 && count <= words.limit() - at - HEADER_WORDS) {
                receiver.accept(
                        new FunctionId(words.get(at + 1) - 1, words.get(at + 2)),
                        words.slice(at + HEADER_WORDS, count));
                at += HEADER_WORDS + count;
            } else {
                at++;
            }
        }
    }
}
