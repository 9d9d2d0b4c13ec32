package io.schism.lockstep.spi.golang;

import static io.schism.lockstep.spi.golang.GoExecutable.varint;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The table with which the Go runtime prints stack traces, and which even a stripped program has. The files {@code
 * symtab.go} and {@code symtabinl.go} of Go's runtime define its format, here that of Go 1.20 and newer. Thread-safe.
 */
final class FunctionTable {
    private static final int MAGIC = 0xfffffff1;

    // The offsets in runtime.pcHeader.
    private static final int FUNCTION_COUNT = 8;
    private static final int NAMES = 32;
    private static final int COMPILATION_UNITS = 40;
    private static final int FILES = 48;
    private static final int VALUE_TABLES = 56;
    private static final int FUNCTIONS = 64;

    // The offsets in runtime._func.
    private static final int NAME = 4;
    private static final int FRAME_SIZES = 16;
    private static final int FILE_NUMBERS = 20;
    private static final int LINES = 24;
    private static final int PCDATA_COUNT = 28;
    private static final int COMPILATION_UNIT = 32;
    private static final int FUNCDATA_COUNT = 43;
    private static final int PCDATA = 44;

    // The offsets in runtime.inlinedCall, and its size.
    private static final int INLINED_NAME = 4;
    private static final int INLINED_AT = 8;
    private static final int INLINED_CALL_BYTES = 16;

    private static final int PCDATA_INLINE_INDEX = 2;
    private static final int FUNCDATA_INLINE_TREE = 3;

    /** Bounds the search for the address of the funcdata in the module data. */
    private static final int MAX_INDEX_OF_FUNCDATA = 24;

    private final GoExecutable program;
    private final ByteBuffer table;
    private final long text;
    private final long funcdata;

    /** The offset of each function in the text, in ascending order, followed by the end of the last. */
    private final int[] entries;

    /** A function, which may have been inlined, and a position in its source. */
    record Frame(String function, String file, int line) {}

    private FunctionTable(GoExecutable program, ByteBuffer table, long text, long funcdata) {
        this.program = program;
        this.table = table;
        this.text = text;
        this.funcdata = funcdata;
        entries = IntStream.rangeClosed(0, table.getInt(FUNCTION_COUNT))
                .map(index -> table.getInt(startOf(FUNCTIONS) + index * Long.BYTES))
                .toArray();
    }

    /** Returns the table of a program; empty if it has none in this format. */
    static Optional<FunctionTable> of(GoExecutable program) {
        Optional<ByteBuffer> table = program.section(".gopclntab")
                .map(section -> program.bytesFrom(section.address()))
                .filter(bytes -> bytes.getInt(0) == MAGIC);
        Optional<LongBuffer> module = program.moduleData();
        Optional<GoExecutable.Section> constants = program.section(".rodata");
        if (table.isEmpty() || module.isEmpty() || constants.isEmpty()) {
            return Optional.empty();
        }
        // An external linker puts code and data of the C library at the start of the sections.
        return funcdataIn(module.get(), constants.get())
                .map(funcdata ->
                        new FunctionTable(program, table.get(), module.get().get(0), funcdata));
    }

    /**
     * The fields differ between versions of Go, but {@code gofunc} always follows {@code rodata}. That is the last
     * field with the lowest address among the constants.
     */
    private static Optional<Long> funcdataIn(LongBuffer module, GoExecutable.Section constants) {
        return IntStream.range(GoExecutable.COUNTERS, Math.min(MAX_INDEX_OF_FUNCDATA, module.limit() - 1))
                .filter(index -> constants.contains(module.get(index)))
                .boxed()
                .min(Comparator.<Integer>comparingLong(module::get).thenComparing(Comparator.reverseOrder()))
                .map(index -> module.get(index + 1));
    }

    Stream<Function> functions() {
        return IntStream.range(0, entries.length - 1).mapToObj(Function::new);
    }

