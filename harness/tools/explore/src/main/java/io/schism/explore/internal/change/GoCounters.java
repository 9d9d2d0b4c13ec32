package io.schism.explore.internal.change;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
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
    private static final int ELF_MAGIC = 0x464c457f;
    private static final int ELF_HEADER_BYTES = 64;
    private static final short ELF_64_LITTLE_ENDIAN = 0x0102;
    private static final short ELF_FIXED_ADDRESS = 2;

    /** The counters of a function follow their number, the id of its package, and its own id. */
    private static final int HEADER_WORDS = 3;

    /** A function, by the index of its package in the {@link GoMetadata} and its index in that package. */
    record FunctionId(int packageIndex, int index) {}

    private record ElfSection(long address, int offset, int size) {}

    /** Returns the counters of a program, even a stripped one; empty if it has none, or is position-independent. */
    static Optional<GoCounters> locate(Path program) throws IOException {
        ByteBuffer elf;
        try (FileChannel file = FileChannel.open(program)) {
            elf = file.map(FileChannel.MapMode.READ_ONLY, 0, file.size()).order(ByteOrder.LITTLE_ENDIAN);
        }
        Map<String, ElfSection> sections = sections(elf);
        ElfSection zeroed = sections.get(".noptrbss");
        ElfSection module = sections.get(sections.containsKey(".go.module") ? ".go.module" : ".noptrdata");
        if (zeroed == null || module == null) {
            return Optional.empty();
        }
        // In runtime.moduledata, the bounds of the counters follow those of the section that contains them.
        LongBuffer words = elf.slice(module.offset(), module.size())
                .order(ByteOrder.LITTLE_ENDIAN)
                .asLongBuffer();
        for (int i = 0; i + 3 < words.limit(); i++) {
            long start = words.get(i + 2);
            long end = words.get(i + 3);
            boolean boundsSection =
                    words.get(i) == zeroed.address() && words.get(i + 1) == zeroed.address() + zeroed.size();
            if (boundsSection && words.get(i) <= start && start < end && end <= words.get(i + 1)) {
                return Optional.of(new GoCounters(start, (int) (end - start)));
            }
        }
        return Optional.empty();
    }

    /** Reads the section table. The offsets are those of {@code Elf64_Ehdr} and {@code Elf64_Shdr}. */
    private static Map<String, ElfSection> sections(ByteBuffer elf) {
        if (elf.limit() < ELF_HEADER_BYTES
                || elf.getInt(0) != ELF_MAGIC
                || elf.getShort(4) != ELF_64_LITTLE_ENDIAN
                || elf.getShort(16) != ELF_FIXED_ADDRESS) {
            return Map.of();
        }
        int table = (int) elf.getLong(40);
        int entrySize = elf.getShort(58);
        int count = elf.getShort(60);
        int names = (int) elf.getLong(table + elf.getShort(62) * entrySize + 24);
        Map<String, ElfSection> sections = new HashMap<>();
        for (int i = 0; i < count; i++) {
            int entry = table + i * entrySize;
            StringBuilder name = new StringBuilder();
            for (int at = names + elf.getInt(entry); elf.get(at) != 0; at++) {
                name.append((char) elf.get(at));
            }
            sections.put(name.toString(), new ElfSection(elf.getLong(entry + 16), (int) elf.getLong(entry + 24), (int)
                    elf.getLong(entry + 32)));
        }
        return sections;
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
