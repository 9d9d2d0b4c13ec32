package io.schism.harness.clock;

import java.io.IOException;
import java.util.List;

/** What a clock fault needs of a process: to stop it, and to read and write its memory. Used by one thread at a time. */
public interface TargetProcess {
    /** The start and the end of the vDSO in the address space of the process. */
    AddressRange vdso() throws IOException;

    /** How many nanoseconds the monotonic clock of its machine is ahead of {@link System#nanoTime()}. A drift is counted on that clock. */
    default long monotonicLead() throws IOException {
        return 0;
    }

    /** Reads memory of the process. */
    byte[] read(long address, int length) throws IOException;

    /** Writes memory of the process, read-only pages included; the kernel gives the process a copy of a shared page first. */
    void write(long address, byte[] bytes) throws IOException;

    /**
     * Stops all threads of the process and returns when they have stopped. A process that was stopped before stays stopped when the answer is
     * closed.
     */
    Stopped stop() throws IOException;

    /** A process that is stopped until this is closed. */
    interface Stopped extends AutoCloseable {
        /** The program counter of each thread. */
        List<Long> programCounters() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** Addresses from {@code start}, included, to {@code end}, excluded; compared unsigned. */
    record AddressRange(long start, long end) {
        boolean contains(long address) {
            return Long.compareUnsigned(address, start) >= 0 && Long.compareUnsigned(address, end) < 0;
        }
    }
}
