package io.schism.linux.spi.disk;

import io.schism.api.spi.tap.Tappable;
import io.schism.nemesis.control.DiskControl.FileOperation;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A ring buffer of file operations, in a file that both the disk server and the harness map. Unlike a report to {@link
 * FeedReceiver}, an append makes no system call and never waits. If the ring is full, the journal ends. Thread-safe,
 * with one reader.
 */
final class SharedJournal implements Tappable.Journal {
    private static final VarHandle COUNTER =
            MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final int WRITTEN = 0;
    private static final int READ = 64;
    private static final int HEADER_BYTES = 128;
    private static final int PREFIX_BYTES = Long.BYTES + Integer.BYTES;
    private static final long OVERFLOWED = -1;

    private final ByteBuffer header;
    private final ByteBuffer ring;

    /** Maps an existing journal. The mapping outlives the file. */
    SharedJournal(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            header = channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size());
            ring = header.slice(HEADER_BYTES, header.capacity() - HEADER_BYTES);
        }
    }

    /** Creates an empty journal. The file has no holes, because filling one on a full disk would crash the writer. */
    static SharedJournal create(Path file, int mebibytes) throws IOException {
        byte[] zeros = new byte[1 << 20];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int i = 0; i < mebibytes; i++) {
                out.write(zeros);
            }
        }
        return new SharedJournal(file);
    }

    synchronized void append(FileOperation operation) throws IOException {
        long start = position();
        if (start == OVERFLOWED) {
            return;
        }
        byte[] record = FeedFormat.encode(operation).array();
        long end = start + PREFIX_BYTES + record.length;
        if (end - (long) COUNTER.getVolatile(header, READ) > ring.capacity()) {
            COUNTER.setVolatile(header, WRITTEN, OVERFLOWED);
            return;
        }
        put(
                start,
                ByteBuffer.allocate(PREFIX_BYTES)
                        .putLong(System.nanoTime())
                        .putInt(record.length)
                        .array());
        put(start + PREFIX_BYTES, record);
        COUNTER.setVolatile(header, WRITTEN, end);
    }

    @Override
    public long position() {
        return (long) COUNTER.getVolatile(header, WRITTEN);
    }

    @Override
    public double usage() {
        long read = (long) COUNTER.getVolatile(header, READ);
        long written = position();
        return written == OVERFLOWED ? 1 : (double) (written - read) / ring.capacity();
    }

    @Override
    public boolean readTo(long position, Handler handler) throws IOException {
        long next = (long) COUNTER.getVolatile(header, READ);
        while (next < position) {
            ByteBuffer prefix = ByteBuffer.wrap(get(next, PREFIX_BYTES));
            long nanoTime = prefix.getLong();
            byte[] record = get(next + PREFIX_BYTES, prefix.getInt());
            next += PREFIX_BYTES + record.length;
            COUNTER.setVolatile(header, READ, next);
            // On Linux, all JVMs read the same monotonic clock.
            handler.accept(
                    System.nanoTime() - nanoTime,
                    FeedFormat.decode(new DataInputStream(new ByteArrayInputStream(record))));
        }
        return position != OVERFLOWED;
    }

    private void put(long position, byte[] bytes) {
        int offset = (int) (position % ring.capacity());
        int head = Math.min(bytes.length, ring.capacity() - offset);
        ring.put(offset, bytes, 0, head).put(0, bytes, head, bytes.length - head);
    }

    private byte[] get(long position, int length) {
        byte[] bytes = new byte[length];
        int offset = (int) (position % ring.capacity());
        int head = Math.min(length, ring.capacity() - offset);
        ring.get(offset, bytes, 0, head).get(0, bytes, head, length - head);
        return bytes;
    }
}
