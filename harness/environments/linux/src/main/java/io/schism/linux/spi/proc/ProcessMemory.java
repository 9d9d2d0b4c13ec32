package io.schism.linux.spi.proc;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;

/**
 * The memory of a local process, accessed through {@code /proc/PID/mem}. Only the thread that traces the process
 * can rely on writing to read-only pages, such as code. Needs no privileges for child processes. Not thread-safe.
 */
public final class ProcessMemory implements AutoCloseable {
    private final RandomAccessFile file;

    /**
     * Opens the memory of the program that a process is running. It must be opened again after an {@code exec}.
     *
     * @throws IOException if the process is gone, or may not be traced
     */
    public ProcessMemory(long pid) throws IOException {
        file = new RandomAccessFile("/proc/" + pid + "/mem", "rw");
    }

    /**
     * Returns the bytes at a virtual address.
     *
     * @throws IOException if the process has exited, or has not mapped them
     */
    public byte[] read(long address, int length) throws IOException {
        byte[] bytes = new byte[length];
        file.seek(address);
        file.readFully(bytes);
        return bytes;
    }

    /**
     * Writes bytes to a virtual address.
     *
     * @throws IOException if the process has exited, or has not mapped that address
     */
    public void write(long address, byte... bytes) throws IOException {
        if (!writeUnlessExited(address, bytes)) {
            throw new IOException("the process has exited");
        }
    }

    /**
     * Like {@link #write}, but returns false if the process has exited. The kernel then accepts 0 bytes without an
     * error, which {@link RandomAccessFile#write} would retry forever.
     */
    public boolean writeUnlessExited(long address, byte... bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        // A pending interrupt would close the channel, and keep a fault from being healed.
        boolean interrupted = Thread.interrupted();
        try {
            while (buffer.hasRemaining()) {
                if (file.getChannel().write(buffer, address + buffer.position()) == 0) {
                    return false;
                }
            }
            return true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
