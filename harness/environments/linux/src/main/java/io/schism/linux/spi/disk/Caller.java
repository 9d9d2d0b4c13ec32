package io.schism.linux.spi.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The thread that issued a disk operation. */
@FunctionalInterface
interface Caller {
    /**
     * The SIGKILL bit in the mask of pending signals. The kernel sends SIGKILL to every thread of an exiting process,
     * whatever the cause of the exit.
     */
    long KILL = 1L << 8;

    /**
     * Returns whether the thread is being killed. It cannot exit until its operation returns, so an impairment that
     * blocks the operation must poll this.
     */
    boolean killed();

    /** Returns the caller with the given local thread ID; {@code 0} means the kernel itself. */
    static Caller thread(long thread) {
        return new LocalThread(thread);
    }

    /** A thread on this machine. */
    record LocalThread(long id) implements Caller {
        @Override
        public boolean killed() {
            return id != 0 && killPending(id);
        }
    }

    private static boolean killPending(long thread) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(thread), "status"), StandardCharsets.ISO_8859_1)
                    .lines()
                    .filter(line -> line.startsWith("SigPnd:"))
                    .anyMatch(line -> (Long.parseUnsignedLong(line.substring(7).strip(), 16) & KILL) != 0);
        } catch (IOException e) {
            return true;
        }
    }
}
