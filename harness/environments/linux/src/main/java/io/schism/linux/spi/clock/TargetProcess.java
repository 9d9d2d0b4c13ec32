package io.schism.linux.spi.clock;

import java.io.IOException;
import java.util.List;

/** A process that a clock fault can stop and whose memory it can read and write. Not thread-safe. */
public interface TargetProcess {
    /** Returns the address range of the vDSO in the process. */
    AddressRange vdso() throws IOException;

    /**
     * Returns how many nanoseconds the monotonic clock of the process's machine is ahead of {@link System#nanoTime()}.
     * Drift is computed on that clock.
     */
    default long monotonicClockOffset() throws IOException {
        return 0;
    }

    /** Reads {@code length} bytes from the memory of the process. */
    byte[] read(long address, int length) throws IOException;

    /** Writes to the memory of the process, including read-only pages. The kernel copies shared pages on write. */
    void write(long address, byte[] bytes) throws IOException;

    /**
     * Stops all threads of the process and waits until they have stopped. Closing the result resumes the process,
     * unless it was already stopped. In that case it waits until the process shows as stopped again, because a
     * {@link #write} makes it show as running for a moment.
     */
    Stopped stop() throws IOException;

    /** A handle that keeps the process stopped until it is closed. */
    interface Stopped extends AutoCloseable {
        /** Returns the program counter of each thread. */
        List<Long> programCounters() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** The addresses from {@code start} (inclusive) to {@code end} (exclusive), compared as unsigned numbers. */
    record AddressRange(long start, long end) {
        public boolean contains(long address) {
            return Long.compareUnsigned(address, start) >= 0 && Long.compareUnsigned(address, end) < 0;
        }
    }

    /** Arranges for a write in case the harness dies. Does nothing by default, for processes that die with it. */
    default void writeIfAbandoned(long address, byte[] bytes) throws IOException {}

    /** Returns a process of this machine. A {@linkplain LocalSeize#traceable traceable} child needs no privileges. */
    static TargetProcess local(long pid) {
        return new LocalProcess(pid);
    }
}