    /** Returns the function whose machine code has an address. */
    Optional<Function> functionAt(long address) {
        if (address < text + entries[0] || address >= text + entries[entries.length - 1]) {
            return Optional.empty();
        }
        int found = Arrays.binarySearch(entries, (int) (address - text));
        return Optional.of(new Function(found >= 0 ? found : -found - 2));
    }

    private int startOf(int part) {
        return (int) table.getLong(part);
    }

    private String nameAt(int offset) {
        return GoExecutable.stringAt(table, startOf(NAMES) + offset);
    }

    /** The machine code of one function, with all that was inlined into it. */
    final class Function {
        final long entry;
        private final int size;
        private final int record;

        private Function(int index) {
            entry = text + entries[index];
            size = entries[index + 1] - entries[index];
            record = startOf(FUNCTIONS) + table.getInt(startOf(FUNCTIONS) + index * Long.BYTES + Integer.BYTES);
        }

        /** Returns a name such as {@code example.org/kv/lease.(*lessor).Renew.func1}. */
        String name() {
            return nameAt(field(NAME));
        }

        String file() {
            return fileAt(entry);
        }

        byte[] code() {
            byte[] code = new byte[size];
            program.bytesFrom(entry).get(code);
            return code;
        }

        /** Returns the distance in bytes from the stack pointer to the return address, before an instruction. */
        int frameSizeAt(long address) {
            return valueAt(field(FRAME_SIZES), address);
        }

        /** Returns the inlined functions that an instruction belongs to, innermost first, and then this one. */
        List<Frame> framesAt(long address) {
            List<Frame> frames = new ArrayList<>();
            long position = address;
            for (int call = inlinedCallAt(position); call >= 0; call = inlinedCallAt(position)) {
                ByteBuffer tree = program.bytesFrom(funcdata + inlineTree());
                frames.add(frameAt(nameAt(tree.getInt(call * INLINED_CALL_BYTES + INLINED_NAME)), position));
                position = entry + tree.getInt(call * INLINED_CALL_BYTES + INLINED_AT);
            }
            frames.add(frameAt(name(), position));
            return frames;
        }

        private Frame frameAt(String function, long address) {
            return new Frame(function, fileAt(address), valueAt(field(LINES), address));
        }

        private int inlinedCallAt(long address) {
            return field(PCDATA_COUNT) > PCDATA_INLINE_INDEX
                            && table.get(record + FUNCDATA_COUNT) > FUNCDATA_INLINE_TREE
                    ? valueAt(field(PCDATA + PCDATA_INLINE_INDEX * Integer.BYTES), address)
                    : -1;
        }

        private int inlineTree() {
            return field(PCDATA + (field(PCDATA_COUNT) + FUNCDATA_INLINE_TREE) * Integer.BYTES);
        }

        private String fileAt(long address) {
            int number = valueAt(field(FILE_NUMBERS), address);
            int offset = number < 0
                    ? -1
                    : table.getInt(startOf(COMPILATION_UNITS) + (field(COMPILATION_UNIT) + number) * Integer.BYTES);
            return offset < 0 ? "" : GoExecutable.stringAt(table, startOf(FILES) + offset);
        }

        private int field(int offset) {
            return table.getInt(record + offset);
        }

        /**
         * Looks up an instruction in a list of pairs, each with a change of the value in zigzag encoding and the number
         * of bytes that have it. Returns -1 if it is not listed.
         */
        private int valueAt(int list, long address) {
            ByteBuffer pairs = table.duplicate().position(startOf(VALUE_TABLES) + list);
            int value = -1;
            long end = entry;
            while (list != 0) {
                int change = varint(pairs);
                if (change == 0 && end != entry) {
                    break;
                }
                value += (change >>> 1) ^ -(change & 1);
                end += varint(pairs);
                if (address < end) {
                    return value;
                }
            }
            return -1;
        }
    }
}
