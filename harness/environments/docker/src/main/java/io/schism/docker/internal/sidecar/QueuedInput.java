package io.schism.docker.internal.sidecar;

import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A stream to or from a program in a container. Safe for multiple writers and a single reader.
 * {@link java.io.PipedInputStream} is unsuitable, because it breaks when the thread that last wrote to it exits.
 */
final class QueuedInput extends InputStream {
    private static final byte[] END = new byte[0];

    private final BlockingQueue<byte[]> pending = new LinkedBlockingQueue<>();
    private byte[] current = END;
    private int readIndex;
    private boolean ended;
    private final boolean toProgram;

    /** Creates a stream that docker-java reads and sends to the program, or else one that Schism reads. */
    QueuedInput(boolean toProgram) {
        this.toProgram = toProgram;
    }

    void add(byte[] bytes) {
        pending.add(bytes);
    }

    @Override
    public int read() throws InterruptedIOException {
        return awaitData() ? Byte.toUnsignedInt(current[readIndex++]) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws InterruptedIOException {
        if (!awaitData()) {
            return -1;
        }
        int count = Math.min(length, current.length - readIndex);
        System.arraycopy(current, readIndex, target, offset, count);
        readIndex += count;
        return count;
    }

    @Override
    public int available() {
        return current.length - readIndex;
    }

    @SuppressWarnings("ReferenceEquality") // END is a sentinel
    private boolean awaitData() throws InterruptedIOException {
        while (!ended && readIndex == current.length) {
            try {
                current = pending.take();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for input");
            }
            readIndex = 0;
            ended = current == END;
        }
        if (toProgram) {
            // docker-java's own thread dies if it writes or flushes after the program's end, which the reader reports.
            Thread.currentThread().setUncaughtExceptionHandler((thread, closed) -> {});
        }
        return !ended;
    }

    @Override
    public void close() {
        pending.add(END);
    }
}
