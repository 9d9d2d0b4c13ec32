package io.schism.lockstep.spi.change;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The sections of a Go program in the 64-bit ELF format, which may be stripped. Thread-safe. */
final class GoExecutable {
    /** The index in the {@link #moduleData} of the address of the first coverage counter. Their end follows it. */
    static final int COUNTERS = 10;

    private static final int ZEROED = 8;
    private static final int ELF_MAGIC = 0x464c457f;
    private static final int ELF_HEADER_BYTES = 64;
    private static final short ELF_64_LITTLE_ENDIAN = 0x0102;
    private static final short ELF_FIXED_ADDRESS = 2;

    private final ByteBuffer file;
    private final Map<String, Section> sections = new HashMap<>();

    /** The virtual address of a section, its position in the file, and its size in bytes. */
    private record Section(long address, int offset, int size) {
        /** A section without an address, such as one with debug information, is not loaded. */
        boolean contains(long other) {
            return address != 0 && address <= other && other < address + size;
        }
    }

    /** Reads the section table. The offsets are those of {@code Elf64_Ehdr} and {@code Elf64_Shdr}. */
    private GoExecutable(ByteBuffer file) {
        this.file = file;
        int table = (int) file.getLong(40);
        int entrySize = file.getShort(58);
        int count = file.getShort(60);
        int names = (int) file.getLong(table + file.getShort(62) * entrySize + 24);
        for (int i = 0; i < count; i++) {
            int entry = table + i * entrySize;
            sections.put(
                    stringAt(file, names + file.getInt(entry)),
                    new Section(
                            file.getLong(entry + 16), (int) file.getLong(entry + 24), (int) file.getLong(entry + 32)));
        }
    }

    /** Maps a program into memory; empty if it has another format, or is position-independent. */
    static Optional<GoExecutable> open(Path program) throws IOException {
        try (FileChannel channel = FileChannel.open(program)) {
            ByteBuffer file = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size())
                    .order(ByteOrder.LITTLE_ENDIAN);
            boolean supported = file.limit() >= ELF_HEADER_BYTES
                    && file.getInt(0) == ELF_MAGIC
                    && file.getShort(4) == ELF_64_LITTLE_ENDIAN
                    && file.getShort(16) == ELF_FIXED_ADDRESS;
            return supported ? Optional.of(new GoExecutable(file)) : Optional.empty();
        }
    }

    /**
     * Returns the words of {@code runtime.moduledata} from the start of the machine code on; empty if they are not
     * found. They are recognized by the bounds of the section {@code .noptrbss}, which precede those of the coverage
     * counters at {@link #COUNTERS}.
     */
    Optional<LongBuffer> moduleData() {
        Section zeroed = sections.get(".noptrbss");
        Section module = sections.get(sections.containsKey(".go.module") ? ".go.module" : ".noptrdata");
        if (zeroed == null || module == null) {
            return Optional.empty();
        }
        LongBuffer words = bytesFrom(module.address()).asLongBuffer();
        long end = zeroed.address() + zeroed.size();
        for (int i = ZEROED; i + 3 < words.limit(); i++) {
            if (words.get(i) == zeroed.address()
                    && words.get(i + 1) == end
                    && words.get(i) <= words.get(i + 2)
                    && words.get(i + 2) <= words.get(i + 3)
                    && words.get(i + 3) <= end) {
                return Optional.of(words.position(i - ZEROED).slice());
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the bytes from a virtual address to the end of its section.
     *
     * @throws IllegalArgumentException if no section has that address
     */
    private ByteBuffer bytesFrom(long address) {
        Section section = sections.values().stream()
                .filter(candidate -> candidate.contains(address))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no section has the address " + address));
        int start = (int) (address - section.address());
        return file.slice(section.offset() + start, section.size() - start).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Reads an unsigned integer in the variable-length encoding of Go's tables, and advances the buffer. */
    static int varint(ByteBuffer data) {
        int value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = data.get();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /** Reads a string that ends with a zero byte, with one character for each byte. */
    private static String stringAt(ByteBuffer bytes, int start) {
        StringBuilder text = new StringBuilder();
        for (int at = start; bytes.get(at) != 0; at++) {
            text.append((char) Byte.toUnsignedInt(bytes.get(at)));
        }
        return text.toString();
    }
}
