package io.schism.linux.spi.clock;

import io.schism.base.spi.file.ResourceText;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Machine code that replaces the time functions of the vDSO: it makes the real system call and skews the result. It is
 * loaded from {@code .hex} files, whose assembly sources are in the same directory. Immutable.
 */
enum Stub {
    X86_64("x86_64.hex", "__vdso_clock_gettime", "__vdso_gettimeofday", "__vdso_time") {
        @Override
        byte[] jump(long from, long to) {
            // Encode "jmp rel32". The displacement is relative to the end of the five-byte instruction.
            return ByteBuffer.allocate(5)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .put((byte) 0xe9)
                    .putInt(Math.toIntExact(to - from - 5))
                    .array();
        }
    },
    AARCH64("aarch64.hex", "__kernel_clock_gettime", "__kernel_gettimeofday", "") {
        @Override
        byte[] jump(long from, long to) {
            // Encode the branch instruction "b imm26". The displacement is in units of four bytes.
            int distance = Math.toIntExact((to - from) >> 2);
            return ByteBuffer.allocate(4)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(0x14000000 | (distance & 0x03ffffff))
                    .array();
        }

        @Override
        byte[] redirect(int firstWord, long from, long to) {
            if (!Set.of(BTI_C, BTI_JC, PACIASP, PACIBSP).contains(firstWord)) {
                return jump(from, to);
            }
            // An indirect call must land on one of these. The last two would also sign the return address.
            return ByteBuffer.allocate(8)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(firstWord == BTI_JC ? BTI_JC : BTI_C)
                    .put(jump(from + 4, to))
                    .array();
        }
    };

    private static final int BTI_C = 0xd503245f;
    private static final int BTI_JC = 0xd50324df;
    private static final int PACIASP = 0xd503233f;
    private static final int PACIBSP = 0xd503237f;

    private static final int NO_ENTRY = 0;

    private final String hexadecimal;
    private final String clockGettime;
    private final String gettimeofday;
    private final String time;

    Stub(String resource, String clockGettime, String gettimeofday, String time) {
        this.hexadecimal = ResourceText.read(Stub.class, resource).replaceAll("\\s", "");
        this.clockGettime = clockGettime;
        this.gettimeofday = gettimeofday;
        this.time = time;
    }

    /** Returns the machine code, including the parameter block. It runs at any 16-byte aligned address. */
    byte[] code() {
        return HexFormat.of().parseHex(hexadecimal);
    }

    /** Returns the offset of the parameter block, which is {@link ClockParameters#BYTES} bytes long. */
    int parametersOffset() {
        return offset(3);
    }

    /** Returns the offset of each replacement function, keyed by the name of the vDSO function that it replaces. */
    Map<String, Integer> entries() {
        Map<String, Integer> entries = new LinkedHashMap<>();
        String[] names = {clockGettime, gettimeofday, time};
        for (int i = 0; i < names.length; i++) {
            if (offset(i) != NO_ENTRY) {
                entries.put(names[i], offset(i));
            }
        }
        return entries;
    }

    /** Encodes an instruction at address {@code from} that jumps to address {@code to}. */
    abstract byte[] jump(long from, long to);

    /** Returns what to write over the function at {@code from}, given its first four bytes, to continue at {@code to}. */
    byte[] redirect(int firstWord, long from, long to) {
        return jump(from, to);
    }

    private int offset(int entry) {
        return ByteBuffer.wrap(code()).order(ByteOrder.LITTLE_ENDIAN).getInt(entry * Integer.BYTES);
    }
}
