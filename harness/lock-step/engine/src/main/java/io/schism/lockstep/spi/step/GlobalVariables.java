package io.schism.lockstep.spi.step;

import io.schism.linux.spi.proc.ProcessMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Sets the global variables of a program. Releases have no symbols, so a variable is found by its initial value. */
final class GlobalVariables {
    private GlobalVariables() {}

    /** Sets a 64-bit variable of a process that is stopped at its {@code exec}, if exactly one has the given value. */
    static void replace(int pid, long initial, long replacement) throws IOException {
        Path maps = Path.of("/proc", Integer.toString(pid), "maps");
        try (ProcessMemory memory = new ProcessMemory(pid)) {
            List<Long> addresses = new ArrayList<>();
            for (String mapping : Files.readAllLines(maps, StandardCharsets.ISO_8859_1)) {
                // Initialized data is a private, writable mapping of a file: START-END rw-p OFFSET DEVICE INODE PATH
                if (mapping.contains(" rw-p ") && mapping.contains(" /")) {
                    String[] range = mapping.split("[- ]", 3);
                    addresses.addAll(find(initial, memory, Long.parseLong(range[0], 16), Long.parseLong(range[1], 16)));
                }
            }
            if (addresses.size() == 1) {
                memory.write(
                        addresses.get(0),
                        ByteBuffer.allocate(Long.BYTES)
                                .order(ByteOrder.nativeOrder())
                                .putLong(replacement)
                                .array());
            }
        }
    }

    private static List<Long> find(long value, ProcessMemory memory, long start, long end) throws IOException {
        byte[] bytes = memory.read(start, Math.toIntExact(end - start));
        long[] words = new long[bytes.length / Long.BYTES];
        ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).asLongBuffer().get(words);
        List<Long> addresses = new ArrayList<>();
        for (int i = 0; i < words.length; i++) {
            if (words[i] == value) {
                addresses.add(start + (long) i * Long.BYTES);
            }
        }
        return addresses;
    }
}
